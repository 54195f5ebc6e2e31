using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server of a chain (§3). Updates enter at the head and pass from server to server. The tail
/// replies to updates, and answers queries from its own copy. So every value that a client sees is
/// on every server.
/// </summary>
/// <param name="master">The master.</param>
/// <param name="first">
/// The chain that the service begins with. Null for a server that joins later or reboots.
/// </param>
/// <param name="rules">The precautions.</param>
/// <param name="options">The timeouts and intervals.</param>
public partial class ChainServer(NodeId master, Configuration? first, ChainRules rules, ChainOptions options)
    : ConfiguredServer(master, first, options)
{
    private readonly SortedDictionary<string, string> _objects = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, StateChange> _requests = new(StringComparer.Ordinal);
    private readonly List<StateChange> _sent = [];
    private readonly List<StateChange> _hist = [];
    private readonly List<(Get Query, Caller Client)> _held = [];
    private readonly bool _isRuleOff = rules != ChainRules.All;
    private long _since;

    /// <summary>The value of each key.</summary>
    public IReadOnlyDictionary<string, string> Objects => _objects;

    /// <summary>
    /// The updates that this server has applied since it booted or caught up, in order. This is the
    /// paper's <c>Hist</c>, and only observers need it.
    /// </summary>
    public IReadOnlyList<StateChange> Hist => _hist;

    /// <summary>
    /// The last update in the copy that this server got when it joined. It is 0 for a server of the
    /// first chain.
    /// </summary>
    public long CopiedUpTo { get; private set; }

    /// <summary>
    /// The updates it has sent on and that the tail has not acknowledged (the paper's <c>Sent</c>).
    /// </summary>
    public IReadOnlyList<StateChange> Sent => _sent;

    /// <summary>The number of the last update it has applied.</summary>
    public long LastSequence { get; private set; }

    /// <summary>The number of the last update that is known to be on all servers.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>Whether this server is the last in the newest chain that it knows.</summary>
    public bool IsTail => IsMember && Successor is null;

    /// <summary>Whether it answers queries now.</summary>
    public bool AnswersQueries => IsMember
        && (!rules.OnlyTailAnswers
            || !rules.QueryAtTail
            || (IsTail && (HasLease || !rules.TailLease || !rules.MasterDecides)));

    /// <summary>Whether it tells clients that their updates are done: the tail does.</summary>
    protected virtual bool AnswersUpdates => IsTail;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Get query:
                Receive(query, from.Caller, isPassedOn: false);
                break;
            case KeyValueRequest update:
                Receive(update, from.Caller, isPassedOn: false);
                break;
            case PassedOn { Request: Get query } passed:
                Receive(query, passed.Client, isPassedOn: true);
                break;
            case PassedOn passed:
                Receive(passed.Request, passed.Client, isPassedOn: true);
                break;
            case StateChange change:
                Receive(change, from);
                break;
            case Ack ack when from.Node == Successor:
                Acknowledge(ack.Sequence);
                break;
            default:
                ReceiveFromMaster(message, from);
                break;
        }
    }

    /// <summary>Answers a query, or forwards it to the tail.</summary>
    /// <param name="query">The query.</param>
    /// <param name="client">The client that waits for the reply.</param>
    /// <param name="isPassedOn">
    /// Whether another server has forwarded it already. A query is forwarded only once.
    /// </param>
    protected virtual void Receive(Get query, Caller client, bool isPassedOn)
    {
        if (AnswersQueries) Reply(client, query.On(_objects.GetValueOrDefault(query.Key)).Reply);
        else if (Configuration?.Tail == Self) _held.Add((query, client));
        else if (!isPassedOn && Configuration is { } chain) Send(chain.Tail, new PassedOn(query, client));
    }

    /// <summary>
    /// The head computes the result of an update once. The other servers only copy that result.
    /// </summary>
    private void Receive(KeyValueRequest update, Caller client, bool isPassedOn)
    {
        if (!IsMember || Configuration is not { } chain) return;
        if (chain.Head != Self)
        {
            if (!isPassedOn) Send(chain.Head, new PassedOn(update, client));
        }
        else if (rules.RememberRequests
            && _requests.TryGetValue(update.ClientId, out var known)
            && known.Number >= update.Sequence)
        {
            // A duplicate. If its update is still in flight, the tail will reply. If the client has
            // moved on, nobody waits for a reply.
            if (known.Number == update.Sequence && known.Sequence <= Acknowledged) Reply(client, known.Reply);
        }
        else if (Outcome(update) is var (value, reply))
        {
            Apply(new StateChange(
                chain.Number, LastSequence + 1, update.Key, value, reply, update.ClientId, update.Sequence, client));
        }
    }

    /// <summary>
    /// Computes the result of an update at the head. Returns null if the client has to retry.
    /// </summary>
    protected virtual (string? Value, KeyValueReply Reply)? Outcome(KeyValueRequest update) =>
        update.On(_objects.GetValueOrDefault(update.Key));

    private void Receive(StateChange change, NodeId from)
    {
        if (rules.IgnoreOldHead && (from != Predecessor || change.Configuration < _since)) return;
        if (rules.KeepOrder && change.Sequence <= LastSequence)
        {
            // The update is a duplicate, because an acknowledgement was lost.
            Send(from, new Ack(change.Configuration, Acknowledged));
            return;
        }

        // An earlier update is missing. The predecessor will resend both.
        if (rules is { KeepOrder: true, ResendSent: true } && change.Sequence > LastSequence + 1) return;
        Apply(change);
    }

    private void Apply(StateChange change)
    {
        // Updates are applied in order and without gaps (§3, Update Propagation).
        Believe(_isRuleOff || change.Sequence == LastSequence + 1);
        LastSequence = change.Sequence;
        Store(change);
        _requests[change.ClientId] = change;
        _hist.Add(change);
        _missed?.Add(change);
        _sent.Add(change);
        if (IsTail)
        {
            Acknowledge(change.Sequence);
            Believe(_isRuleOff || _sent.Count == 0);
            return;
        }

        // Without the rule an update counts as done as soon as a second server has it.
        if (!rules.ReplyFromTail && Predecessor == Configuration?.Head) Reply(change.Client, change.Reply);
        SendOn(change);
    }

    /// <summary>Stores the key's new value.</summary>
    protected virtual void Store(StateChange change)
    {
        if (change.Value is { } value) _objects[change.Key] = value;
    }

    private void SendOn(StateChange change)
    {
        if (Successor is { } next) Send(next, change with { Configuration = Configuration!.Number });
    }

    /// <summary>
    /// Answers the queries that arrived before this server had its lease as the tail.
    /// </summary>
    protected override void Trust()
    {
        (Get Query, Caller Client)[] held = [.. _held];
        _held.Clear();
        foreach (var (query, client) in held) Receive(query, client, isPassedOn: true);
    }

    /// <summary>
    /// Notes that all later servers in the chain have the updates up to this number.
    /// </summary>
    private void Acknowledge(long sequence)
    {
        if (sequence <= Acknowledged) return;
        foreach (var change in _sent.Where(
            change => AnswersUpdates && change.Sequence > Acknowledged && change.Sequence <= sequence))
        {
            Reply(change.Client, change.Reply);
        }

        Acknowledged = sequence;
        if (rules.ForgetAcknowledged) _sent.RemoveAll(change => change.Sequence <= sequence);
        if (Predecessor is { } before) Send(before, new Ack(Configuration!.Number, sequence));
    }

    /// <summary><c>s2, 3 updates, 1 on its way: x=1 y=2</c></summary>
    public override string ToString() =>
        $"{Self}, {LastSequence} updates, {_sent.Count} on their way: {string.Join(' ', _objects.Select(pair => $"{pair.Key}={pair.Value}"))}";
}
