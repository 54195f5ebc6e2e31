using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>The outcome of one execution of a task.</summary>
public enum AttemptOutcome
{
    /// <summary>It is still running.</summary>
    Running,

    /// <summary>It was the first to finish its task.</summary>
    Completed,

    /// <summary>Another execution of the same task was faster.</summary>
    TooLate,

    /// <summary>Its worker was presumed dead.</summary>
    Lost,

    /// <summary>It finished, but its output was lost with its worker.</summary>
    OutputLost,
}

/// <summary>One execution of a task by a worker: a bar of the Gantt chart.</summary>
public sealed class TaskAttempt
{
    internal TaskAttempt(int number, TaskKind kind, int task, NodeId worker, long session, Instant start)
    {
        Number = number;
        Kind = kind;
        Task = task;
        Worker = worker;
        Session = session;
        Start = start;
    }

    /// <summary>Its place in the order in which tasks were handed out.</summary>
    public int Number { get; }

    /// <summary>Map or reduce.</summary>
    public TaskKind Kind { get; }

    /// <summary>The number of the map or reduce task, from 0.</summary>
    public int Task { get; }

    /// <summary>The worker that runs this attempt.</summary>
    public NodeId Worker { get; }

    /// <summary>The time at which it was handed out.</summary>
    public Instant Start { get; }

    /// <summary>The time at which it ended; null while it runs.</summary>
    public Instant? End { get; internal set; }

    /// <summary>The outcome so far.</summary>
    public AttemptOutcome Outcome { get; internal set; }

    /// <summary>Whether it is a backup of an attempt that is already running (§3.6).</summary>
    public bool IsBackup { get; internal init; }

    /// <summary>Whether a map's input was on the worker's own disk.</summary>
    public bool IsLocal { get; internal init; }

    internal long Session { get; }

    /// <summary>
    /// The time at which a reduce task had fetched all its input; null until then.
    /// </summary>
    internal Instant? InputFetchedAt { get; set; }

    internal bool HasInput => InputFetchedAt is not null;

    /// <summary>
    /// Whether the worker has told the coordinator that this attempt is finished.
    /// </summary>
    internal bool IsReported =>
        Outcome is AttemptOutcome.Completed or AttemptOutcome.TooLate or AttemptOutcome.OutputLost;

    public override string ToString() =>
        $"{Kind} {Task} on {Worker} from {Start} to {End?.ToString() ?? "now"}: {Outcome}";
}

/// <summary>Tracks the tasks of one kind: each is idle, running or completed (§3.2).</summary>
internal sealed class TaskBoard
{
    private readonly SortedSet<TaskAttempt> _runningOldestFirst = new(
        Comparer<TaskAttempt>.Create((left, right) => left.Number.CompareTo(right.Number)));
    private readonly bool[] _isIdle;
    private readonly bool[] _isCompleted;

    // An idle task waits in the common queue, and in the queue of each worker that holds its input.
    // It is taken from only one of them, so the others may hold tasks that are no longer idle.
    private readonly Queue<int> _idleTasks = [];
    private readonly Dictionary<NodeId, Queue<int>> _idleByReplica = [];
    private readonly IReadOnlyList<IReadOnlyList<NodeId>> _replicasByTask;

    public TaskBoard(TaskKind kind, int count, IReadOnlyList<IReadOnlyList<NodeId>> replicas)
    {
        Kind = kind;
        _replicasByTask = replicas;
        _isIdle = new bool[count];
        _isCompleted = new bool[count];
        RunningAttempts = [.. Enumerable.Range(0, count).Select(_ => new List<TaskAttempt>(capacity: 1))];
        for (var task = 0; task < count; task++) MakeIdle(task);
    }

    public TaskKind Kind { get; }

    public int Count => _isIdle.Length;

    /// <summary>The number of completed tasks.</summary>
    public int Completed { get; private set; }

    /// <summary>The number of backups handed out so far.</summary>
    public int BackupCount { get; private set; }

    /// <summary>The running attempts of each task.</summary>
    public IReadOnlyList<List<TaskAttempt>> RunningAttempts { get; }

    public bool IsCompleted(int task) => _isCompleted[task];

    public void MakeIdle(int task)
    {
        if (_isCompleted[task]) Completed--;
        _isCompleted[task] = false;

        if (_isIdle[task]) return;
        _isIdle[task] = true;
        _idleTasks.Enqueue(task);

        if (_replicasByTask.Count == 0) return;
        foreach (var node in _replicasByTask[task])
        {
            if (!_idleByReplica.TryGetValue(node, out var localTasks))
            {
                localTasks = [];
                _idleByReplica[node] = localTasks;
            }

            localTasks.Enqueue(task);
        }
    }

    public void Complete(int task)
    {
        _isIdle[task] = false;
        _isCompleted[task] = true;
        Completed++;
    }

    /// <summary>
    /// Takes an idle task, preferably one whose input the worker holds (§3.4). Otherwise takes the
    /// task that has waited longest.
    /// </summary>
    public bool TryTakeIdle(NodeId worker, out int task, out bool isLocal)
    {
        if (_idleByReplica.TryGetValue(worker, out var localTasks) && TryTake(localTasks, out task))
        {
            isLocal = true;
            return true;
        }

        isLocal = false;
        return TryTake(_idleTasks, out task);
    }

    /// <summary>
    /// Finds the longest-running task that has no backup, runs on another worker, and started no
    /// later than the given time.
    /// </summary>
    public bool TryFindStraggler(NodeId worker, Instant latestStart, out int task)
    {
        foreach (var attempt in _runningOldestFirst)
        {
            if (attempt.Start > latestStart) break;
            task = attempt.Task;
            if (!_isCompleted[task] && RunningAttempts[task].Count == 1 && attempt.Worker != worker) return true;
        }

        task = -1;
        return false;
    }

    public void AddAttempt(TaskAttempt attempt)
    {
        if (attempt.IsBackup) BackupCount++;
        RunningAttempts[attempt.Task].Add(attempt);
        _runningOldestFirst.Add(attempt);
    }

    public void RemoveAttempt(TaskAttempt attempt)
    {
        RunningAttempts[attempt.Task].Remove(attempt);
        _runningOldestFirst.Remove(attempt);
    }

    private bool TryTake(Queue<int> queue, out int task)
    {
        while (queue.TryDequeue(out task))
        {
            if (!_isIdle[task]) continue;
            _isIdle[task] = false;
            return true;
        }

        task = -1;
        return false;
    }
}

/// <summary>The coordinator's record of one worker process.</summary>
internal sealed class WorkerState(NodeId node, long session)
{
    public NodeId Node => node;

    public long Session => session;

    public Instant LastHeard { get; set; }

    public bool IsDead { get; set; }

    /// <summary>The free slots that wait for a task, one for each kind.</summary>
    public WaitingSlot?[] Slots { get; } = new WaitingSlot?[2];

    /// <summary>The last attempt that each slot was given.</summary>
    public TaskAttempt?[] LastAttempts { get; } = new TaskAttempt?[2];

    /// <summary>Records a request for a task, which replaces the slot's earlier one.</summary>
    public WaitingSlot OpenSlot(TaskKind kind, Sender from)
    {
        var slot = new WaitingSlot(this, kind, from);
        Slots[(int)kind] = slot;
        return slot;
    }
}

/// <summary>A worker's free slot, with the request that an order will answer.</summary>
internal sealed record WaitingSlot(WorkerState Worker, TaskKind Kind, Sender From)
{
    /// <summary>Whether the worker is alive, and has sent no newer request.</summary>
    public bool IsCurrent => !Worker.IsDead && ReferenceEquals(Worker.Slots[(int)Kind], this);
}
