using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

public static partial class DynamoScenarios
{
    private static readonly string[] PlainKeys = ["x", "y", "z"];

    /// <summary>
    /// One name begins with the other, which catches a cart that matches by prefix.
    /// </summary>
    private static readonly string[] Items = ["milk", "milkshake"];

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
        var network = new NetworkOptions { Delay = Delay.LongTail(0.5.Milliseconds(), shape: 1) };
        var nodes = n + random.Next(4);
        var clients = random.Next(2, 4);
        var dynamo = new DynamoCluster(nodes, clients, schedule, rules, options, network);

        // A node named “new” runs outside the ring, until an operation adds it.
        dynamo.Boot("new", initialRing: []);

        // The first N nodes stay, so the ring is never too small.
        List<NodeId> optionalNodes = [.. dynamo.Servers.Skip(n)];
        dynamo.Run.Operations =
        [
            .. dynamo.Clients.SelectMany(client => ListOperations(client, dynamo.Servers)),
            .. optionalNodes.Select(node => MakeRingOperation(dynamo, random.Pick(dynamo.Servers), node)),
        ];
        dynamo.Run.SometimesInTheEnd("a client merges siblings", () =>
            dynamo.Ledger.Entries.Any(put => put.ReplacedVersions.Versions.Count > 1));

        // After all handoffs, such a node keeps a key only if it has coordinated a put of it.
        dynamo.Run.SometimesInTheEnd("a node that is not a replica has coordinated a put", () =>
            dynamo.Servers.Any(HoldsKeyAsFallback));
        dynamo.Run.SometimesInTheEnd("a new node has joined", () => dynamo.Ring.Nodes.Contains("new"));
        return HardScenario.Play(dynamo, new Swarm(Request: 3.Milliseconds(), Timeout: 60.Milliseconds())
        {
            ClockDrift = 0.1,
        });

        bool HoldsKeyAsFallback(NodeId node) =>
            dynamo.CopiesAt(node).Any(copy => !dynamo.ReplicasOf(copy.Key).Contains(node));
    }

    private static ClientOperation MakeRingOperation(DynamoCluster dynamo, NodeId receiver, NodeId node) =>
        new(receiver, $"add or remove {node}", _ =>
        {
            // A change without token positions removes the node.
            var positions = dynamo.Ring.Nodes.Contains(node) ? [] : dynamo.PickTokenPositions(node);
            var run = dynamo.Run;
            var change = dynamo.RecordRingChange(node, positions);
            var isAccepted = false;
            run.At(run.Now.SinceStart, SubmitChange);
            return Task.FromResult("done");

            // The node may crash before the order is on its disk, so the administrator repeats it.
            void SubmitChange()
            {
                run.Invoke<DynamoServer>(receiver, server =>
                {
                    server.AcceptRingChange(change);
                    isAccepted = true;
                });
                if (!isAccepted) run.At(run.Now.SinceStart + 20.Milliseconds(), SubmitChange);
            }
        });

    private static IEnumerable<ClientOperation> ListOperations(NodeId name, IReadOnlyList<NodeId> servers)
    {
        return
        [
            MakeOperation("add an item", client => client.AddToCart(client.ScriptRandom.Pick(Items))),
            MakeOperation("remove an item", client => client.RemoveFromCart(client.ScriptRandom.Pick(Items))),
            MakeOperation("view cart", client => client.ViewCart()) with { IsRead = true },
            MakeOperation("count", client => client.AddToCounter(
                client.ScriptRandom.Pick(["likes", "stock"]), client.ScriptRandom.Pick([-2, 0, 1, 2]))),
            MakeOperation("put a key", client => PutRandomValue(client, client.ScriptRandom.Pick(PlainKeys))),
            MakeOperation("get and put a key", async client =>
            {
                var key = client.ScriptRandom.Pick(PlainKeys);
                if (client.ScriptRandom.Chance(0.2)) await client.TryGet(key);
                else await client.Get(key);
                await PutRandomValue(client, key);
            }),
        ];

        static Task PutRandomValue(DynamoClient client, string key)
        {
            // Values may be unique, repeated or empty.
            var value = client.ScriptRandom.Pick([client.NewValue(), "same", ""]);
            return client.ScriptRandom.Chance(0.2) ? client.TryPut(key, value) : client.Put(key, value);
        }

        // A load balancer sends each operation to any node.
        ClientOperation MakeOperation(string text, Func<DynamoClient, Task> script) =>
            DynamoCluster.MakeOperation(name, text, client =>
            {
                client.ContactNode = client.ScriptRandom.Pick(servers);
                return script(client);
            });
    }
}
