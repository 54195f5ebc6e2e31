using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>The reader delays messages to keep three Raft servers from electing a leader.</summary>
public sealed class RaftAdversaryStage() : AdversaryStage<RaftCluster, RaftRules>(RaftRules.Table)
{
    private const int VisibleTermCount = 4;

    private readonly List<(long Term, NodeId Leader)> _wins = [];
    private long _highestTerm = 1;

    protected internal override string Title => "Can you stop Raft?";

    protected internal override string FreePlayPrompt =>
        "You are the network. Hold messages and release them later. How many terms can you spoil?";

    protected internal override string Introduction =>
        "s1 asks for votes in term 1. You may delay any message, but you must deliver each one in the end.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("Votes that come too late",
            new("s1 is about to win.",
                "Two votes are on their way to s1, and one is enough. You are the network. You may **delay** any "
                + "message, but you must deliver each one in the end.")
            {
                Script = "seed 118", Until = 30.Milliseconds(),
            },
            new("s1 stops waiting.",
                "s1 can’t tell late votes from votes that will never come, so it can’t wait forever. Its timeout "
                + "expires, and it starts term 2. The votes in your hand are now worthless.")
            {
                ButtonLabel = "Hold the votes", EquivalentPictureMove = HoldAll,
                Script = $"31ms {HoldAll}", Until = 228.Milliseconds(),
            },
            new("The votes arrive too late.",
                "You have delivered every message of term 1, and nobody has won it. That term is **spoiled**. "
                + "Now new votes are on their way, and you are back where you started.")
            {
                ButtonLabel = "Release them", EquivalentPictureMove = ReleaseAll,
                Script = $"229ms {ReleaseAll}", Until = 252.Milliseconds(),
            },
            new("Nobody ever wins.",
                "A script repeats your two moves. No server has crashed, and no message is lost. Raft stays **safe**, "
                + "but it makes no progress.")
            {
                ButtonLabel =
                    "Let a script go on", EquivalentPictureMove = StartScript, Script = $"253ms {StartScript}",
                Until = 3000.Milliseconds(), MaxPlaybackSeconds = 10,
            },
            new("A leader appears at once.",
                "The adversary has done no lasting harm. As soon as messages arrive in time, somebody wins. "
                + "Raft needs good timing for progress, and never for safety.")
            {
                ButtonLabel = "Stop the script", EquivalentPictureMove = StopScript, Script = $"3001ms {StopScript}",
                Until = 3300.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score => CreateScoreboard("No term has two leaders.", "term");

    protected internal override string VisibleMachines => "s1 s2 s3";

    protected internal override string LinkedGroups => "s1 s2 s3";

    protected internal override TimeSpan VirtualTimePerSecond => 80.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(RaftRules.OneVotePerTerm));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("spoil one term", () => IsPlayedByHand && SpoiledRounds.Count > 0)
        {
            Hint = "A term counts when nobody can win it any more, and all its messages have arrived.",
            Lesson =
                "A vote counts only in its own term. You have lost no message, and yet the election has failed.",
            SolutionScript = $"""
                seed 118 until 0.5s
                30ms {HoldAll} — These votes would elect s1.
                229ms {ReleaseAll} — A new term has begun, so they can do no harm.
                """,
            WhyTooLate = () => Disqualification,
        },
        new("spoil five terms before anybody leads",
            () => IsPlayedByHand && SpoiledRounds.Count >= 5 && _wins is [])
        {
            Hint = "Hold the votes of each term, and release them when they turn gray. Pause if you need time.",
            Lesson = "Five terms or five million: each ends in the position in which it began. Random timeouts don't "
                + "help, because you wait to see who wakes first.",
            SolutionScript = $"""
                seed 2 until 1.2s
                30ms {HoldAll} — These votes would elect s1.
                249ms {ReleaseAll} — They have turned gray, because s1 has left their term.
                262ms {HoldAll} — Now hold the votes of term 2.
                513ms {ReleaseAll} — Release them.
                526ms {HoldAll} — Hold the votes of term 3.
                719ms {ReleaseAll} — Release them.
                732ms {HoldAll} — Hold the votes of term 4.
                949ms {ReleaseAll} — Release them.
                962ms {HoldAll} — Hold the votes of term 5.
                1166ms {ReleaseAll} — Release them.
                """,
            WhyTooLate = () => Disqualification ?? ExplainIfAnybodyHasWon(),
        },
        new("get a healthy leader replaced", () => IsPlayedByHand && _wins.DistinctBy(win => win.Leader).Count() > 1)
        {
            Hint = "Let s1 win. How do the others know that it is still alive?",
            Lesson = "To its followers, a slow leader looks just like a dead one. An election timeout is a failure "
                + "detector, and you have made it err. That costs time, but breaks nothing.",
            SolutionScript = $"""
                seed 118 until 0.6s
                50ms {HoldAll} — s1 has won. Hold its first heartbeats.
                150ms {HoldAll} — Hold the next ones, too.
                250ms {HoldAll} — The followers' timers are running out.
                """,
            WhyTooLate = () => Disqualification,
        },
        new("get two leaders into one term",
            () => IsPlayedByHand && Violation?.Property == RaftProperties.ElectionSafety)
        {
            Hint = "Keep s1's requests from the others, until one of them asks for votes in term 1, too.",
            Lesson = "Without the rule, delays alone break safety. With it, no timing can: two majorities share a "
                + "server, and that server votes once. The adversary can then only cost time.",
            SolutionScript = $"""
                seed 25 until 0.5s; without {nameof(RaftRules.OneVotePerTerm)}
                10ms {HoldAll} — The others must not hear of s1's election yet.
                315ms {ReleaseAll} — s1 has a rival in term 1. Let both collect votes.
                """,
            HowRulePrevents = ExplainRefusedVote,
            WhyTooLate = () => Disqualification,
        },
    ];

    private protected override StageView MachinesView { get; } = StackView.Column(
        StackView.Row(new MachineView("s1", Side.Above) { Size = 54 }),
        new GapView(),
        StackView.Row(new MachineView("s2") { Size = 54 }, new MachineView("s3") { Size = 54 }));

    private protected override StageView RoundsView
    {
        get
        {
            var firstTerm = Math.Max(1, _highestTerm - VisibleTermCount + 1);
            return StackView.Row(Enumerable.Range(0, VisibleTermCount).Select(offset => DrawTerm(firstTerm + offset)));
        }
    }

    private protected override (Func<HeldMessage, bool>, string) Strategy =>
        (Strategies.AgainstRaft(Cluster), "The script holds each vote until its candidate has left that term.");

    protected internal override string NameOfRule(string rule) => RuleNames.Of(rule);

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        ReplicationStage.DrawRole(Cluster[process.Self]);

    protected internal override string? LabelOf(Message message) => message switch
    {
        RequestVote => "vote?",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntries => "I lead",
        _ => "ok",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        switch (record.Event)
        {
            case LeaderOfTerm victory:
                _wins.Add((victory.Term, record.Node));
                return $"{record.Node} has two of three votes, so it leads term {victory.Term}.";
            case CandidateOfTerm election:
                _highestTerm = Math.Max(_highestTerm, election.Term);
                return $"{record.Node} hears from no leader. It times out, and asks for votes in term {election.Term}.";
        }

        if (record is not { Kind: TraceKind.Delivered, Message: RaftMessage }) return null;

        string? explanation = null;
        for (var term = 1; term <= _highestTerm; term++)
        {
            if (SpoiledRounds.Contains(term) || !IsSpoiled(term)) continue;
            SpoiledRounds.Add(term);
            explanation = $"Term {term} is spoiled: all its messages have arrived, and nobody has won.";
        }

        return explanation;
    }

    /// <summary>
    /// Boots Raft as in its paper's Figure 2. The additions of §6 and §8 would only distract.
    /// </summary>
    private protected override RaftCluster BootCluster(Schedule schedule, RaftRules rules)
    {
        var options = new RaftOptions
        {
            HeartbeatInterval = 100.Milliseconds(),
            ElectionTimeoutMin = 200.Milliseconds(),
            ElectionTimeoutMax = 400.Milliseconds(),
        };
        var network = new NetworkOptions { Delay = Delay.Constant(20.Milliseconds()) };
        return new RaftCluster(servers: 3, schedule, rules.AsInFigure2(), options, network).StartElection("s1");
    }

    private protected override Hue HueOf(HeldMessage sent)
    {
        var term = ((RaftMessage)sent.Message).Term;
        return IsOpen(term) ? (int)term : Hue.Gray;
    }

    private string? ExplainIfAnybodyHasWon() => _wins.Count > 0 ? $"{_wins[0].Leader} has been elected." : null;

    private string? ExplainRefusedVote(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: RequestVote request }) return null;

        var voter = Cluster[record.Node];
        if (voter.VotedFor is not { } votedFor) return null;
        if (voter.CurrentTerm != request.Term || votedFor == request.CandidateId) return null;
        return $"{record.Node} says no to {record.Peer}, because it has voted for {votedFor} in this term.";
    }

    /// <summary>Whether a server still leads this term, or asks for votes in it.</summary>
    private bool IsOpen(long term) =>
        Cluster.Up.Any(server => server.CurrentTerm == term && server.Role != Role.Follower);

    private bool IsSpoiled(long term) =>
        !IsOpen(term)
        && !_wins.Exists(win => win.Term == term)
        && Cluster.Up.All(server => server.CurrentTerm >= term)
        && !UndeliveredMessages.Any(message => ((RaftMessage)message).Term == term);

    private TileView DrawTerm(long term)
    {
        var tile = new TileView($"term {term}") { Key = $"term {term}", Hue = (int)term };
        var leaders = _wins.FindAll(win => win.Term == term).ConvertAll(win => win.Leader.Name);
        if (leaders is [var leader]) return tile with { Note = $"{leader} won", Finality = Finality.Final };
        if (leaders.Count > 1)
            return tile with { Note = Words.List(leaders), Finality = Finality.Final, IsRinged = true };
        if (term > _highestTerm) return tile with { Note = "not begun", Hue = Hue.Gray, IsHatched = true };
        if (SpoiledRounds.Contains(term)) return MarkSpoiled(tile);
        return tile with { Note = IsOpen(term) ? "open" : "undelivered", Finality = Finality.Tentative };
    }
}
