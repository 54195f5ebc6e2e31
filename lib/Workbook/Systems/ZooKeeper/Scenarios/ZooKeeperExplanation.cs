using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Puts ZooKeeper's events into sentences, and picks those that explain a story.</summary>
internal static class ZooKeeperExplanation
{
    public static string? Describe(TraceRecord record) => ContentOf(record) switch
    {
        Request request => $"{record.Node} asks {record.Peer} to {DescribeRequest(request)}",
        Forward forward => $"{record.Node} asks the leader to {DescribeRequest(forward.Request)}",
        Connected => $"{record.Node} accepts {record.Peer}'s session",
        Revalidated { IsAlive: true } => $"{record.Node} accepts the session",
        Revalidated => $"{record.Node} refuses the session",
        Synced => $"{record.Node} tells {record.Peer} that the sync is complete",
        Refused => $"{record.Node} refuses the request from {record.Peer}",
        ZooKeeperReply { Data: { } data } => $"{record.Node} answers {record.Peer}'s read with “{data}”",
        ZooKeeperReply or FileReply or Notification or Expired =>
            $"{record.Node} tells {record.Peer} “{ZooKeeperDiagrams.LabelOf(ContentOf(record)!)}”",
        AppendEntries { Entries.Count: > 0 } append =>
            $"{record.Node} sends write {append.PrevLogIndex + append.Entries.Count} to {record.Peer}",
        AppendEntries commit => $"{record.Node} tells {record.Peer} that write {commit.LeaderCommit} is committed",
        AppendEntriesReply { Success: true } => $"{record.Node} acknowledges the write, so {record.Peer} can commit it",
        _ => RaftDiagrams.View.Describes(record),
    };

    /// <summary>Each write as it reaches the leader.</summary>
    public static string? ExplainWrite(TraceRecord record)
    {
        if (DeliveredContentOf(record) is not Forward forward || forward.Request is Connect) return null;
        return $"{forward.Connection.Client}'s request to {DescribeRequest(forward.Request)} reaches {record.Node}.";
    }

    /// <summary>The values and notifications that clients get.</summary>
    public static string? ExplainRead(TraceRecord record) => DeliveredContentOf(record) switch
    {
        ZooKeeperReply { Data: { } data } => $"{record.Node} reads “{data}” at {record.Peer}.",
        Notification { Kind: EventKind.Deleted } deletion => $"{record.Node}'s watch fires: {deletion.Path} is gone.",
        Synced => $"{record.Peer} says that the sync is complete.",
        Connected when record.Node == "c1" => $"{record.Node} has moved to {record.Peer}, which accepts its session.",
        _ => null,
    };

    /// <summary>Names the znode of each read, for a client that reads one at a time.</summary>
    public static string? ExplainReadWithPath(ZooKeeperCluster cluster, TraceRecord record)
    {
        if (DeliveredContentOf(record) is not ZooKeeperReply { Data: { } data }) return ExplainRead(record);

        var earlierRecords = cluster.Run.Trace.LookBackFrom(record).Where(earlier => earlier.Node == record.Node);
        var lastRead = earlierRecords.Select(ContentOf).OfType<GetData>().FirstOrDefault();
        return lastRead is null ? ExplainRead(record) : $"{record.Node} reads “{data}” in {lastRead.Path}.";
    }

    /// <summary>The captions of <see cref="ZooKeeperStories.Ready"/>.</summary>
    public static string? ExplainReady(TraceRecord record, bool keepsOrder) => (record.Kind, ContentOf(record)) switch
    {
        (_, Forward { Request: SetData { Path: "/f2" } }) =>
            "c1 sends four writes through s2. The write of /f2 is held up on its way to the leader, s1.",
        (TraceKind.Delivered, Forward { Request: Create }) when !keepsOrder =>
            "s1 does not wait for the missing write. It executes the other three, "
                + "so it creates /ready again while /f2 is still old.",
        (TraceKind.Delivered, Forward { Request: Create }) =>
            "c1's request to create /ready reaches s1, which holds it until the write of /f2 has arrived.",
        (TraceKind.Delivered, Notification { Kind: EventKind.Deleted }) =>
            "c2's watch fires, so c2 starts over. It will trust the parts as soon as it finds /ready again.",
        _ => keepsOrder ? ExplainWrite(record) : null,
    };

    /// <summary>The captions of <see cref="ZooKeeperCluster.DrawElectionFromNow"/>.</summary>
    public static string? ExplainElection(TraceRecord record, Simulation run) => DeliveredContentOf(record) switch
    {
        ZooKeeperReply { Path: { } path } => $"{record.Node} hears that it has created {path}.",
        ZooKeeperReply { Error: ErrorCode.NodeExists } => $"{record.Node} hears that the znode already exists.",
        Notification { Kind: EventKind.Deleted } => ExplainRead(record),
        Expired => $"{record.Node} learns that its session has ended.",
        ZooKeeperReply { IsOk: false } reply => $"{record.Node}'s request fails: {reply.Error}.",
        WriteFile write => IsRefused(record, run)
            ? $"The file server has seen a higher epoch than {write.Epoch}, and refuses a write of {record.Peer}."
            : $"The file server accepts a write of {record.Peer}, with epoch {write.Epoch}.",
        _ when record.Event is NodeCrashed => $"{record.Node} crashes.",
        _ when record.Event is SessionTimedOut timeout =>
            $"{record.Node} no longer hears from {FindOwner(run, timeout.Session)}, and ends its session.",
        _ => ExplainWrite(record),
    };

    public static string? ExplainCatchUp(TraceRecord record) => DeliveredContentOf(record) is Connect
        ? $"{record.Peer} moves to {record.Node}, which lacks a write that {record.Peer} has seen. {record.Node} waits."
        : null;

    /// <summary>
    /// Returns a function that captions the messages from which these followers learn of a new
    /// commit. <paramref name="write"/> describes the write, and ends the sentence.
    /// </summary>
    public static Func<TraceRecord, string?> CreateCommitExplainer(
        ZooKeeperCluster cluster, string write, params NodeId[] followers)
    {
        var startZxid = cluster.Checker.NewestZxid;
        return record =>
        {
            var isNewCommit = DeliveredContentOf(record) is AppendEntries append && append.LeaderCommit > startZxid;
            if (!isNewCommit || !followers.Contains(record.Node)) return null;
            return $"{record.Node} learns from the leader that {write}.";
        };
    }

    /// <summary>The captions of <see cref="ZooKeeperStories.TwoCreates"/>.</summary>
    public static string? ExplainRace(TraceRecord record) =>
        record.Kind == TraceKind.Sent && LastTransactionOf(record) is CreateTxn create
            ? $"{record.Node} finds no {create.Path} in its tree, and logs that {create.Data} creates it."
            : ExplainWrite(record);

    /// <summary>The last transaction that a message from the leader carries, if any.</summary>
    public static Transaction? LastTransactionOf(TraceRecord record) =>
        record.Message is AppendEntries { Entries: [.., { Command: { } command }] }
            ? RecordText.Parse<Transaction>(command)
            : null;

    public static string? ExplainSyncAtOldLeader(TraceRecord record) => record switch
    {
        // The partition is the fault that belongs to no single node.
        { Kind: TraceKind.Fault, Node.Name: null } =>
            "s1, s2 and c1 are cut off. s1 still believes that it leads, while the others elect a leader.",
        { Node.Name: "c2", Message: Packet { Content: ZooKeeperReply { Stat: not null } } } =>
            "On the majority's side, c2 has set /x to “2”.",
        _ => ExplainRead(record),
    };

    public static string? ExplainLateWrite(TraceRecord record)
    {
        if (record is { Node.Name: "s2", Message: Packet { Content: SetData } })
            return "c1 asks s2 to set /x to “10”, but s2's link to the leader is stuck.";
        return ExplainWrite(record) ?? ExplainRead(record);
    }

    /// <summary>The captions of <see cref="ZooKeeperStories.FuzzySnapshot"/>.</summary>
    public static string? ExplainSnapshot(TraceRecord record) => record.Event switch
    {
        NodeCrashed => "s3 crashes. It wrote its snapshot during those writes, so the snapshot holds some of them.",
        NodeRestarted => "s3 loads the snapshot, and replays all three writes on top of it.",
        _ => ExplainWrite(record),
    };

    /// <summary>The captions of <see cref="ZooKeeperStories.Deposed"/>.</summary>
    public static string? ExplainDeposed(TraceRecord record, bool showsFiles) => DeliveredContentOf(record) switch
    {
        ZooKeeperReply { Path: "/mr/c" } => $"{record.Node} creates /mr/c, and so becomes the coordinator.",
        WriteFile write when showsFiles => $"{record.Peer}'s write reaches the file server: epoch {write.Epoch}.",
        Forward { Connection.Client.Name: "c1" } => ExplainWrite(record),
        _ when record.Event is SessionTimedOut =>
            "The leader no longer hears from c1, and ends its session. c1 does not know.",
        _ => null,
    };

    /// <summary>The captions of <see cref="ZooKeeperStories.WaiterDies"/>.</summary>
    public static string? ExplainWaiter(TraceRecord record, bool looksAgain) => DeliveredContentOf(record) switch
    {
        Exists when record.Peer == "c3" => "c1 holds the lock. c3 waits, and watches the znode just ahead of its own.",
        Notification => "c3's watch fires: the znode ahead of its own is gone. "
            + (looksAgain ? "c3 lists the znodes again." : "c3 takes the lock without listing the znodes again."),
        _ when record.Event is NodeCrashed => "That znode belongs to c2, which is also waiting. c2 crashes.",
        _ when record.Event is SessionTimedOut => "The leader ends c2's session, which deletes c2's znode.",
        _ => null,
    };

    /// <summary>The file server answers at once, so its next reply belongs to this write.</summary>
    private static bool IsRefused(TraceRecord write, Simulation run) => run.Trace.Records
        .Where(later => later.Index > write.Index && later.Kind == TraceKind.Sent)
        .Select(ContentOf)
        .OfType<FileReply>()
        .FirstOrDefault() is { IsOk: false };

    /// <summary>A session's client. The trace names it even if that client is down.</summary>
    private static string FindOwner(Simulation run, long session) => run.Trace.Records
        .Where(record => DeliveredContentOf(record) is Connected connected && connected.Session == session)
        .Select(record => record.Node.Name)
        .FirstOrDefault("a client");

    private static Message? ContentOf(TraceRecord record) => (record.Message as Packet)?.Content ?? record.Message;

    private static Message? DeliveredContentOf(TraceRecord record) =>
        record.Kind == TraceKind.Delivered ? ContentOf(record) : null;

    private static string DescribeRequest(Request request) => request switch
    {
        SetData set => $"set {set.Path} to “{set.Data}”",
        Exists exists => $"look for {exists.Path}",
        Connect => "continue a session",
        Sync => "sync",
        _ => ZooKeeperDiagrams.LabelOf(request),
    };
}
