using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>A block that a reader has mined on a stage.</summary>
/// <param name="found">The block; null for the last one before the stage begins.</param>
/// <param name="parent">The block before it.</param>
internal sealed class StageBlock(FoundBlock? found, StageBlock? parent)
{
    public FoundBlock? MinedBlock => found;

    public StageBlock? Parent => parent;

    /// <summary>The reader's first block has the number 1.</summary>
    public int Number { get; } = parent is null ? 0 : parent.Number + 1;

    public string Key { get; } = $"block {found?.Hash}";

    /// <summary>Its transactions, without the miner's reward.</summary>
    public IEnumerable<BitcoinTransaction> Payments => found?.Block.Transactions.Skip(1) ?? [];

    /// <summary>This block and those before it, the newest first.</summary>
    public IEnumerable<StageBlock> Chain
    {
        get
        {
            for (var block = this; block is not null; block = block.Parent) yield return block;
        }
    }
}

/// <summary>
/// The tree of all blocks on a stage, with one lane per branch. The longest public chain is on top,
/// and a branch that nobody follows is drawn as lost.
/// </summary>
internal sealed class BranchLanes
{
    private const int MaxLanes = 3;

    /// <summary>
    /// A long lane shows only its newest blocks, and a few older ones that the stage has marked as
    /// important, such as those with payments.
    /// </summary>
    private const int MaxNewestBlocks = 6;
    private const int MaxMarkedBlocks = 4;

    // When room is short, the picture keeps the blocks of the highest interest. A ringed block is
    // one that is drawn with a ring, to point out a violation.
    private const int TipInterest = 2;
    private const int MarkedInterest = 3;
    private const int RingedInterest = 4;

    private readonly BitcoinCluster _cluster;
    private readonly OrderedDictionary<Hash256, StageBlock> _blockByHash = [];

    /// <summary>A crashed peer keeps its chain on disk, so its entry stays.</summary>
    private readonly OrderedDictionary<string, StageBlock> _tipByPeer = [];
    private (NodeId Miner, StageBlock Tip)? _secretBranch;
    private int _processedBlockCount;

    /// <param name="cluster">Peers that all have the same chain, and have not mined yet.</param>
    public BranchLanes(BitcoinCluster cluster)
    {
        _cluster = cluster;
        var startHash = cluster.Peers.First().Chain.Tip.Hash;
        _blockByHash[startHash] = new StageBlock(found: null, parent: null);
        ReadPeers();
    }

    /// <summary>The end of the longest public chain, which is drawn on top.</summary>
    public StageBlock LongestTip => TipsLongestFirst.First();

    private IEnumerable<StageBlock> TipsLongestFirst =>
        _tipByPeer.Values.OrderByDescending(tip => tip.Number).ThenBy(MiningOrderOf);

    /// <summary>A block that is not mined yet, with the transactions that wait for it.</summary>
    /// <param name="tip">The block before it.</param>
    /// <param name="key">A word that no other such block has.</param>
    /// <param name="tiles">The transactions.</param>
    public static BlockView DrawUnminedBlock(StageBlock tip, string key, TileView[] tiles) => new(tip.Number + 1, tiles)
    {
        Key = $"next block {key}",
        Name = "?",
        Parent = tip.Key,
        Note = "not mined",
        Finality = Finality.Tentative,
        Hue = Hue.Gray,
        Interest = MarkedInterest,
    };

    /// <summary>The last block of a peer's public chain.</summary>
    public StageBlock TipOf(string peer) => _tipByPeer[peer];

    /// <summary>Looks at the peers again, and says whether the picture may change.</summary>
    public bool UpdateAfterEvent(TraceRecord record)
    {
        if (record.Kind == TraceKind.Timer) return false;
        var carriesData = record.Message is TransactionMessage or BlockMessage;
        if (record.Message is not null && !carriesData) return false;

        ReadPeers();
        return true;
    }

    /// <param name="drawContents">Draws a block with its contents and its finality.</param>
    public List<ChainLane> Draw(Func<StageBlock, Finality, BlockView> drawContents)
    {
        var lanes = new List<ChainLane>();
        var drawnBlocks = new HashSet<StageBlock>();
        foreach (var branch in ListBranches())
        {
            if (lanes.Count == MaxLanes) break;
            if (drawnBlocks.Contains(branch.Tip)) continue;

            var ownBlocks = branch.Tip.Chain.TakeWhile(block => !drawnBlocks.Contains(block)).ToList();
            drawnBlocks.UnionWith(ownBlocks);
            var cards = ownBlocks.ConvertAll(block => DrawCard(block, branch.Finality));
            lanes.Add(DrawLane(branch.Name, cards));
        }

        return lanes;

        BlockView DrawCard(StageBlock block, Finality finality)
        {
            var view = drawContents(block, finality);
            return view with
            {
                Key = block.Key,
                From = block.MinedBlock?.Miner.Name,
                Parent = block.Parent?.Key,
                Note = block.MinedBlock is { } found ? $"by {found.Miner}" : "earlier",
                Finality = finality,
                Hue = Hue.Gray,
                Interest = InterestOf(view),
            };
        }
    }

    /// <param name="cards">The branch's own blocks, the newest first.</param>
    private static ChainLane DrawLane(string name, List<BlockView> cards)
    {
        cards[0] = cards[0] with { Interest = Math.Max(cards[0].Interest, TipInterest) };
        var olderMarkedCards = cards.Skip(MaxNewestBlocks)
            .Where(block => block.IsMarked)
            .OrderByDescending(block => block.IsRinged)
            .Take(MaxMarkedBlocks);
        var visibleCards = cards.Take(MaxNewestBlocks).Concat(olderMarkedCards);
        return new ChainLane(name, [.. visibleCards.OrderBy(block => block.Height)]);
    }

    private static int InterestOf(BlockView block)
    {
        if (block.IsRinged) return RingedInterest;
        return block.IsMarked ? MarkedInterest : 0;
    }

    /// <summary>Lists the branches from the top lane down. A tip may repeat.</summary>
    private IEnumerable<Branch> ListBranches()
    {
        var longestChain = LongestTip.Chain;
        var isForked = TipsLongestFirst.Any(tip => !longestChain.Contains(tip));
        foreach (var tip in TipsLongestFirst)
            yield return new Branch(tip, isForked ? NameBranch(tip) : "The chain", Finality.Final);

        if (_secretBranch is { } secret)
            yield return new Branch(secret.Tip, $"{secret.Miner}’s secret branch", Finality.Tentative);

        // Draw skips the tips that were listed above, so only abandoned ones get this name.
        foreach (var tip in ListAllTips()) yield return new Branch(tip, "An abandoned branch", Finality.Lost);
    }

    private int MiningOrderOf(StageBlock block) => block.MinedBlock is { } found ? _blockByHash.IndexOf(found.Hash) : 0;

    private string NameBranch(StageBlock tip)
    {
        var followers = _tipByPeer.Keys.Where(peer => _tipByPeer[peer] == tip);
        return $"The chain of {Words.List(followers)}";
    }

    /// <summary>The ends of all branches: first those with payments, then the newest.</summary>
    private IEnumerable<StageBlock> ListAllTips()
    {
        var followedBlocks = _tipByPeer.Values.SelectMany(tip => tip.Chain).ToHashSet();
        var parents = _blockByHash.Values.Select(block => block.Parent!);
        var tipsNewestFirst = _blockByHash.Values.Reverse().Except(parents);
        return tipsNewestFirst.OrderByDescending(HasAbandonedPayment);

        bool HasAbandonedPayment(StageBlock tip) => tip.Chain.Except(followedBlocks).Any(block => block.Payments.Any());
    }

    private void ReadPeers()
    {
        while (_processedBlockCount < _cluster.FoundBlocks.Count)
        {
            var found = _cluster.FoundBlocks[_processedBlockCount];
            var parent = _blockByHash[found.Block.Header.Previous];
            _blockByHash.TryAdd(found.Hash, new StageBlock(found, parent));
            _processedBlockCount++;
        }

        _secretBranch = null;
        foreach (var peer in _cluster.Peers)
        {
            _tipByPeer[peer.Self.Name] = _blockByHash[peer.Chain.Tip.Hash];
            if (peer is PrivateBranchPeer { Branch: { } branch })
                _secretBranch = (peer.Self, _blockByHash[branch.Tip.Hash]);
        }
    }

    private sealed record Branch(StageBlock Tip, string Name, Finality Finality);
}
