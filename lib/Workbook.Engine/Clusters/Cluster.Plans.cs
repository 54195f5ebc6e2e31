using Workbook.Sim;

namespace Workbook.Clusters;

// Faults that a script plans ahead. None of these methods waits: the faults happen as time passes.
public abstract partial class Cluster<TSelf>
{
    /// <summary>Plans a move, such as a fault. Every wait outlasts it.</summary>
    /// <example><c>store.At(3.Seconds(), () => store.Isolate("s1"))</c></example>
    /// <param name="time">The virtual time, counted from the start of the run.</param>
    /// <param name="move">A move that does not wait; otherwise it throws.</param>
    /// <exception cref="ArgumentException">That time has passed.</exception>
    public TSelf At(TimeSpan time, Action move)
    {
        BootedRun.At(time, Run.ForbidWaits(move));
        Run.FaultLog.Announce(FaultSource.Script, Instant.Start + time);
        return Self;
    }

    /// <summary>
    /// Repeats a move, such as a fault, until <see cref="Quiesce"/> ends all faults. Other waits go
    /// on while it repeats, but they don't wait for its next turn.
    /// </summary>
    /// <example>
    /// <c>raft.Every(5.Seconds(), () => raft.Crash(raft.Leader, downFor: 2.Seconds()))</c>
    /// </example>
    /// <param name="interval">The time until the first move, and between two moves.</param>
    /// <param name="move">A move that does not wait; otherwise it throws.</param>
    /// <exception cref="ArgumentException">The interval is 0 or less, or above a year.</exception>
    public TSelf Every(TimeSpan interval, Action move)
    {
        CheckWaits(interval);
        BootedRun.FaultLog.Repeat(interval, Run.ForbidWaits(move));
        return Self;
    }

    /// <summary>Crashes a machine now, and plans its restart.</summary>
    /// <param name="node">
    /// Nothing happens if it is down already, or if it is null, as a leader is during an election.
    /// </param>
    /// <param name="downFor">The time until the restart; 0 or more.</param>
    /// <exception cref="ArgumentException">
    /// There is no such node, or the time is below 0.
    /// </exception>
    public TSelf Crash(NodeId? node, TimeSpan downFor)
    {
        if (downFor < TimeSpan.Zero) throw new ArgumentException("A restart can't be in the past: give 0 or more.");
        if (node is not { } name || !BootedRun[name].IsUp) return Self;
        Run.CrashIfUp(name);
        Run.RestartAfter(Run[name], downFor);
        AllowForMove(downFor);
        return Self;
    }

    /// <inheritdoc cref="Crash(NodeId?, TimeSpan)"/>
    public TSelf Crash(Process? node, TimeSpan downFor) => Crash(node?.Self, downFor);
}
