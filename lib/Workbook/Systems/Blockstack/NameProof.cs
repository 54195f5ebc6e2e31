using System.Numerics;
using Workbook.Bitcoin;
using Workbook.Crypto;
using Workbook.Draw;

namespace Workbook.Blockstack;

/// <summary>
/// Simplified name verification (§4.5): a phone uses one trusted consensus hash to check what
/// happened long ago. It reads a few hashes instead of all the blocks in between.
/// </summary>
/// <remarks>
/// A consensus hash covers its block's operations, and the consensus hashes 1, 2, 4, 8… blocks
/// earlier, as in a skip list. The phone asks a server for these inputs, and hashes them itself. If
/// the result matches, it can trust the earlier hashes, too. So it jumps back until it reaches the
/// block that it wants to check.
/// </remarks>
public static class NameProof
{
    private const int ConsensusHashBytes = 16;

    /// <summary>Stands for the next height once the proof has reached its target block.</summary>
    private const int NoNextBlock = -1;

    /// <summary>An untrusted server's report about a block.</summary>
    /// <param name="Block">The operations that the block accepted.</param>
    /// <param name="Before">The consensus hashes 1, 2, 4, 8… blocks before it.</param>
    public sealed record BlockReport(NameBlock Block, IReadOnlyList<string> Before);

    /// <summary>An honest server's report about a block.</summary>
    public static BlockReport CreateReport(NameTable names, int height)
    {
        var count = height - names.Blocks[0].Height;
        return new BlockReport(names.Blocks[count], GetEarlierHashes([.. names.Blocks.Take(count)]));
    }

    /// <summary>
    /// The heights of the blocks that a proof visits. Each step jumps back by the largest power of
    /// two that does not pass the target.
    /// </summary>
    /// <param name="from">The block whose hash is trusted.</param>
    /// <param name="to">The block to verify. It must not be later than the trusted block.</param>
    public static IReadOnlyList<int> ListStops(int from, int to)
    {
        if (to > from || to < 0)
            throw new ArgumentException($"Block {to} is not before block {from}; give the later one first.");
        var stops = new List<int>();
        var height = from;
        while (height > to)
        {
            var largestJump = 1 << BitOperations.Log2((uint)(height - to));
            height -= largestJump;
            stops.Add(height);
        }

        return stops;
    }

    /// <summary>The jumps of a proof, and how many hashes each needs.</summary>
    /// <param name="from">The block whose hash is trusted.</param>
    /// <param name="to">The first block that has names. The proof ends there.</param>
    public static Table ShowPath(int from, int to)
    {
        var stops = ListStops(from, to);
        IEnumerable<(int From, int To)> jumps = stops.Prepend(from).Zip(stops);
        return Table.Of(
            $"From block {from} to block {to}",
            jumps,
            ("jump from", jump => $"{jump.From}"),
            ("to", jump => $"{jump.To}"),
            ("blocks passed", jump => jump.From - jump.To),
            ("hashes read", jump => CountHashes(jump.From - to)));
    }

    /// <summary>Verifies that an old block accepted an operation.</summary>
    /// <param name="trusted">The trusted consensus hash.</param>
    /// <param name="from">The height of the trusted hash's block.</param>
    /// <param name="to">The height of the old block.</param>
    /// <param name="txid">The operation's transaction.</param>
    /// <param name="ask">Asks a server about a block. The server may lie.</param>
    /// <returns>
    /// The reason why the proof fails, or null if the block accepted the operation.
    /// </returns>
    public static string? FindError(string trusted, int from, int to, Hash256 txid, Func<int, BlockReport> ask)
    {
        var height = from;
        foreach (var next in ListStops(from, to).Append(NoNextBlock))
        {
            var (block, earlierHashes) = ask(height);
            if (ComputeConsensusHash(block.Operations, earlierHashes) != trusted)
                return $"What was told of block {height} does not have the hash that is known of it.";
            if (next == NoNextBlock)
            {
                if (RootOf(block.Accepted) != block.Operations)
                    return $"Block {height} has accepted other operations than was told.";
                return block.Accepted.Contains(txid) ? null : $"Block {height} has accepted no such operation.";
            }

            // The hash from 2^n blocks earlier is at index n.
            var jumpIndex = BitOperations.Log2((uint)(height - next));
            if (jumpIndex >= earlierHashes.Count)
                return $"Block {height} has no hash of {height - next} blocks before.";
            trusted = earlierHashes[jumpIndex];
            height = next;
        }

        return null;
    }

    /// <summary>
    /// The consensus hashes 1, 2, 4, 8… blocks before the block that follows these.
    /// </summary>
    internal static IReadOnlyList<string> GetEarlierHashes(IReadOnlyList<NameBlock> blocks)
    {
        var hashes = new List<string>();
        for (var distance = 1; distance <= blocks.Count; distance *= 2) hashes.Add(blocks[^distance].ConsensusHash);
        return hashes;
    }

    internal static string ComputeConsensusHash(Hash256 operations, IReadOnlyList<string> earlierHashes)
    {
        byte[] input = [.. operations.ToBytes(), .. earlierHashes.SelectMany(Hex.Parse)];
        return Hex.Of(Ripemd160.Hash160(input).AsSpan(0, ConsensusHashBytes));
    }

    internal static Hash256 RootOf(IReadOnlyList<Hash256> accepted) =>
        accepted.Count == 0 ? Hash256.DoubleSha256([]) : new MerkleTree(accepted).Root;

    private static int CountHashes(int blocksBefore) => BitOperations.Log2((uint)blocksBefore) + 1;
}
