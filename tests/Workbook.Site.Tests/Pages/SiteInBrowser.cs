using System.Collections.Concurrent;
using Microsoft.Playwright;
using Workbook.Site.Pages;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Publishing;
using Xunit;

[assembly: AssemblyFixture(typeof(SiteInBrowser))]

namespace Workbook.Site.Tests.Pages;

/// <summary>
/// A small rendered site, opened from its files in Debian's Chromium with the network off. The
/// environment variable CHROMIUM names another browser; where there is none, the tests that need
/// one are skipped and say so.
/// </summary>
public sealed class SiteInBrowser : IAsyncLifetime
{
    /// <summary>The name of a lecture, with the signs of HTML that files may have.</summary>
    internal static readonly string OddName = OperatingSystem.IsWindows() ? "02-b&amp;'" : "02-<b>&\"'";

    private const string HeadlessShell = "/usr/bin/chromium-headless-shell";

    /// <summary>A page with one core does not warm its compiler, which costs seconds.</summary>
    private const string WithOneCore =
        "Object.defineProperty(Navigator.prototype, 'hardwareConcurrency', { value: 1 })";

    /// <summary>Milliseconds to wait for a page on a very busy machine.</summary>
    private const float Timeout = 120_000;

    private static readonly string[] Arguments =
    [
        "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
        "--disable-background-networking", "--disable-component-update", "--disable-sync",
        // A page loads all its pictures at once for a headless browser, and not for a reader's.
        "--user-agent=Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0",
        // Pages share processes, which keep what was compiled.
        "--process-per-site", "--renderer-process-limit=2",
        // Each frame of a smooth scroll is painted in software.
        "--disable-smooth-scrolling",
        // A window keeps its frame from page to page, which saves work. This replaces Playwright's
        // own list, whose one entry follows.
        "--enable-features=RenderDocument:level/crashed-frame,CDPScreenshotNewSurface",
    ];

    private readonly SemaphoreSlim _starting = new(1);
    private readonly SmallRepository _repository = new();

    /// <summary>
    /// Windows that no test uses now, each with a profile of its own. To open one costs more than
    /// most tests do in it.
    /// </summary>
    private readonly ConcurrentBag<IPage> _windows = [];

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>
    /// The browser's program, which need not be there. The shell is Chromium without its windows
    /// and menus, and takes less CPU time.
    /// </summary>
    internal static string Chromium { get; } = Environment.GetEnvironmentVariable("CHROMIUM")
        ?? (!OperatingSystem.IsLinux() ? "chromium" : File.Exists(HeadlessShell) ? HeadlessShell : "/usr/bin/chromium");

    /// <summary>Whether the search has its engine.</summary>
    public bool HasMiniSearch => Directory.GetFiles(Path.Combine(_repository.Site, "assets"), "minisearch*") is [_];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
        _repository.Dispose();
    }

    /// <summary>
    /// Opens a page of the site, or a place in one (<c>03-pictures.html#curves</c>), in a browser
    /// that remembers nothing of others.
    /// </summary>
    public async Task<OpenPage> OpenAsync(
        string name = "01-mapreduce.html",
        int width = 1280,
        int height = 900,
        ColorScheme scheme = ColorScheme.Light,
        bool scripts = true)
    {
        await StartAsync();
        var place = name.IndexOf('#') is var at and >= 0 ? at : name.Length;
        return await OpenFileAsync(
            Path.Combine(_repository.Site, name[..place]), name[place..], width, height, scheme, scripts);
    }

    /// <summary>Opens any file, at a place in it (<c>#curves</c>) unless that is empty.</summary>
    internal async Task<OpenPage> OpenFileAsync(
        string file,
        string place,
        int width,
        int height,
        ColorScheme scheme,
        bool scripts,
        ReducedMotion motion = ReducedMotion.Null)
    {
        var browser = await StartAsync();
        if (!scripts || !_windows.TryTake(out var window))
        {
            var context = await browser.NewContextAsync(new() { Offline = true, JavaScriptEnabled = scripts });
            context.SetDefaultTimeout(Timeout);
            await context.AddInitScriptAsync(WithOneCore);
            window = await context.NewPageAsync();
            if (scripts) await OpenPage.GuardStorageAsync(window);
        }

        await window.SetViewportSizeAsync(width, height);
        await window.EmulateMediaAsync(new() { ColorScheme = scheme, ReducedMotion = motion, Media = Media.Null });
        var open = new OpenPage(window, scripts ? _windows : null);
        await window.GotoAsync(new Uri(file).AbsoluteUri + place);
        return open;
    }

    /// <summary>The folder of the small site, once it has been rendered.</summary>
    internal async Task<string> FolderAsync()
    {
        await StartAsync();
        return _repository.Site;
    }

    /// <summary>Opens a page that is served.</summary>
    internal async Task<OpenPage> OpenServedAsync(Uri address)
    {
        var browser = await StartAsync();
        var context = await browser.NewContextAsync();
        context.SetDefaultTimeout(Timeout);
        await context.AddInitScriptAsync(WithOneCore);
        var page = new OpenPage(await context.NewPageAsync());
        await page.Page.GotoAsync(address.AbsoluteUri);
        return page;
    }

    private async Task<IBrowser> StartAsync()
    {
        Assert.SkipUnless(
            File.Exists(Chromium), $"There is no browser at {Chromium}; install chromium or set CHROMIUM.");
        await _starting.WaitAsync();
        try
        {
            if (_browser is not null) return _browser;
            await PublishAsync();
            Assertions.SetDefaultExpectTimeout(Timeout);
            _playwright = await Playwright.CreateAsync();
            return _browser = await _playwright.Chromium.LaunchAsync(
                new() { ExecutablePath = Chromium, Args = Arguments });
        }
        finally
        {
            _starting.Release();
        }
    }

    private async Task PublishAsync()
    {
        _repository.Add(
            "00-start",
            (Samples.Text("# Start here\n\nHow to read this course in C#. Who has a lease may write."), null),
            Pictures.FirstPage());
        _repository.Write(Glossary.File, "## lease\n\nA right that ends by itself.\n");
        var (notebook, run) = Samples.Lecture();
        // Plotly.js costs more than all else on a page, so only the tests of figures load it.
        string[] drawn = ["figure", "own"];
        _repository.Add(
            "01-mapreduce",
            notebook with { Cells = [.. notebook.Cells.Where(cell => !drawn.Contains(cell.Id))] },
            run with { Cells = [.. run.Cells.Where(cell => !drawn.Contains(cell.CellId))] });
        _repository.Add("04-everything", notebook, run);
        _repository.Add(OddName, (Samples.Text("# Odd <names>"), null));
        _repository.Add("03-pictures", Pictures.Page());
        _repository.Add("03-replays", Pictures.Replays());
        _repository.Add("04-distant-figure", StudySample.Page());
        _repository.Add("04-long", Pictures.LongPage());
        _repository.Add("05-studying", StudySample.Page(withFigure: false));
        Names.AddTo(_repository);
        await _repository.RenderAsync();
    }
}

/// <summary>A page that is open in a browser, and what it complained of and asked for.</summary>
public sealed class OpenPage : IAsyncDisposable
{
    private static readonly string AnyFile =
        Path.Combine(AppContext.BaseDirectory, "Workbook.Site.Tests.runtimeconfig.json");

    private readonly List<string> _complaints = [];
    private readonly List<string> _requests = [];
    private ConcurrentBag<IPage>? _windows;

    /// <param name="page">The window that it is shown in.</param>
    /// <param name="windows">
    /// The pool that takes the window back afterwards. Without a pool, the window is closed.
    /// </param>
    public OpenPage(IPage page, ConcurrentBag<IPage>? windows = null)
    {
        (Page, _windows) = (page, windows);
        page.Console += HearConsole;
        page.PageError += HearError;
        page.Request += HearRequest;
    }

    public IPage Page { get; }

    public IReadOnlyList<string> Complaints => _complaints;

    public IEnumerable<string> RequestsElsewhere =>
        _requests.Where(
            url => !((string[])["file:", "data:", "blob:"]).Any(own => url.StartsWith(own, StringComparison.Ordinal)));

    /// <summary>
    /// Runs a script before those of every page that is opened from now on; the window is then good
    /// for nothing else.
    /// </summary>
    public async Task BeforeEachPageAsync(string script)
    {
        _windows = null;
        await Page.AddInitScriptAsync(script);
    }

    /// <summary>Clicks a link to another page, and waits until that page has been loaded.</summary>
    public Task FollowAsync(string link) => LeaveAsync(() => Page.ClickAsync(link));

    /// <summary>Opens "Your progress" from the list of lectures.</summary>
    public async Task OpenProgressAsync()
    {
        if (await Page.GetAttributeAsync(".menu", "aria-expanded") == "false") await Page.ClickAsync(".menu");
        await Page.ClickAsync(".sidebar .open-progress");
    }

    /// <summary>Loads every font that the page names, and returns their families.</summary>
    public Task<string[]> LoadFontsAsync() => Page.EvaluateAsync<string[]>("""
        async () => {
          const fonts = await Promise.all([...document.fonts].map(font => font.load()));
          return [...new Set(fonts.map(font => font.family.replaceAll('"', '')))];
        }
        """);

    /// <summary>Clicks a link within the page, and waits until the page has reacted.</summary>
    public async Task JumpAsync(string link)
    {
        await Page.EvaluateAsync("() => { window.jump = new Promise(done => addEventListener('hashchange', done)); }");
        await Page.ClickAsync(link);
        await Page.EvaluateAsync("jump.then(() => {})");
    }

    /// <summary>
    /// Does something that leads to another address, and waits until that has been loaded. The page
    /// itself is asked, because a wait for Playwright's event can begin too late to hear it.
    /// </summary>
    public async Task LeaveAsync(Func<Task> action)
    {
        var before = await Page.EvaluateAsync<string>("location.href");
        await action();
        await Page.WaitForFunctionAsync(
            "before => location.href !== before && document.readyState === 'complete'", before);
    }

    public async ValueTask DisposeAsync()
    {
        if (_windows is null)
        {
            await Page.Context.DisposeAsync();
            return;
        }

        Page.Console -= HearConsole;
        Page.PageError -= HearError;
        Page.Request -= HearRequest;
        await Page.UnrouteAllAsync();
        await ClearStorageAsync(Page);
        // Otherwise the next page would load under the pointer, and its scripts might miss that.
        await Page.Mouse.MoveAsync(-1, -1);
        _windows.Add(Page);
    }

    /// <summary>
    /// On a busy machine, Chromium now and then gives a file that has just been opened a storage
    /// that is empty and keeps nothing. Such a page lacks our mark, and is loaded again. It must
    /// then go to the place in its address, and not back to its top.
    /// </summary>
    internal static async Task GuardStorageAsync(IPage window)
    {
        await ClearStorageAsync(window);
        await window.AddInitScriptAsync("""
            try {
              if (location.protocol === 'file:' && !localStorage.getItem('test.mark')) {
                history.scrollRestoration = 'manual';
                location.reload();
              }
            } catch { /* the test forbids storage */ }
            """);
    }

    /// <summary>
    /// Pages keep what readers did in the local storage, which all files share. The window itself
    /// clears it, because a clearing from outside may reach the window during the next test.
    /// </summary>
    private static async Task ClearStorageAsync(IPage window)
    {
        await window.GotoAsync(new Uri(AnyFile).AbsoluteUri);
        await window.EvaluateAsync(
            "sessionStorage.clear(); localStorage.clear(); localStorage.setItem('test.mark', 'here')");
    }

    private void HearConsole(object? sender, IConsoleMessage message)
    {
        if (message.Type is "error" or "warning") _complaints.Add(message.Text);
    }

    private void HearError(object? sender, string error) => _complaints.Add(error);

    private void HearRequest(object? sender, IRequest request) => _requests.Add(request.Url);
}
