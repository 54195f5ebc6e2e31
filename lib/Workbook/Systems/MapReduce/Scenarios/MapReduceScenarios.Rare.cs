using Workbook.Check;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>Situations that random faults on a small job rarely bring about.</summary>
public static partial class MapReduceScenarios
{
    /// <summary>
    /// w2 is slow, so w1 runs a backup of its reduce task. Both write their output at once (§3.3).
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun SlowReducer(Schedule schedule, MapReduceRules? rules = null)
    {
        var options = new ClusterOptions
        {
            Workers = 2,
            Slowness = [1, 2.4],
            Costs = new(Map: 0.1.Seconds(), Reduce: 0.1.Seconds(), Write: 1.Seconds()),
            Rules = rules ?? MapReduceRules.All,
        };
        return JudgeCounts(new(Count, DrawInputs(schedule.Seed), schedule, options));
    }

    /// <summary>
    /// A worker reports the last map task, and dies for good before the only reducer has fetched
    /// the output. No task is left for that worker, so only the pings can reveal its death (§3.3).
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun IdleDeath(Schedule schedule, MapReduceRules? rules = null)
    {
        var cluster = CreateOneReducerCluster(schedule, rules);
        var areMapsDone = cluster.Run.RunUntil(() => cluster.Coordinator.MapsDone == ThreeInputs.Count, Deadline);
        if (!areMapsDone) return JudgeCounts(cluster);

        var lastMap = cluster.Coordinator.Attempts.MaxBy(attempt => attempt.End)!;
        cluster.Crash(lastMap.Worker);
        return JudgeCounts(cluster);
    }

    /// <summary>
    /// Two workers restart when the reducer has all its input, so their maps need not run again.
    /// But then the reducer dies, too.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun SecondDeath(Schedule schedule, MapReduceRules? rules = null)
    {
        var cluster = CreateOneReducerCluster(schedule, rules);
        cluster.Run.RunUntil(() => FindReadyReducer() is not null, Deadline);
        if (FindReadyReducer() is not { } reducer) return JudgeCounts(cluster);

        foreach (var worker in cluster.Workers.Except([reducer])) cluster.Crash(worker).Restart(worker);
        cluster.RunFor(100.Milliseconds()).Crash(reducer);
        return JudgeCounts(cluster);

        NodeId? FindReadyReducer() => cluster.Coordinator.Attempts.FirstOrDefault(attempt => attempt.HasInput)?.Worker;
    }

    /// <summary>
    /// A worker reports a map task and restarts. The report arrives after the restart, when the
    /// output is gone.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun LateReport(Schedule schedule, MapReduceRules? rules = null)
    {
        var cluster = CreateOneReducerCluster(schedule, rules);
        var network = cluster.Run.Network;

        // Hold back only the first report.
        network.Hold(held => held.Message is MapFinished && network.Held.Count == 0);
        var isReportHeld = cluster.Run.RunUntil(() => network.Held.Count > 0, Deadline);
        if (!isReportHeld) return JudgeCounts(cluster);

        var report = network.Held[0];
        network.Hold(null); // Later messages pass freely.
        cluster.Crash(report.From).Restart(report.From).RunFor(100.Milliseconds());
        network.Release(report);
        return JudgeCounts(cluster);
    }

    /// <summary>
    /// Seventy splits lie on the workers' disks, and a reduce task takes longer than every timeout.
    /// Nothing fails, so no worker may be presumed dead.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun LongJob(Schedule schedule, MapReduceRules? rules = null)
    {
        var words = Enumerable.Range(0, 70).Select(line => OneLetterWords[line % OneLetterWords.Length]);
        var input = CreateFile("input", string.Join('\n', words) + "\n");
        var cluster = new MapReduceCluster(Count, [input], schedule, new()
        {
            SplitSize = 2, // One line: a letter and its line break.
            HasLocalSplits = true,
            Costs = new(Map: 0.1.Seconds(), Reduce: 25.Seconds(), Write: 0.1.Seconds()),
            Rules = rules ?? MapReduceRules.All,
        });
        return JudgeJob(cluster, () => FindWrongCount(cluster) ?? FindFalseDeath(), explain: _ => { });

        Violation? FindFalseDeath()
        {
            var lostAttempt = cluster.Coordinator.Attempts
                .FirstOrDefault(attempt => attempt.Outcome is AttemptOutcome.Lost or AttemptOutcome.OutputLost);
            if (lostAttempt is null) return null;
            var sentence = $"The coordinator gave up on {lostAttempt.Worker}, which never failed.";
            return new(MapReduceProperties.NoFalseDeaths, sentence);
        }
    }

    /// <summary>Every fetch from another worker takes longer than its first timeout.</summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun SlowLinks(Schedule schedule, MapReduceRules? rules = null)
    {
        var cluster = CreateOneReducerCluster(schedule, rules);
        foreach (var worker in cluster.Workers)
        {
            foreach (var other in cluster.Workers.Except([worker]))
                cluster.SlowOneWay(worker, other, 1.5.Seconds());
        }

        return JudgeCounts(cluster);
    }

    /// <summary>The map function throws. The job must fail, and not try forever.</summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun BadRecord(Schedule schedule, MapReduceRules? rules = null)
    {
        var job = Job.Map((Line line, Emit<string, int> emit) => emit("sum", int.Parse(line.Text, provider: null)))
            .Reduce((_, numbers) => numbers.Sum());
        var cluster = DrawCluster(job, [CreateFile("input", "one\n")], schedule, rules);
        return cluster.Play(_ => cluster.Run
            .Eventually(MapReduceProperties.Finishes, () => cluster.Coordinator.Failure is not null, Deadline)
            .RunToDeadlines());
    }

    private static MapReduceCluster CreateOneReducerCluster(Schedule schedule, MapReduceRules? rules) =>
        new(Count, ThreeInputs, schedule, new() { Reducers = 1, Rules = rules ?? MapReduceRules.All });
}
