using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

/// <summary>The packages beside the library work in a page, which fetches them on demand.</summary>
public sealed partial class RunningCellsTests
{
    [Theory]
    [InlineData("18-sundr.html", "library nbitcoin runtime")]
    [InlineData("19-bitcoin.html", "library nbitcoin runtime")]
    [InlineData("20-blockstack.html", "library nbitcoin runtime")]
    [InlineData("21-ethereum.html", "library nbitcoin nethereum runtime")]
    public async Task A_stage_fetches_only_the_packages_that_it_calls(string page, string packs)
    {
        await using var open = await OpenAsync(page);

        await open.Page.ChooseChallengeAsync();
        await open.Page.WaitForFunctionAsync(
            "document.querySelector('.wb-stage').stage.isLive", null, new() { Timeout = Timeout.Timeout });

        var fetched = await FetchedAsync(open.Page);
        Assert.Equal(packs.Split(' '), PacksOf(fetched));
        Assert.InRange(fetched.Sum(SizeOnTheLine), 1, MaxStageWithPackagesBytes);
        Assert.Empty(open.Complaints);
    }

    /// <summary>No word in these cells names the charts' packages.</summary>
    [Theory]
    [InlineData("01-mapreduce.html", "crash-before-shuffle")]
    [InlineData("01-mapreduce.html", "c0fe6ba6")]
    [InlineData("03-gfs.html", "e148d5b0")]
    public async Task A_cell_that_draws_or_follows_a_ready_made_chart_starts_its_worker_once(string page, string id)
    {
        await using var open = await OpenAsync(page);
        await open.Page.EvaluateAsync("""
            window.endedWorkers = 0;
            addEventListener("workbook:restart", () => window.endedWorkers++);
            """);
        var cell = await CellOnPage.OpenAsync(open.Page, id);

        await cell.WriteAsync($"// An edit.\n{await cell.Code.TextContentAsync()}");
        await cell.Run.ClickAsync();

        await Expect(cell.Status).ToContainTextAsync("Ran in", Soon);
        Assert.Equal(0, await open.Page.EvaluateAsync<int>("endedWorkers"));
        Assert.Empty(open.Complaints);
    }

    /// <summary>
    /// Pages, and the number of such cells. The usual pages have every package that a cell names.
    /// The rest have only another chart of Plotly.NET, which takes long to start.
    /// </summary>
    public static TheoryData<string, int> PagesWithPackages => [.. Combinations.Of<(string, int)>(
        usual: [("01-mapreduce.html", 5), ("19-bitcoin.html", 7)],
        rest: [("07-raft-logs.html", 1), ("07-linearizability.html", 2), ("15-spark.html", 9)])];

    [Theory, HasCombinations]
    [MemberData(nameof(PagesWithPackages))]
    public async Task A_published_cell_with_a_package_shows_the_same_when_it_runs(string page, int count)
    {
        await using var open = await OpenAsync(page);
        var cells = await open.Page.Locator("section.cell:has(.run-bar):has(.output)")
            .Filter(new() { Has = open.Page.Locator("code", new() { HasTextRegex = PackageName() }) })
            .EvaluateAllAsync<string[]>("cells => cells.map(cell => cell.id.slice('cell-'.length))");

        Assert.Equal(count, cells.Length);
        foreach (var cell in cells.Select(id => new CellOnPage(open.Page, id)))
        {
            await open.Page.EvaluateAsync($"location.hash = 'cell-{cell.Id}'");
            await Expect(cell.Output).ToBeVisibleAsync();
            var published = await WordsAsync(cell);
            await open.Page.Locator($"#cell-{cell.Id} > details.input")
                .EvaluateAllAsync<object>("folds => folds.forEach(fold => fold.open = true)");
            await cell.Run.ClickAsync();
            await Expect(cell.Status).ToContainTextAsync("Ran in", Soon);
            Assert.Equal(published, await WordsAsync(cell));
        }

        Assert.Empty(open.Complaints);
        Assert.Empty(open.RequestsElsewhere);
    }

    /// <summary>One story, because each page takes seconds to start its compiler.</summary>
    [Fact]
    public async Task A_reader_gets_each_package_by_using_it_in_any_cell()
    {
        await using var open = await OpenAsync("05-raft.html");
        var cell = await CellOnPage.FindAsync(open.Page, "new RaftCluster(servers: 5, seed: 7)");
        string[] forCells = ["codemirror", "compiler", "library", "runtime", "summaries"];

        await ShowsAsync("\"no package\"", "no package");
        await HasFetchedAsync();

        // Only the library's own code says that this needs NBitcoin.
        await ShowsAsync("Convert.ToHexStringLower(Workbook.Crypto.Ripemd160.HashData([]))[..8]", "9c1185a5");
        await HasFetchedAsync("nbitcoin");

        await ShowsAsync("NBitcoin.Network.Main.GenesisHash.ToString()[..16]", "000000000019d668");
        await ShowsAsync(
            "new NBitcoin.KeyId(new byte[20]).GetAddress(NBitcoin.Network.Main)", "1111111111111111111114oLvT2");
        await HasFetchedAsync("nbitcoin", "newtonsoft");

        await ShowsAsync(
            "using Plotly.NET.CSharp;\nChart.Column<int, string, string>([3, 1], Keys: new[] { \"salt\", \"rope\" })",
            "Bar chart. Data: salt 3, rope 1.");
        await HasFetchedAsync("nbitcoin", "newtonsoft", "charts");
        await cell.Run.ScrollIntoViewIfNeededAsync();
        await Expect(open.Page.Locator($"#cell-{cell.Id} .bars .point path").First)
            .ToHaveCSSAsync("fill", "rgb(47, 115, 189)", new() { Timeout = Timeout.Timeout });

        // The trimmer cuts BouncyCastle down to what Nethereum calls. No pairs multiply to 1.
        await ShowsAsync("""
            var point = new byte[64];
            (point[31], point[63]) = (1, 2);
            var sum = Nethereum.Signer.Crypto.BN128Curve.Add([.. point, .. point]);
            $"{Convert.ToHexStringLower(sum)[..8]} {Nethereum.Signer.Crypto.BN128Curve.Pairing([])[31]}"
            """, "030644e7 1");
        Assert.InRange((await FetchedAsync(open.Page)).Sum(SizeOnTheLine), 1, MaxStageBytes + 2 * MaxAddedBytes);
        Assert.Empty(open.Complaints);

        async Task ShowsAsync(string code, string words)
        {
            await cell.WriteAsync(code);
            await cell.Run.ClickAsync();
            await Expect(cell.Status).ToContainTextAsync("Ran in", Soon);
            Assert.Equal(words, await WordsAsync(cell));
        }

        async Task HasFetchedAsync(params string[] packages) =>
            Assert.Equal(packages.Order(), PacksOf(await FetchedAsync(open.Page)).Except(forCells));
    }

    [Fact]
    public async Task A_cell_after_a_chart_fetches_the_charts_only_if_it_needs_that_cell()
    {
        // The charts above this cell stay as published, because the editor checks any changed cell.
        await using var open = await OpenAsync("examples.html");
        var cell = await CellOnPage.OpenAsync(open.Page, "checker");

        await cell.WriteAsync("40 + 2");
        await cell.RunToEndAsync();
        await Expect(cell.Output).ToHaveTextAsync("42", Timeout);
        Assert.DoesNotContain("charts", PacksOf(await FetchedAsync(open.Page)));

        await cell.WriteAsync("top.Take(2).Count()");
        await cell.Run.ClickAsync();
        await Expect(cell.Output).ToHaveTextAsync("2", Timeout);
        Assert.Contains("charts", PacksOf(await FetchedAsync(open.Page)));
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task A_library_call_that_returns_a_chart_fetches_the_charts()
    {
        await using var open = await OpenAsync("13-spanner.html");
        var cell = await CellOnPage.OpenAsync(open.Page, "store");
        Assert.DoesNotContain("charts", PacksOf(await FetchedAsync(open.Page)));

        await cell.WriteAsync("ChartExtensions.Histogram(new[] { 1, 2, 2 })");
        await cell.Run.ClickAsync();

        var plot = cell.Output.Locator("div.plot[data-drawn]");
        await Expect(plot).ToHaveCountAsync(1, new() { Timeout = Timeout.Timeout });
    }

    /// <summary>The text of a cell's first output, or the text alternative of its chart.</summary>
    private static Task<string> WordsAsync(CellOnPage cell) => cell.Output.EvaluateAsync<string>(
        "output => output.querySelector('div.plot')?.getAttribute('aria-label') ?? output.innerText.trim()");

    private Task<OpenPage> OpenAsync(string page) =>
        chromium.OpenFileAsync(Path.Combine(Folder, page), "", 1280, 900, ColorScheme.Light, scripts: true);

    [GeneratedRegex(@"(Chart|NBitcoin|Nethereum)\.|ToNBitcoin|MineAfter")]
    private static partial Regex PackageName();
}
