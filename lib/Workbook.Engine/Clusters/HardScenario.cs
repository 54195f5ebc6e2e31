using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// The hard scenario, which is the same for every system. Clients work while a <see cref="Swarm"/>
/// of faults hits the cluster. Then all faults are healed, and every request must get its answer.
/// The system's own checker judges what the clients saw.
/// </summary>
/// <remarks>
/// Before the last healing, a quorum must answer by itself, while the machines that the cluster
/// says it tolerates (<see cref="Tolerance"/>) stay faulty. Two seeds in three have this step. The
/// others leave it out, because new faults can shake a stuck system loose. The course's systems get
/// it only under a harsh schedule (<see cref="Schedule.IsHarsh"/>), because a plain seed names one
/// fixed run of theirs.
/// </remarks>
/// <example><code>
/// var swarm = new Swarm(Request: 4.Milliseconds(), Timeout: 50.Milliseconds());
/// Explore.Seeds(1000, seed => HardScenario.Play(new ChainCluster(seed: seed), swarm))
/// </code></example>
public static class HardScenario
{
    /// <summary>
    /// The situation of a run whose faults were more than the design tolerates. Such a run must
    /// still be safe, but it need not answer. <see cref="Exploration.SometimesReached"/> counts
    /// these runs.
    /// </summary>
    public const string Unrecoverable = "the system is dead for good";

    /// <summary>The situation of a run in which a bare quorum has served its clients.</summary>
    public const string QuorumServes = "a quorum serves by itself";

    private const double QuorumChance = 2.0 / 3;

    /// <summary>Plays the scenario on a cluster that has booted.</summary>
    /// <param name="cluster">The cluster. Its clients do its run's operations.</param>
    /// <param name="swarm">The system's time scales, and the faults that it allows for.</param>
    /// <exception cref="ArgumentException">The swarm does not fit the cluster.</exception>
    public static ScenarioRun Play(ICluster cluster, Swarm swarm)
    {
        var run = cluster.Run.Plan(swarm.Draw(cluster.Run));
        var isAnswered = false;
        run.SometimesInTheEnd("a request is answered before the faults end", () => isAnswered);
        if (run.FaultsEnd > run.Now) run.At(run.FaultsEnd.SinceStart, CheckForAnswers);
        var testsQuorum = (run.Schedule.IsHarsh || !CodePlace.IsLibraryCode(cluster.GetType()))
            && run.Random.Fork("ending").Chance(QuorumChance);
        return RequireVerdict(RunRecovery(cluster, testsQuorum ? swarm : null));

        void CheckForAnswers() => isAnswered = run.Requests.Any(request => request.Answer is not null);
    }

    /// <summary>
    /// Waits for the planned faults, heals them all, and judges the run. A missing answer is
    /// excused only if the cluster's state shows that it is dead.
    /// </summary>
    internal static ScenarioRun End(ICluster cluster) => RequireVerdict(RunRecovery(cluster, quorumSwarm: null));

    /// <summary>A run without a verdict must not count as a correct one.</summary>
    private static ScenarioRun RequireVerdict(ScenarioRun result)
    {
        var outcome = result.Outcome.RequireVerdict();
        return result with { Outcome = outcome, Property = result.Property ?? outcome.Violation?.Property.Name };
    }

    /// <param name="quorumSwarm">The time scales for the quorum's step; null leaves it out.</param>
    private static ScenarioRun RunRecovery(ICluster cluster, Swarm? quorumSwarm)
    {
        // If the cluster calls itself unrecoverable when the faults end, it must stay so.
        string? causeOfDeath = null;
        var result = cluster.RunToCompletion(run =>
        {
            if (run.FaultsEnd > run.Now) run.RunFor(run.FaultsEnd - run.Now);
            causeOfDeath = cluster.UnrecoverableReason;
            if (causeOfDeath is null && quorumSwarm is not null) cluster.ServeWithQuorum(quorumSwarm);
        });

        if (cluster.UnrecoverableReason is null)
        {
            if (causeOfDeath is null || result.HasFinding) return result;
            var message = $"The cluster said “{causeOfDeath}”, and then it recovered.";
            return result.WithViolation(new("a dead system stays dead", message) { IsInconclusive = true });
        }

        // A dead system need not answer, so only its safety is judged.
        if (result.Violation is { } violation && (violation.IsLiveness || violation.Property == Property.Answered))
            result = cluster.Verdict();
        return result with { SometimesReached = [.. result.SometimesReached, Unrecoverable] };
    }
}
