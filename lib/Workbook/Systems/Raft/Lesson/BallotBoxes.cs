using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The votes of an <see cref="ElectionStage"/>: a box per term, with a slot per server. Raft has no
/// such box. Each server knows only its own vote, and a candidate counts the answers that it gets.
/// </summary>
/// <param name="cluster">The servers.</param>
internal sealed class BallotBoxes(RaftCluster cluster)
{
    private const int VisibleTerms = 3;

    private readonly Dictionary<long, Box> _boxByTerm = [];
    private readonly Dictionary<NodeId, RaftServer> _processes = [];
    private readonly NodeId[] _servers = [.. cluster.Servers];
    private (bool IsStuck, StageView Picture)? _cache;

    /// <summary>The latest term in which anybody has voted; 1 before that.</summary>
    public long Term { get; private set; } = 1;

    /// <summary>The number of servers that have won the latest term.</summary>
    public int WinnerCount => BoxOf(Term).Winners.Count;

    /// <summary>A candidate's color, which its ballots have, too.</summary>
    public int HueOf(NodeId server) => Array.IndexOf(_servers, server);

    /// <summary>Notes a server's vote and role, after each of its events.</summary>
    public void Observe(RaftServer server)
    {
        if (_processes.TryGetValue(server.Self, out var earlier) && earlier != server) MarkForgottenVotes(server);
        _processes[server.Self] = server;
        var box = BoxOf(server.CurrentTerm);
        if (server.Role == Role.Leader && !box.Winners.Contains(server.Self))
        {
            box.Winners.Add(server.Self);
            _cache = null;
        }

        if (server.VotedFor is not { } candidate || box.Ballots.Contains(new(server.Self, candidate))) return;
        box.Ballots.Add(new(server.Self, candidate));
        Term = Math.Max(Term, server.CurrentTerm);
        _cache = null;
    }

    /// <summary>The boxes of the latest terms, from the oldest down.</summary>
    /// <param name="isStuck">Rings the terms that nobody has won.</param>
    public StageView Draw(bool isStuck)
    {
        if (_cache?.IsStuck == isStuck) return _cache.Value.Picture;
        var firstTerm = Math.Max(1, Term - VisibleTerms + 1);

        // A phone hides one box: that of a term that has not begun, or else the oldest.
        var hiddenPlace = Term < VisibleTerms ? VisibleTerms - 1 : 0;
        var boxes = Enumerable.Range(0, VisibleTerms)
            .Select(place => DrawBox(firstTerm + place, isStuck) with { HidesOnPhone = place == hiddenPlace });
        var picture = StackView.Column(boxes);
        _cache = (isStuck, picture);
        return picture;
    }

    /// <summary>Notes the votes that a server no longer knows of after a restart.</summary>
    private void MarkForgottenVotes(RaftServer server)
    {
        // The server remembers nothing of later terms, nor of its current term if it has no vote.
        var firstForgottenTerm = server.VotedFor is null ? server.CurrentTerm : server.CurrentTerm + 1;
        for (var term = firstForgottenTerm; term <= Term; term++)
        {
            var box = BoxOf(term);
            box.ForgottenBallots.UnionWith(box.Ballots.Where(ballot => ballot.Voter == server.Self));
        }

        _cache = null;
    }

    private Box BoxOf(long term)
    {
        if (!_boxByTerm.ContainsKey(term)) _boxByTerm[term] = new();
        return _boxByTerm[term];
    }

    private PanelView DrawBox(long term, bool isStuck)
    {
        var box = BoxOf(term);
        var slots = StackView.Row(_servers.Select(voter => DrawSlot(term, voter))) with { Weight = 1 };
        var isUndecided = box.Ballots.Count > 0 && box.Winners.Count == 0;
        return new($"Term {term}", slots)
        {
            Weight = 1,
            Key = $"term {term}",
            Note = DescribeResult(term),
            Furniture = PanelShape.BallotBox,
            Hue = box.Winners is [var winner] ? HueOf(winner) : Hue.Gray,
            Finality = FinalityOf(box),
            IsRinged = box.Winners.Count > 1 || (isStuck && isUndecided),
        };
    }

    private string DescribeResult(long term)
    {
        var box = BoxOf(term);
        if (box.Winners is [var winner]) return $"{winner} has won, with {box.VotesFor(winner)} of 5 votes";
        var winnerNames = box.Winners.Select(server => server.Name);
        if (box.Winners.Count > 1) return $"{Words.List(winnerNames)} have both won";
        if (box.Ballots is []) return "not begun";
        return box.Ballots.Any(ballot => box.VotesFor(ballot.Candidate) >= ElectionStage.Majority)
            ? "not all votes have arrived"
            : "nobody has 3 of 5 votes";
    }

    /// <summary>A slot has room for one ballot. Further ones are squeezed in.</summary>
    private StackView DrawSlot(long term, NodeId voter)
    {
        var box = BoxOf(term);
        var ballots = box.Ballots.FindAll(ballot => ballot.Voter == voter);
        if (ballots is []) return StackView.Column(new TileView("") { Note = voter.Name, Hue = Hue.Gray, Weight = 1 });
        return StackView.Column(ballots.Select(DrawBallot));

        TileView DrawBallot(Ballot ballot) => new($"for {ballot.Candidate}", FinalityOf(box, ballot))
        {
            Key = $"{term} {voter} {ballot.Candidate}",
            From = voter.Name,
            Weight = 1,
            Note = ballots.Count > 2 ? null : $"by {voter}",
            IsSmall = ballots.Count > 2,
            Hue = HueOf(ballot.Candidate),
            IsRinged = voter == FindDoubleVoter(box) && box.Winners.Contains(ballot.Candidate),
        };
    }

    /// <summary>
    /// A server that has voted for two winners. We prefer one that is not a winner itself, because
    /// that is easier to see in the picture.
    /// </summary>
    private static NodeId? FindDoubleVoter(Box box)
    {
        var winningBallots = box.Ballots.Where(ballot => box.Winners.Contains(ballot.Candidate));
        var doubleVoters = winningBallots.CountBy(ballot => ballot.Voter)
            .Where(tally => tally.Value > 1)
            .Select(tally => tally.Key)
            .ToList();
        if (doubleVoters.Count == 0) return null;
        return doubleVoters.Except(box.Winners).FirstOrDefault(defaultValue: doubleVoters[0]);
    }

    /// <summary>
    /// A box's style. A term that has not begun borrows the style of lost things.
    /// </summary>
    private static Finality FinalityOf(Box box)
    {
        if (box.Ballots is []) return Finality.Lost;
        return box.Winners is [] ? Finality.Tentative : Finality.Final;
    }

    private static Finality FinalityOf(Box box, Ballot ballot)
    {
        if (box.ForgottenBallots.Contains(ballot)) return Finality.Lost;
        return box.Winners.Contains(ballot.Candidate) ? Finality.Final : Finality.Plain;
    }

    private readonly record struct Ballot(NodeId Voter, NodeId Candidate);

    private sealed class Box
    {
        public List<Ballot> Ballots { get; } = [];

        public HashSet<Ballot> ForgottenBallots { get; } = [];

        public List<NodeId> Winners { get; } = [];

        public int VotesFor(NodeId candidate) => Ballots.Count(ballot => ballot.Candidate == candidate);
    }
}
