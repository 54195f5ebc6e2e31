using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Reads that are not entries of the log: ReadIndex and leases (§8, dissertation §6.4).
/// </summary>
/// <remarks>
/// A leader may have been deposed without knowing it. So it numbers its broadcasts, called rounds,
/// and each reply repeats the number. A read notes the commit index and starts a round. It is
/// answered once a majority has replied to that round, and that index is applied. Under a lease,
/// the replies to a recent round are enough, and the read needs no new one.
/// </remarks>
public sealed partial class RaftServer
{
    /// <summary>The unanswered reads, oldest first. Empty unless this server leads.</summary>
    private readonly List<PendingRead> _pendingReads = [];

    /// <summary>
    /// This leader's rounds that still wait for a majority's replies, oldest first.
    /// </summary>
    private readonly Queue<(long Round, Instant SentAt)> _unconfirmedRounds = [];

    /// <summary>
    /// The number of the latest broadcast. It only grows, across terms, until a reboot.
    /// </summary>
    private long _round;

    /// <summary>
    /// On a leader, the index of its term's first entry, which may not exist yet. All entries
    /// before it are from earlier terms.
    /// </summary>
    private long _firstIndexOfTerm;

    /// <summary>
    /// When this leader sent the latest round that a majority has answered; null before the first.
    /// A follower refuses to vote for a while after it receives a round. The lease counts from the
    /// sending, so it never starts later than those refusals.
    /// </summary>
    private Instant? _leaseStart;

    /// <summary>
    /// A read that waits until its index is applied and its round is confirmed. A read under a
    /// lease has round 0, which is always confirmed.
    /// </summary>
    private sealed record PendingRead(long Index, long Round, Action<bool> Answer);

    /// <summary>
    /// Calls back when the service may read its own state. The answer is true if this server still
    /// led after the read arrived, and has applied everything that was committed then. It is false
    /// if the server does not lead, or loses its leadership first.
    /// </summary>
    /// <param name="mode">
    /// The way to confirm leadership. <see cref="ReadMode.Log"/> is not allowed, because it only
    /// needs <see cref="Start(string)"/>.
    /// </param>
    /// <param name="answer">The callback, which may be called at once.</param>
    public void Read(ReadMode mode, Action<bool> answer)
    {
        if (mode == ReadMode.Log)
            throw new ArgumentException("A read through the log is an entry of it: call Start(command).");
        if (Role != Role.Leader)
        {
            answer(false);
            return;
        }

        if (!Rules.ConfirmBeforeRead)
        {
            answer(true);
            return;
        }

        // 1. Know what is committed. A new leader knows that once its no-op is committed.
        var index = CommitIndex;
        if (Rules.NoOpAtTermStart) index = Math.Max(index, _firstIndexOfTerm);

        // 2. Check that no other leader has been elected, by a lease or by a round of heartbeats.
        if (mode == ReadMode.Lease && HasLease)
        {
            _pendingReads.Add(new PendingRead(index, Round: 0, answer));
        }
        else
        {
            BeginReadRound();
            foreach (var follower in _followers.Values) SendAppendEntries(follower);
            _pendingReads.Add(new PendingRead(index, _round, answer));
        }

        AnswerReads();
    }

    /// <summary>
    /// Whether no other server can have been elected yet. A majority has answered a broadcast, and
    /// its members then refuse to vote for the shortest election timeout. The lease is shorter than
    /// that, because their clocks may drift. A leader that has sent TimeoutNow has no lease for the
    /// rest of its term, because that message may arrive at any later time.
    /// </summary>
    public bool HasLease => Role == Role.Leader && !_hasHandedOver
        && _leaseStart is { } leaseStart && Now - leaseStart < LeaseLength;

    private TimeSpan LeaseLength => _options.ElectionTimeoutMin * (1 - _options.ClockDriftBound);

    private void BeginReadRound()
    {
        _round++;
        _unconfirmedRounds.Enqueue((_round, Now));
    }

    private void RecordAnsweredRound(Follower follower, long round)
    {
        follower.HeardAt = Now;
        follower.CatchUpIndex ??= Log.LastIndex;
        if (round <= follower.AnsweredRound) return;
        follower.AnsweredRound = round;

        var confirmedRound = GetConfirmedRound();
        while (_unconfirmedRounds.TryPeek(out var oldestRound) && oldestRound.Round <= confirmedRound)
        {
            _leaseStart = oldestRound.SentAt;
            _unconfirmedRounds.Dequeue();
        }

        if (_pendingReads.Count > 0) AnswerReads();
    }

    /// <summary>The latest round that a majority has answered.</summary>
    private long GetConfirmedRound() => Configuration.ReachedByMajority(RoundOf);

    /// <summary>The delegate is cached, so that counting replies allocates nothing.</summary>
    private Func<NodeId, long> RoundOf =>
        field ??= server => server == Self ? _round : FollowerOf(server)?.AnsweredRound ?? 0;

    private void AnswerReads()
    {
        if (_pendingReads.Count == 0 || Role != Role.Leader) return;
        var confirmedRound = GetConfirmedRound();
        var position = 0;
        while (position < _pendingReads.Count)
        {
            var read = _pendingReads[position];
            if (read.Round > confirmedRound || read.Index > LastApplied)
            {
                position++;
                continue;
            }

            _pendingReads.RemoveAt(position);
            read.Answer(true);
        }
    }
}
