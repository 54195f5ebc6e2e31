using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

/// <summary>The waits of a script, and the verdicts on runs that miss their deadlines.</summary>
public sealed class DeadlineTests
{
    [Theory]
    [InlineData(1, Verdict.Yes, false)]
    [InlineData(20, Verdict.Yes, true)]
    [InlineData(100, Verdict.No, false)]
    public void A_late_protocol_is_slow_unless_it_misses_the_longer_deadline(int pings, Verdict verdict, bool isSlow)
    {
        Exploration[] explorations =
        [
            Explore.Runs(5, run => WaitForAnswers(run, pings)),
            Explore.Runs(5, run => run.Eventually("answered", AddNodes(run, pings), 10.Milliseconds())),
        ];

        Assert.All(explorations, found => Assert.Equal((verdict, isSlow), (found.Verdict, found.IsSlow)));
    }

    [Fact]
    public void Damage_after_a_missed_deadline_is_found_and_its_schedule_repeats_it()
    {
        var found = Explore.Runs(3, Play);
        var schedule = $"{found.Counterexample!.Run.Schedule}";

        Assert.Contains(schedule, found.ReproCode);
        Assert.Equal("safety", ScenarioRun.Play(schedule, Play).Property);

        static void Play(Simulation run) => WaitForAnswers(run, 20).Judge("safety", "It broke.");
    }

    [Fact]
    public void An_unsafe_run_is_shown_before_a_shorter_one_that_is_stuck()
    {
        var found = Explore.Runs(5, run =>
            WaitForAnswers(run.WaitFor("luck", () => run.Seed == 3, 1.Seconds()), 1).Judge("safety", "It broke."));

        Assert.Equal("safety", found.Counterexample!.Property);
    }

    [Fact]
    public void A_late_run_that_then_uses_up_its_events_is_stuck() => Assert.Equal(
        "the end",
        Explore.Runs(1, run => run.WaitFor("the end", AddNodes(run, int.MaxValue), 11.Seconds()))
            .Violations.Single().Property);

    [Fact]
    public void A_wait_outlasts_the_faults_but_ends_as_soon_as_it_can()
    {
        var run = new Simulation(1).Plan(
            [new PauseFault(TimeSpan.Zero, 1.Seconds(), "server"), new CrashFault(9.Seconds(), "server")]);

        Assert.InRange(WaitForAnswers(run, 1).Now.SinceStart, 1.Seconds(), 2.Seconds());
    }

    [Fact]
    public void A_run_that_is_cut_off_misses_no_deadline()
    {
        Assert.Null(Play("seed 0 until 0.001s").Message);
        Assert.Equal(Verdict.Unknown, Explore.Everything(Play, new() { Steps = 2 }).Verdict);
        Explore.Everything(Play).AssertYes();

        static ScenarioRun Play(Schedule schedule) => ScenarioRun.Play(schedule, run => WaitForAnswers(run, 3));
    }

    [Theory]
    [InlineData("seed 1 deadlines times 0")]
    [InlineData("seed 1 deadlines times 99999999999")]
    public void A_schedule_refuses_an_absurd_factor(string text) =>
        Assert.Throws<FormatException>(() => ScheduleText.Read(text));

    [Fact]
    public void Lookups_follow_a_process_through_its_restart()
    {
        var run = new Simulation(1);
        var servers = run.All<PongServer>();
        WaitForAnswers(run, 1);
        Assert.Equal(1, servers.Single().Pings);
        Assert.Null(run.Find<PongServer>("client"));

        Assert.Null(run.Crash("server").Find<PongServer>("server"));
        Assert.Empty(servers);

        Assert.Same(run.Restart("server").Find<PongServer>("server"), servers.Single());
    }

    private static Simulation WaitForAnswers(Simulation run, int pings) =>
        run.WaitFor("answered", AddNodes(run, pings), 10.Milliseconds());

    /// <summary>Returns the condition that all pings are answered. Each takes about 2 ms.</summary>
    private static Func<bool> AddNodes(Simulation run, int pings)
    {
        run.Add("server", () => new PongServer());
        run.Add("client", () => new PingClient("server", pings, 5.Seconds()));
        return () => run.Process<PingClient>("client").Answers.Count == pings;
    }
}
