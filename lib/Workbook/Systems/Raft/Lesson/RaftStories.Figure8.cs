using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

// Figure 8 (§5.4.2): an entry that a majority holds can still be overwritten.
public static partial class RaftStories
{
    /// <summary>The index that s1 and s5 compete for.</summary>
    private const long Contested = 2;

    /// <summary>Enough for an election or a repair, and shorter than a heartbeat.</summary>
    private static readonly TimeSpan Pause = 10.Milliseconds();

    /// <summary>Plays Figure 8 as a scene, from (a) to one of its two endings.</summary>
    /// <param name="commitOnlyOwnTerm">Off: s1 commits its entry from term 2 as soon as three
    /// servers hold it.</param>
    /// <param name="ownEntryReachesMajority">Plays ending (e) instead of (d).</param>
    public static SceneRun Figure8(bool commitOnlyOwnTerm = true, bool ownEntryReachesMajority = false)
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
            SmallPrint = cluster.Safety.Violation?.Guarantee.SmallPrint ?? "",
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

        // The partitions only stage the figure, and are not part of it.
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
