using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

public sealed class ShrinkTests
{
    [Fact]
    public void A_failing_run_is_left_with_nothing_but_what_it_needs()
    {
        var found = Explore.Seeds(40, schedule => SmallScenarios.Forgetful(schedule));
        Assert.True(found.Violations.Count > 25, found.ToString());
        var smallest = found.Counterexample!;

        // The server's crash and restart, and three hellos; nothing else.
        Assert.Equal(
            ["CrashFault server", "RestartFault server"],
            smallest.Faults.Select(fault => $"{fault.GetType().Name} {NodeOf(fault)}"));
        Assert.Equal(3, smallest.Run.Schedule.Operations!.Count);
        Assert.Equal(3, smallest.Run.Schedule.Messages!.Count);
        Assert.Equal(3, smallest.Run.Trace.Records.Count(record => record.Kind == TraceKind.Delivered));
        Assert.True(smallest.Run.Events < found.Violations.Min(finding => finding.Events) / 2);
    }

    [Fact]
    public void A_run_that_waits_for_ever_keeps_the_restart_after_its_crash()
    {
        var found = Explore.Seeds(1, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            var first = run.Add("server", () => new Idle()).Process;
            run.Plan([new CrashFault(1.Seconds(), "server"), new RestartFault(2.Seconds(), "server")]);
            run.RunFor(3.Seconds()).Eventually("it remembers", () => run["server"].Process == first, 1.Seconds());
        }));

        Assert.Equal(
            ["1s crash server", "2s restart server"], found.Counterexample!.Faults.Select(fault => $"{fault}"));
    }

    [Fact]
    public void The_counterexample_is_repeated_by_the_line_that_is_printed()
    {
        var found = Explore.Seeds(50, schedule => SmallScenarios.Forgetful(schedule));
        const string Before = "SmallScenarios.Forgetful(\"";
        Assert.StartsWith($"{Before}seed {found.CounterexampleSeed} faults ", found.ReproCode);
        var again = SmallScenarios.Forgetful(found.ReproCode![Before.Length..^2]);
        Assert.Equal(found.Counterexample!.Message, again.Message);
        Assert.Equal(found.Counterexample.Run.Trace.Hash, again.Run.Trace.Hash);
    }

    [Fact]
    public void Shrinking_plays_a_run_again_no_more_often_than_it_may()
    {
        var plays = 0;
        var failing = Explore.Seeds(20, schedule => SmallScenarios.Forgetful(schedule)).Violations[0];
        Shrink.Run(Again(failing.Schedule), replays: 30);
        Assert.InRange(plays, 30, 34);

        ScenarioRun Again(Schedule schedule)
        {
            plays++;
            return SmallScenarios.Forgetful(schedule) with { WithSchedule = Again };
        }
    }

    [Fact]
    public void Of_all_the_replays_of_a_traced_run_only_the_last_keeps_what_a_picture_needs()
    {
        var failing = Explore.Seeds(20, schedule => SmallScenarios.Forgetful(schedule)).Violations[0];
        List<TraceLimit?> traces = [];
        Shrink.Run(Again(failing.Schedule with { Trace = TraceLimit.Unlimited }));

        Assert.Equal(TraceLimit.Unlimited, traces[^1]);
        Assert.DoesNotContain(TraceLimit.Unlimited, traces[1..^1]);

        ScenarioRun Again(Schedule schedule)
        {
            traces.Add(schedule.Trace);
            return SmallScenarios.Forgetful(schedule) with { WithSchedule = Again };
        }
    }

    [Fact]
    public void Counting_failures_does_not_shrink_a_run()
    {
        var plays = 0;
        var found = Explore.Seeds(20, schedule => Counted(schedule));
        Assert.InRange(found.Violations.Count, 10, 20);
        Assert.Equal(20, plays);

        Assert.NotNull(found.Counterexample);
        Assert.InRange(plays, 40, 20 + 8 * 15 + Shrink.MaxReplays);
        var asked = plays;
        Assert.Contains(" runs went wrong.", found.ToString(), StringComparison.Ordinal);
        Assert.Equal(asked, plays);

        ScenarioRun Counted(Schedule schedule)
        {
            Interlocked.Increment(ref plays);
            return SmallScenarios.Forgetful(schedule);
        }
    }

    [Fact]
    public void A_fault_is_not_taken_away_at_the_price_of_a_run_that_breaks_later()
    {
        // The crash breaks the property after 10 ms; without it a thousand pings do.
        var found = Explore.Seeds(1, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("server", () => new PongServer());
            run.Add("client", () => new PingClient("server", 1000, 1.Seconds()));
            run.Always(
                "the server is up and not tired",
                () => run["server"].IsUp && run.Process<PongServer>("server").Pings < 800);
            run.Plan([new CrashFault(10.Milliseconds(), "server")]);
            run.RunFor(20.Seconds());
        }));
        Assert.Equal("0.01s crash server", Assert.Single(found.Counterexample!.Faults).ToString());
        Assert.InRange(found.Counterexample.Run.Events, 1, 30);
    }

    [Fact]
    public void What_was_left_undone_is_not_blamed_on_messages_that_shrinking_lost()
    {
        var found = Explore.Seeds(20, Stuck);
        Assert.Equal(20, found.Violations.Count);
        Assert.Null(found.Counterexample!.Run.Schedule.Messages);
        Assert.Single(found.Counterexample.Faults);
        Assert.Contains("“the client is answered” does not hold: The run waited 1 s", found.ToString());

        static ScenarioRun Stuck(Schedule schedule) => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("server", () => new PongServer());
            run.Add("client", () => new PingClient("server", 100, 1.Hours()));
            run.Plan([
                new OneWayCutFault(1.Milliseconds(), 1.Seconds(), "client", "server"),
                new OneWayCutFault(2.Seconds(), 1.Seconds(), "server", "client"),
            ]);
            run.Eventually(
                "the client is answered", () => run.Process<PingClient>("client").Answers.Count == 100, 1.Seconds());
        });
    }

    [Fact]
    public void A_network_that_keeps_order_loses_nothing_in_shrinking()
    {
        var inOrder = new NetworkOptions { InOrder = true };
        var found = Explore.Seeds(5, schedule => ScenarioRun.Play(schedule, inOrder, run =>
        {
            run.Add("server", () => new PongServer());
            run.Add("client", () => new PingClient("server", 10, 1.Seconds()));
            run.Always("fewer than five pings", () => run.Process<PongServer>("server").Pings < 5);
            run.RunFor(1.Seconds());
        }));
        Assert.Equal((5, null), (found.Violations.Count, found.Counterexample!.Run.Schedule.Messages));
    }

    [Fact]
    public void A_run_judged_at_its_end_is_cut_off_at_the_violation()
    {
        var found = Explore.Seeds(1, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("server", () => new PongServer());
            run.Add("client", () => new PingClient("server", 1000, 1.Seconds()));
            run.RunFor(10.Seconds());
            run.Judge("fewer than five pings", run.Process<PongServer>("server").Pings < 5 ? null : "there were five");
        }));
        Assert.InRange(found.Counterexample!.Run.Schedule.Until!.Value, 5.Milliseconds(), 30.Milliseconds());
        Assert.InRange(found.Counterexample.Run.Events, 9, 30);
    }

    [Fact]
    public void A_scenario_that_thins_its_faults_itself_is_shrunk_as_before()
    {
        var smallest = Shrink.Faults(Scenario([.. Enumerable.Range(1, 9)
            .Select(second => new CrashFault(second.Seconds(), second % 2 == 0 ? "a" : "b"))]));
        Assert.Equal(["2s crash a", "7s crash b"], smallest.Faults.Select(fault => fault.ToString()));

        static ScenarioRun Scenario(IReadOnlyList<PlannedFault> faults)
        {
            var crashes = faults.Select(fault => fault.ToString()).ToList();
            return new ScenarioRun(
                crashes.Contains("2s crash a") && crashes.Contains("7s crash b") ? "both" : null, new Simulation(1))
            {
                Faults = faults,
                WithFaults = Scenario,
            };
        }
    }

    [Fact]
    public void Only_a_run_that_fails_can_be_shrunk() =>
        Assert.Contains(
            "can be shrunk",
            Assert.Throws<ArgumentException>(() => Shrink.Run(new ScenarioRun(null, new Simulation(1)))).Message);

    private static NodeId NodeOf(PlannedFault fault) =>
        fault is CrashFault crash ? crash.Node : ((RestartFault)fault).Node;

    private sealed class Idle : Process
    {
        protected override void Receive(Message message, Sender from)
        {
        }
    }
}
