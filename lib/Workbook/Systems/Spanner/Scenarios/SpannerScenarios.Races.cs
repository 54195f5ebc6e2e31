using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <content>Situations that random faults rarely produce.</content>
public static partial class SpannerScenarios
{
    /// <summary>
    /// A leader with a fast clock crashes during commit wait. Its successor's clock is slow, but
    /// its timestamps must still be later.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun SlowSuccessor(Schedule schedule, SpannerRules? rules = null)
    {
        var options = new SpannerOptions { Clocks = TrueTimeOptions.Fixed(50.Milliseconds()) };
        return new SpannerCluster(groups: 1, replicas: 1, clients: 2, schedule, rules, options).Play(bank =>
        {
            bank.RunUntilLeaders();
            bank.ClockOf("A1").ErrorShare = 0.9;
            bank.Do("c1", MoveOne).RunFor(15.Milliseconds()).Crash("A1");
            bank.ClockOf("A1").ErrorShare = -0.9;
            bank.KeepsMoney = true;
            bank.Restart("A1").DoAndWait("c2", MoveOne).Quiesce();
        });
    }

    /// <summary>
    /// The timeout for the votes expires while the coordinator is still logging its commit. It has
    /// already decided, so it must keep the locks, although another transfer waits for them.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun SlowLog(Schedule schedule, SpannerRules? rules = null)
    {
        var options = new SpannerOptions { VoteTimeout = 20.Milliseconds() };
        return new SpannerCluster(groups: 1, replicas: 3, clients: 2, schedule, rules, options).Play(bank =>
        {
            // After a first transfer, both clients know the leader.
            bank.RunUntilLeaders().DoAndWait("c1", MoveOne).DoAndWait("c2", MoveOne);

            var leader = bank.LeaderOf("A");
            var network = bank.Run.Network;
            network.Hold(message => message.To == leader && bank.MembersOf("A").Contains(message.From));
            bank.Do("c1", MoveOne).RunFor(15.Milliseconds()).Do("c2", MoveOne).RunFor(40.Milliseconds());

            // Stop holding the followers' replies, and deliver those that have waited.
            network.Hold(null);
            network.ReleaseAll();
            bank.KeepsMoney = true;
            bank.Quiesce();
        });
    }

    /// <summary>
    /// An older transaction needs a lock that a younger one holds (§4.2.1). Names break ties
    /// between equal ages, so the older one runs on c2, whose name would lose.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun OldAndYoung(Schedule schedule, SpannerRules? rules = null) =>
        new SpannerCluster(groups: 1, replicas: 1, clients: 2, schedule, rules).Play(bank =>
        {
            var attempts = 0;
            bank.RunUntilLeaders().Do("c2", client => client.Run(async transaction =>
            {
                attempts++;
                if (attempts == 1) await client.Sleep(40.Milliseconds());
                await SpannerStories.Transfer("x", "y", 1)(transaction);
            }));
            bank.RunFor(30.Milliseconds()).Do("c1", client => client.Run(async transaction =>
            {
                await SpannerStories.Transfer("x", "y", 1)(transaction);
                await client.Sleep(50.Milliseconds());
            }));
            bank.KeepsMoney = true;
            bank.Quiesce();
            bank.Run.Judge(SpannerProperties.OldestWins, attempts == 1 ? null : $"c2 needs {attempts} attempts.");
        });

    /// <summary>
    /// A leader must drop a transaction whose client has crashed, but keep one that is only slow.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun DeadAndSlow(Schedule schedule, SpannerRules? rules = null) =>
        new SpannerCluster(groups: 1, replicas: 1, clients: 2, schedule, rules).Play(bank =>
        {
            bank.RunUntilLeaders().Do("c1", client => client.Run(transaction => ReadSlowly(client, transaction)));
            bank.RunFor(10.Milliseconds()).Crash("c1");
            bool? isDone = null;
            bank.Do("c2", async client => isDone = await client.Run(transaction => ReadSlowly(client, transaction)));
            bank.KeepsMoney = true;
            bank.Quiesce();
            if (isDone != true && !bank.Run.IsTruncated)
                bank.Run.Judge(SpannerProperties.Progress, "c2's slow transaction never commits.");

            async Task ReadSlowly(SpannerClient client, SpannerTransaction transaction)
            {
                foreach (var key in bank.Keys)
                {
                    await transaction.Get(key);
                    await client.Sleep(new SpannerOptions().IdleTimeout / 2);
                }
            }
        });

    /// <summary>
    /// A participant has lost a transaction's read locks, and its first refusal is lost, too. It
    /// must still learn the outcome, and answer the client.
    /// </summary>
    /// <inheritdoc cref="Bank"/>
    public static ScenarioRun LostRefusal(Schedule schedule, SpannerRules? rules = null) =>
        new SpannerCluster(groups: 2, replicas: 1, clients: 1, schedule, rules).Play(bank =>
        {
            var run = bank.RunUntilLeaders().Run;
            var request = new CommitRequest(
                new Ticket("T1", TimeSpan.Zero),
                Coordinator: "A",
                Groups: 2,
                Session: "lost",
                Writes: new Dictionary<string, long>());
            run.CutOneWay("B1", "A1");
            run.At(run.Now.SinceStart + 10.Milliseconds(), () => bank.Heal());
            var answer = run.Call("c1", "B1", request, run.ScaleTimeout(1.Seconds()));
            run.Judge(Property.Answered, answer is Decided { IsCommitted: false } ? null : "B reports no abort.");
        });

    private static Task MoveOne(SpannerClient client) => client.Run(SpannerStories.Transfer("x", "y", 1));
}
