using Workbook.Frangipani;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Frangipani;

/// <summary>
/// Each step shows what its words claim. A sketch has the two desks, the lock, and the disk.
/// </summary>
public sealed class FrangipaniStageTests
{
    [Fact]
    public void A_copy_that_outlives_its_lock_hides_a_file_and_a_dropped_copy_does_not() => Assert.Equal(
        [
            "holds: – – – | – – – | lock | empty empty empty",
            "holds: – – – | lock empty there is no f | ws2 | empty empty empty",
            "holds: lock file f? done | – empty there is no f | ws1 | empty empty empty",
            "broken: – file f done! | lock empty there is no f! | ws2 | file f v2 +f empty",
            "holds: – ~file f, v2 done | lock file f f is there | ws2 | file f v2 +f empty",
        ],
        TileSketch.OfSteps<FrangipaniStage>(0));

    [Fact]
    public void A_replay_that_undoes_a_change_rings_the_disk_and_the_ghost() => Assert.Contains(
        "| empty! ~file f, v4! ",
        TileSketch.Of<FrangipaniStage>("""
            seed 1 until 40s; without ReplayOnlyNewer; 0ms ws1 create f; 500ms ws1 delete f
            1000ms ws2 create f; 2000ms ws1 list; 3000ms crash ws1
            """));
}
