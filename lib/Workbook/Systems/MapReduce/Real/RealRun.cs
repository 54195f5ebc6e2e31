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
    private readonly IReadOnlyList<IReadOnlyList<Split>> _splitsByMap;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<TaskTiming> _timings = [];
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
        _workers = options.Workers ?? (job.IsParallel ? Environment.ProcessorCount : 1);
        _splitsByMap = InputFiles.PlanMapTasks(input, files, options.SplitSize, _workers);
        var inputBytes = _splitsByMap.Sum(splits => splits.Sum(split => split.Length));
        _progress = new JobProgress(
            MapsDone: 0, _splitsByMap.Count, ReducesDone: 0, reducers, BytesRead: 0, inputBytes, TimeSpan.Zero);
    }

    public JobResult Run()
    {
        using var folder = new OutputFolder(_output, CheckReplaceable, MapReduceException.Create);
        var tasks = new DiskTasks(_job, _input, _reducers, folder.IntermediateFolder, folder.StagingFolder);
        try
        {
            RunPhase(TaskKind.Map, _splitsByMap.Count, (map, cancel) => tasks.RunMap(map, _splitsByMap[map], cancel));
            RunPhase(
                TaskKind.Reduce, _reducers, (reduce, cancel) => tasks.RunReduce(reduce, _splitsByMap.Count, cancel));
            folder.Publish();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MapReduceException(
                $"The job could not write its files beside {_output}: {error.Message.TrimEnd('.')}. "
                + "It left no files there.",
                error);
        }

        var files = Enumerable.Range(0, _reducers).Select(reduce => Path.Combine(_output, $"mr-out-{reduce}"));
        var timings = _timings.OrderBy(task => task.Start);
        var result = new JobResult(_output, [.. files], [.. timings], _workers, _clock.Elapsed)
        {
            PairsFolder = tasks.PairsFolder,
        };
        return _job.ToTypedResult(result);
    }

    /// <summary>Runs the tasks of one phase. A free worker takes the next task.</summary>
    private void RunPhase(TaskKind kind, int count, Func<int, CancellationToken, TaskCounters> runTask)
    {
        var lastClaimedTask = -1;
        using var progress = LongWork.ShowProgress(() => kind == TaskKind.Map
            ? $"{_progress.MapsDone:N0} of {count:N0} map tasks"
            : $"{_progress.ReducesDone:N0} of {count:N0} reduce tasks");
        using var cancel = LongWork.LinkInterrupt(_options.Cancel);
        AllCores.Run(Math.Min(_workers, count), RunWorker, cancel.Token);
        cancel.Token.ThrowIfCancellationRequested();

        void RunWorker(int worker, CancellationToken stop)
        {
            while (true)
            {
                var task = Interlocked.Increment(ref lastClaimedTask);
                if (task >= count) return;

                stop.ThrowIfCancellationRequested();
                var start = _clock.Elapsed;
                var counters = runTask(task, stop);
                ReportProgress(new TaskTiming(kind, task, worker, start, _clock.Elapsed, counters));
            }
        }
    }

    private void ReportProgress(TaskTiming timing)
    {
        lock (_timings)
        {
            _timings.Add(timing);
            _progress = _progress with { Elapsed = timing.End };
            if (timing.Kind == TaskKind.Map)
            {
                var bytesRead = _progress.BytesRead + _splitsByMap[timing.Number].Sum(split => split.Length);
                _progress = _progress with { MapsDone = _progress.MapsDone + 1, BytesRead = bytesRead };
            }
            else
            {
                _progress = _progress with { ReducesDone = _progress.ReducesDone + 1 };
            }

            _options.Progress?.Report(_progress);
        }
    }

    private static bool IsOutputFile(string folder, string name) =>
        name.Split('-') is ["mr", "out", [_, ..] number]
        && number.All(char.IsAsciiDigit)
        && File.Exists(Path.Combine(folder, name));

    private void CheckReplaceable(string output)
    {
        if (!Directory.Exists(output)) return;
        var names = Directory.EnumerateFileSystemEntries(output).Select(Path.GetFileName).ToList();
        if (names.Count > 0 && !_options.Overwrite)
            throw new MapReduceException(
                $"The output folder {output} is not empty; name another one, or let its files be replaced with new RunOptions {{ Overwrite = true }}.");

        var foreignFile = names.Find(name => !IsOutputFile(output, name!));
        if (foreignFile is not null)
            throw new MapReduceException(
                $"The output folder {output} holds {foreignFile}, which no job has written and which would be lost; "
                + "name another folder.");
    }
}
