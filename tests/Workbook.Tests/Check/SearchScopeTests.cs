using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

/// <summary>No search claims more than it has tried.</summary>
public sealed class SearchScopeTests
{
    /// <summary>The timeout is after the script's end, so only a fault repeats a deposit.</summary>
    private static readonly Deposits PatientBank = new() { Wait = (run, _) => run.RunFor(50.Milliseconds()) };

    private static readonly Dictionary<string, Action<Simulation>> Gambles = new()
    {
        ["a process's Random"] = run => Gamble(run, me => me.Random.Next(6)),
        ["the run's Random"] = run => Gamble(run, _ => run.Random.Next(6)),
        ["a fork of it"] = run => Gamble(run, _ => 5 - run.Random.Fork("die").Fork(1).Next(6)),
        ["a stream from the seed"] = run => Gamble(run, _ => new Rng(run.Seed).Next(6)),
        ["the seed itself"] = run => Gamble(run, _ => (int)(run.Schedule.Seed % 6)),
    };

    public static TheoryData<string> GambleNames => [.. Gambles.Keys];

    [Theory, MemberData(nameof(GambleNames))]
    public void A_random_draw_gives_no_yes_until_the_search_has_seeds(string source)
    {
        var unseeded = Explore.Everything(Play);
        var seeded = Explore.Everything(Play, new() { Seeds = 100 });

        AssertUnknown(unseeded, nameof(Bounds.Seeds));
        Assert.True(Play(seeded.ReproCode!.Split('"')[1]).HasFailed);

        ScenarioRun Play(Schedule schedule) => ScenarioRun.Play(schedule, Gambles[source]);
    }

    [Fact]
    public void What_a_crash_leaves_on_a_disk_is_a_random_draw()
    {
        var unflushed = Explore.Everything(schedule => SaveTwoFiles(schedule, flushes: false));
        var seeded = Explore.Everything(schedule => SaveTwoFiles(schedule, flushes: false), new() { Seeds = 100 });
        var flushed = Explore.Everything(schedule => SaveTwoFiles(schedule, flushes: true));

        AssertUnknown(unflushed, nameof(Bounds.Seeds));
        Assert.Equal(Verdict.No, seeded.Verdict);
        Assert.Equal((Verdict.Yes, true), (flushed.Verdict, flushed.IsComplete));
    }

    [Fact]
    public void Seeds_only_sample_the_draws()
    {
        var found = Explore.Everything(
            schedule => ScenarioRun.Play(schedule, run => Gamble(run, me => me.Random.Next(2))), new() { Seeds = 7 });

        Assert.Equal((Verdict.Yes, false, 7), (found.Verdict, found.IsComplete, found.Runs));
        Assert.Contains("7 seeds", found.ToString());
        Assert.DoesNotContain("possible", found.ToString());
    }

    [Fact]
    public void Seeds_add_no_runs_to_a_scenario_without_draws() => Assert.Equal(
        6, Explore.Everything(schedule => SmallScenarios.Writers(schedule, 3), new() { Seeds = 7 }).Runs);

    [Theory, InlineData(false), InlineData(true)]
    public void The_losses_of_a_scenario_give_no_yes_until_the_search_has_some(bool isPlanned)
    {
        AssertUnknown(Explore.Everything(Play), nameof(Bounds.Losses));
        Assert.Equal(Verdict.No, Explore.Everything(Play, new() { Losses = 1 }).Verdict);

        ScenarioRun Play(Schedule schedule) => ScenarioRun.Play(schedule, run =>
        {
            if (isPlanned) run.Plan([new LossFault(TimeSpan.Zero, 1.Seconds(), 0.3)]).RunFor(1.Milliseconds());
            else run.Network.Options = new() { Loss = 0.3 };
            PatientBank.Script(run);
            run.Judge("both messages arrive", run.Network.Delivered < 2 ? "One is lost." : null);
        });
    }

    [Theory, InlineData(false), InlineData(true)]
    public void The_duplicates_of_a_scenario_give_no_yes_until_the_search_has_some(bool isPlanned)
    {
        var found = Explore.Everything(Play, new() { Duplicates = 1 });

        AssertUnknown(Explore.Everything(Play), nameof(Bounds.Duplicates));
        Assert.Equal("paid once", Play(found.ReproCode!.Split('"')[1]).Property);

        ScenarioRun Play(Schedule schedule) => ScenarioRun.Play(schedule, run =>
        {
            if (isPlanned) run.Plan([new DuplicationFault(TimeSpan.Zero, 1.Seconds(), 0.3)]).RunFor(1.Milliseconds());
            else run.Network.Options = new() { Duplication = 0.3 };
            PatientBank.Script(run);
        });
    }

    [Fact]
    public void A_search_stops_at_its_first_failure_unless_it_is_asked_to_count()
    {
        var first = Explore.Everything(SmallScenarios.Counter);
        var all = Explore.Everything(SmallScenarios.Counter, countFailures: true);

        Assert.Equal((1, 1, false), (first.Runs, first.Violations.Count, first.IsComplete));
        Assert.DoesNotContain("possible", first.ToString());
        Assert.Equal((20, 18), (all.Runs, all.Violations.Count));
    }

    [Fact]
    public void A_search_that_is_cut_off_says_that_it_is_incomplete()
    {
        Exploration[] searches =
        [
            Explore.Everything(schedule => SmallScenarios.Writers(schedule, 6), runs: 100),
            Explore.Everything(SmallScenarios.Counter, new() { Steps = 5 }),
            Explore.Everything(SmallScenarios.Counter, runs: 5, countFailures: true),
        ];

        Assert.All(searches, search =>
        {
            Assert.Contains("incomplete", search.ToString());
            Assert.DoesNotContain("possible", search.ToString());
        });
    }

    [Fact]
    public void A_negative_bound_is_refused() =>
        Assert.Throws<ArgumentException>(() => Explore.Everything(SmallScenarios.Counter, new() { EarlyTimers = -1 }));

    [Fact]
    public void Every_pass_names_the_faults_that_it_left_out()
    {
        var bank = new Deposits { IsCorrect = true };
        var runs = Explore.Runs(3, bank.Script);
        string[] verdicts =
        [
            $"{runs}",
            $"{Explore.Seeds(3, bank.Play)}",
            $"{Explore.Priorities(3, bank.Play)}",
            $"{Explore.Everything(bank.Play)}",
            CheckSummary.Of(runs, counterexample: null).Detail,
            WhatCanHappen.On("Dynamo", "c1: put x 1 / c2: after c1; get x").Summary,
        ];

        Assert.All(verdicts, verdict => Assert.Contains("without crashes, lost messages, duplicates", verdict));
    }

    [Fact]
    public void A_pass_names_its_limits_and_omits_no_fault_that_it_tried()
    {
        var bank = new Deposits { IsCorrect = true };
        var lossy = Explore.Runs(20, run => bank.Script(run.SetLoss(0.3)));

        Assert.DoesNotContain("lost messages", $"{lossy}");
        Assert.Contains("crashes", $"{lossy}");
        Assert.Contains("20 ms", $"{Explore.Priorities(3, bank.Play)}");
        Assert.Contains("more than 1 lost message", $"{Explore.Everything(bank.Play, new() { Losses = 1 })}");
        Assert.Contains("40 ms", $"{WhatCanHappen.On("Dynamo", "c1: put x 1 / c2: after c1; get x")}");
    }

    private static void AssertUnknown(Exploration search, string boundToPass)
    {
        Assert.Equal((Verdict.Unknown, false), (search.Verdict, search.IsComplete));
        Assert.Contains($"{boundToPass} = ", search.ToString());
        Assert.DoesNotContain("possible", search.ToString());
    }

    /// <summary>Fails if the die shows 5, which it doesn't with seed 0.</summary>
    private static void Gamble(Simulation run, Func<Script, int> throwDie)
    {
        var face = 0;
        run.Add("p", () => new Script(async me =>
        {
            await me.Sleep(1.Milliseconds());
            face = throwDie(me);
        }));
        run.Always("no 5", () => face != 5).RunFor(1.Seconds());
    }

    private static ScenarioRun SaveTwoFiles(Schedule schedule, bool flushes) => ScenarioRun.Play(schedule, run =>
    {
        run.Add("p", () => new Script(async me =>
        {
            await me.Sleep(1.Milliseconds());
            me.Disk.Write("a", [1]);
            me.Disk.Write("b", [1]);
            if (flushes) me.Disk.Flush();
        }));
        run.RunFor(1.Seconds()).Crash("p");
        run.Judge("both files or none", run["p"].Disk.Files().Count == 1 ? "One is missing." : null);
    });
}
