using Microsoft.Playwright;
using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>A stage at its own address: on a projector, and in another site's frame.</summary>
public sealed partial class RenderedSiteTests
{
    [Fact]
    public async Task A_presented_stage_obeys_a_clicker_and_its_address_follows()
    {
        await using var open = await PresentAsync("07-raft-logs.html", "");
        await PressAsync(open, "Figure 8: the safe ending");
        await open.FollowAsync(".stage-links a");
        await open.Page.WaitForSelectorAsync(".slide");
        const string start = "?stage=log&scenario=figure-8-the-safe-ending";

        Assert.Equal(start, await AddressAfterAsync());
        Assert.StartsWith("?stage=log&scenario=figure-8-break-a-rule-lose-data&", await AddressAfterAsync("PageUp"));
        Assert.Equal(start, await AddressAfterAsync("ArrowRight", "."));
        await Assertions.Expect(open.Page.Locator(".slide")).ToHaveCSSAsync("opacity", "0");
        Assert.Equal(start, await AddressAfterAsync("PageDown", "Escape"));
        Assert.Equal(start + "&step=2", await AddressAfterAsync("PageDown", "F5"));
        await open.Page.WaitForFunctionAsync("document.fullscreenElement");
        await open.Page.EvaluateAsync("document.exitFullscreen()");

        var sentence = await open.Page.InnerTextAsync(".slide .sg-sentence");
        await open.Page.ReloadAsync();
        await Assertions.Expect(open.Page.Locator(".slide .sg-sentence")).ToHaveTextAsync(sentence);
        Assert.Empty(await PageAccess.ViolationsAsync(open.Page));
        Assert.Empty(open.Complaints);

        async Task<string> AddressAfterAsync(params string[] keys)
        {
            foreach (var key in keys) await open.Page.Keyboard.PressAsync(key);
            return await open.Page.EvaluateAsync<string>("location.search");
        }
    }

    [Theory]
    [InlineData("05-raft.html", "election", 1920, 1080, 1.7)]
    [InlineData("05-raft.html", "election", 400, 540, 0.6)]
    [InlineData("07-raft-logs.html", "log.figure-8", 1024, 768, 0.95)]
    public async Task Every_step_of_a_presented_stage_fills_the_window_at_one_scale(
        string page, string stage, int width, int height, double leastScale)
    {
        await using var open = await PresentAsync(page, $"?stage={stage}", width, height);
        var scales = new HashSet<double>();

        for (var press = 0; press < 8; press++)
        {
            await open.Page.WaitForFunctionAsync(EmbeddedStage.Fits);
            scales.Add(await open.Page.EvaluateAsync<double>($"{EmbeddedStage.Player}.picture.pen.scale"));
            await open.Page.Keyboard.PressAsync("PageDown");
        }

        Assert.InRange(Assert.Single(scales), leastScale, 2);
        Assert.True(await open.Page.EvaluateAsync<bool>($"!{EmbeddedStage.Player}.guide.next"));
    }

    [Fact]
    public async Task A_magnified_bar_stays_under_the_pointer_that_drags_it()
    {
        RenderedSite.WithProgram();
        await using var open = await PresentAsync("07-linearizability.html", "?stage=linearizability");
        var before = await BoxAsync(open, ".slide .sg-time-bar");

        await open.Page.Mouse.MoveAsync(before.X + 40, before.Y + 20);
        await open.Page.Mouse.DownAsync();
        await open.Page.Mouse.MoveAsync(before.X + 240, before.Y + 20);
        await open.Page.Mouse.UpAsync();

        var after = await BoxAsync(open, ".slide .sg-time-bar");
        Assert.InRange(after.X - before.X, 185, 215);
        Assert.Equal(before.Y, after.Y);
    }

    [Theory]
    [InlineData("?stage=<img src=planted>", "no stage of that name")]
    [InlineData("?stage=election&scenario=<img src=planted>%", "no such scenario")]
    [InlineData("?stage=election&step=99", "no such step")]
    public async Task A_bad_address_of_a_stage_gets_one_sentence_and_plants_nothing(string query, string words)
    {
        await using var open = await PresentAsync("05-raft.html", query);

        await Assertions.Expect(open.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync(words);
        Assert.DoesNotContain("planted", await open.Page.InnerHTMLAsync(".presented"));
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task An_address_without_a_name_offers_the_stages_by_their_titles_and_is_no_error()
    {
        await using var open = await PresentAsync("07-raft-logs.html", "?stage=");
        var links = open.Page.Locator(".presented a[href^='?stage=log.']");
        await links.First.WaitForAsync();

        await Assertions.Expect(open.Page.GetByRole(AriaRole.Alert)).ToHaveCountAsync(0);
        Assert.DoesNotContain("log.a787ffad", await open.Page.InnerTextAsync(".presented"));
        await open.FollowAsync(".presented a[href^='?stage=log.'] >> nth=0");
        await Assertions.Expect(open.Page.Locator(".slide .wb-stage")).ToBeVisibleAsync();
    }

    [Theory]
    [InlineData(null, "works only on your computer")]
    [InlineData("https://example.org/course/05-raft.html", "leads to the published site")]
    public async Task Embed_copies_a_frame_with_the_published_address_or_says_that_there_is_none(
        string? published, string advice)
    {
        await using var open = await PresentAsync("05-raft.html", "");
        // All tests share the clipboard, so this one only hears what would go there.
        await open.Page.EvaluateAsync("""
            href => {
              document.querySelector('link[rel=canonical]')?.remove();
              if (href) document.head.append(Object.assign(document.createElement('link'), { rel: 'canonical', href }));
              document.execCommand = command => window[command] = getSelection().toString();
            }
            """, published);

        await open.Page.ClickAsync(".stage-links button");

        await Assertions.Expect(open.Page.Locator(".embedding")).ToContainTextAsync(advice);
        Assert.StartsWith(
            $"<iframe src=\"{published ?? open.Page.Url}?stage=election\"",
            await open.Page.EvaluateAsync<string>("window.copy"));
    }

    [Fact]
    public async Task An_embedded_stage_is_live_without_storage()
    {
        await using var host = await StaticHost.StartAsync(RenderedSite.WithProgram());

        await EmbeddedStage.PlayAsync(site, host.Address("05-raft.html?stage=election"));
    }

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, false)]
    [InlineData("?stage=election", false, false)]
    public async Task A_frame_or_a_slide_ignores_a_link_with_code(string query, bool isFramed, bool opensDialog)
    {
        RenderedSite.WithProgram();
        await using var open = await PresentAsync("05-raft.html", query);
        if (isFramed)
        {
            await open.Page.EvaluateAsync("""
                new Promise(resolve => document.body.append(Object.assign(
                  document.createElement("iframe"), { name: "inner", src: "?framed", onload: () => resolve() })))
                """);
        }

        var frame = isFramed ? open.Page.Frame("inner")! : open.Page.MainFrame;
        await frame.WaitForFunctionAsync("!!window.workbookPage?.linkWithCode");

        // A damaged link needs no unpacking, so its dialog opens before the next task.
        Assert.Equal(opensDialog, await frame.EvaluateAsync<bool>("""
            new Promise(resolve => {
              addEventListener("hashchange", () => setTimeout(() => resolve(!!document.querySelector(".shared-code"))));
              location.hash = "#code:!";
            })
            """));
    }

    private async Task<OpenPage> PresentAsync(string page, string query, int width = 1920, int height = 1080)
    {
        var open = await site.OpenFileAsync(
            Path.Combine(Rendered, page), query, width, height, ColorScheme.Light, scripts: true, ReducedMotion.Reduce);
        await open.Page.WaitForSelectorAsync(query.Length > 0 ? ".presented" : ".stage-links");
        await open.LoadFontsAsync();
        return open;
    }
}
