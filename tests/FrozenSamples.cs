namespace Workbook.Tests.Conventions;

/// <summary>Files that released versions wrote. A sample's name begins with its version.</summary>
internal static class FrozenSamples
{
    public const string Folder = "tests/frozen";

    public static string PathOf(string sample) => Path.GetFullPath(Repository.FullPath($"{Folder}/{sample}"));

    public static string Text(string sample) => File.ReadAllText(PathOf(sample));

    /// <summary>Copies a sample's folder, so that a test can change it. Returns the copy.</summary>
    public static string Copy(string sample, string target)
    {
        foreach (var file in Directory.GetFiles(PathOf(sample), "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(target, Path.GetRelativePath(PathOf(sample), file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        return target;
    }
}
