using System.Net;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Site.Pages;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>Text looks as it does on GitHub, and nothing vanishes without a warning.</summary>
public sealed class MarkdownTests
{
    private readonly MarkdownText _text = new(
        new PageIds(), new CodeHighlighter(AppContext.BaseDirectory), new PageLinks(new HashSet<string> { "raft" }));

    [Theory]
    [InlineData("2^32 values, and 2^256")]
    [InlineData("150~300 ms, and 50~100 ms")]
    [InlineData("term==current and vote==null, i++j++k :)")]
    [InlineData("List<T>, Task<object>, <your name> and <script>")]
    public void Signs_stay_as_typed(string text) =>
        Assert.Equal($"<p>{WebUtility.HtmlEncode(text)}</p>\n", _text.ToHtml(text));

    [Theory]
    [InlineData("<div class='alert' onclick=\"go(a > b)\">A &amp; B</div>")]
    [InlineData("<table><tr><th colspan=2>Week<td>1</table>")]
    [InlineData("<script>if (a <b> c) show('<img src=x>')</script>")]
    [InlineData("<iframe src=\"raft.html?stage=election&amp;step=2\"></iframe>")]
    public void An_authors_HTML_stays_as_typed(string html) => Assert.Equal(html, _text.ToHtml(html).Trim());

    [Theory]
    [InlineData("~~old~~ :tada:", "<del>old</del> 🎉")]
    [InlineData("a <!-- secret --> b", "a  b")]
    [InlineData("<div><div>a</div>", "a</div>\n</div>")]
    [InlineData("a</div></main>b", "<p>ab</p>")]
    [InlineData("<iframe title='a'/>", "></iframe>")]
    [InlineData("Text\n| a |\n| - |\n| `b \\| c` |", "<td><code>b | c</code></td>")]
    [InlineData("[chat](tg://join)", "href=\"tg://join\"")]
    public void Markup_becomes_balanced_HTML(string text, string html) => Assert.Contains(html, _text.ToHtml(text));

    [Theory]
    [InlineData("<details>\n<summary>Hint</summary>\nWhy must i<n hold?\n<!-- secret -->\n</details>")]
    [InlineData("<div>\ni<n\n<!-- secret = 1 -->\n</div>")]
    [InlineData("<iframe>\n<!-- secret -->\n</iframe>")]
    [InlineData("<div>\n<!-- a --!> secret -->\n</div>")]
    public void A_comment_stays_private_even_where_a_browser_would_show_it(string text) =>
        Assert.DoesNotContain("secret", _text.ToHtml(text));

    [Fact]
    public void A_heading_does_not_end_the_element_around_it() =>
        Assert.Equal(2, _text.ToSections("<div align=center>\n\n# A\n\n</div>\n\n## B").Count);

    [Theory]
    [InlineData("<h1 align=center>A</h1>", "<h1 align=center>A</h1>")]
    [InlineData("<center><h3>A</h3></center>\n\n## B", "<center><h1>A</h1></center>\n\n## B")]
    [InlineData("Words\n\n### A\n\n# B", "Words\n\n# A\n\n# B")]
    [InlineData("![](data:;base64,AAAA)\n## A", "![](data:;base64,AAAA)\n# A")]
    [InlineData("A\n---", "A\n===")]
    [InlineData("> ### Note\n\n## A", "> ### Note\n\n# A")]
    [InlineData("<div class=alert><h4>Note</h4></div>\n\n# A", "<div class=alert><h4>Note</h4></div>\n\n# A")]
    public void The_first_heading_is_the_title_at_any_level(string text, string raised)
    {
        var cells = MarkdownText.EnsureTitle([Code("c", "## C"), Text("No heading"), Text(text), Text("## D")]);

        Assert.Equal("A", MarkdownText.FindTitleAndSummary(["No heading", text]).Title);
        Assert.Equal(["## C", "No heading", raised, "## D"], cells.Select(cell => cell.Source));
    }

    [Theory]
    [InlineData("<div class='alert'>\nPBFT needs $n \\ge 3f+1$.\n</div>", "$n \\ge 3f+1$")]
    [InlineData("<table><tr><td>$2f+1$<td>$$a &lt; b$$</table>", "$2f+1$", "$$a < b$$")]
    [InlineData("<div>$a<b$ and $c <d, e> f$</div>", "$a<b$", "$c <d, e> f$")]
    [InlineData(@"<p>\(a\) \[b\] \\(c\\)</p>", "$a$", "$$b$$", "$c$")]
    [InlineData(@"<div>\begin{align}a &= b\end{align}</div>", @"$$\begin{align}a &= b\end{align}$$")]
    [InlineData(@"See \eqref{a} and 2\ref{b}, not `\ref{c}`.", @"$\eqref{a}$", @"$\ref{b}$")]
    [InlineData(@"<div>From 5$ or 6$ to $7 or $10, and \$a\$</div>")]
    [InlineData("<div><kbd>$HOME/$USER</kbd></div>")]
    [InlineData("<div title='$a$'><pre>$b$</pre><code>$c$</code><script>$d$</script><svg>$e$</svg></div>")]
    public void Formulas_are_found_in_HTML_and_as_references(string text, params string[] formulas)
    {
        var found = Regex.Matches(_text.ToHtml(text), "<span class=\"formula[^>]*>(.*?)</span>");

        Assert.Equal(formulas, found.Select(formula => WebUtility.HtmlDecode(formula.Groups[1].Value)));
        Assert.Equal(formulas.Length > 0, _text.HasFormula);
    }

    [Theory]
    [InlineData("A\nB\nList<T>")]
    [InlineData("<div>\nB\nMap<K, V></div>")]
    [InlineData("A\nB\n{{ name }}")]
    [InlineData("A\n\n<!-- B")]
    [InlineData("| a |\n| - |\n| `b | c` |")]
    public void A_warning_names_its_line(string text)
    {
        Assert.Contains("(line 3)", ForeignMarkup.DescribeProblems(new("a.md", [Text(text)]), "a")?.Sentence);
        Assert.Contains(
            "(text cell 2, line 3)",
            ForeignMarkup.DescribeProblems(new("a.ipynb", [Text("A"), Text(text)]), "a")?.Sentence);
    }
}
