using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Dynamo.DynamoClient;

namespace Workbook.Dynamo;

/// <summary>
/// The ring of a <see cref="DynamoStage"/>, with each node's versions of the cart. Beside it are
/// the two users, and the family tree of all versions.
/// </summary>
/// <param name="dynamo">The stage's cluster.</param>
internal sealed class DynamoStagePicture(DynamoCluster dynamo)
{
    private const int MaxCards = 3;
    private const int MaxGenerations = 3;

    // A network split is drawn as two cracks in the ring, at these fractions of a full turn.
    private const double CrackBeforeA = 0.97;
    private const double CrackAfterB = 0.4;

    /// <summary>Every version so far, with the length of its longest line of ancestors.</summary>
    private readonly OrderedDictionary<DataVersion, int> _generations = [];
    private readonly HashSet<(NodeId Node, DataVersion Version)> _versionsEverHeld = [];
    private KeyCopy?[] _copies = new KeyCopy?[dynamo.Servers.Count];
    private Drawing? _lastDrawing;

    /// <summary>The cart's replicas.</summary>
    public IReadOnlyList<NodeId> Replicas { get; } = dynamo.ReplicasOf(CartKey);

    /// <summary>Notes the versions that the nodes have now.</summary>
    public void Update()
    {
        KeyCopy?[] copies = [.. dynamo.Servers.Select(node => dynamo.CopyAt(node, CartKey))];
        if (copies.SequenceEqual(_copies)) return;
        _copies = copies;
        _lastDrawing = null;
        foreach (var node in dynamo.Servers)
        {
            foreach (var version in VersionsAt(node))
            {
                _versionsEverHeld.Add((node, version));
                var parents = ParentsOf(version);
                var generation = parents.Count == 0 ? 0 : parents.Max(parent => _generations[parent]) + 1;
                _generations.TryAdd(version, generation);
            }
        }
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        var carts = Replicas.Select(replica => dynamo.CopyAt(replica, CartKey)?.Siblings ?? Siblings.None);
        var largestGroup = carts.CountBy(cart => cart).Max(group => group.Value);
        var agreement = ($"{largestGroup} of {Replicas.Count}", "replicas agree");

        var hasWrongCart = violation?.Property == DynamoProperties.Cart;
        var damage = hasWrongCart ? ("1", "came back") : ($"{FindLostVersions(violation).Count}", "lost");
        return new("Every add and remove counts.", violation is null, agreement, damage);
    }

    /// <param name="isSplit">Whether A and B are cut off from the other nodes.</param>
    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView Draw(bool isSplit, Violation? violation)
    {
        if (_lastDrawing is not null && _lastDrawing.IsSplit == isSplit && _lastDrawing.Violation == violation)
            return _lastDrawing.View;

        var tokens = dynamo.Ring.Tokens;
        var cartPosition = HashRing.PositionOf(CartKey);
        var lostVersions = FindLostVersions(violation);
        var hasWrongCart = violation?.Property == DynamoProperties.Cart;
        var view = new RingView
        {
            // The cart lies just before the first token, so the first tokens are its replicas.
            Arcs = [new(cartPosition, tokens[Replicas.Count - 1].Position, Hue.Gold)],
            Pointer = new(CartKey, cartPosition),
            Cracks = isSplit ? [CrackBeforeA, CrackAfterB] : [],
            Seats = [.. tokens.Select(DrawSeat)],
            LowerLeft = DrawMachine("c2"),
            LowerRight = DrawMachine("c1"),
            Aside = DrawVersionTree(lostVersions),
        };
        _lastDrawing = new(isSplit, violation, view);
        return view;

        RingSeat DrawSeat(Token token) =>
            new(token.Position, DrawMachine(token.Node), DrawCards(token.Node, lostVersions, hasWrongCart));
    }

    private static MachineView DrawMachine(NodeId node) => new(node.Name) { Size = 56 };

    /// <summary>
    /// A cart's items, and with a minus those marked as removed: <c>eggs, −milk</c>.
    /// </summary>
    private static string DescribeCart(DataVersion version)
    {
        var cart = ObservedRemoveSet.Parse(version.Value);
        return DynamoDiagrams.FormatItems([.. cart.Items, .. cart.RemovedItems.Select(item => $"−{item}")]);
    }

    private IReadOnlyList<DataVersion> VersionsAt(NodeId node) => dynamo.CopyAt(node, CartKey)?.Siblings.Versions ?? [];

    private IReadOnlyList<DataVersion> ParentsOf(DataVersion version) =>
        dynamo.Ledger[version.Put].ReplacedVersions.Versions;

    private List<DataVersion> FindLostVersions(Violation? violation)
    {
        if (violation?.Property != DynamoProperties.NoLostWrite) return [];

        var putNames = dynamo.FindLostPuts().Select(entry => entry.Put.Name);
        return [.. putNames.Select(name => _generations.Keys.First(version => version.Put == name))];
    }

    private TileView DrawTile(DataVersion version, Finality finality) => new(DescribeCart(version), finality)
    {
        Hue = _generations.IndexOf(version),
        IsRinged = finality == Finality.Lost,
    };

    /// <summary>A node's versions, and a lost one that it once had.</summary>
    private StackView DrawCards(NodeId node, List<DataVersion> lostVersions, bool hasWrongCart)
    {
        var hints = dynamo.CopyAt(node, CartKey)?.Hints ?? [];
        var versions = VersionsAt(node);
        var hint = hints.Count == 0 ? "" : $" for {string.Join(" ", hints)}";
        var isReplica = Replicas.Contains(node);
        var fallbackFinality = hints.Count > 0 ? Finality.Tentative : Finality.Plain;
        var finality = isReplica ? Finality.Final : fallbackFinality;

        var cards = versions.Take(MaxCards).Select(DrawCard);
        var placeholder = versions.Count == 0 && isReplica ? new TileView("no cart") { Hue = Hue.Gray } : null;
        var overflow = versions.Count > MaxCards ? new TextView($"and {versions.Count - MaxCards} more") : null;
        var lostCards = lostVersions.Where(version => _versionsEverHeld.Contains((node, version))).Select(DrawLostCard);
        return StackView.Column([.. cards, placeholder, overflow, .. lostCards.Take(1)]) with { Wraps = true };

        TileView DrawCard(DataVersion version) => DrawTile(version, finality) with
        {
            Key = $"{KeyOf(version)} on {node}",
            Note = version.ClockText + hint,
            IsRinged = hasWrongCart && versions.Count > 1,
        };

        TileView DrawLostCard(DataVersion version) =>
            DrawTile(version, Finality.Lost) with { Key = $"{KeyOf(version)} on {node}" };
    }

    /// <summary>The latest generations. A version that another one replaces is pale.</summary>
    private PanelView DrawVersionTree(List<DataVersion> lostVersions)
    {
        var generations = _generations.Keys.GroupBy(version => _generations[version]).OrderBy(group => group.Key);
        var rows = generations.TakeLast(MaxGenerations).Select(group => group.TakeLast(MaxCards).ToList()).ToList();
        var replacedVersions = _generations.Keys.SelectMany(ParentsOf).ToHashSet();
        var links =
            from version in rows.SelectMany(row => row)
            from parent in ParentsOf(version)
            select new LinkView(KeyOf(parent), KeyOf(version)) { Hue = Hue.Gray };

        var rowViews = rows.Select(row => StackView.Row(row.Select(DrawVersion)));
        var tree = StackView.Column([.. rowViews, .. links]);
        return new("Versions", rows.Count == 0 ? new TextView("The cart has none yet.") : tree);

        TileView DrawVersion(DataVersion version) =>
            DrawTile(version, FinalityOf(version)) with { Key = KeyOf(version), IsSmall = true };

        Finality FinalityOf(DataVersion version)
        {
            if (lostVersions.Contains(version)) return Finality.Lost;
            return replacedVersions.Contains(version) ? Finality.Plain : Finality.Final;
        }
    }

    private static string KeyOf(DataVersion version) => $"{version.Dot} {version.Put}";

    /// <summary>A picture, with the arguments for which it was drawn.</summary>
    private sealed record Drawing(bool IsSplit, Violation? Violation, StageView View);
}
