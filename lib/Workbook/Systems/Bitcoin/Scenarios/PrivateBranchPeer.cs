using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>An attacker publishes this many blocks that it has mined in secret.</summary>
internal sealed record BranchRevealed(int Blocks) : TraceEvent
{
    public override string Text => $"shows {Blocks} blocks that it has kept";
}

/// <summary>A peer that mines a private chain beside the public one.</summary>
internal abstract class PrivateBranchPeer(PeerSettings settings) : BitcoinPeer(settings)
{
    /// <summary>The private chain; null while it mines with the others.</summary>
    public BlockChain? Branch { get; private set; }

    /// <summary>The transactions that wait to be mined on the private chain.</summary>
    public MemoryPool? BranchPool { get; private set; }

    /// <summary>Whether the other peers would prefer the private chain.</summary>
    protected bool IsAhead
    {
        get
        {
            if (Branch is null) return false;
            return Settings.Rules.MostWorkWins
                ? Branch.Tip.ChainWork > Chain.Tip.ChainWork
                : Branch.Height > Chain.Height;
        }
    }

    internal override BlockChain MiningChain => Branch ?? Chain;

    /// <summary>Begins a private chain with the blocks given, which all know.</summary>
    protected void StartBranch(IEnumerable<BitcoinBlock> sharedBlocks)
    {
        Branch = new BlockChain(Settings.Chain, Settings.Rules, Settings.ScriptCache);
        foreach (var block in sharedBlocks) Branch.Add(block);
        BranchPool = new MemoryPool(Branch);
        RestartMiningTimer();
    }

    /// <summary>Shows everybody the private chain, and mines with the others again.</summary>
    protected void PublishBranch()
    {
        var secretBlocks = Branch!.Blocks.Where(block => Chain.Find(block.Hash) is null)
            .Select(block => block.Block!)
            .ToList();
        Note(new BranchRevealed(secretBlocks.Count));
        EndBranch();
        foreach (var block in secretBlocks) ProcessBlock(block, from: null);
    }

    /// <summary>Mines with the others again.</summary>
    protected void EndBranch()
    {
        Branch = null;
        BranchPool = null;
        RestartMiningTimer();
    }

    private protected override BlockTemplate CreateMiningTemplate() => Branch is null
        ? base.CreateMiningTemplate()
        : BranchPool!.CreateTemplate(Wallet.Script, GetNextBlockTime(), Self.Name);

    /// <summary>The time that its next private block claims, in seconds since 1970.</summary>
    protected virtual long GetNextBlockTime() => UnixTime;

    private protected override void OnBlockFound(BitcoinBlock block)
    {
        if (Branch is null)
        {
            base.OnBlockFound(block);
            return;
        }

        var change = Branch.Add(block);
        BranchPool!.ApplyChange(change);
        DecideNextMove();
    }

    private protected override void OnBlockReceived(KnownBlock block)
    {
        if (Branch is not null) DecideNextMove();
    }

    /// <summary>Decides whether to go on, to give up, or to show what it has.</summary>
    protected abstract void DecideNextMove();
}

/// <summary>
/// The attacker of §11. It pays a seller, and secretly mines a branch in which it pays the coin to
/// itself. It publishes the branch once the seller has delivered and the branch is ahead.
/// </summary>
internal sealed class DoubleSpender(PeerSettings settings) : PrivateBranchPeer(settings)
{
    /// <summary>The attacker gives up when it is more than this many blocks behind.</summary>
    private const int MaxBlocksBehind = 10;

    private Func<bool> _isDelivered = () => false;

    /// <summary>Pays, and begins to mine in private.</summary>
    /// <param name="seller">The seller's output script.</param>
    /// <param name="amount">Satoshis.</param>
    /// <param name="isDelivered">Whether the seller has accepted.</param>
    public void StartAttack(BitcoinScript seller, long amount, Func<bool> isDelivered)
    {
        _isDelivered = isDelivered;
        WalletCoin[] coins = [Wallet.Coins[0]];
        var payment = Wallet.Pay(coins, seller, amount, fee: 1000);
        var refund = Wallet.Pay(coins, Wallet.Script, amount, fee: 2000);
        StartBranch(Chain.Blocks.Select(block => block.Block!));
        BranchPool!.Add(refund);
        Submit(payment);
    }

    /// <summary>Begins a private chain at any time, also long after the payment.</summary>
    /// <param name="height">The first height at which the private chain differs.</param>
    /// <param name="refund">The transaction that is to replace the payment.</param>
    /// <param name="isDelivered">Whether the seller has handed over the goods.</param>
    public void RewriteHistory(int height, BitcoinTransaction refund, Func<bool> isDelivered)
    {
        _isDelivered = isDelivered;
        StartBranch(Chain.Blocks.Take(height).Select(block => block.Block!));
        BranchPool!.Add(refund);
    }

    protected override void DecideNextMove()
    {
        if (_isDelivered() && IsAhead) PublishBranch();
        else if (Chain.Height - Branch!.Height > MaxBlocksBehind) EndBranch();
    }
}

/// <summary>A forger has changed a block of its own copy of the chain.</summary>
internal sealed record BlockEdited(int Height) : TraceEvent
{
    public override string Text => $"edits block {Height}";
}

/// <summary>
/// The attacker of §4, who edits an old block. It must then "redo the proof-of-work of the block
/// and all blocks after it and then catch up with and surpass the work of the honest nodes".
/// </summary>
internal sealed class Forger(PeerSettings settings) : PrivateBranchPeer(settings)
{
    /// <summary>The edited block, and the blocks that followed it at that time.</summary>
    public IReadOnlyList<BitcoinBlock> EditedBranch { get; private set; } = [];

    /// <summary>Replaces the payments of an old block, and offers the result to all.</summary>
    /// <param name="height">The block's height.</param>
    /// <param name="payment">The payment that takes their place. Its fee must be the same.</param>
    public void EditBlock(int height, BitcoinTransaction payment)
    {
        List<BitcoinBlock> blocks = [.. Chain.Blocks.Select(known => known.Block!)];
        var coinbase = blocks[height].Transactions[0];
        BitcoinTransaction[] contents = [coinbase, payment];
        var header = blocks[height].Header with { MerkleRoot = MerkleTree.Of(contents).Root };
        var editedBlock = new BitcoinBlock(header, contents);
        EditedBranch = [editedBlock, .. blocks.Skip(height + 1)];

        StartBranch(blocks.Take(height));
        BranchPool!.Add(payment);
        Note(new BlockEdited(height));
        foreach (var neighbor in Neighbors) Send(neighbor, new BlockMessage(editedBlock));

        // The new hash may meet the target by luck. And if nobody checks, any hash will do.
        if (Branch!.Tree.FindFault(editedBlock.Header) is null) CompleteMining(editedBlock);
        if (Settings.Chain.ProofOfWork) return;

        // The branch is published, and so becomes null, as soon as it is ahead.
        while (Branch is not null) CompleteMining(CreateMiningTemplate().Build());

        // One more block is free, too, and beats an honest block that is still on its way.
        CompleteMining(CreateMiningTemplate().Build());
    }

    protected override void DecideNextMove()
    {
        if (IsAhead) PublishBranch();
    }
}

/// <summary>
/// The time warp attack, on a chain of its own from the first block. The target is adjusted after
/// each period of blocks. The period's last block claims a time two hours ahead, and all others
/// claim an early time. So each period seems very long, and the difficulty stays at its minimum.
/// </summary>
internal sealed class TimeWarper(PeerSettings settings) : PrivateBranchPeer(settings)
{
    /// <summary>Begins to mine in private.</summary>
    public void StartAttack() => StartBranch([]);

    protected override long GetNextBlockTime()
    {
        var height = Branch!.Height + 1;
        var period = Settings.Chain.RetargetInterval;
        var isLastOfPeriod = period > 0 && (height + 1) % period == 0;
        return isLastOfPeriod ? UnixTime + BlockTree.MaxSecondsAhead : ChainRules.FirstTime + height;
    }

    protected override void DecideNextMove()
    {
        // It tries its luck with any longer branch, so the honest peers must refuse it themselves.
        if (Branch!.Height > Chain.Height) PublishBranch();
    }
}
