using System.Diagnostics.CodeAnalysis;

namespace Workbook.Sim;

/// <summary>
/// Everything that a process sees of the world. The simulator implements it, and so does
/// <c>Workbook.Live</c>, with real sockets, disks and clocks. A process uses it through the members
/// of <see cref="Process"/>.
/// </summary>
public interface IHost
{
    /// <summary>The node that the process runs on.</summary>
    NodeId Self { get; }

    /// <summary>
    /// A number that grows with each boot of the node. In a simulation the first boot is 1; over
    /// real sockets it is the time of the boot.
    /// </summary>
    long Incarnation { get; }

    /// <summary>The time on the node's own clock, which may be wrong.</summary>
    Instant Now { get; }

    /// <summary>The process's own random numbers.</summary>
    Rng Random { get; }

    /// <summary>The node's disk.</summary>
    IDisk Disk { get; }

    /// <summary>Whether anything reads the notes. If not, there is no need to write them.</summary>
    bool IsTraced { get; }

    /// <summary>Sends a message, which may be lost, delayed, duplicated or reordered.</summary>
    void Send(NodeId to, Message message);

    /// <summary>
    /// Sends a request and waits for its reply; null when none came in time, by the node's own
    /// clock. With <paramref name="attempts"/> a reply to an earlier attempt counts, too. A timeout
    /// of <see cref="TimeSpan.MaxValue"/> never ends.
    /// </summary>
    Task<Message?> Call(NodeId to, Message request, TimeSpan timeout, AttemptGroup? attempts = null);

    /// <summary>
    /// Answers the request numbered <paramref name="call"/> of <paramref name="to"/>; 0 sends a
    /// plain message.
    /// </summary>
    void Reply(NodeId to, long call, Message reply);

    /// <summary>
    /// Runs the action once, after that much time by the node's own clock, unless the timer is
    /// canceled first.
    /// </summary>
    TimerHandle After(TimeSpan delay, Action action, string? name);

    /// <summary>Completes after that much time by the node's own clock.</summary>
    Task Sleep(TimeSpan length);

    /// <summary>
    /// Completes when the node's processor has spent that much time on this job. It runs one job at
    /// a time.
    /// </summary>
    Task Work(TimeSpan cpuTime);

    /// <summary>
    /// Completes when the node's disk has moved that many bytes. It does one transfer at a time.
    /// </summary>
    Task Transfer(long bytes);

    /// <summary>
    /// Starts code that runs alongside the handlers, on the same thread. An exception in it ends
    /// the run.
    /// </summary>
    void Spawn(Func<Task> code);

    /// <summary>Stops the machine at once, and records the reason. Never returns.</summary>
    [DoesNotReturn]
    void Halt(NodeHalted why);

    /// <summary>Writes a line into the trace: a change of state, or a remark.</summary>
    /// <param name="kind"><see cref="TraceKind.State"/> or <see cref="TraceKind.Note"/>.</param>
    /// <param name="text">The line.</param>
    /// <param name="happened">The same as data, if the process gave that.</param>
    void Note(TraceKind kind, string text, TraceEvent? happened = null);
}

/// <summary>An action scheduled to run later.</summary>
public abstract class TimerHandle
{
    /// <summary>Whether the action is still waiting to run.</summary>
    public abstract bool IsPending { get; }

    /// <summary>Cancels the action. Does nothing if it has already run.</summary>
    public abstract void Cancel();

    /// <summary>
    /// Schedules the action to run once after the delay, whether it is pending, is canceled, or
    /// has already run.
    /// </summary>
    public abstract void Restart(TimeSpan delay);
}
