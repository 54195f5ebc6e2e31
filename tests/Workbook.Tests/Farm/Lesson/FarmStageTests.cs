using Workbook.Farm;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Farm;

/// <summary>
/// Each step shows what its words claim. A sketch has each client's read and write. Then come the
/// memories of B1, P1, P2 and B2.
/// </summary>
public sealed class FarmStageTests
{
    [Fact]
    public void A_lock_without_a_version_loses_an_update_and_a_lock_with_one_does_not() => Assert.Equal(
        [
            "holds: – – | – – | – 0 | 0 | y = 0 | – y = 0",
            "holds: 0 1? | – – | – 0 | 0 | y = 0 | – y = 0",
            "holds: 0 1? | 0 1 | – 1 | 1 | y = 0 | – y = 0",
            "broken: 0 1 | 0 1 | 1? 1 | C1 (locked) 1! | y = 0 | – y = 0",
            "holds: 0 ~1 | 0 1 | – 1 | v1 1 | v0 y = 0 | – y = 0",
            "holds: 1 2 | 0 1 | – 2 | v2 2 | v0 y = 0 | – y = 0",
        ],
        TileSketch.OfSteps<FarmStage>(0));

    [Fact]
    public void Write_skew_rings_the_two_reads_that_missed_a_write() => Assert.StartsWith(
        "broken: 0! y = 1 | y = 0! 1 |",
        TileSketch.Of<FarmStage>("without ValidateReads; 0.1ms C1 y = x+1; 0.11ms C2 x = y+1"));

    [Theory]
    [InlineData("", new[] { 1, 2, 3 })]
    [InlineData("; 0.2ms crash C1", new[] { 1 })]
    public void A_chance_passes_when_the_transaction_ends_or_its_client_crashes_early(string move, int[] missed) =>
        Assert.Equal(missed, TileSketch.Missed<FarmStage>($"seed 1 until 0.001s; 0.1ms C1 x = x+1{move}"));

    [Fact]
    public void A_recovery_that_has_missed_a_member_is_followed_by_another()
    {
        for (var back = 20; back <= 36; back++)
        {
            var script = $"seed 1 until 0.5s; 1ms crash P1; 5ms isolate B1; {back}ms reconnect B1; 60ms C2 x = x+1";
            Assert.Null(new FarmStage { Script = script }.Play().Run.DescribeUnanswered());
        }
    }
}
