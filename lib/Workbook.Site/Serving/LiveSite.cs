using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Serving;

/// <summary>
/// Serves the published folder over HTTP on 127.0.0.1. It adds a script that reloads the pages; the
/// published files don't have it.
/// </summary>
internal sealed class LiveSite(string folder, PageUpdates updates) : IAsyncDisposable
{
    /// <summary>Ports that are tried when none is asked for.</summary>
    private const int MaxExtraPorts = 20;

    private static readonly string[] LocalHostNames = ["localhost", "127.0.0.1", "[::1]"];

    private WebApplication? _app;

    internal Uri Address =>
        new(_app?.Urls.FirstOrDefault() ?? throw new InvalidOperationException("The server has not been started."));

    /// <exception cref="CommandException">The port is not available.</exception>
    internal async Task StartAsync(int? port, CancellationToken cancellationToken)
    {
        for (var candidatePort = port ?? ServeOptions.DefaultPort; ; candidatePort++)
        {
            var app = CreateApp(candidatePort);
            try
            {
                await app.StartAsync(cancellationToken);
                _app = app;
                return;
            }
            catch (Exception error) when (error is IOException or SocketException)
            {
                await app.DisposeAsync();
                if (port is not null)
                    throw new CommandException(
                        $"Port {candidatePort} is not available ({error.Message.TrimEnd('.')}); "
                            + "choose another with --port, or omit the option.",
                        error);
                if (candidatePort == ServeOptions.DefaultPort + MaxExtraPorts)
                    throw new CommandException(
                        $"None of the ports {ServeOptions.DefaultPort} to {candidatePort} is free; "
                            + "give one with --port.",
                        error);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is null) return;
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private WebApplication CreateApp(int port)
    {
        // Nothing but a server: no settings from files or the environment, no log, no signals.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options => options.Listen(IPAddress.Loopback, port));
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(2));
        var app = builder.Build();
        var pages = new LivePages(folder, updates, app.Lifetime.ApplicationStopping);
        app.Use(RefuseOtherSitesAsync);
        app.Use(pages.HandleAsync);
        app.UseStaticFiles(new StaticFileOptions
        {
            FileProvider = pages.Files,
            ServeUnknownFileTypes = true,
            OnPrepareResponse = answer => answer.Context.Response.Headers.CacheControl = "no-cache",
        });
        return app;
    }

    /// <summary>
    /// Keeps other sites from reading this one, in two ways. A foreign site can point its own name
    /// at this machine (DNS rebinding), so only local names get an answer. A foreign page can also
    /// load our scripts, such as the search index with the notebooks' text. The header makes
    /// browsers refuse that, even for other servers on this machine.
    /// </summary>
    private static async Task RefuseOtherSitesAsync(HttpContext context, RequestDelegate next)
    {
        context.Response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (LocalHostNames.Contains(context.Request.Host.Host, StringComparer.OrdinalIgnoreCase))
        {
            await next(context);
            return;
        }

        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        await context.Response.WriteAsync($"This site is served to {string.Join(", ", LocalHostNames)} only.\n");
    }
}
