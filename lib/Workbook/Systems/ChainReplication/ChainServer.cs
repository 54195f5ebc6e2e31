using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server of a chain (§3). Updates enter at the head and pass from server to server. The tail
/// replies to updates, and answers queries from its own copy. So every value that a client sees is
/// on every server.
/// </summary>
/// <param name="first">
/// The chain that the service begins with. Null for a server that joins later or reboots.
/// </param>
/// <param name="options">The timeouts and intervals.</param>
public class ChainServer(NodeId master, Configuration? first, ChainRules rules, ChainOptions options)
    : ConfiguredServer(master, first, options)
{
    private readonly SortedDictionary<string, string> _objects = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, StateChange> _requests = new(StringComparer.Ordinal);
    private readonly List<StateChange> _sent = [];
    private readonly List<StateChange> _hist = [];
    private readonly List<(Get Query, Caller Client)> _held = [];
    private readonly bool _isRuleOff = rules != ChainRules.All;
    private long _since;
    private List<StateChange>? _missed;
    private long _successorHas;
    private Instant _reminded;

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

    /// <summary>The number of the configuration in which this server got its successor.</summary>
    internal long SuccessorSince { get; private set; }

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
            case Forwarded { Request: Get query } passed:
                Receive(query, passed.Client, isPassedOn: true);
                break;
            case Forwarded passed:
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
    /// <param name="client">The client that waits for the reply.</param>
    /// <param name="isPassedOn">
    /// Whether another server has forwarded it already. A query is forwarded only once.
    /// </param>
    protected virtual void Receive(Get query, Caller client, bool isPassedOn)
    {
        if (AnswersQueries) Reply(client, query.On(_objects.GetValueOrDefault(query.Key)).Reply);
        else if (Configuration?.Tail == Self) _held.Add((query, client));
        else if (!isPassedOn && Configuration is { } chain) Send(chain.Tail, new Forwarded(query, client));
    }

    /// <summary>
    /// The head computes the result of an update once. The other servers only copy that result.
    /// </summary>
    private void Receive(KeyValueRequest update, Caller client, bool isPassedOn)
    {
        if (!IsMember || Configuration is not { } chain) return;
        if (chain.Head != Self)
        {
            if (!isPassedOn) Send(chain.Head, new Forwarded(update, client));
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
            // The update is a duplicate, because an acknowledgment was lost.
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
        Assert(_isRuleOff || change.Sequence == LastSequence + 1);
        LastSequence = change.Sequence;
        Store(change);
        _requests[change.ClientId] = change;
        _hist.Add(change);
        _missed?.Add(change);
        _sent.Add(change);
        if (IsTail)
        {
            Acknowledge(change.Sequence);
            Assert(_isRuleOff || _sent.Count == 0);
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

    /// <summary>
    /// Reacts to a change of the chain: a neighbor has failed, or a new server joins at the end
    /// (§3, Figure 3).
    /// </summary>
    private void ReceiveFromMaster(Message message, Sender from)
    {
        switch (message)
        {
            case NewPredecessor news:
                AdoptConfiguration(news.Configuration);
                from.Reply(new LastReceived(LastSequence));
                break;
            case NewSuccessor news:
                // Old news may be about an earlier successor, which had more updates.
                if (news.Configuration.Number > Configuration?.Number) _successorHas = news.Sequence;
                AdoptConfiguration(news.Configuration);
                break;
            case NewConfiguration news:
                AdoptConfiguration(news.Configuration);
                break;
            case GetConfiguration when Configuration is { } chain:
                from.Reply(new NewConfiguration(chain));
                break;
            case Extend extend when IsTail:
                Spawn(() => CopyTo(extend.Next));
                break;
            // A late copy from an earlier tail would roll this server back. After a reboot, only
            // the master can tell which copies are late.
            case Copy { Next.Number: var next } copy
                when !IsMember && next > Published && !(next < Configuration?.Number):
                Receive(copy);
                break;
            case TakeOver take when take.Next.Number == Configuration?.Number:
                // Without the rule, the server skips the updates that it missed.
                if (!rules.CatchUpBeforeServing) LastSequence = CopiedUpTo = take.Sequence;
                if (LastSequence >= take.Sequence) Send(Master, new CaughtUp(take.Next.Number));
                break;
        }
    }

    /// <inheritdoc/>
    protected override void Moved(Configuration? before)
    {
        Assert(before is null || Configuration!.Number > before.Number);
        if (before?.Before(Self) != Predecessor) _since = Configuration!.Number;
        if (before?.After(Self) != Successor) SuccessorSince = Configuration!.Number;
        if (Successor is null) BecomeTail();
        else if (before?.After(Self) != Successor && rules.ResendSent) SendAgain();
        _successorHas = 0;
    }

    /// <summary>
    /// Commits all updates of this server, because every server has them now. Waiting clients get
    /// their replies. The predecessors get an acknowledgment, or else they would keep the updates
    /// forever. (The paper does not mention this.)
    /// </summary>
    protected virtual void BecomeTail() => Acknowledge(LastSequence);

    private void SendAgain()
    {
        _reminded = Now;
        foreach (var change in _sent)
        {
            if (change.Sequence > _successorHas) SendOn(change);
        }
    }

    /// <summary>
    /// Resends unacknowledged updates after a timeout, because an update or an acknowledgment was
    /// lost.
    /// </summary>
    protected override void OnHeartbeat()
    {
        if (rules.ResendSent && LastSequence > Acknowledged && Now - _reminded >= Options.RetryAfter) SendAgain();
    }

    /// <summary>
    /// Copies all objects to a new server, and keeps serving as the tail meanwhile. Then this
    /// server stops answering, sends the updates since the copy, and hands over.
    /// </summary>
    private async Task CopyTo(Configuration next)
    {
        List<StateChange> missed = [];
        _missed = missed;
        var copy = new Copy(
            next,
            new Dictionary<string, string>(_objects),
            new Dictionary<string, StateChange>(_requests),
            LastSequence);
        await Sleep(Options.CopyTime);

        // The master has given up meanwhile, and may have started again.
        if (_missed != missed || !IsTail || Configuration!.Number >= next.Number) return;
        _missed = null;
        Send(next.Tail, copy);
        if (rules.CatchUpBeforeServing)
        {
            // The new server does not have these updates yet.
            _sent.AddRange(missed);
            Acknowledged = copy.Sequence;
        }

        _successorHas = copy.Sequence;
        AdoptConfiguration(next);
        Send(next.Tail, new TakeOver(next, LastSequence));
    }

    private void Receive(Copy copy)
    {
        Forget();
        foreach (var (key, value) in copy.Objects) _objects[key] = value;
        foreach (var (client, request) in copy.Requests) _requests[client] = request;
        LastSequence = CopiedUpTo = Acknowledged = copy.Sequence;
        Prepare(copy.Next);
    }

    /// <inheritdoc/>
    protected override void Forget()
    {
        _objects.Clear();
        _requests.Clear();
        _sent.Clear();
        _hist.Clear();
        _held.Clear();
        _missed = null;
        (LastSequence, CopiedUpTo, Acknowledged, _since) = (0, 0, 0, 0);
    }

    /// <summary>
    /// Without <see cref="ChainRules.MasterDecides"/>, a server removes any peer that it cannot
    /// reach.
    /// </summary>
    protected override async Task Listen()
    {
        if (rules.MasterDecides)
        {
            await base.Listen();
            return;
        }

        await Sleep(Options.HeartbeatInterval);
        foreach (var other in Configuration?.Servers.Where(other => other != Self) ?? [])
        {
            if (await Call<NewConfiguration>(other, new GetConfiguration(), Options.FailureTimeout) is not null
                || Configuration?.Has(other) != true)
            {
                continue;
            }

            Note($"decides alone that {other} is dead");
            AdoptConfiguration(new Configuration(
                Configuration.Number + 1, [.. Configuration.Servers.Where(server => server != other)]));
        }
    }

    /// <summary><c>s2, 3 updates, 1 on its way: x=1 y=2</c></summary>
    public override string ToString() =>
        $"{Self}, {LastSequence} updates, {_sent.Count} on their way: {string.Join(' ', _objects.Select(pair => $"{pair.Key}={pair.Value}"))}";
}
