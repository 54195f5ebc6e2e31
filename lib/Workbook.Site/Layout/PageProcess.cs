using System.Collections.Concurrent;
using System.Threading.Channels;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Running;

namespace Workbook.Site.Layout;

/// <summary>
/// Asks other processes to read and lay out what people wrote: notebooks, course texts and sources.
/// A text can make the parsers run very long, or overflow the stack, which ends the process. This
/// way, a bad text spoils only its own page.
/// </summary>
/// <remarks>
/// Each process handles one request at a time, waits for the next (also from a later render), and
/// ends with this program. A new process starts only when all others are busy.
/// </remarks>
/// <param name="timeout">The processor time that one request may take.</param>
internal sealed class PageProcess(TimeSpan timeout)
{
    private static readonly RunOptions Limits = new() { MemoryLimitBytes = 2L << 30 };
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The limit in real time is this many times the limit in processor time. It allows for a busy
    /// machine, and ends a page that only waits, such as for a pipe.
    /// </summary>
    private const int Idleness = 20;

    /// <summary>
    /// Each process holds the whole compiler in memory, and reads all sources for itself. So their
    /// number is limited, and one core is left to the program and its notebooks.
    /// </summary>
    private const int Most = 4;

    private static readonly SemaphoreSlim Turn = new(Math.Clamp(Environment.ProcessorCount - 1, 1, Most));
    private static readonly ConcurrentStack<HostProcess<PageRequest, PageReport>> Waiting = new();

    /// <summary>A notebook's card, as far as its text determines it.</summary>
    /// <exception cref="NotebookException">It can't be read within the limits.</exception>
    public async Task<LectureCard> ReadCardAsync(Notebook notebook, CancellationToken cancellationToken) =>
        ((CardIsRead)await AskOfNotebookAsync(new ReadCard(notebook), cancellationToken)).Card;

    /// <summary>A notebook's page.</summary>
    /// <exception cref="NotebookException">It can't be laid out within the limits.</exception>
    public async Task<LaidOutPage> LayOutAsync(LayOutLecture request, CancellationToken cancellationToken) =>
        ((PageIsLaidOut)await AskOfNotebookAsync(request, cancellationToken)).Page;

    /// <summary>
    /// Sends any request. The answer is <see cref="PageFails"/> when it can't be done.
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
    /// Waits for the process's answer. If none comes, ends the process and returns the reason.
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
