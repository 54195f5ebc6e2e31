using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Dynamo.DynamoDiagrams;

namespace Workbook.Dynamo;

/// <summary>
/// A ring to play with (§4.2, §4.3). The reader adds and removes nodes, changes their tokens, and
/// moves a key. The real <see cref="HashRing"/> says where the keys go.
/// </summary>
public sealed class RingToy : Toy
{
    private const string Letters = "ABCDEF";
    private const int Drawn = 150, MaxLabeled = 24;

    /// <summary>The tokens of this seed are uneven, and far enough apart to be read.</summary>
    private const ulong TokenSeed = 405;

    private static readonly double[] Keys =
        [.. Enumerable.Range(1, 1000).Select(key => HashRing.PositionOf($"k{key}"))];
    private static readonly int[] TokenCounts = [1, 2, 4, 8, 16, 32, 64];

    private HashRing _ring = null!;
    private IReadOnlyDictionary<NodeId, double> _shares = null!;
    private (NodeId Before, NodeId Now)[] _owners = [];
    private NodeId[] _replicas = [];
    private string _nodes = "", _change = "";
    private bool _isRing;
    private int _tokens, _copies, _degrees;

    /// <inheritdoc/>
    protected internal override string Title => "Where does a key live?";

    /// <inheritdoc/>
    protected internal override string FreePlayPrompt => "Drag the key around the ring. Add or remove a node.";

    /// <inheritdoc/>
    protected internal override string Introduction => _change switch
    {
        ['+', var node] => $"{node} has joined, and {Percent(Moved)} of the keys have moved. They are the large dots.",
        ['-', var node] => $"{node} has left, and {Percent(Moved)} of the keys have moved. They are the large dots.",
        _ => "Each dot is a key, in the color of its first replica.",
    };

    /// <inheritdoc/>
    protected internal override Scoreboard Score => new(
        "Only one node's share moves.", !MovesOthers,
        ($"{Words.Number(Math.Round(Busiest, 1))}×", "top load"), (Percent(Moved), "moved"));

    /// <inheritdoc/>
    protected internal override StageView Picture => StackView.Row(
        new RingView
        {
            Arcs = _isRing ? [.. _ring.Tokens.Prepend(_ring.Tokens[^1]).Zip(_ring.Tokens, ArcBetween)] : [],
            Marks = _isRing && _ring.Tokens.Count <= MaxLabeled
                ? [.. _ring.Tokens.Select(token => new RingMark(token.Position, HueOf(token.Node), token.Node.Name))]
                : [],
            Dots = [.. Keys.Zip(_owners, (key, owner) =>
                new RingDot(key, HueOf(owner.Now), owner.Before != owner.Now)).Take(Drawn)],
            Pointer = new("key", _degrees / 360.0, _isRing ? Passed[^1].Position : null) { Input = "key" },
            Center = StackView.Column(
                new TextView(_replicas.Length == 1 ? "The key's replica" : "The key's replicas"),
                StackView.Row(_replicas.Select(Tile)) with { Wraps = true }),
            Description = $"The key lives on {Words.List(_replicas.Select(replica => replica.Name))}.",
            Weight = 3,
        },
        StackView.Column(Letters.Select(NodeRow)) with { TurnsOnPhone = true }) with
    {
        TurnsOnPhone = true,
    };

    /// <inheritdoc/>
    protected internal override StageView Controls => StackView.Column(
        new TextView(FreePlayPrompt),
        StackView.Row(
            new SliderView("tokens", "Tokens", _tokens, 0, [.. TokenCounts.Select(count => $"{count} each")]),
            new SliderView("copies", "Copies", _copies, 1, ["N = 1", "N = 2", "N = 3"])),
        new ButtonView(_isRing ? "Use the modulo rule instead" : "Use the ring")
        {
            Sets = ("ring", _isRing ? "0" : "1"),
        });

    /// <inheritdoc/>
    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("Add a node",
            Step("", "set ring 0", "Four nodes share the keys.",
                "Each dot is a key, placed by its hash, in the color of its node. The obvious rule picks that node "
                + "by **the hash, modulo the number of nodes**. What happens when a fifth node joins?"),
            Step("Add a node", "set ring 0; set nodes ABCD+E", "Four in five keys move.",
                "The large dots are the keys that have moved. E needs only a fifth of them. But a hash modulo 5 is "
                + "rarely the same as modulo 4, so the old nodes swap keys, too."),
            Step("Try it with a ring", "", "Nodes get positions, too.",
                "The hashes form a ring. Give each node a random position on it, its **token**. "
                + "The rule: **a key belongs to the next token clockwise.**"),
            Step("Add a node", "set nodes ABCD+E", "Only one arc moves.",
                "E takes keys from one neighbor, and all others stay. This is **consistent hashing**. "
                + "But random arcs differ in length. The top load, C's, is 1.6 times a fair share."),
            Step("Use 64 tokens", "set nodes ABCD+E; set tokens 6", "Many small arcs even out.",
                "Each token is a **virtual node**. Now the shares are nearly equal, and E takes a little from "
                + "every other node."),
            Step("Keep three copies", "set nodes ABCDE; set tokens 1; set copies 3", "A key has three replicas.",
                "Back to two tokens each. Walk clockwise from the key, skipping nodes that you have met. This is its "
                + "**preference list**, and the first three store it. So the shares now add up to 300%.")),
    ];

    /// <inheritdoc/>
    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("find a key whose list skips a token", () => _isRing && Passed.Count > _replicas.Length)
        {
            Start = "seed 1; set tokens 1; set copies 3",
            Hint = "Look for two tokens of one node that are close together, and put the key before them.",
            Lesson = "Two copies on one machine would die together. So the list takes each node only once.",
            Solution = "seed 1; set tokens 1; set copies 3; set key 100",
        },
        new("make more than half of the keys move at once", () => _isRing && Moved > 0.5)
        {
            Start = "seed 1",
            Hint = "Remove the node with the longest arc. Its neighbor inherits the arc. And then?",
            Lesson = "With one token each, a single neighbor inherits all the keys of a node that leaves. "
                + "Virtual nodes spread them over everybody.",
            Solution = "seed 1; set nodes ACD-D",
        },
        new("get six nodes below a top load of 1.3×", () => _isRing && _nodes.Length == 6 && Busiest < 1.25)
        {
            Start = "seed 1",
            Hint = "The top load is the largest share, divided by a fair share. Long and short arcs can cancel out.",
            Lesson = "A node's share is the sum of its arcs. The more arcs it has, the closer that is to the mean.",
            Solution = "seed 1; set nodes ABCDE+F; set tokens 6",
        },
    ];

    private double Moved => _owners.Count(owner => owner.Before != owner.Now) / (double)Keys.Length;

    private bool MovesOthers => _owners.Any(owner =>
        owner.Before != owner.Now && owner.Before.Name != _change[1..] && owner.Now.Name != _change[1..]);

    /// <summary>The largest share, as a multiple of the mean.</summary>
    private double Busiest => _shares.Values.Max() / _shares.Values.Average();

    /// <summary>The tokens from the key to its last replica.</summary>
    private List<Token> Passed
    {
        get
        {
            List<Token> ahead = [.. _ring.Tokens.OrderBy(token => token.Position < _degrees / 360.0)];
            return ahead[..(ahead.FindIndex(token => token.Node == _replicas[^1]) + 1)];
        }
    }

    /// <inheritdoc/>
    protected override void Compute()
    {
        var text = Input("nodes", "ABCD");
        _change = text is [.., '+' or '-', _] ? text[^2..] : "";
        var before = text[..^_change.Length];
        _nodes = string.Concat(Letters.Where(node => _change is [var sign, var changed] && changed == node
            ? sign == '+'
            : before.Contains(node)));
        if ($"{before}{_change.TrimStart('+', '-')}".Except(Letters).Any()
            || _nodes.Length < 2 || before == "" || (_change != "" && _nodes.Length == before.Distinct().Count()))
        {
            throw new FormatException("Set nodes to at least two of A to F, and perhaps one change: ABCD+E or ABCD-B.");
        }

        (_isRing, _tokens) = (Input("ring", 1, 0, 1) == 1, Input("tokens", 0, 0, TokenCounts.Length - 1));
        (_copies, _degrees) = (Input("copies", 1, 1, 3), Input("key", 20, 0, 359));
        var old = RingOf(before);
        _ring = RingOf(_nodes);
        _shares = _ring.Shares(Math.Min(_copies, _nodes.Length));
        _replicas = [.. _ring.PreferenceList(_degrees / 360.0).Take(_copies)];
        _owners = [.. Keys.Select(key => (old.PreferenceList(key).First(), _ring.PreferenceList(key).First()))];
    }

    private static GuidedStep Step(string button, string inputs, string headline, string text) =>
        new(headline, text) { Button = button, Script = $"seed 1; {inputs}" };

    private static Hue HueOf(NodeId node) => Letters.IndexOf(node.Name[0]);

    private static TileView Tile(NodeId node) => new(node.Name, Finality.Final) { Hue = HueOf(node) };

    private static RingArc ArcBetween(Token before, Token token) =>
        new(before.Position, token.Position, HueOf(token.Node));

    private HashRing RingOf(string nodes) => new(
        nodes.Distinct().SelectMany(node => HashRing.RandomTokens($"{node}", TokenCounts[_tokens], TokenSeed)),
        DynamoRules.All with { ConsistentHashing = _isRing });

    /// <summary>A node's share of the keys, and the button that adds or removes it.</summary>
    private StackView NodeRow(char letter)
    {
        var node = (NodeId)$"{letter}";
        var isIn = _nodes.Contains(letter);
        return StackView.Row(
            isIn ? Tile(node) with { Note = Percent(_shares[node]) }
                : new TileView(node.Name, Finality.Tentative) { Hue = Hue.Gray, Note = "out" },
            new ButtonView(isIn ? "−" : "+")
            {
                Sets = isIn && _nodes.Length == 2 ? null : ("nodes", $"{_nodes}{(isIn ? '-' : '+')}{letter}"),
                Description = $"{(isIn ? "Remove" : "Add")} {node}",
            }) with
        {
            TurnsOnPhone = true,
        };
    }
}
