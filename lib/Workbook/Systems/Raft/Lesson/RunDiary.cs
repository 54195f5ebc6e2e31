using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>The events of a run that matter, each in a few words.</summary>
internal sealed class RunDiary
{
    private readonly RaftCluster _cluster;
    private readonly Dictionary<NodeId, Memory> _memories;
    private readonly List<Line> _lines = [];

    /// <summary>Follows a cluster from now on.</summary>
    public RunDiary(RaftCluster cluster)
    {
        _cluster = cluster;
        _memories = cluster.Up.ToDictionary(server => server.Self, CaptureMemory);
        cluster.Run.AfterEach += RecordChanges;
    }

    /// <summary>One event on a server, with words for a wide place and for a narrow one.</summary>
    public sealed record Line(NodeId Server, string Text, string ShortText, Hue Hue, Finality Finality = Finality.Plain)
    {
        /// <summary>
        /// The line's subject: a term, a log index or a server's log. Two lines can contradict each
        /// other only if they have the same topic.
        /// </summary>
        public string? Topic { get; init; }

        /// <summary>Whether a reboot has lost a vote or an entry.</summary>
        public bool IsLoss { get; init; }
    }

    /// <summary>A server's state. After a crash, <paramref name="Process"/> is null.</summary>
    public sealed record Memory(
        RaftServer? Process, Role Role, long Term, NodeId? Vote, LogEntry? LastEntry, long LastApplied);

    public IReadOnlyList<Line> Lines => _lines;

    public Memory this[NodeId server] => _memories[server];

    /// <summary>A server's color, which the votes for it share: 0 for s1, 1 for s2…</summary>
    public static Hue HueOf(NodeId server) => server.Name[^1] - '1';

    /// <summary>
    /// The servers have the hues 0 to 2, so the entries' terms cycle through 3 to 5.
    /// </summary>
    public static Hue HueOf(LogEntry entry) => 3 + (int)((entry.Term - 1) % 3);

    private static Memory CaptureMemory(RaftServer server)
    {
        var lastEntry = server.Log.Entries is [.., var entry] ? entry : null;
        return new(server, server.Role, server.CurrentTerm, server.VotedFor, lastEntry, server.LastApplied);
    }

    private void RecordChanges()
    {
        foreach (var name in _cluster.Servers)
        {
            var before = _memories[name];
            var now = _cluster.Run[name].IsUp ? CaptureMemory(_cluster[name]) : before with { Process = null };
            _memories[name] = now;
            if (now == before) continue;

            if (now.Process is null) _lines.Add(new(name, "down", "✕", Hue.Gray, Finality.Final));
            else if (now.Process != before.Process) _lines.Add(DescribeBoot(name, before, now));
            else _lines.Add(DescribeChange(now.Process, before, now));
        }
    }

    private static Line DescribeBoot(NodeId name, Memory before, Memory now)
    {
        if (before.LastEntry is { } entry && now.LastEntry != entry)
            return new(name, $"lacks {entry.Command}", "?", Hue.Gray) { Topic = $"log of {name}", IsLoss = true };
        return now.Vote is { } vote
            ? new(name, $"has voted for {vote}", $"for {vote}", HueOf(vote))
            : new(name, "no vote", "up", Hue.Gray) { IsLoss = before.Vote is not null };
    }

    private static Line DescribeChange(RaftServer server, Memory before, Memory now)
    {
        var name = server.Self;
        var term = $"term {now.Term}";
        if (now.LastApplied > before.LastApplied)
        {
            var entry = server.Log[now.LastApplied];
            return new(name, $"executes {entry.Command}", entry.Command, HueOf(entry), Finality.Final)
            {
                Topic = $"{now.LastApplied}",
            };
        }

        if (now.LastEntry is { } last && last != before.LastEntry)
            return new(name, $"stores {last.Command}", last.Command, HueOf(last)) { Topic = $"log of {name}" };
        return now switch
        {
            { Role: Role.Leader } => new(name, $"leads {term}", "leads", HueOf(name), Finality.Final) { Topic = term },
            { Role: Role.Candidate } => new(name, "asks for votes", "asks", HueOf(name), Finality.Tentative),
            { Vote: { } vote } when vote != name => new(name, $"votes for {vote}", $"for {vote}", HueOf(vote)),
            _ => new(name, "follows", "–", Hue.Gray),
        };
    }
}
