using System.Globalization;
using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Raft's pictures. One colour a term, in all of them.</summary>
public static class RaftPictures
{
    /// <summary>
    /// Who was what, when: a row for each server, a bar for each time as candidate or leader.
    /// </summary>
    public static Figure Roles(this RaftCluster cluster)
    {
        var bars = new List<GanttBar>();
        var since = new Dictionary<NodeId, (TimeSpan From, string State)>();
        foreach (var record in cluster.Run.Trace.Records)
        {
            var isCrash = record is { Kind: TraceKind.Fault, Text: "crash" };
            if (record.Kind != TraceKind.State && !isCrash) continue;
            End(record.Node, record.Time.SinceStart);
            if (!isCrash) since[record.Node] = (record.Time.SinceStart, record.Text!);
        }

        foreach (var server in cluster.Servers) End(server, cluster.Run.Now.SinceStart);
        return new Figure("Roles")
            .Gantt(bars, cluster.Servers.Select(server => server.Name))
            .XAxis("time", "s")
            .Height(110 + 34 * cluster.Servers.Count);

        void End(NodeId server, TimeSpan now)
        {
            if (!since.Remove(server, out var old) || old.State.StartsWith("follower", StringComparison.Ordinal))
                return;
            bars.Add(new GanttBar(server.Name, old.From, now, old.State.Split(' ')[0], old.State));
        }
    }

    /// <summary>Records a run for stepping through.</summary>
    /// <param name="run">The run.</param>
    /// <param name="more">What else is shown of a process: of servers that are not the library's
    /// own, of services and clients; nothing when left out.</param>
    internal static ReplayRecorder Record(
        Simulation run, Func<Process, IEnumerable<(string Field, ReplayView View)>>? more = null)
    {
        // Each step shows whole logs again, of which nearly all was there before.
        var cells = new Dictionary<LogEntry, LogCell>(ReferenceEqualityComparer.Instance);
        return new ReplayRecorder(
            run, process => more is null ? Fields(process, cells) : [.. Fields(process, cells), .. more(process)])
            .Landmark("election", "role", "candidate")
            .Landmark("leader", "role", "leader")
            .Landmark("commit", "commitIndex");
    }

    /// <summary>Shows Figure 3's properties in a replay.</summary>
    internal static ReplayRecorder Watch(this ReplayRecorder recorder, RaftSafety safety)
    {
        foreach (var property in RaftSafety.Properties)
            recorder.Property(property, () => safety.Violation?.Property != property);
        return recorder;
    }

    /// <summary>What a replay shows of a server.</summary>
    private static IEnumerable<(string Field, ReplayView View)> Fields(
        Process process, Dictionary<LogEntry, LogCell> cells)
    {
        if (process is not Replica { Raft: RaftServer server, Service: var service }) yield break;
        yield return ("role", ReplayView.Text(
            server.Role.ToString().ToLowerInvariant(), server.Role == Role.Follower ? null : (int)server.CurrentTerm));
        yield return ("currentTerm", ReplayView.Text($"{server.CurrentTerm}", (int)server.CurrentTerm));
        yield return ("votedFor", server.VotedFor?.Name ?? "nobody");
        if (server.Role == Role.Candidate)
            yield return ("votes", ReplayView.List(server.Votes.Select(voter => voter.Name).Order()));
        yield return ("commitIndex", server.CommitIndex);
        yield return ("lastApplied", server.LastApplied);
        yield return (
            "log", ReplayView.Log(server.Log.Entries.Select(Known), server.CommitIndex, server.Log.FirstIndex));
        if (server.Role != Role.Leader) yield break;
        yield return ("followers", ReplayView.Table(
            server.Followers.Select(follower => follower.Id.Name),
            ("nextIndex", server.Followers.Select(follower => follower.NextIndex)),
            ("matchIndex", server.Followers.Select(follower => follower.MatchIndex))));

        LogCell Known(LogEntry entry) =>
            cells.TryGetValue(entry, out var cell) ? cell : cells[entry] = Cell(entry, service);
    }

    private static LogCell Cell(LogEntry entry, ReplicatedService service) =>
        new(entry.Term, entry.Kind == EntryKind.Command ? service.Label(entry.Command) : entry.Command);

    /// <summary>How Raft's messages and states are drawn; a system on Raft adds its own.</summary>
    internal static TraceView View { get; } = new()
    {
        Title = "A Raft group",
        Shows = IsWorthDrawing,
        Label = LabelOf,
        Narrates = record => record.Message is null ? NarrateChange(record) : NarrateMessage(record),
        ColourBy = TermOf,
        State = StateOf,
        Lifelines = ["log"],
        // What a follower's term is, its line says by colour.
        Mark = text => text.StartsWith("follower", StringComparison.Ordinal) ? null
            : text == "election timeout" ? "timed out"
            : text.Split(" of term ")[0],
    };

    private static string LabelOf(Message message) => message switch
    {
        RequestVote request => $"{(request.IsPreVote ? "pre-vote" : "vote")}? term {request.Term}",
        RequestVoteReply reply => reply.VoteGranted ? "yes" : "no",
        AppendEntries { Entries.Count: 0 } => "heartbeat",
        AppendEntries { Entries.Count: 1 } append => $"entry {append.PrevLogIndex + 1}",
        AppendEntries append => $"entries {append.PrevLogIndex + 1} to {append.PrevLogIndex + append.Entries.Count}",
        AppendEntriesReply reply => reply.Success ? $"has {reply.MatchIndex}" : $"refuses {reply.PrevLogIndex}",
        InstallSnapshot install => $"snapshot to {install.LastIncludedIndex}",
        InstallSnapshotReply reply => $"has {reply.LastIncludedIndex}",
        _ => message.GetType().Name,
    };

    private static string? NarrateMessage(TraceRecord sent) => sent.Message switch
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

    private static string? NarrateChange(TraceRecord record) => record.Text?.Split(' ') switch
    {
        ["leader", "of", "term", var term] => $"{record.Node} wins term {term}",
        ["candidate", "of", "term", var term] => $"{record.Node} starts term {term} and votes for itself",
        ["election", "timeout"] => $"{record.Node} hears no leader and times out",
        ["snapshot", "up", "to", var index] => $"{record.Node} takes a snapshot up to entry {index}",
        ["installed", "snapshot", .., var index] => $"{record.Node} installs the snapshot up to entry {index}",
        _ => null,
    };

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

    /// <summary><c>leader of term 3</c> colours the line by its term.</summary>
    private static (string Label, int Hue)? StateOf(string state) =>
        state.LastIndexOf(" of term ", StringComparison.Ordinal) is > 0 and var at
        && int.TryParse(state.AsSpan(at + 9), CultureInfo.InvariantCulture, out var term)
            ? ($"term {term}", term)
            : null;

    /// <summary>
    /// The servers' logs under each other, an entry a tile with its term and command. Ringed is
    /// where a log is not as that of the leader of the latest term; or, with the logs of
    /// <paramref name="before"/>, what has changed since.
    /// </summary>
    /// <param name="run">A run with Raft servers in it: <c>cluster.Run.Logs()</c>.</param>
    /// <param name="before">The same servers' logs at an earlier time, drawn above.</param>
    public static LogGrid Logs(this Simulation run, LogGrid? before = null)
    {
        var replicas = run.Nodes.Select(node => (node.Id.Name, Replica: node.Process as Replica));
        var servers = replicas.Select(one => (one.Name, Raft: one.Replica?.Raft as RaftServer, one.Replica?.Service))
            .ToList();
        var leader = servers.Select(server => server.Raft)
            .Where(raft => raft?.Role == Role.Leader)
            .MaxBy(raft => raft!.CurrentTerm);
        var rows = servers.Select(server => server.Raft is { } raft
            ? new LogRow(
                server.Name, [.. raft.Log.Entries.Select(entry => Cell(entry, server.Service!))], raft.Log.FirstIndex)
            {
                Committed = raft.CommitIndex,
                Snapshot = raft.Log.SnapshotIndex,
                Note = raft.Role == Role.Leader ? $"leader of term {raft.CurrentTerm}" : "",
            }
            : new LogRow(server.Name, []) { IsDown = true }).ToList();
        if (before is not null) return new LogGrid("Logs", rows).After(before);
        var model = rows.Find(row => row.Name == leader?.Self.Name);
        return new LogGrid("Logs", rows.Select(row => model is null || row.IsDown ? row : row.ComparedTo(model)));
    }

    /// <summary>
    /// Lecture 7's roll-back: s1 has another log than s2, which leads term 6. There is an arrow for
    /// each AppendEntries until the two logs are the same: it stands under the entry that s1 must
    /// have for it, and is numbered in the order of sending.
    /// </summary>
    /// <param name="follower">S1's log, as its terms: <c>4 5 5</c>, <c>4 4 4</c> or <c>4</c> in the
    /// lecture.</param>
    /// <param name="leader">S2's log.</param>
    public static LogGrid GoingBack(string follower, string leader = "4 6 6 6")
    {
        var model = LogRow.Of("s2", leader) with { Note = "leader of term 6" };
        var other = LogRow.Of("s1", follower).ComparedTo(model);
        return new LogGrid("Which entries does the leader ask for?", model,
            other with { Heading = "one entry at a time", Marks = Asked(fast: false) },
            other with { Heading = "s1 says where that term begins", Marks = Asked(fast: true) });

        IReadOnlyList<(long, string)> Asked(bool fast) =>
            [.. RaftStories.SentToS1(follower, leader, fast)
                .Select((append, at) => (append.PrevLogIndex, $"{at + 1}"))
                .Where(mark => mark.Item1 > 0)];
    }

    /// <summary>
    /// Who is who: a client asks the service, Raft puts the command into all logs, and each Raft
    /// hands it up to its own service.
    /// </summary>
    public static TreeDiagram Parts() => new("A command on its way through three servers",
    [
        new("client", 0, 0.5) { Label = "client", Detail = "put x=1" },
        new("service 1", 1, 0.5) { Label = "service", Detail = "on s1", From = ["client"] },
        new("raft 1", 2, 0.5) { Label = "Raft", Detail = "leader, log", Look = TreeLook.Filled, From = ["service 1"] },
        new("raft 2", 3, 0) { Label = "Raft", Detail = "on s2, log", Look = TreeLook.Filled, From = ["raft 1"] },
        new("raft 3", 3, 1) { Label = "Raft", Detail = "on s3, log", Look = TreeLook.Filled, From = ["raft 1"] },
        new("service 2", 4, 0) { Label = "service", Detail = "x is 1", From = ["raft 2"] },
        new("service 3", 4, 1) { Label = "service", Detail = "x is 1", From = ["raft 3"] },
    ])
    {
        Legend =
        [
            (TreeLook.Filled, "Raft: sees to it that all logs become the same"),
            (TreeLook.Usual, "what stands above it, and who asks"),
        ],
    };
}
