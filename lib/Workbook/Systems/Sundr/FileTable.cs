namespace Workbook.Sundr;

/// <summary>
/// A table of names, stored as a tree of immutable blocks that are addressed by their hashes
/// (§3.3.1, Figure 2). The root's hash identifies the whole table. A change creates new blocks only
/// on the path from the name to the root, and shares all others with the old table.
/// </summary>
/// <remarks>
/// The tree is a hash trie. A leaf block has one line per entry: the name, a space, and the value.
/// An inner block has a header line, and then one line per child: its hash, or nothing. At depth d,
/// digit d of a name's hash selects the child.
/// </remarks>
internal static class FileTable
{
    /// <summary>
    /// The maximum number of names per block. A fuller block splits into sixteen, by the next
    /// hexadecimal digit of each name's hash.
    /// </summary>
    private const int MaxNamesPerBlock = 8;

    private const int FanOut = 16;
    private const string InnerBlockHeader = "pages";

    /// <summary>
    /// Returns a name's value, or null if the name is missing. An empty table has a null root.
    /// </summary>
    public static async Task<string?> Find(Func<string, Task<string>> readBlock, string? root, string name)
    {
        var blockHash = root;
        for (var depth = 0; blockHash is not null; depth++)
        {
            var block = await readBlock(blockHash);
            var lines = block.Split('\n');
            if (lines[0] != InnerBlockHeader) return FindInLeaf(lines, name);
            blockHash = ParseChildHash(lines[ChildLineOf(name, depth)]);
        }

        return null;
    }

    /// <summary>
    /// Sets a name's value, and returns the new root's hash. Adds the new blocks to
    /// <paramref name="newBlocks"/>.
    /// </summary>
    public static async Task<string> Set(
        Func<string, Task<string>> readBlock, List<string> newBlocks, string? root,
        string name, string value, int depth = 0)
    {
        string[] lines = [];
        if (root is not null)
        {
            var rootBlock = newBlocks.Find(block => SundrKeys.HashOf(block) == root) ?? await readBlock(root);
            lines = rootBlock.Split('\n');
        }

        if (lines is [InnerBlockHeader, ..])
        {
            var childLine = ChildLineOf(name, depth);
            var childHash = ParseChildHash(lines[childLine]);
            lines[childLine] = await Set(readBlock, newBlocks, childHash, name, value, depth + 1);
            return AddBlock(newBlocks, lines);
        }

        var otherEntries = lines.Where(entry => NameOf(entry) != name);
        var entries = otherEntries.Append($"{name} {value}").Order(StringComparer.Ordinal).ToArray();
        if (entries.Length <= MaxNamesPerBlock) return AddBlock(newBlocks, entries);
        return SplitLeaf(newBlocks, entries, depth);
    }

    /// <summary>Spreads the entries over new leaves, and returns their parent's hash.</summary>
    private static string SplitLeaf(List<string> newBlocks, string[] entries, int depth)
    {
        var entriesByDigit = entries.ToLookup(entry => HashDigitOf(NameOf(entry), depth));
        List<string> lines = [InnerBlockHeader];
        foreach (var digit in Enumerable.Range(0, FanOut))
        {
            var childHash = entriesByDigit.Contains(digit) ? AddBlock(newBlocks, entriesByDigit[digit]) : "";
            lines.Add(childHash);
        }

        return AddBlock(newBlocks, lines);
    }

    private static string? FindInLeaf(string[] entries, string name)
    {
        var match = entries.FirstOrDefault(entry => NameOf(entry) == name);
        return match is null ? null : ValueOf(match);
    }

    private static string NameOf(string entry) => entry.Split(' ')[0];

    private static string ValueOf(string entry) => entry.Split(' ')[1];

    private static string? ParseChildHash(string line) => line == "" ? null : line;

    /// <summary>The line of an inner block that leads to a name. Line 0 is the header.</summary>
    private static int ChildLineOf(string name, int depth) => 1 + HashDigitOf(name, depth);

    private static int HashDigitOf(string name, int depth)
    {
        var hexDigit = SundrKeys.HashOf(name).Substring(depth, 1);
        return Convert.ToInt32(hexDigit, fromBase: 16);
    }

    private static string AddBlock(List<string> newBlocks, IEnumerable<string> lines)
    {
        var text = string.Join('\n', lines);
        newBlocks.Add(text);
        return SundrKeys.HashOf(text);
    }
}
