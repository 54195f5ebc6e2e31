using Workbook.Data;

namespace Workbook.Tests.Data;

public sealed class WildcardsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("workbook-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("a/*.txt", "a/1.txt a/22.txt")]
    [InlineData("a/?.txt", "a/1.txt")]
    [InlineData("*/1.txt", "a/1.txt b/1.txt")]
    [InlineData("b/1.txt a/2*", "b/1.txt a/22.txt")]
    [InlineData("a/*.csv missing/*.txt missing.txt", "a/*.csv missing/*.txt missing.txt")]
    public void A_pattern_becomes_its_matches_in_order_or_stays_as_it_is(string patterns, string files)
    {
        foreach (var file in InFolder("a/22.txt a/1.txt a/.hidden.txt a/3.txt2 b/1.txt"))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, "");
        }

        Assert.Equal(InFolder(files), Wildcards.Expand(InFolder(patterns)));
    }

    private IEnumerable<string> InFolder(string paths) =>
        paths.Split(' ').Select(path => Path.Join([_folder, .. path.Split('/')]));
}
