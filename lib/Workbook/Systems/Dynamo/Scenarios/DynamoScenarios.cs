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
        dynamo.Show(Cart, "The cart's replicas are A, B and C. Nobody has written it yet.");
        dynamo.Partition("A", "B", "c1").AddToCart("milk", "c1");
        dynamo.Show(Cart, "A, B and c1 are cut off from the others. c1 adds milk.");
        dynamo.AddToCart("eggs", "c2").Show(Cart, "c2 adds eggs. D and E stand in for A and B.");
        dynamo.Heal().RunFor(1.Seconds());
        dynamo.Show(Cart, $"The network heals, and A and B keep {Kept(dynamo, Cart)}.").Settle();
    });

    /// <summary>Two clients read the empty cart, and both put at A. Nothing fails.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun OneCoordinator(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            foreach (var client in dynamo.Clients) dynamo.Get(Cart, client, via: "A");
            dynamo.Show(Cart, "c1 and c2 both read the empty cart, so both have an empty context.");
            dynamo.Put(Cart, "milk", "c1").RunFor(10.Milliseconds()).Show(Cart, "c1 puts milk at A.");
            var replaces = rules?.DotPerWrite == false
                ? "Its clock is [A:2], so it seems to descend from the milk's [A:1]."
                : "Its context is empty, so it replaces nothing.";
            dynamo.Put(Cart, "eggs", "c2").RunFor(10.Milliseconds());
            dynamo.Show(Cart, $"c2 puts eggs at A, too. {replaces}").Get(Cart, "c1");
            dynamo.Show(Cart, $"c1 reads the cart. The replicas have {Kept(dynamo, Cart)}.").Settle();
        });

    /// <summary>Two of the three replicas crash, and a client writes.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun TwoReplicasDown(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.Show("x", "The replicas of x are A, B and C. A put needs two nodes.");
            dynamo.Crash("B").Show("x", "B crashes. Two replicas are left, which is still enough.");
            dynamo.Crash("C").Show("x", "C crashes, too. A, D and E still run.");
            var isDone = dynamo.TryPut("x", "1");
            dynamo.Show("x", $"c1 puts x = 1 at A, which {(isDone ? "turns to D and E" : "asks only the replicas")}.");
            dynamo.Run.Judge(DynamoProperties.AlwaysWriteable, isDone ? null : "The put fails, with three nodes up.");
        });

    /// <summary>A client writes while all replicas are down. Then they restart.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun AllReplicasDown(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.Crash("A").Crash("B").Crash("C").Show("x", "All three replicas of x are down.");
            dynamo.Put("x", "1", via: "D").Show("x", "c1 puts x = 1. D and E stand in, and store it with hints.");
            dynamo.Restart("A").Restart("B").Restart("C").Show("x", "The replicas restart.").RunFor(1.Seconds());
            var step = dynamo.CopyAt("A", "x") is null ? "keep their copies to themselves" : "hand their copies over";
            dynamo.Show("x", $"The fallback nodes {step}.").Settle();
        });

    /// <summary>C misses a put, and then takes part in a get, before any background task.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun MissedPut(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(3, seed: schedule, rules: rules).Play(dynamo =>
        {
            dynamo.Crash("C").Show("x", "C crashes. There are only three nodes, so nobody can stand in for it.");
            dynamo.Put("x", "1").RunFor(10.Milliseconds())
                .Show("x", "c1 puts x = 1. Two replicas are enough for that.");
            dynamo.Restart("C").Show("x", "C restarts, and doesn't know that it has missed a put.").Get("x");
            var isStale = dynamo.RunFor(50.Milliseconds()).CopyAt("C", "x") is null;
            dynamo.Show("x", $"c1 gets x. A sees that C is behind, and {(isStale ? "does nothing" : "sends it x")}.");
            dynamo.Run.Judge(DynamoProperties.RepairedByRead, isStale ? "C still has no x." : null);
        });

    /// <summary>A fallback node dies for good with C's copy, and nobody reads the key.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun LostHint(Schedule schedule, DynamoRules? rules = null) => Play(schedule, rules, dynamo =>
    {
        dynamo.Crash("C").Show("x", "C, one of the replicas of x, crashes.");
        dynamo.Put("x", "1").RunFor(150.Milliseconds()).Show("x", "c1 puts x = 1, and D keeps a copy for C.");
        dynamo.Crash("D").Restart("C").Show("x", "D dies for good, and C restarts.");
        var step = dynamo.RunFor(5.Seconds()).CopyAt("C", "x") is null ? "never compare" : "compare";
        dynamo.Show("x", $"Nobody reads x, and the replicas {step} their keys.").Settle();
    });

    /// <summary>One node has the three tokens that follow a key, and loses its disk.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun DeadDisk(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(4, seed: schedule, rules: rules, options: new() { Tokens = 64 }).Play(dynamo =>
        {
            var byToken = new HashRing(dynamo.Ring.Tokens, DynamoRules.All with { DistinctNodes = false });
            var key = Keys(10_000).FirstOrDefault(key => byToken.ReplicasOf(key, 3).Distinct().Count() == 1, "x");
            var replicas = dynamo.ReplicasOf(key);
            var owner = replicas[0];
            var names = Words.List(replicas.Select(replica => replica.Name));
            dynamo.Show(key, $"{owner} has the three tokens that follow {key}. The key's replicas are {names}.");
            dynamo.Put(key, "1").RunFor(10.Milliseconds()).Show(key, $"c1 puts {key} = 1, and is told “done”.");
            var disk = dynamo.Crash(owner).Show(key, $"{owner} crashes, because its disk has died.").Run[owner].Disk;
            foreach (var file in disk.Files()) disk.Delete(file);
            dynamo.Restart(owner).Show(key, $"{owner} restarts with an empty disk.");
        });

    /// <summary>A fifth node joins four.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun Growth(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(4, seed: schedule, rules: rules, options: new() { Tokens = 64 }).Play(dynamo =>
        {
            var before = dynamo.Ring;
            dynamo.Frame("Four nodes share the keys.", Load(before));
            dynamo.Join("E").Frame("The administrator tells A that a new node, E, has joined.", Rings(dynamo));
            var after = dynamo.Settle().Server("A").Ring;
            dynamo.Frame("Gossip spreads the news, and now five nodes share the keys.", Load(after));
            var moved = Keys(1000).Count(key => before.ReplicasOf(key, 1)[0] != after.ReplicasOf(key, 1)[0]) / 1000.0;
            var sentence = $"{DynamoDiagrams.Percent(moved)} of the keys have got a new first replica.";
            dynamo.Frame(sentence, DynamoDiagrams.Bars("The keys", [("move", moved), ("stay", 1 - moved)]));
            dynamo.Run.Judge(DynamoProperties.FewMoves, moved > 0.4 ? "E needs only a fifth of them." : null);
        });

    /// <summary>Thirty nodes pick their tokens at random. Each key has one copy.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun ThirtyNodes(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(30, 1, schedule, rules, new() { N = 1, R = 1, W = 1, Tokens = 32 }).Play(dynamo =>
        {
            var (busiest, share) = dynamo.Put("x", "1").Ring.Shares(1).MaxBy(node => node.Value);
            var tokens = Words.Count(dynamo.Ring.Tokens.Count / 30, "random token");
            var (idlest, least) = dynamo.Ring.Shares(1).MinBy(node => node.Value);
            var fair = ("fair", 1.0 / 30);
            dynamo.Frame("Thirty nodes should get a thirtieth of the keys each.", Shares(fair));
            dynamo.Frame($"Each node has {tokens}. These five have the most keys.", Load(dynamo.Ring));
            dynamo.Frame($"{idlest} has the shortest part of the ring.", Shares(fair, (idlest.Name, least)));
            dynamo.Frame($"{busiest} has the longest.", Shares(fair, (idlest.Name, least), (busiest.Name, share)));
            var harm = $"{busiest} has {Words.Number(Math.Round(30 * share, 1))} times its share.";
            dynamo.Run.Judge(DynamoProperties.EvenLoad, 30 * share >= 2 ? harm : null);
        });

    /// <summary>The administrator logs in to two new nodes, and tells each to join.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun TwoJoins(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(3, seed: schedule, rules: rules).Play(dynamo =>
        {
            dynamo.Frame("A, B and C know each other.", Rings(dynamo));
            dynamo.Join("D", via: "D").Frame("The administrator tells the new node D to join.", Rings(dynamo));
            dynamo.Join("E", via: "E").Frame("Then E is told to join. Nobody else is told.", Rings(dynamo));
            var peers = rules?.Seeds == false ? "only with the ring that it knows" : "with the seed A, too";
            dynamo.RunFor(10.Seconds()).Frame($"Each node gossips {peers}.", Rings(dynamo)).Settle();
        });

    /// <summary>One client removes the milk while another, cut off from it, adds eggs.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun RemovedMilk(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.AddToCart("milk", "c1").RunFor(10.Milliseconds()).Show(Cart, "The cart has milk.");
            dynamo.Partition("A", "B", "c1").RemoveFromCart("milk", "c1");
            dynamo.Show(Cart, "The network splits, and c1 removes the milk.");
            dynamo.AddToCart("eggs", "c2").Show(Cart, "On the other side, c2 adds eggs to the old cart.");
            var items = dynamo.Heal().Settle().ViewCart("c1");
            dynamo.Show(Cart, $"The network heals. c1 merges the two siblings into “{items}”.");
        });

    /// <summary>B misses one of A's versions, and gets the next. A client reads only B.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun MissedSibling(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(2, 3, schedule, rules, new() { N = 2, R = 1, W = 1 }).Play(dynamo =>
        {
            dynamo.Partition("B").Put(Cart, "milk", "c1").Heal().Show(Cart, "c1 puts milk at A. B misses that put.");
            dynamo.Put(Cart, "eggs", "c2", via: "A").RunFor(10.Milliseconds());
            dynamo.Show(Cart, "c2 puts eggs at A, without having seen the milk.");
            var read = dynamo.Get(Cart, "c3", via: "B");
            dynamo.Show(Cart, $"c3 reads B. It writes back what it found, with the context {read.Context}.");
            dynamo.Put(Cart, string.Join(", ", read.Values), "c3").Settle();
        });

    /// <summary>
    /// A fallback node coordinates a put, hands it over, and coordinates another.
    /// </summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun FallbackTwice(Schedule schedule, DynamoRules? rules = null) =>
        Play(schedule, rules, dynamo =>
        {
            dynamo.Partition("D", "E", "c1").Put("x", "1", "c1", via: "D").Heal().RunFor(1.Seconds());
            dynamo.Show("x", "D reaches no replica, so it coordinates c1's put. Later it hands x over.");
            dynamo.Partition("D", "E", "c2").Put("x", "2", "c2", via: "D");
            dynamo.Show("x", "D is cut off again, and coordinates a put of c2, which has read nothing.");
            dynamo.Put("x", "3", "c1", via: "A").Heal().RunFor(1.Seconds());
            dynamo.Show("x", "c1 replaces its own version, with the context [D:1]. The network heals.").Settle();
        });

    /// <summary>C misses updates in several parts of the ring, and nobody reads them.</summary>
    /// <inheritdoc cref="SplitCart"/>
    public static ScenarioRun MissedKeys(Schedule schedule, DynamoRules? rules = null) =>
        new DynamoCluster(3, seed: schedule, rules: rules).Play(dynamo =>
        {
            foreach (var key in Keys(4))
            {
                dynamo.Put(key, "old").RunFor(10.Milliseconds()).Crash("C");
                dynamo.Put(key, "new").RunFor(10.Milliseconds()).Restart("C").Settle();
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
            var count = dynamo.Heal().Settle().AddToCounter("x", client: "c2");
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
        return new DynamoCluster(3, 1, schedule, rules, options).Play(dynamo =>
        {
            string? acknowledged = null;
            foreach (var value in Keys(6))
            {
                var via = random.Pick(dynamo.Servers);
                var down = dynamo.Servers.Where(node => node != via && random.Chance(0.4)).ToList();
                var up = options.N - down.Count;
                foreach (var node in down) dynamo.Crash(node);
                if (dynamo.TryGet("x", via: via) is { } found)
                {
                    Check(up >= options.R, $"A get succeeds with {up} of R = {options.R} nodes.");
                    if (acknowledged is not null && options.R + options.W > options.N)
                        Check(found.Values.Contains(acknowledged), $"A get misses x = {acknowledged}.");
                }

                acknowledged = dynamo.TryPut("x", value, via: via) ? value : null;
                Check(acknowledged is null || up >= options.W, $"A put succeeds with {up} of W = {options.W} nodes.");
                foreach (var node in down) dynamo.RunFor(10.Milliseconds()).Restart(node);
            }

            void Check(bool holds, string harm) => dynamo.Run.Judge(DynamoProperties.Quorums, holds ? null : harm);
        });
    }

    private static ScenarioRun Play(Schedule schedule, DynamoRules? rules, Action<DynamoCluster> story) =>
        new DynamoCluster(seed: schedule, rules: rules).Play(story);

    private static DynamoCluster Show(this DynamoCluster dynamo, string key, string sentence) =>
        dynamo.Frame(sentence, dynamo.Picture(key));

    private static string Kept(DynamoCluster dynamo, string key) =>
        dynamo.Server("A")[key].Versions.Count == 1 ? "only the later version" : "both versions";

    private static IEnumerable<string> Keys(int count) => Enumerable.Range(1, count).Select(number => $"k{number}");

    private static StripDiagram Shares(params IEnumerable<(string Node, double Share)> shares) =>
        DynamoDiagrams.Bars("The nodes' shares of the keys", shares);

    private static StripDiagram Load(HashRing ring) => Shares(
        ring.Shares(1).OrderByDescending(node => node.Value).Take(5).Select(node => (node.Key.Name, node.Value)));

    private static StripDiagram Rings(DynamoCluster dynamo) => new(
        "The ring that each node knows",
        from node in dynamo.Servers
        select new Strip(node.Name,
        [
            .. from member in dynamo.Servers.Index()
               where dynamo.Server(node).Ring.Nodes.Contains(member.Item)
               select new StripCell(member.Index, member.Index + 1, member.Item.Name, member.Index),
        ]));
}
