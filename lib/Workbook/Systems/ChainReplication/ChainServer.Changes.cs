using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server reacts to changes of the chain: a neighbour has failed, or a new server joins at the
/// end (§3).
/// </summary>
public partial class ChainServer
{
    private List<StateChange>? _missed;
    private long _successorHas;
    private Instant _reminded;

    /// <summary>The number of the configuration in which this server got its successor.</summary>
    internal long SuccessorSince { get; private set; }

    private void ReceiveFromMaster(Message message, Sender from)
    {
        switch (message)
        {
            case NewPredecessor news:
                Hear(news.Configuration);
                from.Reply(new LastReceived(LastSequence));
                break;
            case NewSuccessor news:
                _successorHas = news.Sequence;
                Hear(news.Configuration);
                break;
            case NewConfiguration news:
                Hear(news.Configuration);
                break;
            case WhoServes when Configuration is { } chain:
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
        Believe(before is null || Configuration!.Number > before.Number);
        if (before?.Before(Self) != Predecessor) _since = Configuration!.Number;
        if (before?.After(Self) != Successor) SuccessorSince = Configuration!.Number;
        if (Successor is null) BecomeTail();
        else if (before?.After(Self) != Successor && rules.ResendSent) SendAgain();
        _successorHas = 0;
    }

    /// <summary>
    /// Commits all updates of this server, because every server has them now. Waiting clients get
    /// their replies. The predecessors get an acknowledgement, or else they would keep the updates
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
    /// Resends unacknowledged updates after a timeout, because an update or an acknowledgement was
    /// lost.
    /// </summary>
    protected override void Remind()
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
        Hear(next);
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

        await Sleep(Options.Beat);
        foreach (var other in Configuration?.Servers.Where(other => other != Self) ?? [])
        {
            if (await Call<NewConfiguration>(other, new WhoServes(), Options.Silence) is not null
                || Configuration?.Has(other) != true)
            {
                continue;
            }

            Note($"decides alone that {other} is dead");
            Hear(new Configuration(
                Configuration.Number + 1, [.. Configuration.Servers.Where(server => server != other)]));
        }
    }
}
