using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The examples from the paper and from lectures 5 and 7. Their outcomes do not depend on a seed.
/// </summary>
public static class RaftStories
{
    /// <summary>
    /// The rules of Figure 2 alone, with timeouts so long that only the story starts elections.
    /// </summary>
    internal static readonly RaftOptions Scripted = new()
    {
        ElectionTimeoutMin = 100.Seconds(),
        ElectionTimeoutMax = 200.Seconds(),
        Rules = RaftRules.All with { DenyVotesWhileLeaderIsHeard = false, NoOpAtTermStart = false },
    };

    /// <summary>
    /// Every message takes the same time, so that counts do not depend on chance.
    /// </summary>
    internal static readonly NetworkOptions Even = new() { Delay = Delay.Constant(1.Milliseconds()) };

    /// <summary>The index that s1 and s5 compete for.</summary>
    private const long Contested = 2;

    /// <summary>Enough for an election or a repair, and shorter than a heartbeat.</summary>
    private static readonly TimeSpan Pause = 10.Milliseconds();

    /// <summary>The logs of Figure 7: the leader on top, then the followers a to f.</summary>
    public static IReadOnlyList<string> Figure7Logs { get; } =
    [
        "1 1 1 4 4 5 5 6 6 6", "1 1 1 4 4 5 5 6 6", "1 1 1 4", "1 1 1 4 4 5 5 6 6 6 6", "1 1 1 4 4 5 5 6 6 6 7 7",
        "1 1 1 4 4 4 4", "1 1 1 2 2 2 3 3 3 3 3",
    ];

    /// <summary>
    /// Figure 7 with the top server dead: one of the other six starts an election. Reports which
    /// servers vote for it; a candidate needs four of the seven votes (lecture 7).
    /// </summary>
    /// <param name="candidate">a to f.</param>
    /// <exception cref="ArgumentException">There is no such server in the figure.</exception>
    public static (bool IsElected, string Votes) Figure7(char candidate)
    {
        if (candidate is < 'a' or > 'f')
            throw new ArgumentException($"Figure 7 has no server {candidate}; ask for one of a to f.");
        var cluster = RaftCluster.WithLogs(Figure7Logs, options: Scripted, term: 7).Crash("s1");
        NodeId server = $"s{candidate - 'a' + 2}";
        cluster.Stand(server).RunFor(20.Milliseconds());
        return (cluster[server].Role == Role.Leader, string.Join(" ", cluster.Up
            .Where(other => other.VotedFor == server && other.CurrentTerm == 8)
            .Select(other => (char)('a' + (other.Self.Name[1] - '2')))));
    }

    /// <summary>
    /// Boots servers with these logs, starts an election, and gives the winner time to repair the
    /// other logs.
    /// </summary>
    /// <param name="logs">The logs in the lecture's notation, s1's first.</param>
    /// <param name="candidate">The server that starts the election.</param>
    /// <param name="term">The latest term that all have seen.</param>
    /// <param name="rules">The rules; Figure 2 alone when left out.</param>
    public static RaftCluster Elect(IReadOnlyList<string> logs, NodeId candidate, long term, RaftRules? rules = null) =>
        RaftCluster.WithLogs(logs, options: Scripted with { Rules = rules ?? Scripted.Rules }, term: term)
            .Stand(candidate)
            .RunFor(1.Seconds());

    /// <summary>
    /// Lecture 7's roll-back: S1 comes back with a different log, and S2 leads term 6. Counts the
    /// AppendEntries needed until S1's log matches S2's.
    /// </summary>
    /// <param name="follower">S1's log: <c>4 5 5</c>, <c>4 4 4</c> or <c>4</c> in the lecture's
    /// cases.</param>
    /// <param name="leader">S2's log, <c>4 6 6 6</c> in the lecture.</param>
    /// <param name="fast">Whether S1 says where its log diverges (§5.3).</param>
    public static int RollBack(string follower, string leader = "4 6 6 6", bool fast = true) =>
        SentToS1(follower, leader, fast).Count;

    /// <summary>Those AppendEntries, in the order of sending.</summary>
    internal static IReadOnlyList<AppendEntries> SentToS1(string follower, string leader, bool fast)
    {
        var rules = Scripted.Rules with { ConflictTermBackup = fast };
        var cluster = RaftCluster.WithLogs(
            [follower, leader, leader], options: Scripted with { Rules = rules }, network: Even, term: 6);
        cluster.Stand("s2").RunFor(2.Milliseconds());
        cluster.Run.RunUntil(() => cluster["s1"].Log.ToString() == cluster["s2"].Log.ToString(), 1.Seconds());
        var sent = cluster.Run.Trace.Records.Where(record => record.Kind == TraceKind.Sent && record.Peer == "s1");
        return [.. sent.Select(record => record.Message).OfType<AppendEntries>()];
    }

    /// <summary>Reports how many messages fast backup saves when eleven entries differ.</summary>
    internal static string CostOfGoingBack()
    {
        const string follower = "4 5 5 5 5 5 5 5 5 5 5 5", leader = "4 6 6 6 6 6 6 6 6 6 6 6";
        return $"{RollBack(follower, leader, fast: false)} AppendEntries instead of {RollBack(follower, leader)}, for eleven entries that differ.";
    }

    /// <summary>
    /// A follower is cut off while the others take snapshots. When the follower returns, it needs
    /// entries that the leader no longer has (§7).
    /// </summary>
    /// <param name="seed">Decides the run.</param>
    public static RaftCluster LaggingFollower(ulong seed = 1)
    {
        var cluster = new RaftCluster(3, seed, options: Scripted, service: _ => new CommandList(snapshotEvery: 10))
            .Stand("s1").RunUntilLeader().Start("c1").RunFor(10.Milliseconds());
        var lagging = cluster.Servers.First(server => server != cluster.Leader!.Self);
        cluster.Partition(lagging);
        for (var command = 2; command <= 35; command++) cluster.Start($"c{command}").RunFor(10.Milliseconds());
        cluster.FromNow(cluster.Leader!.Self, lagging).Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, AppendEntriesReply { Success: false } reply) =>
                $"{lagging} is back, but lacks entry {reply.PrevLogIndex} and refuses. "
                + $"It tells {record.Node} that it has the log only up to entry {reply.XLen}.",
            (TraceKind.Delivered, InstallSnapshot install) =>
                $"{lagging} gets a snapshot, because {record.Peer} has discarded its entries up to "
                + $"{install.LastIncludedIndex}.",
            (TraceKind.Delivered, AppendEntries { Entries.Count: > 0 }) => "The newer entries follow as usual.",
            _ => null,
        });
        return cluster.Heal().RunFor(0.1.Seconds());
    }

    // Figure 8 (§5.4.2): an entry that a majority holds can still be overwritten.

    /// <summary>Plays Figure 8 as a scenario, from (a) to one of its two endings.</summary>
    /// <param name="commitOnlyOwnTerm">Off: s1 commits its entry from term 2 as soon as three
    /// servers hold it.</param>
    /// <param name="ownEntryReachesMajority">Plays ending (e) instead of (d).</param>
    public static ScenarioRun Figure8(bool commitOnlyOwnTerm = true, bool ownEntryReachesMajority = false)
    {
        var cluster = BeforeFigure8(commitOnlyOwnTerm);
        var played = cluster.Play(_ => PlayFigure8(cluster, ownEntryReachesMajority));
        if (played.Violation is not null) return played;
        var result = cluster["s5"].Role == Role.Leader ? "elected" : "not elected";
        return played with { Met = [$"s5 is {result}; s2 has “{cluster["s2"].Log}”"] };
    }

    /// <summary>
    /// Figure 8 as the paper draws it: the logs of five servers at five moments, (a) to (e). The
    /// two endings come from two runs.
    /// </summary>
    /// <param name="commitOnlyOwnTerm">Off: s1 commits its entry from term 2 as soon as three
    /// servers hold it.</param>
    public static Story Figure8Logs(bool commitOnlyOwnTerm = true)
    {
        var cluster = BeforeFigure8(commitOnlyOwnTerm);
        cluster.StopsWhenBroken = false;
        var logs = PlayFigure8(cluster, ownEntryToo: false);
        var otherEnding = PlayFigure8(BeforeFigure8(commitOnlyOwnTerm), ownEntryToo: true)[^1];
        var isCommitted = logs[2][0].Committed >= Contested;
        var overwritten = logs[3].Zip(logs[2], (now, before) =>
            now with { Ringed = before[Contested] is { } old && old != now[Contested] ? [Contested] : [] });
        var (decision, harm) = isCommitted
            ? ("So s1 commits A and tells the client “done”.", "The committed command is gone.")
            : ("Still, s1 does not commit A, which is from an earlier term.", "No client was promised A.");
        return new(isCommitted ? "A is committed, and then overwritten" : "A is overwritten, but was never committed",
        [
            new("s1 leads term 2. It puts A at index 2, but reaches only s2.",
                new LogGrid("(a) Two copies of A", logs[0])),
            new("s1 crashes. s3 and s4 elect s5, which puts B at index 2 and reaches nobody.",
                new LogGrid("(b) A rival from term 3", logs[1])),
            new($"s5 crashes. s1 returns, wins term 4, copies A to s3 and adds C. Three of five have A. {decision}",
                new LogGrid("(c) A majority has A", logs[2]))
            {
                Otherwise = isCommitted ? "A correct s1 waits until a majority has C, an entry from its own term." : "",
            },
            new($"s1 crashes. s5 returns and wins, because its last term, 3, beats 2. It replaces A with B. {harm}",
                new LogGrid("(d) B overwrites A", overwritten) { Ring = "A was here" }),
            new("Instead of (d): C reaches a majority before s1 crashes. Now s2 and s3 refuse to vote for s5, "
                + "because 4 beats 3. C protects A, and both are committed.",
                new LogGrid("(e) The other ending", otherEnding)),
        ])
        {
            SmallPrint = cluster.Safety.Violation?.Property.SmallPrint ?? "",
        };
    }

    /// <summary>All five servers know that one entry from term 1 is committed.</summary>
    private static RaftCluster BeforeFigure8(bool commitOnlyOwnTerm) =>
        new RaftCluster(5, 1, Scripted.Rules with { CommitOnlyOwnTerm = commitOnlyOwnTerm }, Scripted, Even)
            .Stand("s2").RunFor(Pause).Start("").RunFor(9 * Pause).FromNow();

    /// <returns>The logs at (a), (b), (c) and the end.</returns>
    private static List<LogRow[]> PlayFigure8(RaftCluster cluster, bool ownEntryToo)
    {
        List<LogRow[]> moments = [];
        var disks = new Dictionary<string, LogRow>();
        cluster.Stand("s1").RunFor(Pause).Partition("s1", "s2").Start("A").RunFor(Pause);
        moments.Add(Logs());
        cluster.Crash("s1").Heal().Stand("s5").RunFor(Pause).Partition("s5").Start("B").RunFor(Pause);
        moments.Add(Logs());
        cluster.Crash("s5").Heal().Partition("s4");
        Return("s1").Partition("s1").Start("C").RunFor(Pause);
        moments.Add(Logs());
        if (ownEntryToo) cluster.Heal().Partition("s4").RunFor(10 * Pause);
        Logs();
        cluster.Crash("s1").Heal();
        Return("s5");
        return [.. moments, [.. Logs().Select(WithVote)]];

        LogRow WithVote(LogRow row) => row.IsDown || row.Name == "s5" ? row
            : row with { Note = cluster[row.Name].VotedFor?.Name == "s5" ? "votes for s5" : "refuses s5" };

        // The server has missed a term, so its first election only brings it up to date.
        RaftCluster Return(NodeId server) =>
            cluster.Restart(server).Stand(server).RunFor(Pause).Stand(server).RunFor(Pause);

        // The partitions only set up the figure, and are not part of it.
        static string Office(LogRow row) => row.LeaderTerm is { } term ? $"leader of term {term}" : "";

        // A server that is down still has the log that it was last seen with.
        LogRow[] Logs() =>
        [
            .. cluster.Run.Logs().Rows.Select(row => row.IsDown
                ? row with { Cells = disks[row.Name].Cells, Committed = disks[row.Name].Committed }
                : disks[row.Name] = row with { Ringed = [], Note = Office(row) }),
        ];
    }
}
