using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Says what happens on the <see cref="ZooKeeperStage"/>, and why.</summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="queue">The clients' beliefs about the lock.</param>
/// <param name="ownerOf">The client of a session.</param>
internal sealed class ZooKeeperCaptions(ZooKeeperCluster cluster, LockQueue queue, Func<long, NodeId> ownerOf)
{
    private bool _hasExplainedWrites;

    public string? Explain(TraceRecord record)
    {
        if (cluster.Run[record.Node].Process is not { } process) return null;
        if (process is ZooKeeperClient client) return ExplainAtClient(client, record);

        var name = record.Node;
        if (record.Kind == TraceKind.State)
            return cluster.Raft[name].Role == Role.Leader ? $"{name} now leads. All clients must reconnect." : null;
        if (record.Event is SessionTimedOut timeout) return ExplainExpiry(name, timeout.Session);
        if (IsReadQueued(record)) return $"The read waits at {name} until {record.Peer}'s earlier request is done.";
        if (record is not { Kind: TraceKind.Sent, Message: Packet packet }) return ExplainFirstWrite(record);
        return packet.Content switch
        {
            ZooKeeperReply { Data: not null } => $"{name} answers the read from its own copy, without asking anybody.",
            // Only the queue's znodes have an owner, so this reply confirms a watch on one.
            ZooKeeperReply { Stat.Owner: > 0 } =>
                $"{record.Peer} need not keep asking: {name} will say when the znode ahead is gone.",
            Notification { Kind: EventKind.Deleted } deletion =>
                $"Znode {Recipes.SequenceOf(deletion.Path)} is gone, so {name} tells {record.Peer}, who watches it.",
            Forward { Request: Sync } => $"For a sync, {name} asks the leader how far it must catch up.",
            _ => null,
        };
    }

    /// <summary>The entry that the leader has just logged for a client's write, if any.</summary>
    public Transaction? FindLoggedWrite(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: Packet { Content: Forward write } }) return null;
        if (write.Request is not (Create or SetData)) return null;

        var entries = cluster.Raft[record.Node].Log.Entries;
        if (entries is not [.., { Kind: EntryKind.Command } lastEntry]) return null;

        var transaction = RecordText.Parse<Transaction>(lastEntry.Command);
        var isForThisWrite = transaction.Session == write.Session && transaction.Xid == write.Request.Xid;
        return isForThisWrite ? transaction : null;
    }

    /// <summary>Whether a read has just arrived, and the server has sent nothing back.</summary>
    public bool IsReadQueued(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: Packet { Content: GetData } }) return false;

        // A reply would have added a later record to the trace.
        var isLatestRecord = record.Index == cluster.Run.Trace.Total - 1;
        if (!isLatestRecord || cluster.Server(record.Node).ClientCount == 0) return false;
        return cluster.Run[record.Peer].Process is ZooKeeperClient { OpenRequests: > 1, State: SessionState.Connected };
    }

    private string? ExplainAtClient(ZooKeeperClient client, TraceRecord record) => record switch
    {
        { Kind: TraceKind.Delivered, Message: Packet { Content: ZooKeeperReply { Children: not null } } }
            when queue.HoldsLock(client) =>
            $"{client.Self} has the lowest number, and so the lock. The znode lasts as long as the session, "
                + $"which {client.Self} keeps alive with pings.",
        { Kind: TraceKind.State } => client.State switch
        {
            SessionState.Connected => $"{client.Self} is now connected to {client.Server}.",
            SessionState.Expired => $"{client.Self} learns that the session is over. The next request starts another.",
            _ => $"{client.Self} has lost the connection, and tries the other servers.",
        },
        _ => null,
    };

    private string? ExplainExpiry(NodeId leader, long session)
    {
        var ownsZnode = cluster.Server(leader).Tree.Znodes.Values.Any(znode => znode.Owner == session);
        if (!ownsZnode) return null;
        return $"{leader} has had no ping for {ownerOf(session)}'s session in "
            + $"{cluster.Options.SessionTimeout.TotalMilliseconds:0} ms. "
            + "It tells the servers to end that session, and to delete its znode.";
    }

    private string? ExplainFirstWrite(TraceRecord record)
    {
        if (_hasExplainedWrites || FindLoggedWrite(record) is null) return null;
        _hasExplainedWrites = true;
        return $"All writes go to the leader, {record.Node}. It puts them in one order, and copies them to the others.";
    }
}
