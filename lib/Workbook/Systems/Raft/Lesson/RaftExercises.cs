using System.Globalization;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Checks the exercises of lectures 5 and 7. Each check says what is wrong, not just that something
/// is.
/// </summary>
public static class RaftExercises
{
    /// <summary>
    /// Lecture 5: choose the timing for five servers, where messages take 40 to 60 ms
    /// and one in ten is lost. No leader may be deposed during a minute without crashes, and after
    /// a crash there must be a new leader within 5 seconds. Each condition is checked with twenty
    /// seeds.
    /// </summary>
    public static ExerciseResult CheckTiming(RaftOptions options)
    {
        if (options.ElectionTimeoutMax < options.ElectionTimeoutMin)
            return ExerciseResult.NotYet("The longest election timeout is shorter than the shortest.");
        var network = new NetworkOptions { Delay = Delay.Uniform(40.Milliseconds(), 60.Milliseconds()), Loss = 0.1 };
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var cluster = new RaftCluster(servers: 5, seed, options: options, network: network, trace: TraceLimit.Off);
            if (!cluster.Run.RunUntil(() => cluster.Leader is not null, 20.Seconds()))
                return ReportNoLeader("at all", seed, seconds: 20);
            cluster.RunFor(1.Seconds());
            if (cluster.Leader is not { } leader) return ReportNoLeader("for long", seed, seconds: 1);
            var term = leader.CurrentTerm;
            cluster.RunFor(1.Minutes());
            var latestTerm = cluster.Up.Max(server => server.CurrentTerm);
            if (latestTerm != term)
                return ExerciseResult.NotYet(string.Create(CultureInfo.InvariantCulture,
                    $"Seed {seed}: nobody crashed, and in a minute the group went "
                    + $"from term {term} to term {latestTerm}. Followers time out too soon. "
                    + $"One lost or late heartbeat must not start an election."));

            cluster.Crash(cluster.Leader!);
            if (!cluster.Run.RunUntil(() => cluster.Leader is not null, 5.Seconds()))
                return ReportNoLeader("after the crash", seed, seconds: 5);
        }

        return ExerciseResult.Right(
            "Long enough to survive a lost heartbeat, short enough to notice a crash, "
                + "and random enough that one candidate wins before the next one starts.");
    }

    /// <summary>
    /// Lecture 5: given the logs of three servers (s1's first), which servers can be
    /// elected while all three are up?
    /// </summary>
    /// <param name="logs">The logs in the lecture's notation, such as <c>"3 3 5"</c>.</param>
    /// <param name="answer">Names, in any order: <c>"s2 s3"</c>.</param>
    public static ExerciseResult CheckWhoCanWin(IReadOnlyList<string> logs, string answer)
    {
        var term = logs.SelectMany(log => log.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Max(long.Parse);
        var namedServers = answer.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries)
            .Where(word => word != "and")
            .Order()
            .ToList();
        for (var number = 1; number <= logs.Count; number++)
        {
            NodeId server = $"s{number}";
            var cluster = RaftCluster.Scripted(logs, term).StartElection(server).RunFor(1.Seconds());
            var votes = cluster[server].Votes;
            var wins = votes.Count > logs.Count / 2;
            if (wins == namedServers.Contains(server.Name)) continue;

            var voters = string.Join(" and ", votes);
            var outcome = wins
                ? $"{server} can win: the votes of {voters} are enough."
                : $"{server} cannot win: only {voters} would vote for it.";
            return ExerciseResult.NotYet(
                $"{outcome} Compare last terms first, lengths only when they are equal (§5.4.1).");
        }

        return ExerciseResult.Right($"{string.Join(" and ", namedServers)}, and nobody else.");
    }

    /// <summary>
    /// Lecture 7: make the logs of a running group hold different terms at the same
    /// index, without switching off any rule.
    /// </summary>
    public static ExerciseResult CheckDiverged(RaftCluster cluster)
    {
        var logs = cluster.Up.Select(server => server.Log).ToList();
        for (var index = 1L; index <= logs.Max(log => log.LastIndex); index++)
        {
            var terms = logs.Where(log => log.Has(index)).Select(log => log[index].Term).Distinct().ToList();
            if (terms.Count > 1)
                return ExerciseResult.Right(
                    $"At index {index} the logs have terms {string.Join(" and ", terms.Order())}. One must go.");
        }

        return ExerciseResult.NotYet(
            "The logs still agree on the term at every index. One leader must take a command that reaches nobody. "
            + "Then another leader must take a command at the same index.");
    }

    private static ExerciseResult ReportNoLeader(string when, ulong seed, int seconds) =>
        ExerciseResult.NotYet(string.Create(CultureInfo.InvariantCulture,
            $"Seed {seed}: no leader {when} ({seconds} s). A candidate needs a round trip before a rival times out."));
}
