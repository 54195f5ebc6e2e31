using Workbook.Sim;

namespace Workbook.Live.Trials;

// A recorded fault lies within the real one: it begins when the node has stopped, and it ends
// before the node goes on.
public sealed partial class Trial
{
    /// <summary>Kills a node with all its processes (<c>kill -9</c>). Its files stay.</summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Crash(NodeId id)
    {
        Added(id).Kill();
        Recorder.End(id.Name, Mishap.Paused);
        Recorder.Begin(id.Name, Mishap.Down);
        return this;
    }

    /// <summary>Starts a crashed node again, with the same command in the same folder.</summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Restart(NodeId id)
    {
        Recorder.End(id.Name, Mishap.Down);
        Added(id).Boot();
        return this;
    }

    /// <summary>
    /// Stops a node between two instructions, as a long garbage collection would (SIGSTOP).
    /// </summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Pause(NodeId id)
    {
        if (Added(id).Pause()) Recorder.Begin(id.Name, Mishap.Paused);
        return this;
    }

    /// <summary>Lets a paused node go on. Nobody tells it that time has passed.</summary>
    /// <exception cref="ArgumentException">No such node was added.</exception>
    public Trial Resume(NodeId id)
    {
        Recorder.End(id.Name, Mishap.Paused);
        Added(id).Resume();
        return this;
    }

    /// <summary>Does something later, unless the trial is over by then.</summary>
    public Trial After(TimeSpan length, Action action) => Later([(length, action)]);

    /// <summary>
    /// Plans the simulator's crashes, restarts, cuts, partitions and slow links. Their times count
    /// from now.
    /// </summary>
    /// <exception cref="NotSupportedException">Another kind of fault is among them.</exception>
    public Trial Plan(params IEnumerable<PlannedFault> faults) =>
        Later([.. faults.SelectMany(Steps).OrderBy(step => step.At)]);

    private (TimeSpan At, Action Action)[] Steps(PlannedFault fault) => fault switch
    {
        CrashFault crash => [(crash.At, () => Crash(crash.Node))],
        RestartFault restart => [(restart.At, () => Restart(restart.Node))],
        CutFault cut =>
            [(cut.At, () => Network.Cut(cut.From, cut.To)), (cut.Ends, () => Network.Mend(cut.From, cut.To))],
        PartitionFault split =>
        [
            (split.At, () => Network.Partition($"{split}", [.. split.Side])),
            (split.Ends, () => Network.Heal($"{split}")),
        ],
        SlowLinkFault slow =>
        [
            (slow.At, () => Network.Slow(slow.From, slow.To, slow.By)),
            (slow.Ends, () => Network.Slow(slow.From, slow.To, -slow.By)),
        ],
        _ => throw new NotSupportedException(
            $"Only a simulation can do “{fault}”: plan crashes, restarts, cuts, partitions and slow links."),
    };

    /// <summary>One task takes all steps, so a busy machine cannot change their order.</summary>
    private Trial Later((TimeSpan At, Action Action)[] steps)
    {
        var began = Now;
        Watch(Task.Run(async () =>
        {
            foreach (var (at, action) in steps)
            {
                await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (began + at - Now).Ticks)), _end.Token);
                action();
            }
        }));
        return this;
    }

    private TrialNode Added(NodeId id) => _nodes.TryGetValue(id, out var node) && node.Command is not null
        ? node
        : throw new ArgumentException($"The trial has no node {id}: call Add first.");
}
