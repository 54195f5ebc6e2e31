using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Worker → coordinator: I have nothing to do.</summary>
internal sealed record AskForTask : Message;

/// <summary>Coordinator → worker: this is your task.</summary>
/// <param name="File">The input of a map task; null for a reduce task.</param>
/// <param name="Number">The number of the task, from 0.</param>
/// <param name="Files">The number of map tasks.</param>
/// <param name="Reducers">The number of reduce tasks.</param>
internal sealed record LabTask(string? File, int Number, int Files, int Reducers) : Message
{
    /// <summary>The number that says that no task is left.</summary>
    public const int AllDone = -1;
}

/// <summary>Worker → coordinator: it is done.</summary>
internal sealed record TaskIsDone(LabTask Task) : Message;

/// <summary>
/// A coordinator that passes lab 1: a task that has been out for ten seconds is given to somebody
/// else.
/// </summary>
internal sealed class LibraryCoordinator(IReadOnlyList<string> files, int reducers) : LabCoordinator
{
    private static readonly TimeSpan Timeout = 10.Seconds();

    private readonly List<LabTask> _unfinishedMaps = [.. files.Select(
        (file, number) => new LabTask(file, number, files.Count, reducers))];
    private readonly List<LabTask> _unfinishedReduces = [.. Enumerable.Range(0, reducers)
        .Select(number => new LabTask(File: null, number, files.Count, reducers))];
    private readonly Dictionary<LabTask, Instant> _assignedAtByTask = [];

    public override bool IsDone => _unfinishedMaps.Count + _unfinishedReduces.Count == 0;

    protected override void Receive(Message message, Sender from)
    {
        if (message is TaskIsDone report)
        {
            _unfinishedMaps.Remove(report.Task);
            _unfinishedReduces.Remove(report.Task);
        }
        else if (message is AskForTask)
        {
            AssignTask(from);
        }
    }

    /// <summary>
    /// Reduce tasks need the output of all map tasks. If no task is free, the reply waits.
    /// </summary>
    private void AssignTask(Sender worker)
    {
        var tasks = _unfinishedMaps.Count > 0 ? _unfinishedMaps : _unfinishedReduces;
        if (tasks.Find(IsFree) is { } task)
        {
            _assignedAtByTask[task] = Now;
            worker.Reply(task);
        }
        else if (IsDone)
        {
            worker.Reply(new LabTask(File: null, LabTask.AllDone, Files: 0, Reducers: 0));
        }
        else
        {
            After(100.Milliseconds(), () => AssignTask(worker));
        }
    }

    private bool IsFree(LabTask task) => !_assignedAtByTask.TryGetValue(task, out var since) || Now - since >= Timeout;
}

/// <summary>
/// A worker that passes lab 1. It renames each output file only when the file is complete.
/// </summary>
internal class LibraryWorker : LabWorker
{
    protected override async Task Work()
    {
        while (true)
        {
            // The coordinator may have no free task for a long time. A coordinator that is gone has
            // finished.
            var task = await Call<LabTask>(Coordinator, new AskForTask(), 30.Seconds());
            if (task is null || task.Number == LabTask.AllDone) return;

            if (task.File is { } file) await DoMap(task, file);
            else await DoReduce(task);
            Send(Coordinator, new TaskIsDone(task));
        }
    }

    private async Task DoMap(LabTask task, string file)
    {
        var pairs = await Map(file, Read(file));
        for (var partition = 0; partition < task.Reducers; partition++)
        {
            var lines = pairs
                .Where(pair => Bucket(pair.Key, task.Reducers) == partition)
                .Select(pair => $"{pair.Key} {pair.Value}\n");
            WriteAtomically($"mr-{task.Number}-{partition}", string.Concat(lines));
        }
    }

    protected virtual async Task DoReduce(LabTask task)
    {
        var output = "";
        foreach (var (key, values) in ReadIntermediateValues(task))
        {
            var result = await Reduce(key, values);
            output += $"{key} {result}\n";
        }

        WriteAtomically($"mr-out-{task.Number}", output);
    }

    /// <summary>
    /// The keys of a reduce task, each with what all map tasks have found for it.
    /// </summary>
    protected SortedDictionary<string, List<string>> ReadIntermediateValues(LabTask task)
    {
        var valuesByKey = new SortedDictionary<string, List<string>>(StringComparer.Ordinal);
        for (var mapTask = 0; mapTask < task.Files; mapTask++)
        {
            var text = Read($"mr-{mapTask}-{task.Number}");
            foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                var words = line.Split(' ');
                var key = words[0];
                valuesByKey.TryAdd(key, []);
                valuesByKey[key].Add(words[1]);
            }
        }

        return valuesByKey;
    }

    private void WriteAtomically(string file, string text)
    {
        var temporaryFile = $"{file}.{Self}.{Random.Next(int.MaxValue)}";
        Append(temporaryFile, text);
        Rename(temporaryFile, file);
    }
}

/// <summary>
/// A worker with a mistake: it appends straight to the output file, so a second attempt adds to the
/// lines of the first.
/// </summary>
internal sealed class CarelessWorker : LibraryWorker
{
    protected override async Task DoReduce(LabTask task)
    {
        foreach (var (key, values) in ReadIntermediateValues(task))
        {
            var result = await Reduce(key, values);
            Append($"mr-out-{task.Number}", $"{key} {result}\n");
            Note(new LineAppended(key));
        }
    }
}

/// <summary>A careless worker appends a key's line to the output file.</summary>
internal sealed record LineAppended(string Key) : TraceEvent
{
    public override string Text => $"appends “{Key}”";
}
