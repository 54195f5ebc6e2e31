using Workbook.Aurora;
using Workbook.Check;
using Workbook.Cops;
using Workbook.Farm;
using Workbook.Frangipani;
using Workbook.Memcache;
using Workbook.Spanner;
using Workbook.Transactions;

namespace Workbook.Tests.Check;

/// <summary>The story of a long random run names the step that the rule would prevent.</summary>
public sealed class ExplanationTests
{
    [Fact]
    public void A_vote_that_is_not_logged() =>
        Tells(TransactionRules.Table[nameof(TransactionRules.ForcePrepared)], "in memory only");

    [Fact]
    public void A_lock_that_goes_before_the_data() =>
        Tells(FrangipaniRules.Table[nameof(FrangipaniRules.FlushBeforeRelease)], "without saving");

    [Fact]
    public void A_read_past_a_prepared_transaction() =>
        Tells(SpannerRules.Table[nameof(SpannerRules.PreparedHoldsSafeTime)], "is undecided");

    [Fact]
    public void A_lock_on_a_changed_object() =>
        Tells(FarmRules.Table[nameof(FarmRules.LockAtVersion)], "although it has changed");

    [Fact]
    public void A_database_that_sends_no_deletes() =>
        Tells(MemcacheRules.Table[nameof(MemcacheRules.DeleteFromCommitLog)], "sends no deletes");

    [Fact]
    public void A_second_round_that_is_left_out() =>
        Tells(CopsRules.Table[nameof(CopsRules.SecondRound)], "needs a newer one");

    [Fact]
    public void A_read_without_a_lease() =>
        Tells(AuroraRules.Table[nameof(AuroraRules.LeaseForReads)], "lease has expired");

    private static void Tells<TRules>(Rule<TRules> rule, string cause)
    {
        var broken = Enumerable.Range(0, 100).Select(seed => rule.Scenario!((ulong)seed, false))
            .First(run => run.Message is not null);
        Assert.Contains(cause, broken.Story().ToString(), StringComparison.Ordinal);
    }
}
