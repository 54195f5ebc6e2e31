using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Labs;

/// <summary>
/// Records a run's crashes, and its messages by transaction. It also turns them into captions for a
/// picture.
/// </summary>
internal sealed class CommitLog
{
    private readonly Dictionary<string, List<Packet>> _packetsByTransaction = [];

    public List<(NodeId Server, Moment At)> Crashes { get; } = [];

    /// <summary>The records that clients have asked for.</summary>
    public HashSet<string> UsedKeys { get; } = [];

    /// <summary>
    /// The name of a packet's transaction. Most replies carry no name, so their request supplies
    /// it.
    /// </summary>
    public static string? TransactionOf(Packet packet) =>
        TransactionOf(packet.Message) ?? TransactionOf(packet.Request?.Message);

    public static string LabelOf(Message message) => message switch
    {
        Begin => "begin",
        Begun begun => $"named {begun.Transaction}",
        Acknowledged => "ack",
        // A student's reply may lack the parts that the usual label needs.
        Executed { Request: null } or Executed { Result: null } => nameof(Executed),
        _ => TransactionDiagrams.View.Label(message),
    };

    /// <summary>
    /// True if the coordinator says “commit” with this packet, false for “abort”, or else null.
    /// </summary>
    public static bool? DecisionOf(Packet packet)
    {
        if (packet.From != CommitHarness.Coordinator) return null;
        return packet.Message switch
        {
            Decide decide => decide.IsCommitted,
            Ended ended => ended.IsCommitted,
            _ => null,
        };
    }

    /// <summary>Whether this reply says that a step on that record was executed.</summary>
    public static bool IsAccessTo(string key, Packet reply) =>
        reply.Message is Executed && reply.Request?.Message is Execute execute && execute.Step.Key == key;

    /// <summary>A message as a sentence.</summary>
    public static Caption? CaptionOf(Packet? packet)
    {
        if (packet is null) return null;
        var from = packet.From;
        var to = packet.To;
        var name = TransactionOf(packet);
        var sentence = packet.Message switch
        {
            Executed { Result: not null, Before: not null } reply when packet.Request?.Message is Execute request =>
                $"{from} lets {name} {DescribeAccess(request.Step, reply)}",
            Execute execute => $"{from} asks {to} to {execute.Step} for {name}",
            Refused => $"{from} refuses {name}'s step",
            Begin => $"{from} asks {to} to begin a transaction",
            Begun => $"{from} gives {to}'s transaction the name {name}",
            TryToCommit => $"{from} asks {to} to commit {name}",
            Prepare => $"{from} asks {to} to prepare {name}",
            Vote { IsYes: true } => $"{from} votes yes on {name}",
            Vote => $"{from} votes no on {name}",
            Decide { IsCommitted: true } => $"{from} tells {to} to commit {name}",
            Decide => $"{from} tells {to} to abort {name}",
            Ended { IsCommitted: true } => $"{from} tells {to} that {name} has committed",
            Ended => $"{from} tells {to} that {name} has aborted",
            Inquire => $"{from} asks {to} for the outcome of {name}",
            Acknowledged => $"{from} acknowledges the outcome of {name}",
            _ => $"{from} sends {LabelOf(packet.Message)} to {to}",
        };
        if (packet.ArrivedAt is null) sentence += ", but the message has not arrived";
        return new(packet.SentAt, $"{sentence}.");
    }

    public void Add(Packet packet)
    {
        if (packet.Message is Execute { Step: { } step }) UsedKeys.Add(step.Key);
        if (TransactionOf(packet) is not { } name) return;

        if (!_packetsByTransaction.ContainsKey(name)) _packetsByTransaction[name] = [];
        _packetsByTransaction[name].Add(packet);
    }

    /// <summary>A transaction's messages, in the order in which they were sent.</summary>
    public List<Packet> PacketsOf(string? name) => _packetsByTransaction.GetValueOrDefault(name ?? "") ?? [];

    /// <summary>The coordinator's first message with that decision.</summary>
    public Packet? FindDecision(string? name, bool commit) =>
        PacketsOf(name).Find(packet => DecisionOf(packet) == commit);

    /// <summary>A server's first yes.</summary>
    public Packet? FindYesVote(string? name, NodeId server) =>
        PacketsOf(name).Find(packet => packet.From == server && packet.Message is Vote { IsYes: true });

    /// <summary>The first decision that has reached a server.</summary>
    public Packet? FindDeliveredDecision(string? name, NodeId server, bool commit) => PacketsOf(name)
        .Where(packet => packet.To == server && packet.ArrivedAt is not null)
        .Where(packet => (packet.Message as Decide)?.IsCommitted == commit)
        .MinBy(packet => packet.ArrivedAt!.Order);

    /// <summary>A caption for a server's first crash between two moments; null if none.</summary>
    public Caption? FindCrash(NodeId server, Moment? since, Moment? until)
    {
        if (since is null) return null;
        foreach (var crash in Crashes)
        {
            if (crash.Server == server && since.IsBefore(crash.At) && crash.At.IsBefore(until))
                return new Caption(crash.At, $"{server} crashes, and keeps only what it has saved.");
        }

        return null;
    }

    /// <summary>The messages that a picture of these transactions may show.</summary>
    public IEnumerable<Packet> SelectContext(NodeId server, params string?[] names) => names.Distinct()
        .SelectMany(PacketsOf)
        .Where(packet => packet.Message is not (Begun or Acknowledged))
        .Where(packet => packet.From == server || packet.To == server)
        .DistinctBy(packet => (packet.From, packet.To, TransactionOf(packet), packet.Message));

    private static string DescribeAccess(Step step, Executed reply) => step.Verb == Verb.Get
        ? $"read {step.Key} = {reply.Result.Number}"
        : $"change {step.Key} from {reply.Before.Number} to {reply.Result.Number}";

    private static string? TransactionOf(Message? message) => message switch
    {
        Begun begun => begun.Transaction,
        Execute execute => execute.Transaction,
        TryToCommit request => request.Transaction,
        Ended ended => ended.Transaction,
        Prepare prepare => prepare.Transaction,
        Decide decide => decide.Transaction,
        Inquire inquire => inquire.Transaction,
        _ => null,
    };
}
