namespace Workbook.Sim;

/// <summary>The harm that a <see cref="TriggeredFault"/> does.</summary>
internal enum Strike
{
    /// <summary>A machine crashes, in the middle of its handler or soon after it.</summary>
    Crash,

    /// <summary>A machine with a disk crashes, and is back before the others notice.</summary>
    Reboot,

    /// <summary>A machine gets old messages again, such as votes of an earlier term.</summary>
    Repeat,

    /// <summary>A machine is cut off, maybe in the middle of a broadcast.</summary>
    Cut,

    /// <summary>A machine stands still, and clients ask as it wakes up.</summary>
    Pause,

    /// <summary>Messages of one type are late, and all others overtake them.</summary>
    Delay,

    /// <summary>
    /// The messages to a machine are held, and then it is cut off. The old messages reach it before
    /// any news does, and clients ask at once. This is the standard attack on a lease.
    /// </summary>
    Hold,
}

/// <summary>
/// A fault that waits for a machine's action, and then hits that machine or the receiver of its
/// message. So it finds the leader, and the moment when work is half done.
/// </summary>
/// <param name="At">The time at which it begins to wait.</param>
/// <param name="Length">The duration of the harm.</param>
/// <param name="Strike">The harm.</param>
/// <param name="Choice">Picks the kinds of actions that set it off.</param>
/// <param name="Chance">The chance that a common kind is picked. A rare one has more.</param>
/// <param name="Seed">Decides the details of the harm.</param>
/// <param name="Swarm">The system's time scales, and the faults that it allows for.</param>
internal sealed record TriggeredFault(
    TimeSpan At, TimeSpan Length, Strike Strike, ulong Choice, double Chance, ulong Seed, Swarm Swarm)
    : PlannedFault(At)
{
    /// <summary>The longest time that it waits.</summary>
    public TimeSpan Wait => 3 * Swarm.Timeout;

    public override TimeSpan Ends => At + Wait + Length + 2 * Swarm.Timeout;

    /// <summary>The action and the faults that followed it, once it has happened.</summary>
    private string? Outcome { get; init; }

    public override string ToString() => Outcome ?? Line($"a trigger waits ({Strike})");

    /// <summary>Does the harm if it fits this action. Null stands for a flush.</summary>
    public bool TryFire(Node actor, Delivery? sending)
    {
        var (run, now) = (actor.Simulation, actor.Simulation.Now.SinceStart);
        var faults = Draw(actor, sending, now, new Rng(Seed));
        if (faults.Count == 0) return false;
        var action = sending is null ? "flush its disk" : $"send {sending.Message.GetType().Name} to {sending.To.Id}";
        var cause = (this with { At = now }).Line($"{actor.Id} is about to {action}");
        run.Replace(this, this with { Outcome = $"{cause}: {string.Join(", ", faults.OrderBy(fault => fault.At))}" });
        foreach (var fault in faults)
        {
            // A request must not run inside the actor's handler.
            if (fault.At == now && fault is not PlannedOperation) fault.Apply(run);
            else run.At(fault.At, () => fault.Apply(run));
        }

        return true;
    }

    internal override void Apply(Simulation run) => (run.Triggers ??= new(run)).Add(this);

    private List<PlannedFault> Draw(Node actor, Delivery? sending, TimeSpan now, Rng random)
    {
        var (run, receiver) = (actor.Simulation, sending?.To ?? actor);
        var (victim, peer) = random.Chance(Strike == Strike.Hold ? 0.4 : 0.7) ? (actor, receiver) : (receiver, actor);
        var soon = now + random.Pick([TimeSpan.Zero, TimeSpan.FromTicks(1), random.Next(TimeSpan.Zero, Swarm.Request)]);
        var mayWait = !Swarm.Synchronous.Contains(victim.Id);
        return Strike switch
        {
            Strike.Crash => Crash(Length),
            Strike.Reboot when victim.Disk.Used > 0 => Crash(Swarm.Request / 50),
            _ when receiver == actor => [],
            Strike.Repeat when mayWait && !run.Network.Options.InOrder => Repeat(),
            Strike.Cut => [.. CutOff(Others(), soon, Length), .. Requests(soon + Swarm.Request / 2)],
            Strike.Pause when mayWait =>
                [new PauseFault(soon, Length, victim.Id), .. Requests(soon + Length - Swarm.Request / 4)],
            Strike.Delay => Delay(),
            Strike.Hold when mayWait => Hold(),
            _ => [],
        };

        List<PlannedFault> Crash(TimeSpan down)
        {
            // A power failure hits all machines of a kind. Only those with disks can survive it.
            var isPowerFailure = random.Chance(0.2) && victim.Disk.Used > 0;
            CrashLoss? loss = random.Chance(0.7) ? CrashLoss.All : null;
            return [.. (isPowerFailure ? Like(victim) : [victim.Id])
                .Where(node => run[node].IsUp && Swarm.Crashing?.Contains(node) != false)
                .SelectMany(node => (PlannedFault[])
                    [new CrashFault(soon, node) { Loss = loss }, new RestartFault(soon + down, node)])];
        }

        List<PlannedFault> Repeat()
        {
            Delivery[] old = [.. run.Triggers!.Received(victim, now - 10 * Swarm.Timeout)
                .Where(_ => random.Chance(0.7))
                .Select(alike => random.Chance(0.5) ? alike[^1] : random.Pick(alike))];
            return old is [] ? [] : [new OldMessagesFault(soon, old), .. Requests(soon)];
        }

        List<PlannedFault> Delay()
        {
            NodeId[] to = [.. (random.Chance(0.3) ? Like(receiver) : [receiver.Id]).Except(Swarm.Synchronous)];
            var during = random.Pick([Swarm.Request / 4, Swarm.Timeout, Length]);
            return to is [] ? [] : [new LateMessagesFault(now, during, sending!.Message.GetType(), to, Length)];
        }

        List<PlannedFault> Hold()
        {
            var others = Others();
            var during = random.Chance(0.6) ? Swarm.Request : random.Next(Swarm.Request, Swarm.Timeout);
            return
            [
                .. others.Select(other => new SlowLinkFault(now, during, other, victim.Id, Length)),
                .. CutOff(others, now + during, Length + Swarm.Timeout / 2),
                .. Requests(now + Length * 0.8),
                .. Requests(now + Length + during),
            ];
        }

        // The victim loses its peer and all machines like it, or nearly everybody.
        List<NodeId> Others()
        {
            var share = random.Pick([0, 0.6, 1]);
            var all = run.Nodes.Select(node => node.Id).Where(_ => random.Chance(share));
            return [.. all.Union(share == 0 || random.Chance(0.5) ? Like(peer) : [peer.Id]).Except([victim.Id])];
        }

        IEnumerable<PlannedFault> CutOff(List<NodeId> others, TimeSpan at, TimeSpan length) => random.Chance(0.5)
            ? [new PartitionFault(at, length, others)]
            : others.SelectMany(other => (PlannedFault[])
                [new OneWayCutFault(at, length, victim.Id, other), new OneWayCutFault(at, length, other, victim.Id)]);

        IEnumerable<PlannedFault> Requests(TimeSpan at) => Enumerable.Range(0, run.Operations.Count > 0 ? 3 : 0)
            .Select(_ => random.Pick(run.Operations))
            .Select(operation => new PlannedOperation(at, operation.Client, operation.Name));

        IEnumerable<NodeId> Like(Node model) =>
            run.Nodes.Where(node => node.Program == model.Program).Select(node => node.Id);
    }
}
