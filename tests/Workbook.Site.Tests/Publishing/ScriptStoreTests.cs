using System.Security.Cryptography;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;
using Workbook.Site.Serving;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Scripts of others, on a machine where npm does not help.</summary>
[Slow]
public sealed class ScriptStoreTests
{
    [Theory]
    [InlineData("draw();", true)]
    [InlineData("steal();", false)]
    public async Task The_public_copy_is_kept_only_if_it_has_the_pinned_hash(string served, bool isKept)
    {
        using var folder = new TemporaryFolder();
        folder.Write(SiteFolder.Marker, "");
        folder.Write("public.js", served);
        await using var server = new LiveSite(folder.Path, new PageUpdates());
        await server.StartAsync(null, TestContext.Current.CancellationToken);
        var hash = Convert.ToBase64String(SHA384.HashData("draw();"u8));
        var script = new PinnedScript("./no-such-folder", "1", "public.js", hash, "kept.js", 7)
        {
            RemoteUrl = new Uri(server.Address, "public.js").AbsoluteUri,
        };
        var store = new ScriptStore(folder.Path) { RetryAfter = TimeSpan.Zero };

        var file = await store.FindAsync(script, TestContext.Current.CancellationToken);

        Assert.Equal(isKept ? served : null, file is null ? null : File.ReadAllText(file));

        // The store that has failed does not ask again, but the next render's store does.
        folder.Write("public.js", "draw();");
        Assert.Equal(file, await store.FindAsync(script, TestContext.Current.CancellationToken));
        Assert.NotNull(await new ScriptStore(folder.Path) { RetryAfter = TimeSpan.Zero }
            .FindAsync(script, TestContext.Current.CancellationToken));
    }
}
