using System.IO.Compression;

namespace Workbook.Tests;

/// <summary>
/// Other people's data, from the folder that WORKBOOK_DATA names. Without that variable, the
/// calling test is skipped.
/// </summary>
internal static class OutsideData
{
    /// <summary>A book, a graph, Bitcoin's headers, or another program's answers.</summary>
    public static string PathOf(string name) => Path.Combine(FindFolder("real-data"), name);

    /// <summary>Another project's test vectors, one per line.</summary>
    public static string[] ReadVectors(string name)
    {
        var path = Path.Combine(FindFolder("vectors"), $"{name}.jsonl.gz");
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.NotEmpty(lines);
        return lines;
    }

    private static string FindFolder(string name)
    {
        var root = Environment.GetEnvironmentVariable("WORKBOOK_DATA") ?? "";
        Assert.SkipWhen(root.Length == 0, "WORKBOOK_DATA names no folder of outside data; see tests/README.md.");
        var folder = Path.GetFullPath(Path.Combine(root, name), Conventions.Repository.Root);
        Assert.True(Directory.Exists(folder), $"{folder} is missing: correct WORKBOOK_DATA.");
        return folder;
    }
}
