using Workbook.Spanner;

namespace Workbook.Tests.Spanner;

/// <summary>The notebook's pictures show what its text says.</summary>
public sealed class SpannerStoryTests
{
    [Fact]
    public void A_late_reader_sees_the_write_only_because_the_writer_waits() => ScriptedFailure.Check(
        isOn => SpannerStories.Late(new() { CommitWait = isOn }),
        "c2 misses a write that was already done",
        "x is 10");

    [Fact]
    public void Two_timestamps_show_half_a_transfer() => ScriptedFailure.Check(
        isOn => SpannerStories.SlowAudit(new() { ReadSnapshots = isOn }),
        "c2 sees only half of a transaction",
        "y = 11 as of");

    [Fact]
    public void The_scripted_scenarios_of_the_table_fail_only_without_their_rules()
    {
        Assert.Equal("Progress", SpannerStories.PlayLockConflict(new() { WoundWait = false }).Property);
        Assert.Null(SpannerStories.PlayLockConflict(null).Message);
        Assert.Equal("Progress", SpannerStories.PlayIdleGroup(new() { AdvanceWhenIdle = false }).Property);
        Assert.Null(SpannerStories.PlayIdleGroup(null).Message);
    }
}
