using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

/// <summary>An exploration says yes only with evidence, and only if its runs repeat.</summary>
public sealed class ExplorationVerdictTests
{
    [Fact]
    public void A_yes_names_what_was_exercised()
    {
        var found = Explore.Seeds(10, schedule => Scenario(schedule, run => Watched(Pinged(run)).RunFor(1.Seconds())));

        found.AssertYes();
        Assert.Equal(
            "Nothing went wrong in 10 runs, without crashes, lost messages, duplicates, cut links, pauses, "
                + "wrong clocks or extra delays.\nThe properties held through 20 events and 20 messages.",
            found.ToString());
    }

    [Theory]
    [InlineData("no nodes", "No event happened.")]
    [InlineData("no RunFor", "No event happened.")]
    [InlineData("no property", "No property was checked.")]
    [InlineData("a late property", "No property was checked.")]
    [InlineData("only sometimes", "No property was checked.")]
    [InlineData("no answer", "No operation was answered.")]
    [InlineData("no message", "No message arrived.")]
    [InlineData("a late fault", "The runs ended before any planned fault began.")]
    public void Runs_without_evidence_prove_nothing(string kind, string gap)
    {
        var found = Explore.Seeds(5, schedule => Scenario(schedule, run => _ = kind switch
        {
            "no nodes" => Watched(run).RunFor(1.Seconds()),
            "no RunFor" => Watched(Pinged(run)),
            "no property" => Pinged(run).RunFor(1.Seconds()),
            "a late property" => Watched(Pinged(run).RunFor(1.Seconds())),
            "only sometimes" => Pinged(run).Sometimes("anything", () => true).RunFor(1.Seconds()),
            "no message" => Watched(Pinged(run)).Crash("server").RunFor(2.Seconds()),
            "a late fault" => Watched(Pinged(run)).Plan([new CrashFault(2.Seconds(), "server")]).RunFor(1.Seconds()),
            _ => Unanswered(Watched(Pinged(run))).RunFor(1.Seconds()),
        }));

        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.StartsWith(
            $"unknown: 5 runs prove nothing. {gap}", Assert.Throws<ExplorationException>(found.AssertYes).Message);
    }

    [Theory]
    [InlineData("c1: |-Wx1-| |-Rx1-|", Verdict.Yes, "2 answered operations")]
    [InlineData("c1: |-Wx1-| |-Rxnil-|", Verdict.No, "c1 began a read")]
    [InlineData("c1: |-Wx1-| |-Wx2-|", Verdict.Unknown, "Let a client read.")]
    [InlineData("c1: |-Wx1-| |-Rynil-|", Verdict.Unknown, "Check the keys")]
    [InlineData(null, Verdict.Unknown, "No operation was answered")]
    public void One_telling_history_among_empty_ones_decides_and_a_true_invariant_is_no_substitute(
        string? drawing, Verdict verdict, string words)
    {
        var found = Explore.Seeds(5, schedule => Scenario(schedule, run => Watched(Pinged(run)).RunFor(1.Seconds()))
            .JudgeLinearizable(schedule.Seed == 3 && drawing is not null ? History.Parse(drawing) : new History([])));

        Assert.Equal(verdict, found.Verdict);
        Assert.Contains(words, found.ToString());
    }

    [Fact]
    public void An_early_property_that_holds_does_not_hide_a_late_one_that_is_false()
    {
        var found = Explore.Seeds(2, schedule =>
            Scenario(schedule, run => Watched(Pinged(run)).RunFor(1.Seconds()).Always("late", () => false)));

        Assert.Equal("late", found.Counterexample?.Property);
    }

    [Fact]
    public void A_scenario_and_a_store_report_a_stale_read_alike()
    {
        var calls = new HistoryRecorder();
        calls.Invoke("c1", "put", "x", "1").Return();
        calls.Invoke("c2", "get", "x").Return("");
        var played = Scenario(1, run => Pinged(run).RunFor(1.Seconds())).JudgeLinearizable(calls.ToHistory());

        Assert.Equal(StoreJudge.FindViolation(calls.ToHistory())!.ToString(), played.Message);
    }

    [Fact]
    public void A_history_that_no_model_fits_is_a_mistake_in_the_scenario()
    {
        var calls = new HistoryRecorder();
        calls.Invoke("c1", "frobnicate").Return();
        var played = Scenario(1, run => Pinged(run).RunFor(1.Seconds()));

        Assert.Contains(
            "No model has a function frobnicate",
            Assert.Throws<ArgumentException>(() => played.JudgeLinearizable(calls.ToHistory())).Message);
        Assert.Throws<ArgumentException>(() => StoreJudge.FindViolation(calls.ToHistory()));
    }

    [Fact]
    public void A_failure_that_needs_a_lost_message_lists_it_once()
    {
        var found = Explore.Seeds(20, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("server", () => new Forwarder());
            run.Add("backup", () => new Forwarder());
            run.Add("client", () => new Forwarder());
            run.Plan([new OneWayCutFault(TimeSpan.Zero, 1.Seconds(), "server", "backup")]).RunFor(1.Seconds());
            var isLost = run.Process<Forwarder>("server").HasHeard && !run.Process<Forwarder>("backup").HasHeard;
            run.Judge("the backup has it", isLost && run.Now.SinceStart >= 1.Seconds() ? "No copy" : null);
        }));

        var lines = Assert.Throws<ExplorationException>(found.AssertYes).Message.Split('\n');
        Assert.Contains("server ✕ backup", Assert.Single(lines, line => line.Contains('✕')));
    }

    [Fact]
    public void A_scenario_that_ignores_its_schedule_proves_nothing() => Assert.Contains(
        "unknown: 5 runs prove nothing. Every run had the seed 7.",
        Explore.Seeds(5, _ => Scenario(7, run => Watched(Pinged(run)).RunFor(1.Seconds()))).ToString());

    [Fact]
    public void Runs_that_are_all_cut_off_prove_nothing() => Assert.Contains(
        "Every run was cut off",
        Explore.Seeds(5, schedule => Scenario(
            schedule with { Until = 10.Milliseconds() }, run => Watched(Pinged(run)).RunFor(1.Seconds()))).ToString());

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(20)]
    public void A_run_that_depends_on_earlier_runs_cannot_be_repeated(int failures)
    {
        Func<Func<Schedule, ScenarioRun>, Exploration>[] ways =
            [scenario => Explore.Seeds(20, scenario), scenario => Explore.Everything(scenario)];
        foreach (var explore in ways)
        {
            var runs = 0;
            var found = explore(schedule => Scenario(schedule, run =>
            {
                var number = Interlocked.Increment(ref runs);
                run.Add("p", () => new Script(me => me.Sleep(number.Milliseconds())));
                run.Always("no early run", () => number > failures).RunFor(1.Seconds());
            }));

            Assert.Equal(failures == 0 ? Verdict.Unknown : Verdict.No, found.Verdict);
            Assert.Contains("the run cannot be repeated", found.ToString());
            Assert.Null(found.ReproCode);
            Assert.Contains("System.Random", found.ToMimeBundle().Html);
            Assert.NotEmpty(found.SpaceTime().ToMimeBundle().Html);
        }
    }

    [Fact]
    public void A_Guid_in_a_run_is_noticed_although_all_times_agree() => Assert.Contains(
        "the run cannot be repeated",
        Explore.Seeds(3, schedule => Scenario(schedule, run =>
        {
            run.Add("p", () => new Script(_ => Task.CompletedTask));
            Watched(run).Call("p", "p", new Named($"{Guid.NewGuid()}"));
        })).ToString());

    [Fact]
    public void An_async_script_is_refused_because_nobody_would_wait_for_it()
    {
        Assert.Throws<ArgumentException>(() => Scenario(0, async _ => await Task.Delay(1)));
        Assert.Throws<ArgumentException>(() => new Simulation(0).At(1.Seconds(), async () => await Task.Delay(1)));
        Assert.Throws<ArgumentException>(() => new Simulation(0).When(_ => true, async () => await Task.Delay(1)));
    }

    private static ScenarioRun Scenario(Schedule schedule, Action<Simulation> play) =>
        ScenarioRun.Play(schedule, null, play);

    private static Simulation Watched(Simulation run) => run.Always("anything", () => true);

    private static Simulation Pinged(Simulation run)
    {
        run.Add("server", () => new PongServer());
        run.Add("client", () => new PingClient("server", 1, 1.Seconds()));
        return run;
    }

    private static Simulation Unanswered(Simulation run)
    {
        run.Ask(new ClientOperation("client", "wait", _ => new TaskCompletionSource<string>().Task));
        return run;
    }

    private sealed record Named(string Name) : Message;

    private sealed record Datum : Message;

    /// <summary>The client sends a datum, and the server passes it on twice.</summary>
    private sealed class Forwarder : Process
    {
        public bool HasHeard { get; private set; }

        protected override void Start()
        {
            if (Self == "client") Send("server", new Datum());
        }

        protected override void Receive(Message message, Sender from)
        {
            HasHeard = true;
            if (Self != "server") return;
            Send("backup", message);
            Send("backup", message);
        }
    }
}
