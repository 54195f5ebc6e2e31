using Workbook.Site.Publishing;
using Workbook.Site.Serving;
using Workbook.Site.Tests.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Serving;

/// <summary>The server before there is a site.</summary>
[Slow]
public sealed class FirstServeTests
{
    [Fact]
    public async Task The_page_that_is_asked_for_is_made_next()
    {
        using var stuck = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        using var repository = new SmallRepository();
        using SemaphoreSlim begun = new(0), mayEnd = new(0);
        foreach (var name in (string[])["01-one", "02-two", "03-three"])
            repository.Add(name, (Text($"# {name}\n\nThe text of {name}."), null));
        repository.Gate = canceled =>
        {
            begun.Release();
            return mayEnd.WaitAsync(canceled);
        };
        var options = new ServeOptions { Render = new RenderOptions { Root = repository.Root, Jobs = 1 }, Port = 0 };
        await using var server = new SiteServer(options, repository.Run);
        await server.StartAsync(stuck.Token);
        using var browser = new HttpClient { BaseAddress = server.Address };
        await begun.WaitAsync(stuck.Token);

        Assert.Contains("not ready yet", await browser.GetStringAsync("03-three.html", stuck.Token));
        mayEnd.Release(2);
        await begun.WaitAsync(stuck.Token);
        await begun.WaitAsync(stuck.Token);

        Assert.Equal(["01-one", "03-three", "02-two"], repository.Order);
        Assert.Contains("The text of 03-three.", await browser.GetStringAsync("03-three.html", stuck.Token));
    }
}
