using System.Net;
using System.Text.RegularExpressions;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Addresses and formulas in a cell's output work as in a text cell.</summary>
public sealed class OutputLinksTests : IDisposable
{
    private readonly OnePageCourse _course = new();

    public void Dispose() => _course.Dispose();

    [Theory]
    [InlineData("text/html", "<img src='img/a b.png'>")]
    [InlineData("text/html", "<A HREF=../week/img/a%20b.png>log</A>")]
    [InlineData("text/html", "<video poster = 'img/a b.png'></video>")]
    [InlineData("text/html", "<img srcset='https://example.org/a.png 1x, img/a%20b.png 2x'>")]
    [InlineData("text/html", "<object data='/week/img/a b.png'></object>")]
    [InlineData("image/svg+xml", "<svg><image xlink:href='img/a b.png'/></svg>")]
    public async Task A_relative_address_leads_to_a_copy_of_its_file(string type, string markup)
    {
        _course.Write("week/img/a b.png", "picture");

        var result = await ShowAsync(type, markup);

        var address = Regex.Match(File.ReadAllText(_course.Page), @"files/[^""? ]+\.png").Value;
        Assert.Equal("picture", File.ReadAllText(Path.Combine(_course.Site, Uri.UnescapeDataString(address))));
        Assert.Equal(["week/img/a b.png"], result.PublishedFiles);
        Assert.Empty(result.Warnings);
    }

    [Theory]
    [InlineData("<style>p { background: url(look/a.png) }</style>", "a.png")]
    [InlineData("<style>@import 'look/a.css';</style>", "a.css", "a.png")]
    [InlineData("<link rel='stylesheet' href='look/a.css'>", "a.css", "a.png")]
    [InlineData("<iframe src='look/a.html'></iframe>", "a.css", "a.html", "a.png")]
    public async Task A_style_or_a_frame_brings_its_parts_but_not_its_links(string html, params string[] expected)
    {
        _course.Write("week/look/a.png", "picture");
        _course.Write("week/look/key.pdf", "secret");
        _course.Write("week/look/a.css", "@import url(a.css); /* url(key.pdf) */ p { background: url(a.png) }");
        _course.Write(
            "week/look/a.html",
            "<link rel=stylesheet href=a.css><a href=key.pdf>Key</a><script src='data:text/javascript,1'></script>");

        var result = await ShowAsync("text/html", html);

        Assert.Equal(expected.Select(name => $"week/look/{name}"), result.PublishedFiles);
        Assert.Contains("files/", File.ReadAllText(_course.Page));
        Assert.Empty(result.Warnings);
    }

    [Fact]
    public async Task A_frame_inside_a_frame_publishes_no_export_of_a_page()
    {
        _course.Write("week/exam.md", "# Exam");
        _course.Write("week/exam.html", "secret");
        _course.Write("week/demo.html", "<iframe src='exam.html'></iframe>");

        var result = await ShowAsync("text/html", "<iframe src='demo.html'></iframe>");

        Assert.Equal(["week/demo.html"], result.PublishedFiles);
    }

    [Fact]
    public async Task A_style_sheet_publishes_no_private_file_and_says_so()
    {
        _course.Write("week/_key.png", "secret");
        _course.Write("week/a.css", "p { background: url(_key.png) }");

        var result = await ShowAsync("text/html", "<link rel='stylesheet' href='a.css'>");

        Assert.Contains("_key.png", Assert.Single(result.Warnings));
        Assert.Equal(["week/a.css"], result.PublishedFiles);
    }

    [Theory]
    [InlineData("missing.png")]
    [InlineData("_private/key.png")]
    [InlineData("../../outside/key.png")]
    [InlineData("file:///outside/key.png")]
    public async Task A_dead_or_private_address_gets_a_warning_and_publishes_nothing(string address)
    {
        _course.Write("week/_private/key.png", "secret");

        var result = await ShowAsync("text/html", $"<img src='{address}'>");

        Assert.Contains(Path.GetFileName(address), Assert.Single(result.Warnings));
        Assert.Empty(result.PublishedFiles);
        Assert.DoesNotContain("outside/", File.ReadAllText(_course.Page));
    }

    [Fact]
    public async Task Other_addresses_and_removed_outputs_are_left_alone()
    {
        const string html = "<a href='data:text/csv,1' download>1</a><a href='//example.org'>2</a>"
            + "<svg viewBox='0 0 1 1'><use href='#dot'/></svg><script>let tag = \"<img src='key.png'>\";</script>";
        _course.Write("week/key.png", "secret");

        var result = await _course.RenderAsync(
            (Code("a", "1"), Ran("a", Shown(("text/html", html)))),
            (Code("b", "2", "remove-output"), Ran("b", Shown(("text/html", "<img src='key.png'>")))));

        Assert.Contains(html, File.ReadAllText(_course.Page));
        Assert.Empty(result.PublishedFiles.Concat(result.Warnings));
    }

    [Theory]
    [InlineData("latest", "Plotly.relayout('a', {});\n")]
    [InlineData("3.0.1", "")]
    public async Task A_chart_with_an_authors_own_code_or_version_keeps_its_plotly(string version, string code)
    {
        var html = $"<script src=\"https://cdn.plot.ly/plotly-{version}.min.js\"></script>"
            + $"<script>var data = [];\nvar layout = {{}};\nPlotly.newPlot('a', data, layout);\n{code}</script>";

        await ShowAsync("text/html", html);

        Assert.Contains(html, File.ReadAllText(_course.Page));
    }

    [Theory]
    [InlineData("a<b", "$$a<b$$")]
    [InlineData("$$x^2$$", "$$x^2$$")]
    [InlineData(@"so \(x\)", @"so \(x\)")]
    [InlineData(@"\begin{align}a\\[2pt]b\end{align}", @"$$\begin{align}a\\[2pt]b\end{align}$$")]
    public async Task An_output_in_TeX_is_a_formula(string tex, string formula)
    {
        var html = await Pages.Rendering.HtmlAsync(Showing(Shown(("text/latex", tex), ("text/plain", "plain"))));

        Assert.Equal(formula, WebUtility.HtmlDecode(Regex.Match(html, "class=\"formula[^>]*>([^<]*)").Groups[1].Value));
        Assert.Contains("workbook-mathjax", html);
    }

    private Task<RenderResult> ShowAsync(string type, string markup) =>
        _course.RenderAsync((Code("a", "1"), Ran("a", Shown((type, markup)))));
}
