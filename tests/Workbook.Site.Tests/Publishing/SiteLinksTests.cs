using System.Threading.Channels;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Serving;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>The site gets the files that notebooks link to, and nothing private.</summary>
public sealed class SiteLinksTests : IDisposable
{
    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Broken_links_are_reported_and_pictures_copied_also_for_cached_and_kept_pages()
    {
        string[] good = ["02-b.ipynb#What's-next?", "02-b.html#whats-next", "#Search", "a.png", "index.html"];
        string[] bad = ["02-b.ipynb#no", "#no", "03-no.ipynb", "no.png", "../lib/No.cs", "../data", "attachment:no"];
        _repository.Add("01-a", (Text($"## Search\n\n{Links([.. good, .. bad])}"), null));
        _repository.Add("02-b", (Text("## What's next?"), null));
        _repository.Write("notebooks/a.png", "old");

        Assert.Equal(bad, await BrokenAsync());
        Assert.Contains("<a href=\"02-b.html#what-s-next\">0", _repository.ReadSite("01-a.html"));
        Assert.Contains("<a href=\"#search-2\">2", _repository.ReadSite("01-a.html"));
        Assert.Empty(Directory.GetFiles(Path.Combine(_repository.Site, "assets"), "mathjax*"));

        _repository.Write("notebooks/no.png", "here");
        Assert.Equal(bad.Except(["no.png"]), await BrokenAsync());
        Assert.Equal(2, _repository.Started);

        _repository.Write("notebooks/a.png", "new");
        await _repository.RenderAsync(options => options with { Only = ["02-b"], IgnoresCache = true });
        Assert.Equal("new", _repository.ReadSite("files/notebooks/a.png"));
    }

    [Theory]
    [InlineData("exam.md", "[a](exam.md)")]
    [InlineData("exam.md", "[a](../data/guides/guide.md)")]
    [InlineData("exam.qmd", "[a](exam.qmd)")]
    [InlineData("README.answers.md", "[a](README.answers.md)")]
    [InlineData("week-2/README.md", "[a](week-2/README.md)")]
    public async Task The_clones_own_course_publishes_no_text_that_it_skips(string file, string link)
    {
        _repository.Write("notebooks/course.yml", "pages: [syllabus.md]");
        _repository.Write("notebooks/syllabus.md", $"# Syllabus\n\n[All lectures](README.md)\n\n{link}");
        _repository.Write("notebooks/README.md", "# Lectures");
        _repository.Write("data/guides/guide.md", "# Guide\n\n[a](../../notebooks/exam.md)");
        _repository.WriteAsReader($"notebooks/{file}", "Xyzzy");

        await _repository.RenderAsync();

        Assert.Contains("Lectures", _repository.ReadSite("source/notebooks/README.md.html"));
        Assert.DoesNotContain(
            Directory.GetFiles(_repository.Site, "*", SearchOption.AllDirectories),
            published => File.ReadAllText(published).Contains("Xyzzy", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Only_the_real_tags_of_an_output_publish_a_file()
    {
        const string key = "<img src=\"../data/key.png\">";
        _repository.Write("data/key.png", "secret");
        _repository.Write("data/a.png", "picture");
        var html = Shown(("text/html", $"<!-- {key} -->\r\n<b>😀</b>\r\n<img\r\nsrc='../data/a.png'>end"));
        _repository.Add("01-a", (Code("a", "1"), Ran("a", new StreamOutput(false, key), html)));

        await _repository.RenderAsync();

        Assert.EndsWith("a.png", Assert.Single(Directory.GetFiles(Path.Combine(_repository.Site, "files", "data"))));
        Assert.Matches(@"</b>\s+<img [^>]*src=""files/data/a.png\?v=\w+"">end", _repository.ReadSite("01-a.html"));
    }

    [Fact, Slow]
    public async Task No_file_and_no_path_from_outside_the_repository_is_published()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Makes a symbolic link.");
        using var outside = new TemporaryFolder();
        var secret = outside.Write("a.png", "secret");
        var (theirs, ours) = (outside.Path.Split(' ', '/')[^1], Path.GetFileName(_repository.Root));
        _repository.Write(".env", "secret");
        Directory.CreateSymbolicLink(Path.Combine(_repository.Root, "notebooks", "out"), outside.Path);
        string[] links = [secret, $"file://{secret}1", $"..%2F../{theirs}/b.png", "out/a.png", "../.env"];
        var paths = $"'{secret}' and {_repository.Root}/data/x";
        CellOutput[] outputs =
        [
            new ErrorOutput("E", paths, paths), new StreamOutput(false, $"/etc/passwd {paths}"),
            Shown(("text/html", $"<b>{paths}</b><img src=\"files/../../etc/passwd\">")),
        ];
        _repository.Add(
            "01-a",
            (Text(Links(links)), null),
            (Code("a", "1"), new("a", CellOutcome.Failed, paths, outputs, default)));
        _repository.Write("notebooks/02-b.ipynb", """{"nbformat": 4, "cells": [{"cell_type": "code"}]}""");

        var result = await _repository.RenderAsync();

        Assert.Equal(2, result.Failed);
        Assert.Equal(links.Length + 1, result.Warnings.Count(warning => warning.Contains("the link")));
        Assert.False(Directory.Exists(Path.Combine(_repository.Site, "files")));
        Assert.Contains("/etc/passwd ", _repository.ReadSite("01-a.html"));
        Assert.Contains("<p>notebooks/02-b.ipynb, cell 1 has no source; give it", _repository.ReadSite("02-b.html"));
        var texts = Directory.GetFiles(_repository.Site, "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) != ".ipynb")
            .Select(File.ReadAllText)
            .Concat([.. result.Failures, .. result.Warnings]);
        Assert.All(texts, text => Assert.DoesNotMatch($"{theirs}|{ours}", text));
    }

    [Fact]
    public async Task The_server_follows_a_picture_and_gives_an_unreadable_notebook_a_page()
    {
        _repository.Add("01-a", (Text("![a](img/a.png)"), null));
        _repository.Write("notebooks/02-b.ipynb", "{");
        _repository.Write("notebooks/img/a.png", "old");
        var news = Channel.CreateUnbounded<ServeNews>();
        var options = new ServeOptions { Render = new() { Root = _repository.Root }, Port = 0 };
        await using var server = new SiteServer(options, _repository.Run, told => news.Writer.TryWrite(told));
        using var stuck = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await server.StartAsync(stuck.Token);
        await news.Reader.ReadAsync(stuck.Token);
        var before = _repository.ReadSite("01-a.html");

        File.Move(_repository.Write("new.png", "new"), Path.Combine(_repository.Root, "notebooks/img/a.png"), true);

        Assert.StartsWith("notebooks", (await news.Reader.ReadAsync(stuck.Token)).Notice);
        Assert.Equal("new", _repository.ReadSite("files/notebooks/img/a.png"));
        Assert.NotEqual(before, _repository.ReadSite("01-a.html"));
        Assert.Contains("is not JSON", _repository.ReadSite("02-b.html"));
    }

    private static string Links(string[] targets) => string.Join(' ', targets.Select((to, at) => $"[{at}](<{to}>)"));

    private async Task<IEnumerable<string>> BrokenAsync() =>
        (await _repository.RenderAsync()).Warnings.Select(warning => warning.Split('“', '”')[1]);
}
