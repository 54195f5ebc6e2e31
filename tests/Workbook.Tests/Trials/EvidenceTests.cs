using Workbook.Check;
using Workbook.Sim;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>A wrong name is an error, and a fault that touched nothing gives no yes.</summary>
[Slow]
public sealed class EvidenceTests
{
    [Fact]
    public async Task Every_verb_refuses_a_name_that_no_node_has()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        Action[] verbs =
        [
            () => trial.Isolate("primary"),
            () => trial.Network.Partition("split", ["s"], ["primary"]),
            () => trial.CutOneWay("s", "primary"),
            () => trial.HealOneWay("primary", "s"),
            () => trial.SlowOneWay("primary", "s", 1.Seconds()),
            () => trial.Network.Connects("primary", "s"),
            () => trial.Crash("primary"),
            () => trial.Restart("primary"),
            () => trial.Pause("primary"),
            () => trial.Resume("primary"),
            () => trial.Plan(new CrashFault(1.Hours(), "primary")),
            () => trial.Http("primary"),
        ];

        Assert.All(verbs, verb => Assert.Equal(
            "The trial has no node primary: call Add first, or choose from s.",
            Assert.Throws<ArgumentException>(verb).Message));
        Assert.Throws<ArgumentException>(() => trial.Network.Heal("split"));
        Assert.Empty(trial.Faults);
    }

    [Fact]
    public async Task A_recorded_call_does_not_swallow_a_wrong_name()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.PatientClient(client => client.Write("x", _ => client.Http("primary").GetAsync("get")));

        Assert.Throws<ArgumentException>(() => trial.JudgeLinearizable());
    }

    [Fact]
    public async Task The_address_of_a_node_that_is_never_added_fails_the_trial()
    {
        await using var trial = TinyServer.NewTrial();
        _ = trial["primary"].Address();

        Assert.Contains("no node primary", Assert.Throws<TrialException>(() => trial.JudgeLinearizable()).Message);
    }

    [Theory]
    [InlineData("slow client", "")]
    [InlineData("crash", "")]
    [InlineData("cut", "No bytes waited at a proxy while s → other was cut.")]
    [InlineData("isolate", "No bytes waited at a proxy while other was cut off.")]
    [InlineData("slow", "No bytes waited at a proxy while s → c9 was slow")]
    [InlineData("pause", "Nobody had a connection with other")]
    [InlineData("crash other", "Nobody had a connection with other")]
    [InlineData("plan", "The faults that were planned have not begun.")]
    public async Task A_fault_counts_only_if_it_touched_something(string fault, string gap)
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s", isDurable: true);
        trial.Add("other", node => $"sleep 900 # {node.Port()}");
        await trial.PatientClient(client => client.Write("x", value => client.Http("s").GetAsync($"put/{value}")));
        if (fault == "slow client") trial.SlowOneWay("s", "c2", 1.Milliseconds());
        if (fault == "crash") await trial.Crash("s").Restart("s").Answers("s");
        if (fault == "cut") trial.CutOneWay("s", "other");
        if (fault == "isolate") trial.Isolate("other");
        if (fault == "slow") trial.SlowOneWay("s", "c9", 1.Seconds());
        if (fault == "pause") trial.Pause("other");
        if (fault == "crash other") trial.Crash("other");
        if (fault == "plan") trial.Plan(new CrashFault(1.Hours(), "s"));
        await trial.PatientClient(client => client.Read("x", async () => await client.Http("s").GetStringAsync("get")));

        var verdict = trial.JudgeLinearizable();

        Assert.Equal(gap == "" ? Verdict.Yes : Verdict.Unknown, verdict.Verdict);
        Assert.StartsWith(gap, verdict.Reason);
        Assert.Equal(trial.Faults, Recording.Parse(trial.Recording.ToText()).Faults);
    }

    [Fact]
    public async Task A_held_request_counts_for_both_directions_of_a_cut()
    {
        await using var trial = TinyServer.NewTrial();
        await Task.WhenAll(trial.Start("a"), trial.Start("s"));
        var held = trial.Cut("a", "s").Http("a").GetStringAsync($"ask/{trial["s"].Address().Port}");
        await trial.RunUntil(() => Task.FromResult(!trial.Faults[0].IsIdle));

        Assert.Equal([false, false], trial.Heal().Faults.Select(fault => fault.IsIdle));
        Assert.Equal("0", await held);
    }

    [Theory]
    [InlineData("transaction T1 c1 1-2: r x 0, w x 1 aborted\ntransaction T2 c1 3-4: r x 0", "No write was")]
    [InlineData("transaction T1 c1 1-2: w x 1, r x 1\ntransaction T2 c1 3-4: r y 0", "No read saw a write.")]
    [InlineData("transaction T1 c1 1-2: w x 1\ntransaction T2 c1 3-4: r x 1", "")]
    public void Transactions_need_a_read_that_saw_a_write(string lines, string gap)
    {
        var verdict = Recording.Parse($"recorded 2026-01-31\n{lines}").JudgeSerializable();

        Assert.Equal(gap == "" ? Verdict.Yes : Verdict.Unknown, verdict.Verdict);
        Assert.StartsWith(gap, verdict.Reason);
    }
}
