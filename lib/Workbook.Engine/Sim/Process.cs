using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <summary>
/// The program that runs on a node: the base of every server, coordinator and client. A crash
/// throws the object away with everything it was waiting for; a restart builds a new one that finds
/// only what is on the disk.
/// </summary>
/// <remarks>
/// Handlers run to completion, one at a time. Code may also be <c>async</c>: all of it runs on the
/// same thread, in virtual time, and is interrupted only where it awaits.
/// </remarks>
public abstract partial class Process
{
    private IHost? _host;

    /// <summary>The node that this process runs on.</summary>
    public NodeId Self => Host.Self;

    /// <summary>Lets a process name its node: <c>raft.Isolate(raft.Leader)</c>.</summary>
    /// <exception cref="ArgumentException">The process is null.</exception>
    public static implicit operator NodeId(Process? process) => process?.Self ?? throw new ArgumentException(
        "The process is null, so it names no node. If there is no leader, run until there is one.");

    /// <summary>
    /// A number that grows with each boot of this node. A server that remembers a node's lock,
    /// lease or last request must remember this number too. Otherwise it mistakes a rebooted
    /// machine for the old process.
    /// </summary>
    protected long Incarnation => Host.Incarnation;

    /// <summary>
    /// A name that no earlier process on this node had: <c>c1</c>, and <c>c1.2</c> after a reboot.
    /// </summary>
    protected string UniqueName => Incarnation == 1 ? Self.Name : $"{Self.Name}.{Incarnation}";

    /// <summary>The time on this node's own clock, which may be wrong.</summary>
    protected Instant Now => Host.Now;

    /// <summary>This process's own random number generator.</summary>
    protected Rng Random => Host.Random;

    /// <summary>This node's disk, which survives crashes.</summary>
    protected IDisk Disk => Host.Disk;

    /// <summary>
    /// The host, for a process that consists of several processes: they all boot on it.
    /// </summary>
    internal IHost OwnHost => Host;

    private IHost Host => _host ?? throw new InvalidOperationException(
        $"{GetType().Name} has no node yet: begin in Start(), not in the constructor.");

    /// <summary>Called once, when the node boots or reboots.</summary>
    protected virtual void Start()
    {
    }

    /// <summary>
    /// Called for each message and each request; answer a request with <c>from.Reply(…)</c>, now or
    /// later. Replies to <c>Call</c> don't come here, so a plain client needs no override.
    /// </summary>
    protected virtual void Receive(Message message, Sender from)
    {
        var advice = Host is SimulatedHost host && host.WaitsFor(from.Node)
            ? "answer a Call with from.Reply(…), not with Send. If it isn't a reply, override Receive to handle it."
            : "override Receive to handle it.";
        throw new InvalidOperationException($"{GetType().Name} got {message.GetType().Name} from {from}: {advice}");
    }

    /// <summary>Sends a message, which may be lost, delayed, duplicated or reordered.</summary>
    protected void Send(NodeId to, Message message) => Host.Send(to, message);

    /// <summary>Sends a copy to each node. Each copy is lost or delayed independently.</summary>
    protected void Send(IEnumerable<NodeId> to, Message message)
    {
        foreach (var node in to) Send(node, message);
    }

    /// <summary>
    /// Answers a request that another node may have received, as a chain's tail answers a request
    /// sent to the head. A caller ignores a second reply.
    /// </summary>
    protected void Reply(Caller to, Message reply) => Host.Reply(to.Node, to.Call, reply);

    /// <summary>
    /// Runs the action once after a delay of 0 or more on this node's clock. A crash or the
    /// returned handle cancels the timer. A named timer appears in the trace.
    /// </summary>
    protected TimerHandle After(TimeSpan delay, Action action, string? name = null) => Host.After(delay, action, name);

    /// <summary>Waits for a time of 0 or more, measured on this node's clock.</summary>
    protected Task Sleep(TimeSpan length) => Host.Sleep(length);

    /// <summary>Uses that much CPU time. The node's CPU runs one job at a time.</summary>
    protected Task Work(TimeSpan cpuTime) => Host.Work(cpuTime);

    /// <summary>
    /// Waits until the disk has moved that many bytes, one transfer at a time. It takes no time
    /// unless you set <see cref="Node.DiskBytesPerSecond"/> or <see cref="Node.DiskDelay"/>.
    /// </summary>
    protected Task Transfer(long bytes) => Host.Transfer(bytes);

    /// <summary>
    /// Starts code that runs alongside the handlers, on the same thread. If the code throws an
    /// exception, the run ends.
    /// </summary>
    protected void Spawn(Func<Task> code) => Host.Spawn(code);

    /// <summary>
    /// Stops this machine, as a crash would. A process calls it when it can no longer keep its
    /// promises, for example because its disk fails. The machine may be restarted. Never returns.
    /// </summary>
    /// <param name="why">The reason, for the trace.</param>
    [DoesNotReturn]
    protected void Halt(string why) => Halt(new NodeHalted(why));

    /// <summary>Halts for a reason that code can recognize by its type.</summary>
    [DoesNotReturn]
    protected void Halt(NodeHalted why) => Host.Halt(why);

    /// <summary>Adds a remark to the trace.</summary>
    protected void Note(string text) => Host.Note(TraceKind.Note, text);

    /// <summary>
    /// Adds a remark to the trace. The text is formatted only if something reads it.
    /// </summary>
    protected void Note([InterpolatedStringHandlerArgument("")] ref NoteText text)
    {
        if (text.IsTraced) Host.Note(TraceKind.Note, text.TakeText());
    }

    /// <summary>Adds a remark to the trace that code can recognize by its type.</summary>
    protected void Note(TraceEvent remark)
    {
        if (IsTraced) Host.Note(TraceKind.Note, remark.Text, remark);
        Announce(remark);
    }

    /// <summary>Records a change of state that code can recognize by its type.</summary>
    protected void RecordEvent(TraceEvent state)
    {
        if (IsTraced) Host.Note(TraceKind.State, state.Text, state);
        Announce(state);
    }

    /// <summary>
    /// Tells the run's observers of an event, and leaves it out of the trace. See
    /// <see cref="Simulation.Observe"/>. A process that has crashed announces nothing.
    /// </summary>
    protected void Announce(object happened)
    {
        if (Host is SimulatedHost { Simulation.Observers: { } observers } && MayAct()) observers(this, happened);
    }

    /// <summary>Records a change of state in the trace, such as <c>leader of term 3</c>.</summary>
    protected void RecordEvent(string state) => Host.Note(TraceKind.State, state);

    /// <summary>
    /// Records a change of state in the trace. The text is formatted only if something reads it.
    /// </summary>
    protected void RecordEvent([InterpolatedStringHandlerArgument("")] ref NoteText state)
    {
        if (state.IsTraced) Host.Note(TraceKind.State, state.TakeText());
    }

    /// <summary>
    /// Asserts a condition that must hold unless this code is wrong. The check is always on. If it
    /// fails, the run ends and names the node, the time, the condition and its place in the source.
    /// </summary>
    /// <param name="assertion">The condition. The compiler fills in all other parameters.</param>
    /// <exception cref="AssertionException">The condition is false.</exception>
    protected static void Assert(
        bool assertion,
        [CallerArgumentExpression(nameof(assertion))] string text = "",
        [CallerMemberName] string method = "",
        [CallerFilePath] string path = "",
        [CallerLineNumber] int line = 0)
    {
        if (!assertion) throw new AssertionException(text, method, path, line);
    }

    /// <summary>
    /// Whether a trace or a watcher reads this process's notes. Use it only to skip building a
    /// costly note: the protocol must act the same either way.
    /// </summary>
    protected internal bool IsTraced => Host.IsTraced;

    /// <summary>
    /// Ask this before an effect that doesn't go through the host, such as a call to a watcher. If
    /// the process has crashed, this throws, as a send would. If it returns false, skip the effect:
    /// the process has caught its crash too often, or has left the run's thread.
    /// </summary>
    protected bool MayAct() => Host is not SimulatedHost host || host.MayAct();

    internal void Boot(IHost host)
    {
        // An object that boots again would keep its memory through a crash, and so hide bugs.
        if (_host is not null)
            throw new InvalidOperationException(
                $"This {GetType().Name} has run before. Each boot needs a new one: () => new {GetType().Name}(…).");
        _host = host;
        if (host is SimulatedHost simulated)
        {
            if (HasUserClass) simulated.AddUserClass(GetType());
            var isEdited = CodePlace.IsMutant(GetType().Assembly);
            simulated.CopiesMessages |= isEdited || simulated.Simulation.Schedule.CopiesMessages;
        }

        Start();
    }

    /// <summary>The part of this process whose code a replay shows for a message.</summary>
    internal virtual Process FindHandler(Message message) => this;

    /// <summary>Whether a reader has written this object's own class.</summary>
    internal virtual bool HasUserClass => !CodePlace.IsLibraryCode(GetType());

    internal virtual bool HasUserCode => !CodePlace.IsLibraryCode(GetType());

    internal void Deliver(Message message, Sender from) => Receive(message, from);
}

/// <summary>The sender of a message, and the destination of its reply.</summary>
public readonly struct Sender
{
    private readonly IHost _host;
    private readonly long _call;

    internal Sender(IHost host, NodeId node, long call)
    {
        _host = host;
        _call = call;
        Node = node;
    }

    /// <summary>The node that sent it.</summary>
    public NodeId Node { get; }

    /// <summary>Whether the sender waits for a reply.</summary>
    public bool ExpectsReply => _call != 0;

    /// <summary>
    /// The sender's reply address. A message may carry it, so that another node can reply.
    /// </summary>
    public Caller Caller => new(Node, _call);

    /// <summary>
    /// Sends the reply, which completes the sender's <c>Call</c>. A sender that is not waiting gets
    /// the reply as a message.
    /// </summary>
    public void Reply(Message reply) => _host.Reply(Node, _call, reply);

    public override string ToString() => Node.ToString();

    public static implicit operator NodeId(Sender sender) => sender.Node;
}

/// <summary>
/// The reply address of a request. It is plain data that messages can carry, and any node can
/// answer with <c>Reply(caller, …)</c>.
/// </summary>
/// <param name="Node">The node that asked.</param>
/// <param name="Call">
/// The number of the request; 0 if the node is not waiting, and gets the reply as a message.
/// </param>
public readonly record struct Caller(NodeId Node, long Call)
{
    /// <summary>The node's name.</summary>
    public override string ToString() => Node.ToString();
}
