namespace Workbook.Sim;

/// <summary>
/// The mean times between faults of each kind. Null means never, and is the default for every
/// <c>…Every</c>. Each kind has its own random stream, so adding one does not move the others.
/// </summary>
public sealed record FaultProfile
{
    private const int MaxFreeBytesOfFullDisk = 200;

    /// <summary>Draws the details of a fault; null if no such fault is possible.</summary>
    private delegate PlannedFault? FaultFactory(Rng random, TimeSpan at, TimeSpan length);

    /// <summary>The virtual time by which all temporary faults end; 10 s by default.</summary>
    public TimeSpan Until { get; init; } = 10.Seconds();

    /// <summary>Mean time between crashes of one node.</summary>
    public TimeSpan? CrashEvery { get; init; }

    /// <summary>Mean time a crashed node stays down; 1 s by default. Null is forever.</summary>
    /// <remarks>
    /// The restart of another random fault, even from another plan, may bring the node back sooner.
    /// To keep a node down, crash it with <see cref="Simulation.Crash"/>.
    /// </remarks>
    public TimeSpan? RestartAfter { get; init; } = 1.Seconds();

    /// <summary>The effect of crashes on unflushed writes; null uses each disk's setting.</summary>
    public CrashLoss? CrashLoss { get; init; }

    /// <summary>Mean time between pauses of one node's process.</summary>
    public TimeSpan? PauseEvery { get; init; }

    /// <summary>Mean time a pause lasts; 500 ms by default.</summary>
    public TimeSpan PauseFor { get; init; } = 500.Milliseconds();

    /// <summary>Mean time between partitions.</summary>
    public TimeSpan? PartitionEvery { get; init; }

    /// <summary>Mean time a partition lasts; 1 s by default.</summary>
    public TimeSpan PartitionFor { get; init; } = 1.Seconds();

    /// <summary>Mean time between cuts of some link, one way.</summary>
    public TimeSpan? CutEvery { get; init; }

    /// <summary>Mean time a cut lasts; 1 s by default.</summary>
    public TimeSpan CutFor { get; init; } = 1.Seconds();

    /// <summary>Mean time between bursts in which the network loses many messages.</summary>
    public TimeSpan? LossEvery { get; init; }

    /// <summary>Mean time a burst of losses lasts; 200 ms by default.</summary>
    public TimeSpan LossFor { get; init; } = 200.Milliseconds();

    /// <summary>The highest loss rate that a burst may draw, from 0 to 1; 0.8 by default.</summary>
    public double LossShare { get; init; } = 0.8;

    /// <summary>Mean time between links becoming slow, one way.</summary>
    public TimeSpan? SlowLinkEvery { get; init; }

    /// <summary>Mean time a link stays slow; 1 s by default.</summary>
    public TimeSpan SlowLinkFor { get; init; } = 1.Seconds();

    /// <summary>Mean extra delay of a message on a slow link; 50 ms by default.</summary>
    public TimeSpan SlowLinkBy { get; init; } = 50.Milliseconds();

    /// <summary>Mean time between faults of one node's clock.</summary>
    public TimeSpan? ClockEvery { get; init; }

    /// <summary>Mean time a clock fault lasts; 2 s by default.</summary>
    public TimeSpan ClockFor { get; init; } = 2.Seconds();

    /// <summary>A faulty clock's largest drift, in seconds per second; 0.1 by default.</summary>
    public double ClockDrift { get; init; } = 0.1;

    /// <summary>
    /// Mean time between failures of one node's disk. In half of them the disk refuses all writes,
    /// and in the other half it is full. A node that halts because of it restarts when the failure
    /// is over, as after a crash.
    /// </summary>
    public TimeSpan? DiskEvery { get; init; }

    /// <summary>Mean time a disk failure lasts; 500 ms by default.</summary>
    public TimeSpan DiskFor { get; init; } = 500.Milliseconds();

    /// <summary>Mean time between flipped bits on one node's disk.</summary>
    public TimeSpan? BitFlipEvery { get; init; }

    /// <summary>Draws a plan of faults, sorted by time. Gaps and lengths are exponential.</summary>
    /// <param name="seed">The same number always gives the same plan.</param>
    /// <param name="nodes">The nodes that faults may hit, including the links between them.</param>
    /// <exception cref="ArgumentException">Some <c>…Every</c> is zero or less.</exception>
    public IReadOnlyList<PlannedFault> Draw(ulong seed, IReadOnlyList<NodeId> nodes)
    {
        TimeSpan?[] gaps =
        [
            CrashEvery, PauseEvery, PartitionEvery, CutEvery, LossEvery, SlowLinkEvery, ClockEvery, DiskEvery,
            BitFlipEvery,
        ];
        if (gaps.Min() <= TimeSpan.Zero)
            throw new ArgumentException("The time between faults must be more than zero; use null for never.");

        var plan = new List<PlannedFault>();
        var random = new Rng(seed).Fork("faults");
        foreach (var node in nodes) DrawCrashes(random.Fork(node.Name), node, plan);
        DrawPartitions(random.Fork("partitions"), nodes, plan);
        DrawSeries(random.Fork("cuts"), CutEvery, CutFor, plan, DrawCut);
        DrawSeries(random.Fork("losses"), LossEvery, LossFor, plan, DrawLoss);
        DrawSeries(random.Fork("slow links"), SlowLinkEvery, SlowLinkFor, plan, DrawSlowLink);
        foreach (var node in nodes) DrawClock(random.Fork("clocks").Fork(node.Name), node, plan);
        foreach (var node in nodes) DrawDisk(random.Fork("disks").Fork(node.Name), node, plan);
        foreach (var node in nodes) DrawPauses(random.Fork("pauses").Fork(node.Name), node, plan);
        return [.. plan.OrderBy(fault => fault.At)];

        PlannedFault DrawLoss(Rng stream, TimeSpan at, TimeSpan length) =>
            new LossFault(at, length, LossShare * stream.NextDouble());

        PlannedFault? DrawCut(Rng stream, TimeSpan at, TimeSpan length)
        {
            if (nodes.Count < 2) return null;
            var (from, to) = DrawLink(stream, nodes);
            return new OneWayCutFault(at, length, from, to);
        }

        PlannedFault? DrawSlowLink(Rng stream, TimeSpan at, TimeSpan length)
        {
            if (nodes.Count < 2) return null;
            var (from, to) = DrawLink(stream, nodes);
            return new SlowLinkFault(at, length, from, to, DrawTime(stream, SlowLinkBy));
        }
    }

    private void DrawCrashes(Rng random, NodeId node, List<PlannedFault> plan)
    {
        if (CrashEvery is not { } meanGap) return;
        var time = TimeSpan.Zero;
        while (true)
        {
            time += DrawTime(random, meanGap);
            if (time >= Until) return;
            plan.Add(new CrashFault(time, node) { Loss = CrashLoss, IsDrawn = true });
            if (RestartAfter is not { } downtime) return;
            time += DrawTime(random, downtime);
            plan.Add(new RestartFault(time < Until ? time : Until, node) { IsDrawn = true });
        }
    }

    private void DrawPauses(Rng random, NodeId node, List<PlannedFault> plan)
    {
        for (var time = DrawGap(random, PauseEvery); time < Until; time += DrawGap(random, PauseEvery))
        {
            var length = DrawLength(random, time, PauseFor);
            plan.Add(new PauseFault(time, length, node));
            time += length;
        }
    }

    private void DrawPartitions(Rng random, IReadOnlyList<NodeId> nodes, List<PlannedFault> plan)
    {
        if (PartitionEvery is not { } meanGap || nodes.Count < 2) return;
        for (var time = DrawTime(random, meanGap); time < Until; time += DrawTime(random, meanGap))
        {
            NodeId[] side = [.. nodes.Where(_ => random.Chance(0.5))];
            var length = DrawLength(random, time, PartitionFor);
            if (side.Length > 0 && side.Length < nodes.Count) plan.Add(new PartitionFault(time, length, side));
        }
    }

    /// <summary>A clock has one fault at a time, so that their errors don't add up.</summary>
    private void DrawClock(Rng random, NodeId node, List<PlannedFault> plan)
    {
        if (ClockEvery is not { } meanGap) return;
        for (var time = DrawTime(random, meanGap); time < Until; time += DrawTime(random, meanGap))
        {
            var length = DrawLength(random, time, ClockFor);
            var drift = ClockDrift * (2 * random.NextDouble() - 1);
            plan.Add(new ClockFault(time, length, node, Drift: Math.Round(drift, digits: 6)));
            time += length;
        }
    }

    /// <summary>A disk fails in one way at a time.</summary>
    private void DrawDisk(Rng random, NodeId node, List<PlannedFault> plan)
    {
        var failureRandom = random.Fork("failures");
        for (var time = DrawGap(failureRandom, DiskEvery); time < Until; time += DrawGap(failureRandom, DiskEvery))
        {
            var length = DrawLength(failureRandom, time, DiskFor);
            plan.Add(failureRandom.Chance(0.5)
                ? new FailingDiskFault(time, length, node)
                : new FullDiskFault(time, length, node, failureRandom.Next(MaxFreeBytesOfFullDisk)));
            time += length;
            if (RestartAfter is { } downtime)
                plan.Add(new RestartFault(time + DrawLength(failureRandom, time, downtime), node) { IsDrawn = true });
        }

        DrawSeries(random.Fork("bits"), BitFlipEvery, TimeSpan.Zero, plan, (stream, at, _) =>
        {
            var position = Math.Round(stream.NextDouble(), digits: 6);
            return new BitFlipFault(at, node, position);
        });
    }

    /// <summary>
    /// The time until the next fault. A null mean stands for never, and gives a gap that reaches
    /// the end of the plan.
    /// </summary>
    private TimeSpan DrawGap(Rng random, TimeSpan? mean) => mean is null ? Until : DrawTime(random, mean.Value);

    /// <summary>Draws faults of one kind as a Poisson process. They may overlap.</summary>
    private void DrawSeries(
        Rng random, TimeSpan? meanGap, TimeSpan meanLength, List<PlannedFault> plan, FaultFactory drawFault)
    {
        for (var time = DrawGap(random, meanGap); time < Until; time += DrawGap(random, meanGap))
        {
            var length = DrawLength(random, time, meanLength);
            var fault = drawFault(random, time, length);
            if (fault is not null) plan.Add(fault);
        }
    }

    private static (NodeId From, NodeId To) DrawLink(Rng random, IReadOnlyList<NodeId> nodes)
    {
        var from = random.Next(nodes.Count);

        // An offset from 1 to Count - 1 picks any node but the sender.
        var to = (from + random.Next(1, nodes.Count)) % nodes.Count;
        return (nodes[from], nodes[to]);
    }

    /// <summary>Draws the length of a fault that must end by <see cref="Until"/>.</summary>
    private TimeSpan DrawLength(Rng random, TimeSpan start, TimeSpan mean)
    {
        var length = DrawTime(random, mean);
        return start + length > Until ? Until - start : length;
    }

    private static TimeSpan DrawTime(Rng random, TimeSpan mean) => new((long)random.NextExponential(mean.Ticks));
}
