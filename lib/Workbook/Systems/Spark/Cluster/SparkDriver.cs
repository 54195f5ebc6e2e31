using Workbook.Sim;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Cluster;

/// <summary>
/// The driver (Figure 2, §5.1) assigns tasks to workers, near their input if possible, and detects
/// lost workers. The program runs in the driver and crashes with it.
/// </summary>
/// <remarks>
/// The job's <see cref="JobBoard"/> says which tasks are ready, and the driver decides where they
/// run. To recover from a lost worker, the driver only forgets that worker's attempts, map outputs
/// and cached partitions. The board then offers the missing tasks again.
/// </remarks>
internal sealed class SparkDriver(SparkMachines machines, MapOutputTracker outputTracker, CacheTracker cacheTracker)
    : Process
{
    private readonly List<WorkerState> _workers = [.. machines.Workers.Select(name => new WorkerState(name))];
    private readonly Dictionary<string, int> _indexByName =
        machines.Workers.Index().ToDictionary(worker => worker.Item, worker => worker.Index);

    /// <summary>The running attempts, by number. A lost worker has none.</summary>
    private readonly Dictionary<long, Attempt> _runningAttempts = [];
    private readonly SilentPairs _silentPairs = new(machines.Options.LostAfter);
    private ClusterJob? _job;
    private TimerHandle? _dispatchTimer;

    /// <summary>The last time at which some worker was alive, or the start of the job.</summary>
    private Instant _lastTimeWithWorker;

    /// <summary>
    /// A worker gets a new, higher session number whenever it starts with empty memory. All
    /// sessions up to this one began before this driver booted.
    /// </summary>
    private readonly long _lastSessionBeforeBoot = machines.LastSession;
    private Task _lastQuestion = Task.CompletedTask;
    private long _nextAttemptNumber;

    private ClusterOptions Options => machines.Options;

    /// <summary>Begins a job. Results of the previous job's tasks are ignored.</summary>
    public void BeginJob(ClusterJob job) => Spawn(() =>
    {
        _job = job;
        _lastTimeWithWorker = Now;
        DispatchTasks();
        return Task.CompletedTask;
    });

    /// <summary>Queues a user's question, because the driver runs one job at a time.</summary>
    public async Task<T> RunInTurn<T>(Func<Task<T>> question)
    {
        var previousQuestion = _lastQuestion;
        var completion = new TaskCompletionSource();
        _lastQuestion = completion.Task;
        await previousQuestion;
        try
        {
            return await question();
        }
        finally
        {
            completion.SetResult();
        }
    }

    protected override void Start()
    {
        // Reports for an earlier driver may still be under way. To keep them apart, the high 32
        // bits of an attempt's number count the driver's restarts.
        _nextAttemptNumber = (Incarnation - 1) << 32;
        Spawn(async () =>
        {
            while (true)
            {
                await Sleep(Options.HeartbeatInterval);
                CheckWorkers();
            }
        });
    }

    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Heartbeat heartbeat:
                OnHeartbeat(GetWorker(from.Node.Name), heartbeat.Session);
                break;
            case Report report:
                from.Reply(new Noted());
                if (_runningAttempts.Remove(report.Attempt, out var attempt)) OnReport(attempt, report);
                break;
        }
    }

    private WorkerState GetWorker(string name) => _workers[_indexByName[name]];

    private void OnHeartbeat(WorkerState worker, long session)
    {
        // Messages may be reordered, so ignore an older session.
        if (session < worker.Session) return;
        if (session <= _lastSessionBeforeBoot)
        {
            // The worker still serves a driver that has crashed.
            Send(worker.Name, new StartOver(session));
            return;
        }

        if (session == worker.Session)
        {
            if (worker.IsAlive) worker.RecordHeartbeat(Now);
            else Send(worker.Name, new StartOver(session));
            return;
        }

        // A new session means that the worker has nothing left from the old one.
        if (worker.IsAlive) DeclareWorkerLost(worker);
        worker.Register(session, Now);
        DispatchTasks();
    }

    /// <summary>
    /// Declares silent workers lost, and fails a job that has no worker for too long.
    /// </summary>
    private void CheckWorkers()
    {
        var silentWorkers =
            _workers.FindAll(worker => worker.IsAlive && Now - worker.LastHeartbeat > Options.LostAfter);
        foreach (var worker in silentWorkers) DeclareWorkerLost(worker);

        if (_workers.Any(worker => worker.IsAlive)) _lastTimeWithWorker = Now;
        if (_job is { IsOver: false } job && Now - _lastTimeWithWorker > Options.GiveUpAfter)
        {
            var sparkJob = job.Board.Job;
            var seconds = FormattableString.Invariant($"{Options.GiveUpAfter.TotalSeconds:0.###}");
            job.GiveUp(
                $"{sparkJob.Action} on {sparkJob.Rdd.Label} failed: no worker has been reachable "
                + $"for {seconds} seconds; restart one, or heal the network.");
        }

        DispatchTasks();
    }

    private void DeclareWorkerLost(WorkerState worker)
    {
        Assert(worker.IsAlive);
        Note(new WorkerLost(worker.Name));
        foreach (var attempt in worker.MarkLost())
        {
            _runningAttempts.Remove(attempt.Number);
            attempt.Job.AbandonAttempt(attempt, Now);
        }

        outputTracker.ForgetMachine(worker.Name);
        cacheTracker.ForgetWorker(worker.Name);
        _silentPairs.Forget(worker.Name);

        // End all exclusions: they may have been made for the sake of the lost worker.
        foreach (var other in _workers) other.ExcludedUntil = Instant.Start;
    }

    private void OnReport(Attempt attempt, Report report)
    {
        // The driver forgets a lost worker's attempts, so none of its results count.
        Assert(attempt.Worker.IsAlive && attempt.Session == attempt.Worker.Session);
        attempt.Worker.Remove(attempt);
        foreach (var peer in report.SilentWorkers)
        {
            if (GetWorker(peer).IsAlive) _silentPairs.Add(attempt.Worker.Name, peer, Now);
        }

        switch (report)
        {
            case TaskFinished success:
                foreach (var change in success.CacheChanges) RecordCacheChange(change, attempt.Worker.Name);
                attempt.Job.CompleteAttempt(attempt, success, Now);
                break;
            case TaskFailed failure:
                attempt.Job.FailAttempt(attempt, failure.Exception, Now);
                break;
            case FetchFailed failure:
                if (attempt.Job == _job && !attempt.Job.IsOver) ForgetMissingInputs(failure.MissingInputs);
                attempt.Job.AbandonAttempt(attempt, Now);
                break;
        }

        DispatchTasks();
    }

    private void RecordCacheChange(CacheChange change, string worker)
    {
        if (change.IsCached) cacheTracker.Add(change.Rdd, change.Partition, worker);
        else cacheTracker.Remove(change.Rdd, change.Partition, worker);
    }

    /// <summary>Marks the inputs that a task did not find as lost.</summary>
    private void ForgetMissingInputs(IReadOnlyList<MissingInput> missingInputs)
    {
        foreach (var input in missingInputs)
        {
            if (input.Shuffle is null)
                cacheTracker.Remove(input.CachedRdd!, input.Partition, input.Holder);
            else if (outputTracker.HolderOf(input.Shuffle, input.Partition) == input.Holder)
                outputTracker.ForgetOutput(input.Shuffle, input.Partition);
        }
    }

    /// <summary>
    /// Starts the ready tasks. A task waits a limited time for a worker that has its input (delay
    /// scheduling).
    /// </summary>
    private void DispatchTasks()
    {
        if (_job is not { IsOver: false } job) return;

        var shortestWait = TimeSpan.MaxValue;
        var hasDroppedInputs = false;
        foreach (var task in job.FindReadyTasks())
        {
            if (!_workers.Any(HasFreeCore)) break;
            if (TaskInputs.Of(task, cacheTracker, outputTracker) is not { } inputs) continue;

            var candidates = _workers.Where(worker => CanRead(worker, inputs));
            if (!candidates.Any())
            {
                DropUnreachableInputs(inputs);
                hasDroppedInputs = true;
                continue;
            }

            var preferredWorkers = FindPreferredWorkers(inputs).Where(worker => CanRead(worker, inputs)).ToList();
            var remainingWait = job.GetOrRecordReadyTime(task, Now) + Options.LocalityWait - Now;
            var mayRunAnywhere = preferredWorkers.Count == 0 || remainingWait <= TimeSpan.Zero;
            var chosenWorker = PickLeastBusyWorker(preferredWorkers);
            if (mayRunAnywhere) chosenWorker ??= PickLeastBusyWorker(candidates);

            if (chosenWorker is not null)
            {
                if (!job.TryStartAttempt(task)) return;
                LaunchAttempt(job, task, inputs, chosenWorker);
            }
            else if (remainingWait > TimeSpan.Zero && remainingWait < shortestWait)
            {
                shortestWait = remainingWait;
            }
        }

        // Dropped inputs make earlier tasks ready. The nested call also sets the timer.
        if (hasDroppedInputs) DispatchTasks();
        if (hasDroppedInputs || shortestWait == TimeSpan.MaxValue) return;
        if (_dispatchTimer is null) _dispatchTimer = After(shortestWait, DispatchTasks);
        else _dispatchTimer.Restart(shortestWait);
    }

    /// <summary>
    /// Handles a task if no worker can reach all its inputs. The driver picks the worker that
    /// reaches the most, and treats the other inputs as lost. Their holders get no tasks for a
    /// while, so that the inputs are computed again elsewhere.
    /// </summary>
    private void DropUnreachableInputs(TaskInputs inputs)
    {
        var reader = _workers.Where(IsAvailable).MinBy(worker => FindUnreachableHolders(worker, inputs).Count())!;
        foreach (var holder in FindUnreachableHolders(reader, inputs).ToList())
        {
            Note($"{holder} and {reader.Name} cannot talk; {holder} gets no tasks");
            GetWorker(holder).ExcludedUntil = _silentPairs.ExpiryOf(reader.Name, holder);
            foreach (var input in inputs.CachedPartitions) cacheTracker.Remove(input.Rdd, input.Partition, holder);
            foreach (var input in inputs.Shuffles) outputTracker.ForgetOutputs(input.Shuffle, holder);
        }
    }

    private IEnumerable<string> FindUnreachableHolders(WorkerState worker, TaskInputs inputs) =>
        _silentPairs.IsEmpty
            ? []
            : inputs.FindUnreachableHolders(
                holder => holder == worker.Name || _silentPairs.CanTalk(worker.Name, holder, Now));

    private bool CanRead(WorkerState worker, TaskInputs inputs) =>
        IsAvailable(worker) && !FindUnreachableHolders(worker, inputs).Any();

    private bool IsAvailable(WorkerState worker) => worker.IsAlive && worker.ExcludedUntil <= Now;

    private bool HasFreeCore(WorkerState worker) => IsAvailable(worker) && worker.Attempts.Count < Options.Cores;

    private WorkerState? PickLeastBusyWorker(IEnumerable<WorkerState> workers) =>
        workers.Where(HasFreeCore).MinBy(worker => worker.Attempts.Count);

    /// <summary>
    /// The workers that hold most of a task's input: cached partitions, or else copies on disk.
    /// Empty if all input comes from shuffles.
    /// </summary>
    private IEnumerable<WorkerState> FindPreferredWorkers(TaskInputs inputs)
    {
        var inputsOnDisk = inputs.Sources.Concat(inputs.Checkpoints);
        var holders = inputs.CachedPartitions.Count > 0
            ? inputs.CachedPartitions.SelectMany(input => input.Holders)
            : inputsOnDisk.SelectMany(input => machines.Storage.HoldersOf(input.Partition));
        var inputCounts = holders.CountBy(holder => holder).ToDictionary();
        if (inputCounts.Count == 0) return [];

        var maxCount = inputCounts.Values.Max();
        return inputCounts.Keys
            .Where(holder => inputCounts[holder] == maxCount)
            .OrderBy(holder => _indexByName[holder])
            .Select(GetWorker);
    }

    private void LaunchAttempt(ClusterJob job, StageTask task, TaskInputs inputs, WorkerState worker)
    {
        Assert(worker.IsAlive && worker.Attempts.Count < Options.Cores);
        Assert(!job.Board.IsDone(task));

        var attempt = new Attempt(_nextAttemptNumber, job, task, worker, worker.Session, Now);
        _nextAttemptNumber++;
        _runningAttempts[attempt.Number] = attempt;
        worker.Add(attempt);

        var launch = new LaunchTask(
            attempt.Number, worker.Session, job.Board.Job.Number, task.Stage.Number, task.Partition)
        {
            Task = task,
            WholeJob = job.Board.Job,
            Inputs = inputs,
            Cancel = job.Cancel,
        };
        Spawn(async () =>
        {
            var retries = new AttemptGroup();
            while (_runningAttempts.ContainsKey(attempt.Number))
            {
                var reply = await Call(worker.Name, launch, Options.RpcTimeout, retries);
                if (reply is not null) return;

                // A worker that acknowledges no launch is lost, even if its heartbeats arrive.
                if (!_runningAttempts.ContainsKey(attempt.Number) || Now - attempt.Start <= Options.LostAfter) continue;
                DeclareWorkerLost(worker);
                DispatchTasks();
            }
        });
    }
}
