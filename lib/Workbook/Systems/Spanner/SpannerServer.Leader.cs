using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// A leader manages locks, assigns timestamps, and runs two-phase commit (§4.2.1). The client sends
/// each group its writes, and each leader locks them. A participant then logs a prepare timestamp,
/// and sends it to the coordinator as its vote. The coordinator picks a commit timestamp that is no
/// earlier than any vote, and logs it. It announces the commit once that time has surely passed.
/// Every boot or election changes <c>LifeStartIndex</c>, so a step that has waited checks it again.
/// </summary>
internal sealed partial class SpannerServer
{
    private readonly Dictionary<string, LockSession> _sessionsByTransaction = [];

    // The prepared or decided transactions, which this leader may not wound by itself. The value is
    // the coordinator to ask for an abort. It is null if this group has already asked, or if it is
    // the coordinator and has decided to commit.
    private readonly Dictionary<string, string?> _protectedTransactions = [];
    private readonly HashSet<string> _committingTransactions = [];
    private readonly Dictionary<string, List<Sender>> _decisionWaiters = [];
    private readonly Dictionary<string, Votes> _votesByTransaction = [];
    private LockTable _locks = new(tryWound: _ => false);

    /// <summary>The latest timestamp that this leader has assigned, promised or seen.</summary>
    private TimeSpan _lastTimestamp;
    private int _sessionCount;

    /// <summary>A transaction that holds locks here, in memory.</summary>
    private sealed class LockSession
    {
        public required string Id { get; init; }

        public bool IsCommitting { get; set; }

        public Instant LastHeard { get; set; }
    }

    /// <summary>The yes votes on a transaction, with their prepare timestamps.</summary>
    private sealed class Votes
    {
        public Dictionary<string, TimeSpan> PrepareTimes { get; } = [];

        /// <summary>
        /// The number of other groups. It is out of reach until the client's request tells it.
        /// </summary>
        public int RequiredCount { get; set; } = int.MaxValue;

        /// <summary>True once all have voted yes; false after a no or a timeout.</summary>
        public TaskCompletionSource<bool> Result { get; } = new();

        public void CloseIfComplete()
        {
            if (PrepareTimes.Count >= RequiredCount) Result.TrySetResult(true);
        }
    }

    /// <summary>
    /// A new leader locks the prepared transactions' records again, and asks for the decisions.
    /// </summary>
    protected override void BeginLife()
    {
        _sessionsByTransaction.Clear();
        _protectedTransactions.Clear();
        _committingTransactions.Clear();
        _decisionWaiters.Clear();
        _votesByTransaction.Clear();
        _lastTimestamp = _loggedUpTo;
        _locks = new LockTable(TryWound);
        foreach (var prepare in _preparesByTransaction.Values)
        {
            _protectedTransactions[prepare.Name] = prepare.Coordinator;
            _committingTransactions.Add(prepare.Name);

            // The log lacks the transaction's age, so it counts as the youngest.
            var ticket = new Ticket(prepare.Name, TimeSpan.MaxValue);
            foreach (var key in prepare.Locks)
                _locks.Acquire(key, ticket, isExclusive: prepare.Writes.ContainsKey(key));
            Spawn(() => VoteYesAndAwaitDecision(prepare));
        }
    }

    /// <inheritdoc/>
    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            // A late read must not open a new session for a transaction that is committing.
            case Read read when !_committingTransactions.Contains(read.Ticket.Name):
                Spawn(() => LockAndRead(read, from));
                break;
            case Rollback rollback:
                if (!_protectedTransactions.ContainsKey(rollback.Name)) CloseSession(rollback.Name);
                break;
            case Advance advance:
                Spawn(() => AdvanceSafeTime(advance.To, from));
                break;
            case CommitRequest request:
                OnCommitRequest(request, from);
                break;
            case Prepared vote:
                OnPrepared(vote, from);
                break;
        }
    }

    /// <summary>
    /// Promises that all later writes get a timestamp after this time (§4.2.4). The leader first
    /// waits until its own clock allows that time. So a reader with a fast clock waits itself, and
    /// does not lengthen the next writer's commit wait.
    /// </summary>
    private async Task AdvanceSafeTime(TimeSpan time, Sender from)
    {
        var life = LifeStartIndex;
        while (clock.Now().Latest < time) await Sleep(time - clock.Now().Latest);
        if (life != LifeStartIndex) return;

        _lastTimestamp = Max(_lastTimestamp, time);
        await ForceToLog(new Promise(_lastTimestamp), life);
        from.Reply(new Advanced());
    }

    private void OnCommitRequest(CommitRequest request, Sender from)
    {
        var name = request.Ticket.Name;
        ReplyWhenDecided(name, from);
        if (_outcomes.ContainsKey(name)) return;

        var isFirstRequest = _committingTransactions.Add(name);
        if (isFirstRequest) Spawn(() => Commit(request));
    }

    private void OnPrepared(Prepared vote, Sender from)
    {
        ReplyWhenDecided(vote.Name, from);
        if (_outcomes.ContainsKey(vote.Name)) return;

        var votes = GetOrStartVoting(vote.Name);
        if (vote.At is { } prepareTime)
        {
            votes.PrepareTimes[vote.Group] = prepareTime;
        }
        else
        {
            var wasVoteOpen = votes.Result.TrySetResult(false);
            if (wasVoteOpen) CloseSession(vote.Name);
        }

        votes.CloseIfComplete();
    }

    /// <summary>Sends the decision to the asker, now or as soon as there is one.</summary>
    private void ReplyWhenDecided(string name, Sender from)
    {
        if (!_outcomes.TryGetValue(name, out var outcome))
        {
            if (!_decisionWaiters.ContainsKey(name)) _decisionWaiters[name] = [];
            _decisionWaiters[name].Add(from);
            return;
        }

        Spawn(async () =>
        {
            await WaitUntilPast(outcome.At);
            from.Reply(outcome);
        });
    }

    private async Task LockAndRead(Read read, Sender from)
    {
        var life = LifeStartIndex;
        var name = read.Ticket.Name;
        if (!_sessionsByTransaction.TryGetValue(name, out var session))
        {
            session = OpenSession(name);
            Spawn(() => GiveUpWhenIdle(name, session));
        }

        session.LastHeard = Now;
        var isGranted = await AcquireLock(read.Key, read.Ticket, isExclusive: false);
        if (life != LifeStartIndex) return;
        from.Reply(isGranted ? new ReadReply(NewestVersionOf(read.Key), session.Id, read) : new Wounded());
    }

    private Task<bool> AcquireLock(string key, Ticket ticket, bool isExclusive)
    {
        var grant = _locks.Acquire(key, ticket, isExclusive);
        var holders = HeldLocks.Where(held => held.Key == key).Select(held => held.Holder).Except([ticket.Name]);
        if (!grant.IsCompleted && IsTraced) Note(new LockAwaited(ticket.Name, holders.FirstOrDefault(), key));
        return grant;
    }

    private LockSession OpenSession(string name)
    {
        _sessionCount++;
        var session = new LockSession { Id = $"{LifeStartIndex}/{_sessionCount}" };
        _sessionsByTransaction[name] = session;
        return session;
    }

    private async Task GiveUpWhenIdle(string name, LockSession session)
    {
        while (IsStillReading())
        {
            await Sleep(options.IdleTimeout);
            if (IsStillReading() && Now - session.LastHeard >= options.IdleTimeout) CloseSession(name);
        }

        bool IsStillReading() => _sessionsByTransaction.GetValueOrDefault(name) == session && !session.IsCommitting;
    }

    /// <summary>
    /// Aborts a transaction whose lock an older one needs. If it is prepared, only its coordinator
    /// can abort it, so this group asks it to. Otherwise two transactions could deadlock across two
    /// groups, and neither group would see it.
    /// </summary>
    private bool TryWound(Ticket victim)
    {
        if (!rules.WoundWait) return false;
        if (!_protectedTransactions.TryGetValue(victim.Name, out var coordinator))
        {
            CloseSession(victim.Name);
            return true;
        }

        if (coordinator is null) return false;
        var life = LifeStartIndex;
        var refusal = new Prepared(victim.Name, group, At: null);
        _protectedTransactions[victim.Name] = null;
        Spawn(() => Ask<Decided>(coordinator, refusal, options.RetryAfter, IsUndecided));
        return false;

        bool IsUndecided() => life == LifeStartIndex && !_outcomes.ContainsKey(victim.Name);
    }

    private void CloseSession(string name)
    {
        _sessionsByTransaction.Remove(name);
        _locks.ReleaseAll(name);
    }

    /// <summary>Takes the write locks, and checks that the read locks are still held.</summary>
    private async Task Commit(CommitRequest request)
    {
        var name = request.Ticket.Name;
        var life = LifeStartIndex;
        var arrivalTime = clock.Now().Latest;
        if (!_sessionsByTransaction.TryGetValue(name, out var session)) session = OpenSession(name);
        session.IsCommitting = true;
        if (_votesByTransaction.TryGetValue(name, out var votes) && votes.Result.Task.IsCompleted)
        {
            // Another group has refused already: no need to wait for locks.
            await LogAndAnnounce(new Decision(name, TimeSpan.Zero, IsCommitted: false, request.Writes), life);
            return;
        }

        // The read locks are intact if the transaction has read nothing here, or in this session.
        var hasAllLocks = request.Session is null || request.Session == session.Id;
        foreach (var key in request.Writes.Keys)
            hasAllLocks &= await AcquireLock(key, request.Ticket, isExclusive: true);
        if (life != LifeStartIndex) return;

        // An older transaction may have wounded this one while it waited.
        var isSessionOpen = _sessionsByTransaction.GetValueOrDefault(name) == session;
        hasAllLocks &= isSessionOpen;
        if (!hasAllLocks && !rules.RefuseLostLocks) Note(new LostLocksAccepted(name));

        var canCommit = hasAllLocks || !rules.RefuseLostLocks;
        if (request.Coordinator == group) await CoordinateCommit(request, canCommit, arrivalTime);
        else if (canCommit) await PrepareTransaction(request);
        else await VoteNo(request);
    }

    private async Task PrepareTransaction(CommitRequest request)
    {
        var name = request.Ticket.Name;
        _protectedTransactions[name] = request.Coordinator;
        List<string> locks = [.. _locks.KeysLockedBy(name)];
        var timestamp = AssignTimestamp(name, clock.Now().Latest);
        var prepare = new Prepare(name, timestamp, request.Coordinator, request.Writes, locks);
        await ForceToLog(prepare, LifeStartIndex);
        await VoteYesAndAwaitDecision(prepare);
    }

    private async Task VoteNo(CommitRequest request)
    {
        var name = request.Ticket.Name;
        var life = LifeStartIndex;
        CloseSession(name);
        var refusal = new Prepared(name, group, At: null);
        var outcome =
            await Ask<Decided>(request.Coordinator, refusal, options.RetryAfter, () => life == LifeStartIndex);
        if (outcome is not null && life == LifeStartIndex) AnnounceOutcome(outcome);
    }

    /// <summary>
    /// A prepared group keeps its locks until it learns the coordinator's decision.
    /// </summary>
    private async Task VoteYesAndAwaitDecision(Prepare prepare)
    {
        var life = LifeStartIndex;
        var vote = new Prepared(prepare.Name, group, prepare.At);
        var outcome = await Ask<Decided>(prepare.Coordinator, vote, options.RetryAfter, IsUndecided);
        if (outcome is null || life != LifeStartIndex) return;
        Assert(_isRuleOff || prepare.Locks.SequenceEqual(_locks.KeysLockedBy(prepare.Name)));
        _lastTimestamp = Max(_lastTimestamp, outcome.At);
        await ForceToLog(new Decision(prepare.Name, outcome.At, outcome.IsCommitted, prepare.Writes), life);
        AnnounceOutcome(outcome);

        bool IsUndecided() => life == LifeStartIndex && _preparesByTransaction.ContainsKey(prepare.Name);
    }

    private async Task CoordinateCommit(CommitRequest request, bool canCommit, TimeSpan arrivalTime)
    {
        var name = request.Ticket.Name;
        var life = LifeStartIndex;
        var votes = GetOrStartVoting(name);
        votes.RequiredCount = request.Groups - 1;
        votes.CloseIfComplete();
        var haveAllVotedYes = canCommit && await votes.Result.Task;
        if (life != LifeStartIndex) return;

        var isCommitted = haveAllVotedYes && (_sessionsByTransaction.ContainsKey(name) || !rules.RefuseLostLocks);
        Assert(_isRuleOff || !isCommitted || request.Writes.Keys.All(_locks.KeysLockedBy(name).Contains));
        if (isCommitted) _protectedTransactions[name] = null;

        var lowerBound = rules.CommitAfterPrepares ? votes.PrepareTimes.Values.Append(arrivalTime).Max() : arrivalTime;
        foreach (var (participant, at) in votes.PrepareTimes.Where(vote => vote.Value > lowerBound))
            Note($"ignores that {participant} prepared {name} only at {FormatTime(at)}");
        var timestamp = isCommitted ? AssignTimestamp(name, lowerBound) : TimeSpan.Zero;
        await LogAndAnnounce(new Decision(name, timestamp, isCommitted, request.Writes), life);
    }

    /// <summary>Logs the decision, and announces it only after commit wait.</summary>
    private async Task LogAndAnnounce(Decision decision, long life)
    {
        await ForceToLog(decision, life);
        var outcome = _outcomes[decision.Name];
        if (!rules.CommitWait && outcome.IsCommitted) Note($"announces {outcome.Name} at once");
        await WaitUntilPast(outcome.At);
        AnnounceOutcome(outcome);
    }

    private void AnnounceOutcome(Decided outcome)
    {
        CloseSession(outcome.Name);
        _votesByTransaction.Remove(outcome.Name);
        if (!_decisionWaiters.Remove(outcome.Name, out var waiters)) return;
        foreach (var waiter in waiters) waiter.Reply(outcome);
    }

    /// <summary>
    /// Gets a transaction's votes. The coordinator aborts if the votes or the client's request do
    /// not arrive in time.
    /// </summary>
    private Votes GetOrStartVoting(string name)
    {
        if (_votesByTransaction.TryGetValue(name, out var votes)) return votes;

        votes = new Votes();
        _votesByTransaction[name] = votes;
        After(options.VoteTimeout, () =>
        {
            if (_votesByTransaction.GetValueOrDefault(name) != votes || _protectedTransactions.ContainsKey(name))
                return;
            CloseSession(name);

            // A commit that still waits for the votes wakes up now, and logs the abort itself.
            var wasVoteOpen = votes.Result.TrySetResult(false);
            if (!wasVoteOpen || !_committingTransactions.Contains(name))
            {
                var abort = new Decision(name, TimeSpan.Zero, IsCommitted: false, new Dictionary<string, long>());
                Spawn(() => LogAndAnnounce(abort, LifeStartIndex));
            }
        });
        return votes;
    }
}
