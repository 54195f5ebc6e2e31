using Workbook.Aurora;
using Workbook.Draw;

namespace Workbook.Tests.Aurora;

/// <summary>The notebook's pictures show what its text says.</summary>
public sealed class AuroraStoryTests
{
    [Fact]
    public void Storage_must_ignore_the_old_writer() => ScriptedFailure.Check(
        isOn => AuroraStories.OldWriter(new() { RefuseOldEpoch = isOn }),
        "c1 misses c2's write",
        "acknowledge db1's record from epoch 1");

    [Fact]
    public void A_write_behind_a_gap_is_lost_only_if_it_was_confirmed()
    {
        var eager = AuroraStories.TellGapStory(new() { WaitForVdl = false });
        Assert.Equal("c2's write is lost", eager.Headline);
        Assert.All(
            ((StripDiagram)eager.Frames[2].Picture).Strips,
            copy => Assert.Equal(["1001", "1002", "missing", "1004"], copy.Cells.Select(cell => cell.Label)));
        Assert.Equal("No finished write is lost", AuroraStories.TellGapStory().Headline);
    }
}
