using Workbook.Sim;

namespace Workbook.Spanner;

// A leader's part in a read-write transaction (§4.2.1): reads under locks, then two-phase commit.
// LifeStartIndex changes with every boot or election, so a step that has waited checks it again.
internal sealed partial class SpannerServer
{
    private readonly HashSet<string> _committingTransactions = [];
    private readonly Dictionary<string, Votes> _votesByTransaction = [];
    private readonly Dictionary<string, List<Sender>> _decisionWaiters = [];

    /// <summary>The latest timestamp that this leader has assigned, promised or seen.</summary>
    private TimeSpan _lastTimestamp;

    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            // A late read must not take new locks for a transaction that is committing.
            case Read read when !_committingTransactions.Contains(read.Ticket.Name):
                Spawn(() => LockAndRead(read, from));
                break;
            case CommitRequest request:
                OnCommitRequest(request, from);
                break;
            case Prepared vote:
                OnPrepared(vote, from);
                break;
            case Rollback rollback when !_protectedTransactions.ContainsKey(rollback.Name):
                CloseSession(rollback.Name);
                break;
            case Advance advance:
                Spawn(() => AdvanceSafeTime(advance.To, from));
                break;
        }
    }

    /// <summary>The leader takes a read lock, and then reads the newest version.</summary>
    private async Task LockAndRead(Read read, Sender from)
    {
        var life = LifeStartIndex;
        var session = KeepSessionAlive(read.Ticket.Name);
        var isGranted = await AcquireLock(read.Key, read.Ticket, isExclusive: false);
        if (life != LifeStartIndex) return;
        from.Reply(isGranted ? new ReadReply(NewestVersionOf(read.Key), session.Id, read) : new Wounded());
    }

    private void OnCommitRequest(CommitRequest request, Sender from)
    {
        var name = request.Ticket.Name;
        ReplyWhenDecided(name, from);
        if (_outcomes.ContainsKey(name)) return;

        var isFirstRequest = _committingTransactions.Add(name);
        if (isFirstRequest) Spawn(() => Commit(request));
    }

    /// <summary>Each leader takes its write locks, and then prepares or coordinates.</summary>
    private async Task Commit(CommitRequest request)
    {
        var name = request.Ticket.Name;
        var life = LifeStartIndex;
        var arrivalTime = clock.Now().Latest;
        var session = _sessionsByTransaction.GetValueOrDefault(name) ?? OpenSession(name);
        session.IsCommitting = true;
        if (HasRefusal(name))
        {
            await LogAndAnnounce(new Decision(name, TimeSpan.Zero, IsCommitted: false, request.Writes), life);
            return;
        }

        var hasAllLocks = await AcquireWriteLocks(request, session);
        if (life != LifeStartIndex) return;

        var canCommit = hasAllLocks || !Obeys(rules.RefuseLostLocks, orNote: new LostLocksAccepted(name));
        if (request.Coordinator == group) await CoordinateCommit(request, canCommit, arrivalTime);
        else if (canCommit) await PrepareTransaction(request);
        else await VoteNo(request);
    }

    /// <summary>A participant chooses a prepare timestamp, and logs a prepare record.</summary>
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

    /// <summary>
    /// The participant sends its prepare timestamp to the coordinator, and waits for the outcome.
    /// It logs that, which applies the writes at the commit timestamp, and then releases the locks.
    /// </summary>
    private async Task VoteYesAndAwaitDecision(Prepare prepare)
    {
        var life = LifeStartIndex;
        var outcome = await Ask(prepare.Coordinator, new Prepared(prepare.Name, group, prepare.At), IsUndecided);
        if (outcome is null || life != LifeStartIndex) return;

        AssertInvariant(prepare.Locks.SequenceEqual(_locks.KeysLockedBy(prepare.Name)));
        _lastTimestamp = Max(_lastTimestamp, outcome.At);
        await ForceToLog(new Decision(prepare.Name, outcome.At, outcome.IsCommitted, prepare.Writes), life);
        AnnounceOutcome(outcome);

        bool IsUndecided() => life == LifeStartIndex && _preparesByTransaction.ContainsKey(prepare.Name);
    }

    /// <summary>
    /// The coordinator skips the prepare phase. It hears from all other participants, and then
    /// chooses the commit timestamp, which the paper calls s.
    /// </summary>
    private async Task CoordinateCommit(CommitRequest request, bool canCommit, TimeSpan arrivalTime)
    {
        var name = request.Ticket.Name;
        var life = LifeStartIndex;
        var votes = GetOrStartVoting(name);
        votes.RequiredCount = request.Groups - 1;
        votes.CloseIfComplete();
        var haveAllVotedYes = canCommit && await votes.Result.Task;
        if (life != LifeStartIndex) return;

        var isCommitted = haveAllVotedYes && TryKeepLocks(request);
        var lowerBound = FindEarliestCommitTime(name, votes, arrivalTime);
        var timestamp = isCommitted ? AssignTimestamp(name, lowerBound) : TimeSpan.Zero;
        await LogAndAnnounce(new Decision(name, timestamp, isCommitted, request.Writes), life);
    }

    /// <summary>
    /// s is no earlier than any prepare timestamp, nor than <c>TT.now().latest</c> when the commit
    /// request arrived (the <em>Start</em> rule, §4.1.2).
    /// </summary>
    private TimeSpan FindEarliestCommitTime(string name, Votes votes, TimeSpan arrivalTime)
    {
        if (rules.CommitAfterPrepares) return votes.PrepareTimes.Values.Append(arrivalTime).Max();

        foreach (var (participant, at) in votes.PrepareTimes.Where(vote => vote.Value > arrivalTime))
            Note($"ignores that {participant} prepared {name} only at {FormatTime(at)}");
        return arrivalTime;
    }

    /// <summary>Monotonicity (§4.1.2): each timestamp is above all earlier ones.</summary>
    private TimeSpan AssignTimestamp(string name, TimeSpan lowerBound)
    {
        var timestamp = rules.MonotonicTimestamps ? Max(lowerBound, _lastTimestamp + Tick) : lowerBound;
        if (timestamp < _lastTimestamp)
            Note($"stamps {name} with {FormatTime(timestamp)}, although it has reached {FormatTime(_lastTimestamp)}");
        AssertInvariant(timestamp > _loggedUpTo);
        _lastTimestamp = Max(_lastTimestamp, timestamp);
        return timestamp;
    }

    /// <summary>The coordinator logs its decision, and waits until <c>TT.after(s)</c>.</summary>
    private async Task LogAndAnnounce(Decision decision, long life)
    {
        await ForceToLog(decision, life);
        var outcome = _outcomes[decision.Name];
        await WaitUntilPast(outcome.At, toAnnounce: outcome);
        AnnounceOutcome(outcome);
    }

    /// <summary>Releases the locks, and answers the client and the participants.</summary>
    private void AnnounceOutcome(Decided outcome)
    {
        CloseSession(outcome.Name);
        _votesByTransaction.Remove(outcome.Name);
        if (!_decisionWaiters.Remove(outcome.Name, out var waiters)) return;
        foreach (var waiter in waiters) waiter.Reply(outcome);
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

    // What the paper leaves open: collecting votes, refusals, timeouts and new leaders.

    /// <summary>The yes votes on a transaction, with their prepare timestamps.</summary>
    private sealed class Votes
    {
        public Dictionary<string, TimeSpan> PrepareTimes { get; } = [];

        /// <summary>The number of other groups; out of reach until the client tells it.</summary>
        public int RequiredCount { get; set; } = int.MaxValue;

        /// <summary>True once all have voted yes; false after a no or a timeout.</summary>
        public TaskCompletionSource<bool> Result { get; } = new();

        public void CloseIfComplete()
        {
            if (PrepareTimes.Count >= RequiredCount) Result.TrySetResult(true);
        }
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

    /// <summary>Whether the vote has failed already, so that there is no need for locks.</summary>
    private bool HasRefusal(string name) =>
        _votesByTransaction.TryGetValue(name, out var votes) && votes.Result.Task.IsCompleted;

    private async Task VoteNo(CommitRequest request)
    {
        var name = request.Ticket.Name;
        var life = LifeStartIndex;
        CloseSession(name);
        var outcome = await Ask(request.Coordinator, new Prepared(name, group, At: null), () => life == LifeStartIndex);
        if (outcome is not null && life == LifeStartIndex) AnnounceOutcome(outcome);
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

    /// <summary>The coordinator aborts if a vote or the client's request is late.</summary>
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

    protected override SpannerEntry LifeStartEntry { get; } = new LeaderBegins();

    /// <summary>A new leader restores the prepared transactions' locks, and votes again.</summary>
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
}
