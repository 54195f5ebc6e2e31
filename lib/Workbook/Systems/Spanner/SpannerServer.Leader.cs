using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// A leader manages locks, assigns timestamps, and runs two-phase commit (§4.2.1).
/// </summary>
internal sealed partial class SpannerServer
{
    private readonly Dictionary<string, Share> _open = [];

    // Transactions whose locks cannot be taken away here, each with the coordinator that may still
    // abort it. That is null if none can, or if it was already asked to.
    private readonly Dictionary<string, string?> _fixed = [];
    private readonly HashSet<string> _ending = [];
    private readonly Dictionary<string, List<Sender>> _asking = [];
    private readonly Dictionary<string, Votes> _votes = [];
    private LockTable _locks = new(_ => false);
    private TimeSpan _last;
    private int _sessions;

    /// <summary>A transaction that holds locks here, in memory.</summary>
    private sealed class Share
    {
        public required string Session { get; init; }

        public bool IsEnding { get; set; }

        public Instant LastHeard { get; set; }
    }

    /// <summary>The yes votes on a transaction, with their prepare timestamps.</summary>
    private sealed class Votes
    {
        public Dictionary<string, TimeSpan> Yes { get; } = [];

        public int Wanted { get; set; } = int.MaxValue;

        public TaskCompletionSource<bool> Over { get; } = new();

        public void Look()
        {
            if (Yes.Count >= Wanted) Over.TrySetResult(true);
        }
    }

    /// <summary>
    /// A new leader locks the prepared transactions' records again, and asks for the decisions.
    /// </summary>
    protected override void BeginLife()
    {
        _open.Clear();
        _fixed.Clear();
        _ending.Clear();
        _asking.Clear();
        _votes.Clear();
        _last = _logged;
        _locks = new LockTable(Wound);
        foreach (var prepare in _prepared.Values)
        {
            _fixed[prepare.Name] = prepare.Coordinator;
            _ending.Add(prepare.Name);

            // The log lacks the transaction's age, so it counts as the youngest.
            var ticket = new Ticket(prepare.Name, TimeSpan.MaxValue);
            foreach (var key in prepare.Locks) _locks.Take(key, ticket, prepare.Writes.ContainsKey(key));
            Spawn(() => Follow(prepare));
        }
    }

    /// <inheritdoc/>
    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            // A late read must not open a new session for a transaction that is committing.
            case Read read when !_ending.Contains(read.Ticket.Name):
                Spawn(() => LockAndRead(read, from));
                break;
            case Rollback rollback:
                if (!_fixed.ContainsKey(rollback.Name)) Forget(rollback.Name);
                break;
            case Advance advance:
                Spawn(async () =>
                {
                    _last = Max(_last, advance.To);
                    await Force(new Promise(_last), Life);
                    from.Reply(new Advanced());
                });
                break;
            case CommitRequest request when !IsDecided(request.Ticket.Name, from) && _ending.Add(request.Ticket.Name):
                Spawn(() => Commit(request));
                break;
            case Prepared prepared when !IsDecided(prepared.Name, from):
                var votes = VotesOn(prepared.Name);
                if (prepared.At is { } at) votes.Yes[prepared.Group] = at;
                else if (votes.Over.TrySetResult(false)) Forget(prepared.Name);
                votes.Look();
                break;
        }
    }

    /// <summary>Sends the decision to the asker, now or as soon as there is one.</summary>
    private bool IsDecided(string name, Sender from)
    {
        if (!_outcomes.TryGetValue(name, out var outcome))
        {
            if (!_asking.TryGetValue(name, out var asking)) asking = _asking[name] = [];
            asking.Add(from);
            return false;
        }

        Spawn(async () =>
        {
            await Passed(outcome.At);
            from.Reply(outcome);
        });
        return true;
    }

    private async Task LockAndRead(Read read, Sender from)
    {
        var life = Life;
        var name = read.Ticket.Name;
        if (!_open.TryGetValue(name, out var work))
        {
            _open[name] = work = Open();
            Spawn(() => GiveUpWhenIdle(name, work));
        }

        work.LastHeard = Now;
        var isMine = await Lock(read.Key, read.Ticket, isExclusive: false);
        if (life != Life) return;
        from.Reply(isMine ? new ReadReply(Newest(read.Key), work.Session, read) : new Wounded());
    }

    private Task<bool> Lock(string key, Ticket ticket, bool isExclusive)
    {
        var turn = _locks.Take(key, ticket, isExclusive);
        var holders = Held.Where(held => held.Key == key).Select(held => held.Holder).Except([ticket.Name]);
        if (!turn.IsCompleted && IsTraced) Note(new LockAwaited(ticket.Name, holders.FirstOrDefault(), key));
        return turn;
    }

    private Share Open() => new() { Session = $"{Life}/{++_sessions}" };

    private async Task GiveUpWhenIdle(string name, Share work)
    {
        while (_open.GetValueOrDefault(name) == work && !work.IsEnding)
        {
            await Sleep(options.IdleTimeout);
            if (_open.GetValueOrDefault(name) == work && !work.IsEnding && Now - work.LastHeard >= options.IdleTimeout)
                Forget(name);
        }
    }

    /// <summary>
    /// Aborts a transaction whose lock an older one needs. If it is prepared, only its coordinator
    /// can abort it, so this group asks it to. Otherwise two transactions could deadlock across two
    /// groups, and neither group would see it.
    /// </summary>
    private bool Wound(Ticket who)
    {
        if (!rules.WoundWait) return false;
        if (!_fixed.TryGetValue(who.Name, out var coordinator))
        {
            Forget(who.Name);
            return true;
        }

        if (coordinator is null) return false;
        var life = Life;
        var refusal = new Prepared(who.Name, group, null);
        _fixed[who.Name] = null;
        Spawn(() => Ask<Decided>(
            coordinator, refusal, options.RetryAfter, () => life == Life && !_outcomes.ContainsKey(who.Name)));
        return false;
    }

    private void Forget(string name)
    {
        _open.Remove(name);
        _locks.Release(name);
    }

    /// <summary>Takes the write locks, and checks that the read locks are still held.</summary>
    private async Task Commit(CommitRequest request)
    {
        var name = request.Ticket.Name;
        var life = Life;
        var arrived = clock.Now().Latest;
        if (!_open.TryGetValue(name, out var work)) _open[name] = work = Open();
        work.IsEnding = true;
        if (_votes.TryGetValue(name, out var votes) && votes.Over.Task.IsCompleted)
        {
            // Another group has refused already: no need to wait for locks.
            await Decide(new(name, TimeSpan.Zero, false, request.Writes), life);
            return;
        }

        var isWhole = request.Session is null || request.Session == work.Session;
        foreach (var key in request.Writes.Keys) isWhole &= await Lock(key, request.Ticket, isExclusive: true);
        if (life != Life) return;
        isWhole &= _open.GetValueOrDefault(name) == work;
        if (!isWhole && !rules.RefuseLostLocks) Note(new LostLocksAccepted(name));
        isWhole |= !rules.RefuseLostLocks;
        if (request.Coordinator == group) await Coordinate(request, isWhole, arrived);
        else if (isWhole) await PrepareFor(request);
        else await Refuse(request);
    }

    private async Task PrepareFor(CommitRequest request)
    {
        var name = request.Ticket.Name;
        _fixed[name] = request.Coordinator;
        List<string> locks = [.. _locks.Of(name)];
        var prepare = new Prepare(name, Assign(name, clock.Now().Latest), request.Coordinator, request.Writes, locks);
        await Force(prepare, Life);
        await Follow(prepare);
    }

    private async Task Refuse(CommitRequest request)
    {
        var name = request.Ticket.Name;
        var life = Life;
        Forget(name);
        var refusal = new Prepared(name, group, null);
        var outcome = await Ask<Decided>(request.Coordinator, refusal, options.RetryAfter, () => life == Life);
        if (outcome is not null && life == Life) Tell(outcome);
    }

    /// <summary>
    /// A prepared group keeps its locks until it learns the coordinator's decision.
    /// </summary>
    private async Task Follow(Prepare prepare)
    {
        var life = Life;
        var prepared = new Prepared(prepare.Name, group, prepare.At);
        var outcome = await Ask<Decided>(prepare.Coordinator, prepared, options.RetryAfter, IsOpen);
        if (outcome is null || life != Life) return;
        Assert(_isRuleOff || prepare.Locks.SequenceEqual(_locks.Of(prepare.Name)));
        _last = Max(_last, outcome.At);
        await Force(new Decision(prepare.Name, outcome.At, outcome.IsCommitted, prepare.Writes), life);
        Tell(outcome);

        bool IsOpen() => life == Life && _prepared.ContainsKey(prepare.Name);
    }

    private async Task Coordinate(CommitRequest request, bool isWhole, TimeSpan arrived)
    {
        var name = request.Ticket.Name;
        var life = Life;
        var votes = VotesOn(name);
        votes.Wanted = request.Groups - 1;
        votes.Look();
        isWhole = isWhole && await votes.Over.Task;
        if (life != Life) return;
        isWhole = isWhole && (_open.ContainsKey(name) || !rules.RefuseLostLocks);
        Assert(_isRuleOff || !isWhole || !request.Writes.Keys.Except(_locks.Of(name)).Any());
        if (isWhole) _fixed[name] = null;
        var atLeast = rules.CommitAfterPrepares ? votes.Yes.Values.Append(arrived).Max() : arrived;
        foreach (var (other, at) in votes.Yes.Where(vote => vote.Value > atLeast))
            Note($"ignores that {other} prepared {name} only at {Text(at)}");
        await Decide(new(name, isWhole ? Assign(name, atLeast) : TimeSpan.Zero, isWhole, request.Writes), life);
    }

    /// <summary>Logs the decision, and announces it only after commit wait.</summary>
    private async Task Decide(Decision decision, long life)
    {
        await Force(decision, life);
        var outcome = _outcomes[decision.Name];
        if (!rules.CommitWait && outcome.IsCommitted) Note($"announces {outcome.Name} at once");
        await Passed(outcome.At);
        Tell(outcome);
    }

    private void Tell(Decided outcome)
    {
        Forget(outcome.Name);
        _votes.Remove(outcome.Name);
        if (!_asking.Remove(outcome.Name, out var asking)) return;
        foreach (var asker in asking) asker.Reply(outcome);
    }

    /// <summary>
    /// Gets a transaction's votes. The coordinator aborts if the votes or the client's request do
    /// not arrive in time.
    /// </summary>
    private Votes VotesOn(string name)
    {
        if (_votes.TryGetValue(name, out var votes)) return votes;
        votes = _votes[name] = new Votes();
        After(options.VoteTimeout, () =>
        {
            if (_votes.GetValueOrDefault(name) != votes || _fixed.ContainsKey(name)) return;
            Forget(name);
            if (!votes.Over.TrySetResult(false) || !_ending.Contains(name))
                Spawn(() => Decide(new(name, TimeSpan.Zero, false, new Dictionary<string, long>()), Life));
        });
        return votes;
    }
}
