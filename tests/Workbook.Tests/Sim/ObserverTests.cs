using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>Observers hear of typed events through one hook, which a crash closes.</summary>
public sealed class ObserverTests
{
    [Fact]
    public void An_observer_hears_its_type_in_a_run_without_a_trace()
    {
        var run = new Simulation(Schedule.FromSeed(1) with { Trace = TraceLimit.Off });
        List<string> heard = [];
        run.Observe<Step>((process, step) => heard.Add($"{process.Self} {step.Text}"));

        run.Add("a", () => new Talker());
        run.Invoke<Talker>("a", talker => talker.Talk());

        Assert.Equal(["a noted", "a recorded", "a announced"], heard);
    }

    [Fact]
    public void A_process_that_swallows_its_crash_announces_nothing()
    {
        var run = new Simulation(seed: 1);
        var heard = 0;
        run.Observe<Step>((_, _) => heard++);

        run.Add("a", () => new Talker());
        run.Invoke<Talker>("a", talker => talker.HaltAndTalk());

        Assert.Equal(0, heard);
    }

    [Fact]
    public void A_run_has_one_outcome_with_its_reason()
    {
        var passed = new ScenarioRun(Message: null, new Simulation(seed: 1));
        var undecided = passed.MarkUndecided("Too hard.");
        var failed = undecided.WithViolation(new("safety", "It broke.")).MarkUndecided("Too hard.");

        Assert.Equal((Verdict.Yes, ""), (passed.Verdict, passed.Reason));
        Assert.Equal((Verdict.Unknown, null, true), (undecided.Verdict, undecided.Message, undecided.IsUndecided));
        Assert.StartsWith("Too hard.", undecided.Reason, StringComparison.Ordinal);
        Assert.Empty(undecided.SometimesReached);
        Assert.Equal((Verdict.No, failed.Reason, false), (failed.Verdict, failed.Message, failed.IsUndecided));
    }

    private sealed record Step(string Words) : TraceEvent
    {
        public override string Text => Words;
    }

    private sealed class Talker : Process
    {
        public void Talk()
        {
            Note(new Step("noted"));
            RecordEvent(new Step("recorded"));
            Announce("of another type");
            Announce(new Step("announced"));
        }

        public void HaltAndTalk()
        {
            try
            {
                Halt("enough");
            }
            catch (ProcessCrashedException)
            {
                Announce(new Step("too late"));
            }
        }
    }
}
