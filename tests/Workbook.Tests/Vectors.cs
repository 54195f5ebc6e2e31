using System.IO.Compression;

namespace Workbook.Tests;

/// <summary>Other projects' test vectors, from the folder that WORKBOOK_VECTORS names.</summary>
internal static class Vectors
{
    /// <summary>The lines of one file. Without the variable, the calling test is skipped.</summary>
    public static string[] Lines(string name)
    {
        var folder = Environment.GetEnvironmentVariable("WORKBOOK_VECTORS") ?? "";
        Assert.SkipWhen(folder.Length == 0, "Set WORKBOOK_VECTORS to a folder of vectors, as tests/README.md says.");
        var path = Path.GetFullPath(Path.Combine(folder, $"{name}.jsonl.gz"));
        Assert.True(File.Exists(path), $"{path} is missing: set WORKBOOK_VECTORS to the full path of its folder.");

        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.NotEmpty(lines);
        return lines;
    }
}
