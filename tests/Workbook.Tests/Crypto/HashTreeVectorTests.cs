using System.Text.Json;
using Workbook.Crypto;

namespace Workbook.Tests.Crypto;

/// <summary>The proofs that the project transparency-dev publishes for RFC 6962.</summary>
[Slow]
public sealed class HashTreeVectorTests
{
    private sealed record Inclusion(
        ulong LeafIdx, ulong TreeSize, byte[] LeafHash, byte[] Root, byte[][]? Proof, string Desc, bool WantErr);

    private sealed record Consistency(
        ulong Size1, ulong Size2, byte[] Root1, byte[] Root2, byte[][]? Proof, string Desc, bool WantErr);

    [Fact]
    public void Published_proofs_are_judged_right()
    {
        var all = Read<Inclusion>("inclusion").Select(
            vector => (vector.Desc, vector.WantErr, Wrong: Judged(() => HashTree.CheckInclusion(
                    vector.LeafIdx, vector.TreeSize, TreeHash.Of(vector.LeafHash),
                    Hashes(vector.Proof), TreeHash.Of(vector.Root)))))
            .Concat(Read<Consistency>("consistency").Select(
                vector => (vector.Desc, vector.WantErr, Wrong: Judged(() => HashTree.CheckConsistency(
                    vector.Size1, vector.Size2, Root(vector.Root1), Root(vector.Root2),
                    Hashes(vector.Proof)))))).ToList();

        Assert.All(all, vector => Assert.True(
            vector.WantErr == vector.Wrong is not null, $"{vector.Desc}: {vector.Wrong ?? "no complaint"}"));
    }

    private static IEnumerable<T> Read<T>(string name) =>
        OutsideData.ReadVectors($"merkle-{name}")
            .Select(line => JsonSerializer.Deserialize<T>(line, JsonSerializerOptions.Web)!);

    private static IReadOnlyList<TreeHash> Hashes(byte[][]? proof) =>
        [.. (proof ?? []).Select(hash => TreeHash.Of(hash))];

    /// <summary>
    /// Some vectors have a few letters for a root, which only has to be the same twice.
    /// </summary>
    private static TreeHash Root(byte[] bytes) =>
        bytes.Length == TreeHash.Length ? TreeHash.Of(bytes) : HashTree.HashLeaf(bytes);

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
