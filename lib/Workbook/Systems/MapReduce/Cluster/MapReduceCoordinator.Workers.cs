using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

// The coordinator detects dead workers, and runs their lost work again (§3.3).
public sealed partial class MapReduceCoordinator
{
    private readonly List<WorkerState> _workers = [];
    private readonly Dictionary<NodeId, WorkerState> _workersByNode = [];
    private readonly Queue<WaitingSlot> _waitingForMap = [];
    private readonly Queue<WaitingSlot> _waitingForReduce = [];

    private Queue<WaitingSlot> Waiting(TaskKind kind) => kind == TaskKind.Map ? _waitingForMap : _waitingForReduce;

    /// <summary>
    /// Records a sign of life. A higher session number means that the worker has restarted. Returns
    /// null for a late message from an older session.
    /// </summary>
    private WorkerState? Hear(NodeId node, long session)
    {
        if (_workersByNode.TryGetValue(node, out var worker) && session < worker.Session) return null;
        if (worker?.Session == session)
        {
            worker.LastHeard = Now;
            if (!worker.IsDead) return worker;
            worker.IsDead = false;
            Note($"{node} was not dead after all");
            return worker;
        }

        if (worker is { IsDead: false }) PresumeDead(worker, "restarted");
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
            if (!worker.IsDead && Now - worker.LastHeard > _settings.WorkerTimeout) PresumeDead(worker, "silent");
            Send(worker.Node, new Ping());
        }

        // A task can become slow without any message, so we look for stragglers here, too.
        if (_settings.BackupAfter > TimeSpan.Zero) Assign();
        After(_settings.PingEvery, PingWorkers);
    }

    private void PresumeDead(WorkerState worker, string why)
    {
        worker.IsDead = true;
        Note($"{worker.Node} is presumed dead ({why})");
        foreach (var attempt in worker.Current) TakeBack(attempt);
        RerunLostMaps();
        Assign();
    }

    private void TakeBack(TaskAttempt? attempt)
    {
        if (attempt is not { Outcome: AttemptOutcome.Running }) return;
        End(attempt, AttemptOutcome.Lost);
        var board = Board(attempt.Kind);
        if (board.Running[attempt.Task].Count == 0 && !board.IsCompleted(attempt.Task)) board.MakeIdle(attempt.Task);
    }

    /// <summary>
    /// Runs finished maps again if their output is on a dead worker. That is unnecessary if every
    /// reduce task has finished, or has fetched all its input on a live worker.
    /// </summary>
    private void RerunLostMaps()
    {
        if (!SomeReduceNeedsInput()) return;
        for (var map = 0; map < _maps.Count; map++)
        {
            if (_madeBy[map] is not { } attempt || IsAlive(attempt)) continue;
            Believe(_isRuleOff || _maps.IsCompleted(map));
            attempt.Outcome = AttemptOutcome.OutputLost;
            if (!Rules.RerunCompletedMaps) continue;
            _madeBy[map] = null;
            _maps.MakeIdle(map);
        }
    }

    private bool IsAlive(TaskAttempt attempt) =>
        _workersByNode[attempt.Worker] is { IsDead: false } worker && worker.Session == attempt.Session;

    private bool SomeReduceNeedsInput()
    {
        for (var reduce = 0; reduce < _reduces.Count; reduce++)
        {
            if (!_reduces.IsCompleted(reduce) && !_reduces.Running[reduce].Exists(attempt => attempt.HasInput))
                return true;
        }

        return false;
    }
}
