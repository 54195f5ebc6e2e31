using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>The pictures of Frangipani.</summary>
internal static class FrangipaniDiagrams
{
    /// <summary>The labels of messages. Lease renewals are hidden.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "Frangipani",
        Shows = message => message is not (Renew or Renewed or OpenTable or Leased),
        Label = LabelOf,
        Describes = record => record.Kind == TraceKind.Note
            ? $"{NameOf(record.Node)} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("request and grant", message => message is Acquire or Granted),
            ("revoke and release", message => message is Revoke or Released),
            ("written to the shared disk", message => message is WriteBlock or WriteLog),
        ],
    };

    /// <summary>The caption of a step in a scripted run; null for a routine event.</summary>
    public static string? ExplainStep(TraceRecord record) => record switch
    {
        { Event: NodeCrashed } => $"{NameOf(record.Node)} crashes.",
        { Event: DirectoryListed or FileRead or FileTakenOut or FirstLockTaken or AssumedDead or LeaseLost } =>
            $"{NameOf(record.Node)} {record.Text}.",
        { Kind: TraceKind.Sent } => ExplainMessage(record.Message, record.Node, record.Peer),
        _ => null,
    };

    private static string? ExplainMessage(Message? message, NodeId from, NodeId to) => message switch
    {
        Revoke revoke => $"The lock server revokes {to}'s lock on {Inode.NameOf(revoke.Lock)}.",
        Released released => $"{from} releases the lock on {Inode.NameOf(released.Lock)}.",
        WriteLog => $"{from} writes its log to Petal.",
        WriteBlock { Inode: { Names: not null } block } =>
            $"{from} writes the directory {Inode.NameOf(block.Number)}, which now lists {block.DescribeContents()}.",
        WriteBlock { Inode.Text: "" } => $"{from} writes the file's i-node.",
        WriteBlock write => $"{from} writes {write.Inode.DescribeContents()} back to Petal.",
        LogRead { Records: [] } => $"{to} finds the dead workstation's log empty, so it has nothing to replay.",
        LogRead => $"{to} gets the dead workstation's log, and replays it.",
        _ => null,
    };

    private static string NameOf(NodeId node) => node == "locks" ? "The lock server" : node.Name;

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        Acquire acquire => $"{from} requests the lock on {Inode.NameOf(acquire.Lock)}",
        Granted => $"{to} is granted the lock",
        Revoke revoke => $"{to} is asked to release the lock on {Inode.NameOf(revoke.Lock)}",
        Released => $"{from} releases the lock",
        Recover => $"{to} is asked to replay the dead workstation's log",
        Recovered => $"{from} has finished the replay",
        ReadBlock read => $"{from} asks Petal for {Inode.NameOf(read.Number)}",
        BlockRead => $"{to} gets {LabelOf(message)} from Petal",
        WriteBlock { Inode: { Names: not null } block } =>
            $"{from} writes version {block.Version} of {Inode.NameOf(block.Number)}, "
            + $"with {block.DescribeContents()} in it",
        WriteBlock write => $"{from} writes {write.Inode.DescribeContents()} back to Petal",
        WriteLog => $"{from} writes its log to Petal",
        ReadLog => $"{from} asks Petal for the dead workstation's log",
        Stored => $"Petal confirms {to}'s write",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        Acquire acquire => $"request {Inode.NameOf(acquire.Lock)}",
        Granted => "grant",
        Revoke revoke => $"revoke {Inode.NameOf(revoke.Lock)}",
        Released => "release",
        Recover => "replay its log",
        Recovered => "done",
        ReadBlock read => $"read {Inode.NameOf(read.Number)}",
        BlockRead { Inode: { } inode } => inode.Names is null ? inode.DescribeContents() : Inode.NameOf(inode.Number),
        BlockRead => "nothing",
        WriteBlock write => $"write {Inode.NameOf(write.Inode.Number)}",
        WriteLog => "write log",
        Stored => "ok",
        ReadLog => "read log",
        LogRead log => log.Records.Count == 0 ? "empty log" : "log",
        _ => message.GetType().Name,
    };
}
