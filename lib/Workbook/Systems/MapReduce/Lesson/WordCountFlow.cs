using System.Globalization;
using System.Text;
using Workbook.MapReduce.Cluster;
using Workbook.MapReduce.Tasks;
using Workbook.Sim;

namespace Workbook.MapReduce;

/// <summary>
/// Follows the words through a cluster: on the mappers' disks, in the reducers' memory, and in the
/// output files. It remembers what crashed workers held, so that a picture can show the loss.
/// </summary>
internal sealed class WordCountFlow(MapReduceCluster cluster)
{
    private readonly List<MapResult> _maps = [];
    private readonly List<ReduceExecution> _reduces = [];
    private readonly Dictionary<ReadOnlyMemory<byte>, (NodeId Worker, string[] Words)> _contentsBySegment = [];

    /// <summary>The results of map tasks, from the oldest on.</summary>
    public IReadOnlyList<MapResult> MapResults => _maps;

    /// <summary>The executions of reduce tasks, from the oldest on.</summary>
    public IReadOnlyList<ReduceExecution> ReduceExecutions => _reduces;

    /// <summary>The right counts, from the sequential program, for each output file.</summary>
    public IReadOnlyList<Dictionary<string, int>> ExpectedCounts { get; } =
        [.. cluster.Sequential.Files.Select(ParseCounts)];

    /// <summary>The word of each pair in a segment.</summary>
    public static string[] ParseWords(ReadOnlyMemory<byte> segment)
    {
        using var bytes = new MemoryStream(segment.ToArray());
        var reader = new SegmentReader(bytes);
        var words = new List<string>();
        while (reader.NextKey())
        {
            while (reader.NextValue(out _)) words.Add(reader.Key.ToString());
        }

        return [.. words];
    }

    /// <summary>
    /// The counts in the whole lines of an output file. In a garbled file, the lines of one word
    /// are added up, and a line without a number counts 0.
    /// </summary>
    public static Dictionary<string, int> ParseCounts(byte[]? file)
    {
        var counts = new Dictionary<string, int>();
        foreach (var line in Encoding.UTF8.GetString(file ?? []).Split('\n')[..^1])
        {
            var (word, count) = ParseLine(line);
            counts[word] = counts.GetValueOrDefault(word) + count;
        }

        return counts;
    }

    /// <summary>How often the text has a word.</summary>
    public int ExpectedCountOf(string word) => ExpectedCounts.Sum(file => file.GetValueOrDefault(word));

    /// <summary>False once the process has crashed, even if its machine has booted again.</summary>
    public bool IsAlive(DataWorker worker) => cluster.Run[worker.Self].Process == worker;

    /// <summary>The pairs that a reducer has fetched, each with the worker that sent it.</summary>
    public IEnumerable<(string Word, NodeId Mapper)> GetFetchedPairs(ReduceExecution execution) =>
        from segment in execution.Input.Segments
        from word in _contentsBySegment[segment].Words
        select (word, _contentsBySegment[segment].Worker);

    /// <summary>Looks at the worker on which something has just happened.</summary>
    public void ApplyRecord(TraceRecord record)
    {
        if (record.Event is NodeRestarted && record.Node == MapReduceCluster.CoordinatorId)
        {
            _maps.Clear();
            _reduces.Clear();
        }

        if (record is { Kind: TraceKind.Sent, Message: FetchedSegment { Bytes: { } segment } })
            _contentsBySegment[segment] = (record.Node, ParseWords(segment));

        var isPoll = record is { Kind: TraceKind.Sent, Message: AskMapOutputs };
        if (isPoll || record.Event is TaskDone or OutputBegun)
            TrackWorker(record, cluster.Run.Process<DataWorker>(record.Node));
    }

    private static (string Word, int Count) ParseLine(string line)
    {
        var fields = line.Split(' ');
        if (fields.Length == 2 && int.TryParse(fields[1], CultureInfo.InvariantCulture, out var count))
            return (fields[0], count);
        return (line, 0);
    }

    private void TrackWorker(TraceRecord record, DataWorker worker)
    {
        var lastReduce = _reduces.FindLast(execution => execution.Worker == worker);
        switch (record.Event)
        {
            case TaskDone(TaskKind.Map, var map):
                AddMapResult(worker, map);
                break;
            case OutputBegun begun when lastReduce is not null:
                MarkConcurrentWriters(begun.Reduce);
                lastReduce.File = begun.File;
                break;
            case TaskDone when lastReduce is not null:
                lastReduce.IsDone = true;
                break;

            // A record without an event is a reducer's poll for map outputs.
            case null when worker.Input is { } input && input != lastReduce?.Input:
                // A poll with a new input shows that the worker has begun another reduce task.
                _reduces.Add(new(worker, worker.RunningTasks[TaskKind.Reduce], input));
                break;
        }
    }

    private void AddMapResult(DataWorker worker, int map)
    {
        // The result replaces those from before the machine's reboot, and an older one of this map.
        _maps.RemoveAll(old => old.Worker.Self == worker.Self && old.Worker != worker);
        _maps.RemoveAll(old => old.Worker == worker && old.MapTask == map);

        var partitions = worker.ReadSegments(map).Select(segment => ParseWords(segment));
        _maps.Add(new(worker, map, [.. partitions]));
    }

    private void MarkConcurrentWriters(int reduce)
    {
        foreach (var execution in _reduces.Where(execution => execution.ReduceTask == reduce))
        {
            var isWriting = IsAlive(execution.Worker) && execution.File is not null && !execution.IsDone;
            if (isWriting) execution.HasConcurrentWriter = true;
        }
    }

    /// <summary>The pairs that a map task has left on its worker's disk.</summary>
    /// <param name="Worker">The process that ran the task.</param>
    /// <param name="MapTask">The task.</param>
    /// <param name="Partitions">For each reduce task, the words of its pairs.</param>
    internal sealed record MapResult(DataWorker Worker, int MapTask, IReadOnlyList<string[]> Partitions);

    /// <summary>One execution of a reduce task.</summary>
    internal sealed class ReduceExecution(DataWorker worker, int reduce, ReduceInput input)
    {
        public DataWorker Worker => worker;

        public int ReduceTask => reduce;

        public ReduceInput Input => input;

        /// <summary>The file that it writes; null until it has begun to.</summary>
        public string? File { get; set; }

        /// <summary>Whether another execution began to write while this one did.</summary>
        public bool HasConcurrentWriter { get; set; }

        public bool IsDone { get; set; }
    }
}
