using Workbook.Sim;
using static Workbook.Ethereum.EthereumGuarantees;

namespace Workbook.Ethereum;

/// <summary>The operations that users can start at their nodes while the network runs.</summary>
public sealed partial class World
{
    private readonly List<Transaction> _paid = [];

    /// <summary>
    /// Ends the faults, and checks that all honest nodes reach the same chain, that every payment
    /// that was once mined is in a block or a pool, and that no payment answered two requests.
    /// </summary>
    public override World EndInPeace()
    {
        base.EndInPeace();
        if (Run.IsCutOff) return this;

        // Only a new block makes nodes compare their chains, and on a stage nobody mines unasked.
        if (!Agree()) Tell<EthereumNode>(Honest().MaxBy(node => node.Height)!.Self, node => node.FindBlock());
        if (Run.Eventually(OneChain, Agree, Patience).RunToDeadlines().IsCutOff) return this;
        var isLost = _paid.Exists(payment => ReceiptOf(payment) is null
            && !_nodes.Exists(node => this[node].Pool.Any(waiting => waiting.Hash == payment.Hash)));
        Run.Judge(Kept, isLost ? "A mined payment is now in no block and no pool" : null);
        var areOne = _paid.DistinctBy(payment => payment.Hash).Count() < _paid.Count;
        Run.Judge(Kept, areOne ? "Two requests were answered by one payment" : null);
        return this;

        IEnumerable<EthereumNode> Honest() => Up.Select(node => this[node]).Where(node => !node.Tree.Head.IsForged);

        bool Agree() => Honest().DistinctBy(node => node.Tree.Head.Block.Hash).Count() <= 1;
    }

    /// <inheritdoc/>
    protected override TimeSpan Patience => Longest;

    /// <summary>
    /// Alice's wallet talks to the first node, Bob's to the second, Mallory's to the third.
    /// </summary>
    private IEnumerable<ClientOperation> OperationsOf(NodeId name, Wallet payer, Wallet payee) =>
    [
        new(name, $"{payer.Name} pays {payee.Name} 1 ether", process => Pay((EthereumNode)process, payer, payee)),
        new(name, "find a block", process =>
        {
            var node = (EthereumNode)process;
            node.FindBlock();
            return Task.FromResult($"its chain has {node.Height} blocks");
        }),
        new(name, $"{payer.Name}'s balance", process =>
            Task.FromResult(Ether.Text(((EthereumNode)process).State.BalanceOf(payer.Address)))) { IsRead = true },
    ];

    /// <summary>
    /// Pays one ether, and signs again if another transaction has used the nonce first.
    /// </summary>
    private async Task<string> Pay(EthereumNode node, Wallet payer, Wallet payee)
    {
        while (true)
        {
            // A node takes a later nonce on trust, so the wallet must not promise more than it has.
            var waiting = node.Pool.Count(pooled => pooled.Sender() == payer.Address);
            if (node.State.BalanceOf(payer.Address) <= (1.1 * (waiting + 1)).Ethers())
                return "refused: too little money";
            var payment = payer.Sign(payee.Address, [], 1.Ethers(), node);
            if (node.Submit(payment) is { } refusal) return $"refused: {refusal}";
            if (await node.Await(payment) is null) continue;
            _paid.Add(payment);
            return "done";
        }
    }
}
