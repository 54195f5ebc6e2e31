using Workbook.Crypto;

namespace Workbook.Tests.Crypto;

/// <summary>The tree of RFC 6962, with its roots and proofs.</summary>
public sealed class HashTreeTests
{
    [Theory]
    [InlineData(1, "b413f47d")]
    [InlineData(3, "e2da0242")]
    [InlineData(7, "5e932791")]
    [InlineData(8, "c1ad6548")]
    public void Roots_follow_the_definition_in_the_RFC(int count, string root) =>
        Assert.Equal(root, $"{TreeOf([[1], [2], [3], [4], [5], [6], [7], [8]]).RootOf(count)}");

    [Fact]
    public void A_proof_holds_only_for_its_own_place_length_and_roots()
    {
        var tree = TreeOf([[1], [2], [3], [4], [5], [6], [7]]);
        var (leaf, path, proof, old) =
            (HashTree.HashLeaf([3]), tree.ProveInclusion(2), tree.ProveConsistency(3), tree.RootOf(3));

        Assert.Null(HashTree.CheckInclusion(2, 7, leaf, path, tree.Root));
        Assert.NotNull(HashTree.CheckInclusion(3, 7, leaf, path, tree.Root));
        Assert.NotNull(HashTree.CheckInclusion(2, 14, leaf, path, tree.Root));
        Assert.NotNull(HashTree.CheckInclusion(2, 7, leaf, [.. path, leaf], tree.Root));
        Assert.Null(HashTree.CheckConsistency(3, 7, old, tree.Root, proof));
        Assert.NotNull(HashTree.CheckConsistency(3, 7, leaf, tree.Root, proof));
        Assert.NotNull(HashTree.CheckConsistency(3, 7, old, leaf, proof));
        Assert.NotNull(HashTree.CheckConsistency(3, 14, old, tree.Root, proof));
        Assert.NotNull(HashTree.CheckConsistency(3, 7, old, tree.Root, [.. proof, leaf]));
        Assert.NotNull(HashTree.CheckConsistency(7, 3, tree.Root, old, proof));
        Assert.NotNull(HashTree.CheckConsistency(7, 7, old, tree.Root, []));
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
                var (leaf, path) = (HashTree.HashLeaf([(byte)index]), tree.ProveInclusion(index, size));
                Assert.Null(HashTree.CheckInclusion((ulong)index, (ulong)size, leaf, path, tree.RootOf(size)));
                if (path.Count == 0) continue;
                IReadOnlyList<TreeHash> changed = [path[0] with { D = path[0].D ^ 1 }, .. path.Skip(1)];
                Assert.NotNull(HashTree.CheckInclusion((ulong)index, (ulong)size, leaf, changed, tree.RootOf(size)));
            }

            for (var first = 1; first <= size; first++)
            {
                var (proof, old, now) = (tree.ProveConsistency(first, size), tree.RootOf(first), tree.RootOf(size));
                Assert.Null(HashTree.CheckConsistency((ulong)first, (ulong)size, old, now, proof));
                if (proof.Count > 0)
                    Assert.NotNull(
                        HashTree.CheckConsistency((ulong)first, (ulong)size, old, now, [.. proof.SkipLast(1)]));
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
        Assert.Throws<ArgumentOutOfRangeException>(() => tree.ProveInclusion(2));
        Assert.Throws<ArgumentOutOfRangeException>(() => tree.ProveConsistency(0));
        Assert.Contains(
            "no entry", HashTree.CheckInclusion(ulong.MaxValue, 2, default, [], tree.Root), StringComparison.Ordinal);
        Assert.NotNull(HashTree.CheckConsistency(1, ulong.MaxValue, default, default, [default]));
    }

    private static HashTree TreeOf(IEnumerable<byte[]> entries)
    {
        var tree = new HashTree();
        foreach (var entry in entries) tree.Add(entry);
        return tree;
    }
}
