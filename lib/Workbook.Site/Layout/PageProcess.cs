using System.Collections.Concurrent;
using System.Threading.Channels;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Running;

namespace Workbook.Site.Layout;

/// <summary>
/// Has other processes read what people wrote, and lay it out: notebooks, the texts about the
/// course, sources. The libraries that do it go as deep and take as long as a text makes them, and
/// a stack that overflows ends its process: so whatever a text holds, it spoils its own page and no
/// other.
/// </summary>
/// <remarks>
/// Each process does one thing at a time, waits for the next, of this render or a later one, and
/// ends with this program. There are as many as have ever been wanted at once.
/// </remarks>
/// <param name="timeout">How much of a processor's time each thing may take.</param>
internal sealed class PageProcess(TimeSpan timeout)
{
    private static readonly RunOptions Limits = new() { MemoryLimitBytes = 2L << 30 };
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// On a busy machine a page may take so many times longer than it works; one that waits for
    /// something, such as a pipe, ends then too.
    /// </summary>
    private const int Idleness = 20;

    /// <summary>
    /// Each process has all of the compiler in memory, so many cores are not all used.
    /// </summary>
    private const int Most = 4;

    private static readonly SemaphoreSlim Turn = new(Math.Min(Environment.ProcessorCount, Most));
    private static readonly ConcurrentStack<HostProcess<PageRequest, PageReport>> Waiting = new();

    /// <summary>What the site tells of a notebook, as far as that stands in its text.</summary>
    /// <exception cref="NotebookException">It can't be read within the limits.</exception>
    public async Task<LectureCard> ReadCardAsync(Notebook notebook, CancellationToken cancellationToken) =>
        ((CardIsRead)await AskOfNotebookAsync(new ReadCard(notebook), cancellationToken)).Card;

    /// <summary>A notebook's page.</summary>
    /// <exception cref="NotebookException">It can't be laid out within the limits.</exception>
    public async Task<LaidOutPage> LayOutAsync(LayOutLecture request, CancellationToken cancellationToken) =>
        ((PageIsLaidOut)await AskOfNotebookAsync(request, cancellationToken)).Page;

    /// <summary>
    /// Whatever is asked; the answer is <see cref="PageFails"/> when it can't be done.
    /// </summary>
    public async Task<PageReport> AskAsync(PageRequest request, CancellationToken cancellationToken)
    {
        await Turn.WaitAsync(cancellationToken);
        try
        {
            return await AnswerAsync(await ProcessAsync(cancellationToken), request, cancellationToken);
        }
        catch (InvalidOperationException error)
        {
            return new PageFails(error.Message.TrimEnd('.'));
        }
        finally
        {
            Turn.Release();
        }
    }

    private async Task<PageReport> AskOfNotebookAsync(NotebookRequest request, CancellationToken cancellationToken) =>
        await AskAsync(request, cancellationToken) is var answer && answer is PageFails fails
            ? throw new NotebookException(
                $"{Path.GetFileName(request.Notebook.Path)} can't be laid out as a page: {fails.Reason}.")
            : answer;

    /// <summary>A process that waits for work, or a new one.</summary>
    /// <exception cref="InvalidOperationException">It could not be started.</exception>
    private static async Task<HostProcess<PageRequest, PageReport>> ProcessAsync(CancellationToken cancellationToken)
    {
        while (Waiting.TryPop(out var waiting))
        {
            if (!waiting.Reports.Completion.IsCompleted) return waiting;
            await waiting.DisposeAsync();
        }

        return await HostProcess<PageRequest, PageReport>.StartAsync(
            (PageJson.Default.PageRequest, PageJson.Default.PageReport),
            AppContext.BaseDirectory, Limits, (_, _) => { }, cancellationToken, HostStart.LayOutPages);
    }

    /// <summary>
    /// What the process answers; one that does not is ended, and why it did not is the answer.
    /// </summary>
    private async Task<PageReport> AnswerAsync(
        HostProcess<PageRequest, PageReport> process, PageRequest request, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout * Idleness);
        var before = process.ProcessorTime();
        await using var look = new Timer(
            _ =>
            {
                if (process.ProcessorTime() - before > timeout) limit.Cancel();
            },
            null, LookEvery, LookEvery);
        try
        {
            process.Ask(request);
            var answer = await process.Reports.ReadAsync(limit.Token);
            Waiting.Push(process);
            return answer;
        }
        catch (OperationCanceledException)
        {
            await process.DisposeAsync();
            cancellationToken.ThrowIfCancellationRequested();
            return new PageFails($"that takes more than {Durations.Seconds(timeout)}");
        }
        catch (ChannelClosedException)
        {
            var exitCode = await process.ExitCodeAsync();
            await process.Errors.Ended;
            await process.DisposeAsync();
            return new PageFails(ProcessDeath.Explain(null, exitCode, process.Errors.LastWords) switch
            {
                { Name: "StackOverflow" } => PageHost.TooDeep,
                { Name: "OutOfMemory" } => PageHost.TooLarge,
                var death => death.Message.TrimEnd('.'),
            });
        }
    }
}
