using System.Collections.Concurrent;
using Workbook.Site.Running;

namespace Workbook.Site.Jupyter;

/// <summary>
/// Takes the questions of outputs to the process that runs the cells. Every question gets a reply,
/// even if its stage never ends or the process dies.
/// </summary>
internal sealed class OutputQuestions
{
    private const string Ended = "The process that runs the cells has ended: run the cells again.";
    private static readonly TimeSpan LongestStop = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<Guid, TaskCompletionSource<LibraryReplied>> _waiting = [];

    /// <summary>The library's file. A fresh process needs it until a cell has loaded it.</summary>
    private volatile string? _library;

    /// <summary>The current process; null before the first one starts.</summary>
    internal Task<CellProcess>? Process { get; set; }

    /// <summary>Takes a process's report, if it is about questions.</summary>
    internal bool Takes(HostReport report)
    {
        if (report is LibraryLoaded loaded) _library = loaded.File;
        if (report is LibraryReplied reply) _waiting.GetValueOrDefault(reply.Id)?.TrySetResult(reply);
        return report is LibraryLoaded or LibraryReplied;
    }

    /// <param name="topic">One of the library's topics.</param>
    /// <param name="question">The question.</param>
    /// <param name="limit">The work is stopped after this time.</param>
    /// <param name="stop">Stops the work earlier.</param>
    internal async Task<LibraryReplied> AskAsync(string topic, string question, TimeSpan limit, CancellationToken stop)
    {
        var id = Guid.NewGuid();
        LibraryReplied Refusal(string sentence) => new(id, sentence, IsRefusal: true);
        if ((Process, _library) is not ({ } starting, { } library))
            return Refusal("No cell has loaded the library: run the notebook's first cell.");

        var reply = (_waiting[id] = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        try
        {
            var process = await starting;
            var either = Task.WhenAny(reply, process.Send(new AskLibrary(id, library, topic, question)));
            if (await EndsAsync(either, limit, stop)) return reply.IsCompleted ? await reply : Refusal(Ended);

            _ = process.Send(new StopQuestion(id));
            return Refusal(await EndsAsync(either, LongestStop, stop)
                ? $"The stage was stopped after {Durations.Seconds(limit)}: look for an endless loop in its code."
                : $"The stage is stuck after {Durations.Seconds(limit)}, and can't be stopped: restart the kernel.");
        }
        catch (InvalidOperationException)
        {
            // The process did not start, or it was disposed just now.
            return Refusal(Ended);
        }
        finally
        {
            _waiting.TryRemove(id, out _);
        }
    }

    private static async Task<bool> EndsAsync(Task task, TimeSpan limit, CancellationToken stop)
    {
        await task.WaitAsync(limit, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
