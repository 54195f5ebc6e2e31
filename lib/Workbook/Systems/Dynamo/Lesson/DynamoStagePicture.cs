using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Dynamo.DynamoClient;

namespace Workbook.Dynamo;

/// <summary>
/// The ring of a <see cref="DynamoStage"/>, with each node's versions of the cart. Beside it stand
/// the two users, and the family tree of all versions.
/// </summary>
/// <param name="dynamo">The stage's cluster.</param>
internal sealed class DynamoStagePicture(DynamoCluster dynamo)
{
    private const int MaxCards = 3, MaxGenerations = 3;

    /// <summary>Every version so far, with the length of its longest line of ancestors.</summary>
    private readonly OrderedDictionary<DataVersion, int> _generations = [];
    private readonly HashSet<(NodeId Node, DataVersion Version)> _held = [];
    private KeyCopy?[] _copies = new KeyCopy?[dynamo.Servers.Count];
    private (bool IsSplit, Violation? Broken, StageView View)? _drawn;

    /// <summary>The cart's replicas.</summary>
    public IReadOnlyList<NodeId> Replicas { get; } = dynamo.ReplicasOf(CartKey);

    /// <summary>Notes the versions that the nodes have now.</summary>
    public void Follow()
    {
        KeyCopy?[] copies = [.. dynamo.Servers.Select(node => dynamo.CopyAt(node, CartKey))];
        if (copies.SequenceEqual(_copies)) return;
        _copies = copies;
        _drawn = null;
        foreach (var (node, version) in dynamo.Servers.SelectMany(VersionsAt, (node, version) => (node, version)))
        {
            _held.Add((node, version));
            _generations.TryAdd(version, Parents(version).Select(parent => _generations[parent] + 1).Append(0).Max());
        }
    }

    /// <param name="broken">The violation that has ended the run, if any.</param>
    public Scoreboard Score(Violation? broken)
    {
        var agreeing = Replicas.CountBy(replica => dynamo.CopyAt(replica, CartKey)?.Siblings ?? Siblings.None)
            .Max(group => group.Value);
        return new(
            "Every add and remove counts.", broken is null, ($"{agreeing} of {Replicas.Count}", "replicas agree"),
            broken?.Property == DynamoProperties.Cart ? ("1", "came back") : ($"{Lost(broken).Count}", "lost"));
    }

    /// <param name="isSplit">Whether A and B are cut off from the other nodes.</param>
    /// <param name="broken">The violation that has ended the run, if any.</param>
    public StageView Draw(bool isSplit, Violation? broken)
    {
        if (_drawn is var (wasSplit, wasBroken, view) && (wasSplit, wasBroken) == (isSplit, broken)) return view;
        var tokens = dynamo.Ring.Tokens;
        var key = HashRing.PositionOf(CartKey);
        var lost = Lost(broken);
        var hasWrongCart = broken?.Property == DynamoProperties.Cart;
        view = new RingView
        {
            Arcs = [new(key, tokens[Replicas.Count - 1].Position, Hue.Gold)],
            Pointer = new(CartKey, key),
            Cracks = isSplit ? [0.97, 0.4] : [],
            Seats = [.. tokens.Select(token =>
                new RingSeat(token.Position, Machine(token.Node), Cards(token.Node, lost, hasWrongCart)))],
            LowerLeft = Machine("c2"),
            LowerRight = Machine("c1"),
            Aside = Tree(lost),
        };
        _drawn = (isSplit, broken, view);
        return view;
    }

    private static MachineView Machine(NodeId node) => new(node.Name) { Size = 56 };

    /// <summary>A cart's items, and its marks: <c>eggs, −milk</c>.</summary>
    private static string Text(DataVersion version)
    {
        var cart = ObservedRemoveSet.Parse(version.Value);
        return DynamoDiagrams.Listed([.. cart.Items, .. cart.RemovedItems.Select(item => $"−{item}")]);
    }

    private IReadOnlyList<DataVersion> VersionsAt(NodeId node) => dynamo.CopyAt(node, CartKey)?.Siblings.Versions ?? [];

    private IReadOnlyList<DataVersion> Parents(DataVersion version) => dynamo.Ledger[version.Put].Seen.Versions;

    private List<DataVersion> Lost(Violation? broken) => broken?.Property == DynamoProperties.NoLostWrite
        ? [.. dynamo.LostPuts().Select(put => _generations.Keys.First(version => version.Put == put.Put.Name))]
        : [];

    private TileView Tile(DataVersion version, Finality finality) => new(Text(version), finality)
    {
        Hue = _generations.IndexOf(version),
        IsRinged = finality == Finality.Lost,
    };

    /// <summary>A node's versions, and the ghost of a lost one that it once had.</summary>
    private StackView Cards(NodeId node, List<DataVersion> lost, bool hasWrongCart)
    {
        var hints = dynamo.CopyAt(node, CartKey)?.Hints ?? [];
        var versions = VersionsAt(node);
        var hint = hints.Count == 0 ? "" : $" for {string.Join(" ", hints)}";
        var finality = Replicas.Contains(node) ? Finality.Final : hints.Count > 0 ? Finality.Tentative : Finality.Plain;
        StageView?[] cards =
        [
            .. versions.Take(MaxCards).Select(version => Tile(version, finality) with
            {
                Key = $"{version.Dot} {version.Put} on {node}",
                Note = version.ClockText + hint,
                IsRinged = hasWrongCart && versions.Count > 1,
            }),
            versions.Count == 0 && Replicas.Contains(node) ? new TileView("no cart") { Hue = Hue.Gray } : null,
            versions.Count > MaxCards ? new TextView($"and {versions.Count - MaxCards} more") : null,
            .. lost.Where(version => _held.Contains((node, version))).Take(1).Select(version =>
                Tile(version, Finality.Lost) with { Key = $"{version.Dot} {version.Put} on {node}" }),
        ];
        return StackView.Column(cards) with { Wraps = true };
    }

    /// <summary>The latest generations. A version that another one replaces is pale.</summary>
    private PanelView Tree(List<DataVersion> lost)
    {
        var rows = _generations.GroupBy(version => version.Value, version => version.Key).OrderBy(row => row.Key)
            .TakeLast(MaxGenerations).Select(row => row.TakeLast(MaxCards).ToList()).ToList();
        var replaced = _generations.Keys.SelectMany(Parents).ToHashSet();
        var links =
            from version in rows.SelectMany(row => row)
            from parent in Parents(version)
            select new LinkView(KeyOf(parent), KeyOf(version)) { Hue = Hue.Gray };
        var tree = StackView.Column([.. rows.Select(row => StackView.Row(row.Select(Leaf))), .. links]);
        return new("Versions", rows.Count == 0 ? new TextView("The cart has none yet.") : tree);

        static string KeyOf(DataVersion version) => $"{version.Dot} {version.Put}";

        TileView Leaf(DataVersion version) => Tile(version,
            lost.Contains(version) ? Finality.Lost : replaced.Contains(version) ? Finality.Plain : Finality.Final) with
        {
            Key = KeyOf(version),
            IsSmall = true,
        };
    }
}
