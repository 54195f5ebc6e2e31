namespace Workbook.Sim;

/// <summary>What happens just before a <see cref="FailoverFault"/> cuts its victim off.</summary>
internal enum FailoverKind
{
    /// <summary>Nothing: the victim's lease is as fresh as it can be.</summary>
    Quick,

    /// <summary>
    /// The victim loses half of its peers, so its lease rests on the others. Those reboot as the
    /// victim is cut off, and must not forget what they have promised.
    /// </summary>
    Reboot,

    /// <summary>
    /// An unusual message of the victim, such as the one that transfers its leadership, is slower
    /// than an election. It arrives as the victim is cut off.
    /// </summary>
    LateMessage,
}

/// <summary>
/// An attack on leases, sessions and cached confirmations. A busy machine is cut off with one of
/// its clients, and the others take over as early as their timeouts allow. Whenever a write ends on
/// their side, that client asks the old machine.
/// </summary>
/// <param name="At">The time at which the clients begin to work.</param>
/// <param name="WarmUp">The time for which the attack only watches, to find its victim.</param>
/// <param name="Lead">The time from the choice of the victim to the cut.</param>
/// <param name="Length">The duration of the cut.</param>
/// <param name="Kind">What happens during the lead.</param>
/// <param name="Seed">Decides the details of the attack.</param>
/// <param name="Swarm">The system's time scales, and the faults that it allows for.</param>
internal sealed record FailoverFault(
    TimeSpan At, TimeSpan WarmUp, TimeSpan Lead, TimeSpan Length, FailoverKind Kind, ulong Seed, Swarm Swarm)
    : PlannedFault(At)
{
    /// <summary>The share of a harsh schedule's seeds that get only failovers.</summary>
    private const double ShareOfSeeds = 0.3;

    private const int FailoversPerPlan = 5;

    public override TimeSpan Ends => At + WarmUp + Lead + Length;

    /// <summary>The faults that it has turned into, once it has chosen its victim.</summary>
    public string? Outcome { get; init; }

    /// <summary>
    /// Draws one failover after another, and nothing else, because a lease needs a healthy system.
    /// It returns null if this run should get the swarm's usual plan.
    /// </summary>
    public static List<PlannedFault>? DrawPlan(Swarm swarm, Simulation run)
    {
        var random = run.Random.Fork("failovers");
        var allowsCuts = swarm.Kinds.HasFlag(FaultKinds.Partitions | FaultKinds.Cuts);
        if (!run.Schedule.IsHarsh || !allowsCuts || !random.Chance(ShareOfSeeds)) return null;

        List<FailoverKind> kinds = [FailoverKind.Quick];
        if (swarm.Kinds.HasFlag(FaultKinds.Crashes)) kinds.Add(FailoverKind.Reboot);
        if (swarm.Kinds.HasFlag(FaultKinds.Holds)) kinds.Add(FailoverKind.LateMessage);

        List<PlannedFault> plan = [];
        var end = run.Now.SinceStart;
        while (plan.Count < FailoversPerPlan)
        {
            var kind = random.Pick(kinds);
            var start = end + DrawTimeouts(0.7, 1.2);
            var lead = kind == FailoverKind.Quick ? DrawTimeouts(0.2, 0.5) : DrawTimeouts(0.8, 2);
            var length = random.Chance(0.2) ? DrawTimeouts(2, 5) : DrawTimeouts(1.2, 2);
            plan.Add(new FailoverFault(start, DrawTimeouts(0.3, 0.6), lead, length, kind, random.NextUInt64(), swarm));
            end = plan[^1].Ends;
        }

        return plan;

        TimeSpan DrawTimeouts(double min, double max) => random.Next(min * swarm.Timeout, max * swarm.Timeout);
    }

    public override string ToString() => Outcome ?? FormatLine($"a failover waits for its victim");

    internal override void Apply(Simulation run) => new Failover(this, run).Begin();
}

/// <summary>
/// A process draws each random length of time from the start of its range. So its timeouts are as
/// short as its own code allows, and it is the first to notice a failure.
/// </summary>
internal sealed record ShortTimeoutsFault(TimeSpan At, TimeSpan Length, NodeId Node) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run)
    {
        var random = run[Node].Host?.Random;
        random?.DrawsShortTimes = true;
        return () => random?.DrawsShortTimes = false;
    }

    public override string ToString() => FormatWithLength($"{Node} draws its shortest timeouts");
}
