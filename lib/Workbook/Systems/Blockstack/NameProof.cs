using System.Numerics;
using Workbook.Bitcoin;
using Workbook.Crypto;
using Workbook.Draw;

namespace Workbook.Blockstack;

/// <summary>
/// Simplified name verification (§4.5): a phone uses one trusted consensus hash to check what
/// happened long ago. It reads a few hashes instead of all the blocks in between.
/// </summary>
public static class NameProof
{
    /// <summary>An untrusted server's report about a block.</summary>
    /// <param name="Block">The operations that the block accepted.</param>
    /// <param name="Before">The consensus hashes 1, 2, 4, 8… blocks before it.</param>
    public sealed record BlockReport(NameBlock Block, IReadOnlyList<string> Before);

    /// <summary>An honest server's report about a block.</summary>
    public static BlockReport Report(NameTable names, int height)
    {
        var count = height - names.Blocks[0].Height;
        return new BlockReport(names.Blocks[count], Before([.. names.Blocks.Take(count)]));
    }

    /// <summary>
    /// The heights of the blocks that a proof visits. Each step jumps back by the largest power of
    /// two that does not pass the target.
    /// </summary>
    /// <param name="from">The block whose hash is trusted.</param>
    /// <param name="to">The block to verify. It must not be later than the trusted block.</param>
    public static IReadOnlyList<int> Stops(int from, int to)
    {
        if (to > from || to < 0)
            throw new ArgumentException($"Block {to} is not before block {from}; give the later one first.");
        var stops = new List<int>();
        for (var at = from; at > to; stops.Add(at)) at -= 1 << BitOperations.Log2((uint)(at - to));
        return stops;
    }

    /// <summary>The jumps of a proof, and how many hashes each needs.</summary>
    /// <param name="from">The block whose hash is trusted.</param>
    /// <param name="to">The first block that has names. The proof ends there.</param>
    public static Table Path(int from, int to) => Table.Of(
        $"From block {from} to block {to}", Stops(from, to).Prepend(from).Zip(Stops(from, to)),
        ("jump from", jump => $"{jump.First}"), ("to", jump => $"{jump.Second}"),
        ("blocks passed", jump => jump.First - jump.Second), ("hashes read", jump => HashesAt(jump.First - to)));

    /// <summary>Verifies that an old block accepted an operation.</summary>
    /// <param name="trusted">The trusted consensus hash.</param>
    /// <param name="from">The height of the trusted hash's block.</param>
    /// <param name="to">The height of the old block.</param>
    /// <param name="txid">The operation's transaction.</param>
    /// <param name="ask">Asks a server about a block. The server may lie.</param>
    /// <returns>
    /// The reason why the proof fails, or null if the block accepted the operation.
    /// </returns>
    public static string? Fault(string trusted, int from, int to, Hash256 txid, Func<int, BlockReport> ask)
    {
        var at = from;
        foreach (var next in Stops(from, to).Append(-1))
        {
            var (block, before) = ask(at);
            if (Hash(block.Operations, before) != trusted)
                return $"What was told of block {at} does not have the hash that is known of it.";
            if (next < 0)
            {
                if (RootOf(block.Accepted) != block.Operations)
                    return $"Block {at} has accepted other operations than was told.";
                return block.Accepted.Contains(txid) ? null : $"Block {at} has accepted no such operation.";
            }

            var step = BitOperations.Log2((uint)(at - next));
            if (step >= before.Count) return $"Block {at} has no hash of {at - next} blocks before.";
            trusted = before[step];
            at = next;
        }

        return null;
    }

    /// <summary>
    /// The consensus hashes 1, 2, 4, 8… blocks before the block that follows these.
    /// </summary>
    internal static IReadOnlyList<string> Before(IReadOnlyList<NameBlock> blocks)
    {
        var hashes = new List<string>();
        for (var back = 1; back <= blocks.Count; back *= 2) hashes.Add(blocks[^back].ConsensusHash);
        return hashes;
    }

    internal static string Hash(Hash256 operations, IReadOnlyList<string> before) =>
        Hex.Of(Ripemd160.Hash160([.. operations.ToBytes(), .. before.SelectMany(Hex.Parse)]).AsSpan(0, 16));

    internal static Hash256 RootOf(IReadOnlyList<Hash256> accepted) =>
        accepted.Count == 0 ? Hash256.DoubleSha256([]) : new MerkleTree(accepted).Root;

    private static int HashesAt(int blocksBefore) => BitOperations.Log2((uint)blocksBefore) + 1;
}
