using Workbook.Tests.Systems;
using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

/// <summary>
/// Each step shows what its words claim. A sketch has account x, the votes, and account y.
/// </summary>
public sealed class TransactionStageTests
{
    [Fact]
    public void A_captioned_stage_narrates_its_run_too()
    {
        const string script = "seed 1 until 0.02s; 1ms c1 transfer; 6.2ms c2 transfer back";

        var text = new TransactionStage { Script = script, Caption = "Both wait." }.ToMimeBundle().Plain;

        Assert.Matches(@"(?s)Both wait\..*\d ms: .*commit", text);
    }

    [Fact]
    public void A_promise_in_memory_makes_a_dollar_and_a_promise_on_disk_does_not() => Assert.Equal(
        [
            "holds: 10 | ? (A) ? (B) ?? | y = 10",
            "holds: +1? 10 c1 (locked) yes? (in RAM) | ? (A) ? (B) ?? | −1? y = 10 c1 (locked) yes? (in RAM)",
            "broken: 11! | yes (A) yes (B) commit | ~−1 y = 10! ~yes (gone)",
            "holds: 11 | yes (A) yes (B) commit | −1? y = 10 c1 (locked) yes (on disk)",
            "holds: 11 | yes (A) yes (B) commit | y = 9",
        ],
        TileSketch.OfSteps<TransactionStage>(0));

    [Fact]
    public void A_wrong_audit_has_both_of_its_reads_ringed() => Assert.Matches(
        "^broken: 11! .* y = 10!",
        TileSketch.Of<TransactionStage>(
            "without HoldLocksToEnd; 1ms c1 transfer; 10.5ms hold message 2 from tc to B; 13ms c2 audit"));

    [Fact]
    public void A_deadlock_shows_who_holds_each_lock_and_who_waits() => Assert.Matches(
        @"c1 \(c2 waits\).*c2 \(c1 waits\)",
        TileSketch.Of<TransactionStage>("seed 1 until 0.02s; 1ms c1 transfer; 1.2ms c2 transfer back"));

    [Fact]
    public void A_transfer_that_nobody_disturbs_is_too_late_for_every_challenge() =>
        Assert.Equal([0, 1, 2, 3], TileSketch.Missed<TransactionStage>("1ms c1 transfer"));

    [Fact]
    public void A_late_copy_of_a_first_operation_does_not_revive_a_forgotten_transaction() => Assert.Null(
        new TransactionStage
        {
            Script = """
                1ms c1 transfer; 4.5ms hold message 1 from A to c1; 53.5ms hold message 2 from c1 to A
                103.5ms lose message 3 from c1 to A; 105ms c2 audit; 108.5ms hold message 1 from A to c2
                110ms release message 2 from c1 to A; 112ms release message 1 from A to c1
                """,
        }.Visit().Message);
}
