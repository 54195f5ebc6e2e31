using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>Random runs of PBFT.</summary>
public static class PbftScenarios
{
    /// <summary>
    /// The <see cref="HardScenario"/>, with f replicas that lie at random. Honest replicas crash
    /// and restart as well. The seed picks f, the liars and the timeouts.
    /// </summary>
    /// <param name="schedule">The seed, or a whole schedule.</param>
    /// <param name="rules">The rules; all by default.</param>
    public static ScenarioRun Hard(Schedule schedule, PbftRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");

        // Ten runs out of twelve have the smallest group, of four replicas.
        var replicas = random.Next(12) switch
        {
            0 => 7,
            1 => 5,
            _ => 4,
        };
        var f = (replicas - 1) / 3;

        var timeout = random.Pick([15, 30, 60]).Milliseconds();
        var options = new PbftOptions
        {
            // A timeout that is far too short makes every request pass through several views.
            // With seven replicas, such a run would take minutes.
            ViewTimeout = random.Chance(0.1) && f == 1 ? 1.Milliseconds() : timeout,
            RetryAfter = timeout * random.Pick([0.5, 1]),
            StatusEvery = timeout * random.Pick([1, 3]),
            CheckpointEvery = random.Pick([1, 2, 4, 4]),
        };

        // The first primary has the best chances to do harm.
        var firstLiar = random.Chance(0.5) ? 0 : random.Next(replicas);
        NodeId[] liars = [.. Enumerable.Range(firstLiar, f).Select(number => (NodeId)$"r{number % replicas}")];
        var pbft = new PbftCluster(f, clients: 3, schedule, rules, options, liars: liars, replicas: replicas);

        string[] keys = random.Fork("keys").Chance(0.3) ? ["x", "y"] : ["x"];
        pbft.Run.Operations = [.. keys.SelectMany(key => pbft.ListOperationsOn(key))];
        pbft.Run
            .SometimesInTheEnd("a new view proposes a request again", () => pbft.Monitor.HasSeenCarryOver)
            .SometimesInTheEnd("a replica fetches a state", () => pbft.Monitor.HasSeenStateTransfer);
        if (random.Chance(0.5)) LoseVotes(pbft.Run, random.Pick([0.2, 0.35, 0.5]), random.Fork("votes"));
        return HardScenario.Play(pbft, new Swarm(Request: 5.Milliseconds(), timeout) { ClockDrift = 0.1 });
    }

    /// <summary>
    /// Lets the network help the liars until the faults end: some replicas get no vote at all of a
    /// phase. Views then change while only a few replicas are prepared, or only one has executed.
    /// </summary>
    private static void LoseVotes(Simulation run, double lossRate, Rng random) => run.Network.Hold(held =>
    {
        var areFaultsOn = run.Now < run.FaultsEnd;
        if (!areFaultsOn || VoteIn(held.Message) is not { } vote) return false;

        // All votes of one phase for one receiver get the same generator, and so the same fate.
        var phaseRandom = random.Fork($"{held.To} {vote.GetType().Name}").Fork(vote.View).Fork(vote.Number);
        return phaseRandom.Chance(lossRate);
    });

    private static Vote? VoteIn(Message message) => message switch
    {
        Vote vote => vote,
        CommitCertificate certificate => certificate.Commits.FirstOrDefault(),
        _ => null,
    };
}
