using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Publishing;

namespace Workbook.Site.Serving;

/// <summary>
/// Serves the site on this machine while an author writes notebooks. After each change it renders
/// again, and the open pages reload themselves.
/// </summary>
public sealed class SiteServer : IAsyncDisposable
{
    private readonly ServeOptions _options;
    private readonly RunNotebook? _run;
    private readonly Action<ServeNews>? _onRendered;
    private readonly PageUpdates _updates = new();
    private readonly WatchedFiles _files;
    private readonly LiveSite _site;
    private readonly CancellationTokenSource _shutdown = new();
    private readonly string _folder;
    private IReadOnlyList<string> _linkedFiles = [];
    private Task _renderLoop = Task.CompletedTask;

    /// <param name="options">The site to serve, and the port.</param>
    /// <param name="run">Runs one notebook; null for <see cref="NotebookRunner"/>.</param>
    /// <param name="onRendered">Receives the result of each render, on any thread.</param>
    public SiteServer(ServeOptions options, RunNotebook? run = null, Action<ServeNews>? onRendered = null)
    {
        _options = options;
        _run = run;
        _onRendered = onRendered;
        _files = new WatchedFiles(options.Render.EmptyCourse, options.QuietPeriod);
        _folder = Path.GetFullPath(options.Render.Output ?? Path.Combine(options.Render.Root, "site"));
        _site = new LiveSite(_folder, _updates);
    }

    /// <summary>The address of the site's first page, once it has been started.</summary>
    public Uri Address => _site.Address;

    /// <summary>Begins to serve, and to render in the background.</summary>
    /// <exception cref="CommandException">The port is not available.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        _files.Start();
        await _site.StartAsync(_options.Port, cancellationToken);
        _renderLoop = Task.Run(RunRenderLoopAsync, CancellationToken.None);
    }

    /// <summary>
    /// Completes when the server stops rendering, because it was disposed or a render crashed.
    /// </summary>
    public Task Completion => _renderLoop;

    public async ValueTask DisposeAsync()
    {
        await _shutdown.CancelAsync();
        await _site.DisposeAsync();
        try
        {
            await _renderLoop;
        }
        catch (OperationCanceledException)
        {
            // That is how it ends.
        }

        _shutdown.Dispose();
    }

    /// <summary>
    /// Renders everything once, and then whatever changes. A change during a render restarts it.
    /// </summary>
    private async Task RunRenderLoopAsync()
    {
        var changes = new FileChanges(IsFirst: true, Files: []);
        while (true)
        {
            using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(_shutdown.Token);
            var nextChanges = _files.WaitForChangesAsync(cancellation.Token);
            var render = RenderAsync(changes, cancellation.Token);
            var firstToEnd = await Task.WhenAny(render, nextChanges);
            var isChangedAgain = firstToEnd == nextChanges && nextChanges.IsCompletedSuccessfully;
            if (isChangedAgain) await cancellation.CancelAsync();

            var isDone = await TryFinishAsync(render);
            _shutdown.Token.ThrowIfCancellationRequested();
            var newChanges = await nextChanges;
            changes = isDone ? newChanges : changes.Merge(newChanges);
        }
    }

    private static async Task<bool> TryFinishAsync(Task render)
    {
        try
        {
            await render;
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task RenderAsync(FileChanges changes, CancellationToken cancellationToken)
    {
        // A cell may write a picture that its notebook shows. That must not restart the render,
        // which copies the pictures last anyway.
        _files.WatchLinkedFiles([]);
        _files.PauseData();
        RenderResult? result = null;
        var notices = new List<string>();
        try
        {
            var notebooks = new ChangedNotebooks(CourseFolder.Read(_options.Render), _folder, changes);
            notices.AddRange(notebooks.Errors.Values);
            var areAllUnreadable = notebooks.NamesToRender.Count == 0 && notebooks.Errors.Count > 0;
            if (!areAllUnreadable)
            {
                var reader = new WaitingReader(GetRequestedName: () => _updates.RequestedPage);
                var options = _options.Render with
                {
                    Only = notebooks.NamesToRender,
                    HalfSaved = [.. notebooks.Errors.Keys],
                    ReusesLastRuns = !notebooks.MayChangeResults,
                    Reader = reader,
                    RetriesFailures = notebooks.AffectsAllPages,
                };
                result = await new SiteRenderer(options, _run).RenderAsync(progress: null, cancellationToken);
                notices.AddRange(result.Failures);
            }
        }
        catch (CommandException error)
        {
            notices.Add(error.Message);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A file appeared or vanished just now. That change triggers the next render.
            notices.Add(error.Message);
        }

        _linkedFiles = result?.LinkedFiles ?? _linkedFiles;
        _files.WatchLinkedFiles(_linkedFiles);
        if (_files.ResumeData() is { } unstableFile)
        {
            notices.Add($"{unstableFile} changes during every render, so pages may show older data; "
                + "if a cell writes it, begin its name with a dot.");
        }

        var paths = new PrivatePaths(_options.Render.Root);
        var notice = notices.Count == 0 ? null : paths.Hide(string.Join('\n', notices));
        _updates.Publish(notice);
        _onRendered?.Invoke(new ServeNews(result, notice));
    }
}

/// <summary>The options of the server.</summary>
public sealed record ServeOptions
{
    /// <summary>The port that is tried first when none is asked for: the course's number.</summary>
    public const int DefaultPort = 6824;

    /// <summary>The options of each render, including the site's folder.</summary>
    public required RenderOptions Render { get; init; }

    /// <summary>
    /// The port on 127.0.0.1; 0 picks a free port; null for <see cref="DefaultPort"/> or one of
    /// the next that is free.
    /// </summary>
    public int? Port { get; init; }

    /// <summary>
    /// The time without changes before a render starts. Editors and builds write a file in several
    /// steps.
    /// </summary>
    public TimeSpan QuietPeriod { get; init; } = TimeSpan.FromMilliseconds(250);
}

/// <summary>News of a server.</summary>
/// <param name="Result">The result of a render; null when none took place or it failed.</param>
/// <param name="Notice">The errors, in sentences; null when there were none.</param>
public sealed record ServeNews(RenderResult? Result, string? Notice);
