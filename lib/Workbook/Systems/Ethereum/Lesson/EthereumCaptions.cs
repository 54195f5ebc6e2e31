using System.Globalization;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumStage;

namespace Workbook.Ethereum;

/// <summary>Puts the calls, blocks and amounts on the stage into words.</summary>
/// <param name="world">The stage's nodes.</param>
/// <param name="disabledRule">The rule that is off; empty when all are on.</param>
internal sealed class EthereumCaptions(EthereumCluster world, string disabledRule)
{
    // The names of the calls, in captions and on buttons.
    public const string DepositCall = "deposit 3";
    public const string WithdrawCall = "withdraw";
    public const string LoopCall = "loop forever";
    public const string RobberyCall = "rob bank";

    /// <summary>The transactions and blocks that have had their caption.</summary>
    private readonly HashSet<UInt256> _explainedHashes = [];
    private readonly HashSet<UInt256> _minedDepositHashes = [];

    /// <summary>Whether a deposit has been in alice's chain, and waits for a block again.</summary>
    public bool HasUndoneDeposit { get; private set; }

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record) => (record.Kind, record.Message) switch
    {
        (TraceKind.State, _) when record.Node.Name == Alice => DetectUndoneDeposit(world[Alice]),
        (TraceKind.Delivered, NewTransactions { Transactions: [var call] }) => ExplainCall(record.Peer, call),
        (TraceKind.Delivered, NewBlock(var block)) when record.Node.Name != Mallory => ExplainBlock(record.Node, block),
        _ => null,
    };

    private string? ExplainCall(NodeId sender, Transaction call)
    {
        var isNew = _explainedHashes.Add(call.Hash);
        return isNew ? $"{sender} has signed the call “{NameOf(call)}” and sent it to all nodes." : null;
    }

    private string? ExplainBlock(NodeId name, Block block)
    {
        var tree = world[name].Tree;
        var number = block.Header.Number;
        if (tree.Find(block.Header.Parent) is null)
            return $"{name} can't run block {number} without the block before it, and asks for that one.";

        var isNew = _explainedHashes.Add(block.Hash);
        if (!isNew) return null;

        if (tree.Find(block.Hash) is not { } knownBlock)
            return $"{name}'s node runs block {number} and gets a different state, so it rejects the block.";
        if (!tree.Head.HasInChain(knownBlock))
            return $"{name} already has another block {number}, and switches only to a longer chain.";
        return disabledRule == nameof(EthereumRules.CheckStateRoot)
            ? $"{name} accepts block {number} without checking the miner's result."
            : $"Each node that gets block {number} runs it again. {name}'s new state has the hash "
                + $"{FormatRoot(block.Header.StateRoot)}, just like the miner's, so the block is accepted.";
    }

    /// <summary>Says how the calls in a miner's new block have ended, and what they cost.</summary>
    public string DescribeMinedBlock(EthereumNode miner)
    {
        var head = miner.Tree.Head;
        var gas = head.Block.Header.GasUsed;
        var results = head.Block.Transactions.Zip(head.Receipts, DescribeResult)
            .DefaultIfEmpty("It has no calls to run.");
        var caption = $"{miner.Self} mines block {head.Number}. {string.Join(' ', results)}";
        if (gas == 0) return caption;

        var fee = FormatEther((ulong)gas * GasPrice);
        return $"{caption} The work, counted in gas, costs a fee of {fee} ether.";
    }

    public static string FormatEther(UInt256 wei) =>
        Ether.FromWei(wei).ToString("0.##", CultureInfo.InvariantCulture);

    public static string FormatRoot(UInt256 root) => EthereumNode.AbbreviateHash(root)[..4];

    public static string NameOf(Transaction call)
    {
        if (call.To == Loop) return LoopCall;
        if (call.To == Thief) return RobberyCall;
        return call.Value.IsZero ? WithdrawCall : DepositCall;
    }

    private string? DetectUndoneDeposit(EthereumNode alice)
    {
        var deposits = alice.Tree.Head.ChainTransactions.Where(call => call.To == Bank && !call.Value.IsZero);
        _minedDepositHashes.UnionWith(deposits.Select(call => call.Hash));
        if (HasUndoneDeposit) return null;

        HasUndoneDeposit = PendingCallsOf(alice).Any(call => _minedDepositHashes.Contains(call.Hash));
        return HasUndoneDeposit ? "alice switches to a longer chain, which lacks her deposit." : null;
    }

    private string DescribeResult(Transaction call, Receipt receipt) => NameOf(call) switch
    {
        LoopCall => "mallory's loop runs until its gas is used up.",
        WithdrawCall when receipt.Succeeded => "The bank's program pays alice back.",
        WithdrawCall => "The bank has nothing for alice, so her call fails.",
        _ when !receipt.Succeeded => $"The call “{NameOf(call)}” fails and is undone.",
        RobberyCall => disabledRule == ZeroBeforePaying
            ? "The bank pays before it sets mallory's balance to 0, so she can withdraw until it is empty."
            : "mallory's program gets only its own 1 ether back.",
        _ => "The bank's program takes 3 ether and credits them to alice.",
    };
}
