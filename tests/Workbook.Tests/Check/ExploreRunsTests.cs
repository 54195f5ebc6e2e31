using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>The verdicts of <see cref="Explore.Runs"/> on a reader's broken protocol.</summary>
public sealed class ExploreRunsTests
{
    [Theory]
    [InlineData("is right", Verdict.Yes, "Nothing went wrong in 20 runs, without crashes")]
    [InlineData("is silent", Verdict.Unknown, "No process sent a message.")]
    [InlineData("floods", Verdict.Unknown, "A run had more than 100,000 events")]
    [InlineData("spins", Verdict.Unknown, "A run had more than 100,000 events")]
    [InlineData("recurses", Verdict.Unknown, "Greet calls itself endlessly.")]
    [InlineData("throws", Verdict.No, "failed with FormatException")]
    [InlineData("is deaf", Verdict.No, "override Receive to handle it")]
    public void Only_a_working_protocol_gets_a_yes(string how, Verdict verdict, string words)
    {
        var found = Explore.Runs(20, run => Boot(run, how).Always("anything", () => true).RunFor(1.Seconds()));

        Assert.Equal(verdict, found.Verdict);
        Assert.Contains(words, found.ToString().Split('\n')[0]);
    }

    [Theory]
    [InlineData(0, "is right")]
    [InlineData(19, "is right")]
    [InlineData(0, "recurses")]
    public void A_seed_that_throws_does_not_hide_the_violations_of_others(ulong seed, string how)
    {
        Exploration[] explorations =
            [Explore.Runs(20, Play), Explore.Priorities(20, schedule => ScenarioRun.Play(schedule, Play))];

        Assert.All(explorations, found => Assert.Equal((20, 19), (found.Runs, found.Violations.Count)));
        Assert.Contains("1 run had no verdict", explorations[0].ToString());

        void Play(Simulation run)
        {
            Boot(run, run.Seed == seed ? how : "is right").RunFor(1.Seconds());
            if (run.Seed == seed) throw new TimeoutException("no leader");
            run.Judge("none arrives", "Some arrived.");
        }
    }

    [Fact]
    public void An_order_that_throws_does_not_hide_the_violations_of_others()
    {
        var found = Explore.Everything(schedule =>
        {
            List<string> finals = [];
            var run = SmallScenarios.Writers(schedule, 3, finals);
            return finals is ["321"] ? throw new TimeoutException() : run with { Message = "Somebody wrote." };
        }, countFailures: true);

        Assert.Equal((Verdict.No, false), (found.Verdict, found.IsComplete));
    }

    [Fact]
    public void A_smaller_run_that_throws_does_not_hide_the_counterexample()
    {
        var found = Explore.Seeds(1, schedule => ScenarioRun.Play(new Simulation(schedule), run =>
        {
            if (Boot(run, "is right").RunFor(1.Seconds()).Network.Delivered < 4) throw new TimeoutException();
            run.Judge("none arrives", "Some arrived.");
        }));

        Assert.EndsWith("Some arrived.", found.Counterexample!.Message);
    }

    [Fact]
    public void A_counterexample_loses_no_message_and_keeps_the_end_that_is_judged()
    {
        var found = Explore.Runs(20, run =>
            Boot(run, "is right").RunFor(1.Seconds()).Judge("five arrive", $"{run.Network.Delivered} arrived."));

        Assert.EndsWith("4 arrived.", found.Counterexample!.Message);
        Assert.Contains("Hello(number 7)", found.ToMimeBundle().Html);
    }

    [Fact]
    public void A_process_cannot_keep_its_memory_through_a_crash() => Assert.Contains(
        "Each boot needs a new one",
        Explore.Runs(1, run =>
        {
            var only = new Greeter("is silent");
            run.Add("a", () => only);
            run.Crash("a").Restart("a");
        }).ToString());

    [Fact]
    public void A_property_that_comes_after_the_last_event_is_checked() => Assert.Equal(
        Verdict.No,
        Explore.Runs(2, run =>
            Boot(run, "is right").Always("early", () => true).RunFor(1.Seconds()).Always("late", () => false)).Verdict);

    [Fact]
    public void A_script_that_throws_gets_a_sentence() =>
        Assert.Matches(
            @"FormatException in .*line \d+\): Oh.", Explore.Runs(2, _ => throw new FormatException("Oh.")).ToString());

    [Fact]
    public void A_burst_of_messages_makes_a_small_picture()
    {
        var found = Explore.Runs(1, run =>
            Boot(run, "bursts").Always("none arrives", () => run.Network.Delivered == 0).RunFor(1.Seconds()));

        Assert.InRange(found.ToMimeBundle().Html.Length, 5_000, 250_000);
    }

    [Fact]
    public void The_picture_of_a_run_that_was_cut_off_ends_at_its_last_event()
    {
        var played = ScenarioRun.Play("seed 0 until 0.004s", run =>
        {
            for (var number = 1; number <= 15; number++) run.Add($"s{number}", () => new Greeter("is right"));
            Boot(run, "is right").RunFor(10.Seconds()).Judge("none arrives", "Some arrived.");
        });

        Assert.Contains(">1 ms<", played.SpaceTime().ToSvg());
    }

    [Fact]
    public void A_message_with_failing_or_endless_properties_has_a_label() =>
        Assert.StartsWith("Odd(items [], first ?, next Odd(", new Odd([]).ToString());

    private static Simulation Boot(Simulation run, string how)
    {
        run.Add("a", () => new Greeter(how));
        run.Add("b", () => new Greeter(how));
        return run;
    }

    private sealed record Hello(int Number) : Message;

    private sealed record Odd(int[] Items) : Message
    {
        public int First => Items[0];

        public Odd Next => new(Items);
    }

    private sealed class Greeter(string how) : Process
    {
        protected override void Start() => After(TimeSpan.Zero, Greet);

        private void Greet()
        {
            if (how == "spins") Start();
            else if (how == "bursts") Send(Enumerable.Repeat<NodeId>("b", 1_000), new Hello(7));
            else if (how != "is silent") Send(["a", "b"], new Hello(7));
        }

        protected override void Receive(Message message, Sender from)
        {
            if (how == "floods") Greet();
            if (how == "recurses") throw new InsufficientExecutionStackException("Greet calls itself endlessly.");
            if (how == "throws") throw new FormatException();
            if (how == "is deaf") base.Receive(message, from);
        }
    }
}
