using Workbook.Tests.Systems;
using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

/// <summary>
/// Each step shows what its words claim. A sketch has the votes, and then the two accounts.
/// </summary>
public sealed class TransactionStageTests
{
    [Fact]
    public void A_promise_in_memory_makes_a_dollar_and_a_promise_on_disk_does_not() => Assert.Equal(
        [
            "holds: ?? ?? ?? | 10 | y = 10",
            "holds: ?? ?? ?? | 10 c1 has lock yes, in RAM? +1? | y = 10 c1 has lock yes, in RAM? −1?",
            "broken: yes yes commit | 11! | y = 10! yes is gone ~−1",
            "holds: yes yes commit | 11 | y = 10 c1 has lock yes, on disk −1?",
            "holds: yes yes commit | 11 | y = 9",
        ],
        TileSketch.OfSteps<TransactionStage>(0).Select(sketch => sketch.Replace(" $", "", StringComparison.Ordinal)));

    [Fact]
    public void A_wrong_audit_has_both_of_its_reads_ringed() => Assert.Matches(
        "^broken: .*audit saw 11!.*audit saw 10!",
        TileSketch.Of<TransactionStage>(
            "without HoldLocksToEnd; 1ms c1 transfer; 10.5ms hold message 2 from tc to B; 13ms c2 audit"));

    [Fact]
    public void A_deadlock_shows_who_holds_each_lock_and_who_waits() => Assert.Matches(
        "c1 has lock c2 waits.*c2 has lock c1 waits",
        TileSketch.Of<TransactionStage>("seed 1 until 0.02s; 1ms c1 transfer; 1.2ms c2 transfer back"));
}
