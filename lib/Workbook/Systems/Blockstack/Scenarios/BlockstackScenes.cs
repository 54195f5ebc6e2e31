using Workbook.Bitcoin;
using Workbook.Check;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackGuarantees;

namespace Workbook.Blockstack;

/// <summary>
/// Scenes that show why each rule is needed. Names are registered in a real chain. A scene is a
/// function of its schedule, which can be just a seed.
/// </summary>
public static partial class BlockstackScenes
{
    private const string Wanted = "rtm.id";
    private const long Fee = 1000, HighFee = 10 * Fee;

    /// <summary>
    /// p1 registers a name. A thief at p5 sees the waiting transaction, and claims the same name
    /// with ten times the fee.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static SceneRun FrontRunner(Schedule schedule, BlockstackRules? rules = null)
    {
        var names = new BlockstackCluster(schedule, rules);
        return names.Play(_ => JudgeOwner(names, Overtake(names), names.Rules.PreorderFirst
            ? "p5's last-minute preorder counted, so p1's earlier preorder was no protection."
            : "p1 asked first, but p5 copied the name and jumped the queue."));
    }

    /// <summary>
    /// A thief at p5 reads p1's preorder, and hashes a word list with every address in the chain.
    /// If the thief finds the name, it preorders and registers while p1 still waits for
    /// confirmations. The scene fails if the thief gets the name.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static SceneRun Dictionary(Schedule schedule, BlockstackRules? rules = null)
    {
        string[] words = ["mit.id", "frans.id", "rtm.id", "ann.id"];
        var names = new BlockstackCluster(schedule, rules);
        return names.Play(_ =>
        {
            var claim = names.Preorder("p1", Wanted);
            Step(names.RunFor(20.Seconds()), "p1 sends a preorder: a hash of the name and the owner's address.");
            var (chain, sender) = (names["p5"].Chain, names["p1"].Wallet.Script);
            NameOperation.Read(claim.Bytes.Span, out var seen);
            var known = chain.Blocks.SelectMany(block => block.Block!.Transactions)
                .SelectMany(transaction => transaction.Outputs)
                .Select(output => output.ScriptPubKey).Distinct().ToList();
            var guessed = words.FirstOrDefault(
                word => known.Any(owner => NameOperation.Claim(word, sender, owner) == seen.NameHash));
            Step(names, $"p5 hashes likely names with every address in the chain, and finds {guessed ?? "no match"}.");
            if (guessed is not null)
            {
                var copy = names.Preorder("p5", guessed, HighFee);
                names.Run.RunUntil(() => chain.Confirmations(copy.Txid) > 0, 10.Hours());
                names.Register(copy);
                Step(names.RunFor(20.Seconds()), "p5 preorders and registers while p1 still waits for confirmations.");

                // The last frame has room only for the registrations.
                names.Labels.Remove(claim.Txid);
                names.Labels.Remove(copy.Txid);
            }

            claim = names.Confirm(claim).Register(claim);
            JudgeOwner(names.Confirm(claim), claim, "p1's hash hid nothing, because p5 could guess all of its inputs.");
        });
    }

    /// <summary>
    /// p1 and p5 both preorder a name, and then the network splits. Each registers on its own side,
    /// waits for at most four blocks, and asks its own server who owns the name. Then the network
    /// heals. The scene fails if an owner loses the name.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static SceneRun Reorganisation(Schedule schedule, BlockstackRules? rules = null)
    {
        var (names, isTold) = (new BlockstackCluster(schedule, rules), false);
        names.Run.Sometimes("both sides had the name in a block", () => isTold);
        return names.Play(_ =>
        {
            NameClaim[] claims = [names.Preorder("p1", Wanted), names.Preorder("p5", Wanted)];
            foreach (var claim in claims) names.Confirm(claim);
            Step(names.Partition("p1", "p2", "p3", "p4"), $"p1 and p5 both preorder {Wanted}. The network splits.");
            claims = [.. claims.Select(claim => names.Register(claim))];
            Step(names, "Each registers the name on its own side.");
            var last = names["p1"].Chain.Height + 4;
            names.Run.RunUntil(
                () => claims.All(IsMined) || claims.Any(claim => names[claim.Peer].Chain.Height >= last), 20.Hours());
            isTold = claims.All(IsMined);
            NodeId[] told = [.. claims.Where(claim => HasName(names, claim)).Select(claim => claim.Peer)];
            Step(names, $"Both sides mine. {Owner(names, "p1")} {Owner(names, "p5")}");
            Step(names.Heal().RunBlocks(names.Confirmations + 6), "The network heals, and the longer branch wins.");
            var loser = claims.FirstOrDefault(claim => told.Contains(claim.Peer) && !HasName(names, claim));
            names.Run.Judge(Stable, loser is null ? null
                : $"{loser.Peer} was told that it owns {Wanted}, but has lost the name without a transfer.");

            bool IsMined(NameClaim claim) => names[claim.Peer].Chain.Confirmations(claim.Txid) > 0;
        });
    }

    /// <summary>
    /// p1 and p2 swap names while they are cut off. The other branch wins, and p1's transfer is
    /// invalid there. Servers do not wait for confirmations in this scene.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static SceneRun HalfSwap(Schedule schedule, BlockstackRules? rules = null)
    {
        var (names, isLeft) = (new BlockstackCluster(schedule, rules, confirmations: 1), false);
        names.Run.SometimesInTheEnd("the chain has left the first transfer", () => isLeft);
        return names.Play(_ =>
        {
            var (given, back) = Exchange(names);
            isLeft = names["p1"].Chain.Confirmations(given.Txid) == 0;
            var (hasX, hasY) = (HasName(names, given), HasName(names, back));
            SwapStep(names, $"The network heals, and the longer branch wins. {Owner(names, "p2", "y.id")}");
            names.Run.Judge(Swap, hasX == hasY ? null
                : $"{(hasY ? "p1" : "p2")} now has both names, and {(hasY ? "p2" : "p1")} has neither.");
        });
    }

    internal static NameClaim Overtake(BlockstackCluster names)
    {
        var isPreordered = names.Rules.PreorderFirst;
        var claim = isPreordered ? names.Preorder("p1", Wanted) : names.Want("p1", Wanted);
        if (isPreordered) names.Confirm(claim);
        Step(names, isPreordered ? $"p1 preorders {Wanted}, hidden behind a hash." : $"p1 wants the name {Wanted}.");
        claim = names.Register(claim, "", null, Fee);
        Step(names.RunFor(20.Seconds()), "p1 sends its registration. Every peer can read the name in it.");
        var copy = isPreordered ? names.Preorder("p5", Wanted, HighFee) : names.Want("p5", Wanted);

        // The registration spends the preorder's change, so that both fit into one block.
        var change = isPreordered ? Coin.Of(copy.Transaction, copy.Transaction.Outputs.Count - 1) : null;
        names.Register(copy, "", change, HighFee);
        Step(names, "p5 claims the same name, and offers the miners ten times the fee.");
        names.Confirm(claim);
        return claim;
    }

    internal static (NameClaim Given, NameClaim Back) Exchange(BlockstackCluster names)
    {
        var (x, y) = (names.Own("p1", "x.id"), names.Own("p2", "y.id"));
        names.Labels.Clear();
        names["p1"].Connect("p2");
        names["p2"].Connect("p1");
        names.Partition("p1", "p2");
        var (given, wallet) = (names.Transfer(x, "p2"), names["p1"].Wallet);
        var rival = Payment.Spend(Coin.Of(x.Transaction, 1)).Pay(wallet.Script, Payment.Dust / 2).Sign(x.Owner);
        names.Labels[rival.Txid] = "p1 spends the coin";
        names["p5"].Submit(rival);
        SwapStep(names, "p1 and p2 are cut off from the other peers, such as p5. p1 transfers x.id to p2, in a "
            + "transaction that spends a coin. But p1 also gives p5 a transaction that spends the same coin.");
        var back = names.Confirm(given).Transfer(y, "p1");
        SwapStep(names.RunFor(5.Seconds()), "p2 sees p1's transfer in a block, and transfers y.id in return.");

        // The two stop mining, so that the others get ahead.
        foreach (var peer in (NodeId[])["p1", "p2"]) names[peer].HashRate = 0;
        names.Run.RunUntil(() => names["p5"].Chain.Height > names["p1"].Chain.Height, 20.Hours());
        SwapStep(names, "p5's branch is longer. There the coin is gone, so p1's transfer can't be mined. "
            + "But p2's transfer is still valid.");
        names.Heal().RunBlocks(6);
        return (given, back);
    }

    private static bool HasName(BlockstackCluster names, NameClaim claim) =>
        names.Server(claim.Peer).Lookup(claim.Name)?.Owner.Equals(claim.OwnerScript) == true;

    private static void JudgeOwner(BlockstackCluster names, NameClaim claim, string harm)
    {
        Step(names, $"Both claims are mined. {Owner(names, claim.Peer)}");
        names.Run.Judge(FirstCome, HasName(names, claim) ? null : harm);
    }

    private static string Owner(BlockstackCluster names, NodeId peer, string name = Wanted)
    {
        var owner = names.Server(peer).Lookup(name) is { } known ? names.OwnerOf(known.Owner) : "nobody";
        return $"{peer}'s server says that {owner} owns {name}.";
    }

    private static void Step(BlockstackCluster names, string sentence) => Step(names, sentence, ["p1", "p5"]);

    private static void SwapStep(BlockstackCluster names, string sentence) => Step(names, sentence, ["p1", "p2", "p5"]);

    private static void Step(BlockstackCluster names, string sentence, NodeId[] rows) =>
        names.Frame(sentence, names.Bitcoin.Chains(rows, sent => names.Labels.GetValueOrDefault(sent.Txid)));
}
