using System.Text.Json;
using Workbook.Parts;
using Workbook.Tests.House;

namespace Workbook.Tests.Parts;

/// <summary>The tree of RFC 6962, against published proofs and against each other.</summary>
public sealed class HashTreeTests
{
    private static readonly string[] Entries =
        ["", "00", "10", "2021", "3031", "40414243", "5051525354555657", "606162636465666768696a6b6c6d6e6f"];

    private sealed record Inclusion(
        ulong LeafIdx, ulong TreeSize, byte[] LeafHash, byte[] Root, byte[][]? Proof, string Desc, bool WantErr);

    private sealed record Consistency(
        ulong Size1, ulong Size2, byte[] Root1, byte[] Root2, byte[][]? Proof, string Desc, bool WantErr);

    [Theory]
    [InlineData(1, "6e340b9c")]
    [InlineData(3, "aeb6bcfe")]
    [InlineData(7, "ddb89be4")]
    [InlineData(8, "5dc9da79")]
    public void Roots_are_the_published_ones(int count, string root) =>
        Assert.Equal(root, TreeOf(Entries.Select(Convert.FromHexString)).RootOf(count).ToString());

    [Fact]
    public void Published_proofs_are_judged_right()
    {
        var all = Read<Inclusion>("inclusion").Select(
            vector => (vector.Desc, vector.WantErr, Wrong: Judged(() => HashTree.CheckPath(
                    vector.LeafIdx, vector.TreeSize, TreeHash.Of(vector.LeafHash),
                    Hashes(vector.Proof), TreeHash.Of(vector.Root)))))
            .Concat(Read<Consistency>("consistency").Select(
                vector => (vector.Desc, vector.WantErr, Wrong: Judged(() => HashTree.CheckProof(
                    vector.Size1, vector.Size2, Root(vector.Root1), Root(vector.Root2),
                    Hashes(vector.Proof)))))).ToList();

        Assert.Equal(93, all.Count);
        Assert.All(all, vector => Assert.True(
            vector.WantErr == vector.Wrong is not null, $"{vector.Desc}: {vector.Wrong ?? "no complaint"}"));
    }

    /// <summary>All trees up to 40 entries; and no proof survives a changed bit.</summary>
    [Fact]
    public void Every_path_and_every_proof_holds()
    {
        const int most = 40;
        var tree = TreeOf(Enumerable.Range(0, most).Select(number => new[] { (byte)number }));
        for (var size = 1; size <= most; size++)
        {
            for (var index = 0; index < size; index++)
            {
                var (leaf, path) = (HashTree.Leaf([(byte)index]), tree.Path(index, size));
                Assert.Null(HashTree.CheckPath((ulong)index, (ulong)size, leaf, path, tree.RootOf(size)));
                if (path.Count == 0) continue;
                IReadOnlyList<TreeHash> changed = [path[0] with { D = path[0].D ^ 1 }, .. path.Skip(1)];
                Assert.NotNull(HashTree.CheckPath((ulong)index, (ulong)size, leaf, changed, tree.RootOf(size)));
            }

            for (var first = 1; first <= size; first++)
            {
                var (proof, old, now) = (tree.Proof(first, size), tree.RootOf(first), tree.RootOf(size));
                Assert.Null(HashTree.CheckProof((ulong)first, (ulong)size, old, now, proof));
                if (proof.Count > 0)
                    Assert.NotNull(HashTree.CheckProof((ulong)first, (ulong)size, old, now, [.. proof.SkipLast(1)]));
            }
        }
    }

    [Fact]
    public void A_size_out_of_range_is_refused_with_advice()
    {
        var tree = TreeOf([[1], [2]]);
        Assert.Contains(
            "0 to 2",
            Assert.Throws<ArgumentOutOfRangeException>(() => tree.RootOf(3)).Message,
            StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => tree.Path(2));
        Assert.Throws<ArgumentOutOfRangeException>(() => tree.Proof(0));
        Assert.Contains(
            "no entry", HashTree.CheckPath(ulong.MaxValue, 2, default, [], tree.Root), StringComparison.Ordinal);
        Assert.NotNull(HashTree.CheckProof(1, ulong.MaxValue, default, default, [default]));
    }

    private static HashTree TreeOf(IEnumerable<byte[]> entries)
    {
        var tree = new HashTree();
        foreach (var entry in entries) tree.Add(entry);
        return tree;
    }

    private static IEnumerable<T> Read<T>(string name) =>
        File.ReadLines(Repository.FullPath($"data/merkle/merkle-{name}.jsonl"))
            .Select(line => JsonSerializer.Deserialize<T>(line, JsonSerializerOptions.Web)!);

    private static IReadOnlyList<TreeHash> Hashes(byte[][]? proof) =>
        [.. (proof ?? []).Select(hash => TreeHash.Of(hash))];

    /// <summary>
    /// Some vectors have a few letters for a root, which only has to be the same twice.
    /// </summary>
    private static TreeHash Root(byte[] bytes) =>
        bytes.Length == TreeHash.Length ? TreeHash.Of(bytes) : HashTree.Leaf(bytes);

    /// <summary>A hash that has not 32 bytes is refused as well.</summary>
    private static string? Judged(Func<string?> check)
    {
        try
        {
            return check();
        }
        catch (ArgumentException problem)
        {
            return problem.Message;
        }
    }
}
