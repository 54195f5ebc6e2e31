using Workbook.Farm;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Farm;

/// <summary>
/// Each step shows what its words claim. A sketch has the two transactions, and then the memories
/// of B1, P1, P2 and B2.
/// </summary>
public sealed class FarmStageTests
{
    private const string Y = "y = 0 free | y = 0 –";

    [Fact]
    public void A_lock_without_a_version_loses_an_update_and_a_lock_with_one_does_not() => Assert.Equal(
        [
            $"holds: – | – | 0 – | 0 free | {Y}",
            $"holds: 0 1? | – | 0 – | 0 free | {Y}",
            $"holds: 0 1? | 0 1 | 1 – | 1 free | {Y}",
            $"broken: 0! ~1 | 0! 1 | 1 1? | 1 C1 | {Y}",
            $"holds: 0 ~1 | 0 1 | 1 – | 1 free | {Y}",
        ],
        TileSketch.OfSteps<FarmStage>(0));

    [Fact]
    public void Write_skew_rings_the_two_reads_that_missed_a_write() => Assert.StartsWith(
        "broken: 0! y = 0 y = 1 | y = 0! 0 1 |",
        TileSketch.Of<FarmStage>("without ValidateReads; 0.1ms C1 y = x+1; 0.11ms C2 x = y+1"));
}
