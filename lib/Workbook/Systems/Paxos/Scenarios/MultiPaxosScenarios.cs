using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Runs of the store. Each short one goes wrong without one rule, and <see cref="Hard"/> mixes all
/// kinds of faults.
/// </summary>
public static class MultiPaxosScenarios
{
    /// <summary>Enough time for the messages of one step to arrive.</summary>
    private static readonly TimeSpan StepTime = 10.Milliseconds();

    /// <summary>
    /// Slot 2 reaches no follower, slot 3 is chosen, and the leader crashes (§3).
    /// </summary>
    public static ScenarioRun Gap(Schedule schedule, MultiPaxosRules? rules = null) =>
        BootWithLeader(schedule, rules).Play(store =>
        {
            store.Put("x", "1").RunFor(StepTime);
            ShowLogs(store, "s1 leads, and x=1 is chosen for slot 1.");

            store.Run.Network.Hold(held => held.Message is AcceptSlot { Proposal: { Slot: 2, Number: 1 } });
            store.Do("c1", client => client.Put("y", "2")).RunFor(StepTime).Crash("c1");
            ShowLogs(store, "s1 proposes y=2 for slot 2, but its Accepts are lost. Only s1 itself has accepted it.");

            store.Do("c2", client => client.Put("z", "3")).RunFor(StepTime);
            ShowLogs(store, "Slot 3 is chosen all the same. Nobody can apply it before slot 2.");

            store.Crash("s1").Campaign("s2").RunFor(StepTime);
            var reaction = store["s2"].AcceptedBySlot.ContainsKey(2) ? "fills it with a no-op" : "leaves it empty";
            ShowLogs(
                store, $"s1 crashes, and s2 takes over. No promise reports anything for slot 2, and s2 {reaction}.");

            try
            {
                store.Run.Eventually(Property.Answered, store.DescribeUnanswered, within: 500.Milliseconds())
                    .RunToDeadlines();
            }
            finally
            {
                // A missed deadline throws, but the story needs its last frame in both cases.
                ShowLogs(store, store.DescribeUnanswered() is null
                    ? "Now slot 3 is applied. Its client asks again. That copy lands in slot 4, and is skipped."
                    : "c2 sends its request again and again. Each copy is chosen, and none is applied.");
            }
        });

    /// <summary>The news that slot 2 is chosen reaches s3 before the news about slot 1.</summary>
    public static ScenarioRun LateNews(Schedule schedule, MultiPaxosRules? rules = null) =>
        BootWithLeader(schedule, rules).Play(store =>
        {
            store.Run.Network.Hold(
                held => held.To == "s3" && held.Message is SlotsChosen { Proposals: [{ Slot: 1 }] });
            ShowLogs(store, "s1 leads, and all logs are empty.");

            store.Append("x", "a").RunFor(StepTime);
            ShowLogs(store, "c1 appends a to x. Slot 1 is chosen, but the news is slow to reach s3.");

            store.Append("x", "b", "c2").RunFor(StepTime);
            var reaction = store["s3"].Data.Count > 0 ? "applies it at once" : "waits for slot 1";
            ShowLogs(store, $"c2 appends b. s3 hears that slot 2 is chosen, and {reaction}.");

            store.Run.Network.ReleaseAll();
            store.RunFor(StepTime);
            ShowLogs(store, "The news of slot 1 arrives, and s3 applies it. All logs are equal.");
        });

    /// <summary>A leader is cut off with one client, and the others choose a new value.</summary>
    public static ScenarioRun OldLeader(Schedule schedule, MultiPaxosRules? rules = null) =>
        BootWithLeader(schedule, rules).Play(store =>
        {
            store.Put("x", "old").RunFor(StepTime);
            ShowLogs(store, "s1 leads, and c1 sets x to “old”.");

            store.Partition("s1", "c2").Campaign("s2").RunFor(StepTime);
            ShowLogs(store, "s1 and c2 are cut off, and s2 takes over. s1 does not know that.");

            store.Put("x", "new").RunFor(StepTime);
            ShowLogs(store, "c1 sets x to “new” at s2, and gets its answer.");

            store.Do("c2", client => client.Get("x")).RunFor(StepTime);
            ShowLogs(store, store.Client("c2").IsWaiting
                ? "c2 asks s1 for x. s1 proposes the get for slot 2, finds no majority, and does not answer."
                : "c2 asks s1 for x, and s1 answers from its own copy.");
        });

    /// <summary>The reply to an append is lost, and the client asks again.</summary>
    public static ScenarioRun LostReply(Schedule schedule, MultiPaxosRules? rules = null) =>
        BootWithLeader(schedule, rules).Play(store =>
        {
            store.CutOneWay("s1", "c1");
            ShowLogs(store, "s1 leads. It can hear c1, but its messages to c1 are lost.");

            store.Do("c1", client => client.Append("x", "a")).RunFor(StepTime);
            ShowLogs(store, "c1's append is chosen for slot 1 and applied, but the reply is lost.");

            store.Heal().RunFor(15 * StepTime);
            var isAppliedOnce = store["s1"].Data.GetValueOrDefault("x") == "a";
            var reaction = isAppliedOnce ? "recognize it, and skip it" : "apply it again";
            ShowLogs(store, $"c1 sends the request again, and it is chosen for slot 2. The servers {reaction}.");

            store.Get("x", "c2");
            store.RunFor(StepTime);
            ShowLogs(store, "c2 reads x.");
        });

    /// <summary>The <see cref="HardScenario"/>, on 1 to 5 servers with 2 to 4 clients.</summary>
    public static ScenarioRun Hard(Schedule schedule, MultiPaxosRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = new MultiPaxosOptions
        {
            HeartbeatInterval = 15.Milliseconds(),
            LeaderTimeout = random.Pick([20, 30]).Milliseconds(),
            RetryAfter = random.Pick([15, 40]).Milliseconds(),
        };
        var network = new NetworkOptions { Loss = random.Pick([0, 0.05, 0.2]) };
        var serverCount = random.Pick([1, 2, 3, 3, 3, 3, 4, 5]);
        var clientCount = random.Next(2, 5);
        var store = new MultiPaxosCluster(serverCount, clientCount, schedule, rules, options, network);

        var campaigns = store.Servers.Select(CreateCampaignOperation);
        store.Run.Operations = [.. store.ListOperationsOn("x"), .. store.ListOperationsOn("y"), .. campaigns];
        store.Run.Plan(PlanFaultBursts(store, random));
        store.Run.SometimesInTheEnd("a slot is chosen under two numbers", () => store.Observer.HasChosenAgain);
        store.Run.SometimesInTheEnd(
            "a no-op fills a gap", () => store.Observer.ChosenBySlot.Values.Any(chosen => chosen.Command is null));
        return HardScenario.Play(store, new Swarm(Request: 4.Milliseconds(), Timeout: 40.Milliseconds())
        {
            ClockDrift = 0.2,
        });
    }

    /// <summary>
    /// A gap in the log needs several open slots, lost Accepts and a new leader at once, which
    /// random faults rarely produce. So in each burst all clients write together, half of the
    /// messages are lost, and a server campaigns.
    /// </summary>
    private static IEnumerable<PlannedFault> PlanFaultBursts(MultiPaxosCluster store, Rng random)
    {
        var burstCount = random.Pick([0, 6]);
        for (var burst = 1; burst <= burstCount; burst++)
        {
            var time = 10 * burst * StepTime;
            var readTime = time - (5 * StepTime);
            foreach (var client in store.Clients) yield return new PlannedOperation(readTime, client, "get x");
            foreach (var client in store.Clients) yield return new PlannedOperation(time, client, "append to x");
            yield return new LossFault(time + 0.1.Milliseconds(), 2.Milliseconds(), Share: 0.5);
            yield return new PlannedOperation(time + 3.Milliseconds(), random.Pick(store.Servers), "campaign");
        }
    }

    /// <summary>A server may try to lead at any time, even beside a healthy leader.</summary>
    private static ClientOperation CreateCampaignOperation(NodeId server) => new(server, "campaign", process =>
    {
        ((MultiPaxosServer)process).Campaign();
        return Task.FromResult("");
    });

    /// <summary>Three servers, of which s1 leads with number 1.</summary>
    private static MultiPaxosCluster BootWithLeader(Schedule schedule, MultiPaxosRules? rules) =>
        new MultiPaxosCluster(servers: 3, clients: 2, schedule, rules).Campaign("s1").RunFor(StepTime / 2);

    private static void ShowLogs(MultiPaxosCluster store, string sentence) =>
        store.AddFrame(sentence, store.DrawLogs());
}
