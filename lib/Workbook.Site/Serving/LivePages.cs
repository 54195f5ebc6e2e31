using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.FileProviders;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;

namespace Workbook.Site.Serving;

/// <summary>
/// Serves pages with the script that reloads them, and the server-sent events that this script
/// listens to.
/// </summary>
internal sealed class LivePages(string folder, PageUpdates updates, CancellationToken stoppingToken)
{
    private const string NewsPath = "/_live/news";
    private const string ScriptPath = "/_live/live.js";
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The published files only: nothing above the folder, hidden, or behind a symbolic link.
    /// </summary>
    internal IFileProvider Files { get; } = new SiteFiles(folder);

    internal async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var path = context.Request.Path.Value ?? "/";
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
            context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
        else if (path == ScriptPath)
            await WriteAsync(context, "text/javascript", SiteAssets.LiveScript);
        else if (path == NewsPath)
            await StreamUpdatesAsync(context);
        else if (path == "/" || path.EndsWith(".html", StringComparison.OrdinalIgnoreCase))
            await WritePageAsync(context, path == "/" ? "/index.html" : path);
        else
            await next(context);
    }

    private async Task WritePageAsync(HttpContext context, string path)
    {
        var page = await ReadPageAsync(path);
        if (page is null && path != "/index.html")
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            // It gets the script, too, because a render may be about to make this page.
            page = $"<!DOCTYPE html><title>No page</title><p>There is no page {WebUtility.HtmlEncode(path)}.</p>\n";
        }

        page ??= WaitingPage.First;
        if (WaitingPage.IsWaitingPage(page) && path != "/index.html")
            updates.RequestedPage = Path.GetFileNameWithoutExtension(path);
        var script =
            $"<script defer src=\"{ScriptPath}\" data-page=\"{WebUtility.HtmlEncode(path)}\" "
                + $"data-version=\"{VersionOf(page)}\"></script>\n";
        var bodyEnd = page.LastIndexOf("</body>", StringComparison.Ordinal);
        await WriteAsync(context, "text/html", bodyEnd < 0 ? page + script : page.Insert(bodyEnd, script));
    }

    /// <summary>
    /// Sends the page's version, at once and after each render, until the page is closed.
    /// </summary>
    private async Task StreamUpdatesAsync(HttpContext context)
    {
        var path = context.Request.Query["page"].ToString();
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stoppingToken);
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers.CacheControl = "no-store";
        try
        {
            while (true)
            {
                var nextUpdate = updates.NextUpdate;
                var page = await ReadPageAsync(path);
                var state = JsonSerializer.Serialize(
                    new { version = page is null ? "" : VersionOf(page), notice = updates.Notice ?? "" });
                await context.Response.WriteAsync($"event: state\ndata: {state}\n\n", cancellation.Token);
                await context.Response.Body.FlushAsync(cancellation.Token);
                while (true)
                {
                    var firstToEnd = await Task.WhenAny(nextUpdate, Task.Delay(KeepAliveInterval, cancellation.Token));
                    if (firstToEnd == nextUpdate) break;

                    // This is an empty comment of the event stream. Only by writing does a server
                    // learn that nobody listens.
                    await context.Response.WriteAsync(":\n\n", cancellation.Token);
                    await context.Response.Body.FlushAsync(cancellation.Token);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The page was closed, or the server ends.
        }
    }

    /// <summary>
    /// A page's text; null when there is none. While a site takes another's place there may be none
    /// for a moment.
    /// </summary>
    private async Task<string?> ReadPageAsync(string path)
    {
        try
        {
            if (Files.GetFileInfo(path) is not { Exists: true, IsDirectory: false } file) return null;
            using var reader = new StreamReader(file.CreateReadStream(), Encoding.UTF8);
            return await reader.ReadToEndAsync(stoppingToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// A hash whose change makes an open page reload; empty for a waiting page. It ignores the note
    /// that an unfinished site adds, so that the note's removal does not interrupt a reader.
    /// </summary>
    private static string VersionOf(string page)
    {
        if (WaitingPage.IsWaitingPage(page)) return "";

        var pageWithoutNote = page.Replace(WaitingPage.UnfinishedNote, "", StringComparison.Ordinal);
        return TextHash.Of(pageWithoutNote)[..16];
    }

    private static async Task WriteAsync(HttpContext context, string type, string text)
    {
        context.Response.ContentType = $"{type}; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        if (!HttpMethods.IsHead(context.Request.Method)) await context.Response.WriteAsync(text);
    }

    /// <summary>
    /// Looks the folder up again for each file, because every render replaces it, and it may not be
    /// a site yet.
    /// </summary>
    private sealed class SiteFiles(string folder) : IFileProvider
    {
        public IFileInfo GetFileInfo(string subpath)
        {
            // The file system and the provider disagree about a file name with a trailing slash.
            if (!File.Exists(Path.Combine(folder, SiteFolder.Marker)) || subpath.EndsWith('/'))
                return new NotFoundFileInfo(subpath);
            using var files = new PhysicalFileProvider(folder);
            var file = files.GetFileInfo(subpath);
            var canServe = file.PhysicalPath is { } path
                && SiteLinks.FindPublishProblem(folder, Path.GetRelativePath(folder, path)) is null;
            return canServe ? file : new NotFoundFileInfo(subpath);
        }

        public IDirectoryContents GetDirectoryContents(string subpath) => NotFoundDirectoryContents.Singleton;

        public Microsoft.Extensions.Primitives.IChangeToken Watch(string filter) => NullChangeToken.Singleton;
    }
}

/// <summary>
/// The news for open pages: the site has been published again, perhaps with errors.
/// </summary>
internal sealed class PageUpdates
{
    private TaskCompletionSource _nextUpdate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The errors of the last render; null when there were none.</summary>
    internal string? Notice { get; private set; }

    /// <summary>The name of the last page that was asked for before it was ready.</summary>
    internal string? RequestedPage { get; set; }

    /// <summary>Completes when there is something new.</summary>
    internal Task NextUpdate => Volatile.Read(ref _nextUpdate).Task;

    internal void Publish(string? notice)
    {
        Notice = notice;
        var signal = Interlocked.Exchange(ref _nextUpdate, new(TaskCreationOptions.RunContinuationsAsynchronously));
        signal.SetResult();
    }
}
