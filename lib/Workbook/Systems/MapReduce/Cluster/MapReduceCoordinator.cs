using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>The settings of a coordinator.</summary>
/// <param name="Description">The job: its splits and its number of reducers.</param>
public sealed record CoordinatorSettings(JobDescription Description)
{
    /// <summary>The rules that are on.</summary>
    public MapReduceRules Rules { get; init; } = MapReduceRules.All;

    /// <summary>The time between two pings to each worker.</summary>
    public TimeSpan PingEvery { get; init; } = 1.Seconds();

    /// <summary>A worker that has been silent for that long is presumed dead.</summary>
    public TimeSpan WorkerTimeout { get; init; } = 3.Seconds();

    /// <summary>
    /// The share of a phase's tasks that must be done before idle workers back up the rest, 0 to 1.
    /// </summary>
    public double BackupWhenDone { get; init; } = 0.5;

    /// <summary>
    /// The share of a phase's tasks that may be backed up, 0 to 1; the paper tuned it to a few
    /// percent (§3.6).
    /// </summary>
    public double MaxBackups { get; init; } = 1;

    /// <summary>
    /// A task counts as slow after this time, and may get a backup. The coordinator checks with
    /// every ping.
    /// </summary>
    public TimeSpan BackupAfter { get; init; } = TimeSpan.Zero;

    /// <summary>The nodes that hold a copy of each split; empty if unknown.</summary>
    public IReadOnlyList<IReadOnlyList<NodeId>> ReplicasBySplit { get; init; } = [];
}

/// <summary>
/// The paper's master (§3.2). It keeps the state of every task, hands out tasks, pings workers, and
/// reassigns the tasks of dead workers. It is a single process, so the job fails when it dies
/// (§3.3).
/// </summary>
public sealed class MapReduceCoordinator : Process
{
    private readonly CoordinatorSettings _settings;
    private readonly TaskBoard _maps;
    private readonly TaskBoard _reduces;
    private readonly FinishedMaps _outputs = new();
    private readonly List<TaskAttempt> _attempts = [];

    /// <summary>The attempt whose output counts; null while the map is not completed.</summary>
    private readonly TaskAttempt?[] _acceptedAttemptByMap;

    /// <summary>The workers that got the job's description from this coordinator.</summary>
    private readonly HashSet<NodeId> _joinedWorkers = [];
    private readonly List<WorkerState> _workers = [];
    private readonly Dictionary<NodeId, WorkerState> _workersByNode = [];
    private readonly Queue<WaitingSlot> _waitingForMap = [];
    private readonly Queue<WaitingSlot> _waitingForReduce = [];
    private readonly TaskCompletionSource _ended = new();

    /// <summary>A coordinator for one job.</summary>
    public MapReduceCoordinator(CoordinatorSettings settings)
    {
        _settings = settings;
        var replicas = settings.Rules.Locality ? settings.ReplicasBySplit : [];
        _maps = new TaskBoard(TaskKind.Map, settings.Description.Splits.Count, replicas);
        _acceptedAttemptByMap = new TaskAttempt?[settings.Description.Splits.Count];
        _reduces = new TaskBoard(TaskKind.Reduce, settings.Description.Reducers, replicas: []);
    }

    /// <summary>Whether every reduce task has finished.</summary>
    public bool IsDone => _reduces.Completed == _reduces.Count;

    /// <summary>The reason why the job failed; null if it hasn't.</summary>
    public string? Failure { get; private set; }

    /// <summary>Completes when the job is done or has failed.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Every execution of a task so far, in the order they were handed out.</summary>
    public IReadOnlyList<TaskAttempt> Attempts => _attempts;

    /// <summary>The number of finished map tasks.</summary>
    public int MapsDone => _maps.Completed;

    /// <summary>The number of finished reduce tasks.</summary>
    public int ReducesDone => _reduces.Completed;

    private MapReduceRules Rules => _settings.Rules;

    protected override bool AreAllRulesOn => Rules == MapReduceRules.All;

    /// <summary><c>2 of 3 maps and 0 of 2 reduces are done</c></summary>
    public override string ToString() =>
        $"{_maps.Completed} of {_maps.Count} maps and {_reduces.Completed} of {_reduces.Count} reduces are done";

    protected override void Start() => PingWorkers();

    protected override void Receive(Message message, Sender from)
    {
        if (message is not AskJob && IsForOtherJob(message, from))
        {
            // The sender works for an earlier coordinator at this address, so its task numbers
            // belong to another job.
            if (message is RequestTask) from.Reply(new JobIsDone());
            return;
        }

        switch (message)
        {
            case AskJob:
                _joinedWorkers.Add(from);
                from.Reply(_settings.Description);
                break;
            case RequestTask request:
                Receive(request, from);
                break;
            case MapFinished report:
                Receive(report, from);
                break;
            case ReduceHasInput input:
                Receive(input, from);
                break;
            case ReduceFinished report:
                Receive(report, from);
                break;
            case TaskFailed report:
                Receive(report, from);
                break;
            case AskMapOutputs request:
                from.Reply(new MapOutputs(_outputs.GetEntriesFrom(request.From)));
                break;
            case Pong pong:
                RecordHeartbeat(from, pong.Session);
                break;
        }
    }

    private bool IsForOtherJob(Message message, NodeId sender) =>
        (message is RequestTask request && request.Job != _settings.Description.Number)
        || !_joinedWorkers.Contains(sender);

    private void Receive(RequestTask request, Sender from)
    {
        var worker = RecordHeartbeat(from, request.Session);
        if (worker is null) return;
        if (IsDone || Failure is not null)
        {
            from.Reply(new JobIsDone());
            return;
        }

        // A slot asks only when it is free. If we think that it is busy, our last order was lost.
        if (worker.LastAttempts[(int)request.Kind] is { Outcome: AttemptOutcome.Running } lostAttempt)
        {
            AbandonAttempt(lostAttempt);
            RerunLostMaps();
        }

        var slot = worker.OpenSlot(request.Kind, from);
        WaitingSlotsOf(request.Kind).Enqueue(slot);
        AssignTasks();
    }

    private void Receive(MapFinished report, Sender from)
    {
        var worker = RecordHeartbeat(from, report.Session);
        from.Reply(new Noted());
        if (worker is null) return;

        var attempt = FindAttempt(TaskKind.Map, report.Map, report.Attempt, from, report.Session);
        if (attempt is null || attempt.IsReported) return;

        var isFirst = !_maps.IsCompleted(report.Map);
        EndAttempt(attempt, isFirst ? AttemptOutcome.Completed : AttemptOutcome.TooLate);
        var isAccepted = isFirst || !Rules.FirstCompletionOnly;
        if (!isFirst) Note(new DuplicateReported(isAccepted));
        if (!isAccepted) return;

        _outputs.Add(new MapOutput(report.Map, from, report.Session));
        if (isFirst)
        {
            // Reducers need exactly one output of each map task (§3.3).
            AssertInvariant(_acceptedAttemptByMap[report.Map] is null);
            _acceptedAttemptByMap[report.Map] = attempt;
            _maps.Complete(report.Map);
        }

        AssignTasks();
    }

    private void Receive(ReduceHasInput input, Sender from)
    {
        RecordHeartbeat(from, input.Session);
        if (FindAttempt(TaskKind.Reduce, input.Reduce, input.Attempt, from, input.Session) is { } attempt)
            attempt.InputFetchedAt ??= Now;
    }

    private void Receive(ReduceFinished report, Sender from)
    {
        RecordHeartbeat(from, report.Session);
        from.Reply(new Noted());

        var attempt = FindAttempt(TaskKind.Reduce, report.Reduce, report.Attempt, from, report.Session);
        if (attempt is null || attempt.IsReported) return;

        var isFirst = !_reduces.IsCompleted(report.Reduce);
        EndAttempt(attempt, isFirst ? AttemptOutcome.Completed : AttemptOutcome.TooLate);
        if (!isFirst || Failure is not null) return;

        _reduces.Complete(report.Reduce);
        if (IsDone) EndJob();
        else AssignTasks();
    }

    private void Receive(TaskFailed report, Sender from)
    {
        from.Reply(new Noted());
        if (IsDone || Failure is not null) return;

        var wasAssigned = _attempts.Exists(
            attempt => attempt.Kind == report.Kind && attempt.Task == report.Task && attempt.Worker == from);
        if (!wasAssigned) return;

        Failure = report.Reason;
        EndJob();
    }

    /// <summary>
    /// The attempt that a report refers to; null if this worker never got that attempt.
    /// </summary>
    private TaskAttempt? FindAttempt(TaskKind kind, int task, int number, NodeId worker, long session)
    {
        if (number < 0 || number >= _attempts.Count) return null;
        var attempt = _attempts[number];
        var isSameTask = attempt.Kind == kind && attempt.Task == task;
        var isSameWorker = attempt.Worker == worker && attempt.Session == session;
        return isSameTask && isSameWorker ? attempt : null;
    }

    private void EndJob()
    {
        AssertInvariant(!Ended.IsCompleted);
        RecordEvent(new JobEnded(Failure));
        _ended.SetResult();
        foreach (var slot in _waitingForMap.Concat(_waitingForReduce)) slot.From.Reply(new JobIsDone());
    }

    private void EndAttempt(TaskAttempt attempt, AttemptOutcome outcome)
    {
        // A presumed-dead worker may still report, but a report is final.
        AssertInvariant(!attempt.IsReported);
        attempt.Outcome = outcome;
        attempt.End = Now;
        BoardOf(attempt.Kind).RemoveAttempt(attempt);
    }

    private TaskBoard BoardOf(TaskKind kind) => kind == TaskKind.Map ? _maps : _reduces;

    private Queue<WaitingSlot> WaitingSlotsOf(TaskKind kind) =>
        kind == TaskKind.Map ? _waitingForMap : _waitingForReduce;

    // Assigning tasks (§3.1 step 2, §3.4 locality, §3.6 backup tasks).

    /// <summary>
    /// Gives tasks to waiting slots, in the order of their requests: first maps, then reduces.
    /// </summary>
    private void AssignTasks()
    {
        AssignTasks(TaskKind.Map);
        AssignTasks(TaskKind.Reduce);
    }

    private void AssignTasks(TaskKind kind)
    {
        var slots = WaitingSlotsOf(kind);
        while (slots.TryPeek(out var slot))
        {
            if (!slot.IsCurrent)
            {
                slots.Dequeue();
                continue;
            }

            if (!TryChooseTask(slot.Worker, kind, out var task, out var isLocal)) break;
            slots.Dequeue();
            slot.Worker.Slots[(int)kind] = null;
            StartAttempt(kind, task, slot, isLocal);
        }
    }

    private bool TryChooseTask(WorkerState worker, TaskKind kind, out int task, out bool isLocal)
    {
        var board = BoardOf(kind);
        if (board.TryTakeIdle(worker.Node, out task, out isLocal)) return true;

        var mayBackUp = Rules.BackupTasks
            && IsCloseToCompletion(board)
            && board.BackupCount < _settings.MaxBackups * board.Count;
        return mayBackUp && board.TryFindStraggler(worker.Node, Now - _settings.BackupAfter, out task);
    }

    /// <summary>
    /// Reduce tasks get backups only after all maps are done. Until then they are waiting, not
    /// slow.
    /// </summary>
    private bool IsCloseToCompletion(TaskBoard board) =>
        board.Completed >= _settings.BackupWhenDone * board.Count
        && (board.Kind == TaskKind.Map || _maps.Completed == _maps.Count);

    private void StartAttempt(TaskKind kind, int task, WaitingSlot slot, bool isLocal)
    {
        AssertInvariant(!BoardOf(kind).IsCompleted(task));
        AssertInvariant(slot.Worker.LastAttempts[(int)kind]?.Outcome != AttemptOutcome.Running);

        var isBackup = BoardOf(kind).RunningAttempts[task].Count > 0;
        var attempt = new TaskAttempt(_attempts.Count, kind, task, slot.Worker.Node, slot.Worker.Session, Now)
        {
            IsLocal = isLocal,
            IsBackup = isBackup,
        };
        _attempts.Add(attempt);
        BoardOf(kind).AddAttempt(attempt);
        slot.Worker.LastAttempts[(int)kind] = attempt;

        Message order = kind == TaskKind.Map
            ? new RunMap(task, attempt.Number, isLocal)
            : new RunReduce(task, attempt.Number);
        slot.From.Reply(order);
    }

    // Detecting dead workers, and running their lost work again (§3.3).

    /// <summary>
    /// Records a sign of life. A higher session number means that the worker has restarted. Returns
    /// null for a late message from an older session.
    /// </summary>
    private WorkerState? RecordHeartbeat(NodeId node, long session)
    {
        var worker = _workersByNode.GetValueOrDefault(node);
        if (worker is not null && session < worker.Session) return null;
        if (worker?.Session == session)
        {
            worker.LastHeard = Now;
            if (!worker.IsDead) return worker;
            worker.IsDead = false;
            Note(new WorkerReturned(node));
            return worker;
        }

        if (worker is { IsDead: false }) PresumeDead(worker, hasRestarted: true);
        worker = new WorkerState(node, session) { LastHeard = Now };
        _workers.RemoveAll(old => old.Node == node);
        _workers.Add(worker);
        _workersByNode[node] = worker;
        return worker;
    }

    private void PingWorkers()
    {
        if (IsDone || Failure is not null) return;
        foreach (var worker in _workers.ToArray())
        {
            if (!worker.IsDead && Now - worker.LastHeard > _settings.WorkerTimeout)
                PresumeDead(worker, hasRestarted: false);
            Send(worker.Node, new Ping());
        }

        // A task can become slow without any message, so we look for stragglers here, too.
        if (_settings.BackupAfter > TimeSpan.Zero) AssignTasks();
        After(_settings.PingEvery, PingWorkers);
    }

    private void PresumeDead(WorkerState worker, bool hasRestarted)
    {
        worker.IsDead = true;
        Note(new WorkerPresumedDead(worker.Node, hasRestarted));
        foreach (var attempt in worker.LastAttempts) AbandonAttempt(attempt);
        RerunLostMaps();
        AssignTasks();
    }

    private void AbandonAttempt(TaskAttempt? attempt)
    {
        if (attempt is not { Outcome: AttemptOutcome.Running }) return;

        EndAttempt(attempt, AttemptOutcome.Lost);
        var board = BoardOf(attempt.Kind);
        if (board.RunningAttempts[attempt.Task].Count == 0 && !board.IsCompleted(attempt.Task))
            board.MakeIdle(attempt.Task);
    }

    /// <summary>
    /// Runs finished maps again if their output is on a dead worker. That is unnecessary if every
    /// reduce task has finished, or has fetched all its input on a live worker.
    /// </summary>
    private void RerunLostMaps()
    {
        if (!IsMapOutputNeeded()) return;
        for (var map = 0; map < _maps.Count; map++)
        {
            var attempt = _acceptedAttemptByMap[map];
            if (attempt is null || IsWorkerAlive(attempt)) continue;

            AssertInvariant(_maps.IsCompleted(map));
            attempt.Outcome = AttemptOutcome.OutputLost;
            if (!Rules.RerunCompletedMaps) continue;
            _acceptedAttemptByMap[map] = null;
            _maps.MakeIdle(map);
        }
    }

    private bool IsWorkerAlive(TaskAttempt attempt) =>
        _workersByNode[attempt.Worker] is { IsDead: false } worker && worker.Session == attempt.Session;

    private bool IsMapOutputNeeded()
    {
        for (var reduce = 0; reduce < _reduces.Count; reduce++)
        {
            if (!_reduces.IsCompleted(reduce) && !_reduces.RunningAttempts[reduce].Exists(attempt => attempt.HasInput))
                return true;
        }

        return false;
    }
}
