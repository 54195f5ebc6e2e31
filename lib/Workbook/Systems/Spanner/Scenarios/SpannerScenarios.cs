using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// Runs that show what each rule is for. Clients move money and count it, and their clocks
/// are wrong within the admitted bound.
/// </summary>
public static partial class SpannerScenarios
{
    private static readonly TimeSpan WorkDuration = 150.Milliseconds();

    /// <summary>Nothing fails.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Bank(Schedule schedule, SpannerRules? rules = null) =>
        PlayWorkload(schedule, rules, new NetworkOptions(), planFaults: _ => []);

    /// <summary>
    /// Replicas crash and are cut off from each other. Messages are lost and duplicated.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun Crashes(Schedule schedule, SpannerRules? rules = null)
    {
        return PlayWorkload(schedule, rules, new NetworkOptions { Loss = 0.02, Duplication = 0.05 }, PlanFaults);

        IEnumerable<PlannedFault> PlanFaults(TimeSpan start)
        {
            var profile = new FaultProfile
            {
                Until = start + WorkDuration,
                CrashEvery = 80.Milliseconds(),
                RestartAfter = 30.Milliseconds(),
                CutEvery = 60.Milliseconds(),
                CutFor = 60.Milliseconds(),
            };
            return profile.Draw(schedule.Seed, ["A1", "A2", "B1", "B2", "B3"]).Where(fault => fault.At > start);
        }
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to three groups. Their elections are quick, so that
    /// leaders change in the middle of transactions. Clocks are wrong within their admitted bound.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun Hard(Schedule schedule, SpannerRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var error = random.Pick([1, 7, 25]).Milliseconds();
        var options = new SpannerOptions
        {
            Clocks = new(AfterPoll: error / 2, BeforePoll: error, PollEvery: 40.Milliseconds()),
            RetryAfter = random.Pick([15, 40]).Milliseconds(),
            IdleTimeout = random.Pick([30, 100]).Milliseconds(),
            ClientTimeout = 400.Milliseconds(),
            Raft = Groups.ScaleTimeouts(new SpannerOptions().Raft, random.Pick([0.1, 0.2, 0.4])),
        };
        var groups = random.Pick([1, 2, 2, 3]);
        var replicas = random.Pick([1, 3, 3]);
        var clients = random.Next(2, 5);
        var bank = new SpannerCluster(groups, replicas, clients, schedule, rules, options)
        {
            KeepsMoney = random.Chance(0.5),
        };

        var run = bank.Run;
        run.Operations =
            [.. run.Operations, .. bank.Clients.SelectMany(client => SpannerOperations.ForHardScenario(client, bank))];
        foreach (var outcome in Enum.GetValues<TransactionOutcome>())
        {
            run.SometimesInTheEnd(
                $"a transaction ends as {outcome}",
                () => bank.History.Transactions.Any(transaction => transaction.Outcome == outcome));
        }

        var swarm = new Swarm(Request: 20.Milliseconds(), Timeout: 100.Milliseconds()) { ClockDrift = 0.2 };
        return HardScenario.Play(bank, swarm);
    }

    private static ScenarioRun PlayWorkload(
        Schedule schedule,
        SpannerRules? rules,
        NetworkOptions network,
        Func<TimeSpan, IEnumerable<PlannedFault>> planFaults)
    {
        var clocks = new TrueTimeOptions(
            AfterPoll: 1.Milliseconds(), BeforePoll: 7.Milliseconds(), PollEvery: 40.Milliseconds());
        var options = new SpannerOptions { Clocks = clocks };
        var bank = new SpannerCluster(groups: 2, replicas: 3, clients: 4, schedule, rules, options, network);
        return bank.Play(_ =>
        {
            bank.RunUntilLeaders();
            bank.Run.Plan(planFaults(bank.Run.Now.SinceStart));
            var until = bank.Run.Now + WorkDuration;
            foreach (var client in bank.Clients)
                bank.Do(client, process => RunRandomTransactions(process, bank, until));
            bank.KeepsMoney = true;
            bank.RunFor(WorkDuration).Quiesce();
        });
    }

    private static async Task RunRandomTransactions(SpannerClient client, SpannerCluster bank, Instant until)
    {
        var keys = bank.Keys;
        while (bank.Run.Now < until)
        {
            await client.Sleep(client.ScriptRandom.Next(TimeSpan.Zero, 8.Milliseconds()));
            if (client.ScriptRandom.Chance(0.6))
            {
                await client.ReadSnapshot(keys);
                continue;
            }

            var from = client.ScriptRandom.Next(keys.Count);
            var offset = client.ScriptRandom.Next(1, keys.Count);
            var to = (from + offset) % keys.Count;
            var amount = client.ScriptRandom.Next(1, 5);
            await client.Run(SpannerStories.Transfer(keys[from], keys[to], amount));
        }
    }
}
