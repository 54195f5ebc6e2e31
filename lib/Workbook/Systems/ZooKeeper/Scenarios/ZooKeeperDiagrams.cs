using Workbook.Raft;
using Workbook.Sim;
using static Workbook.ZooKeeper.ZooKeeperLabels;

namespace Workbook.ZooKeeper;

/// <summary>The labels and colors of messages.</summary>
internal static class ZooKeeperDiagrams
{
    /// <summary>Shifts the colors of Raft's terms past those that the messages use.</summary>
    private const int TermHueOffset = 5;

    /// <summary>
    /// The labels and colors of ZooKeeper's messages, and of Raft's. Pings and the servers'
    /// regular reports to the leader are left out.
    /// </summary>
    public static TraceView View { get; } = RaftDiagrams.View with
    {
        Title = "ZooKeeper",
        LaneFields = [],
        Shows = message => message switch
        {
            Packet { Content: ActiveSessions or Ping } => false,
            Packet { Content: ZooKeeperReply reply } => !IsBareOk(reply),
            AppendEntries append => append.Entries.Count > 0,
            RaftMessage or Reset => false,
            _ => true,
        },
        Label = message => message switch
        {
            Packet packet => LabelOf(packet.Content),
            AppendEntries { Entries.Count: 0 } commit => $"commit #{commit.LeaderCommit}",
            AppendEntries append => $"log #{append.PrevLogIndex + append.Entries.Count}",
            AppendEntriesReply { Success: true } => "ack",
            RaftMessage => RaftDiagrams.View.Label(message),
            _ => LabelOf(message),
        },
        Colors =
        [
            ("requests and answers", IsRequestOrReply),
            ("to the leader", message => message is Packet { Content: Forward }),
            ("a watch fires", message => message is Packet { Content: Notification }),
        ],
        ColorBy = _ => null,
        State = record =>
            RaftDiagrams.View.State(record) is { } term ? term with { Hue = term.Hue + TermHueOffset } : null,
        Describes = ZooKeeperExplanation.Describe,
        CanShowViolation = _ => true,
    };

    /// <summary>The steps of an election, with captions and without replication.</summary>
    public static TraceView CreateElectionView(Simulation run) => View with
    {
        Title = "Who is the coordinator?",
        Shows = message => message is not RaftMessage && View.Shows(message),
        Explains = record => ZooKeeperExplanation.ExplainElection(record, run),
    };

    public static string LabelOf(Message message) => message switch
    {
        Exists { Watch: true } exists => $"watch {Shorten(exists.Path)}",
        Exists exists => $"find {Shorten(exists.Path)}",
        GetData get => $"read {get.Path}",
        GetChildren list => $"list {list.Path}",
        Connect { Session: 0 } => "connect",
        Connect connect => $"session {connect.Session}?",
        WriteRequest write => ZooKeeperLabels.Of(write),
        Revalidated verdict => verdict.IsAlive ? "still alive" : "expired",
        Connected connected => $"session {connected.Session}",
        Expired => "session is over",
        Notification { Kind: EventKind.ChildrenChanged } notice => $"{Shorten(notice.Path)}: new list",
        Notification { Kind: EventKind.DataChanged } notice => $"{Shorten(notice.Path)} changed",
        Notification notice => $"{Shorten(notice.Path)} {notice.Kind.ToString().ToLowerInvariant()}",
        WriteFile write => $"epoch {write.Epoch}: {write.Name}",
        FileReply reply => reply.IsOk ? "ok" : "refused",
        Forward forward => LabelOf(forward.Request),
        ZooKeeperReply { IsOk: false } reply => $"{reply.Error}",
        ZooKeeperReply { Path: { } path } => $"created {Shorten(path)}",
        ZooKeeperReply { Data: { } data } => $"“{Shorten(data)}”",
        ZooKeeperReply { Children: { } names } => names.Count == 0 ? "none" : $"{names.Count} children",
        ZooKeeperReply => "ok",
        _ => message.GetType().Name,
    };

    /// <summary>Whether a reply says nothing but “ok”, as the reply to a ping does.</summary>
    private static bool IsBareOk(ZooKeeperReply reply) =>
        reply is { IsOk: true, Path: null, Data: null, Stat: null, Children: null };

    private static bool IsRequestOrReply(Message message) =>
        message is not (RaftMessage or Packet { Content: Forward or Notification });
}
