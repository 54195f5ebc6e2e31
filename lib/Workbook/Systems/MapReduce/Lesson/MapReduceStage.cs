using System.Text;
using Workbook.MapReduce.Cluster;
using Workbook.MapReduce.Tasks;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.MapReduce;

/// <summary>Lecture 1's stage: three workers count the words in three files (§3).</summary>
public sealed class MapReduceStage() : SystemStage<MapReduceCluster, MapReduceRules>(MapReduceRules.Table)
{
    private const string RightCounts = "a=2, b=2, c=1";

    private static readonly string[] Files = ["a b", "b", "a c"];
    private static readonly string[] WordsOfReduce = ["a", "b, c"];

    private static readonly Job Count = Job
        .Map((Line line, Emit<string, int> emit) =>
        {
            foreach (var word in line.Text.Split(' ')) emit(word, 1);
        })
        .PartitionBy((word, _) => ReduceOf(word))
        .Reduce((_, ones) => ones.Sum());

    private readonly HashSet<Process> _stalled = [];
    private MapReduceStageExplanation _explanation = null!;
    private int _survivors;

    protected internal override string Invitation =>
        "Click a worker to crash it, at the worst moment you can find. Do the counts still come out right?";

    protected internal override string Introduction =>
        "Three workers will count the words in three tiny files: “a b”, “b” and “a c”. A coordinator hands out tasks.";

    protected internal override string Opening => """
        seed 1 until 9s
        1550ms crash w3 — w3 has finished its map task, but nobody has fetched the pairs yet. What if it dies now?
        """;

    protected internal override string Layout => "coordinator / w1 . w2 / w3";

    protected internal override string Cables => "coordinator w1 w2 w3";

    protected internal override TimeSpan Pace => 600.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Switches => Only(
        nameof(MapReduceRules.FirstCompletionOnly),
        nameof(MapReduceRules.RerunCompletedMaps),
        nameof(MapReduceRules.ReduceWaitsForAllMaps),
        nameof(MapReduceRules.BackupTasks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new(MapReduceCluster.CoordinatorId, "new job", process =>
        {
            Run.At(Run.Now.SinceStart, () => Run.Crash(process.Self).Restart(process.Self));
            return Task.FromResult("");
        }),
        .. Cluster.Workers.Select(worker => new ClientOperation(worker, "slow down", Stall)),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("ruin the job with a single crash", () => !Run[MapReduceCluster.CoordinatorId].IsUp && !Coordinator.IsDone)
        {
            Hint = "Any worker can do another worker's tasks. Which machine knows something that no other knows?",
            Lesson = "Only the coordinator knows which tasks are done, so the user must run the job again. The paper "
                + "accepts that: among thousands of machines some always fail, but rarely this particular one.",
            Solution = "seed 1; 500ms crash coordinator — Workers can be replaced. Can the coordinator?",
        },
        new("make one worker overtake another on the same task",
            () => Coordinator.Attempts.Any(_explanation.HasOvertaken))
        {
            Hint = "Press “slow down” on a worker before it starts its task. Then watch the coordinator.",
            Lesson = "One slow machine, a straggler, would hold up the whole job. So near the end, idle workers run "
                + "backup copies of the remaining tasks, and the first to finish counts.",
            Solution = "seed 1 until 6s; 1ms w3 slow down — w3 stays alive, but another program takes its processor.",
        },
        new("get the right counts with only one worker left",
            () => Coordinator.IsDone && Broken is null && _survivors == 1)
        {
            Hint = "Crash two workers, and give the coordinator time to notice.",
            Lesson = "The input is in a shared file system, and a task gives the same result wherever it runs. "
                + "So the coordinator needs just one cure for a failed worker: run its tasks again.",
            Solution = """
                seed 1 until 12s
                500ms crash w2 — w2 has a map task and a reduce task.
                600ms crash w3 — Now w1 is alone.
                """,
        },
        new("make the job count a word twice", () => Broken is not null && Cluster.Lines.Sum(Number) > 5)
        {
            Hint = "Catch w3's message “map 2 done” and hold it. Another worker will run map 2, too. "
                + "Pause when that worker reports, and release the message.",
            Lesson = "A silent worker may only be slow, so a task can finish twice. "
                + "The real coordinator accepts the first report for each task, and ignores all later ones.",
            Solution = """
                seed 1 until 7s; without FirstCompletionOnly
                1265ms hold message 5 from w3 to coordinator — Let the coordinator believe that map 2 is not done.
                4300ms release message 5 from w3 to coordinator — Now two workers have the same pairs.
                """,
            Stopped = record => Cluster.Rules.FirstCompletionOnly && _explanation.SecondReport(record) is { } map
                && !Coordinator.Attempts.Any(attempt => attempt.HasInput)
                ? $"Map {map} has finished twice, but the coordinator tells the reduce tasks only of the first result."
                : null,
        },
    ];

    private MapReduceCoordinator Coordinator => Cluster.Coordinator;

    private IEnumerable<string> Counts => Cluster.Lines.Select(line => line.Replace(' ', '='));

    /// <summary>Maps end just after the reduce tasks poll, which leaves time to act.</summary>
    protected override MapReduceCluster Boot(Schedule schedule, MapReduceRules rules)
    {
        var options = new ClusterOptions
        {
            Rules = rules,
            Network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) },
            Costs = new(1220.Milliseconds(), 600.Milliseconds(), 100.Milliseconds(), Chunks: 1),
            BackupAfter = 2.5.Seconds(),
            LongestFetch = 4.Seconds(),
        };
        var inputs = Files.Select((text, map) => new InputFile($"input{map}", Encoding.UTF8.GetBytes(text)));
        var cluster = new MapReduceCluster(Count, [.. inputs], schedule, options);
        _explanation = new(cluster, Files.Length);
        return cluster;
    }

    protected internal override MachineLook Look(Process process) => process switch
    {
        DataWorker worker => Work(worker)
            .With("disk", worker.Stored.SelectMany(Pairs))
            .With("got", (worker.Input?.Segments ?? []).SelectMany(Pairs)),
        _ when Coordinator.IsDone => new MachineLook("coordinator: job done", Emphasis.Leader)
            .With("output", Counts.Select(count => new Chip(count, 1 + ReduceOf(count)))),
        _ => new MachineLook("coordinator", Emphasis.Leader)
            .With("maps", Files.Select((_, map) => Progress(TaskKind.Map, map)))
            .With("reduces", WordsOfReduce.Select((_, reduce) => Progress(TaskKind.Reduce, reduce))),
    };

    protected internal override string? Label(Message message) => message switch
    {
        RunMap order => $"map {order.Map}: “{Files[order.Map]}”",
        // The first reduce tasks travel with the map tasks, whose labels they would cover.
        RunReduce order => order.Attempt < Files.Length + WordsOfReduce.Length ? "" : $"reduce {order.Reduce}",
        MapFinished report => $"map {report.Map} done",
        ReduceFinished report => $"reduce {report.Reduce} done",
        FetchedSegment { Bytes: null } => "I have lost it",
        FetchedSegment { Bytes: [] } => "none for you",
        FetchedSegment segment => string.Join(' ', Pairs(segment.Bytes).Select(pair => pair.Text)),
        AskJob or JobDescription or RequestTask or Pong or FetchSegment => "",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record) =>
        record.Event is JobEnded { Failure: null } ? Finished() : _explanation.Explain(record);

    private static int ReduceOf(string word) => word[0] == 'a' ? 0 : 1;

    private static int Number(string line) => line[^1] - '0';

    /// <summary>No file has a word twice, so each key of a segment stands for one pair.</summary>
    private static IEnumerable<Chip> Pairs(ReadOnlyMemory<byte> segment)
    {
        using var bytes = new MemoryStream(segment.ToArray());
        var reader = new SegmentReader(bytes);
        while (reader.NextKey())
        {
            var word = reader.Key.ToString();
            yield return new($"{word},1", 1 + ReduceOf(word));
        }
    }

    /// <summary>Another program takes the processor as soon as the current step is over.</summary>
    private async Task<string> Stall(Process worker)
    {
        if (!_stalled.Add(worker)) return "";
        await worker.OwnHost.Work(6.Seconds());
        _stalled.Remove(worker);
        return "";
    }

    private MachineLook Work(DataWorker worker)
    {
        var look = worker switch
        {
            _ when worker.Running.TryGetValue(TaskKind.Map, out var map) =>
                new MachineLook($"maps “{Files[map]}”", Emphasis.Active),
            { HasLeft: false, Input: { } input } when worker.Running.TryGetValue(TaskKind.Reduce, out var reduce) =>
                input.Maps < Files.Length
                    ? new($"collects {WordsOfReduce[reduce]}")
                    : new($"adds up {WordsOfReduce[reduce]}", Emphasis.Active, 1 + reduce),
            _ => new("idle"),
        };
        return _stalled.Contains(worker) ? new($"slow, {look.Status}", Emphasis.Alarm) : look;
    }

    private Chip Progress(TaskKind kind, int task)
    {
        var workers = _explanation.AttemptsAt(kind, task)
            .ToLookup(attempt => attempt.Outcome, attempt => attempt.Worker.Name);
        var hue = kind == TaskKind.Map ? 0 : 1 + task;
        return workers[AttemptOutcome.Completed].FirstOrDefault() is { } worker
            ? new($"{worker} ✓", hue)
            : new(string.Join('+', workers[AttemptOutcome.Running].DefaultIfEmpty("?")), hue, IsTentative: true);
    }

    private string Finished()
    {
        var counts = string.Join(", ", Counts);
        _survivors = Cluster.Workers.Count(
            worker => Run[worker].IsUp && Run.Network.Connects(worker, MapReduceCluster.CoordinatorId));
        if (counts == RightCounts) return $"The job is done: {counts}. A single machine would have counted the same.";
        Broken ??= new(MapReduceProperties.SequentialOutput, $"The job counted {counts}, instead of {RightCounts}.");
        return "The job is done, and nobody has reported an error.";
    }
}
