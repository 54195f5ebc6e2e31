using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>
/// The worker's side of the protocol. It asks for tasks, runs them, and reports. It has one slot
/// for maps and one for reduces. A subclass runs the tasks: <see cref="DataWorker"/> processes real
/// bytes, and <c>ModelWorker</c> only lets time pass.
/// </summary>
public abstract class MapReduceWorker(NodeId coordinator) : Process
{
    private readonly Dictionary<TaskKind, int> _taskBySlot = [];
    private Instant _coordinatorHeardAt;

    /// <summary>The job's coordinator.</summary>
    protected NodeId Coordinator => coordinator;

    /// <summary>This process's number. A restarted worker gets a higher one.</summary>
    protected long Session => Incarnation;

    /// <summary>The timeout before the worker repeats a request to the coordinator.</summary>
    protected virtual TimeSpan RpcTimeout => 10.Seconds();

    /// <summary>
    /// After this much silence, the worker assumes that the coordinator is dead, and leaves.
    /// </summary>
    private static TimeSpan CoordinatorTimeout => 2.Minutes();

    /// <summary>
    /// Whether the worker has left, because the job is over or the coordinator is silent.
    /// </summary>
    public bool HasLeft { get; private set; }

    /// <summary>Called when the worker leaves.</summary>
    /// <exception cref="MapReduceException">The function is <c>async</c>.</exception>
    public Action? OnLeave
    {
        get;
        init
        {
            if (value is not null) Job.RefuseAsync(value, nameof(OnLeave));
            field = value;
        }
    }

    /// <summary>The kinds of tasks that the worker asks for: usually both.</summary>
    internal IReadOnlyList<TaskKind> TaskKinds { get; init; } = [TaskKind.Map, TaskKind.Reduce];

    /// <summary>The task in each busy slot.</summary>
    internal IReadOnlyDictionary<TaskKind, int> RunningTasks => _taskBySlot;

    protected override void Start()
    {
        _coordinatorHeardAt = Now;
        Spawn(JoinJob);
    }

    /// <summary>
    /// Prepares for the job. The worker asks for tasks only after this has completed.
    /// </summary>
    protected abstract Task PrepareJob(JobDescription job);

    /// <summary>Runs a map task and leaves its segments on this node's disk.</summary>
    protected abstract Task Map(RunMap order);

    /// <summary>Runs a reduce task and puts its output file in place.</summary>
    protected abstract Task Reduce(RunReduce order);

    /// <summary>A segment of a map task; null if this process has not run that task.</summary>
    protected abstract byte[]? ReadSegment(int map, int reduce);

    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Ping when from == coordinator:
                _coordinatorHeardAt = Now;
                Send(from, new Pong(Session));
                break;
            case FetchSegment fetch:
                var bytes = fetch.Session == Session ? ReadSegment(fetch.Map, fetch.Reduce) : null;
                from.Reply(new FetchedSegment(fetch.Map, fetch.Reduce, bytes));
                break;
        }
    }

    /// <inheritdoc cref="CallCoordinator{TReply}(Message)"/>
    [OverloadResolutionPriority(-1)]
    protected Task<TReply?> CallCoordinator<TReply>(IRequest<TReply> request) where TReply : Message =>
        CallCoordinator<TReply>((Message)request);

    /// <summary>
    /// Repeats a request until the coordinator answers. Returns null if the worker has left
    /// meanwhile. All attempts share an <see cref="AttemptGroup"/>, so a late answer counts, too.
    /// </summary>
    protected async Task<TReply?> CallCoordinator<TReply>(Message request)
        where TReply : Message
    {
        var attempts = new AttemptGroup(answer => answer is TReply);
        while (!HasLeft)
        {
            var reply = await Call<TReply>(coordinator, request, RpcTimeout, attempts);
            if (reply is not null)
            {
                _coordinatorHeardAt = Now;
                return reply;
            }

            LeaveIfCoordinatorLost();
        }

        return null;
    }

    private async Task JoinJob()
    {
        var job = await CallCoordinator(new AskJob());
        if (job is null) return;

        await PrepareJob(job);
        foreach (var kind in TaskKinds) Spawn(() => RunSlot(kind, job.Number));
    }

    private async Task RunSlot(TaskKind kind, int job)
    {
        while (!HasLeft)
        {
            var request = new RequestTask(kind, Session) { Job = job };
            var reply = await Call<Message>(coordinator, request, RpcTimeout);
            switch (reply)
            {
                case RunMap order:
                    await AwaitTask(kind, order.Map, Map(order));
                    break;
                case RunReduce order:
                    await AwaitTask(kind, order.Reduce, Reduce(order));
                    break;
                case JobIsDone:
                    LeaveJob();
                    break;
                default:
                    // Either no task is available, or the coordinator is gone. Its pings tell us
                    // which.
                    LeaveIfCoordinatorLost();
                    break;
            }
        }
    }

    private void LeaveIfCoordinatorLost()
    {
        if (HasLeft || Now - _coordinatorHeardAt <= CoordinatorTimeout) return;
        LeaveJob();
    }

    private async Task AwaitTask(TaskKind kind, int task, Task execution)
    {
        _taskBySlot[kind] = task;
        try
        {
            await execution;
        }
        catch (MapReduceException exception)
        {
            await CallCoordinator(new TaskFailed(kind, task, exception.Message));
        }

        _taskBySlot.Remove(kind);
    }

    private void LeaveJob()
    {
        if (HasLeft) return;
        HasLeft = true;
        RecordEvent(new WorkerLeft());
        OnLeave?.Invoke();
    }
}
