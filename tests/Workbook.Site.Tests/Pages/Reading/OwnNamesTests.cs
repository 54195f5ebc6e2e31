using Workbook.Kernel.Sources;
using Workbook.Site.Pages;
using Workbook.Tests.Conventions;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>A name that a notebook declares never links to a type of the library.</summary>
public sealed class OwnNamesTests
{
    [Theory]
    [InlineData("enum Mode { Lease, Simulation }")]
    [InlineData("class Simulation { }")]
    [InlineData("record Run(int Simulation);")]
    [InlineData("class Run { public void Simulation() { } }")]
    [InlineData("var run = new { Simulation = 1 };")]
    [InlineData("var run = (Simulation: 1, Seed: 2);")]
    [InlineData("using Simulation = System.Random;")]
    [InlineData("#load \"own.csx\"")]
    [InlineData("#!import own.csx")]
    [InlineData("class Simulation { }", "skip-execution")]
    public void A_declared_name_has_no_link(string code, params string[] tags)
    {
        using var folder = new TemporaryFolder();
        folder.Write("own.csx", "class Simulation { }");
        var (notebook, run) = Notebook(
            "n",
            (Code("load", $"#r \"{Names.Engine}\"\nusing Workbook.Sim;"), null),
            (Text("`Simulation`, `Simulation.Seed` and `Message`"), null),
            (Code("own", code, tags), null));
        notebook = notebook with { Path = Path.Combine(folder.Path, "n.ipynb") };

        var page = LectureReader.CreatePage(
            LectureReader.CreateCard(notebook, run), notebook, run, [], new SourceLinks(Repository.Root), words: null);

        var html = page.Blocks.OfType<TextBlock>().Single().Html;
        Assert.DoesNotMatch(@"Simulation[\w.]*</a>", html);
        Assert.Contains("Message</a>", html);
    }
}
