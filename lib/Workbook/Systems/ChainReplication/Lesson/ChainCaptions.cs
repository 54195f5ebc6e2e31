using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ChainReplication;

/// <summary>
/// The part that the stages of a chain and of CRAQ share: times, roles, and the words for failures
/// and repairs.
/// </summary>
internal sealed class ChainCaptions
{
    /// <summary>The virtual time that passes in one second on the screen.</summary>
    public static readonly TimeSpan Pace = 20.Milliseconds();

    /// <summary>
    /// The timeouts are multiples of one second on the screen. So a student can hold a message back
    /// for ten seconds before its client retries.
    /// </summary>
    public static readonly ChainOptions Options = new()
    {
        HeartbeatInterval = 2 * Pace,
        Lease = 3.5 * Pace,
        FailureTimeout = 4 * Pace,
        RetryAfter = 10 * Pace,
    };

    public static readonly NetworkOptions Network = new() { Delay = Delay.Constant(1.Milliseconds()) };

    private readonly Dictionary<(NodeId Server, string? Value), NodeId> _lastReceiverByUpdate = [];
    private readonly HashSet<(NodeId Server, Message Request)> _seenRequests = [];

    /// <summary>The servers that the master has chosen last, from head to tail.</summary>
    public IReadOnlyList<NodeId> Chain { get; private set; } = ["s1", "s2", "s3"];

    /// <summary>A machine's role, as that machine sees it.</summary>
    public static MachineAppearance AppearanceOf(Process process) => process switch
    {
        ChainMaster => new(""),
        ChainServer { IsMember: false } server => new(server.Configuration is null ? "empty" : "joins"),
        ChainServer { Configuration.Servers.Count: 1 } => new("head and tail", Emphasis.Active),
        ChainServer { IsTail: true } => new("tail", Emphasis.Active),
        ChainServer server => new(server.Configuration?.Head == server.Self ? "head" : "middle"),
        _ => new(process.Self.Name == "c1" ? "writer" : "reader"),
    };

    /// <summary>The role of a server that needs a lease, with a countdown of that lease.</summary>
    public static MachineAppearance AppearanceWithLeaseOf(ChainServer server) => server.HasLease
        ? AppearanceOf(server) with { Countdown = server.GetLease() }
        : new($"{AppearanceOf(server).Status}, no lease", Emphasis.Alarm);

    public static string LabelOf(Message message) => message switch
    {
        StateChange change => $"update x = {change.Value}",
        Ack => "ack",
        Forwarded forwarded => LabelOf(forwarded.Request),
        Copy => "copy of all data",
        NewPredecessor => "what do you have?",
        NewSuccessor => "close the gap",
        _ => RisingValue.LabelOf(message) ?? "",
    };

    /// <summary>
    /// Whether the master has removed a server, and that server does not know yet.
    /// </summary>
    public bool IsDeposed(ChainServer server) => server.IsMember && !Chain.Contains(server.Self);

    /// <summary>Records a request. Returns whether the server gets it for the first time.</summary>
    public bool TryRecordRequest(TraceRecord record) => _seenRequests.Add((record.Node, record.Message!));

    public string? Explain(TraceRecord record, Process? process) => (record.Kind, record.Message, process) switch
    {
        (TraceKind.State, _, ChainMaster master) => ExplainNewChain(master.Configuration),
        (TraceKind.Sent, NewPredecessor, _) =>
            "The master has given up on the middle server. It connects the two neighbors to close the gap.",
        (TraceKind.Sent, StateChange change, _) => ExplainResend(record, change),
        (TraceKind.Delivered, Copy, ChainServer { IsMember: false }) =>
            $"{record.Node} may have missed updates, so it gets a copy of all data from {record.Peer} before it joins.",
        (TraceKind.Fault, _, null) when record.Event is NodeCrashed && record.Node == ChainCluster.Master =>
            "The master crashes. Now nobody repairs the chain, or renews the servers' permission to answer gets.",
        (TraceKind.Fault, _, ChainServer) when record.Event is NodeRestarted =>
            $"{record.Node} boots again with no data. It can rejoin only by copying from a working tail.",
        _ => null,
    };

    /// <summary>
    /// Explains an update that a server has sent before, but to another successor.
    /// </summary>
    private string? ExplainResend(TraceRecord record, StateChange change)
    {
        var previousReceiver = _lastReceiverByUpdate.GetValueOrDefault((record.Node, change.Value), record.Peer);
        _lastReceiverByUpdate[(record.Node, change.Value)] = record.Peer;
        return previousReceiver == record.Peer
            ? null
            : $"{record.Node} keeps each update until the tail acknowledges it, so it can resend to {record.Peer}.";
    }

    private string? ExplainNewChain(Configuration next)
    {
        var oldChain = Chain;
        Chain = next.Servers;
        if (!oldChain.Contains(next.Tail)) return $"{next.Tail} has caught up, so the master makes it the new tail.";
        if (oldChain.Count == Chain.Count) return null;

        var hasSameEnds = oldChain[0] == next.Head && oldChain[^1] == next.Tail;
        if (hasSameEnds) return $"The chain is now {next.Head} → {next.Tail}.";

        var removedServers = Words.List(oldChain.Except(Chain).Select(server => server.Name));
        var roles = Chain.Count == 1
            ? $"{next.Head} is now both head and tail."
            : $"Now {next.Head} is the head, and {next.Tail} is the tail.";
        return $"The master assumes that {removedServers} failed. {roles}";
    }
}
