using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

public sealed class ScheduleTests
{
    [Fact]
    public void A_time_may_be_in_seconds_or_in_milliseconds()
    {
        Assert.Equal(Schedule.Parse("seed 1 until 0.5s").Until, Schedule.Parse("seed 1 until 500ms").Until);
        Assert.Equal(FaultText.Read("20000ms crash s1"), FaultText.Read("20s crash s1"));
    }

    [Fact]
    public void A_loop_s_counter_is_a_seed()
    {
        Assert.Equal(Schedule.FromSeed(7), ToSchedule(7));
        Assert.Throws<ArgumentOutOfRangeException>(() => ToSchedule(-1));

        static Schedule ToSchedule(int seed) => seed;
    }

    [Theory]
    [InlineData("seed 4127")]
    [InlineData("seed 17 priorities depth 3 steps 600")]
    [InlineData("seed 17 priorities depth 3 steps 600 slack 0.05s")]
    [InlineData("0")]
    [InlineData("0 0 2 1")]
    [InlineData("seed 7: 0 0 2 1")]
    [InlineData("duplicates 1 early 2: 0 1")]
    [InlineData("early 1 slack 0s: 0 1")]
    [InlineData("losses 1 crashes 2 of s1,s2 slack forever: 0 0 2 1")]
    [InlineData("seed 4127 faults 2,5-7 operations none until 2.3456789s messages s1>s2=1-3,5 s2>s1=1")]
    [InlineData("seed 4127 messages none")]
    public void A_schedule_is_read_back_from_its_text(string text) =>
        Assert.Equal(text, Schedule.Parse(text).ToString());

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("seed", "ends where a number should be")]
    [InlineData("seed x", "has “x” where a number should be")]
    [InlineData("0 -1", "has “-1” where a number should be")]
    [InlineData("0 0 zwei", "has “zwei” where a number should be")]
    [InlineData("sead 7", "has the word “sead” where none such belongs")]
    [InlineData("priorities 3", "lacks the word depth")]
    [InlineData("seed 1 until noon", "has “noon” where a length of time")]
    [InlineData("seed 1 until 99999999999999999999s", "where a length of time")]
    [InlineData("seed 1 faults 1-", "has “1-” where places")]
    [InlineData("priorities depth 2 steps 5: 0 1", "has both")]
    public void A_malformed_schedule_is_refused_in_a_sentence(string text, string complaint)
    {
        var message = Assert.Throws<FormatException>(() => Schedule.Parse(text)).Message;
        Assert.Contains(complaint, message);
        Assert.EndsWith(
            "It should read like: seed 4127, or: seed 17 priorities depth 3 steps 600, or: 0 0 2 1.", message);
    }

    [Fact]
    public void A_number_and_a_text_are_schedules()
    {
        Assert.Null(SmallScenarios.Door(4127).Message);
        Assert.Equal("seed 4127", SmallScenarios.Door(4127).Run.Schedule.ToString());
        Assert.NotNull(SmallScenarios.Counter("0").Message);
    }

    [Theory]
    [InlineData("seed 3")]
    [InlineData("seed 3 priorities depth 3 steps 40")]
    [InlineData("0 1 1")]
    public void The_same_schedule_gives_the_same_run(string text)
    {
        var (first, second) = (SmallScenarios.Door(text), SmallScenarios.Door(text));
        Assert.Equal(first.Run.Trace.Hash, second.Run.Trace.Hash);
        Assert.Equal(text, first.Run.Schedule.ToString());
    }

    /// <summary>
    /// The bug needs one change of priorities: with depth 1 it cannot be met, with depth 2 and 3
    /// far more often than by delays drawn at random.
    /// </summary>
    [Fact]
    public void Priorities_find_what_needs_an_unlikely_order_far_sooner_than_seeds()
    {
        const int Runs = 2000;
        var seeds = Explore.Seeds(Runs, schedule => SmallScenarios.Door(schedule)).Violations.Count;
        var depths = Enumerable.Range(1, 3)
            .Select(depth => Explore.Priorities(
                Runs, schedule => SmallScenarios.Door(schedule), depth, 500.Milliseconds()).Violations.Count)
            .ToList();
        Assert.Equal("1; 0, 40, 67", $"{seeds}; {string.Join(", ", depths)}");
    }

    [Fact]
    public void A_run_found_by_priorities_is_repeated_by_its_text()
    {
        var found = Explore.Priorities(200, schedule => SmallScenarios.Door(schedule), depth: 2);
        Assert.StartsWith("SmallScenarios.Door(\"seed ", found.ReproCode);
        var text = found.ReproCode!["SmallScenarios.Door(\"".Length..^2];
        Assert.Equal(found.Counterexample!.Run.Trace.Hash, SmallScenarios.Door(text).Run.Trace.Hash);
        Assert.Contains("runs by priorities of depth 2", found.ToString());
    }

    [Fact]
    public void Nothing_happens_later_than_the_slack_says()
    {
        var latest = TimeSpan.Zero;
        for (ulong seed = 0; seed < 50; seed++)
        {
            var arrived = new List<(int Number, Instant At)>();
            var schedule = Schedule.Priorities(seed, 3, 300, slack: 5.Milliseconds());
            var run = new Simulation(schedule, new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) });
            run.Add("b", () => new Script(
                _ => Task.CompletedTask, (_, message, _) => arrived.Add((((Ping)message).Number, run.Now))));
            foreach (var name in (string[])["a", "c", "d"])
            {
                run.Add(name, () => new Script(async me =>
                {
                    for (var number = 0; number < 100; number++)
                    {
                        me.Send("b", new Ping((int)(run.Now.Ticks / TimeSpan.TicksPerMicrosecond)));
                        await me.Sleep(1.Milliseconds());
                    }
                }));
            }

            run.RunFor(2.Seconds());
            Assert.Equal(300, arrived.Count);
            Assert.All(arrived, arrival => Assert.InRange(
                arrival.At.SinceStart, (arrival.Number + 1000).Microseconds(), (arrival.Number + 6000).Microseconds()));
            latest = arrived.Select(arrival => arrival.At.SinceStart - arrival.Number.Microseconds())
                .Append(latest)
                .Max();
        }

        Assert.Equal(6.Milliseconds(), latest);
    }

    [Fact]
    public void Bad_numbers_are_refused_in_a_sentence()
    {
        Assert.Contains(
            "depth of 1 or more",
            Assert.Throws<ArgumentOutOfRangeException>(() => Schedule.Priorities(1, 0, 10)).Message);
        Assert.Contains(
            "1 or more", Assert.Throws<ArgumentOutOfRangeException>(() => Schedule.Priorities(1, 1, 0)).Message);
        Assert.Contains("negative", Assert.Throws<ArgumentException>(() => Schedule.Choices([0, -1])).Message);
    }

    [Theory]
    [InlineData("Scenarios.Crash", "Scenarios.Crash(7, true)")]
    [InlineData("(schedule, isOn) => Scenarios.Crash(isOn, schedule)", "Scenarios.Crash(true, 7)")]
    [InlineData("(Schedule schedule, bool isOn) => isOn ? null : Crash(schedule)", "true ? null : Crash(7)")]
    [InlineData("seed => Crash(seed: seed, new Rng(seed.Seed))", "Crash(seed: 7, new Rng(((Schedule)7).Seed))")]
    [InlineData("s => Crash(s, \"s\", pair.s)", "Crash(7, \"s\", pair.s)")]
    [InlineData("TheScenariosOfASystemWhoseNameHasMoreLettersThanAnyOther.Crash",
        "TheScenariosOfASystemWhoseNameHasMoreLettersThanAnyOther.Crash(7, true)")]
    public void A_scenario_is_repeated_as_it_was_written(string written, string repeated) =>
        Assert.Equal(repeated, Explore.FormatReproCode(written, "7", "true"));
}
