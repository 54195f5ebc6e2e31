using System.Text;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// The past with which the mining stage begins. eve earns a coin in block 1, and pays the shop with
/// it in block 2.
/// </summary>
/// <remarks>
/// To spend a coin here, an input gives the owner's name instead of a signature. The stage replays
/// its run after each of the reader's moves, and real keys would take longer than all the mining.
/// Names are safe enough, because the stage lets eve spend only her own coin.
/// </remarks>
internal sealed class ShopPayment
{
    /// <summary>The height of the block that holds the payment.</summary>
    public const int Height = 2;

    public ShopPayment(ChainRules rules, NodeId buyer, NodeId miner)
    {
        var tree = new BlockTree(rules);
        var rewardBlock = MineBlock(tree.FirstBlock, buyer, payments: []);
        var reward = new TxOutPoint(rewardBlock.Transactions[0].Txid, Index: 0);
        var coin = new TxInput(reward, BitcoinScript.Of(EncodeName(buyer)));

        var payment = new BitcoinTransaction([coin], [new TxOutput(rules.Subsidy, ScriptOf("shop"))]);
        Refund = new BitcoinTransaction([coin], [new TxOutput(rules.Subsidy, ScriptOf(buyer))]);
        RefundId = Refund.Txid;

        var tip = tree.Add(rewardBlock.Header);
        var paymentBlock = MineBlock(tip, miner, [payment]);
        InitialBlocks = [new(rewardBlock, buyer, TimeSpan.Zero), new(paymentBlock, miner, TimeSpan.Zero)];

        BitcoinBlock MineBlock(KnownBlock parent, NodeId blockMiner, BitcoinTransaction[] payments)
        {
            var time = parent.Header.Time + rules.BlockSeconds;
            var emptyTemplate = tree.CreateTemplate(parent, ScriptOf(blockMiner), time, blockMiner.Name);
            var template = emptyTemplate with { Transactions = payments };
            return template.Mine(new MiningOptions { Threads = 1 });
        }
    }

    /// <summary>Blocks 1 and 2.</summary>
    public IReadOnlyList<FoundBlock> InitialBlocks { get; }

    /// <summary>The payment that eve would rather have made: the same coin, to herself.</summary>
    public BitcoinTransaction Refund { get; }

    public Hash256 RefundId { get; }

    /// <summary>The output script that pays somebody.</summary>
    public static BitcoinScript ScriptOf(NodeId owner) => BitcoinScript.Of(EncodeName(owner), Opcode.OP_EQUAL);

    /// <summary>Whether a chain says that eve has kept her coin.</summary>
    public bool IsUndoneIn(BlockChain chain) => chain.CountConfirmations(RefundId) > 0;

    private static byte[] EncodeName(NodeId owner) => Encoding.UTF8.GetBytes(owner.Name);
}
