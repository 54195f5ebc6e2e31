using System.Runtime.ExceptionServices;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Parts;

/// <summary>What can be done to every system, whichever it is.</summary>
public interface ICluster
{
    /// <summary>The run, with what its clients can be asked to do.</summary>
    Simulation Run { get; }

    /// <summary>Records the fields of its machines; null where the system names none.</summary>
    ReplayRecorder? Recorder { get; }

    /// <summary>
    /// Plays a story, lets the faults end and everybody get an answer, and judges what clients saw.
    /// </summary>
    SceneRun PlayOut(Action<Simulation> story);

    /// <summary>Judges what clients have seen so far, and lets no time pass.</summary>
    SceneRun Verdict();
}

/// <summary>
/// The machines of a system in virtual time, to drive step by step, to break and to look at: what
/// all clusters have in common. A system derives from it, boots its nodes, and adds its own verbs.
/// </summary>
/// <typeparam name="TSelf">The class that derives from it, so that verbs can be strung together:
/// <c>chain.Crash("s1").RunFor(1.Seconds()).Put("x", "1")</c>.</typeparam>
/// <param name="run">The run, with or still without its nodes.</param>
[TypeFormatterSource]
public abstract class Cluster<TSelf>(Simulation run) : ICluster, IDisplay where TSelf : Cluster<TSelf>
{
    private readonly List<StoryFrame> _frames = [];

    /// <summary>The underlying simulation: network, disks, clocks and trace.</summary>
    public Simulation Run => run;

    /// <summary>
    /// Remembers the run for stepping through it; null where nobody does, or less than the whole
    /// run is kept.
    /// </summary>
    protected internal ReplayRecorder? Recorder { get; protected set; }

    ReplayRecorder? ICluster.Recorder => Recorder;

    private TSelf Self => (TSelf)this;

    /// <summary>Runs for the given amount of virtual time.</summary>
    /// <exception cref="SimulationException">A process threw, or a property did not
    /// hold.</exception>
    public virtual TSelf RunFor(TimeSpan length)
    {
        run.RunFor(length);
        return Self;
    }

    /// <summary>Makes pictures of this run start here; earlier events are not drawn.</summary>
    /// <param name="nodes">Whom they show; everybody when left out.</param>
    public TSelf FromNow(params NodeId[] nodes)
    {
        run.View = run.View with { Begins = run.Now.SinceStart, Nodes = [.. nodes.Select(node => node.Name)] };
        return Self;
    }

    /// <summary>Gives the pictures of this run numbered captions.</summary>
    /// <param name="sentence">See <see cref="TraceView.Explains"/>.</param>
    public TSelf Explain(Func<TraceRecord, string?> sentence)
    {
        run.View = run.View with { Explains = sentence };
        return Self;
    }

    /// <summary>Adds a frame to the story of this run, which then shows only such frames.</summary>
    internal TSelf Frame(string sentence, IDisplay picture)
    {
        _frames.Add(new(sentence, picture));
        return Self;
    }

    /// <summary>Stops a node between one instruction and the next.</summary>
    public TSelf Crash(NodeId node)
    {
        run.Crash(node);
        return Self;
    }

    /// <summary>Reboots a crashed node from its disk.</summary>
    public virtual TSelf Restart(NodeId node)
    {
        run.Restart(node);
        return Self;
    }

    /// <summary>
    /// Cuts the given nodes off from all others until <see cref="Heal"/> is called. They can still
    /// talk to each other.
    /// </summary>
    public TSelf Partition(params NodeId[] nodes)
    {
        run.Network.Partition(string.Join(" ", nodes), nodes);
        return Self;
    }

    /// <summary>Heals all cut links and partitions.</summary>
    public TSelf Heal()
    {
        run.Network.HealAll();
        return Self;
    }

    /// <inheritdoc cref="Simulation.Tell"/>
    public TSelf Tell<T>(NodeId node, Action<T> what) where T : Process
    {
        run.Tell(node, what);
        return Self;
    }

    /// <summary>
    /// Refuses options with which somebody would wait for no time at all, again and again, for
    /// ever.
    /// </summary>
    /// <exception cref="ArgumentException">One of the lengths is 0 or less.</exception>
    private protected static void CheckWaits(params IEnumerable<TimeSpan> lengths)
    {
        if (lengths.Min() > TimeSpan.Zero) return;
        throw new ArgumentException("Whoever waits for no time at all never comes to an end: give lengths above 0.");
    }

    /// <summary>Begins a script on a node, and lets the run go on until it has ended.</summary>
    /// <returns>False when it had not after that much virtual time.</returns>
    /// <remarks>What the script throws is thrown here; the run can go on.</remarks>
    protected bool Finish<T>(NodeId node, Func<T, Task> script, TimeSpan atMost) where T : ScriptedProcess<T>
    {
        var (isOver, thrown) = (false, (ExceptionDispatchInfo?)null);
        Tell<T>(node, process => process.Do(async self =>
        {
            try
            {
                await script(self);
            }
            catch (Exception exception) when (exception is not (SimulationException or LifeIsOverException))
            {
                thrown = ExceptionDispatchInfo.Capture(exception);
            }

            isOver = true;
        }));
        var hasEnded = run.RunUntil(() => isOver, atMost);
        thrown?.Throw();
        return hasEnded;
    }

    /// <summary>
    /// The beginning of a scene's end: what was planned is over, the network is whole and quick,
    /// and all nodes are up.
    /// </summary>
    /// <param name="nodes">Those that may be down.</param>
    /// <returns>False when the run is cut off before.</returns>
    protected internal bool Mend(params IEnumerable<NodeId> nodes)
    {
        if (run.FaultsEnd > run.Now) RunFor(run.FaultsEnd - run.Now);
        if (run.IsCutOff) return false;
        Heal();
        run.Network.Options = new NetworkOptions { InOrder = run.Network.Options.InOrder };
        foreach (var node in nodes) Restart(node);
        return true;
    }

    /// <summary>
    /// Asks a client for one of its <see cref="Simulation.Operations"/>, and does not wait.
    /// </summary>
    public TSelf Ask(NodeId client, string operation)
    {
        run.Ask(client, operation);
        return Self;
    }

    /// <summary>
    /// The end of a scene: planned faults are over, the network is whole, all machines are up.
    /// Every client must get its answer, and then looks at everything again, so that losses show.
    /// </summary>
    public virtual TSelf EndInPeace()
    {
        if (run.FaultsEnd > run.Now) RunFor(run.FaultsEnd - run.Now);
        if (run.IsCutOff) return Self;
        Heal();
        run.Network.Options =
            run.Network.Options with { Loss = 0, Duplication = 0, Reordering = 0, AnswerReordering = 0 };
        foreach (var node in run.Nodes) Restart(node.Id);
        run.Eventually(Guarantee.Answered, run.Unanswered, Patience).RunToDeadlines();
        foreach (var look in run.Operations.Where(operation => operation.IsRead)) run.Ask(look);
        run.Eventually(Guarantee.Answered, run.Unanswered, Patience).RunToDeadlines();
        return Self;
    }

    /// <summary>How long after the last fault every client must have its answer.</summary>
    protected virtual TimeSpan Patience => 10.Seconds();

    SceneRun ICluster.PlayOut(Action<Simulation> story) => Play(cluster =>
    {
        story(run);
        cluster.EndInPeace();
        run.Judge(Guarantee.Answered, run.Unanswered());
    });

    /// <summary>Draws a space-time diagram of the messages between the nodes.</summary>
    /// <param name="all">Draws all messages, those too that are left out as routine.</param>
    /// <param name="shows">Which of them are drawn: <c>message => message is Put</c>; all when left
    /// out.</param>
    public SpaceTimeDiagram SpaceTime(bool all = false, Func<Message, bool>? shows = null) =>
        run.SpaceTime(all: all, shows: shows);

    /// <summary>
    /// Lets you step through the run so far, showing each node's state, the messages in flight, and
    /// the properties.
    /// </summary>
    /// <exception cref="InvalidOperationException">Less than the whole run is kept.</exception>
    public Replay Replay() => Recorder?.ToReplay(run.View.Title)
        ?? throw new InvalidOperationException(
            "This cluster does not keep its whole run; begin it without a trace limit.");

    /// <summary>
    /// Plays a story as a scene: a process that throws and a property that does not hold are
    /// violations. In the end it waits for what has to come true <em>eventually</em>.
    /// </summary>
    public SceneRun Play(Action<TSelf> story) => Concluded(SceneRun.Play(run, _ => story(Self)));

    SceneRun ICluster.Verdict() => Concluded(new SceneRun(null, run));

    private SceneRun Concluded(SceneRun played) =>
        Judged(played) with { Recorded = Recorder is { } recorder ? recorder.ToReplay : null, Frames = _frames };

    /// <summary>
    /// What is to be said of a story that was played, besides what the run itself has noticed.
    /// </summary>
    protected virtual SceneRun Judged(SceneRun played) => played;

    /// <inheritdoc/>
    public virtual MimeBundle ToMimeBundle() => MimeBundle.Text(ToString()!);
}
