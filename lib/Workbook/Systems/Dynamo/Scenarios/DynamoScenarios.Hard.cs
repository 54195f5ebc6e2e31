using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

public static partial class DynamoScenarios
{
    private static readonly string[] PlainKeys = ["x", "y", "z"], Items = ["milk", "milkshake"];

    /// <summary>
    /// The <see cref="HardScenario"/>, with any N, R and W. Clients share a cart and two counters,
    /// and write three keys with and without reading them first. Meanwhile nodes join and leave.
    /// </summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun Hard(Schedule schedule, DynamoRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var n = random.Pick([1, 2, 3, 3, 3, 4]);
        var options = new DynamoOptions
        {
            N = n,
            R = random.Next(1, n + 1),
            W = random.Next(1, n + 1),
            Tokens = random.Pick([1, 4]),
            Timeout = 20.Milliseconds(),
            HandOffEvery = random.Pick([10, 100]).Milliseconds(),
            CompareEvery = random.Pick([100, 500]).Milliseconds(),
            GossipEvery = random.Pick([50, 300]).Milliseconds(),
        };
        var network = new NetworkOptions { Delay = Delay.LongTail(0.5.Milliseconds(), 1) };
        var dynamo = new DynamoCluster(n + random.Next(4), random.Next(2, 4), schedule, rules, options, network);
        dynamo.Boot("new", []);

        // The first N nodes stay, so the ring is never too small.
        List<NodeId> guests = [.. dynamo.Servers.Skip(n)];
        dynamo.Run.Operations =
        [
            .. dynamo.Clients.SelectMany(client => HardOperations(client, dynamo.Servers)),
            .. guests.Select(guest => ChangeRing(dynamo, random.Pick(dynamo.Servers), guest)),
        ];
        dynamo.Run.SometimesInTheEnd("a client merges siblings", () =>
            dynamo.Ledger.Entries.Any(put => put.Seen.Versions.Count > 1));
        dynamo.Run.SometimesInTheEnd("a node that is not a replica has coordinated a put", () => dynamo.Servers.Any(
            node => dynamo.CopiesAt(node).Any(copy => !dynamo.ReplicasOf(copy.Key).Contains(node))));
        dynamo.Run.SometimesInTheEnd("a new node has joined", () => dynamo.Ring.Nodes.Contains("new"));
        return HardScenario.Play(dynamo, new Swarm(Request: 3.Milliseconds(), Timeout: 60.Milliseconds())
        {
            ClockDrift = 0.1,
        });
    }

    private static ClientOperation ChangeRing(DynamoCluster dynamo, NodeId taker, NodeId guest) =>
        new(taker, $"add or remove {guest}", _ =>
        {
            var positions = dynamo.Ring.Nodes.Contains(guest) ? [] : dynamo.RandomPositions(guest);
            var run = dynamo.Run;
            var change = dynamo.Record(guest, positions);
            var isTaken = false;
            run.At(run.Now.SinceStart, Order);
            return Task.FromResult("done");

            // The node may crash before the order is on its disk, so the administrator repeats it.
            void Order()
            {
                run.Invoke<DynamoServer>(taker, server =>
                {
                    server.Order(change);
                    isTaken = true;
                });
                if (!isTaken) run.At(run.Now.SinceStart + 20.Milliseconds(), Order);
            }
        });

    private static IEnumerable<ClientOperation> HardOperations(NodeId name, IReadOnlyList<NodeId> servers)
    {
        return
        [
            Operation("add an item", client => client.AddToCart(client.ScriptRandom.Pick(Items))),
            Operation("remove an item", client => client.RemoveFromCart(client.ScriptRandom.Pick(Items))),
            Operation("view cart", client => client.ViewCart()) with { IsRead = true },
            Operation("count", client => client.AddToCounter(
                client.ScriptRandom.Pick(["likes", "stock"]), client.ScriptRandom.Pick([-2, 0, 1, 2]))),
            Operation("put a key", client => Put(client, client.ScriptRandom.Pick(PlainKeys))),
            Operation("get and put a key", async client =>
            {
                var key = client.ScriptRandom.Pick(PlainKeys);
                if (client.ScriptRandom.Chance(0.2)) await client.TryGet(key);
                else await client.Get(key);
                await Put(client, key);
            }),
        ];

        static Task Put(DynamoClient client, string key)
        {
            var value = client.ScriptRandom.Pick([client.NewValue(), "same", ""]);
            return client.ScriptRandom.Chance(0.2) ? client.TryPut(key, value) : client.Put(key, value);
        }

        // A load balancer sends each operation to any node.
        ClientOperation Operation(string text, Func<DynamoClient, Task> script) =>
            DynamoCluster.Operation(name, text, client =>
            {
                client.Contact = client.ScriptRandom.Pick(servers);
                return script(client);
            });
    }
}
