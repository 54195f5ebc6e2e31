using Workbook.Aurora;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Aurora;

/// <summary>
/// Each step shows what its words claim. A sketch has the client's answers, the database's memory,
/// and each zone with its two logs, newest record first.
/// </summary>
public sealed class AuroraStageTests
{
    [Fact]
    public void A_put_with_three_copies_is_lost_and_one_with_four_survives() => Assert.Equal(
        [
            "holds: x=0 | x=0 | x=0 x=0 | x=0 x=0 | x=0 x=0",
            "holds: x=1 | x=1 | x=1 x=0 x=1 x=0 | x=1 x=0 – x=0 | – x=0 – x=0",
            "broken: x=1! | ~x=1! | ~x=1 x=0 ~x=1 x=0 | ~x=1 x=0 – x=0 | – x=0 – x=0",
            "holds: x=0 |  | ~x=1 x=0 ~x=1 x=0 | ~x=1 x=0 – x=0 | – x=0 – x=0",
            "holds: x=1 x=1 | x=1 | x=1 x=0 x=1 x=0 | x=1 x=0 x=1 x=0 | x=1 x=0 x=1 x=0",
        ],
        TileSketch.OfSteps<AuroraStage>(0));

    [Fact]
    public void An_outdated_read_is_ringed_with_the_put_and_the_gap_in_the_log() => Assert.Equal(
        "broken: x=1! x=0! | x=0 | x=1 x=0 x=1 x=0 | x=1 x=0 x=1 x=0 | –! x=0 – x=0",
        TileSketch.Of<AuroraStage>(
            "seed 1 until 0.03s; without ReadWhereComplete; 0ms crash C1; 0ms crash C2; 0.1ms c1 put x; "
            + "1.2ms crash A1; 1.2ms crash A2; 1.2ms crash B1; 1.2ms crash B2; 1.5ms restart C1; "
            + "1.7ms db1 forget x; 2ms c1 get x"));
}
