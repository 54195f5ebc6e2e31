using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Bitcoin.MiningStage;

namespace Workbook.Bitcoin;

/// <summary>
/// All blocks that anybody has mined on the mining stage, as one picture: the honest chain, eve's
/// copy below it, and any other forks.
/// </summary>
internal sealed class MinedBlocks
{
    private const int MaxLanes = 4;

    /// <summary>A long lane shows this many blocks at each of its ends.</summary>
    private const int BlocksPerEnd = 10;

    // When room is short, the picture keeps the blocks of the highest interest.
    private const int TipInterest = 1;
    private const int NextToMineInterest = 2;
    private const int PaymentInterest = 3;

    private readonly BitcoinCluster _cluster;
    private readonly BlockTree _tree;
    private readonly KnownBlock _paymentBlock;
    private readonly HashSet<KnownBlock> _forgedBlocks = [];
    private readonly Dictionary<KnownBlock, NodeId> _minerByBlock = [];

    /// <summary>
    /// The block that each miner builds on. An honest miner's entry stays when it crashes, because
    /// its chain is on disk. eve's entry is removed.
    /// </summary>
    private readonly Dictionary<NodeId, KnownBlock> _tipByMiner = [];

    private IReadOnlyList<BitcoinBlock> _evesCopy = [];
    private KnownBlock? _longestForgedTip;
    private NodeId? _deceivedPeer;
    private StageView? _view;
    private int _processedBlockCount;

    public MinedBlocks(BitcoinCluster cluster, ChainRules rules, ShopPayment payment)
    {
        _cluster = cluster;
        _tree = new BlockTree(rules);
        foreach (var foundBlock in payment.InitialBlocks) Add(foundBlock);
        _paymentBlock = _tree.BestTip;
        HonestTip = _tree.BestTip;
        Update(deceivedPeer: null);
    }

    /// <summary>The picture. It is drawn when somebody asks for it.</summary>
    public StageView View => _view ??= Draw();

    /// <summary>The end of the longest branch in which eve pays the shop.</summary>
    public KnownBlock HonestTip { get; private set; }

    /// <summary>The end of eve's own branch; null until she has edited a block.</summary>
    public KnownBlock? ForgedTip => _evesCopy.Count > 0 ? _tipByMiner[Eve] : _longestForgedTip;

    /// <summary>Looks at the peers again.</summary>
    /// <param name="deceivedPeer">The honest peer that follows eve's branch, if any.</param>
    public void Update(NodeId? deceivedPeer)
    {
        while (_processedBlockCount < _cluster.FoundBlocks.Count)
        {
            var block = Add(_cluster.FoundBlocks[_processedBlockCount]);
            ClassifyBlock(block);
            _processedBlockCount++;
        }

        foreach (var peer in _cluster.Peers) _tipByMiner[peer.Self] = _tree.Find(peer.MiningChain.Tip.Hash)!;
        var eve = _cluster.Run[Eve].Process as Forger;
        if (eve is null) _tipByMiner.Remove(Eve);
        _evesCopy = eve is { Branch: not null } ? eve.EditedBranch : [];
        _deceivedPeer = deceivedPeer;
        _view = null;
    }

    private static string ShortenHash(Hash256 hash) => $"{hash}"[..8];

    private static BlockView DrawNextBlock(KnownBlock tip) => new(
        tip.Height + 1, ShortenHash(tip.Hash), "not mined yet", Nonce: "?", Hash: "?")
    {
        Key = $"after {ShortenHash(tip.Hash)}",
        Parent = ShortenHash(tip.Hash),
        Note = "next",
        Finality = Finality.Tentative,
        Hue = Hue.Gray,
    };

    private KnownBlock Add(FoundBlock foundBlock)
    {
        var knownBlock = _tree.Add(foundBlock.Block.Header);
        knownBlock.Block = foundBlock.Block;
        _minerByBlock.TryAdd(knownBlock, foundBlock.Miner);
        return knownBlock;
    }

    /// <summary>A forged block replaces the payment's block, or follows a forged one.</summary>
    private void ClassifyBlock(KnownBlock block)
    {
        if (block.Height == _paymentBlock.Height || _forgedBlocks.Contains(block.Parent!))
        {
            _forgedBlocks.Add(block);
            if (block.Height > (_longestForgedTip?.Height ?? 0)) _longestForgedTip = block;
        }
        else if (block.Height > HonestTip.Height)
        {
            HonestTip = block;
        }
    }

    /// <summary>
    /// Whether a miner's chain has a block. Once a miner is deceived, only its chain counts.
    /// </summary>
    private bool IsInSomeChain(KnownBlock block)
    {
        if (_deceivedPeer is { } victim) return IsInChainOf(victim, block);
        return Miners.Any(miner => IsInChainOf(miner, block));
    }

    private bool IsInChainOf(NodeId miner, KnownBlock block)
    {
        if (!_tipByMiner.TryGetValue(miner, out var tip)) return false;
        return tip.Height >= block.Height && tip.AncestorAt(block.Height) == block;
    }

    private ChainView Draw()
    {
        var drawnBlocks = new HashSet<KnownBlock> { _tree.FirstBlock };
        BlockView[] nextHonestBlocks = _deceivedPeer is null ? [DrawNextBlock(HonestTip)] : [];
        List<ChainLane> lanes = [DrawLane(HonestTip, "The honest chain", nextHonestBlocks)];
        if (ForgedTip is not null)
            lanes.Add(DrawLane(ForgedTip, "eve’s copy", DrawUnminedCopies()) with { Hue = HueOf(Eve) });

        var otherTips = _tree.BranchTips.Reverse().Where(tip => !drawnBlocks.Contains(tip)).ToList();
        foreach (var tip in otherTips.Take(MaxLanes - lanes.Count))
        {
            var name = IsInSomeChain(tip) ? "A rival branch" : "A lost branch";
            lanes.Add(DrawLane(tip, name, unminedCards: []));
        }

        return new ChainView(lanes);

        ChainLane DrawLane(KnownBlock tip, string name, IEnumerable<BlockView> unminedCards)
        {
            var ownBlocks = new List<KnownBlock>();
            for (var block = tip; !drawnBlocks.Contains(block); block = block.Parent!) ownBlocks.Insert(0, block);
            drawnBlocks.UnionWith(ownBlocks);

            var hiddenCount = ownBlocks.Count - (2 * BlocksPerEnd);
            if (hiddenCount > 0) ownBlocks.RemoveRange(BlocksPerEnd, hiddenCount);
            var minedCards = ownBlocks.Select(block => DrawMinedBlock(block, isTip: block == tip));
            return new ChainLane(name, [.. minedCards, .. unminedCards]);
        }
    }

    private BlockView DrawMinedBlock(KnownBlock knownBlock, bool isTip)
    {
        var miner = _minerByBlock[knownBlock];
        var isLost = !IsInSomeChain(knownBlock);
        var isOriginal = knownBlock == _paymentBlock;
        var card = DrawCard(knownBlock.Block!, knownBlock.Hash, knownBlock.Height, miner, isOriginal);
        var workNote = card.HasBadHash ? "no work" : $"by {miner}";
        var positionInterest = isTip ? TipInterest : 0;
        var isEditable = isOriginal && ForgedTip is null;
        return card with
        {
            Key = card.Hash,
            Parent = card.Previous,
            Note = isLost ? "lost" : workNote,
            Finality = isLost ? Finality.Lost : Finality.Final,
            Hue = isLost ? Hue.Gray : HueOf(miner),
            IsRinged = card.IsMarked && _deceivedPeer is not null,
            Interest = card.IsMarked ? PaymentInterest : positionInterest,
            Move = isEditable ? $"{Eve} {EditMove}" : null,
        };
    }

    /// <summary>
    /// The blocks of eve's copy that she has not mined again. The first has lost its proof of work
    /// or its link, and so the others are worthless, too.
    /// </summary>
    private IEnumerable<BlockView> DrawUnminedCopies()
    {
        if (_evesCopy.Count == 0) yield break;

        var minedCount = ForgedTip!.Height + 1 - ShopPayment.Height;
        var unminedBlocks = _evesCopy.Skip(minedCount).Take(BlocksPerEnd).ToList();
        if (unminedBlocks.Count == 0) yield return DrawNextBlock(ForgedTip);
        var parentKey = ShortenHash(ForgedTip.Hash);
        foreach (var (index, block) in unminedBlocks.Index())
        {
            var hash = block.Hash;
            var height = ForgedTip.Height + 1 + index;
            var miner = _tree.Find(hash) is { } original ? _minerByBlock[original] : Eve;
            var card = DrawCard(block, hash, height, miner, isOriginal: false);
            var honestBlock = HonestTip.AncestorAt(Math.Min(height, HonestTip.Height));
            var isAmongNextTwo = index < 2;
            var positionInterest = isAmongNextTwo ? NextToMineInterest : 0;
            yield return card with
            {
                Key = $"copy {height}",
                From = ShortenHash(honestBlock.Hash),
                Parent = parentKey,
                Note = "invalid",
                Hue = Hue.Bad,
                Interest = card.IsMarked ? PaymentInterest : positionInterest,
            };
            parentKey = $"copy {height}";
        }
    }

    /// <summary>
    /// Draws a block. It is marked if it holds eve's payment: the original one to the shop, or the
    /// forged one to herself.
    /// </summary>
    private static BlockView DrawCard(BitcoinBlock block, Hash256 hash, int height, NodeId miner, bool isOriginal)
    {
        var payment = isOriginal ? "eve pays shop" : "eve pays eve";
        var contents = height == ShopPayment.Height ? payment : $"{miner} earns a coin";
        return new(height, ShortenHash(block.Header.Previous), contents, $"{block.Header.Nonce}", ShortenHash(hash))
        {
            HasBadHash = !block.Header.Bits.IsMetBy(hash),
            IsMarked = height == ShopPayment.Height,
        };
    }
}
