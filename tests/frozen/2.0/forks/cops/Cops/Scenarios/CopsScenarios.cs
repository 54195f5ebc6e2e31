using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>Runs that show what each rule is for.</summary>
public static class CopsScenarios
{
    private static readonly TimeSpan Duration = 400.Milliseconds();
    private static readonly string[] Keys = ["x", "y", "z", "u"];

    /// <summary>
    /// Six users in three datacenters read and write as they like, and sometimes travel. Some
    /// messages are lost, others are very late; clocks are wrong by up to 0.2 s.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Users(Schedule schedule, CopsRules? rules = null)
    {
        var options = new CopsOptions { WideAreaDelay = Delay.Uniform(5.Milliseconds(), 150.Milliseconds()) };
        var network = new NetworkOptions { Loss = 0.01 };
        var cops = new CopsCluster(datacenters: 3, servers: 2, clients: 6, schedule, rules, options, network);
        var random = new Rng(schedule.Seed).Fork("clocks");
        foreach (var server in cops.Placement.AllServers)
            cops.Run[server].Clock.SetOffset(random.Next(TimeSpan.Zero, 200.Milliseconds()));
        return cops.Play(_ =>
        {
            foreach (var client in cops.Clients) cops.Do(client, user => RunRandomOperations(user, cops));
            cops.RunFor(Duration).Quiesce();
        });
    }

    /// <summary>
    /// Three users change their albums as fast as they can, and three others read several keys at
    /// once. All are in one datacenter, whose message delays vary widely.
    /// </summary>
    /// <inheritdoc cref="Users"/>
    public static ScenarioRun Albums(Schedule schedule, CopsRules? rules = null)
    {
        const int WriterCount = 3;
        var network = new NetworkOptions { Delay = Delay.LongTail(0.2.Milliseconds(), shape: 1) };
        var cops = new CopsCluster(datacenters: 1, servers: 4, clients: 6, schedule, rules, network: network);
        return cops.Play(_ =>
        {
            foreach (var writer in cops.Clients.Take(WriterCount)) cops.Do(writer, user => ChangeKeys(user, cops));
            foreach (var reader in cops.Clients.Skip(WriterCount)) cops.Do(reader, user => ReadSnapshots(user, cops));
            cops.RunFor(Duration / 2);

            // A get transaction never waits (§4.6), so it must end before its client would start
            // over.
            cops.Run.Eventually(Property.Answered, cops.DescribeBusyClient, new CopsOptions().KeepOldFor / 2);
            cops.Quiesce();
            foreach (var client in cops.Clients.Where(client => cops.Client(client).TransactionRestarts > 0))
                cops.Run.Judge(CopsProperties.TwoRounds, $"{client} needs more than two rounds.");
        });
    }

    /// <summary>
    /// Four users each write a key of their own, and compete for a shared one. If a write of an own
    /// key is missing, readers notice, because no other user's write can stand in for it. Some
    /// servers replicate much more slowly than others.
    /// </summary>
    /// <inheritdoc cref="Users"/>
    public static ScenarioRun OwnKeys(Schedule schedule, CopsRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("links");
        var cops = new CopsCluster(datacenters: 2, servers: 5, clients: 4, schedule, rules);
        foreach (var server in cops.Placement.AllServers)
        {
            // One server in three is slow.
            var delay = Delay.Uniform(1.Milliseconds(), random.Pick([2, 2, 100]).Milliseconds());
            foreach (var other in cops.Placement.RemoteReplicas(server))
                cops.Run.Network.SetDelay(server, other, delay);
        }

        return cops.Play(_ =>
        {
            foreach (var (client, ownKey) in cops.Clients.Zip(Keys))
                cops.Do(client, user => CompeteForSharedKey(user, ownKey));
            cops.RunFor(Duration / 4).Quiesce();
        });

        async Task CompeteForSharedKey(CopsClient user, string ownKey)
        {
            while (cops.Run.Now.SinceStart < Duration / 4)
            {
                // Of eight operations, three put the shared key and three get it.
                var operation = user.ScriptRandom.Next(8) switch
                {
                    0 => user.Put(ownKey, user.NewValue()),
                    1 => Task.WhenAll(Keys.Select(user.Get)),
                    < 5 => user.Put("shared", user.NewValue()),
                    _ => user.Get("shared"),
                };
                await operation;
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
        var network = new NetworkOptions { Delay = Delay.LongTail(0.5.Milliseconds(), shape: 1) };
        var datacenters = random.Next(1, 4);
        var servers = random.Next(1, 4);
        var clients = random.Next(2, 6);
        var cops = new CopsCluster(datacenters, servers, clients, schedule, rules, options, network);

        cops.Run.Operations = [.. cops.Clients.SelectMany(client => ListOperations(client, cops.Placement))];
        cops.Run.SometimesInTheEnd("a get transaction needs its second round", () => cops.Clients.Any(
            name => cops.Run[name].Process is CopsClient { SecondRounds: > 0 }));
        return HardScenario.Play(cops, new Swarm(Request: 2.Milliseconds(), Timeout: 100.Milliseconds())
        {
            ClockDrift = 0.1,
        });
    }

    private static IEnumerable<ClientOperation> ListOperations(NodeId name, CopsPlacement placement)
    {
        return
        [
            MakeOperation("put a key", PutRandomKey),
            MakeOperation("put three keys", PutRandomKey, repeats: 3),
            MakeOperation("get and put", client => Task.WhenAll(GetRandomKey(client), PutRandomKey(client))),
            MakeOperation("get each key", client => Task.WhenAll(Keys.Select(client.Get))) with { IsRead = true },
            MakeOperation("get together", GetRandomKeysTogether, repeats: 3) with { IsRead = true },
            MakeOperation("move", client => client.MoveTo(client.ScriptRandom.Pick(placement.Datacenters))),
        ];

        static Task PutRandomKey(CopsClient client) => client.Put(client.ScriptRandom.Pick(Keys), client.NewValue());

        static Task GetRandomKey(CopsClient client) => client.Get(client.ScriptRandom.Pick(Keys));

        static Task GetRandomKeysTogether(CopsClient client)
        {
            var random = client.ScriptRandom;
            if (random.Chance(0.5)) return client.GetTransaction(Keys);

            var keyCount = random.Next(1, 5);
            var keys = Enumerable.Range(0, keyCount).Select(_ => random.Pick(Keys)).ToArray();
            return client.GetTransaction(keys);
        }

        ClientOperation MakeOperation(string text, Func<CopsClient, Task> step, int repeats = 1) =>
            new(name, text, async user =>
            {
                for (var round = 0; round < repeats; round++) await step((CopsClient)user);
                return "done";
            });
    }

    /// <summary>A unique value: c3's seventh put writes <c>307</c>.</summary>
    private static string MakeValue(CopsClient client, int putNumber) => $"{client.Self.Name[1..]}{putNumber:00}";

    private static async Task ChangeKeys(CopsClient client, CopsCluster cops)
    {
        for (var putNumber = 1; cops.Run.Now.SinceStart < Duration / 2; putNumber++)
        {
            await client.Get(client.ScriptRandom.Pick(Keys));
            await client.Put(client.ScriptRandom.Pick(Keys), MakeValue(client, putNumber));
        }
    }

    private static async Task ReadSnapshots(CopsClient client, CopsCluster cops)
    {
        while (cops.Run.Now.SinceStart < Duration / 2)
        {
            // Read all keys, or all but the first.
            var firstIndex = client.ScriptRandom.Next(2);
            await client.GetTransaction(Keys[firstIndex..]);
        }
    }

    private static async Task RunRandomOperations(CopsClient client, CopsCluster cops)
    {
        var random = client.ScriptRandom;
        var putNumber = 0;
        while (cops.Run.Now.SinceStart < Duration)
        {
            await client.Sleep(random.Next(TimeSpan.Zero, 15.Milliseconds()));
            var key = random.Pick(Keys);

            // 40 % are puts, 30 % gets, 20 % get transactions, and 3 % moves.
            switch (random.Next(10))
            {
                case < 4:
                    putNumber++;
                    await client.Put(key, MakeValue(client, putNumber));
                    break;
                case < 7:
                    await client.Get(key);
                    break;
                case < 9:
                    await client.GetTransaction([.. Keys.Where(other => other != key)]);
                    break;
                default:
                    if (random.Chance(0.3)) await client.MoveTo(random.Pick(cops.Placement.Datacenters));
                    break;
            }
        }
    }
}
