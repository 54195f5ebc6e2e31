using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Draws a run's messages, logs and replay. A term has the same color in all of them.
/// </summary>
public static class RaftDiagrams
{
    /// <summary>Records a run for stepping through.</summary>
    /// <param name="extraFields">
    /// Returns more fields to show for a process, such as a service, a client or a reader's own
    /// server; none when left out.
    /// </param>
    /// <param name="labelCommand">Replaces the services' own labels of their commands.</param>
    internal static ReplayRecorder CreateRecorder(
        Simulation run,
        Func<Process, IEnumerable<(string Field, ReplayView View)>>? extraFields = null,
        Func<string, ReplicatedService, string>? labelCommand = null)
    {
        var servers = new ServerViews((entry, service) => DrawCell(entry, service, labelCommand));

        // A landmark is a moment that the reader can jump to. It has a name, the field that
        // changes, and optionally the value that the field gets.
        return new ReplayRecorder(run, ListAllFields)
            .Landmark("election", "role", "candidate")
            .Landmark("leader", "role", "leader")
            .Landmark("commit", "commitIndex");

        IEnumerable<(string Field, ReplayView View)> ListAllFields(Process process) =>
            servers.ListFields(process).Concat(extraFields?.Invoke(process) ?? []);
    }

    /// <summary>Shows Figure 3's properties in a replay.</summary>
    internal static ReplayRecorder WatchProperties(this ReplayRecorder recorder, RaftSafety safety)
    {
        foreach (var property in RaftSafety.Properties)
            recorder.Property(property, () => safety.Violation?.Property.Name != property);
        return recorder;
    }

    private static LogRow DrawRow(Simulation run, Node node)
    {
        if (node.Process is not Replica { Raft: RaftServer server, Service: var service })
            return new(node.Id.Name, []) { IsDown = true };

        var cells = server.Log.Entries.Select(entry => DrawCell(entry, service));
        return new(node.Id.Name, [.. cells], server.Log.FirstIndex)
        {
            Committed = server.CommitIndex,
            Snapshot = server.Log.SnapshotIndex,
            Note = DescribeStatus(run, server),
        };
    }

    private static LogCell DrawCell(
        LogEntry entry, ReplicatedService service, Func<string, ReplicatedService, string>? labelCommand = null) =>
        new(entry.Term, entry.Kind switch
        {
            EntryKind.Command => labelCommand?.Invoke(entry.Command, service) ?? service.Label(entry.Command),
            EntryKind.Configuration => $"group {entry.Command}",
            _ => entry.Command,
        });

    /// <summary>
    /// The labels and colors of Raft's messages and states. A system on Raft adds its own.
    /// </summary>
    internal static TraceView View { get; } = new()
    {
        Title = "A Raft group",
        Shows = IsWorthDrawing,
        Label = LabelOf,
        Describes = record => record.Message is null ? DescribeChange(record) : DescribeMessage(record),
        ColorBy = TermOf,
        State = record => record.Event is RoleChange(var term) ? ($"term {term}", (int)term) : null,
        // A server's log is drawn beside its line whenever it changes.
        LaneFields = ["log"],
        Mark = MarkOf,
    };

    private static string? MarkOf(TraceRecord record) => record.Event switch
    {
        // A follower needs no mark, because the color of its line shows its term.
        FollowerOfTerm => null,
        CandidateOfTerm => "candidate",
        LeaderOfTerm => "leader",
        ElectionTimedOut => "timed out",
        _ => record.Text,
    };

    private static string LabelOf(Message message) => message switch
    {
        RequestVote { IsPreVote: true } request => $"pre-vote? term {request.Term}",
        RequestVote request => $"vote? term {request.Term}",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntries { Entries.Count: 0 } => "heartbeat",
        AppendEntries { Entries.Count: 1 } append => $"entry {append.PrevLogIndex + 1}",
        AppendEntries append => $"entries {append.PrevLogIndex + 1} to {append.PrevLogIndex + append.Entries.Count}",
        AppendEntriesReply reply => reply.Success ? $"has {reply.MatchIndex}" : $"refuses {reply.PrevLogIndex}",
        InstallSnapshot install => $"snapshot to {install.LastIncludedIndex}",
        InstallSnapshotReply reply => $"has {reply.LastIncludedIndex}",
        _ => message.GetType().Name,
    };

    private static string? DescribeMessage(TraceRecord sent) => sent.Message switch
    {
        RequestVote request => $"{sent.Node} asks {sent.Peer} for its vote in term {request.Term}",
        RequestVoteReply { VoteGranted: true } reply => $"{sent.Node} votes for {sent.Peer} in term {reply.Term}",
        RequestVoteReply => $"{sent.Node} refuses to vote for {sent.Peer}",
        AppendEntries { Entries.Count: 0 } => $"{sent.Node} sends a heartbeat to {sent.Peer}",
        AppendEntries append => $"{sent.Node} sends {LabelOf(append)} to {sent.Peer}",
        AppendEntriesReply { Success: true } reply =>
            $"{sent.Node} tells {sent.Peer} that it has the log up to entry {reply.MatchIndex}",
        AppendEntriesReply => $"{sent.Node} refuses {sent.Peer}'s AppendEntries",
        InstallSnapshot install => $"{sent.Node} sends {sent.Peer} a snapshot up to entry {install.LastIncludedIndex}",
        InstallSnapshotReply => $"{sent.Node} answers {sent.Peer}'s snapshot",
        _ => null,
    };

    private static string? DescribeChange(TraceRecord record) => record.Event switch
    {
        LeaderOfTerm(var term) => $"{record.Node} wins term {term}",
        CandidateOfTerm(var term) => $"{record.Node} starts term {term} and votes for itself",
        ElectionTimedOut => $"{record.Node} hears no leader and times out",
        SnapshotTaken(var index) => $"{record.Node} takes a snapshot up to entry {index}",
        SnapshotInstalled(var index) => $"{record.Node} installs the snapshot up to entry {index}",
        _ => null,
    };

    /// <summary>Everything is drawn except heartbeats and their successful replies.</summary>
    private static bool IsWorthDrawing(Message message) => message switch
    {
        AppendEntries append => append.Entries.Count > 0,
        AppendEntriesReply reply => !reply.Success || reply.MatchIndex > reply.PrevLogIndex,
        _ => true,
    };

    private static long? TermOf(Message message) => message switch
    {
        RequestVote request => request.Term,
        RequestVoteReply reply => reply.Term,
        AppendEntries append => append.Term,
        AppendEntriesReply reply => reply.Term,
        InstallSnapshot install => install.Term,
        InstallSnapshotReply reply => reply.Term,
        TimeoutNow now => now.Term,
        _ => null,
    };

    /// <summary>
    /// Draws all logs, one tile per entry. A ring marks where a log differs from the latest
    /// leader's.
    /// </summary>
    /// <param name="run">A run with Raft servers in it: <c>cluster.Run.Logs()</c>.</param>
    public static LogGrid Logs(this Simulation run)
    {
        var leader = run.Nodes.Select(node => (node.Process as Replica)?.Raft)
            .OfType<RaftServer>()
            .Where(server => server.Role == Role.Leader)
            .MaxBy(server => server.CurrentTerm);
        var rows = run.Nodes.Select(node => DrawRow(run, node)).ToList();
        var leaderRow = rows.Find(row => row.Name == leader?.Self.Name);
        if (leaderRow is null) return new LogGrid("The logs, while nobody leads", rows);

        rows = rows.ConvertAll(row => row.IsDown ? row : row.ComparedTo(leaderRow));

        // A log that lacks only what the leader's snapshot holds has no ring.
        var title = rows.Count(row => !row.IsDown && (row.RingedIndexes.Count > 0 || row.Last != leaderRow.Last)) switch
        {
            0 => "Each running server has the leader's log",
            1 => "One log differs from the leader's",
            var count => $"{count} logs differ from the leader's",
        };
        return new LogGrid(title, rows);
    }

    private static string DescribeStatus(Simulation run, RaftServer server)
    {
        var reachableCount = run.Nodes.Count(
            other => other.Id == server.Self || run.Network.Connects(server.Self, other.Id));
        var isCutOff = 2 * reachableCount <= run.Nodes.Count;
        if (server.Role != Role.Leader) return isCutOff ? "cut off" : "";
        return isCutOff ? $"leads term {server.CurrentTerm}, cut off" : $"leads term {server.CurrentTerm}";
    }
}
