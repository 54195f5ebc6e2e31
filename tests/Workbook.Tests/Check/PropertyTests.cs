using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

public sealed class PropertyTests
{
    private static ScenarioRun Pings(Schedule schedule, Action<Simulation> properties, int pings = 10) =>
        ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("server", () => new PongServer());
            run.Add("client", () => new PingClient("server", pings, 100.Milliseconds()));
            properties(run);
            run.RunFor(1.Seconds());
        });

    private static int Answers(Simulation run) => run.Process<PingClient>("client").Answers.Count;

    [Fact]
    public void A_sometimes_property_that_never_came_true_leaves_the_verdict_unknown_and_is_named()
    {
        var found = Explore.Seeds(10, schedule => Pings(schedule, run => run
            .Always("at most ten answers", () => Answers(run) <= 10)
            .Sometimes("five answers", () => Answers(run) == 5)
            .Sometimes("the even seeds only", () => run.Seed % 2 == 0)
            .Sometimes("eleven answers", () => Answers(run) == 11)));
        Assert.Equal((10, 5), (found.SometimesReached["five answers"], found.SometimesReached["the even seeds only"]));
        Assert.Equal(["eleven answers"], found.NeverReached);
        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.Contains("eleven answers", Assert.ThrowsAny<Exception>(found.AssertYes).Message);
    }

    [Fact]
    public void Eventually_waits_until_after_the_faults()
    {
        var fault = new CrashFault(0.Seconds(), "server");
        var good = Pings(1, run => run.Plan([fault, new RestartFault(5.Seconds(), "server")])
            .Eventually("it pings", () => Answers(run) == 10, 2.Seconds()));
        Assert.Null(good.Message);
        Assert.Equal(Instant.Start + 5.Seconds(), good.Run.Now);
        var bad = Pings(1, run => run.Plan([fault])
            .Eventually("it is pinged", () => run["server"].IsUp && Answers(run) == 10, 2.Seconds()));
        Assert.Equal("“it is pinged” does not hold: The run waited 2 s for a change.", bad.Message);
        Assert.Equal(("it is pinged", false), (bad.Property, bad.IsSafety));
    }

    [Fact]
    public void Eventually_does_not_count_before_the_faults_are_over()
    {
        var run = new Simulation(1);
        run.Add("server", () => new PongServer());
        run.Plan([new CrashFault(1.Seconds(), "server"), new RestartFault(2.Seconds(), "server")]);
        run.Eventually("it was up early", () => run.Now < Instant.Start + 1.Seconds(), 1.Seconds());
        Assert.Contains("The run waited", Assert.Throws<SimulationException>(() => run.RunFor(5.Seconds())).Message);
    }

    [Fact]
    public void A_goal_that_comes_true_between_two_events_counts()
    {
        var run = new Simulation(1);
        run.Eventually("half a second", () => run.Now >= Instant.Start + 0.5.Seconds(), 1.Seconds());
        run.At(10.Seconds(), () => { });
        Assert.Throws<SimulationException>(() => run.RunFor(20.Seconds()));
        var looked = new Simulation(1).Eventually("it is looked at", () => true, 1.Seconds());
        looked.RunFor(20.Seconds());
        Assert.Null(looked.Failure);
    }

    [Fact]
    public void A_process_that_throws_is_a_violation_with_its_words()
    {
        var found = Explore.Seeds(4, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("s1", () => new Script(async me =>
            {
                await me.Sleep(1.Seconds());
                if (run.Seed % 2 == 1) throw new FormatException("what is this");
            }));
            run.RunFor(2.Seconds());
        }));
        Assert.Matches(
            @"^s1 failed with FormatException in \w+ \(PropertyTests.cs, line \d+\): what is this \(at 1 s\)",
            found.Violations[0].Violation);
        Assert.Equal([1UL, 3UL], found.Violations.Select(finding => finding.Seed));
    }

    [Fact]
    public void A_property_that_throws_is_a_violation_with_its_words() => Assert.Matches(
        @"^“it is there” cannot be checked: KeyNotFoundException in \w+ \(PropertyTests.cs, line \d+\): no x\.$",
        Pings(1, run => run.Always("it is there", () => throw new KeyNotFoundException("no x"))
            .Sometimes("never", () => false), pings: 1)
            .Message?.Replace(Time(1), ""));

    private static string Time(ulong seed) =>
        $" (at {Words.Time(Pings(seed, _ => { }, pings: 1).Run.Trace.Records.First(record => record.Kind == TraceKind.Delivered).Time.SinceStart)})";

    [Fact]
    public void A_run_that_fails_outside_a_scenario_is_a_violation_too()
    {
        var found = Explore.Seeds(3, seed =>
        {
            var run = new Simulation(seed.Seed);
            run.Add("s1", () => throw new InvalidOperationException("no process"));
            return new ScenarioRun(null, run);
        });
        Assert.Matches("^s1 failed with InvalidOperationException.*: no process", found.Violations[2].Violation);
    }

    [Fact]
    public void A_scenario_that_throws_names_the_schedule()
    {
        var message = Assert.Throws<ScenarioException>(() => Explore.Seeds(10, schedule => schedule.Seed == 7
            ? throw new ArgumentException("an even number of chairs")
            : Pings(schedule, _ => { }))).Message;
        Assert.Matches(
            @"“seed 7”, with ArgumentException in \w+ \(PropertyTests.cs, line \d+\): an even number of chairs$",
            message);
    }

    [Fact]
    public void A_system_that_lets_no_time_pass_is_stopped()
    {
        var run = new Simulation(1, trace: TraceLimit.Off);
        run.Add("echo", () => new Script(
            me =>
            {
                me.Send("echo", new Ping(1));
                return Task.CompletedTask;
            },
            (me, message, _) => me.Send("echo", message)));
        Assert.Contains(
            "without any time passing", Assert.Throws<SimulationException>(() => run.RunFor(1.Seconds())).Message);
    }

    [Fact]
    public void An_exploration_keeps_no_trace_but_the_counterexamples()
    {
        var kept = 0;
        var found = Explore.Seeds(20, schedule =>
        {
            var run = Pings(schedule, run => run.Always("fewer than five answers", () => Answers(run) < 5));
            if (run.Run.Trace.Retained > 0) Interlocked.Increment(ref kept);
            return run;
        });
        Assert.True(found.Counterexample!.Run.Trace.Retained > 0);
        Assert.InRange(kept, 1, 30);
    }

    [Fact]
    public void A_run_is_repeated_by_the_scenario_as_it_was_written()
    {
        Assert.Equal("Wrong(0)", Explore.Seeds(3, seed => Wrong(seed)).ReproCode);
        Assert.Equal("Wrong(0)", Explore.Seeds(3, Wrong).ReproCode);
        Assert.StartsWith("Answered(\"seed ", Explore.Seeds(3, seed => Answered(seed)).ReproCode);

        static ScenarioRun Wrong(Schedule schedule) => new("wrong", new Simulation(schedule));

        static ScenarioRun Answered(Schedule schedule) =>
            Pings(schedule, run => run.Always("none", () => Answers(run) == 0));
    }

    [Fact]
    public void A_violation_keeps_the_systems_own_words()
    {
        var found = Explore.Seeds(3, schedule => Pings(schedule, run =>
            run.Always(
                () => Answers(run) < 2 ? null : new Violation("One answer", $"There are {Answers(run)} answers."))));

        Assert.StartsWith(
            "“One answer” does not hold: There are 2 answers.\n3 of 3 runs went wrong.", found.ToString());
        Assert.Equal("One answer", found.Violations[0].Property);
        Assert.Equal("“One answer” does not hold", found.SpaceTime().Title);
    }

    [Fact]
    public void A_missed_goal_says_what_was_missing()
    {
        var run = Pings(7, run => run.Eventually(
            "a thousand answers", () => Answers(run) > 1000 ? null : $"there are {Answers(run)}", within: 1.Seconds()));

        Assert.StartsWith("“a thousand answers” does not hold: there are ", run.Message);
        Assert.False(run.IsSafety);
    }

    [Fact]
    public void SometimesInTheEnd_is_checked_when_the_run_is_over()
    {
        var looks = 0;
        var run = Pings(7, run => run.SometimesInTheEnd("an answer", () => ++looks > 0 && Answers(run) > 0)
            .SometimesInTheEnd("none", () => Answers(run) == 0));

        Assert.Equal(["an answer"], run.SometimesReached);
        Assert.Equal(["an answer", "none"], run.SometimesProperties);
        Assert.Equal(1, looks);
    }

    [Fact]
    public void Exploring_is_the_same_each_time()
    {
        Assert.Equal(Text(), Text());

        static string Text() => string.Join('\n',
            Explore.Seeds(40, schedule => SmallScenarios.Forgetful(schedule)),
            Explore.Priorities(100, schedule => SmallScenarios.Door(schedule), depth: 2),
            Explore.Everything(SmallScenarios.Counter),
            Explore.Everything(schedule => SmallScenarios.Clients(schedule, 3), runs: 700));
    }
}
