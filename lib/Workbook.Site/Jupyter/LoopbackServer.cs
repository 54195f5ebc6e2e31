using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace Workbook.Site.Jupyter;

/// <summary>
/// The kernel's web server, which only this computer can reach. An output's script has no way to
/// send Jupyter's messages, so it comes here. The port opens when the first output needs it.
/// </summary>
internal sealed class LoopbackServer : IAsyncDisposable
{
    /// <summary>Bytes. A script of 300 moves has about a fifth of that.</summary>
    internal const int LargestRequest = 64 << 10;

    private readonly ConcurrentDictionary<string, RequestDelegate> _paths = [];
    private WebApplication? _server;

    /// <summary>Answers the requests for a path from now on.</summary>
    /// <returns>The path's whole address.</returns>
    internal string Offer(string path, RequestDelegate answer)
    {
        _paths[path] = answer;
        return (_server ??= Start()).Urls.Single() + path;
    }

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    private WebApplication Start()
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Limits.MaxRequestBodySize = LargestRequest;
        });
        var server = builder.Build();
        server.Run(AnswerAsync);
        server.Start();
        return server;
    }

    private Task AnswerAsync(HttpContext context)
    {
        // A web site can point its name at 127.0.0.1 (DNS rebinding), but the name gives it away.
        if (context.Request.Host.Host != "127.0.0.1" || !_paths.TryGetValue($"{context.Request.Path}", out var answer))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        // The origin of VS Code's outputs is random.
        context.Response.Headers.AccessControlAllowOrigin = "*";
        return answer(context);
    }
}
