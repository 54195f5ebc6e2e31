using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Running;
using Xunit;
using static Microsoft.Playwright.Assertions;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Standalone;

/// <summary>A file shows all that its author wrote, also on paper and without scripts.</summary>
[Slow]
public sealed class WholePageTests(SiteInBrowser site) : IDisposable
{
    private const string ReadNote = "note => getComputedStyle(note, '::after').content";

    private readonly NotebookFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_notebook_has_its_first_heading_once_as_its_title()
    {
        await using var open = await OpenAsync(scripts: false, Text("## Hashes"), Text("## Later"));

        await Expect(open.Page).ToHaveTitleAsync("Hashes");
        Assert.Equal(["Hashes #", "Later #"], await open.Page.Locator("main :is(h1, h2)").AllTextContentsAsync());
    }

    [Fact]
    public async Task Equations_have_numbers_and_references_find_them_from_any_place()
    {
        var page = await RenderWithMathJaxAsync("""
            # Quorums

            <div class="alert">See \eqref{b}.</div>

            \begin{equation} R \label{a} \end{equation}
            \begin{equation} W \label{b} \end{equation}
            """);
        await using var open = await site.OpenFileAsync(page, "", 900, 900, ColorScheme.Light, scripts: true);

        await Expect(open.Page.Locator(".alert mjx-assistive-mml")).ToHaveTextAsync("(2)", new() { Timeout = 60_000 });
    }

    [Theory]
    [InlineData(14)]
    [InlineData(40)]
    public async Task Paper_has_the_ends_of_wide_tables_and_of_long_lines(int columns)
    {
        var row = string.Concat(Enumerable.Repeat("| throughput ", columns));
        var rule = string.Concat(Enumerable.Repeat("| - ", columns + 1));
        var table = $"<table><tr>{row.Replace("|", "<td nowrap>")}<td>Ω</table>";
        _folder.Results.Add(Ran("a", Shown(("text/html", table.Replace('Ω', 'Σ')))));
        var page = await RenderAsync(
            Text($"{row}| Φ |\n{rule}|\n\n{table}\n\n```sh\n{new string('x', 300)}Ψ\n```"), Code("a", "1"));

        var paper = (await HeadlessPrint.ReadAsync(page, "--headless")).Normalize(NormalizationForm.FormKC);

        Assert.All("ΦΩΣΨ", end => Assert.Contains(end, paper));
    }

    [Fact]
    public async Task Paper_has_the_whole_of_a_wide_formula()
    {
        var sum = string.Concat(Enumerable.Repeat("x + ", 80));
        var page = await RenderWithMathJaxAsync($"$${sum}y$$\n\n\\begin{{equation}}{sum}y\\end{{equation}}");
        await using var open = await site.OpenFileAsync(page, "", 680, 900, ColorScheme.Light, scripts: true);
        await Expect(open.Page.Locator("mjx-container")).ToHaveCountAsync(2, new() { Timeout = 60_000 });

        await open.Page.EvaluateAsync("dispatchEvent(new Event('beforeprint'))");
        await open.Page.EmulateMediaAsync(new() { Media = Media.Print });

        Assert.True(await open.Page.EvaluateAsync<bool>(
            "[...document.querySelectorAll('.formula use')].every(sign => sign.getBoundingClientRect().right < 681)"));
    }

    [Fact]
    public async Task Without_scripts_the_place_of_each_chart_is_small_and_has_a_note()
    {
        var xplot = XPlot.Plotly.Chart.Plot(new XPlot.Plotly.Scatter { x = (int[])[1, 2], y = (int[])[3, 4] });
        _folder.Results.Add(Ran(
            "a",
            Shown(("application/vnd.plotly.v1+json", FigureJson)),
            Shown(("text/html", Draw.FigureHtml.Of("{}", "A chart."))),
            Shown(("text/html", xplot.GetHtml()))));

        await using var open = await OpenAsync(scripts: false, Code("a", "1"));

        foreach (var note in (string[])[".in-words", ".wb-figure", ".chart-note"])
            Assert.Contains("browser", await open.Page.Locator(note).EvaluateAsync<string>(ReadNote));
        Assert.InRange((await open.Page.Locator("#cell-a").BoundingBoxAsync())!.Height, 0, 380);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeated_picture_is_stored_once_and_shown_everywhere(bool scripts)
    {
        var drawing = $"<svg xmlns='http://www.w3.org/2000/svg' width='90' height='30'>{new string(' ', 30_000)}</svg>";
        _folder.Write("logo.svg", drawing);
        var text = "[![a](logo.svg)](logo.svg) <img src=logo.svg> ![b](logo.svg) <img src=logo.svg width=45>";

        await using var open = await OpenAsync(scripts, Text(text));

        var content = Regex.Escape(Convert.ToBase64String(Encoding.UTF8.GetBytes(drawing))[..200]);
        Assert.Equal(1, Regex.Count(File.ReadAllText(_folder.PathOf("mine.html")), content));
        foreach (var (picture, height) in (await open.Page.Locator("main img").AllAsync()).Zip([30, 30, 30, 15]))
            await Expect(picture).ToHaveCSSAsync("height", $"{height}px");
        if (!scripts) return;

        var download = await open.Page.RunAndWaitForDownloadAsync(() => open.Page.ClickAsync("main a:has(img)"));
        Assert.Equal(drawing, File.ReadAllText(await download.PathAsync()));
    }

    [Fact]
    public async Task A_frame_is_read_by_its_byte_order_mark_and_refused_in_an_unknown_encoding()
    {
        File.WriteAllText(_folder.PathOf("marked.html"), "Zoë", Encoding.Unicode);
        File.WriteAllText(_folder.PathOf("western.html"), "Chloë", Encoding.Latin1);

        var result = await _folder.RenderAsync(
            _folder.Write("mine.md", "<iframe src=marked.html></iframe><iframe src=western.html></iframe>"));

        Assert.Equal(["marked.html"], result.EmbeddedFiles);
        Assert.Contains("Zoë", NotebookFolder.ReadEverything(result.Page));
        Assert.Contains("UTF-8", Assert.Single(result.Warnings));
    }

    [Fact]
    public async Task Fields_that_nothing_could_answer_are_only_text()
    {
        _folder.Write(
            "mine.ipynb",
            Code("litmus", """
                #r "Workbook.dll"
                Workbook.Litmus.WhatCanHappen.On("GFS", "c1: put x 1 / c2: get x")
                """),
            Code("words", "new Workbook.MapReduce.MapReduceStage()"));
        await CommandLine.RunAsync(_folder.Root, "render", "mine.ipynb");

        await using var open = await site.OpenFileAsync(
            _folder.PathOf("mine.html"), "", 900, 2000, ColorScheme.Light, scripts: true);

        await Expect(open.Page.Locator(".sg-field :disabled").First).ToBeAttachedAsync();
        await Expect(open.Page.Locator(".sg-field :enabled, .oc-help:visible")).ToHaveCountAsync(0);
        await Expect(open.Page.Locator(".oc-program textarea").First).ToHaveCSSAsync("appearance", "none");
    }

    [Theory]
    [InlineData("Who leads?\n\n[s1|✓][s2|✗]", "Who mines?\n\n[s1|✓][s2|✗]", false)]
    [InlineData("Who leads?\n\n[s1|✓][s2|✗]", "Who leads?\n\n[s3|✓][s2|✗]", false)]
    [InlineData("Who leads?\n\n[s1|][s2|]", "Who mines?\n\n[s1|✓][s2|✗]", false)]
    [InlineData("Who leads?\n\n[s1|✓][s2|✗]", "Who\nleads?\n\n[s1|✓ A new reason.][s2|✗]", true)]
    public async Task A_pick_counts_only_for_the_question_that_the_reader_saw(string first, string next, bool counts)
    {
        await using var open = await OpenAsync(scripts: true, StudySample.Prediction("p", first));
        await open.Page.ClickAsync(".choice:has([value='1'])");

        await RenderAsync(StudySample.Prediction("p", next));
        await open.Page.ReloadAsync();

        await Expect(open.Page.Locator(".prediction.answered")).ToHaveCountAsync(counts ? 1 : 0);
    }

    [Fact]
    public async Task An_answer_whose_version_has_no_words_counts_until_the_question_changes()
    {
        await using var open = await OpenAsync(scripts: true, StudySample.Prediction("p", "Who?\n\n[s1|✓][s2|✗]"));
        await open.Page.EvaluateAsync("""
            () => {
              const store = (name, mine) => localStorage.setItem(
                name + document.documentElement.dataset.keySuffix, JSON.stringify({ lectures: { mine } }));
              store('workbook.progress.v1', { predictions: { p: { pick: 1, text: '', shown: true, at: 1 } } });
              store('workbook.answers.v1', { p: { version: '1 of 2', choice: ['1'], box: 1, day: 1, at: 1 } });
            }
            """);
        await open.Page.ReloadAsync();
        await Expect(open.Page.Locator(".answered .right input")).ToBeCheckedAsync();

        await RenderAsync(StudySample.Prediction("p", "Who mines?\n\n[s1|✓][s2|✗]"));
        await open.Page.ReloadAsync();

        await Expect(open.Page.Locator(".prediction.answered")).ToHaveCountAsync(0);
    }

    private async Task<string> RenderAsync(params Cell[] cells) =>
        (await _folder.RenderAsync(_folder.Write("mine.ipynb", cells))).Page;

    private async Task<OpenPage> OpenAsync(bool scripts, params Cell[] cells) =>
        await site.OpenFileAsync(await RenderAsync(cells), "", 900, 900, ColorScheme.Light, scripts);

    private async Task<string> RenderWithMathJaxAsync(string text)
    {
        _folder.Write("mine.md", text);
        var (exitCode, _, errors) = await CommandLine.RunAsync(_folder.Root, "render", "mine.md", "--strict");
        Assert.Equal((0, ""), (exitCode, errors));
        return _folder.PathOf("mine.html");
    }
}
