using System.Diagnostics;
using Workbook.Data;

namespace Workbook.MapReduce.Real;

/// <summary>
/// One run of a job on this machine. It runs all map tasks, then all reduce tasks, and then
/// publishes the output.
/// </summary>
internal sealed class RealRun
{
    private readonly Job _job;
    private readonly TextInput _input;
    private readonly string _output;
    private readonly int _reducers;
    private readonly RunOptions _options;
    private readonly int _workers;
    private readonly IReadOnlyList<IReadOnlyList<Split>> _maps;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<TaskTiming> _done = [];
    private JobProgress _progress;

    public RealRun(Job job, TextInput input, IEnumerable<string> files, string output, int reducers, RunOptions options)
    {
        Job.CheckReducers(reducers);
        if (options.Workers < 1)
            throw new MapReduceException($"A job needs at least 1 worker; it was given {options.Workers}.");
        _job = job;
        _input = input;
        _output = output;
        _reducers = reducers;
        _options = options;
        _workers = options.Workers ?? Environment.ProcessorCount;
        _maps = InputFiles.Plan(input, files, options.SplitSize, _workers);
        _progress = new JobProgress(
            0, _maps.Count, 0, reducers, 0, _maps.Sum(splits => splits.Sum(split => split.Length)), TimeSpan.Zero);
    }

    public JobResult Run()
    {
        using var folder = new OutputFolder(_output, CheckReplaceable, MapReduceException.Refuse);
        var tasks = new DiskTasks(_job, _input, _reducers, folder.Intermediate, folder.Finished);
        try
        {
            RunAll(TaskKind.Map, _maps.Count, (map, cancel) => tasks.Map(map, _maps[map], cancel));
            RunAll(TaskKind.Reduce, _reducers, (reduce, cancel) => tasks.Reduce(reduce, _maps.Count, cancel));
            _options.Cancel.ThrowIfCancellationRequested();
            folder.Publish();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MapReduceException(
                $"The job could not write its files beside {_output}: {e.Message.TrimEnd('.')}. Nothing of it was left there.",
                e);
        }

        var files = Enumerable.Range(0, _reducers).Select(reduce => Path.Combine(_output, $"mr-out-{reduce}"));
        return _job.Typed(new(_output, [.. files], [.. _done.OrderBy(task => task.Start)], _workers, _clock.Elapsed)
        {
            PairsFolder = tasks.PairsFolder,
        });
    }

    /// <summary>Runs the tasks of one phase. A free worker takes the next task.</summary>
    private void RunAll(TaskKind kind, int count, Func<int, CancellationToken, TaskCounters> run)
    {
        var next = -1;
        AllCores.Run(Math.Min(_workers, count), Work, _options.Cancel);

        void Work(int worker, CancellationToken stop)
        {
            for (int task; (task = Interlocked.Increment(ref next)) < count;)
            {
                stop.ThrowIfCancellationRequested();
                var start = _clock.Elapsed;
                var counters = run(task, stop);
                Report(new TaskTiming(kind, task, worker, start, _clock.Elapsed, counters));
            }
        }
    }

    private void Report(TaskTiming timing)
    {
        lock (_done)
        {
            _done.Add(timing);
            _progress = timing.Kind == TaskKind.Map
                ? _progress with
                {
                    MapsDone = _progress.MapsDone + 1,
                    BytesRead = _progress.BytesRead + _maps[timing.Number].Sum(split => split.Length),
                    Elapsed = timing.End,
                }
                : _progress with { ReducesDone = _progress.ReducesDone + 1, Elapsed = timing.End };
            _options.Progress?.Report(_progress);
        }
    }

    private void CheckReplaceable(string output)
    {
        if (!Directory.Exists(output)) return;
        var names = Directory.EnumerateFileSystemEntries(output).Select(Path.GetFileName).ToList();
        if (names.Count > 0 && !_options.Overwrite)
            throw new MapReduceException(
                $"The output folder {output} is not empty; name another one, or let its files be replaced with new RunOptions {{ Overwrite = true }}.");
        if (names.FirstOrDefault(name => !name!.StartsWith("mr-out-", StringComparison.Ordinal)) is { } foreign)
            throw new MapReduceException(
                $"The output folder {output} holds {foreign}, which no job has written and which would be lost; name another folder.");
    }
}
