using Workbook.Mutants;

namespace Workbook.Tests.Mutants;

/// <summary>
/// Edits that trust an old promise a little too long, or need more than a quorum.
/// </summary>
[Slow, Step("judge")]
public sealed class LeaseAndQuorumTests
{
    [Theory]
    [InlineData("Raft/RaftServer.cs", "_leaderHeardAt = CurrentTerm > 0 ? Now : null;", "_leaderHeardAt = null;")]
    [InlineData(
        "Raft/RaftServer.Reads.cs", "&& !_hasHandedOver", "&& (!_hasHandedOver || _transferTarget is null)")]
    [InlineData("Raft/RaftServer.Reads.cs", "(1 - _options.ClockDriftBound)", "1.05")]
    [InlineData("ChainReplication/ConfiguredServer.cs", "sentAt + options.Lease;", "sentAt + 2 * options.Lease;")]
    [InlineData("Craq/CraqServer.cs", "< consistency.Age);", "< consistency.Age + 35.Milliseconds());")]
    [InlineData("Aurora/AuroraDatabase.cs", "sentAt + options.Lease;", "sentAt + 2.5 * options.Lease;")]
    [InlineData("Gfs/GfsChunkserver.cs", "sentAt + options.Lease)", "sentAt + 1.3 * options.Lease)")]
    [InlineData("Frangipani/Workstation.cs", "true }) _leaseEnds = sentAt +", "true }) _leaseEnds = sentAt + 1.1 *")]
    [InlineData("Farm/FarmMachine.cs", "_leaseUntil = sentAt +", "_leaseUntil = sentAt + 2.5 *")]
    public void A_lease_that_outlasts_its_promise_is_unsafe(string file, string old, string @new) =>
        Assert.Equal(Judgment.Unsafe, Mutant.Of(file, old, @new).Judge().Kind);

    [Fact]
    public void A_delete_that_is_given_up_in_a_long_outage_is_found()
    {
        var impatient = Mutant.Of(
            "Memcache/Database.cs",
            "await CallWithRetry(cache, delete, options.RepeatAfter);",
            """
            var end = Now + 3.Seconds();
            while (Now < end && await Call(cache, delete, options.RepeatAfter) is null) { }
            """);

        Assert.True(impatient.Judge().Kind is Judgment.Unsafe or Judgment.Stuck);
    }

    [Fact]
    public void A_stall_that_one_more_fault_would_end_is_found()
    {
        var trustsAnyMessage = Mutant.Of(
            "VirtualMachineFt/Hypervisor.cs",
            "message is Heartbeat heartbeat && heartbeat.Pair == PairNumber",
            "from.Node == _peer");

        Assert.Equal(Judgment.Stuck, trustsAnyMessage.Judge().Kind);
    }

    [Fact]
    public void A_cached_confirmation_of_leadership_is_unsafe()
    {
        const string file = "ZooKeeper/ZooKeeperServer.Leader.cs";
        var cached = Mutant.Of(file, "private long _leaderTerm;", "private long _leaderTerm; private Instant _until;")
            .And(file, "ConfirmAndReply(server, connection, () => synced);", """
                if (Now < _until) Send(server, synced);
                else ConfirmAndReply(server, connection, () => { _until = Now + 250.Milliseconds(); return synced; });
                """);

        Assert.Equal(Judgment.Unsafe, cached.Judge().Kind);
    }

    [Theory]
    [InlineData(
        "ShardedKeyValue/ShardClient.cs", "_serverIndex = PickNext", "if (reply is not null) _serverIndex = PickNext")]
    [InlineData("Paxos/PaxosProposer.cs", "(_acceptors.Count / 2) + 1", "_acceptors.Count")]
    [InlineData("Farm/FarmMaster.cs", "message is LeaseGrant grant", "message is RenewLease grant")]
    [InlineData(
        "Paxos/MultiPaxosServer.Proposer.cs", "!HearsMajority(within: 2 * _options.LeaderTimeout)", "_lastSlot < 0")]
    [InlineData("Aurora/ControlPlane.cs", "if (IsAlive(_writer.Node))",
        "if (IsAlive(_writer.Node) || !_lastHeartbeatByNode.ContainsKey(_writer.Node))")]
    public void An_edit_that_needs_more_than_a_quorum_is_stuck(string file, string old, string @new) =>
        Assert.Equal(Judgment.Stuck, Mutant.Of(file, old, @new).Judge(runs: 200).Kind);
}
