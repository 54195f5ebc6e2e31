namespace Workbook.Sim;

/// <summary>The kinds of faults that a <see cref="Swarm"/> draws.</summary>
[Flags]
public enum FaultKinds
{
    /// <summary>Machines crash and restart. Writes that were not flushed may be lost.</summary>
    Crashes = 1,

    /// <summary>One machine, or several, are cut off from all others.</summary>
    Partitions = 2,

    /// <summary>Single links are cut, in one direction or both.</summary>
    Cuts = 4,

    /// <summary>Links hold their messages back for a while, and then deliver them.</summary>
    Holds = 8,

    /// <summary>The whole network loses a share of its messages for a while.</summary>
    Losses = 16,

    /// <summary>A share of all messages arrives twice.</summary>
    Duplicates = 32,

    /// <summary>A share of all messages arrives late, some of them after every timeout.</summary>
    Stragglers = 64,

    /// <summary>The whole network is up to 50 times slower for a while.</summary>
    SlowNetwork = 128,

    /// <summary>A machine's disk is slow for a while.</summary>
    SlowDisks = 256,

    /// <summary>A process stands still for a while, and its clock goes on.</summary>
    Pauses = 512,

    /// <summary>Every kind.</summary>
    All = 1023,
}

/// <summary>
/// Draws requests and faults for any system. The seed first decides which kinds of faults and
/// operations are on, and how strongly. Some bugs need one kind to be absent, and a run with
/// everything on would hide them (swarm testing, Groce and others, ISSTA 2012).
/// </summary>
/// <remarks>
/// The pauses between steps and the lengths of faults cover all scales between the two given times.
/// So faults land inside requests and inside recoveries, and machines return just as the others
/// give up on them. With an even seed, all faults have fixed times. With an odd seed, most of them
/// wait until a machine does something rare, and hit it just then. For a protocol that is over
/// after a few dozen messages, set <see cref="During"/>. Under a harsh schedule
/// (<see cref="Schedule.IsHarsh"/>), three seeds in ten get a series of attacks on leases instead.
/// </remarks>
/// <param name="Request">The time that a quick request takes without faults; above 0.</param>
/// <param name="Timeout">
/// The longest time that the system waits before it gives up on a machine, such as an election
/// timeout or a lease; at least <paramref name="Request"/>.
/// </param>
public sealed record Swarm(TimeSpan Request, TimeSpan Timeout)
{
    private const int DefaultMaxFaults = 6;

    /// <summary>The kinds of faults that the system's design allows for; all by default.</summary>
    public FaultKinds Kinds { get; init; } = FaultKinds.All;

    /// <summary>The machines that may crash; null means all, including the clients.</summary>
    public IReadOnlyList<NodeId>? Crashing { get; init; }

    /// <summary>
    /// The machines that must get their messages in time, by the system's design. They never pause,
    /// and no link holds their messages back. There are none by default.
    /// </summary>
    public IReadOnlyList<NodeId> Synchronous { get; init; } = [];

    /// <summary>
    /// The most that a clock may gain or lose, in seconds per second; 0, the default, for none.
    /// </summary>
    public double ClockDrift { get; init; }

    /// <summary>
    /// Asks for a short plan, whose faults begin within this time, or as an earlier fault ends.
    /// Give the time for which the protocol is busy. Most of these faults wait for a message or a
    /// write, so a crash can fall between a send and the next write. Some runs have no fault.
    /// </summary>
    /// <remarks>A short plan has no requests: the clients must act by themselves.</remarks>
    public TimeSpan? During { get; init; }

    /// <summary>The most faults in a short plan; 1 or more, and 6 by default.</summary>
    public int MaxFaults { get; init; } = DefaultMaxFaults;

    /// <summary>
    /// The length of a short plan's longest faults, which about one run in six has. They catch a
    /// protocol that waits for a while, and then guesses. The default is 300 timeouts.
    /// </summary>
    public TimeSpan? LongestFault { get; init; }

    /// <summary>Whether a short plan restarts the machines that crash; true by default.</summary>
    public bool Restarts { get; init; } = true;

    /// <summary>
    /// A short plan crashes no more machines while this many of <see cref="Crashing"/> are down.
    /// Null, the default, is no limit.
    /// </summary>
    public int? MaxDown { get; init; }

    /// <summary>
    /// The machines that a short plan's other faults hit. A link is faulty only if both of its ends
    /// are among them, but a partition cuts some of them off from everybody. Null means all.
    /// </summary>
    public IReadOnlyList<NodeId>? Among { get; init; }

    /// <summary>
    /// Draws a plan that begins at the run's present time, for the nodes that it has now. Without
    /// <see cref="During"/>, it has 20 to 400 steps, and one plan in 40 has five times as many.
    /// Each step is a fault, or one of the run's <see cref="Simulation.Operations"/>, if there are
    /// any. Faults that wait for a machine's action don't count as steps.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// A setting is out of range or needs <see cref="During"/>, or a node is missing.
    /// </exception>
    public IReadOnlyList<PlannedFault> Draw(Simulation run)
    {
        if (Request <= TimeSpan.Zero || Timeout < Request)
            throw new ArgumentException("Give a request's time above 0, and a timeout that is at least as long.");
        if (run.Nodes.Count == 0) throw new ArgumentException("Add the nodes first, and then plan their faults.");
        if (During <= TimeSpan.Zero || LongestFault <= TimeSpan.Zero || MaxFaults < 1)
            throw new ArgumentException("Give During, LongestFault and MaxFaults values above 0.");

        var hasShortPlanSettings = MaxFaults != DefaultMaxFaults || LongestFault is not null || !Restarts
            || MaxDown is not null || Among is not null;
        if (During is null && hasShortPlanSettings)
            throw new ArgumentException("Set During: MaxFaults, LongestFault, Restarts, MaxDown and Among need it.");

        var swarmIndex = run.Swarms.Count;
        run.Swarms.Add(this);
        if (During is { } during) return new ShortSwarmPlan(this, swarmIndex, run, during).Draw();
        return FailoverFault.DrawPlan(this, run) ?? new SwarmPlan(this, run).Draw();
    }

    internal bool AllowsCrashOf(NodeId node) => Crashing is null || Crashing.Contains(node);

    /// <summary>Whether this node may crash now.</summary>
    internal bool CanCrash(Node node)
    {
        var candidates = node.Simulation.Nodes.Where(other => AllowsCrashOf(other.Id)).ToList();
        var downCount = candidates.Count(other => !other.IsUp);
        return node.IsUp && candidates.Contains(node) && downCount < (MaxDown ?? int.MaxValue);
    }

    /// <summary>Whether the link between two nodes may be faulty.</summary>
    internal bool AllowsFaultBetween(NodeId from, NodeId to) =>
        Among is null || (Among.Contains(from) && Among.Contains(to));
}
