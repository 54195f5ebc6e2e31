using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>Runs that show what each rule is for.</summary>
public static class CopsScenarios
{
    private static readonly TimeSpan Length = 400.Milliseconds();
    private static readonly string[] Keys = ["x", "y", "z", "u"];

    /// <summary>
    /// Six users in three datacenters read and write as they like, and sometimes travel. Some
    /// messages are lost, others are very late; clocks are wrong by up to 0.2 s.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Users(Schedule schedule, CopsRules? rules = null)
    {
        var options = new CopsOptions { WideAreaDelay = Delay.Uniform(5.Milliseconds(), 150.Milliseconds()) };
        var cops = new CopsCluster(3, 2, 6, schedule, rules, options, new NetworkOptions { Loss = 0.01 });
        var random = new Rng(schedule.Seed).Fork("clocks");
        foreach (var server in cops.Placement.All)
            cops.Run[server].Clock.SetOffset(random.Next(TimeSpan.Zero, 200.Milliseconds()));
        return cops.Play(_ =>
        {
            foreach (var client in cops.Clients) cops.Do(client, user => Work(user, cops));
            cops.RunFor(Length).Quiesce();
        });
    }

    /// <summary>
    /// Three users change their albums as fast as they can, and three others read several keys at
    /// once. All are in one datacenter, whose message delays vary widely.
    /// </summary>
    /// <inheritdoc cref="Users"/>
    public static ScenarioRun Albums(Schedule schedule, CopsRules? rules = null)
    {
        var cops = new CopsCluster(
            1, 4, 6, schedule, rules, network: new NetworkOptions { Delay = Delay.LongTail(0.2.Milliseconds(), 1) });
        return cops.Play(_ =>
        {
            foreach (var (client, number) in cops.Clients.Select((client, number) => (client, number)))
                cops.Do(client, user => number < 3 ? Change(user, cops) : LookAtAll(user, cops));
            cops.RunFor(Length / 2).Quiesce();
            foreach (var client in cops.Clients.Where(client => cops.Client(client).Restarts > 0))
                cops.Run.Judge(CopsProperties.TwoRounds, $"{client} needs more than two rounds.");
        });
    }

    /// <summary>
    /// Four users each write a key of their own, and compete for a shared one. No rival's write can
    /// then hide a missing cause. Some servers replicate much more slowly than others.
    /// </summary>
    /// <inheritdoc cref="Users"/>
    public static ScenarioRun OwnKeys(Schedule schedule, CopsRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("links");
        var cops = new CopsCluster(2, 5, 4, schedule, rules);
        foreach (var server in cops.Placement.All)
        {
            var delay = Delay.Uniform(1.Milliseconds(), random.Pick([2, 2, 100]).Milliseconds());
            foreach (var other in cops.Placement.RemoteReplicas(server))
                cops.Run.Network.SetDelay(server, other, delay);
        }

        return cops.Play(_ =>
        {
            foreach (var (client, own) in cops.Clients.Zip(Keys)) cops.Do(client, user => Compete(user, own));
            cops.RunFor(Length / 4).Quiesce();
        });

        async Task Compete(CopsClient user, string own)
        {
            while (cops.Run.Now.SinceStart < Length / 4)
            {
                await (user.ScriptRandom.Next(8) switch
                {
                    0 => user.Put(own, user.NewValue()),
                    1 => Task.WhenAll(Keys.Select(user.Get)),
                    < 5 => user.Put("shared", user.NewValue()),
                    _ => user.Get("shared"),
                });
            }
        }
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, in one to three datacenters. Users write chains of keys,
    /// read several keys at once, and travel. Old versions may be kept for only a few milliseconds.
    /// </summary>
    /// <inheritdoc cref="Users"/>
    public static ScenarioRun Hard(Schedule schedule, CopsRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = new CopsOptions
        {
            WideAreaDelay = Delay.Uniform(2.Milliseconds(), random.Pick([10, 100]).Milliseconds()),
            RepeatAfter = 100.Milliseconds(),
            KeepOldFor = random.Pick([5, 50, 5000]).Milliseconds(),
        };
        var network = new NetworkOptions { Delay = Delay.LongTail(0.5.Milliseconds(), 1) };
        var cops = new CopsCluster(
            random.Next(1, 4), random.Next(1, 4), random.Next(2, 6), schedule, rules, options, network);
        cops.Run.Operations = [.. cops.Clients.SelectMany(client => HardOperations(client, cops.Placement))];
        cops.Run.SometimesInTheEnd("a get transaction needs its second round", () => cops.Clients.Any(
            name => cops.Run[name].Process is CopsClient { SecondRounds: > 0 }));
        return HardScenario.Play(cops, new Swarm(Request: 2.Milliseconds(), Timeout: 100.Milliseconds())
        {
            ClockDrift = 0.1,
        });
    }

    private static IEnumerable<ClientOperation> HardOperations(NodeId name, CopsPlacement places)
    {
        return
        [
            Operation("put a key", 1, Put),
            Operation("put three keys", 3, Put),
            Operation(
                "get and put", 1, client => Task.WhenAll(client.Get(client.ScriptRandom.Pick(Keys)), Put(client))),
            Operation("get each key", 1, client => Task.WhenAll(Keys.Select(client.Get))) with { IsRead = true },
            Operation("get together", 3, client => client.GetTransaction(DrawKeys(client))) with { IsRead = true },
            Operation("move", 1, client => client.MoveTo(client.ScriptRandom.Pick(places.Datacenters))),
        ];

        static Task Put(CopsClient client) => client.Put(client.ScriptRandom.Pick(Keys), client.NewValue());

        static string[] DrawKeys(CopsClient client) => client.ScriptRandom.Chance(0.5)
            ? Keys
            : [.. Enumerable.Range(0, client.ScriptRandom.Next(1, 5)).Select(_ => client.ScriptRandom.Pick(Keys))];

        ClientOperation Operation(string text, int times, Func<CopsClient, Task> step) => new(name, text, async user =>
        {
            for (var time = 0; time < times; time++) await step((CopsClient)user);
            return "done";
        });
    }

    private static async Task Change(CopsClient client, CopsCluster cops)
    {
        for (var count = 1; cops.Run.Now.SinceStart < Length / 2; count++)
        {
            await client.Get(client.ScriptRandom.Pick(Keys));
            await client.Put(client.ScriptRandom.Pick(Keys), $"{client.Self.Name[1..]}{count:00}");
        }
    }

    private static async Task LookAtAll(CopsClient client, CopsCluster cops)
    {
        while (cops.Run.Now.SinceStart < Length / 2) await client.GetTransaction(Keys[client.ScriptRandom.Next(2)..]);
    }

    private static async Task Work(CopsClient client, CopsCluster cops)
    {
        var (dice, count) = (client.ScriptRandom, 0);
        while (cops.Run.Now.SinceStart < Length)
        {
            await client.Sleep(dice.Next(TimeSpan.Zero, 15.Milliseconds()));
            var key = dice.Pick(Keys);
            switch (dice.Next(10))
            {
                case < 4:
                    await client.Put(key, $"{client.Self.Name[1..]}{++count:00}");
                    break;
                case < 7:
                    await client.Get(key);
                    break;
                case < 9:
                    await client.GetTransaction([.. Keys.Where(other => other != key)]);
                    break;
                default:
                    if (dice.Chance(0.3)) await client.MoveTo(dice.Pick(cops.Placement.Datacenters));
                    break;
            }
        }
    }
}
