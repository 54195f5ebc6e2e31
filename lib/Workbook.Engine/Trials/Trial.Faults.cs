using Workbook.Sim;

namespace Workbook.Trials;

// A fault is recorded as a little shorter than it really is: the record begins after the node has
// stopped, and ends before the node goes on. A fault is "idle" if it affects nobody, such as the
// crash of a node that nobody talks to. It tests nothing, so the verdict can't be yes.
public sealed partial class Trial
{
    private int _unstartedPlanCount;

    /// <summary>Kills a node with all its processes (<c>kill -9</c>). Its files stay.</summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Crash(NodeId node)
    {
        // We must ask before the kill, which closes the node's connections.
        var isIdle = !GetAddedNode(node).MayBeInUse;
        GetAddedNode(node).Kill();
        Recorder.EndFault(node.Name, RecordedFault.Paused);
        Recorder.BeginFault(node.Name, RecordedFault.Down, isIdle);
        return this;
    }

    /// <summary>Starts a crashed node again, with the same command in the same folder.</summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Restart(NodeId node)
    {
        Recorder.EndFault(node.Name, RecordedFault.Down);
        GetAddedNode(node).Boot();
        return this;
    }

    /// <summary>
    /// Stops a node between two instructions, as a long garbage collection would (SIGSTOP).
    /// </summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Pause(NodeId node)
    {
        var trialNode = GetAddedNode(node);
        var isPaused = trialNode.TryPause();
        if (isPaused) Recorder.BeginFault(node.Name, RecordedFault.Paused, isIdle: !trialNode.MayBeInUse);
        return this;
    }

    /// <summary>Lets a paused node go on. Nobody tells it that time has passed.</summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Resume(NodeId node)
    {
        Recorder.EndFault(node.Name, RecordedFault.Paused);
        GetAddedNode(node).Resume();
        return this;
    }

    /// <inheritdoc cref="Simulation.Partition"/>
    public Trial Partition(params IEnumerable<NodeId> nodes)
    {
        NodeId[] side = [.. nodes];
        Network.Partition(string.Join(" ", side), side);
        return this;
    }

    /// <inheritdoc cref="Simulation.Isolate"/>
    public Trial Isolate(NodeId node) => Partition(node);

    /// <summary>
    /// Cuts the link between a node and each of the others, in both directions. A cut holds the
    /// bytes back until it is healed.
    /// </summary>
    /// <exception cref="ArgumentException">No other node is given.</exception>
    public Trial Cut(NodeId node, params IEnumerable<NodeId> others)
    {
        var peers = Simulation.RequireOtherEnds(node, others);
        CheckNames(peers);
        foreach (var other in peers) CutOneWay(node, other).CutOneWay(other, node);
        return this;
    }

    /// <summary>Cuts one direction of a link, which holds its bytes back.</summary>
    public Trial CutOneWay(NodeId from, NodeId to)
    {
        Network.CutOneWay(from, to);
        return this;
    }

    /// <summary>Ends all cuts and partitions. Slow links stay slow.</summary>
    public Trial Heal()
    {
        Network.HealAll();
        return this;
    }

    /// <inheritdoc cref="Simulation.Heal(NodeId, NodeId)"/>
    public Trial Heal(NodeId node, NodeId other) => HealOneWay(node, other).HealOneWay(other, node);

    /// <inheritdoc cref="Simulation.HealOneWay"/>
    public Trial HealOneWay(NodeId from, NodeId to)
    {
        Network.HealOneWay(from, to);
        return this;
    }

    /// <inheritdoc cref="Simulation.Slow"/>
    public Trial Slow(NodeId node, NodeId other, TimeSpan by) =>
        SlowOneWay(node, other, by).SlowOneWay(other, node, by);

    /// <inheritdoc cref="Simulation.SlowOneWay"/>
    public Trial SlowOneWay(NodeId from, NodeId to, TimeSpan by)
    {
        Network.SlowOneWay(from, to, by);
        return this;
    }

    /// <summary>Does something later, unless the trial is over by then.</summary>
    public Trial After(TimeSpan length, Action action) => ScheduleSteps([(length, action)]);

    /// <summary>
    /// Plans the simulator's crashes, restarts, cuts, partitions and slow links. Their times count
    /// from now.
    /// </summary>
    /// <exception cref="NotSupportedException">Another kind of fault is among them.</exception>
    public Trial Plan(params IEnumerable<PlannedFault> faults)
    {
        var steps = new List<(TimeSpan At, Action Action)>();
        foreach (var fault in faults)
        {
            CheckNames(NodesOf(fault));
            steps.AddRange(ToSteps(fault));
        }

        return ScheduleSteps([.. steps.OrderBy(step => step.At)]);
    }

    /// <summary>
    /// Throws if a name is unknown. Any client's name is allowed, even before that client is added.
    /// A client starts as soon as it is added, so a fault for its first call must be set up
    /// earlier.
    /// </summary>
    internal void CheckNames(params IEnumerable<NodeId> names)
    {
        foreach (var id in names)
        {
            var isKnown = id == LinkProxy.Outside || _nodeById.ContainsKey(id) || IsClientName(id.Name);
            if (!isKnown) throw CreateNoSuchNodeError(id);
        }
    }

    /// <summary>
    /// Finds a node. An unknown name throws, and also fails the whole trial. The exception alone
    /// might go unnoticed, because a client's calls and <see cref="RunUntil"/> catch all
    /// exceptions.
    /// </summary>
    internal TrialNode GetKnownNode(NodeId id)
    {
        if (_nodeById.TryGetValue(id, out var node)) return node;
        Fail(CreateNoSuchNodeError(id));
        throw CreateNoSuchNodeError(id);
    }

    private static bool IsClientName(string? name) =>
        name is ['c', .. var number] && number.Length > 0 && number.All(char.IsAsciiDigit);

    private static IEnumerable<NodeId> NodesOf(PlannedFault fault) => fault switch
    {
        CrashFault crash => [crash.Node],
        RestartFault restart => [restart.Node],
        OneWayCutFault cut => [cut.From, cut.To],
        PartitionFault partition => partition.Side,
        SlowLinkFault slow => [slow.From, slow.To],
        _ => [],
    };

    private (TimeSpan At, Action Action)[] ToSteps(PlannedFault fault) => fault switch
    {
        CrashFault crash => [(crash.At, () => Crash(crash.Node))],
        RestartFault restart => [(restart.At, () => Restart(restart.Node))],
        OneWayCutFault cut =>
            [(cut.At, () => CutOneWay(cut.From, cut.To)), (cut.Ends, () => HealOneWay(cut.From, cut.To))],
        PartitionFault partition =>
        [
            (partition.At, () => Network.Partition($"{partition}", [.. partition.Side])),
            (partition.Ends, () => Network.Heal($"{partition}")),
        ],
        SlowLinkFault slow =>
        [
            (slow.At, () => SlowOneWay(slow.From, slow.To, slow.By)),
            (slow.Ends, () => SlowOneWay(slow.From, slow.To, -slow.By)),
        ],
        _ => throw new NotSupportedException(
            $"Only a simulation can do “{fault}”: plan crashes, restarts, cuts, partitions and slow links."),
    };

    /// <summary>One task takes all steps, so a busy machine cannot change their order.</summary>
    private Trial ScheduleSteps((TimeSpan At, Action Action)[] steps)
    {
        var startTime = Now;
        if (steps.Length > 0) Interlocked.Increment(ref _unstartedPlanCount);
        FailOnError(Task.Run(RunSteps));
        return this;

        async Task RunSteps()
        {
            foreach (var (index, step) in steps.Index())
            {
                var timeLeft = startTime + step.At - Now;
                await Task.Delay(timeLeft > TimeSpan.Zero ? timeLeft : TimeSpan.Zero, _shutdown.Token);
                if (index == 0) Interlocked.Decrement(ref _unstartedPlanCount);
                step.Action();
            }
        }
    }

    /// <summary>
    /// A node exists once somebody asks for it, but only <see cref="Add"/> gives it a command.
    /// </summary>
    private TrialNode GetAddedNode(NodeId id) => _nodeById.TryGetValue(id, out var node) && node.Command is not null
        ? node
        : throw CreateNoSuchNodeError(id);

    /// <summary>
    /// Whether we know that nobody has talked to this node. If the trial's traffic bypasses all
    /// proxies, we can't tell, and answer false.
    /// </summary>
    private bool IsUnused(NodeId id)
    {
        var areProxiesUsed = Nodes.Any(node => node.WasReachedByProxy);
        return areProxiesUsed && !_nodeById[id].MayBeInUse;
    }

    private ArgumentException CreateNoSuchNodeError(NodeId id)
    {
        string[] names = [.. Nodes.Where(node => node.Command is not null).Select(node => node.Id.Name).Order()];
        var choice = names.Length == 0 ? "" : $", or choose from {string.Join(", ", names)}";
        return new($"The trial has no node {id}: call Add first{choice}.");
    }
}
