using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;
using static Workbook.Ethereum.EthereumStage;
using static Workbook.Ethereum.EthereumCaptions;

namespace Workbook.Ethereum;

/// <summary>
/// The picture of an <see cref="EthereumStage"/>: the hash of each node's state, the accounts in
/// the longest honest chain, and the last call that ran there.
/// </summary>
internal sealed class EthereumStagePicture
{
    private static readonly TextView DepositText = new("**deposit** adds to the caller’s balance.", TextStyle.Note);

    private readonly TextView _withdrawText;
    private readonly EthereumCluster _world;
    private readonly EthereumRules _rules;

    /// <summary>Each node's newest block. It stays here while the node is down.</summary>
    private readonly Dictionary<NodeId, KnownBlock> _headByNode;

    /// <summary>The false state that a node has been offered since its last good block.</summary>
    private readonly Dictionary<NodeId, BlockHeader> _falseHeaderByNode = [];
    private KnownBlock _displayedHead;
    private BankCalls? _callsPicture;
    private bool _isCallAbandoned;
    private StackView? _cachedPicture;

    /// <param name="world">The nodes, before the first block.</param>
    /// <param name="paysFirst">Whether the bank has the reentrancy bug.</param>
    public EthereumStagePicture(EthereumCluster world, EthereumRules rules, bool paysFirst)
    {
        var steps = paysFirst ? "pays it out, and then sets it to 0" : "sets it to 0, and then pays it out";
        _withdrawText = new($"**withdraw** reads the balance, {steps}.", TextStyle.Note);
        _world = world;
        _rules = rules;
        _headByNode = world.Nodes.ToDictionary(node => node, node => world[node].Tree.Head);
        _displayedHead = _headByNode[Alice];
    }

    /// <summary>Notes what an event has changed.</summary>
    public void ObserveEvent(TraceRecord record)
    {
        if (record.Node.Name is null || _world.Run[record.Node].Process is not EthereumNode node) return;
        if (record is { Kind: TraceKind.Sent or TraceKind.Delivered, Message: NewTransactions }) return;

        var head = node.Tree.Head;
        _cachedPicture = null;
        if (_headByNode[node.Self].Block.Hash != head.Block.Hash) _falseHeaderByNode.Remove(node.Self);
        _headByNode[node.Self] = head;
        if (node.Self.Name == Mallory) return;

        if (record is { Kind: TraceKind.Delivered, Message: NewBlock(var block) } && IsFalseBlock(block, node.Tree))
            _falseHeaderByNode[node.Self] = block.Header;

        if (head.Number > _displayedHead.Number || IsBankInsolvent(head.State)) DisplayHead(head);
    }

    /// <summary>Whether a node has rejected a block, or has accepted its false root.</summary>
    private bool IsFalseBlock(Block block, BlockTree tree)
    {
        if (tree.Find(block.Header.Parent) is null) return false;

        var acceptedBlock = tree.Find(block.Hash);
        return acceptedBlock is null || RootOf(acceptedBlock) != block.Header.StateRoot;
    }

    private static bool IsBankInsolvent(WorldState state) => state.BalanceOf(Bank) < BankDebtOf(state);

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        if (violation?.Property == Termination) return new("Every call ends.", Holds: false, ("1", "node stuck"));
        if (violation?.Property == ValidStateRoot)
            return new("Nodes accept only true results.", Holds: false, ("1", "forged block"));
        if (violation is not null && violation.Property != Solvency)
            return new(violation.Property.Definition, Holds: false);

        var debt = BankDebtOf(_displayedHead.State);
        var cash = _displayedHead.State.BalanceOf(Bank);
        return new(
            "The bank holds what it owes.",
            Holds: violation is null && cash >= debt,
            (FormatEther(debt), "owed"),
            (FormatEther(cash), "held"));
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView GetPicture(Violation? violation)
    {
        if (violation is not null) return Draw(violation.Property);

        _cachedPicture ??= Draw(brokenProperty: null);
        return _cachedPicture;
    }

    private static int CountCoins(UInt256 wei) => (int)Math.Round(Ether.FromWei(wei));

    /// <summary>
    /// A stack of coins. All stacks have the same scale, and a shortfall floats above its stack.
    /// </summary>
    private static StackView DrawAccount(string owner, UInt256 wei, TileView? shortfall = null) => StackView.Column(
        new CoinsView(CountCoins(wei)) { Room = 13, Loose = shortfall },
        new TileView(FormatEther(wei)) { Note = owner, Hue = owner == "bank" ? Hue.Gold : HueOf(owner) });

    private StackView Draw(Property? brokenProperty)
    {
        var states = StackView.Row(_world.Nodes.Select(node => DrawState(node, brokenProperty)));
        var nodes = StackView.Row(_world.Nodes.Select(node =>
            new MachineView(node.Name) { Size = 44, IsQuiet = true, Weight = WidthOf(node) }));

        var call = brokenProperty == Termination
            ? BankCalls.EndlessLoopPanel
            : _callsPicture?.Draw(_isCallAbandoned, _withdrawText);
        call ??= new("The bank’s program", StackView.Column(DepositText, _withdrawText));
        var panels = StackView.Row(DrawAccounts(_displayedHead.State), call with { Weight = 1.1 });
        return StackView.Column(states, nodes, panels with { Weight = 1 });
    }

    /// <summary>mallory's column is wider, because she has the most buttons.</summary>
    private static double WidthOf(NodeId node) => node.Name == Mallory ? 1.4 : 1;

    /// <summary>Equal states have the same hash, and so the same color.</summary>
    private StackView DrawState(NodeId node, Property? brokenProperty)
    {
        var root = RootOf(_headByNode[node]);
        var isDeceived = brokenProperty == ValidStateRoot && _falseHeaderByNode.ContainsKey(node);
        var stateTile = new TileView($"state {FormatRoot(root)}")
        {
            Hue = root.ToBytes()[0],
            IsSmall = true,
            IsRinged = isDeceived,
        };

        var verdict = isDeceived ? "takes" : "rejects";
        var claimTile = _falseHeaderByNode.TryGetValue(node, out var header)
            ? stateTile with { Text = $"{verdict} {FormatRoot(header.StateRoot)}", Hue = Hue.Bad }
            : null;
        return StackView.Column(stateTile, claimTile) with { Wraps = true, Weight = WidthOf(node) };
    }

    /// <summary>
    /// The true root of a block's state. If nodes check roots, the header's root is true, which
    /// saves hashing the state again.
    /// </summary>
    private UInt256 RootOf(KnownBlock block) => _rules.CheckStateRoot ? block.Block.Header.StateRoot : block.State.Root;

    private PanelView DrawAccounts(WorldState state)
    {
        var cash = state.BalanceOf(Bank);
        var debt = BankDebtOf(state);
        var shortfall = cash < debt ? new TileView(FormatEther(debt - cash), Finality.Lost) { IsRinged = true } : null;
        var accounts = StackView.Row(
            DrawAccount(Alice, state.BalanceOf(_world.Alice.Address)),
            DrawAccount("bank", cash, shortfall),
            DrawAccount(Mallory, state.BalanceOf(_world.Mallory.Address) + state.BalanceOf(Thief)));
        var debtTile = new TileView($"The bank owes alice {FormatEther(debt)}")
        {
            Hue = Hue.Gold,
            IsSmall = true,
            IsRinged = cash < debt,
        };
        return new("", StackView.Column(accounts with { Weight = 1 }, debtTile) with { Weight = 1 });
    }

    /// <summary>An abandoned call stays in the picture until a newer one runs.</summary>
    private void DisplayHead(KnownBlock head)
    {
        _displayedHead = head;
        var lastBlockWithCalls = head.Chain.FirstOrDefault(block => block.Receipts.Count > 0);
        var lastCallHeight = lastBlockWithCalls?.Number ?? 0;
        var drawnBlock = _callsPicture?.Block;

        _isCallAbandoned = drawnBlock is not null
            && lastCallHeight < drawnBlock.Number
            && HasCallOutsideChain(drawnBlock, head);
        if (_isCallAbandoned || lastBlockWithCalls is null) return;

        if (lastBlockWithCalls.Block.Hash != drawnBlock?.Block.Hash) _callsPicture = new(lastBlockWithCalls, _rules);
    }

    private static bool HasCallOutsideChain(KnownBlock block, KnownBlock head)
    {
        var minedHashes = head.ChainTransactions.Select(call => call.Hash).ToHashSet();
        return block.Block.Transactions.Any(call => !minedHashes.Contains(call.Hash));
    }
}
