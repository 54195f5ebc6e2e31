using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

/// <summary>Guards that random runs rarely need.</summary>
public sealed class TransactionGuardTests
{
    private readonly TransactionCluster _bank = new();

    [Fact]
    public void A_rebooted_server_locks_the_records_that_a_prepared_transaction_has_only_read()
    {
        var done = (Executed)_bank.Crash("tc").Run.Call("c1", "A", new Execute("T1", 1, new(Verb.Get, "x")))!;
        _bank.Run.Call("c1", "A", new Prepare("T1", new("A", done.Session, 1)));

        _bank.Crash("A").Restart("A").RunFor(10.Milliseconds());

        Assert.Contains(("x", "T1"), _bank.HeldLocks);
    }

    [Fact]
    public void A_late_operation_does_not_open_a_prepared_transaction_again_after_a_reboot() =>
        Assert.Null(TransactionScenarios.LateOperation(1).Message);

    [Fact]
    public void A_lock_passes_over_a_waiter_that_has_timed_out_and_one_that_was_aborted()
    {
        Assert.IsType<Executed>(Get("T1"));
        Assert.IsType<Refused>(Get("T2", 70));
        Assert.Null(Get("T3"));
        Assert.Null(Get("T4"));

        _bank.Run.Call("tc", "A", new Decide("T3", false));
        _bank.Run.Call("tc", "A", new Decide("T1", false));

        Assert.Equal(("x", "T4"), Assert.Single(_bank.HeldLocks));

        Message? Get(string name, int milliseconds = 5) =>
            _bank.Run.Call("c1", "A", new Execute(name, 1, new(Verb.Get, "x")), milliseconds.Milliseconds());
    }

    [Fact]
    public void A_rebooted_coordinator_does_not_abort_a_commit_that_it_has_forgotten()
    {
        _bank.Transact("t", TransactionStories.Transfer).RunFor(100.Milliseconds()).Crash("tc").Restart("tc");

        Assert.True(_bank.Run.Call("c1", "tc", new TryToCommit("T1", [new("A", "1/1", 1)])) is null);
    }

    [Fact]
    public void A_coordinator_says_nothing_about_a_transaction_of_a_newer_leader() =>
        Assert.True(_bank.Run.Call("A", "tc", new Inquire("T1.99")) is null);
}
