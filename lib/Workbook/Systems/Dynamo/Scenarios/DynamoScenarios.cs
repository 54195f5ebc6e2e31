using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// Runs that show what each rule is for. On five nodes, the replicas of the cart and of x are A, B
/// and C. The client c1 asks A, and c2 asks C.
/// </summary>
public static partial class DynamoScenarios
{
    private const string Cart = DynamoClient.CartKey;

    /// <summary>Two clients add to the cart on the two sides of a partition.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun SplitCart(Schedule schedule, DynamoRules? rules = null) => Play(schedule, rules, dynamo =>
    {
        dynamo.ShowKey(Cart, "The cart's replicas are A, B and C. Nobody has written it yet.");
        dynamo.Partition("A", "B", "c1").AddToCart("milk", "c1");
        dynamo.ShowKey(Cart, "A, B and c1 are cut off from the others. c1 adds milk.");
        dynamo.AddToCart("eggs", "c2").ShowKey(Cart, "c2 adds eggs. D and E stand in for A and B.");
        dynamo.Heal().RunFor(1.Seconds());
        dynamo.ShowKey(Cart, $"The network heals, and A and B keep {DescribeKeptVersions(dynamo, Cart)}.");
        dynamo.AwaitConvergence();
    });

    /// <summary>Two clients read the empty cart, and both put at A. Nothing fails.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun OneCoordinator(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            foreach (var client in dynamo.Clients) dynamo.Get(Cart, client, via: "A");
            dynamo.ShowKey(Cart, "c1 and c2 both read the empty cart, so both have an empty context.");
            dynamo.Put(Cart, "milk", "c1").RunFor(10.Milliseconds()).ShowKey(Cart, "c1 puts milk at A.");
            var effect = rules?.DotPerWrite == false
                ? "Its clock is [A:2], so it seems to descend from the milk's [A:1]."
                : "Its context is empty, so it replaces nothing.";
            dynamo.Put(Cart, "eggs", "c2").RunFor(10.Milliseconds());
            dynamo.ShowKey(Cart, $"c2 puts eggs at A, too. {effect}");
            dynamo.Get(Cart, "c1");
            dynamo.ShowKey(Cart, $"c1 reads the cart. The replicas have {DescribeKeptVersions(dynamo, Cart)}.");
            dynamo.AwaitConvergence();
        });

    /// <summary>Two of the three replicas crash, and a client writes.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun TwoReplicasDown(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.ShowKey("x", "The replicas of x are A, B and C. A put needs two nodes.");
            dynamo.Crash("B").ShowKey("x", "B crashes. Two replicas are left, which is still enough.");
            dynamo.Crash("C").ShowKey("x", "C crashes, too. A, D and E still run.");
            var isDone = dynamo.TryPut("x", "1");
            var action = isDone ? "turns to D and E" : "asks only the replicas";
            dynamo.ShowKey("x", $"c1 puts x = 1 at A, which {action}.");
            dynamo.Run.Judge(DynamoProperties.AlwaysWriteable, isDone ? null : "The put fails, with three nodes up.");
        });

    /// <summary>A client writes while all replicas are down. Then they restart.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun AllReplicasDown(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.Crash("A").Crash("B").Crash("C").ShowKey("x", "All three replicas of x are down.");
            dynamo.Put("x", "1", via: "D").ShowKey("x", "c1 puts x = 1. D and E stand in, and store it with hints.");
            dynamo.Restart("A").Restart("B").Restart("C").ShowKey("x", "The replicas restart.");
            dynamo.RunFor(1.Seconds());
            var action = dynamo.CopyAt("A", "x") is null ? "keep their copies to themselves" : "hand their copies over";
            dynamo.ShowKey("x", $"The fallback nodes {action}.");
            dynamo.AwaitConvergence();
        });

    /// <summary>C misses a put, and then takes part in a get, before any background task.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun MissedPut(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(nodes: 3, seed: schedule, rules: rules).Play(dynamo =>
        {
            dynamo.Crash("C").ShowKey("x", "C crashes. There are only three nodes, so nobody can stand in for it.");
            dynamo.Put("x", "1").RunFor(10.Milliseconds())
                .ShowKey("x", "c1 puts x = 1. Two replicas are enough for that.");
            dynamo.Restart("C").ShowKey("x", "C restarts, and doesn't know that it has missed a put.");
            dynamo.Get("x");
            dynamo.RunFor(50.Milliseconds());

            var isStale = dynamo.CopyAt("C", "x") is null;
            var action = isStale ? "does nothing" : "sends it x";
            dynamo.ShowKey("x", $"c1 gets x. A sees that C is behind, and {action}.");
            dynamo.Run.Judge(DynamoProperties.RepairedByRead, isStale ? "C still has no x." : null);
        });

    /// <summary>A fallback node dies for good with C's copy, and nobody reads the key.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun LostHint(Schedule schedule, DynamoRules? rules = null) => Play(schedule, rules, dynamo =>
    {
        dynamo.Crash("C").ShowKey("x", "C, one of the replicas of x, crashes.");
        dynamo.Put("x", "1").RunFor(150.Milliseconds()).ShowKey("x", "c1 puts x = 1, and D keeps a copy for C.");
        dynamo.Crash("D").Restart("C").ShowKey("x", "D dies for good, and C restarts.");
        dynamo.RunFor(5.Seconds());
        var action = dynamo.CopyAt("C", "x") is null ? "never compare" : "compare";
        dynamo.ShowKey("x", $"Nobody reads x, and the replicas {action} their keys.");
        dynamo.AwaitConvergence();
    });

    /// <summary>One node has the three tokens that follow a key, and loses its disk.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun DeadDisk(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(nodes: 4, seed: schedule, rules: rules, options: new() { Tokens = 64 }).Play(dynamo =>
        {
            var ringWithRepeats = new HashRing(dynamo.Ring.Tokens, DynamoRules.All with { DistinctNodes = false });
            var keysOnOneNode = MakeKeys(10_000)
                .Where(key => ringWithRepeats.ReplicasOf(key, n: 3).Distinct().Count() == 1);
            var key = keysOnOneNode.FirstOrDefault("x");
            var replicas = dynamo.ReplicasOf(key);
            var owner = replicas[0];
            var names = Words.List(replicas.Select(replica => replica.Name));
            dynamo.ShowKey(key, $"{owner} has the three tokens that follow {key}. The key's replicas are {names}.");
            dynamo.Put(key, "1").RunFor(10.Milliseconds()).ShowKey(key, $"c1 puts {key} = 1, and is told “done”.");

            dynamo.Crash(owner).ShowKey(key, $"{owner} crashes, because its disk has died.");
            var disk = dynamo.Run[owner].Disk;
            foreach (var file in disk.Files()) disk.Delete(file);
            dynamo.Restart(owner).ShowKey(key, $"{owner} restarts with an empty disk.");
        });

    /// <summary>A fifth node joins four.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun Growth(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(nodes: 4, seed: schedule, rules: rules, options: new() { Tokens = 64 }).Play(dynamo =>
        {
            var oldRing = dynamo.Ring;
            dynamo.AddFrame("Four nodes share the keys.", DrawLoad(oldRing));
            dynamo.Join("E").AddFrame("The administrator tells A that a new node, E, has joined.", DrawRings(dynamo));
            dynamo.AwaitConvergence();
            var newRing = dynamo.Server("A").Ring;
            dynamo.AddFrame("Gossip spreads the news, and now five nodes share the keys.", DrawLoad(newRing));

            const int KeyCount = 1000;
            var movedKeys = MakeKeys(KeyCount)
                .Count(key => FirstReplicaOf(key, oldRing) != FirstReplicaOf(key, newRing));
            var movedShare = movedKeys / (double)KeyCount;
            var sentence = $"{DynamoDiagrams.FormatPercent(movedShare)} of the keys have got a new first replica.";
            var bars = DynamoDiagrams.DrawBars("The keys", [("move", movedShare), ("stay", 1 - movedShare)]);
            dynamo.AddFrame(sentence, bars);

            const double FairShare = 0.2;
            var haveTooManyMoved = movedShare > 2 * FairShare;
            dynamo.Run.Judge(DynamoProperties.FewMoves, haveTooManyMoved ? "E needs only a fifth of them." : null);
        });

    /// <summary>Thirty nodes pick their tokens at random. Each key has one copy.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun ThirtyNodes(Schedule schedule, DynamoRules? rules = null)
    {
        const int NodeCount = 30;
        var options = new DynamoOptions { N = 1, R = 1, W = 1, Tokens = 32 };
        return new DynamoCluster(NodeCount, clients: 1, schedule, rules, options).Play(dynamo =>
        {
            dynamo.Put("x", "1");
            var shares = dynamo.Ring.ComputeShares(n: 1).Select(entry => (entry.Key.Name, Share: entry.Value)).ToList();
            var busiest = shares.MaxBy(node => node.Share);
            var idlest = shares.MinBy(node => node.Share);
            var fairShare = ("fair", 1.0 / NodeCount);
            var tokens = Words.Count(dynamo.Ring.Tokens.Count / NodeCount, "random token");

            dynamo.AddFrame("Thirty nodes should get a thirtieth of the keys each.", DrawShares(fairShare));
            dynamo.AddFrame($"Each node has {tokens}. These five have the most keys.", DrawLoad(dynamo.Ring));
            dynamo.AddFrame($"{idlest.Name} has the shortest part of the ring.", DrawShares(fairShare, idlest));
            dynamo.AddFrame($"{busiest.Name} has the longest.", DrawShares(fairShare, idlest, busiest));

            var loadFactor = NodeCount * busiest.Share;
            var violation = $"{busiest.Name} has {Words.Number(Math.Round(loadFactor, 1))} times its share.";
            dynamo.Run.Judge(DynamoProperties.EvenLoad, loadFactor >= 2 ? violation : null);
        });
    }

    /// <summary>The administrator logs in to two new nodes, and tells each to join.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun TwoJoins(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(nodes: 3, seed: schedule, rules: rules).Play(dynamo =>
        {
            dynamo.AddFrame("A, B and C know each other.", DrawRings(dynamo));
            dynamo.Join("D", via: "D").AddFrame("The administrator tells the new node D to join.", DrawRings(dynamo));
            dynamo.Join("E", via: "E").AddFrame("Then E is told to join. Nobody else is told.", DrawRings(dynamo));
            var peers = rules?.Seeds == false ? "only with the ring that it knows" : "with the seed A, too";
            dynamo.RunFor(10.Seconds()).AddFrame($"Each node gossips {peers}.", DrawRings(dynamo));
            dynamo.AwaitConvergence();
        });

    /// <summary>One client removes the milk while another, cut off from it, adds eggs.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun RemovedMilk(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.AddToCart("milk", "c1").RunFor(10.Milliseconds()).ShowKey(Cart, "The cart has milk.");
            dynamo.Partition("A", "B", "c1").RemoveFromCart("milk", "c1");
            dynamo.ShowKey(Cart, "The network splits, and c1 removes the milk.");
            dynamo.AddToCart("eggs", "c2").ShowKey(Cart, "On the other side, c2 adds eggs to the old cart.");
            dynamo.Heal().AwaitConvergence();
            var items = dynamo.ViewCart("c1");
            dynamo.ShowKey(Cart, $"The network heals. c1 merges the two siblings into “{items}”.");
        });

    /// <summary>B misses one of A's versions, and gets the next. A client reads only B.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun MissedSibling(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(nodes: 2, clients: 3, schedule, rules, new() { N = 2, R = 1, W = 1 }).Play(dynamo =>
        {
            dynamo.Partition("B").Put(Cart, "milk", "c1").Heal();
            dynamo.ShowKey(Cart, "c1 puts milk at A. B misses that put.");
            dynamo.Put(Cart, "eggs", "c2", via: "A").RunFor(10.Milliseconds());
            dynamo.ShowKey(Cart, "c2 puts eggs at A, without having seen the milk.");
            var read = dynamo.Get(Cart, "c3", via: "B");
            dynamo.ShowKey(Cart, $"c3 reads B. It writes back what it found, with the context {read.Context}.");
            dynamo.Put(Cart, string.Join(", ", read.Values), "c3");
            dynamo.AwaitConvergence();
        });

    /// <summary>
    /// A fallback node coordinates a put, hands it over, and coordinates another.
    /// </summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun FallbackTwice(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.Partition("D", "E", "c1").Put("x", "1", "c1", via: "D").Heal().RunFor(1.Seconds());
            dynamo.ShowKey("x", "D reaches no replica, so it coordinates c1's put. Later it hands x over.");
            dynamo.Partition("D", "E", "c2").Put("x", "2", "c2", via: "D");
            dynamo.ShowKey("x", "D is cut off again, and coordinates a put of c2, which has read nothing.");
            dynamo.Put("x", "3", "c1", via: "A").Heal().RunFor(1.Seconds());
            dynamo.ShowKey("x", "c1 replaces its own version, with the context [D:1]. The network heals.");
            dynamo.AwaitConvergence();
        });

    /// <summary>C misses updates in several parts of the ring, and nobody reads them.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun MissedKeys(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(nodes: 3, seed: schedule, rules: rules).Play(dynamo =>
        {
            foreach (var key in MakeKeys(4))
            {
                dynamo.Put(key, "old").RunFor(10.Milliseconds()).Crash("C");
                dynamo.Put(key, "new").RunFor(10.Milliseconds()).Restart("C");
                dynamo.AwaitConvergence();
            }
        });

    /// <summary>Two clients count up and down on the two sides of a partition.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun SplitCounter(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.AddToCounter("x", 5, "c1");
            dynamo.RunFor(10.Milliseconds()).Partition("A", "B", "c1").AddToCounter("x", 3, "c1");
            dynamo.AddToCounter("x", -2, "c2");
            dynamo.Heal().AwaitConvergence();

            // Without an amount, this only reads the counter.
            var count = dynamo.AddToCounter("x", client: "c2");
            dynamo.Run.Judge(DynamoProperties.Counter, count == 6 ? null : $"c2 reads {count}, but 5 + 3 − 2 is 6.");
        });

    /// <summary>
    /// Any R and W on three nodes, of which some are down. No fallback node exists, so the quorums
    /// are strict: if R + W > N, a get finds the last acknowledged put.
    /// </summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun StrictQuorums(Schedule schedule, DynamoRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("quorums");
        var options = new DynamoOptions { R = random.Next(1, 4), W = random.Next(1, 4) };
        return new DynamoCluster(nodes: 3, clients: 1, schedule, rules, options).Play(dynamo =>
        {
            string? acknowledgedValue = null;

            // The names k1 to k6 serve as six distinct values of x.
            foreach (var value in MakeKeys(6))
            {
                var via = random.Pick(dynamo.Servers);
                var downNodes = dynamo.Servers.Where(node => node != via && random.Chance(0.4)).ToList();
                var upCount = options.N - downNodes.Count;
                foreach (var node in downNodes) dynamo.Crash(node);
                if (dynamo.TryGet("x", via: via) is { } found)
                {
                    Check(upCount >= options.R, $"A get succeeds with {upCount} of R = {options.R} nodes.");
                    if (acknowledgedValue is not null && options.R + options.W > options.N)
                        Check(found.Values.Contains(acknowledgedValue), $"A get misses x = {acknowledgedValue}.");
                }

                var isStored = dynamo.TryPut("x", value, via: via);

                // A failed put may still replace the old value, so then no value is certain.
                acknowledgedValue = isStored ? value : null;
                Check(!isStored || upCount >= options.W, $"A put succeeds with {upCount} of W = {options.W} nodes.");
                foreach (var node in downNodes) dynamo.RunFor(10.Milliseconds()).Restart(node);
            }

            void Check(bool holds, string violation) =>
                dynamo.Run.Judge(DynamoProperties.Quorums, holds ? null : violation);
        });
    }

    private static ScenarioRun Play(Schedule schedule, DynamoRules? rules, Action<DynamoCluster> story) =>
        new DynamoCluster(seed: schedule, rules: rules).Play(story);

    private static DynamoCluster ShowKey(this DynamoCluster dynamo, string key, string sentence) =>
        dynamo.AddFrame(sentence, dynamo.Picture(key));

    private static string DescribeKeptVersions(DynamoCluster dynamo, string key) =>
        dynamo.Server("A")[key].Versions.Count == 1 ? "only the later version" : "both versions";

    private static IEnumerable<string> MakeKeys(int count) =>
        Enumerable.Range(1, count).Select(number => $"k{number}");

    private static StripDiagram DrawShares(params IEnumerable<(string Node, double Share)> shares) =>
        DynamoDiagrams.DrawBars("The nodes' shares of the keys", shares);

    private static NodeId FirstReplicaOf(string key, HashRing ring) => ring.ReplicasOf(key, n: 1)[0];

    private static StripDiagram DrawLoad(HashRing ring)
    {
        var largestShares = ring.ComputeShares(n: 1).OrderByDescending(share => share.Value).Take(5);
        return DrawShares(largestShares.Select(share => (share.Key.Name, share.Value)));
    }

    private static StripDiagram DrawRings(DynamoCluster dynamo)
    {
        return new("The ring that each node knows", dynamo.Servers.Select(DrawRow));

        Strip DrawRow(NodeId node)
        {
            var knownNodes = dynamo.Server(node).Ring.Nodes;
            var cells = new List<StripCell>();
            foreach (var (index, member) in dynamo.Servers.Index())
            {
                if (knownNodes.Contains(member)) cells.Add(new(From: index, To: index + 1, member.Name, Hue: index));
            }

            return new(node.Name, cells);
        }
    }
}
