using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Raft;

/// <summary>Lecture 8's stage: late messages and timers, which students often get wrong.</summary>
public sealed class LabQuestionsStage : ReplicationStage
{
    private const string SendA = "1ms s1 add entry";
    private const string Hold = "hold message 3 from s1 to s2";
    private const string SendB = "50ms s1 add entry";
    private const string Release = "release message 3 from s1 to s2";

    /// <summary>When each election timer last started for a reason that Figure 2 allows.</summary>
    private readonly Dictionary<RaftServer, Instant> _timerStartByServer = [];

    /// <summary>When each server last refused a vote because of the candidate's log.</summary>
    private readonly Dictionary<RaftServer, Instant> _refusedAt = [];
    private readonly HashSet<long> _heldMessageIds = [];
    private LateMessageRow? _lateRow;
    private (RowsView Logs, LateMessageRow? Late, RowsView Picture)? _cache;
    private bool _isOldLeaderRefused;
    private bool _hasOldReplyArrived;

    protected internal override string Title => "Is a late message safe?";

    protected internal override string FreePlayPrompt =>
        "Add entries, click a message to hold it, and release it much later. Would your own Raft survive that?";

    protected internal override string Introduction =>
        "Three Raft servers run on a network like lab 2's: a message can be lost, late, or overtaken by a newer one.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("A message comes late",
            new("These followers take a shortcut.",
                "Each row is a log, and s1 is sending out entry A. A follower stores a message's entries, and erases "
                + "whatever comes after them. Many students write that, because the leader's log wins anyway.")
            {
                Script = $"seed 1; without TruncateOnlyOnConflict; {SendA}", Until = 5.Milliseconds(),
            },
            new("One message is stuck.",
                "The message to s2 is not lost, only slow. The last row shows what is in it. Nobody waits for it: "
                + "s1 and s3 are a majority, so A is committed.")
            {
                ButtonLabel = "Hold the message to s2", EquivalentPictureMove = Hold,
                Script = $"6ms {Hold}", Until = 40.Milliseconds(),
            },
            new("Newer messages overtake it.",
                "s2 refuses B, because it lacks A. So s1 sends both, and s2 confirms them. All three logs are equal "
                + "now. But the old message is still out there, and it ends after A.")
            {
                ButtonLabel = "Send entry B", Script = SendB, Until = 175.Milliseconds(),
            },
            new("s2 erases a committed entry.",
                "The message comes from the right leader in the right term, so s2 obeys it, and cuts its log off "
                + "after A. s1 still counts on that copy of B, and will not send it again.")
            {
                ButtonLabel = "Let it arrive", EquivalentPictureMove = Release, Script = $"180ms {Release}",
                Until = 200.Milliseconds(),
                Guess = new("s2 has A and B, and now gets the old message with A. What will its log be?",
                    ["Only A", "A and B", "A, B and A again"], "Only A"),
            },
            new("s2 keeps B.",
                "The same message arrives just as late. But the paper's Figure 2 erases only on a **conflict**: "
                + "the same index, but another term. This message says nothing about index 2, so B stays.")
            {
                ButtonLabel = "Drop the shortcut",
                Script = $"seed 1; {SendA}; 6ms {Hold}; {SendB}; 180ms {Release}",
                SkipTo = 175.Milliseconds(),
                Until = 200.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score
    {
        get
        {
            var missingCount = Logs.FindMissingCopies().Count;
            if (Violation is not null && missingCount == 0) return new(Violation.Property.Definition, Holds: false);
            return new("Every copy that the leader counts exists.", Violation is null,
                ($"{Cluster.Safety.HighestCommitIndex}", "committed"), ($"{missingCount}", "missing"));
        }
    }

    protected internal override StageView Picture
    {
        get
        {
            var logs = Logs.GetPicture(Violation is not null);
            if (_cache is { } cache && ReferenceEquals(cache.Logs, logs) && cache.Late == _lateRow)
                return cache.Picture;

            var picture = logs with { Rows = [.. logs.Rows, DrawLateMessage()] };
            _cache = (logs, _lateRow, picture);
            return picture;
        }
    }

    /// <summary>
    /// The usual buttons move into the picture, where each server's row shows the one that fits its
    /// role.
    /// </summary>
    protected internal override IEnumerable<ClientOperation> PictureMoves => base.Buttons;

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(RaftRules.TruncateOnlyOnConflict),
        nameof(RaftRules.IgnoreOldReplies),
        nameof(RaftRules.ResetTimerSparingly),
        nameof(RaftRules.ElectionRestriction));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("deliver an entry from a term that is over", () => _isOldLeaderRefused)
        {
            Hint = "A click on a message can hold it for as long as you like. What ends a term?",
            Lesson = "Any message can outlive its term. So each handler in your Raft must compare terms first, "
                + "for requests and for replies.",
            SolutionScript = """
                seed 1 until 0.2s
                1ms s1 add entry — s1 sends this entry in term 1.
                6ms hold message 3 from s1 to s2 — Keep one copy for later.
                40ms s3 time out — Start term 2.
                120ms release message 3 from s1 to s2 — This message is still from term 1.
                """,
        },
        new(
            "make the leader count a copy that has not arrived",
            () => Violation is not null && DisabledRule == nameof(RaftRules.IgnoreOldReplies))
        {
            Hint = "The answer “stored” takes time, too. What may the leader have done meanwhile?",
            Lesson = "The leader mistook the answer to an earlier message for the answer to its latest. Set matchIndex "
                + "from the request that is being answered, never from nextIndex or the log's present length.",
            SolutionScript = """
                seed 1 until 0.1s; without IgnoreOldReplies
                1ms s1 add entry — Send A.
                16ms s1 add entry — These answers mean only A. Send B before they arrive.
                """,
            HowRulePrevents = record => FindLeaderWithOldReply(record) is { } leader
                ? $"{leader.Self} checks which message {record.Peer} is answering, "
                    + $"so it does not count a copy of {leader.Log.Entries[^1].Command} there."
                : null,
            WhyTooLate = () => !_hasOldReplyArrived && IsWholeLogConfirmed()
                ? "Every “stored” has arrived, and each of them was the whole truth."
                : null,
        },
        new("keep the only server that could win from timing out", () => Cluster.Up.Any(IsStalled))
        {
            Hint = "Only s2 can win, once s3 is back. What could restart s2's ring, again and again?",
            Lesson = "This is a livelock: everybody is busy, and nobody leads. Restart the timer only when you "
                + "hear from the current leader, grant a vote, or start an election.",
            SolutionScript = """
                seed 1 until 0.9s; without ResetTimerSparingly; 1ms crash s3; 2ms s1 add entry; 40ms crash s1
                50ms restart s3 — s3 has missed A, so s2 will never vote for it.
                200ms s3 time out — Let s3 ask anyway, and watch s2's ring.
                400ms s3 time out — Ask again before the ring runs out.
                610ms s3 time out — And again.
                """,
            HowRulePrevents = record => FindRefusingVoter(record) is { } voter
                ? $"{voter.Self} says no, and its ring keeps running out. A refused request does not restart the timer."
                : null,
        },
    ];

    private LogStagePicture Logs => field ??= new(Cluster, Captions);

    protected internal override string? Explain(TraceRecord record)
    {
        if (ServerOf(record) is not { } server) return null;
        Logs.Observe(record);

        if (record.Kind == TraceKind.Delivered)
        {
            var wasHeld = _heldMessageIds.Remove(record.MessageId);
            var isOldReply = FindLeaderWithOldReply(record) is not null;
            if (wasHeld || isOldReply) _lateRow = new(record.Peer, record.Node, record.Message!) { HasArrived = true };
            _hasOldReplyArrived |= isOldReply;
        }

        var isRefusal = FindRefusingVoter(record) is not null;
        if (isRefusal) _refusedAt[server] = Run.Now;
        if (!IsTimerResetByRefusal(server)) _timerStartByServer[server] = server.ElectionTimer.Since;
        var usualCaption = base.Explain(record);
        var lateCaption = ExplainLateMessage(server, record);
        return isRefusal && IsTimerResetByRefusal(server)
            ? $"{server.Self} refuses to vote for {record.Peer}, but restarts its own timer all the same."
            : usualCaption ?? lateCaption;
    }

    private protected override RaftCluster CreateCluster(Schedule schedule, RaftRules rules)
    {
        var cluster = base.CreateCluster(schedule, rules);
        cluster.Run.BeforeFault += ObserveHold;
        return cluster;
    }

    private RowView DrawLateMessage()
    {
        if (_lateRow is null) return LateMessageRow.Empty;
        var label = LabelOf(_lateRow.Message);
        return _lateRow.Draw(Logs, string.IsNullOrEmpty(label) ? "beat" : label);
    }

    private bool IsWholeLogConfirmed() =>
        Cluster.Leader is { Log.LastIndex: > 0 } leader
        && leader.Followers.All(follower => follower.MatchIndex == leader.Log.LastIndex);

    /// <summary>Shows a message in the last row when the reader holds or releases it.</summary>
    private void ObserveHold(PlannedFault move)
    {
        if (move is not HeldMessageFault(_, var from, var to, var number, var isHeld)) return;
        var delivery = Run.Network.ListUndelivered()
            .FirstOrDefault(coming => (coming.From.Id, coming.To.Id, coming.NumberOnLink) == (from, to, number));
        if (delivery is null) return;
        _heldMessageIds.Add(delivery.MessageId);
        _lateRow = new(from, to, delivery.Message) { HeldNumber = isHeld ? number : null };
    }

    /// <summary>A leader that hears “stored” from a follower without its newest entry.</summary>
    private RaftServer? FindLeaderWithOldReply(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: AppendEntriesReply { Success: true } }) return null;
        if (ServerOf(record) is not { Role: Role.Leader } leader) return null;
        var follower = FindRunningServer(record.Peer);
        return follower?.Log.LastIndex < leader.Log.LastIndex ? leader : null;
    }

    private string? ExplainLateMessage(RaftServer server, TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: AppendEntries { Entries.Count: > 0 } request })
            return null;

        var keptEntries = ListEntriesBeyond(request, server);
        if (keptEntries.Count > 0)
        {
            return $"{server.Self} already has {NameCommands(request.Entries)}. "
                + $"Nothing in this late message contradicts its log, so it keeps {NameCommands(keptEntries)}. "
                + "Many students' Rafts cut the log off here.";
        }

        if (request.Term == server.CurrentTerm) return null;
        _isOldLeaderRefused = true;
        return $"{server.Self} is in term {server.CurrentTerm}, so it refuses this message from term {request.Term}.";
    }

    /// <summary>The follower's entries beyond the end of a late message.</summary>
    private static List<LogEntry> ListEntriesBeyond(AppendEntries request, RaftServer follower)
    {
        if (follower.CurrentTerm != request.Term || follower.Log.LastTerm != request.Term) return [];
        return [.. follower.Log.Entries.Skip((int)request.PrevLogIndex + request.Entries.Count)];
    }

    private bool IsTimerResetByRefusal(RaftServer server) =>
        _refusedAt.TryGetValue(server, out var refusalTime) && refusalTime == server.ElectionTimer.Since;

    /// <summary>
    /// Whether nobody leads, and this server would have timed out by now if its refusals had not
    /// restarted its timer.
    /// </summary>
    private bool IsStalled(RaftServer server) => IsTimerResetByRefusal(server) && Cluster.Leader is null
        && Run.Now - _timerStartByServer.GetValueOrDefault(server) > Timing.ElectionTimeoutMax;
}
