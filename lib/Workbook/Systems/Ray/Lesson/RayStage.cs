using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Ray;

/// <summary>The stage of Ray: a driver and four workers, each with its ownership table.</summary>
public sealed class RayStage() : SystemStage<RayCluster, RayRules>(RayRules.Table)
{
    private const int WorkerCount = 4;
    private const int BatchSize = 8;
    private const double MinBusyShare = 0.5;

    private static readonly (string, string)[] NestedColumns = [("a", "a=A()"), ("x", "x=B()"), ("y", "y=C(x)")];

    private static readonly (string, string)[] BatchColumns =
        [.. Enumerable.Range(1, BatchSize).Select(number => ($"t{number}", $"t{number}"))];

    private readonly Dictionary<string, int> _runCountByFunction = [];

    /// <summary>Whether the latest program is a batch of independent tasks, and not A.</summary>
    private bool _showsBatch;
    private (Instant Start, TimeSpan TaskLength, int FinishedCount) _batch;
    private double? _busyShare;
    private bool _hasPromotedCopy;

    protected internal override string Title => "Who keeps track of the futures?";

    protected internal override string FreePlayPrompt =>
        "Task A calls B, and passes its result x to C. Run A, and watch the tables fill. "
        + "Click a worker to crash it, or a message to hold it.";

    protected internal override string Introduction =>
        "The driver calls tasks, and each worker runs one at a time. A table lists where each task or its result is.";

    protected internal override IEnumerable<StageScenario> Scenarios => RayStageScenarios.All;

    protected internal override Scoreboard Score => _showsBatch
        ? new("Workers are busy at least half the time.", Violation is null && !(_busyShare < MinBusyShare),
            (_busyShare is { } share ? $"{100 * share:0}%" : "…", "busy"))
        : new("No task waits for a value that can't come.", Violation is null && StuckCount == 0,
            ($"{CountRuns("A")}", CountRuns("A") == 1 ? "run of A" : "runs of A"), ($"{StuckCount}", "stuck"));

    protected internal override StageView Picture =>
        new RayStagePicture(Cluster, _showsBatch ? BatchColumns : NestedColumns, !_showsBatch).Draw(Machines);

    protected internal override StageView Controls => StackView.Column(
        new ButtonView("Run A") { Move = "driver run A", IsPrimary = true },
        StackView.Row(
            new ButtonView("Long tasks") { Move = "driver run long tasks" },
            new ButtonView("Short tasks") { Move = "driver run short tasks" }));

    protected internal override string VisibleMachines =>
        Cluster.Rules.CallerOwns ? "driver w1 w2 w3 w4" : "master driver w1 w2 w3 w4";

    protected internal override TimeSpan VirtualTimePerSecond => 10.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(RayRules.CallerOwns), nameof(RayRules.PassByReference), nameof(RayRules.CountTasks),
        nameof(RayRules.ShareFate));

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        Cluster.CreateOperation("run A", RunNested, RayPrograms.Successor),
        Cluster.CreateOperation("run long tasks", ray => RunBatch(ray, 50.Milliseconds()), BatchSize),
        Cluster.CreateOperation("run short tasks", ray => RunBatch(ray, 4.Milliseconds()), BatchSize),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make B run more often than A", () => CountRuns("B") > CountRuns("A"))
        {
            Hint = "Crash a worker that owns nothing, while it is needed.",
            Lesson = "A's worker owns x, so its table said where B was running. It submitted B again by itself. "
                + "C simply went on waiting, and the driver noticed nothing.",
            SolutionScript = "seed 1; 1ms driver run A; 6ms crash w2 — w2 is in the middle of B.",
        },
        new("lose the first copy of x without running B again", () => _hasPromotedCopy)
        {
            Hint = "Wait until a second store has x.",
            Lesson = "C's worker kept the copy that it had fetched, and told the owner. So the owner could pin that "
                + "secondary copy, instead of computing x again.",
            SolutionScript = "seed 1; 1ms driver run A; 18.5ms crash w2 — w3 has fetched its own copy of x.",
        },
        new("leave C waiting forever", () => StuckCount > 0)
        {
            Hint = "Only one machine can tell C where x is.",
            Lesson = "C holds a dangling reference. The driver runs A again, but that makes a new x, with a new "
                + "owner. With fate sharing, the old C's worker exits and is replaced.",
            SolutionScript =
                "seed 1; without ShareFate; 1ms driver run A; 6ms crash w1 — w1 owns x, and C is waiting for it.",
            HowRulePrevents = record => record.Event is FateShared shared
                ? $"{record.Node} exits, because it shares the fate of {shared.Failed.Node}."
                : null,
        },
    ];

    private int StuckCount =>
        Cluster.Processes.Count(worker => worker.Awaited.Any(future => Cluster.Scheduler.HasFailed(future.Owner)));

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(RayRules.CallerOwns) => "The caller keeps the table",
        nameof(RayRules.PassByReference) => "Leave large values where they are made",
        nameof(RayRules.CountTasks) => "Count unfinished tasks as references",
        _ => "Exit when an owner fails",
    };

    protected override RayCluster Boot(Schedule schedule, RayRules rules)
    {
        _showsBatch = ReadInput("batch", defaultValue: 0, min: 0, max: 1) == 1;
        var options = new RayOptions
        {
            TaskTime = TimeSpan.Zero,
            MasterTime = 5.Milliseconds(),
            DetectionTime = 5.Milliseconds(),
            MaxWorkers = WorkerCount,
        };
        var network = new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) };
        var ray = new RayCluster(WorkerCount, schedule, rules, options, network);
        ray.Run.Observe<TaskStarted>((_, run) => _runCountByFunction[run.Task.Name] = CountRuns(run.Task.Name) + 1);
        ray.Run.Observe<TaskEnded>((_, _) => UpdateBusyShare());
        return ray;
    }

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        RayMaster { Queue.Count: > 0 } master => new($"{master.Queue.Count} in queue", Emphasis.Active),
        RayWorker { RunningTask: { } task, Awaited: [var future, ..] } => new(
            $"{task.Name} waits for {future}",
            Cluster.Scheduler.HasFailed(future.Owner) ? Emphasis.Alarm : Emphasis.None),
        RayWorker { RunningTask: { } task } => new($"runs {NameOf(task)}", Emphasis.Active),
        RayWorker { Awaited.Count: > 0 } => new("waits"),
        _ => new("idle"),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        Acknowledgment => null,
        Execute execute => $"run {NameOf(execute.Task)}",
        Finished { Result.Name: ['t', ..] } => "",
        _ => base.LabelOf(message),
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _hasPromotedCopy |= record.Event is CopyPromoted;
        var node = RayDiagrams.NameOf(record.Node);
        return record.Event switch
        {
            NodeCrashed => $"{node} crashes, and loses all that it had in memory.",
            TaskResubmitted again => $"{node} owns {again.Task.Result}, so it submits {NameOf(again.Task)} again.",
            CopyPromoted copy => $"{node} finds another copy of {copy.Future} at {copy.Holder.Node}, and pins it.",
            FateShared shared => $"{node} depends on {shared.Failed.Node}, which has failed. So it exits, too.",
            ValueReleased { Future.Name: "x" } => $"{node} counts no more references to x, and frees it.",
            _ => record.Kind == TraceKind.Sent ? ExplainMessage(record.Message, node, record.Peer) : null,
        };
    }

    private string? ExplainMessage(Message? message, string from, NodeId to)
    {
        var sentence = message switch
        {
            Execute { Task: { Name: "A" or "B" or "C" } task } =>
                $"{from} sends {task.Name} to {to}. The future {task.Result} stands for its result.",
            GetValue request => $"{from} has borrowed {request.Future}, and asks its owner for the value.",
            Finished { Inline: null } finished => $"{from} keeps the large {finished.Result}, and tells its owner.",
            FetchReply reply => $"{reply.Future} travels directly from {from} to {to}.",
            Finished { Result.Name: "y" } => $"y is small, so {from} sends it to its owner.",
            RecordTask => OnlyFirstTime("The master must record a task's worker before the task can be sent."),
            _ => null,
        };

        // A connection repeats a message until it is acknowledged.
        var isRepeated = sentence is not null && message is RayMessage sent
            && !IsFirstMention(sentence, (sent.From, sent.To, sent.Sequence));
        return isRepeated ? null : sentence;
    }

    private static string NameOf(TaskSpec task) => task.Result.Name is ['t', ..] ? task.Result.Name : task.Name;

    private int CountRuns(string function) => _runCountByFunction.GetValueOrDefault(function);

    private async Task<Value> RunNested(RayTask ray)
    {
        _showsBatch = false;
        var result = await RayPrograms.ShareWithChild(ray);
        Say($"The driver gets a = {result}.");
        return result;
    }

    private async Task<Value> RunBatch(RayTask ray, TimeSpan length)
    {
        _showsBatch = true;
        _batch = (Run.Now, length, FinishedCount: 0);
        _busyShare = null;
        var result = await RayPrograms.RunBatch(ray, BatchSize, length);
        Say($"The {BatchSize} tasks of {Words.Time(length)} have taken {Words.RoundTime(Run.Now - _batch.Start)}.");
        return result;
    }

    /// <summary>Measures after each round of tasks, so that no task is half done.</summary>
    private void UpdateBusyShare()
    {
        _batch.FinishedCount++;
        if (_showsBatch && _batch.FinishedCount % WorkerCount == 0 && Run.Now > _batch.Start)
            _busyShare = _batch.FinishedCount * _batch.TaskLength / (WorkerCount * (Run.Now - _batch.Start));
    }
}
