using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Blockstack.BlockstackProperties;

namespace Workbook.Blockstack;

/// <summary>
/// Lecture 20's stage: two people want the same name (§4.4). Each machine is a Bitcoin peer
/// together with the name server that reads its chain.
/// </summary>
public sealed class BlockstackStage() : SystemStage<BlockstackCluster, BlockstackRules>(BlockstackRules.Table)
{
    internal const string Name = "pizza.id";
    internal const string Ann = "ann";
    internal const string Eve = "eve";

    internal static readonly string[] Users = [Ann, Eve, "bob"];

    private NameContest _contest = null!;
    private BlockstackStagePicture _picture = null!;

    protected internal override string Title => "Who owns a name?";

    protected internal override string FreePlayPrompt =>
        "Claim the name pizza.id for ann or for eve, and mine the blocks yourself. Who gets it, and who decides?";

    protected internal override string Introduction =>
        "Nobody hands out names here. People write claims into Bitcoin's chain, and each works out who owns pizza.id.";

    protected internal override IEnumerable<StageScenario> Scenarios => BlockstackStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScore(Violation);

    protected internal override StageView Picture => _picture.GetView(Violation);

    protected internal override string VisibleMachines => "ann bob eve";

    protected internal override string PeopleAtMachines => "ann Ann, bob Bob, eve Eve";

    /// <summary>Every pair of these three has a link.</summary>
    protected internal override string LinkedGroups => "ann eve bob";

    protected internal override TimeSpan VirtualTimePerSecond => 6.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(BlockstackRules.PreorderFirst),
        nameof(BlockstackRules.PreorderInEarlierBlock),
        nameof(BlockstackRules.WaitForConfirmations));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreatePeerButton(Ann, "preorder", SendPreorder),
        CreatePeerButton(Ann, "claim", SendClaim),
        CreatePeerButton(Eve, "preorder", SendPreorder),
        CreatePeerButton(Eve, "claim", SendClaim),
        CreatePeerButton(Eve, "mine", MineBlock),
        CreatePeerButton("bob", "mine", MineBlock),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make somebody pay for the name and not get it", () => _contest.HasPaidInVain)
        {
            Hint = "A preorder costs money. Does it reserve anything, if nobody can read it?",
            Lesson = "Miners know nothing about names, so both claims got into the chain. But everybody reads them in "
                + "the same order, and the first valid one wins. That makes names unique with nobody in charge.",
            SolutionScript = """
                seed 1 until 36s; 1ms ann preorder
                100ms eve preorder — By chance, eve wants the same name.
                6000ms bob mine — Both have paid. Put their preorders into a block.
                12000ms ann claim — Neither knows that the other wants the same name.
                13000ms eve claim — Let eve claim it, too.
                18000ms bob mine — Will the miner reject one of them?
                24000ms bob mine — Confirm that block.
                """,
        },
        new("steal the name, although a claim needs a preorder",
            () => Violation?.Property == FirstCome && DisabledRule != nameof(BlockstackRules.PreorderFirst))
        {
            Hint = "eve has just read ann's waiting claim. Is it really too late for her to preorder?",
            Lesson = "eve's preorder and claim got into one block, ahead of ann's claim. So Blockstack demands the "
                + "preorder in an earlier block. By the time a thief learns the name, the owner is a block ahead.",
            SolutionScript = """
                seed 1 until 42s; without PreorderInEarlierBlock
                1ms ann preorder; 6000ms bob mine; 12000ms ann claim
                16000ms eve preorder — eve has just learned which name ann wants.
                20000ms eve claim — She does not wait for a block.
                25000ms bob mine — Miners put the highest fee first.
                30000ms bob mine — Confirm that block.
                """,
            WhyTooLate = () => _contest.IsClaimMined(Ann) && !_contest.IsClaimMined(Eve)
                ? "ann's claim is in a block, and eve's is not. eve had to act while ann's claim was waiting."
                : null,
            HowRulePrevents = record => record.Kind == TraceKind.State && DoesEveLackPreorderAt(record.Node)
                ? "eve's claim is in the chain, but it does not count: she has no preorder in an earlier block."
                : null,
        },
        new("take the name away from its owner", () => Violation?.Property == StableOwnership)
        {
            Hint = "eve has been cut off since before ann's claim. Which chain do peers believe?",
            Lesson = "A name is only as safe as the chain under it. Blockstack left Namecoin for Bitcoin "
                + "because one mining pool had more than half of Namecoin's power, and could have done this.",
            SolutionScript = """
                seed 1 until 90s; 1ms ann preorder; 100ms eve preorder; 6000ms bob mine; 11000ms isolate eve
                12000ms ann claim; 17000ms bob mine; 18000ms bob mine
                24000ms eve claim — ann owns the name. But in eve's chain it is still free.
                26000ms eve mine — eve is two blocks behind.
                28000ms eve mine — She is one block behind.
                30000ms eve mine — A tie is not enough.
                32000ms reconnect eve — Bitcoin's peers follow the longest chain.
                """,
        },
    ];

    protected override BlockstackCluster Boot(Schedule schedule, BlockstackRules rules)
    {
        var bitcoin = new BitcoinCluster(schedule, BitcoinStage.ManualMiningOptions with { PeerNames = Users });
        var cluster = new BlockstackCluster(bitcoin, rules, confirmations: 2, Trick.None);
        cluster.RunFor(2.Seconds());
        _contest = new(cluster);
        _picture = new(cluster, _contest);

        // A violation ends the run. So a theft is reported only when no message is in flight, and
        // the other peers have had their chance to see it.
        cluster.Run.Always(() => _contest.FindTheft() is { } theft && cluster.Run.ListInFlight() is [] ? theft : null);
        return cluster;
    }

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(BlockstackRules.PreorderFirst) => "A claim needs a preorder",
        nameof(BlockstackRules.PreorderInEarlierBlock) => "The preorder must be in an earlier block",
        _ => "A block counts only with another on top",
    };

    protected internal override Shape ShapeOf(NodeId machine) => Shape.Person;

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        var owner = _contest.OwnerAt((BitcoinPeer)process);
        var status = (process.Self.Name, owner) switch
        {
            (Ann, Ann) => "“It’s mine!”",
            (Ann, Eve) => "“That was my idea!”",
            (Ann, _) => "sells pizza",
            (Eve, Eve) => "“Want to buy it?”",
            (Eve, Ann) => "“Too late.”",
            (Eve, _) => "resells names",
            _ => "mines blocks",
        };
        return new(status);
    }

    protected internal override string? LabelOf(Message message) => message switch
    {
        TransactionMessage sent => IsPreorder(_contest.ClaimsByTxid[sent.Txid]) ? "preorder (a hash)" : $"claim {Name}",
        BlockMessage sent => $"block {_contest.ToBlockNumber(sent.Block.CoinbaseHeight ?? 0)}",
        Inventory => "",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.TrackEvent(record);
        return _contest.Explain(record);
    }

    internal static long FeeOf(NodeId person) => BitcoinWallet.DefaultFee * (person.Name == Eve ? 10 : 1);

    internal static bool IsPreorder(NameClaim claim) => claim.GetKind() == NameOperationKind.Preorder;

    /// <summary>Returns no sentence, because the new block gets its own caption.</summary>
    private static string? MineBlock(BitcoinPeer peer)
    {
        peer.Mine();
        return null;
    }

    private static string DescribeMissingCoin(BitcoinPeer peer) =>
        $"{peer.Self}'s money is tied up until a block has her last transaction.";

    private ClientOperation CreatePeerButton(string person, string name, Func<BitcoinPeer, string?> act) =>
        CreateButton<BitcoinPeer>(person, name, act);

    private bool DoesEveLackPreorderAt(NodeId peer) => Cluster.Server(peer).Names.Rejected
        .Any(rejection => _contest.ClaimsByTxid[rejection.Txid].Peer.Name == Eve && rejection.LacksPreorder);

    private bool HasValidPreorder(BitcoinPeer peer) =>
        _contest.Preorders.TryGetValue(peer.Self.Name, out var preorder)
        && !peer.IsLost(preorder.Txid)
        && !_contest.IsIgnored(preorder)
        && peer.Chain.CountConfirmations(preorder.Txid) <= NameTable.PreorderLifetimeBlocks;

    private string? SendPreorder(BitcoinPeer peer)
    {
        if (HasValidPreorder(peer)) return $"{peer.Self} has already sent a preorder.";
        if (peer.Wallet.Coins.Count == 0) return DescribeMissingCoin(peer);

        var claim = Cluster.Preorder(peer.Self, Name, FeeOf(peer.Self));
        _contest.ClaimsByTxid[claim.Txid] = claim;
        _contest.Preorders[peer.Self.Name] = claim;
        return null;
    }

    private string SendClaim(BitcoinPeer peer)
    {
        var pendingClaim = _contest.ClaimsByTxid.Values
            .LastOrDefault(sent => sent.Peer == peer.Self && peer.Pool.Find(sent.Txid) is not null);
        if (pendingClaim is not null && !IsPreorder(pendingClaim))
            return $"{peer.Self}'s claim still waits for a block.";

        // It spends the change of a waiting preorder, so that miners keep the two in order.
        var change = pendingClaim?.GetChangeCoin();
        if (change is null && peer.Wallet.Coins.Count == 0) return DescribeMissingCoin(peer);

        var unsentClaim = _contest.Preorders.GetValueOrDefault(peer.Self.Name) ?? Cluster.PrepareClaim(peer.Self, Name);
        var claim = Cluster.Register(unsentClaim, zoneFile: "", change, FeeOf(peer.Self));
        _contest.ClaimsByTxid[claim.Txid] = claim;
        return $"{peer.Self} claims {Name} in plain text, "
            + (peer.Self.Name == Eve ? "and offers miners ten times the usual fee." : "which any peer can read.");
    }
}
