using System.Net;
using System.Net.NetworkInformation;
using Workbook.Check;
using Workbook.Sim;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>Faults reach real processes, and clients are recorded truthfully.</summary>
[Slow]
public sealed class TrialTests
{
    [Theory]
    [InlineData(true, Verdict.Yes)]
    [InlineData(false, Verdict.No)]
    public async Task A_write_survives_a_crash_only_on_disk(bool isDurable, Verdict expected)
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s", isDurable);
        await trial.PatientClient(client => client.Write("x", value => client.Http("s").GetAsync($"put/{value}")));
        await trial.Crash("s").Restart("s").Answers("s");
        await trial.PatientClient(client => client.Read("x", async () => await client.Http("s").GetStringAsync("get")));

        var verdict = trial.JudgeLinearizable(Model.Register.StartingAt("0"));

        Assert.Equal(expected, verdict.Verdict);
        Assert.Equal(["c1", "c2", "s"], verdict.Drawing().Bars.Select(bar => bar.Client));
    }

    [Fact]
    public async Task A_timeout_does_not_blame_an_error_that_has_passed()
    {
        await using var trial = new Trial();
        var attempts = 0;

        var error = await Assert.ThrowsAsync<TimeoutException>(() => trial.RunUntil(
            () => ++attempts == 1 ? throw new IOException("starting") : Task.FromResult(false), 200.Milliseconds()));

        // A very busy machine has time for only one attempt.
        Assert.Equal(attempts == 1, error.Message.Contains("starting", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_timeout_names_a_server_that_does_not_listen_and_a_verdict_lists_rarer_failures_too()
    {
        await using var trial = TinyServer.NewTrial();
        trial.Add("deaf", node => $"sleep 600 # {node.Port()}");
        var done = new TaskCompletionSource();
        trial.Clients(1, async client =>
        {
            foreach (var why in (string[])["often", "often", "rarely"])
                await client.Read("x", () => throw new IOException(why));
            done.SetResult();
        });
        await done.Task;

        var error = await Assert.ThrowsAsync<TimeoutException>(
            () => trial.RunUntil(() => Task.FromResult(false), 1.Milliseconds()));

        Assert.Contains("Nobody has reached deaf.", error.Message);
        Assert.EndsWith("2 × IOException: often\n1 × IOException: rarely", trial.JudgeLinearizable().Reason);
    }

    [Fact]
    public async Task A_paused_node_answers_only_after_it_is_resumed()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        var answer = trial.Pause("s").Http("s").GetStringAsync("get");
        await trial.RunFor(100.Milliseconds());

        Assert.False(answer.IsCompleted);
        Assert.Equal("0", await trial.Resume("s").Http("s").GetStringAsync("get"));
        Assert.Equal("0", await answer);
    }

    [Fact]
    public async Task A_cut_holds_back_one_caller_of_a_shared_address_until_it_is_healed()
    {
        await using var trial = TinyServer.NewTrial();
        await Task.WhenAll(trial.Start("a"), trial.Start("b"), trial.Start("s"));
        var ask = $"ask/{trial["s"].Address().Port}";
        trial.CutOneWay("a", "s");
        var held = trial.Http("a").GetStringAsync(ask);

        Assert.Equal("0", await trial.Http("b").GetStringAsync(ask));
        await trial.RunFor(100.Milliseconds());
        await trial.Http("s").GetStringAsync("put/7");
        Assert.False(held.IsCompleted);
        trial.HealOneWay("a", "s");
        Assert.Equal("7", await held);
    }

    [Fact]
    public async Task A_cut_goes_both_ways_and_healing_ends_cuts_as_well_as_partitions()
    {
        await using var trial = new Trial();

        Assert.Equal((false, false), Directions(trial.Cut("c1", "c2")));
        Assert.Equal((true, true), Directions(trial.Heal("c1", "c2")));
        Assert.Equal((false, true), Directions(trial.CutOneWay("c1", "c2")));
        Assert.Equal((false, false), Directions(trial.Isolate("c2")));
        Assert.Equal((true, true), Directions(trial.Heal()));

        static (bool, bool) Directions(Trial trial) =>
            (trial.Network.Connects("c1", "c2"), trial.Network.Connects("c2", "c1"));
    }

    [Fact]
    public async Task A_slow_link_delays_a_call()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        trial.SlowOneWay("s", "c1", 200.Milliseconds());
        await trial.PatientClient(client => client.Read("x", async () => await client.Http("s").GetStringAsync("get")));

        var read = Assert.Single(trial.History.Operations);
        Assert.Equal("0", read.Result);
        Assert.True(read.Returned - read.Invoked >= 200.Milliseconds().Ticks);
    }

    [Fact]
    public async Task Planned_faults_keep_their_order()
    {
        await using var trial = new Trial();
        trial.Plan(
            new OneWayCutFault(default, default, "c1", "c2"), new PartitionFault(1.Milliseconds(), 1.Hours(), ["c1"]));
        await trial.RunUntil(() => Task.FromResult(trial.Faults.Count == 2));

        Assert.Equal(
            [("c1 → c2", true), ("c1", false)], trial.Faults.Select(fault => (fault.Where, fault.To.HasValue)));
        Assert.False(trial.Network.Connects("c2", "c1"));
        trial.Heal();
        Assert.True(trial.Network.Connects("c1", "c2"));
        Assert.Throws<NotSupportedException>(() => trial.Plan(new LossFault(default, 1.Seconds(), 0.5)));
    }

    [Fact]
    public async Task Status_500_does_not_acknowledge_a_write()
    {
        await using var trial = TinyServer.NewTrial();
        await trial.Start("s");
        await trial.PatientClient(client => client.Write("x", _ => client.Http("s").GetAsync("fail")));

        Assert.Equal(Outcome.Unknown, Assert.Single(trial.History.Operations).Outcome);
        Assert.Contains("500", trial.JudgeLinearizable().Reason);
    }

    [Theory]
    [InlineData("echo bad flag >&2; exit 3", "Node s ended by itself with exit code 3. Its last words:\nbad flag")]
    [InlineData("no-such-server --port 1", "no-such-server was not found: install it, or give its full path.")]
    [InlineData("PATH=/none; etcd", "etcd is not installed: on Debian or Ubuntu, run “sudo apt install etcd-server”.")]
    public async Task A_node_that_ends_by_itself_ends_the_wait(string command, string sentence)
    {
        await using var trial = TinyServer.NewTrial();
        trial.Add("s", _ => command);

        var error = await Assert.ThrowsAsync<TrialException>(
            () => trial.RunUntil(() => Task.FromResult(false), 1.Hours()));
        Assert.Equal(sentence, error.Message);
        Assert.Throws<TrialException>(() => trial.JudgeLinearizable());
    }

    [Fact]
    public async Task A_mistake_in_a_script_ends_the_wait()
    {
        await using var trial = new Trial();
        trial.Clients(1, _ => throw new DivideByZeroException());

        await Assert.ThrowsAsync<DivideByZeroException>(() => trial.RunFor(answers: 1));
        Assert.Contains("call Add first", Assert.Throws<ArgumentException>(() => trial.Crash("s")).Message);
    }

    [Fact]
    public async Task Many_clients_share_a_class_without_any_node()
    {
        await using var trial = new Trial();
        var counter = 0;
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => trial.PatientClient(async client =>
        {
            for (var call = 0; call < 50; call++)
                await client.Call("increment", "n", null, Increment);
        })));

        trial.JudgeLinearizable().AssertYes();
        Assert.Equal(200, trial.JudgeLinearizable().Evidence.Answers);

        Task<string?> Increment() => Task.FromResult<string?>($"{Interlocked.Increment(ref counter)}");
    }

    [Fact]
    public async Task Commits_count_as_answers()
    {
        await using var trial = new Trial();
        var waiting = trial.RunFor(answers: 2);
        trial.Clients(2, client => client.Transaction(transaction =>
        {
            transaction.Read("x", "0");
            transaction.Write("x", transaction.NextValue());
            return Task.CompletedTask;
        }));
        await waiting;

        Assert.Equal("An update of x is lost", trial.JudgeSerializable().Headline);
    }

    [Fact]
    public async Task Folders_are_private_and_proxies_listen_on_loopback()
    {
        await using var trial = TinyServer.NewTrial();
        if (!OperatingSystem.IsLinux()) return;
        await trial.Start("s");
        var (folder, port) = (trial["s"].Folder, trial["s"].Address().Port);

        Assert.Equal(0, (int)File.GetUnixFileMode(folder) & 0b111_111);
        Assert.Equal(0, (int)File.GetUnixFileMode($"{folder}.log") & 0b111_111);
        Assert.Equal(0, (int)File.GetUnixFileMode(Path.GetDirectoryName(folder)!) & 0b111_110);
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        Assert.Contains(new(IPAddress.Loopback, port), listeners);
    }
}
