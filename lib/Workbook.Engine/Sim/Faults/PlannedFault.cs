using System.Globalization;

namespace Workbook.Sim;

/// <summary>
/// A fault and its time, counted from the start of the run. It is plain data, so that it can be
/// drawn from a seed, printed, shrunk and replayed.
/// </summary>
public abstract record PlannedFault(TimeSpan At)
{
    /// <summary>
    /// The time at which the fault is over. A crash is over at once, because the restart is a
    /// separate fault.
    /// </summary>
    public virtual TimeSpan Ends => At;

    /// <summary>Marks a crash or a restart that was drawn at random, and not written by a script.</summary>
    internal bool IsDrawn { get; init; }

    internal abstract void Apply(Simulation run);

    /// <summary>Whether the fault can't happen in the run's current state.</summary>
    internal virtual bool IsSkippedIn(Simulation run) => false;

    /// <summary>Formats the fault in the invariant culture: <c>1.25s crash s1</c>.</summary>
    private protected string FormatLine(FormattableString description) =>
        $"{FormatSeconds(At)} {FormattableString.Invariant(description)}";

    /// <summary>The time is not rounded, because some systems live in microseconds.</summary>
    private protected static string FormatSeconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#######}s");
}

/// <summary>A fault that could not happen in its run, such as the pause of a node that was down.</summary>
internal sealed record SkippedFault(PlannedFault Fault) : PlannedFault(Fault.At)
{
    public override TimeSpan Ends => Fault.Ends;

    internal override void Apply(Simulation run) => Fault.Apply(run);

    public override string ToString() => $"{Fault} (skipped)";
}

/// <summary>A node crashes.</summary>
public sealed record CrashFault(TimeSpan At, NodeId Node) : PlannedFault(At)
{
    /// <summary>The effect on the node's unflushed writes; null uses the disk's setting.</summary>
    public CrashLoss? Loss { get; init; }

    internal override void Apply(Simulation run)
    {
        var disk = run[Node].Disk;
        var usualLoss = disk.CrashLoss;
        disk.CrashLoss = Loss ?? usualLoss;
        if (IsDrawn) run.CrashIfUp(Node);
        else run.Crash(Node);
        disk.CrashLoss = usualLoss;
    }

    public override string ToString() =>
        Loss == CrashLoss.All ? FormatLine($"crash {Node}, unflushed writes lost") : FormatLine($"crash {Node}");
}

/// <summary>A node that is down boots again.</summary>
/// <remarks>
/// Crashes don't add up: if two random crashes of a node overlap, the first restart ends both. A
/// random restart never ends a crash that the script has made.
/// </remarks>
public sealed record RestartFault(TimeSpan At, NodeId Node) : PlannedFault(At)
{
    internal override bool IsSkippedIn(Simulation run) => IsDrawn && run[Node].IsCrashedByScript;

    internal override void Apply(Simulation run)
    {
        if (IsSkippedIn(run)) run.MarkSkipped(this);
        else run.Restart(Node);
    }

    public override string ToString() => FormatLine($"restart {Node}");
}

/// <summary>
/// A fault that lasts for a while. Its end undoes only this fault: other faults and the script's own
/// settings stay. A script may end a cut, a partition or a pause earlier, with <c>Heal</c> or
/// <c>Resume</c>, and a crash ends a pause.
/// </summary>
public abstract record LastingFault(TimeSpan At, TimeSpan Length) : PlannedFault(At)
{
    /// <inheritdoc/>
    public override TimeSpan Ends => At + Length;

    internal override void Apply(Simulation run)
    {
        var end = Begin(run);
        run.At(run.Now.SinceStart + Length, end);
    }

    /// <summary>Begins the fault, and returns the action that ends it.</summary>
    private protected abstract Action Begin(Simulation run);

    private protected string FormatWithLength(FormattableString description) =>
        $"{FormatLine(description)} for {FormatSeconds(Length)}";
}

/// <summary>A node's process stands still for a while (<see cref="Simulation.Pause"/>).</summary>
public sealed record PauseFault(TimeSpan At, TimeSpan Length, NodeId Node) : LastingFault(At, Length)
{
    internal override bool IsSkippedIn(Simulation run) => !run[Node].IsUp;

    private protected override Action Begin(Simulation run)
    {
        if (IsSkippedIn(run)) run.MarkSkipped(this);
        return run.BeginPause(Node);
    }

    public override string ToString() => FormatWithLength($"pause {Node}");
}

/// <summary>
/// A disk is slow: each <c>Transfer</c> takes that much longer. Processes that never wait for their
/// disk are not affected.
/// </summary>
public sealed record SlowDiskFault(TimeSpan At, TimeSpan Length, NodeId Node, TimeSpan By) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run)
    {
        AddDelay(run, By);
        return () => AddDelay(run, -By);
    }

    private void AddDelay(Simulation run, TimeSpan by)
    {
        run[Node].DiskDelayOfFaults += by;
        run.RecordFault(Node, FormattableString.Invariant(
            $"each disk transfer takes {run[Node].TotalDiskDelay.TotalMilliseconds:0.###}ms longer"));
    }

    public override string ToString() => FormatWithLength($"slow disk of {Node} by {By.TotalMilliseconds:0.###}ms");
}

/// <summary>A disk refuses every write and flush.</summary>
public sealed record FailingDiskFault(TimeSpan At, TimeSpan Length, NodeId Node) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run)
    {
        var disk = run[Node].Disk;
        disk.ActiveFailures++;
        run.FaultMeter.Add(FaultEffect.BadDisk);
        run.RecordFault(Node, "the disk fails", key: "disk failure");
        return () =>
        {
            disk.ActiveFailures--;
            if (!disk.IsFailing) run.RecordFault(Node, "the disk works again", isRepair: true, key: "disk failure");
        };
    }

    public override string ToString() => FormatWithLength($"disk of {Node} fails");
}

/// <summary>
/// A disk has room for only that many more bytes, and refuses writes that do not fit.
/// </summary>
public sealed record FullDiskFault(TimeSpan At, TimeSpan Length, NodeId Node, long Room = 0) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run)
    {
        var disk = run[Node].Disk;
        var limit = disk.Used + Room;
        disk.LimitsOfFaults.Add(limit);
        run.FaultMeter.Add(FaultEffect.BadDisk);
        run.RecordFault(Node, $"the disk has room for {Math.Max(0, disk.Capacity!.Value - disk.Used)} bytes more");
        return () =>
        {
            disk.LimitsOfFaults.Remove(limit);
            if (disk.LimitsOfFaults.Count == 0) run.RecordFault(Node, "the disk has room again", isRepair: true);
        };
    }

    public override string ToString() => FormatWithLength($"disk of {Node} has room for {Room} bytes more");
}

/// <summary>One bit flips on a disk. Nothing happens if the disk is empty.</summary>
/// <param name="At">The time since the start of the run.</param>
/// <param name="Node">The node that owns the disk.</param>
/// <param name="Where">
/// The bit's position in the disk's data, from 0 (the start) to just below 1 (the end).
/// </param>
public sealed record BitFlipFault(TimeSpan At, NodeId Node, double Where) : PlannedFault(At)
{
    internal override void Apply(Simulation run)
    {
        var disk = run[Node].Disk;
        var bit = (long)(Where * disk.Used * 8);
        foreach (var file in disk.Files())
        {
            var bits = disk.Read(file)!.Length * 8L;
            if (bit < bits)
            {
                disk.FlipBit(file, bit);
                return;
            }

            bit -= bits;
        }
    }

    public override string ToString() => FormatLine($"flip a bit of {Node}, {Where * 100:0.#} % into its disk");
}

/// <summary>
/// A node's clock jumps, or runs at a wrong rate, or both. Afterwards this error is corrected.
/// </summary>
/// <param name="At">The time since the start of the run.</param>
/// <param name="Length">The duration of the fault.</param>
/// <param name="Node">The node that owns the clock.</param>
/// <param name="Jump">The size of the jump; negative jumps back. No timer moves.</param>
/// <param name="Drift">
/// The rate at which the clock gains time, in seconds per second: -0.1 runs 10 % slow. Timers
/// follow this rate.
/// </param>
public sealed record ClockFault(TimeSpan At, TimeSpan Length, NodeId Node, TimeSpan Jump = default, double Drift = 0)
    : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run)
    {
        var clock = run[Node].Clock;
        var removeError = clock.AddError(Jump, Drift);
        run.RecordFault(Node, Description);
        return () =>
        {
            removeError();
            var isRight = clock.Offset == TimeSpan.Zero && clock.Drift == 0;
            run.RecordFault(Node, isRight ? "the clock is set right" : "one of the clock's errors is corrected");
        };
    }

    private string Description
    {
        get
        {
            if (Jump == TimeSpan.Zero) return $"the clock runs {DescribeDrift(Drift)}";
            if (Drift == 0) return $"the clock jumps {DescribeJump(Jump)}";
            return $"the clock jumps {DescribeJump(Jump)} and runs {DescribeDrift(Drift)}";
        }
    }

    internal static string DescribeJump(TimeSpan jump)
    {
        var direction = jump < TimeSpan.Zero ? "back" : "ahead";
        return FormattableString.Invariant($"{jump.Duration().TotalMilliseconds:0.###}ms {direction}");
    }

    internal static string DescribeDrift(double drift)
    {
        var pace = drift < 0 ? "slow" : "fast";
        return FormattableString.Invariant($"{Math.Abs(drift) * 100:0.###} % {pace}");
    }

    public override string ToString() => FormatWithLength($"{Node}: {Description}");
}

/// <summary>
/// A node's clock runs at a wrong rate from now on. Nobody sets it right, so it never jumps.
/// </summary>
/// <param name="At">The time since the start of the run.</param>
/// <param name="Node">The node that owns the clock.</param>
/// <param name="Drift">The time that it gains, in seconds per second: -0.1 runs 10 % slow.</param>
public sealed record DriftFault(TimeSpan At, NodeId Node, double Drift) : PlannedFault(At)
{
    internal override void Apply(Simulation run) => run.SetClockDrift(Node, Drift);

    public override string ToString() => FormatLine($"{Node}: the clock runs {ClockFault.DescribeDrift(Drift)}");
}

/// <summary>Puts planned faults into a run.</summary>
public static class FaultPlan
{
    /// <summary>Plans each fault at its time.</summary>
    public static Simulation Plan(this Simulation run, IEnumerable<PlannedFault> faults)
    {
        foreach (var fault in faults) run.Plan(fault);
        return run;
    }

    /// <summary>Draws a swarm's faults from the run's seed, and plans them.</summary>
    /// <inheritdoc cref="Swarm.Draw" path="/exception"/>
    public static Simulation Plan(this Simulation run, Swarm swarm) => run.Plan(swarm.Draw(run));

    /// <summary>Draws faults for these nodes from the run's seed, and plans them.</summary>
    /// <exception cref="ArgumentException">Some kind of fault needs more nodes.</exception>
    public static Simulation Plan(this Simulation run, FaultProfile faults, params IReadOnlyList<NodeId> nodes)
    {
        TimeSpan?[] linkFaultGaps = [faults.PartitionEvery, faults.CutEvery, faults.SlowLinkEvery];
        TimeSpan?[] nodeFaultGaps =
            [faults.CrashEvery, faults.PauseEvery, faults.ClockEvery, faults.DiskEvery, faults.BitFlipEvery];
        var hasLinkFaults = linkFaultGaps.Any(gap => gap is not null);
        var hasNodeFaults = nodeFaultGaps.Any(gap => gap is not null);

        if (hasLinkFaults && nodes.Count < 2)
            throw new ArgumentException("Name at least two nodes in Plan: faults hit only the links between them.");
        if (hasNodeFaults && nodes.Count == 0)
            throw new ArgumentException("Name the nodes that faults may hit: run.Plan(faults, \"s1\", \"s2\").");
        return run.Plan(faults.Draw(run.Seed, nodes));
    }
}
