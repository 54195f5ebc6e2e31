using AngleSharp.Html.Parser;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Standalone;
using Workbook.Site.Tests.Publishing;
using Workbook.Tests.Conventions;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;
using static Workbook.Site.Tests.Standalone.NotebookFolder;

namespace Workbook.Site.Tests.Standalone;

/// <summary>What the page of <c>workbook render FILE</c> holds, and what it doesn't.</summary>
public sealed class StandalonePageTests : IDisposable
{
    private const string Secret = "Xyzzy";

    private readonly NotebookFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(".")]
    [InlineData("course/week 2")]
    [InlineData("_drafts/submissions")]
    public async Task Only_the_page_is_written_and_only_its_picture_is_embedded(string folder)
    {
        _folder.Write("course/course.yml", "pages: [gone]\nfiles: ['**']");
        string[] neighbors = ["broken.ipynb", "other.dib", "exam.md", "exam.qmd", "old.html", "_key.txt", ".env"];
        foreach (var name in neighbors.Append("marks.csv")) _folder.Write($"{folder}/{name}", Secret);
        _folder.Write($"{folder}/a.png", "Plugh");
        var links = string.Concat(neighbors.Select(name => $"[link]({name}) "));
        var file = _folder.Write(
            $"{folder}/Zoë's 笔记 #1.ipynb",
            Text($"# Mine\n\n![a](a.png) {links}"),
            Code("a", "#load \"marks.csv\"\nFile.ReadAllText(\"marks.csv\")"));
        var oldEntries = ListEntries();

        await _folder.RenderAsync(file);
        var result = await _folder.RenderAsync(file);

        Assert.Equal([Path.ChangeExtension(file, ".html")], ListEntries().Except(oldEntries));
        Assert.Equal(2, _folder.Runs.Count);
        Assert.Equal(["a.png"], result.EmbeddedFiles);
        Assert.Contains("Plugh", ReadEverything(result.Page));
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
        Assert.DoesNotContain(">link</a>", File.ReadAllText(result.Page));
        Assert.Equal(2, result.Warnings.Count);

        string[] ListEntries() => Directory.GetFileSystemEntries(_folder.Root, "*", SearchOption.AllDirectories);
    }

    [Theory]
    [InlineData("05-raft.ipynb")]
    [InlineData("missing.png")]
    [InlineData("../../../../../../a.png")]
    [InlineData("/etc/hostname")]
    [InlineData("rules.html")]
    [InlineData("..")]
    [InlineData("../lib/Workbook/Raft.cs#L3")]
    [InlineData("../grades/all.csv")]
    [InlineData("answer.cs")]
    [InlineData("a%00.png")]
    public async Task A_link_that_becomes_plain_text_gets_one_sentence(string link)
    {
        _folder.Write("grades/all.csv", Secret);
        _folder.Write("notes/answer.cs", $"// BEGIN SOLUTION\n{Secret}\n// END SOLUTION");

        var result = await _folder.RenderAsync(_folder.Write("notes/mine.md", $"[link]({link})"));

        Assert.Single(result.Warnings.Concat(result.Notes));
        Assert.DoesNotContain(">link</a>", File.ReadAllText(result.Page));
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
    }

    [Fact]
    public async Task Pictures_and_files_may_lie_in_a_sister_folder()
    {
        _folder.Write("images/map.png", "Plugh");
        _folder.Write("data/my paper.pdf", "Plover");
        var file = _folder.Write("notes/mine.md", "![a](../images/map.png) [b](<../data/my paper.pdf>)");

        var result = await _folder.RenderAsync(file);

        Assert.Empty(result.Warnings);
        Assert.Equal(["../data/my paper.pdf", "../images/map.png"], result.EmbeddedFiles);
        Assert.Contains("PlughPlover", ReadEverything(result.Page));
    }

    [Theory]
    [InlineData("<img src=\"a.png\">")]
    [InlineData("<p style='background: url(a.png)'></p>")]
    [InlineData("<style>p { background: url(a.png) }</style>")]
    [InlineData("<!--later--><img src=\"a.png\"><!--/later-->")]
    public async Task An_output_holds_its_large_picture_but_no_absolute_path(string html)
    {
        var picture = File.ReadAllBytes(_folder.Write("a.png", new string('p', 600_000)));
        _folder.Results.Add(Ran("a", Shown(("text/html", $"{html}<img src=\"/{Secret}/b.png\">"))));

        var result = await _folder.RenderAsync(_folder.Write("mine.ipynb", Code("a", "1")));

        Assert.Equal(["a.png"], result.EmbeddedFiles);
        Assert.Contains(Convert.ToBase64String(picture), ReadEverything(result.Page));
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
    }

    [Theory]
    [InlineData("<style>p { background: url('look/a (1).png') }</style>", "look/a (1).png")]
    [InlineData("<STYLE media='all'>@import 'look/a.css';</STYLE>", "look/a (1).png", "look/a.css")]
    [InlineData("<link rel='stylesheet' href='look/a.css'>", "look/a (1).png", "look/a.css")]
    [InlineData("<iframe src='look/a.html'></iframe>", "look/a (1).png", "look/a.css", "look/a.html")]
    public async Task A_style_or_a_frame_brings_the_files_that_it_names(string html, params string[] expected)
    {
        _folder.Write("look/a (1).png", "Plugh");
        _folder.Write("look/key.png", Secret);
        _folder.Write(
            "look/a.html", "<link rel=stylesheet href=a.css><a href=key.png>Key</a><!-- <img src=key.png> -->");
        _folder.Write("look/a.css", """
            @import url(a.css);
            /* p { background: url(key.png) } */
            p { content: "url(key.png)"; fill: url(#a); mask: url(https://example.org/a.svg) }
            p { background: URL( "a (1).png?v=2" ) }
            """);
        _folder.Results.Add(Ran("a", Shown(("text/html", html))));

        foreach (var cell in (Cell[])[Text(html), Code("a", "1")])
        {
            var result = await _folder.RenderAsync(_folder.Write("mine.ipynb", cell));

            Assert.Equal(expected, result.EmbeddedFiles);
            Assert.Empty(result.Warnings.Concat(result.Notes));
            Assert.Contains("Plugh", ReadEverything(result.Page));
        }
    }

    [Theory]
    [InlineData("<style>p { background: url(missing.png) }</style>", "missing.png")]
    [InlineData("<link rel='stylesheet' href='look/a.css'>", "look/a.css: the link “../_key.png”")]
    [InlineData("<iframe src='_key.html'></iframe>", "_key.html")]
    [InlineData("<iframe src='exam.html'></iframe>", "exam.html")]
    [InlineData("<iframe src='exam.md'></iframe>", "exam.md")]
    public async Task A_style_or_a_frame_that_loses_a_file_gets_a_warning(string html, string expected)
    {
        foreach (var name in (string[])["_key.png", "_key.html", "exam.md", "exam.html"]) _folder.Write(name, Secret);
        _folder.Write("look/a.css", "p { background: url(../_key.png) }");

        var result = await _folder.RenderAsync(_folder.Write("mine.md", html));

        Assert.Contains(expected, Assert.Single(result.Warnings));
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
    }

    [Theory]
    [InlineData("exam (1).html")]
    [InlineData("Exam.slides.html")]
    [InlineData("exam.pdf")]
    [InlineData("exam.ipynb.bak")]
    [InlineData("old/exam.html")]
    [InlineData("old/quiz.html")]
    public async Task No_frame_brings_a_copy_of_a_page(string name)
    {
        foreach (var file in (string[])["exam.md", "old/quiz.md", name]) _folder.Write(file, $"{Secret} in {file}");
        _folder.Write("demo.html", $"Plugh <script src='{name}'></script><iframe src='{name}'></iframe>");
        var frames = "<iframe src='demo.html'></iframe>";
        if (name.EndsWith(".html", StringComparison.Ordinal)) frames += $"<iframe src='{name}'></iframe>";

        var result = await _folder.RenderAsync(_folder.Write("mine.md", frames));

        Assert.Equal(["demo.html"], result.EmbeddedFiles);
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
    }

    [Fact]
    public async Task A_script_in_the_authors_own_folder_lib_is_embedded()
    {
        _folder.Write("lib/draw.js", "let Plugh;");
        _folder.Write("demo.html", "<script src='lib/draw.js'></script>");

        var result = await _folder.RenderAsync(_folder.Write("mine.md", "<iframe src='demo.html'></iframe>"));

        Assert.Equal(["demo.html", "lib/draw.js"], result.EmbeddedFiles);
        Assert.Contains("Plugh", ReadEverything(result.Page));
    }

    [Fact]
    public async Task A_huge_file_stays_out()
    {
        using (var film = File.Create(_folder.PathOf("film.mp4"))) film.SetLength(EmbeddedFiles.MaxMegabytes << 20);

        var result = await _folder.RenderAsync(_folder.Write("mine.md", "[film](film.mp4)"));

        Assert.Empty(result.EmbeddedFiles);
        Assert.Contains("film.mp4", Assert.Single(result.Warnings));
    }

    [Fact]
    public async Task Links_lead_to_the_pages_own_sections()
    {
        var file = _folder.Write("mine.md", "# Mine\n\n[a](#My-Part) [b](mine.md#My-Part) [c](#gone)\n\n## My part");

        var result = await _folder.RenderAsync(file);

        Assert.Contains("#gone", Assert.Single(result.Warnings));
        Assert.DoesNotContain("#My-Part", File.ReadAllText(result.Page));
    }

    [Fact]
    public async Task Removed_code_runs_but_no_byte_of_it_or_of_removed_outputs_is_in_the_file()
    {
        var shown = new StreamOutput(IsError: false, "Plugh");
        var hidden = Shown(("text/html", $"<style>.{Secret} {{}}</style><!--later-->{Secret}<!--/later-->"));
        _folder.Results.AddRange(Ran("a", hidden), Ran("b", shown), Ran("c", hidden));
        _folder.Fail("d", $"The name {Secret} does not exist", $"line 1, column 1\n    {Secret}");
        _folder.Fail("e", trace: $"at Find{Secret} in cell 2, line 1\nat cell 5, line 1");
        var file = _folder.Write(
            "mine.ipynb",
            Text(Secret, CellTag.RemoveCell),
            Code("a", $"using {Secret} = System.Text;\nconst string Key = \"{Secret}\";", CellTag.RemoveCell),
            Code("b", $"// {Secret}\nint Find{Secret}() => 1;", CellTag.RemoveInput, CellTag.HideCell),
            Code("c", "Key.Length", CellTag.RemoveOutput),
            Code("d", $"{Secret}.Run();", CellTag.RemoveInput),
            Code("e", "Run();"));

        var result = await _folder.RenderAsync(file);

        Assert.Equal(3, _folder.Runs[0].Cells.Count(cell => cell.Source.Contains(Secret)));
        Assert.Equal(2, result.Failed);
        Assert.Contains("Plugh", ReadEverything(result.Page));
        Assert.Contains("cell 5, line 1", ReadEverything(result.Page));
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
    }

    [Fact, Slow]
    public async Task No_error_or_result_quotes_an_argument_of_removed_code()
    {
        var check = $"void Check() => ArgumentOutOfRangeException.ThrowIfZero(0 * \"{Secret}\".Length);";
        _folder.Write("mine.ipynb", Code("a", check, CellTag.RemoveCell), Code("b", "Check();"));

        await Running.CommandLine.RunAsync(_folder.Root, "render", "mine.ipynb");

        var page = ReadEverything(_folder.PathOf("mine.html"));
        Assert.Contains("non-zero", page);
        Assert.DoesNotContain(Secret, page);
    }

    [Fact]
    public async Task A_protocols_recording_holds_no_removed_code()
    {
        var file = _folder.Write(
            "mine.ipynb",
            Code("a", $"string Key() => \"{Secret}\";", CellTag.RemoveCell),
            Text("## Build it"),
            Code("b", "class Server : Process { string Plugh() => Key(); }", CellTag.Protocol),
            Code("c", "Explore.Runs(1, run => new Server()).Play()"));

        var page = ReadEverything((await _folder.RenderAsync(file)).Page);

        Assert.Contains("data-recording=\"", page);
        Assert.DoesNotContain(Secret, page);
    }

    [Fact]
    public async Task Saved_outputs_and_the_authors_folders_are_not_in_the_file()
    {
        var file = _folder.Write($"{Secret}/index.ipynb", $$"""
            { "nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": [
              { "id": "a", "cell_type": "code", "metadata": {}, "source": "1", "execution_count": 1,
                "outputs": [{ "output_type": "stream", "name": "stdout", "text": "{{Secret}}" }] }] }
            """);
        _folder.Results.Add(Ran("a", new StreamOutput(IsError: false, file)));

        var result = await _folder.RenderAsync(file, options => options with { Output = _folder.PathOf("out") });

        Assert.Equal(_folder.PathOf("out/index.html"), result.Page);
        Assert.DoesNotContain(Secret, ReadEverything(result.Page));
    }

    [Theory]
    [InlineData("course.yml", "solutions: true", false)]
    [InlineData("course.yml", "solutions: false", true)]
    [InlineData("course.yml", "solutions: [", false)]
    [InlineData("course.yaml", "solutions: true", false)]
    public async Task Only_the_option_publishes_solutions(string settingsFile, string settings, bool hasOption)
    {
        _folder.Write(settingsFile, settings);
        var file = _folder.Write("week-2/lab.ipynb", Text("# Lab"), Code("a", Secret, CellTag.Solution));

        var result = await _folder.RenderAsync(file, options => options with { PublishesSolutions = hasOption });

        Assert.Equal(hasOption, ReadEverything(result.Page).Contains(Secret));
        Assert.Equal(!hasOption, result.Notes.Any(note => note.Contains("--solutions")));
        Assert.Empty(result.Warnings);
    }

    [Fact]
    public async Task The_course_around_the_file_gives_its_language()
    {
        _folder.Write("course.yml", "language: pt-BR\npages: [gone]");

        var result = await _folder.RenderAsync(_folder.Write("week-2/notes.md", "# Notas"));

        Assert.Contains("<html lang=\"pt-BR\">", File.ReadAllText(result.Page));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Large_scripts_come_with_their_licenses_and_only_when_needed(bool hasChart, bool hasFormula)
    {
        if (hasChart) _folder.Results.Add(Ran("a", Shown(("application/vnd.plotly.v1+json", FigureJson))));
        var file = _folder.Write("mine.ipynb", Text(hasFormula ? "$x^2$" : "x"), Code("a", "1"));

        var page = new HtmlParser().ParseDocument(File.ReadAllText((await _folder.RenderAsync(file)).Page));

        var licenses = page.QuerySelector(".site-foot")!.TextContent;
        Assert.Contains("The Inter Project Authors", licenses);
        Assert.Contains("SIL OPEN FONT LICENSE", licenses);
        Assert.Equal((hasChart, hasChart), (HasScript("plotly"), licenses.Contains("Plotly Technologies")));
        Assert.Equal(hasChart, licenses.Contains("Mapbox"));
        Assert.Equal((hasFormula, hasFormula), (HasScript("mathjax"), licenses.Contains("MathJax Consortium")));

        bool HasScript(string name) => page.QuerySelector($"script[data-file*={name}]") is not null;
    }

    [Fact]
    public async Task Without_MathJax_the_author_is_warned()
    {
        var file = _folder.Write("mine.md", "$x^2$");

        var result = await _folder.RenderAsync(file, options => options with { Scripts = new StandInScripts(null) });

        Assert.Contains("MathJax", Assert.Single(result.Warnings));
    }

    [Fact]
    public async Task The_author_is_told_that_a_map_cannot_be_drawn()
    {
        const string map = """{"data":[{"type":"scattergeo"}]}""";
        _folder.Results.Add(Ran("a", Shown(("application/vnd.plotly.v1+json", map))));

        var result = await _folder.RenderAsync(_folder.Write("mine.ipynb", Code("a", "1")));

        Assert.Contains("map", Assert.Single(result.Warnings));
    }

    [Fact, Slow]
    public async Task Each_of_our_lectures_becomes_a_file_without_a_warning()
    {
        foreach (var lecture in Directory.GetFiles(Repository.FullPath("notebooks"), "*.ipynb"))
        {
            var result = await _folder.RenderAsync(
                lecture, options => options with { Home = Repository.Root, Output = _folder.Root });

            Assert.Empty(result.Warnings);
        }
    }

    [Fact]
    public async Task The_page_names_no_other_file_and_offers_nothing_that_it_cannot_do()
    {
        var (notebook, run) = Lecture();
        _folder.Results.AddRange(run.Cells);

        var result = await _folder.RenderAsync(_folder.Write("mine.ipynb", [.. notebook.Cells]));

        var page = new HtmlParser().ParseDocument(File.ReadAllText(result.Page));
        var addresses = page.QuerySelectorAll("[href], [src]")
            .Select(element => element.GetAttribute("href") ?? element.GetAttribute("src")!);
        Assert.All(addresses, address => Assert.Matches("^(#|data:|https?:)", address));
        Assert.Empty(page.QuerySelectorAll(".run-bar, .untried, .menu, .find, .to-review, dialog"));
    }
}
