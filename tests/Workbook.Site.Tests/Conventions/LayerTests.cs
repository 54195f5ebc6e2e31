using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Conventions;

/// <summary>A project's folders depend one way, in the order that its README lists them.</summary>
public sealed partial class LayerTests
{
    [Theory]
    [InlineData("Workbook.Kernel")]
    [InlineData("Workbook.Site")]
    public void Each_folder_uses_only_the_folders_above_it_in_the_README(string project)
    {
        var readme = $"lib/{project}/README.md";
        var text = File.ReadAllText(Path.Combine(RepositoryRoot.Find(AppContext.BaseDirectory), readme));
        var layers = Row().Matches(text).Select(row => row.Groups["folder"].Value).ToList();
        var uses = LibraryUses.Read(Path.Combine(AppContext.BaseDirectory, project + ".dll"), project);

        Assert.Equal(uses.Select(use => use.From).Distinct().Order(), layers.Order());
        Assert.Contains(uses, use => use.From != use.To);
        var upward = uses.Where(use => layers.IndexOf(use.To) > layers.IndexOf(use.From))
            .Select(use => $"{use.Member} uses {use.Used}, but {readme} lists {use.To} below {use.From}.")
            .Distinct().ToList();
        Assert.True(upward.Count == 0, string.Join('\n', upward));
    }

    [GeneratedRegex(@"^\| \[(?<folder>\w+)\]\(\k<folder>\) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
