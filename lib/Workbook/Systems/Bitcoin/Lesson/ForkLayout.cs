using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>A block of a tree that is to be drawn.</summary>
internal sealed record ForkBlock(
    string Name, string? Parent, int Height, bool IsInChain, string Label, string Detail, string Hint);

/// <summary>
/// Lays out a tree of blocks: the chain in the first row, and each other branch in its own row
/// below. A long stretch without forks becomes one box.
/// </summary>
internal sealed class ForkLayout
{
    private const int MaxColumns = 60;
    private const int MinCollapsedHeights = 3;
    private const int ChainRow = 0;
    private const int ChainHue = 0;

    private readonly ILookup<int, ForkBlock> _blocksByHeight;
    private readonly Dictionary<string, (string Box, int Row)> _placeByBlockName = [];
    private readonly Dictionary<int, int> _lastColumnOfRow = [];
    private readonly int _firstHeight;
    private readonly int _lastHeight;

    public ForkLayout(IReadOnlyList<ForkBlock> blocks)
    {
        _blocksByHeight = blocks.ToLookup(block => block.Height);
        _firstHeight = blocks.Min(block => block.Height);
        _lastHeight = blocks.Max(block => block.Height);

        var height = _firstHeight;
        for (var column = 0; column < MaxColumns && height <= _lastHeight; column++)
        {
            var stretchLength = CountCollapsibleHeights(height);
            if (stretchLength >= MinCollapsedHeights)
            {
                AddCollapsedStretch(height, stretchLength, column);
                height += stretchLength;
            }
            else
            {
                foreach (var block in _blocksByHeight[height].OrderByDescending(block => block.IsInChain))
                    AddBlock(block, column);
                height++;
            }
        }

        OmittedHeights = _lastHeight - height + 1;
    }

    public List<DiagramBox> Boxes { get; } = [];

    public List<DiagramLink> Links { get; } = [];

    /// <summary>The number of heights at the end that did not fit.</summary>
    public int OmittedHeights { get; }

    private int CountCollapsibleHeights(int startHeight)
    {
        var count = 0;
        while (CanCollapse(startHeight + count)) count++;
        return count;
    }

    /// <summary>The chain's ends, its forks and their neighbors stay visible.</summary>
    private bool CanCollapse(int height)
    {
        if (height == _firstHeight || height == _lastHeight) return false;
        return !HasFork(height - 1) && !HasFork(height) && !HasFork(height + 1);
    }

    private bool HasFork(int height)
    {
        var blocks = _blocksByHeight[height];
        return blocks.Count() > 1 || blocks.Any(block => !block.IsInChain);
    }

    private void AddCollapsedStretch(int startHeight, int length, int column)
    {
        var name = $"heights {startHeight} to {startHeight + length - 1}";
        Boxes.Add(new DiagramBox(name, column, ChainRow)
        {
            Label = $"{length} blocks",
            Hint = name,
            Hue = ChainHue,
            Accent = Accent.Pale,
            Meaning = "no fork among these",
        });

        var hiddenBlocks = Enumerable.Range(startHeight, length).SelectMany(height => _blocksByHeight[height]).ToList();
        if (hiddenBlocks.Count > 0) AddLinkFromParent(hiddenBlocks[0], name);
        foreach (var block in hiddenBlocks) _placeByBlockName[block.Name] = (name, ChainRow);
    }

    private void AddBlock(ForkBlock block, int column)
    {
        var row = block.IsInChain ? ChainRow : ChooseBranchRow(block, column);
        _lastColumnOfRow[row] = column;
        _placeByBlockName[block.Name] = (block.Name, row);

        Boxes.Add(new DiagramBox(block.Name, column, row)
        {
            Label = block.Label,
            Detail = block.Detail,
            Hint = block.Hint,
            Hue = block.IsInChain ? ChainHue : null,
            Accent = block.IsInChain ? Accent.Normal : Accent.Pale,
            Meaning = block.IsInChain ? "in the chain" : "stale: their work is lost",
        });
        AddLinkFromParent(block, block.Name);
    }

    private void AddLinkFromParent(ForkBlock block, string boxName)
    {
        if (block.Parent is not null && _placeByBlockName.TryGetValue(block.Parent, out var parentPlace))
            Links.Add(new DiagramLink(parentPlace.Box, boxName));
    }

    /// <summary>
    /// A branch continues in its row. A new branch takes the first row that is empty in this column
    /// and the previous one, so that a gap separates it from the row's earlier branch.
    /// </summary>
    private int ChooseBranchRow(ForkBlock block, int column)
    {
        if (block.Parent is not null && _placeByBlockName.TryGetValue(block.Parent, out var parentPlace))
        {
            var continuesBranch = parentPlace.Row != ChainRow && _lastColumnOfRow[parentPlace.Row] < column;
            if (continuesBranch) return parentPlace.Row;
        }

        var row = ChainRow + 1;
        while (_lastColumnOfRow.TryGetValue(row, out var lastColumn) && lastColumn >= column - 1) row++;
        return row;
    }
}
