using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>The sentences of <see cref="ElectionStage"/>: who times out, votes and wins.</summary>
internal sealed class ElectionCaptions(RaftCluster cluster)
{
    private const int Majority = ElectionStage.Majority;

    /// <summary>When each server's election timer last started, as of its latest event.</summary>
    private readonly Dictionary<NodeId, Instant> _timerStartByServer = [];
    private readonly HashSet<RaftServer> _leaders = [];
    private readonly HashSet<(NodeId Voter, long Term)> _voters = [];
    private readonly HashSet<long> _termsWithDoubleVote = [];

    /// <summary>The terms in which the reader has pressed “time out”.</summary>
    private readonly HashSet<long> _forcedTerms = [];
    private long _lastSplitTerm;

    /// <summary>
    /// Whether the previous record was a real election timeout. If not, a new candidate comes from
    /// the reader's button.
    /// </summary>
    private bool _hasTimedOut;

    /// <summary>The elections since the last win in which nobody could reach a majority.</summary>
    public int HopelessElections { get; private set; }

    /// <summary>
    /// The number of split votes in a row. A term counts only if a majority is up and connected,
    /// and the reader has not pressed “time out” in it.
    /// </summary>
    public int SplitVotes { get; private set; }

    /// <summary>
    /// The number of elections in a row that were won while the only fault was one cut link, and
    /// that the reader did not start.
    /// </summary>
    public int Takeovers { get; private set; }

    /// <param name="record">A record of a server that is up.</param>
    public string? Explain(TraceRecord record)
    {
        var server = cluster[record.Node];
        var sentence = record switch
        {
            { Kind: TraceKind.State } => ExplainNewRole(server),
            { Kind: TraceKind.Sent, Message: RequestVoteReply { VoteGranted: true } } => ExplainSecondVote(server),
            { Kind: TraceKind.Delivered, Message: RequestVoteReply } => ExplainSplitVote(server.CurrentTerm),
            _ => null,
        };
        _hasTimedOut = record.Event is ElectionTimedOut;
        if (!_hasTimedOut) _timerStartByServer[server.Self] = server.ElectionTimer.Since;
        return sentence;
    }

    private static bool IsLeader(RaftServer server) => server.Role == Role.Leader;

    private string? ExplainNewRole(RaftServer server)
    {
        var name = server.Self;
        var term = server.CurrentTerm;
        if (server.Role == Role.Follower)
        {
            var wasLeader = _leaders.Remove(server);
            return wasLeader ? $"{name} hears of term {term}, which is later than its own, and steps down." : null;
        }

        if (IsLeader(server))
        {
            _leaders.Add(server);
            HopelessElections = 0;
            SplitVotes = 0;
            Takeovers = HasOneCutLink() && !_forcedTerms.Contains(term) ? Takeovers + 1 : 0;
            return $"{name} leads term {term}, because three of five votes are enough. "
                + "Its regular messages now restart the others' timers (the rings).";
        }

        if (!_hasTimedOut) _forcedTerms.Add(term);
        if (cluster.Up.All(other => CountReachable(other) < Majority)) HopelessElections++;
        var silence = cluster.Run.Now - _timerStartByServer.GetValueOrDefault(name);
        var cause = _hasTimedOut ? $"has heard from no leader for {silence.TotalMilliseconds:0} ms" : "times out";
        var remark = CountReachable(server) < Majority ? " It can't reach enough servers to win." : "";
        return $"{name} {cause}, so it starts a new round, term {term}, and asks for votes.{remark}";
    }

    private int CountReachable(RaftServer server) =>
        cluster.Up.Count(other => other == server || cluster.Run.Network.Connects(server.Self, other.Self));

    /// <summary>
    /// Without faults, each of the five servers reaches all five, itself included. One cut link
    /// lowers that sum by two, one for each of its ends.
    /// </summary>
    private bool HasOneCutLink() => cluster.Up.Sum(CountReachable) == 5 * 5 - 2;

    private string? ExplainSecondVote(RaftServer server)
    {
        var isFirstVote = _voters.Add((server.Self, server.CurrentTerm));
        if (isFirstVote || _termsWithDoubleVote.Contains(server.CurrentTerm)) return null;

        _termsWithDoubleVote.Add(server.CurrentTerm);
        return $"{server.Self} votes a second time in term {server.CurrentTerm}, now for {server.VotedFor}.";
    }

    private string? ExplainSplitVote(long term)
    {
        if (term == _lastSplitTerm || _termsWithDoubleVote.Contains(term)) return null;
        if (cluster.Safety.LeaderByTerm.ContainsKey(term)) return null;
        if (cluster.Up.Any(server => server.CurrentTerm != term || server.VotedFor is null || IsLeader(server)))
            return null;
        var tally = cluster.Up.CountBy(server => server.VotedFor!.Value).ToList();
        if (tally.Count < 2 || tally.Exists(votes => votes.Value >= Majority)) return null;

        _lastSplitTerm = term;
        var upCount = cluster.Up.Count();
        var isConnectedMajority = upCount >= Majority && cluster.Up.All(server => CountReachable(server) == upCount);
        SplitVotes = isConnectedMajority && !_forcedTerms.Contains(term) ? SplitVotes + 1 : 0;
        var counts = Words.List(tally.Select(votes => $"{votes.Key} has {votes.Value}"));
        return $"All votes are cast: {counts}. A leader needs three, so this is a split vote.";
    }
}
