using System.Runtime.InteropServices;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The servers' fields as a replay shows them. A replay asks for them after every event, but most
/// events are heartbeats that change nothing. So a server is drawn only when its state is new.
/// </summary>
internal sealed class ServerViews(Func<LogEntry, ReplicatedService, LogCell> drawCell)
{
    private readonly LogViews _logs = new();
    private readonly Dictionary<NodeId, Drawing> _drawingByServer = [];

    /// <summary>All that the fields depend on, apart from the votes and the followers.</summary>
    private readonly record struct State(
        Role Role, long Term, NodeId? VotedFor, long CommitIndex, long LastApplied, LogState Log);

    /// <summary>A reboot makes a new log, and a truncation counts as a rewrite.</summary>
    private readonly record struct LogState(RaftLog Log, long FirstIndex, long LastIndex, int Rewrites);

    private sealed record Drawing(
        State State, (NodeId Id, long NextIndex, long MatchIndex)[] Followers, (string, ReplayView)[] Fields);

    /// <summary>The fields of a Raft server; none for any other process.</summary>
    public IEnumerable<(string Field, ReplayView View)> ListFields(Process process)
    {
        if (process is not Replica { Raft: RaftServer server, Service: var service }) return [];

        var log = new LogState(server.Log, server.Log.FirstIndex, server.Log.LastIndex, server.Log.Rewrites);
        var state = new State(
            server.Role, server.CurrentTerm, server.VotedFor, server.CommitIndex, server.LastApplied, log);
        ref var drawing = ref CollectionsMarshal.GetValueRefOrAddDefault(_drawingByServer, server.Self, out _);
        if (drawing?.State != state || server.Role == Role.Candidate || HaveMoved(server.Followers, drawing))
        {
            var followers = server.Followers.Select(PositionOf).ToArray();
            drawing = new(state, followers, [.. DrawFields(server, service)]);
        }

        return drawing.Fields;
    }

    private static (NodeId, long, long) PositionOf(Follower follower) =>
        (follower.Id, follower.NextIndex, follower.MatchIndex);

    private static bool HaveMoved(IReadOnlyList<Follower> followers, Drawing drawing)
    {
        if (followers.Count != drawing.Followers.Length) return true;
        for (var index = 0; index < followers.Count; index++)
        {
            if (PositionOf(followers[index]) != drawing.Followers[index]) return true;
        }

        return false;
    }

    private IEnumerable<(string Field, ReplayView View)> DrawFields(RaftServer server, ReplicatedService service)
    {
        int? roleHue = server.Role == Role.Follower ? null : (int)server.CurrentTerm;
        yield return ("role", ReplayView.Text(server.Role.ToString().ToLowerInvariant(), roleHue));
        yield return ("currentTerm", ReplayView.Text($"{server.CurrentTerm}", (int)server.CurrentTerm));
        yield return ("votedFor", server.VotedFor?.Name ?? "nobody");
        if (server.Role == Role.Candidate)
            yield return ("votes", ReplayView.List(server.Votes.Select(voter => voter.Name).Order()));
        yield return ("commitIndex", server.CommitIndex);
        yield return ("lastApplied", server.LastApplied);
        yield return ("log", _logs.DrawLog(server, entry => drawCell(entry, service)));
        if (server.Role != Role.Leader) yield break;
        yield return ("followers", ReplayView.Table(
            server.Followers.Select(follower => follower.Id.Name),
            ("nextIndex", server.Followers.Select(follower => follower.NextIndex)),
            ("matchIndex", server.Followers.Select(follower => follower.MatchIndex))));
    }
}
