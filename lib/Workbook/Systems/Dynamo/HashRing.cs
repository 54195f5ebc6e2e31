using Workbook.Data;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>A node's place on the ring, from 0 up to 1.</summary>
public readonly record struct Token(double Position, NodeId Node);

/// <summary>
/// Consistent hashing (§4.2). Keys and nodes have positions on a circle, and a key belongs to the
/// first nodes that follow it clockwise. So a node that joins or leaves affects only its
/// neighbors.
/// </summary>
public sealed class HashRing
{
    /// <summary>
    /// Any seed would do. This one puts the keys “cart” and “x” near position 0, which pictures
    /// draw at the top of the ring.
    /// </summary>
    private const ulong HashSeed = 7665;

    /// <summary>The tokens, sorted by position.</summary>
    private readonly Token[] _tokens;
    private readonly double[] _positions;
    private readonly DynamoRules _rules;

    /// <param name="tokens">The tokens of all nodes, in any order.</param>
    public HashRing(IEnumerable<Token> tokens, DynamoRules? rules = null)
    {
        _tokens = [.. tokens.OrderBy(token => token.Position).ThenBy(token => token.Node.Name, StringComparer.Ordinal)];
        _positions = [.. _tokens.Select(token => CheckPosition(token.Position))];
        _rules = rules ?? DynamoRules.All;
        Nodes = [.. _tokens.Select(token => token.Node).Distinct().OrderBy(node => node.Name, StringComparer.Ordinal)];
    }

    /// <summary>The tokens, clockwise from the top.</summary>
    public IReadOnlyList<Token> Tokens => _tokens;

    /// <summary>The nodes, sorted by name.</summary>
    public IReadOnlyList<NodeId> Nodes { get; }

    /// <summary>A key's position. Every machine computes the same one.</summary>
    public static double PositionOf(string key)
    {
        // A double has 53 bits of precision, so the hash's top 53 bits become the fraction.
        const int FractionBits = 53;
        var topBits = StableHash.Of(key, HashSeed) >> (64 - FractionBits);
        return topBits / (double)(1UL << FractionBits);
    }

    /// <summary>
    /// Random tokens for a node. Each is a <em>virtual node</em>, and many of them even out the
    /// load. Raising the count adds tokens, and moves none.
    /// </summary>
    public static IReadOnlyList<Token> RandomTokens(NodeId node, int count, ulong seed = 0)
    {
        if (count is < 1 or > 100_000) throw new ArgumentException("Give a node 1 to 100,000 tokens.");
        var random = new Rng(StableHash.Of(node.Name, seed));
        return [.. Enumerable.Range(0, count).Select(_ => new Token(random.NextDouble(), node))];
    }

    /// <summary>
    /// The nodes that follow a position clockwise (§4.3). The first N are the <em>replicas</em> of
    /// a key at that position, and the others are its <em>fallback nodes</em>.
    /// </summary>
    public IEnumerable<NodeId> PreferenceList(double position)
    {
        CheckPosition(position);
        if (!_rules.ConsistentHashing)
        {
            // Turn the position back into a whole hash, and take it modulo the number of nodes.
            var hash = (long)(position * uint.MaxValue);
            return Nodes.Select((_, step) => Nodes[(int)((hash + step) % Nodes.Count)]);
        }

        // Without an exact match, the search returns the complement of the next token's index.
        var searchResult = Array.BinarySearch(_positions, position);
        var firstIndex = searchResult < 0 ? ~searchResult : searchResult;
        var owners = _tokens.Select((_, step) => _tokens[(firstIndex + step) % _tokens.Length].Node);
        return _rules.DistinctNodes ? owners.Distinct() : owners;
    }

    /// <summary>The N nodes that should store a key.</summary>
    public IReadOnlyList<NodeId> ReplicasOf(string key, int n) =>
        [.. PreferenceList(PositionOf(key)).Take(CheckReplicaCount(n))];

    /// <summary>The share of all keys that each node stores, if every key has N replicas.</summary>
    public IReadOnlyDictionary<NodeId, double> ComputeShares(int n)
    {
        var replicaCount = CheckReplicaCount(n);
        if (!_rules.ConsistentHashing)
            return Nodes.ToDictionary(node => node, _ => Math.Min(1, (double)replicaCount / Nodes.Count));

        var shares = Nodes.ToDictionary(node => node, _ => 0.0);
        foreach (var (index, position) in _positions.Index())
        {
            // All keys between a token and the one before it have the same replicas. Before the
            // first token comes the last one, a full turn earlier.
            var previousPosition = index == 0 ? _positions[^1] - 1 : _positions[index - 1];
            var arc = position - previousPosition;
            foreach (var replica in PreferenceList(position).Take(replicaCount)) shares[replica] += arc;
        }

        return shares;
    }

    private static double CheckPosition(double position) =>
        position is >= 0 and < 1 ? position : throw new ArgumentException("Give a position from 0 to just below 1.");

    private static int CheckReplicaCount(int n) =>
        n >= 1 ? n : throw new ArgumentException("Every key needs a replica: give an N of at least 1.");
}
