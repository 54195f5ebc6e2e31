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
    private const string NodeLetters = "ABCDEF";
    private const int MaxDrawnKeys = 150;
    private const int MaxLabeledTokens = 24;

    /// <summary>The tokens of this seed are uneven, and far enough apart to be read.</summary>
    private const ulong TokenSeed = 405;

    private static readonly double[] KeyPositions =
        [.. Enumerable.Range(1, 1000).Select(key => HashRing.PositionOf($"k{key}"))];
    private static readonly int[] TokenCounts = [1, 2, 4, 8, 16, 32, 64];

    private HashRing _ring = null!;
    private IReadOnlyDictionary<NodeId, double> _shares = null!;

    /// <summary>Each key's first replica, before and after the latest change.</summary>
    private (NodeId Before, NodeId Now)[] _owners = [];
    private NodeId[] _replicas = [];

    /// <summary>The letters of the nodes that are in the ring now.</summary>
    private string _nodes = "";

    /// <summary>The latest change, such as <c>+E</c> or <c>-B</c>; empty for none.</summary>
    private string _change = "";
    private bool _usesRing;
    private int _tokenCountIndex;
    private int _replicaCount;
    private int _keyDegrees;

    /// <inheritdoc/>
    protected internal override string Title => "Where does a key live?";

    /// <inheritdoc/>
    protected internal override string FreePlayPrompt => "Drag the key around the ring. Add or remove a node.";

    /// <inheritdoc/>
    protected internal override string Introduction => _change switch
    {
        ['+', var node] =>
            $"{node} has joined, and {FormatPercent(MovedShare)} of the keys have moved. They are the large dots.",
        ['-', var node] =>
            $"{node} has left, and {FormatPercent(MovedShare)} of the keys have moved. They are the large dots.",
        _ => "Each dot is a key, in the color of its first replica.",
    };

    /// <inheritdoc/>
    protected internal override Scoreboard Score => new(
        "Only one node's share moves.", !HasNeedlessMoves,
        ($"{Words.Number(Math.Round(TopLoad, 1))}×", "top load"), (FormatPercent(MovedShare), "moved"));

    /// <inheritdoc/>
    protected internal override StageView Picture
    {
        get
        {
            var nodeList = StackView.Column(NodeLetters.Select(DrawNodeRow)) with { TurnsOnPhone = true };
            return StackView.Row(DrawRing(), nodeList) with { TurnsOnPhone = true };
        }
    }

    /// <inheritdoc/>
    protected internal override StageView Controls
    {
        get
        {
            // A slider takes its input's name, a label, its value, its lowest value, and its texts.
            var tokenChoices = TokenCounts.Select(count => $"{count} each");
            var tokenSlider = new SliderView("tokens", "Tokens", _tokenCountIndex, 0, [.. tokenChoices]);
            var copySlider = new SliderView("copies", "Copies", _replicaCount, 1, ["N = 1", "N = 2", "N = 3"]);
            var ruleButton = new ButtonView(_usesRing ? "Use the modulo rule instead" : "Use the ring")
            {
                Sets = ("ring", _usesRing ? "0" : "1"),
            };
            return StackView.Column(new TextView(FreePlayPrompt), StackView.Row(tokenSlider, copySlider), ruleButton);
        }
    }

    /// <inheritdoc/>
    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        // The input “tokens” is an index into TokenCounts, so 6 means 64 tokens. “ring 0” selects
        // the modulo rule.
        new("Add a node",
            MakeStep("", "set ring 0", "Four nodes share the keys.",
                "Each dot is a key, placed by its hash, in the color of its node. The obvious rule picks that node "
                + "by **the hash, modulo the number of nodes**. What happens when a fifth node joins?"),
            MakeStep("Add a node", "set ring 0; set nodes ABCD+E", "Four in five keys move.",
                "The large dots are the keys that have moved. E needs only a fifth of them. But a hash modulo 5 is "
                + "rarely the same as modulo 4, so the old nodes swap keys, too."),
            MakeStep("Try it with a ring", "", "Nodes get positions, too.",
                "The hashes form a ring. Give each node a random position on it, its **token**. "
                + "The rule: **a key belongs to the next token clockwise.**"),
            MakeStep("Add a node", "set nodes ABCD+E", "Only one arc moves.",
                "E takes keys from one neighbor, and all others stay. This is **consistent hashing**. "
                + "But random arcs differ in length. The top load, C's, is 1.6 times a fair share."),
            MakeStep("Use 64 tokens", "set nodes ABCD+E; set tokens 6", "Many small arcs even out.",
                "Each token is a **virtual node**. Now the shares are nearly equal, and E takes a little from "
                + "every other node."),
            MakeStep("Keep three copies", "set nodes ABCDE; set tokens 1; set copies 3", "A key has three replicas.",
                "Back to two tokens each. Walk clockwise from the key, skipping nodes that you have met. This is its "
                + "**preference list**, and the first three store it. So the shares now add up to 300%.")),
    ];

    /// <inheritdoc/>
    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("find a key whose list skips a token", () => _usesRing && PassedTokens.Count > _replicas.Length)
        {
            StartingScript = "seed 1; set tokens 1; set copies 3",
            Hint = "Look for two tokens of one node that are close together, and put the key before them.",
            Lesson = "Two copies on one machine would die together. So the list takes each node only once.",
            SolutionScript = "seed 1; set tokens 1; set copies 3; set key 100",
        },
        new("make more than half of the keys move at once", () => _usesRing && MovedShare > 0.5)
        {
            StartingScript = "seed 1",
            Hint = "Remove the node with the longest arc. Its neighbor inherits the arc. And then?",
            Lesson = "With one token each, a single neighbor inherits all the keys of a node that leaves. "
                + "Virtual nodes spread them over everybody.",
            SolutionScript = "seed 1; set nodes ACD-D",
        },

        // The scoreboard rounds to one decimal, so it shows less than 1.3 only below 1.25.
        new("get six nodes below a top load of 1.3×", () => _usesRing && _nodes.Length == 6 && TopLoad < 1.25)
        {
            StartingScript = "seed 1",
            Hint = "The top load is the largest share, divided by a fair share. Long and short arcs can cancel out.",
            Lesson =
                "A node's share is the sum of its arcs. The more arcs it has, the closer that is to the mean.",
            SolutionScript = "seed 1; set nodes ABCDE+F; set tokens 6",
        },
    ];

    private double MovedShare => _owners.Count(owner => owner.Before != owner.Now) / (double)KeyPositions.Length;

    private double KeyPosition => _keyDegrees / 360.0;

    private string ChangedNode => _change.TrimStart('+', '-');

    /// <summary>Whether a key has moved between two nodes that have not joined or left.</summary>
    private bool HasNeedlessMoves => _owners
        .Where(owner => owner.Before != owner.Now)
        .Any(owner => owner.Before.Name != ChangedNode && owner.Now.Name != ChangedNode);

    /// <summary>The largest share, as a multiple of the mean.</summary>
    private double TopLoad => _shares.Values.Max() / _shares.Values.Average();

    /// <summary>The tokens from the key to its last replica.</summary>
    private List<Token> PassedTokens
    {
        get
        {
            var tokensAfterKey = _ring.Tokens.Where(token => token.Position >= KeyPosition);
            var tokensBeforeKey = _ring.Tokens.Where(token => token.Position < KeyPosition);
            List<Token> clockwise = [.. tokensAfterKey, .. tokensBeforeKey];
            var lastReplicaIndex = clockwise.FindIndex(token => token.Node == _replicas[^1]);
            return clockwise[..(lastReplicaIndex + 1)];
        }
    }

    /// <inheritdoc/>
    protected override void Compute()
    {
        var oldNodes = ParseNodes(ReadInput("nodes", "ABCD"));

        // Each input has a default, a minimum and a maximum.
        _usesRing = ReadInput("ring", 1, 0, 1) == 1;
        _tokenCountIndex = ReadInput("tokens", 0, 0, TokenCounts.Length - 1);
        _replicaCount = ReadInput("copies", 1, 1, 3);
        _keyDegrees = ReadInput("key", 20, 0, 359);

        var oldRing = BuildRing(oldNodes);
        _ring = BuildRing(_nodes);
        _shares = _ring.ComputeShares(Math.Min(_replicaCount, _nodes.Length));
        _replicas = [.. _ring.PreferenceList(KeyPosition).Take(_replicaCount)];
        _owners = [.. KeyPositions.Select(key => (OwnerOf(key, oldRing), OwnerOf(key, _ring)))];
    }

    /// <summary>Sets the nodes and the change from a text such as <c>ABCD+E</c>.</summary>
    /// <returns>The nodes before the change.</returns>
    private string ParseNodes(string text)
    {
        var hasChange = text.Length >= 2 && text[^2] is '+' or '-';
        _change = hasChange ? text[^2..] : "";
        var oldNodes = text[..^_change.Length];
        _nodes = string.Concat(NodeLetters.Where(IsMember));

        var hasUnknownNode = (oldNodes + ChangedNode).Except(NodeLetters).Any();
        var hasTooFewNodes = _nodes.Length < 2 || oldNodes == "";
        var isChangeUseless = hasChange && _nodes.Length == oldNodes.Distinct().Count();
        if (hasUnknownNode || hasTooFewNodes || isChangeUseless)
            throw new FormatException("Set nodes to at least two of A to F, and perhaps one change: ABCD+E or ABCD-B.");
        return oldNodes;

        bool IsMember(char node)
        {
            if (_change == $"+{node}") return true;
            if (_change == $"-{node}") return false;
            return oldNodes.Contains(node);
        }
    }

    private RingView DrawRing()
    {
        var tokens = _ring.Tokens;
        var previousTokens = tokens.Prepend(tokens[^1]);
        var arcs = previousTokens.Zip(tokens, DrawArc);
        var marks = tokens.Select(token => new RingMark(token.Position, HueOf(token.Node), token.Node.Name));
        var dots = KeyPositions
            .Zip(_owners, (key, owner) => new RingDot(key, HueOf(owner.Now), owner.Before != owner.Now));
        double? lastReplicaPosition = _usesRing ? PassedTokens[^1].Position : null;

        var heading = new TextView(_replicas.Length == 1 ? "The key's replica" : "The key's replicas");
        var replicaTiles = StackView.Row(_replicas.Select(DrawTile)) with { Wraps = true };
        var replicaNames = Words.List(_replicas.Select(replica => replica.Name));
        return new RingView
        {
            Arcs = _usesRing ? [.. arcs] : [],
            Marks = _usesRing && tokens.Count <= MaxLabeledTokens ? [.. marks] : [],
            Dots = [.. dots.Take(MaxDrawnKeys)],
            Pointer = new("key", KeyPosition, lastReplicaPosition) { Input = "key" },
            Center = StackView.Column(heading, replicaTiles),
            Description = $"The key lives on {replicaNames}.",
            Weight = 3,
        };
    }

    private static NodeId OwnerOf(double position, HashRing ring) => ring.PreferenceList(position).First();

    private static GuidedStep MakeStep(string button, string inputs, string headline, string text) =>
        new(headline, text) { ButtonLabel = button, Script = $"seed 1; {inputs}" };

    private static Hue HueOf(NodeId node) => NodeLetters.IndexOf(node.Name[0]);

    private static TileView DrawTile(NodeId node) => new(node.Name, Finality.Final) { Hue = HueOf(node) };

    private static RingArc DrawArc(Token previous, Token token) =>
        new(previous.Position, token.Position, HueOf(token.Node));

    private HashRing BuildRing(string nodes)
    {
        var tokensPerNode = TokenCounts[_tokenCountIndex];
        var tokens = nodes.Distinct().SelectMany(node => HashRing.RandomTokens($"{node}", tokensPerNode, TokenSeed));
        return new(tokens, DynamoRules.All with { ConsistentHashing = _usesRing });
    }

    /// <summary>A node's share of the keys, and the button that adds or removes it.</summary>
    private StackView DrawNodeRow(char letter)
    {
        var node = (NodeId)$"{letter}";
        var isMember = _nodes.Contains(letter);
        var tile = isMember
            ? DrawTile(node) with { Note = FormatPercent(_shares[node]) }
            : new TileView(node.Name, Finality.Tentative) { Hue = Hue.Gray, Note = "out" };

        var change = isMember ? $"-{letter}" : $"+{letter}";
        var mustStay = isMember && _nodes.Length == 2;
        var button = new ButtonView(isMember ? "−" : "+")
        {
            Sets = mustStay ? null : ("nodes", _nodes + change),
            Description = isMember ? $"Remove {node}" : $"Add {node}",
        };
        return StackView.Row(tile, button) with { TurnsOnPhone = true };
    }
}
