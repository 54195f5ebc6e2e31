using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

// The stage's looks, labels and sentences.
public sealed partial class ZooKeeperStage
{
    private bool _hasExplainedWrites;

    protected internal override MachineLook Look(Process process)
    {
        if (process is ZooKeeperClient client)
        {
            var status = client.State switch
            {
                SessionState.Connected => $"client of {client.Server}",
                SessionState.Expired => "session expired",
                _ => "seeks a server",
            };
            return new MachineLook(status, Holds(client) ? Emphasis.Active : Emphasis.None, 1)
                .With("has", Holds(client) ? [new("the lock", 1)] : []);
        }

        var tree = Cluster.Server(process.Self).Tree;
        MachineLook look = Cluster.Raft[process.Self].Role switch
        {
            Role.Leader => new("leader", Emphasis.Leader),
            Role.Candidate => new("has no leader"),
            _ => new("follower"),
        };
        return look.With(X, tree[X] is { } value ? [new(value.Data, 0)] : [])
            .With(Lock, tree[Lock] is { } held ? [new(held.Data, 1)] : []);
    }

    protected internal override string? Label(Message message) => message switch
    {
        Packet packet => Label(packet.Content),
        Forward forward => Label(forward.Request),
        Create => "create /lock",
        Delete => "delete /lock",
        Exists exists => exists.Watch ? "watch /lock" : "",
        SetData write => $"write x = {write.Data}",
        GetData => "read x",
        Sync => "sync",
        Synced => "catch up to here",
        Notification => "/lock has changed",
        Expired => "session expired",
        ZooKeeperReply { Error: ErrorCode.NodeExists } => "it exists",
        ZooKeeperReply { Data: { } value } => $"x = {value}",
        ZooKeeperReply { Path: not null } => "created",
        ZooKeeperReply { Stat.Owner: 0 } => "done",
        AppendEntries { Entries: [_, ..] } => "copy",
        AppendEntriesReply reply => reply.MatchIndex > reply.PrevLogIndex ? "" : null,
        Heard => null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (Broken is not null) Broken = Broken with { Sentence = Harm() ?? Broken.Sentence };
        if (record.Node.Name is null || Run[record.Node].Process is not { } process) return null;
        if (process is ZooKeeperClient client) return AtClient(client, record);
        var name = record.Node;
        if (record.Kind == TraceKind.State)
            return Cluster.Raft[name].Role == Role.Leader ? $"{name} now leads. All clients must reconnect." : null;
        if (record is { Kind: TraceKind.Note, Text: { } note } && note.Split(' ') is ["session", var session, ..])
            return Expiry(name, session);
        if (IsReadQueued(record)) return $"The read waits at {name} until {record.Peer}'s earlier request is done.";
        if (record is not { Kind: TraceKind.Sent, Message: Packet packet }) return Decided(record);
        return packet.Content switch
        {
            ZooKeeperReply { Data: not null } => $"{name} answers the read from its own copy, without asking anybody.",
            ZooKeeperReply { Stat.Owner: > 0 } when _busy.Any(waiting => waiting.Self == record.Peer) =>
                $"{record.Peer} need not keep asking: {name} will tell it when /lock changes. This is a watch.",
            Notification { Kind: EventKind.Deleted } =>
                $"/lock is gone, so {name} tells {record.Peer}, which watches it.",
            Forward { Request: Sync } => $"For a sync, {name} asks the leader how far it must catch up.",
            _ => null,
        };
    }

    private string? Harm() => Without switch
    {
        nameof(ZooKeeperRules.ReadsWaitForOwnWrites) =>
            "A client sent a write and then a read, but the read shows the state from before that write.",
        nameof(ZooKeeperRules.CheckAgainstPending) => IsLockCreatedTwice
            ? "Both creates of /lock succeed, so both clients will be told that they have the lock."
            : "The leader has based two writes on the same old state: the second ignores the first.",
        _ => null,
    };

    private string? AtClient(ZooKeeperClient client, TraceRecord record) => record switch
    {
        { Kind: TraceKind.Delivered, Message: Packet { Content: ZooKeeperReply { Path: Lock } } } when Holds(client) =>
            $"{client.Self} has the lock. Its /lock is ephemeral: "
                + $"it lasts only as long as the session, which {client.Self} keeps alive with pings.",
        { Kind: TraceKind.State } => client.State switch
        {
            SessionState.Connected => $"{client.Self} is now connected to {client.Server}.",
            SessionState.Expired => $"{client.Self} learns that its session is over. Its next request starts another.",
            _ => $"{client.Self} has lost its connection, and tries the other servers.",
        },
        _ => null,
    };

    private string? Expiry(NodeId leader, string session) =>
        Cluster.Server(leader).Tree[Lock] is { } held && $"{held.Owner}" == session
            ? $"{leader} has had no ping for {held.Data}'s session in {Timing.SessionTimeout.TotalMilliseconds:0} ms. "
                + "It tells the servers to end that session, and to delete its /lock."
            : null;

    private string? Decided(TraceRecord record)
    {
        var decision = Decision(record);
        if (decision is ErrorTxn { Error: ErrorCode.NodeExists })
            return $"{record.Node} refuses this create, because another create of /lock came first.";
        if (decision is null || _hasExplainedWrites) return null;
        _hasExplainedWrites = true;
        return $"All writes go to the leader, {record.Node}. It puts them in one order, and copies them to the others.";
    }

    /// <summary>The entry that the leader has just logged for a client's write, if any.</summary>
    private Transaction? Decision(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Packet { Content: Forward write } }
        && write.Request is Create or SetData
        && Cluster.Raft[record.Node].Log.Entries is [.., { Kind: EntryKind.Command } last]
        && RecordText.Parse<Transaction>(last.Command) is var logged
        && (logged.Session, logged.Xid) == (write.Session, write.Request.Xid) ? logged : null;

    /// <summary>Whether a read has just arrived, and the server has sent nothing back.</summary>
    private bool IsReadQueued(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Packet { Content: GetData } }
        && record.Index == Run.Trace.Total - 1
        && Cluster.Server(record.Node).Clients > 0
        && Run[record.Peer].Process is ZooKeeperClient { OpenRequests: > 1, State: SessionState.Connected };
}
