using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>Measures the repair of a follower's log, with and without fast backup (§5.3).</summary>
public static class FastBackup
{
    /// <summary>The AppendEntries that a new leader sends until a follower has its log.</summary>
    /// <param name="follower">The follower's log, as its terms: <c>4 5 5</c>.</param>
    /// <param name="leader">The leader's log: <c>4 6 6 6</c>.</param>
    /// <param name="fast">Whether the follower says where its log diverges.</param>
    public static IReadOnlyList<AppendEntries> ListRequests(string follower, string leader, bool fast)
    {
        var rules = RaftRules.All with { ConflictTermBackup = fast };
        var cluster = RaftCluster.Scripted([follower, leader, leader], term: 6, rules);
        cluster.StartElection("s2").RunFor(2.Milliseconds());
        cluster.Run.RunUntil(() => cluster["s1"].Log.ToString() == cluster["s2"].Log.ToString(), 1.Seconds());
        var sendRecords = cluster.Run.Trace.Records
            .Where(record => record.Kind == TraceKind.Sent && record.Peer == "s1");
        return [.. sendRecords.Select(record => record.Message).OfType<AppendEntries>()];
    }

    /// <summary>Reports how many messages fast backup saves when eleven entries differ.</summary>
    internal static string DescribeSavings()
    {
        const string follower = "4 5 5 5 5 5 5 5 5 5 5 5";
        const string leader = "4 6 6 6 6 6 6 6 6 6 6 6";
        var slowCount = ListRequests(follower, leader, fast: false).Count;
        var fastCount = ListRequests(follower, leader, fast: true).Count;
        return $"{slowCount} AppendEntries instead of {fastCount}, for eleven entries that differ.";
    }
}
