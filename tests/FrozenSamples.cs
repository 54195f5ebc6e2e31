using System.IO.Compression;

namespace Workbook.Tests.Conventions;

/// <summary>Files that released versions wrote. A sample's name begins with its version.</summary>
internal static class FrozenSamples
{
    public const string Folder = "tests/frozen";

    public static string PathOf(string sample) => Path.GetFullPath(Repository.FullPath($"{Folder}/{sample}"));

    public static string Text(string sample) => File.ReadAllText(PathOf(sample));

    /// <summary>
    /// Copies a sample's folder, so that a test can change it, and unpacks each <c>.gz</c> file.
    /// Returns the copy.
    /// </summary>
    public static string Copy(string sample, string target)
    {
        foreach (var file in Directory.GetFiles(PathOf(sample), "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(target, Path.GetRelativePath(PathOf(sample), file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            if (Path.GetExtension(file) == ".gz") Unpack(file, Path.ChangeExtension(copy, null));
            else File.Copy(file, copy);
        }

        return target;
    }

    private static void Unpack(string file, string target)
    {
        using var packed = new GZipStream(File.OpenRead(file), CompressionMode.Decompress);
        using var unpacked = File.Create(target);
        packed.CopyTo(unpacked);
    }
}
