using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>Formulas, pictures and Jupyter's tags on a page.</summary>
public sealed class OrdinaryPageTests(SiteInBrowser site)
{
    [Theory]
    [InlineData("the $n$th of $a*b*c_1<d$", "$n$", "$a*b*c_1<d$")]
    [InlineData(@"$ x $, $ a^2 $ and \\(b\\)", "$x$", "$a^2$", "$b$")]
    [InlineData("so\n$$a\n+ b\n=\nc$$\n- $d$", "$$a\n+ b\n=\nc$$", "$d$")]
    [InlineData("so $$a\n$$ and\n\n> $$\n> b\n> $$", "$$a\n$$", "$$\nb\n$$")]
    [InlineData("\\begin{align}\na \\\\\n- b\n\\end{align}", "$$\\begin{align}\na \\\\\n- b\n\\end{align}$$")]
    [InlineData("| a | b |\n| - | - |\n| $5 | $|x|$ |", "$|x|$")]
    [InlineData("$`a`$\n\n```math\nb\n```", "$a$", "$$b$$")]
    [InlineData("$5 and $10, or $5-$10")]
    [InlineData("5$/10$, 5 $ and 10 $")]
    [InlineData("\\$a\\$, $5 for `$b$`\n\n```\n$$c$$\n```\n\n$$ never closed")]
    public async Task Formulas_are_found_and_prices_stay_text(string text, params string[] formulas)
    {
        var html = await Rendering.HtmlAsync(Notebook("01-n", (Text(text), null)));

        Assert.Equal(formulas, Regex.Matches(html, "<span class=\"formula[^>]*>([^<]*)")
            .Select(formula => WebUtility.HtmlDecode(formula.Groups[1].Value)));
        Assert.Equal(formulas.Length > 0, html.Contains("mathjax", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("![p](attachment:a%20b.png)", "<img src=\"data:image/png;base64,AA+/\" alt=\"p\"")]
    [InlineData("<img src ='a.png' width=30 style=\"x\"/>", "src=\"files/notebooks/a.png\" width=\"30\" style=")]
    [InlineData("<a name='x\"y'></a>", "<a id=\"x&quot;y\"></a>")]
    [InlineData("<a href=\"java&#9;script:x()\">a</a>", "<a href=\"\">a</a>")]
    [InlineData("![$x$<a id=' onerror=x() '>](a.png)", "alt=\"x\" />")]
    public async Task Pictures_and_anchors_work_as_in_Jupyter(string text, string html)
    {
        var attachments = new Dictionary<string, string> { ["a b.png"] = "data:image/png;base64,AA+/" };

        Assert.Contains(
            html, await Rendering.HtmlAsync(Notebook("01-n", (Text(text) with { Attachments = attachments }, null))));
    }

    [Fact, Slow]
    public async Task A_phone_without_a_network_shows_formulas_pictures_and_the_right_cells()
    {
        using var repository = new SmallRepository();
        repository.Write("notebooks/img/a b.svg", "<svg xmlns='http://www.w3.org/2000/svg' width='900' height='9'/>");
        repository.Add(
            "01-n",
            (Text($"# N\n\n## $O(n^2)$\n\n## Sum\n\n$${string.Join('+', Enumerable.Range(1, 60))}$$"), null),
            (Text("![wide](<img/a b.svg>)"), null),
            (Text("inT", "remove-cell"), null),
            (Text("More. inU", "hide-cell"), null),
            Tagged("A", "remove_cell"),
            Tagged("B", "remove-input"),
            Tagged("C", "remove-output"),
            Tagged("D", "hide-output"),
            Tagged("E", "hide-cell"),
            Tagged("F", "remove-cell", CellOutcome.Failed),
            (Code("G", "inG") with { Language = "html" }, null));
        Assert.SkipWhen((await repository.RenderAsync()).Warnings.Count > 0, "npm could not fetch MathJax.");

        await using var open =
            await site.OpenFileAsync(Path.Combine(repository.Site, "01-n.html"), "", 360, 700, default, true);
        var page = open.Page;
        await page.WaitForSelectorAsync(".displayed[tabindex] svg");

        Assert.Equal(2, await page.Locator(":is(h2, .contents) .formula:has(svg):has(math)").CountAsync());
        Assert.Equal(900, await page.EvaluateAsync<int>("document.querySelector('.prose img').naturalWidth"));
        Assert.True(await page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));
        Assert.Equal(
            "outB inC inD inF inG",
            string.Join(' ', Regex.Matches(await page.InnerTextAsync("article"), @"\b(in|out)[A-Z]\b")));
        Assert.Equal("inA,inB,inC,inD,inE,inF,", await page.EvaluateAsync<string>("cellText.sources().join()"));
        Assert.Empty(open.RequestsElsewhere.Concat(open.Complaints));
    }

    private static (Cell, CellRun?) Tagged(string id, string tag, CellOutcome outcome = CellOutcome.Succeeded) =>
        (Code(id, "in" + id, tag), Ran(id, new StreamOutput(false, "out" + id)) with { Outcome = outcome });
}
