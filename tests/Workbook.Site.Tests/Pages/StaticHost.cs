using System.Collections.Concurrent;
using System.IO.Compression;
using System.IO.Enumeration;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.StaticFiles;

namespace Workbook.Site.Tests.Pages;

/// <summary>
/// A host on loopback that behaves like GitHub Pages: sites in subfolders, gzip, ten minutes in the
/// browser's cache, and no regard for a query. A test can make it fail.
/// </summary>
internal sealed class StaticHost : IAsyncDisposable
{
    private static readonly FileExtensionContentTypeProvider Types = new();

    private readonly ConcurrentQueue<string> _requests = new();
    private readonly string[] _sites;
    private readonly WebApplication _app;
    private volatile Fault? _fault;

    private StaticHost(string[] sites)
    {
        _sites = sites;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options => options.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    /// <summary>Answers a request in the host's place. The body is the file after gzip.</summary>
    public delegate Task Answer(HttpContext context, byte[] body);

    /// <summary>The paths of all requests so far.</summary>
    public IEnumerable<string> Requests => _requests;

    /// <summary>The Content-Security-Policy of all answers; null for none.</summary>
    public string? Policy { get; set; }

    public static async Task<StaticHost> StartAsync(params string[] sites)
    {
        var host = new StaticHost(sites);
        await host._app.StartAsync();
        return host;
    }

    public static byte[] Gzip(byte[] bytes)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.Optimal)) zip.Write(bytes);
        return packed.ToArray();
    }

    /// <summary>Closes the connection without an answer, as if there were no network.</summary>
    public static Task RefuseAsync(HttpContext context, byte[] _)
    {
        context.Abort();
        return Task.CompletedTask;
    }

    /// <summary>Sends half of the file. Kestrel then closes the connection.</summary>
    public static Task DropAsync(HttpContext context, byte[] body) =>
        context.Response.Body.WriteAsync(body, 0, body.Length / 2);

    /// <summary>Sends nothing until the browser gives up.</summary>
    public static async Task StallAsync(HttpContext context, byte[] _) => await Task
        .Delay(Timeout.Infinite, context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public static Answer Status(int status) => (context, _) =>
    {
        context.Response.Clear();
        context.Response.StatusCode = status;
        return Task.CompletedTask;
    };

    /// <summary>The address of a file in one of the sites.</summary>
    public Uri Address(string file, int site = 0) => new($"{_app.Urls.First()}/course-{site}/{file}");

    /// <summary>Changes the answer for each path that contains a text; * is a wildcard.</summary>
    /// <returns>Completes with the first such request.</returns>
    public Task Spoil(string path, Answer answer) =>
        (_fault = new(path, answer, new(TaskCreationOptions.RunContinuationsAsynchronously))).Met.Task;

    public void Heal() => _fault = null;

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        _requests.Enqueue(path);
        var steps = (path.EndsWith('/') ? path + "index.html" : path).Split('/', 3);
        var site = _sites.Where((_, place) => steps[1] == $"course-{place}").FirstOrDefault();
        var file = site is null ? "" : Path.Combine(site, steps[2]);
        byte[] body = [];
        context.Response.Headers.ContentSecurityPolicy = Policy;
        if (File.Exists(file))
        {
            body = Gzip(await File.ReadAllBytesAsync(file));
            context.Response.ContentType = Types.TryGetContentType(file, out var type) ? type : null;
            context.Response.ContentLength = body.Length;
            context.Response.Headers.ContentEncoding = "gzip";
            context.Response.Headers.CacheControl = "max-age=600";
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
        }

        if (_fault is { } fault && FileSystemName.MatchesSimpleExpression($"*{fault.Path}*", path))
        {
            fault.Met.TrySetResult();
            await fault.Answer(context, body);
        }
        else
        {
            await context.Response.Body.WriteAsync(body);
        }
    }

    private sealed record Fault(string Path, Answer Answer, TaskCompletionSource Met);
}
