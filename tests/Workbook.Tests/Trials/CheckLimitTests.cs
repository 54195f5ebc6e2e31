using Workbook.Check;
using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>A check does no unbounded work outside its limits.</summary>
public sealed class CheckLimitTests
{
    private const string Sessions = "c1: Wx1 Wy1\nc2: Ry1 Rx1";

    [Fact]
    public void The_causal_model_says_unknown_at_each_limit()
    {
        var check = HistoryAnswer.PrepareCheck(Sessions, "history", "causal", initialState: null);

        Assert.Equal(Verdict.Yes, check(new()).Verdict);
        Assert.Equal(Verdict.Unknown, check(new() { Time = TimeSpan.Zero }).Verdict);
        Assert.Equal(Verdict.Unknown, check(new() { Steps = 1 }).Verdict);
        Assert.Equal(Verdict.Unknown, check(new() { Memory = 8 }).Verdict);
    }

    [Fact]
    public void Sessions_are_not_shrunk_after_the_time_is_over()
    {
        var history = CausalHistory.Parse("c1: Wx1 Rx-\nc2: Wy1");

        Assert.Equal(2, history.Shrink().Operations.Count);
        Assert.Equal(3, history.Shrink(new() { Time = TimeSpan.Zero }).Operations.Count);
    }

    [Fact]
    public void Each_of_many_faults_counts_the_calls_that_touch_it()
    {
        const int count = 50_000;
        var lines = Enumerable.Range(0, count)
            .Select(step => 10 * step)
            .Select(time => $"fault {time + 5}-{time + 10} r1 down\ncall c1 {time}-{time + 5} ok read x = 1\n");
        var recording = Recording.Parse("recorded 2026-01-31\n" + string.Concat(lines));

        var faults = TrialEvidence.Of(recording, model: null, loss: null).Faults;

        // One call ends just as a fault begins, and the next one begins just as it ends.
        var expected = Enumerable.Range(1, count).Select(number => (number < count ? 2 : 1, 1, count - number));
        Assert.Equal(expected, faults.Select(fault => (fault.Calls, fault.Answers, fault.Reads)));
    }
}
