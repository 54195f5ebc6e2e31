using System.Text;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running.Packages;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Runs the cells of one notebook as the runner asks for them, and reports their results.
/// </summary>
internal sealed class HostSession
{
    private readonly MessagePipe<HostReport, HostRequest> _pipe;
    private readonly CellSinks _sinks;
    private readonly BackgroundErrors _errors = new();
    private readonly NotebookDraft _draft;
    private readonly byte[] _endOfCellMark;
    private readonly Stream[] _standardStreams = [Console.OpenStandardOutput(), Console.OpenStandardError()];
    private readonly Task<CellEngine> _engine;
    private readonly StageThreads? _stages;
    private Task _lastRequest = Task.CompletedTask;
    private CancellationTokenSource? _interrupt;

    internal HostSession(MessagePipe<HostReport, HostRequest> pipe, NotebookSettings start, string mark)
    {
        _endOfCellMark = Encoding.ASCII.GetBytes(mark + "\n");
        _pipe = pipe;
        _stages = start.IsForEditor ? new StageThreads() : null;
        _sinks = new CellSinks(pipe.Send, start);
        _draft = new NotebookDraft(start.Folder, new PackageRestore(start.Folder, new RunOptions()));
        // The library looks for these two functions, in Workbook.Engine/LongWork.cs.
        AppContext.SetData("Workbook.GetInterrupt", new Func<CancellationToken>(() => Interruption.Token));
        AppContext.SetData("Workbook.BeginWork", new Func<Func<string>, IDisposable?>(BeginWork));
        _engine = Task.Run(() => WarmUpAsync(start.Folder));
    }

    /// <summary>Queues a request and returns. Interrupts and input skip the queue.</summary>
    internal void OnRequest(HostRequest request)
    {
        switch (request)
        {
            case InterruptCell:
                _ = _interrupt?.CancelAsync();
                break;
            case RunCell cell:
                var interrupt = new CancellationTokenSource();
                _interrupt = interrupt;
                _lastRequest = RunAfterAsync(_lastRequest, cell, interrupt.Token);
                break;
            case GiveLine input:
                _sinks.DeliverLine(input);
                break;
            default:
                _lastRequest = AnswerAfterAsync(_lastRequest, request);
                break;
        }
    }

    private static IDisposable? BeginWork(Func<string> describe) =>
        (CurrentSink.CallerSink as CellSink)?.Progress.BeginWork(describe);

    private async Task<CellEngine> WarmUpAsync(string folder)
    {
        var engine = await CellEngine.StartAsync(folder);
        _pipe.Send(new Ready());
        return engine;
    }

    private async Task RunAfterAsync(Task previous, RunCell cell, CancellationToken interrupt)
    {
        await previous;
        var engine = await _engine;
        var sink = _sinks.Add(cell, interrupt);
        _stages?.LatestCell = sink;
        // Only editors can interrupt a cell.
        var isInEditor = cell.IsInterruptible;
        if (isInEditor) _errors.KeepSearching();
        // On a pool thread, as in .NET Interactive: cells find no synchronization context.
        var result = await Task.Run(() => RunAndCatchAsync(engine, cell, sink, interrupt));
        _interrupt = null;
        sink.Input.Close();
        sink.Progress.Close();
        // Continue on a fresh stack. The cell's stack may still refer to its failed tasks, and the
        // search finds only tasks that are garbage.
        await Task.Yield();
        _errors.SearchFailedTasks();
        _sinks.Flush();
        MarkStandardStreams();
        _pipe.Send(result);
    }

    private async Task AnswerAfterAsync(Task previous, HostRequest question)
    {
        await previous;
        var engine = await _engine;
        _pipe.Send(await Task.Run(() => Answer(engine, question)));
    }

    private HostAnswer Answer(CellEngine engine, HostRequest question)
    {
        try
        {
            return question switch
            {
                CompleteCode code => CodeHelp.Complete(engine.CompileDraft(code.Source), code.Position),
                ExplainCode code => CodeHelp.Explain(engine.CompileDraft(code.Source), code.Position),
                CheckCompleteness code => CodeHelp.CheckCompleteness(CellEngine.Parse(code.Source)),
                AskAboutDraft draftQuestion => _draft.Answer(engine, draftQuestion),
                _ => new NoAnswer(),
            };
        }
        catch (Exception)
        {
            // Half-written code that confuses the compiler must not cost the reader's variables.
            return new NoAnswer();
        }
    }

    private static async Task<CellEnded> RunAndCatchAsync(
        CellEngine engine, RunCell cell, CellSink sink, CancellationToken interrupt)
    {
        try
        {
            return await engine.RunAsync(cell, sink, interrupt);
        }
        catch (Exception) when (interrupt.IsCancellationRequested)
        {
            return CellEnded.Interrupted;
        }
        catch (Exception error)
        {
            var output = CellErrors.From(error);
            return new CellEnded(CellOutcome.Failed, CellErrors.Summarize(output), [output]);
        }
    }

    /// <summary>
    /// Native output reaches the runner apart from the reports, so a mark tells it where a cell's
    /// output ends.
    /// </summary>
    private void MarkStandardStreams()
    {
        foreach (var stream in _standardStreams)
        {
            try
            {
                stream.Write(_endOfCellMark);
                stream.Flush();
            }
            catch (IOException)
            {
                // A cell has closed it.
            }
        }
    }

    /// <summary>Sends the last output, and the reason why the process ends.</summary>
    internal void ReportExit(HostReport exitReport)
    {
        try
        {
            _sinks.Flush();
            _pipe.Send(exitReport);
        }
        catch (IOException)
        {
            // The runner has already ended.
        }
    }
}
