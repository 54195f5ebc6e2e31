using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>The pictures of FaRM.</summary>
internal static class FarmDiagrams
{
    /// <summary>The labels of messages. Heartbeats are hidden.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "FaRM",
        Shows = message =>
            message is not (RenewLease or Lease or LeaseGrant or HardwareAck or WriteRecord { Record: Truncate }),
        Label = LabelOf,
        Mark = record => record.Event is OutcomeReported report ? report.Outcome : record.Text,
        Describes = record => record.Kind == TraceKind.Note
            ? $"{record.Node} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("lock", message => message is WriteRecord { Record: LockObjects } or LockReply),
            ("to backups", message => message is WriteRecord { Record: CommitBackup }),
            ("to primaries", message => message is WriteRecord { Record: CommitPrimary }),
            ("new configuration",
                message => message is NewConfiguration or ConfigurationAck or Drain or Known or Decisions),
        ],
    };

    /// <summary>The steps of transactions with captions, and only the gist of a recovery.</summary>
    public static TraceView CreateStepsView(Simulation run, FarmRules rules) => View with
    {
        Title = "Transactions, step by step",
        Shows = message => View.Shows(message)
            && message is not (NewConfiguration or ConfigurationAck or Drain or Decisions)
            && message is not Known { Transactions.Count: 0 },
        Label = message => message is WriteRecord { Record: LockObjects { Changes: [var change] } }
            ? $"lock {change.Key} (v{change.Version})"
            : LabelOf(message),
        Mark = record => record.Kind == TraceKind.Fault ? record.Text : null,
        Explains = new FarmStepCaptions(run, rules).Explain,
    };

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        ReadObject read => $"{from} asks {to}'s network card for {read.Key}",
        ObjectRead => $"{to} reads {LabelOf(message)} from {from}'s memory",
        WriteRecord { Record: LockObjects or CommitBackup } write =>
            $"{from} asks {to} to {LabelOf(write)} for {write.Record.Transaction}",
        WriteRecord { Record: CommitPrimary or Abort } => $"{from} tells {to} to {LabelOf(message)}",
        LockReply { IsLocked: true } reply => $"{from} grants the locks for {reply.Transaction}",
        LockReply reply => $"{from} refuses the locks for {reply.Transaction}",
        HardwareAck => $"{from}'s network card acknowledges {to}'s write",
        NewConfiguration => $"{from} tells {to} which machines are left",
        Drain => $"{from} asks {to} for its log records",
        Known => $"{from} reports its log records",
        Decisions => $"{from} tells {to} which open transactions commit",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        ReadObject read => $"read {read.Key}",
        ObjectRead { Object.LockedBy: null } read => $"{read.Key} = {read.Object.Value} (v{read.Object.Version})",
        ObjectRead read => $"{read.Key} = {read.Object.Value} (v{read.Object.Version}, locked)",
        WriteRecord { Record: LockObjects request } => $"lock {ListKeys(request.Changes)}",
        WriteRecord { Record: CommitBackup request } => $"back up {ListValues(request.Changes)}",
        WriteRecord { Record: CommitPrimary commit } => $"commit {commit.Transaction}",
        WriteRecord { Record: Abort abort } => $"abort {abort.Transaction}",
        LockReply reply => reply.IsLocked ? "locked" : "no",
        NewConfiguration announcement => $"configuration {announcement.Configuration.Number}",
        ConfigurationAck or HardwareAck => "ack",
        Drain => "your log?",
        Known => "log records",
        Decisions => "outcomes",
        _ => message.GetType().Name,
    };

    private static string ListKeys(IEnumerable<Change> changes) =>
        string.Join(' ', changes.Select(change => change.Key));

    private static string ListValues(IEnumerable<Change> changes) =>
        string.Join(' ', changes.Select(change => $"{change.Key}={change.Value}"));
}
