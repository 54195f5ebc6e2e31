using System.IO.Compression;
using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>
/// Our machine is everybody's: the published tests say so. With WORKBOOK_VECTORS=FOLDER all of them
/// are run, not just the selection.
/// </summary>
public sealed class PublishedTestsTests
{
    /// <summary>These tests need the tenth precompile, which is left out.</summary>
    private const string LeftOut = "test_point_evaluation_precompile";

    private static readonly string? Folder = Environment.GetEnvironmentVariable("WORKBOOK_VECTORS");

    [Fact]
    public void Transactions_lead_to_the_published_states()
    {
        var wrong = Lines("state", "state-cancun").Select(PublishedTests.RunTransactions)
            .Where(test => test.Right < test.Results)
            .ToList();

        Assert.Equal([], wrong.Where(test => !test.Name.Contains(LeftOut, StringComparison.Ordinal)));
        Assert.True(wrong.Sum(test => test.Results - test.Right) <= 5);
    }

    [Fact]
    public void Programs_use_the_published_gas() =>
        Assert.Equal([], Lines("programs", "vm").Select(PublishedTests.RunProgram).Where(test => test.Right == 0));

    [Fact]
    public void Encodings_are_the_published_ones() =>
        Assert.All(Lines("rlp", "rlp"), line => Assert.True(PublishedTests.IsEncodingRight(line), line));

    [Fact]
    public void Tries_have_the_published_roots() =>
        Assert.All(Lines("trie", "trie"), line => Assert.True(PublishedTests.IsTrieRight(line), line));

    private static IEnumerable<string> Lines(string selection, string whole)
    {
        if (Folder is null) return PublishedTests.Selection(selection);
        using var reader = new StreamReader(
            new GZipStream(File.OpenRead(Path.Combine(Folder, $"{whole}.jsonl.gz")), CompressionMode.Decompress));
        return reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
