namespace Workbook.Sundr;

/// <summary>
/// A table of names, stored as a tree of immutable blocks that are addressed by their hashes
/// (§3.3.1, Figure 2). The root's hash identifies the whole table. A change creates new blocks only
/// on the path from the name to the root, and shares all others with the old table.
/// </summary>
internal static class FileTable
{
    /// <summary>
    /// The maximum number of names per block. A fuller block splits into sixteen, by the next
    /// hexadecimal digit of each name's hash.
    /// </summary>
    private const int Most = 8;

    private const string Pages = "pages";

    /// <summary>
    /// Returns a name's value, or null if the name is missing. An empty table has a null root.
    /// </summary>
    public static async Task<string?> Find(Func<string, Task<string>> read, string? root, string name)
    {
        for (var digit = 0; root is not null; digit++)
        {
            var lines = (await read(root)).Split('\n');
            if (lines[0] != Pages)
                return lines.Select(line => line.Split(' ')).FirstOrDefault(line => line[0] == name)?[1];
            root = lines[1 + Digit(name, digit)] is { Length: > 0 } page ? page : null;
        }

        return null;
    }

    /// <summary>
    /// Sets a name's value, and returns the new root's hash. Adds the new blocks to
    /// <paramref name="made"/>.
    /// </summary>
    public static async Task<string> Set(
        Func<string, Task<string>> read, List<string> made, string? root, string name, string value, int digit = 0)
    {
        var lines = root is null
            ? []
            : (made.Find(block => SundrKeys.HashOf(block) == root) ?? await read(root)).Split('\n');
        if (lines is not [Pages, ..])
        {
            string[] names = [.. lines.Where(line => line.Split(' ')[0] != name)
                .Append($"{name} {value}")
                .Order(StringComparer.Ordinal)];
            if (names.Length <= Most) return Make(made, names);
            lines =
            [
                Pages,
                .. Enumerable.Range(0, 16).Select(page => names.Where(line => Digit(line.Split(' ')[0], digit) == page))
                    .Select(page => page.Any() ? Make(made, page) : ""),
            ];
        }
        else
        {
            var page = 1 + Digit(name, digit);
            lines[page] =
                await Set(read, made, lines[page] is { Length: > 0 } old ? old : null, name, value, digit + 1);
        }

        return Make(made, lines);
    }

    private static int Digit(string name, int place) => Convert.ToInt32(SundrKeys.HashOf(name)[place..(place + 1)], 16);

    private static string Make(List<string> made, IEnumerable<string> lines)
    {
        var text = string.Join('\n', lines);
        made.Add(text);
        return SundrKeys.HashOf(text);
    }
}
