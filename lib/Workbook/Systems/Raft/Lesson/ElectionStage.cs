using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Lecture 5's stage: five servers elect a leader (§5.2).</summary>
public sealed class ElectionStage() : SystemStage<RaftCluster, RaftRules>(RaftRules.Table)
{
    internal const int Majority = 3;

    private ElectionStageExplanation Explanation => field ??= new(Cluster);

    protected internal override string Title => "Who leads?";

    protected internal override string Invitation =>
        "Click a server to crash it, a cable to cut it, or a message to catch it. Can the others still find a leader?";

    protected internal override string Introduction =>
        "Five servers have just started, and nobody leads. Each ring shows how long its server will wait for a leader.";

    protected internal override string Opening => """
        seed 4 until 0.75s
        330ms crash s3 — The group has a leader. What happens without it?
        """;

    protected internal override string Layout => "s1 / s5 . s2 / s4 s3";

    protected internal override string Cables => "s1 s2 s3 s4 s5";

    protected internal override TimeSpan Pace => 60.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(RaftRules.OneVotePerTerm),
        nameof(RaftRules.RandomizedTimeouts),
        nameof(RaftRules.PersistVote),
        nameof(RaftRules.ResetTimerSparingly));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.Servers.Select(server => new ClientOperation(server, "time out", _ =>
        {
            var hasLed = Cluster[server].Role == Role.Leader;
            Cluster[server].StandForElection();
            return Task.FromResult(hasLed ? "a leader has no timeout" : "");
        }));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make it impossible to elect anybody", () => Explanation.ElectionsInVain >= 2)
        {
            Hint = "A leader needs three votes. Click servers to crash them, or use the scissors to cut them off.",
            Lesson = "No server can reach a majority, so the group stands still. "
                + "Raft prefers that to split brain: five servers survive two failures, but not three.",
            Solution = """
                seed 4 until 0.8s
                1ms crash s1 — Four servers can still elect a leader.
                2ms crash s2 — So can three.
                3ms crash s3 — But can two?
                """,
        },
        new("make two servers believe that they lead", () => Cluster.Up.Count(Leads) > 1)
        {
            Hint = "Wait for a leader. Then make the others miss it, without crashing it.",
            Lesson =
                "The old leader has not heard of the new term. It does no harm, because it can't reach a majority. "
                + "Reconnect it, and it steps down.",
            Solution = "seed 4; 260ms isolate s3 — To the others, a leader that is cut off looks just like a dead one.",
        },
        new("split the vote, so that nobody wins a term", () => Explanation.HasSplitVote)
        {
            Hint = "A candidate votes for itself. While time stands still, press “time out” on several servers.",
            Lesson = "Nobody can win this term, so the servers wait and try again. "
                + "Each waits for a random time, so next time one of them is likely to be first.",
            Solution = """
                seed 4
                1ms s1 time out — One candidate would win.
                1.1ms s2 time out — With two, one of them would still get three votes.
                1.2ms s3 time out — With three, a split is possible.
                1.3ms s4 time out — With four, it is certain.
                """,
        },
        new("get two leaders into one term", () => Broken?.Property == RaftProperties.ElectionSafety)
        {
            Hint = "You need two candidates at once. While time stands still, press “time out” on two servers.",
            Lesson =
                "That is split brain. Real Raft lets each server vote once per term, and a leader needs a majority. "
                + "Two majorities always share a server, and that server votes for only one of the two.",
            Solution = """
                seed 4; without OneVotePerTerm
                1ms s1 time out — Let s1 ask for votes in term 1.
                1.1ms s3 time out — Let s3 do the same, before it hears from s1.
                """,
            Stopped = record => Refusal(record) is { } voter && voter.VotedFor != voter.Self
                ? $"{voter.Self} says no to {record.Peer}, because it has voted for {voter.VotedFor} in this term. "
                    + "Five servers have five votes, and two leaders would need six."
                : null,
        },
    ];

    /// <summary>The election of Figure 2 alone: the additions of §6 and §8 come later.</summary>
    protected override RaftCluster Boot(Schedule schedule, RaftRules rules) => new(
        5,
        schedule,
        rules with { DenyVotesWhileLeaderIsHeard = false, NoOpAtTermStart = false },
        new RaftOptions { HeartbeatInterval = 70.Milliseconds() },
        new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) });

    protected internal override MachineLook Look(Process process)
    {
        var server = Cluster[process.Self];
        var term = (int)server.CurrentTerm;
        if (Leads(server)) return new($"leads term {term}", Emphasis.Leader, term);
        var votes = server.Votes.Select(voter => new Chip(voter.Name, term))
            .Concat(Enumerable.Repeat(new Chip("?", term, IsTentative: true), Majority)).Take(Majority);
        var look = server.Role == Role.Candidate
            ? new MachineLook($"wants term {term}", Emphasis.Candidate, term).With("votes", votes)
            : new MachineLook($"term {term}")
                .With("voted for", server.VotedFor is { } vote ? [new(vote.Name, term)] : []);
        return look with { Countdown = server.ElectionTimer };
    }

    protected internal override string? Label(Message message) => message switch
    {
        RequestVote => "vote for me?",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntriesReply reply => reply.Success ? null : $"it is term {reply.Term}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record) => Explanation.Explain(record);

    private static bool Leads(RaftServer server) => server.Role == Role.Leader;

    /// <summary>The server that has just refused a candidate of its own term, if any.</summary>
    private RaftServer? Refusal(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: RequestVote request }
        && Cluster[record.Node] is { VotedFor: { } vote } voter
        && voter.CurrentTerm == request.Term
        && vote != request.CandidateId ? voter : null;
}
