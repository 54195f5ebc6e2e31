using System.Collections.Immutable;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server of a chain (§3). Updates enter at the head and pass from server to server. The tail
/// replies to updates, and answers queries from its own copy. So every value that a client sees is
/// on every server.
/// </summary>
/// <param name="initial">
/// The chain that the service begins with. Null for a server that joins later or reboots.
/// </param>
/// <param name="options">The timeouts and intervals.</param>
public class ChainServer(NodeId master, Configuration? initial, ChainRules rules, ChainOptions options)
    : ConfiguredServer(master, initial, options)
{
    /// <summary>This is immutable, so a replay can keep each state without a copy.</summary>
    private ImmutableSortedDictionary<string, string> _objects =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private readonly SortedDictionary<string, StateChange> _lastUpdateByClient = new(StringComparer.Ordinal);

    /// <summary>Every update that a later server may still lack, oldest first.</summary>
    private readonly List<StateChange> _sent = [];
    private readonly List<StateChange> _hist = [];
    private readonly List<(Get Query, Caller Client)> _waitingQueries = [];

    /// <summary>The number of the configuration in which this server got its predecessor.</summary>
    private long _predecessorSince;

    /// <summary>The updates since this tail began to copy its data to a new server.</summary>
    private List<StateChange>? _updatesSinceCopy;

    /// <summary>The last update that a new successor has, or 0 if that is unknown.</summary>
    private long _successorSequence;
    private Instant _lastResendAt;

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
    public long LastAcknowledged { get; private set; }

    /// <summary>Whether this server is the last in the newest chain that it knows.</summary>
    public bool IsTail => IsMember && Successor is null;

    /// <summary>Whether it answers queries now.</summary>
    public bool AnswersQueries => IsMember && (CanAnyMemberAnswer || IsAuthorizedTail);

    /// <summary>The number of the configuration in which this server got its successor.</summary>
    internal long SuccessorSince { get; private set; }

    /// <summary>Whether it tells clients that their updates are done: the tail does.</summary>
    protected virtual bool AnswersUpdates => IsTail;

    private bool CanAnyMemberAnswer => !rules.OnlyTailAnswers || !rules.QueryAtTail;

    private bool IsAuthorizedTail => IsTail && (HasLease || !NeedsLease);

    private bool NeedsLease => rules.TailLease && rules.MasterDecides;

    protected override bool AreAllRulesOn { get; } = rules == ChainRules.All;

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
            case Forwarded { Request: Get query } forwarded:
                Receive(query, forwarded.Client, isPassedOn: true);
                break;
            case Forwarded forwarded:
                Receive(forwarded.Request, forwarded.Client, isPassedOn: true);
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
        if (AnswersQueries) Reply(client, query.Apply(Objects.GetValueOrDefault(query.Key)).Reply);
        else if (Configuration?.Tail == Self) _waitingQueries.Add((query, client));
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
            && _lastUpdateByClient.TryGetValue(update.ClientId, out var known)
            && known.Number >= update.Sequence)
        {
            // A duplicate. If its update is in flight, the tail will reply. If the client has moved
            // on, nobody waits. (An update's Number is the Sequence of the client's request.)
            if (known.Number == update.Sequence && known.Sequence <= LastAcknowledged) Reply(client, known.Reply);
        }
        else if (ComputeOutcome(update) is { } outcome)
        {
            var (value, reply) = outcome;
            var change = new StateChange(
                chain.Number, LastSequence + 1, update.Key, value, reply, update.ClientId, update.Sequence, client);
            Apply(change);
        }
    }

    /// <summary>
    /// Computes the result of an update at the head. Returns null if the client has to retry.
    /// </summary>
    protected virtual (string? Value, KeyValueReply Reply)? ComputeOutcome(KeyValueRequest update) =>
        update.Apply(Objects.GetValueOrDefault(update.Key));

    private void Receive(StateChange change, NodeId from)
    {
        var isFromOldChain = from != Predecessor || change.Configuration < _predecessorSince;
        if (rules.IgnoreOldHead && isFromOldChain) return;

        if (rules.KeepOrder && change.Sequence <= LastSequence)
        {
            // The update is a duplicate, because an acknowledgment was lost.
            Send(from, new Ack(change.Configuration, LastAcknowledged));
            return;
        }

        // An earlier update is missing. The predecessor will resend both.
        if (rules is { KeepOrder: true, ResendSent: true } && change.Sequence > LastSequence + 1) return;
        Apply(change);
    }

    private void Apply(StateChange change)
    {
        // Updates are applied in order and without gaps (§3, Update Propagation).
        AssertInvariant(change.Sequence == LastSequence + 1);
        LastSequence = change.Sequence;
        Store(change);
        _lastUpdateByClient[change.ClientId] = change;
        _hist.Add(change);
        _updatesSinceCopy?.Add(change);
        _sent.Add(change);
        if (IsTail)
        {
            Acknowledge(change.Sequence);
            AssertInvariant(_sent.Count == 0);
            return;
        }

        // Without the rule an update counts as done as soon as a second server has it.
        if (!rules.ReplyFromTail && Predecessor == Configuration?.Head) Reply(change.Client, change.Reply);
        SendToSuccessor(change);
    }

    /// <summary>Stores the key's new value.</summary>
    protected virtual void Store(StateChange change)
    {
        if (change.Value is { } value) _objects = _objects.SetItem(change.Key, value);
    }

    private void SendToSuccessor(StateChange change)
    {
        if (Successor is { } next) Send(next, change with { Configuration = Configuration!.Number });
    }

    /// <summary>
    /// Answers the queries that arrived before this server had its lease as the tail.
    /// </summary>
    protected override void AnswerWaitingQueries()
    {
        (Get Query, Caller Client)[] queries = [.. _waitingQueries];
        _waitingQueries.Clear();
        foreach (var (query, client) in queries) Receive(query, client, isPassedOn: true);
    }

    /// <summary>
    /// Notes that all later servers in the chain have the updates up to this number.
    /// </summary>
    private void Acknowledge(long sequence)
    {
        if (sequence <= LastAcknowledged) return;
        foreach (var change in _sent)
        {
            var isNewlyAcknowledged = change.Sequence > LastAcknowledged && change.Sequence <= sequence;
            if (AnswersUpdates && isNewlyAcknowledged) Reply(change.Client, change.Reply);
        }

        LastAcknowledged = sequence;
        if (rules.ForgetAcknowledged) _sent.RemoveAll(change => change.Sequence <= sequence);
        if (Predecessor is { } predecessor) Send(predecessor, new Ack(Configuration!.Number, sequence));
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
                if (news.Configuration.Number > Configuration?.Number) _successorSequence = news.Sequence;
                AdoptConfiguration(news.Configuration);
                break;
            case NewConfiguration news:
                AdoptConfiguration(news.Configuration);
                break;
            case GetConfiguration when Configuration is { } chain:
                from.Reply(new NewConfiguration(chain));
                break;
            case Extend extend when IsTail:
                Spawn(() => CopyToNewTail(extend.Next));
                break;
            case Copy copy when !IsMember && IsFresh(copy):
                Receive(copy);
                break;
            case TakeOver takeOver when takeOver.Next.Number == Configuration?.Number:
                // Without the rule, the server skips the updates that it missed.
                if (!rules.CatchUpBeforeServing)
                {
                    CopiedUpTo = takeOver.Sequence;
                    LastSequence = takeOver.Sequence;
                }

                if (LastSequence >= takeOver.Sequence) Send(Master, new CaughtUp(takeOver.Next.Number));
                break;
        }
    }

    /// <summary>
    /// Whether a copy is for a configuration that the master has yet to publish. An older copy
    /// would roll this server back. Until the master's first reply after a boot, the published
    /// number is null, so no copy counts as fresh.
    /// </summary>
    private bool IsFresh(Copy copy)
    {
        var knowsNewerConfiguration = copy.Next.Number < Configuration?.Number;
        return copy.Next.Number > LatestPublishedNumber && !knowsNewerConfiguration;
    }

    /// <inheritdoc/>
    protected override void OnConfigurationChanged(Configuration? before)
    {
        Assert(before is null || Configuration!.Number > before.Number);
        var hasNewPredecessor = before?.PredecessorOf(Self) != Predecessor;
        var hasNewSuccessor = before?.SuccessorOf(Self) != Successor;
        if (hasNewPredecessor) _predecessorSince = Configuration!.Number;
        if (hasNewSuccessor) SuccessorSince = Configuration!.Number;

        if (Successor is null) BecomeTail();
        else if (hasNewSuccessor && rules.ResendSent) ResendUpdates();
        _successorSequence = 0;
    }

    /// <summary>
    /// Commits all updates of this server, because every server has them now. Waiting clients get
    /// their replies. The predecessors get an acknowledgment, or else they would keep the updates
    /// forever. (The paper does not mention this.)
    /// </summary>
    protected virtual void BecomeTail() => Acknowledge(LastSequence);

    private void ResendUpdates()
    {
        _lastResendAt = Now;
        foreach (var change in _sent)
        {
            if (change.Sequence > _successorSequence) SendToSuccessor(change);
        }
    }

    /// <summary>
    /// Resends unacknowledged updates after a timeout, because an update or an acknowledgment was
    /// lost.
    /// </summary>
    protected override void OnHeartbeat()
    {
        var isResendDue = Now - _lastResendAt >= Options.RetryAfter;
        if (rules.ResendSent && LastSequence > LastAcknowledged && isResendDue) ResendUpdates();
    }

    /// <summary>
    /// Copies all objects to a new server, and keeps serving as the tail meanwhile. Then this
    /// server stops answering, sends the updates since the copy, and hands over.
    /// </summary>
    private async Task CopyToNewTail(Configuration next)
    {
        List<StateChange> updatesSinceCopy = [];
        _updatesSinceCopy = updatesSinceCopy;
        var copy = new Copy(
            next,
            new Dictionary<string, string>(_objects),
            new Dictionary<string, StateChange>(_lastUpdateByClient),
            LastSequence);
        await Sleep(Options.CopyTime);

        // The master has given up meanwhile, and may have started again.
        if (_updatesSinceCopy != updatesSinceCopy || !IsTail || Configuration!.Number >= next.Number) return;
        _updatesSinceCopy = null;
        Send(next.Tail, copy);
        if (rules.CatchUpBeforeServing)
        {
            // The new server does not have these updates yet.
            _sent.AddRange(updatesSinceCopy);
            LastAcknowledged = copy.Sequence;
        }

        _successorSequence = copy.Sequence;
        AdoptConfiguration(next);
        Send(next.Tail, new TakeOver(next, LastSequence));
    }

    private void Receive(Copy copy)
    {
        DropData();
        _objects = _objects.SetItems(copy.Objects);
        foreach (var (client, request) in copy.Requests) _lastUpdateByClient[client] = request;
        LastSequence = CopiedUpTo = LastAcknowledged = copy.Sequence;
        PrepareToJoin(copy.Next);
    }

    /// <inheritdoc/>
    protected override void DropData()
    {
        _objects = _objects.Clear();
        _lastUpdateByClient.Clear();
        _sent.Clear();
        _hist.Clear();
        _waitingQueries.Clear();
        _updatesSinceCopy = null;
        LastSequence = 0;
        CopiedUpTo = 0;
        LastAcknowledged = 0;
        _predecessorSince = 0;
    }

    /// <summary>
    /// Without <see cref="ChainRules.MasterDecides"/>, a server removes any peer that it cannot
    /// reach.
    /// </summary>
    protected override async Task SendHeartbeat()
    {
        if (rules.MasterDecides)
        {
            await base.SendHeartbeat();
            return;
        }

        await Sleep(Options.HeartbeatInterval);
        var peers = Configuration?.Servers.Where(server => server != Self) ?? [];
        foreach (var peer in peers)
        {
            var reply = await Call(peer, new GetConfiguration(), Options.FailureTimeout);
            if (reply is not null || Configuration is null || !Configuration.Has(peer)) continue;

            Note($"decides alone that {peer} is dead");
            var survivors = Configuration.Servers.Where(server => server != peer);
            AdoptConfiguration(new Configuration(Configuration.Number + 1, [.. survivors]));
        }
    }

    /// <summary><c>s2, 3 updates, 1 on their way: x=1 y=2</c></summary>
    public override string ToString()
    {
        var objects = string.Join(' ', _objects.Select(pair => $"{pair.Key}={pair.Value}"));
        return $"{Self}, {LastSequence} updates, {_sent.Count} on their way: {objects}";
    }
}
