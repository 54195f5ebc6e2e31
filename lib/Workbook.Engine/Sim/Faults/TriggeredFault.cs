namespace Workbook.Sim;

/// <summary>The harm that a <see cref="TriggeredFault"/> does.</summary>
internal enum HarmKind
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
/// <param name="Harm">The harm.</param>
/// <param name="Salt">Hashed with each kind of action, to pick the kinds that set it off.</param>
/// <param name="Chance">The chance that a common kind is picked. Rare kinds get more.</param>
/// <param name="Seed">Decides the details of the harm.</param>
/// <param name="Swarm">The system's time scales, and the faults that it allows for.</param>
internal sealed record TriggeredFault(
    TimeSpan At, TimeSpan Length, HarmKind Harm, ulong Salt, double Chance, ulong Seed, Swarm Swarm)
    : PlannedFault(At)
{
    /// <summary>The longest time that it waits.</summary>
    public TimeSpan MaxWait => 3 * Swarm.Timeout;

    /// <summary>
    /// An upper bound. The two timeouts cover the parts of a harm that outlast its length, such as
    /// the cut that follows held messages.
    /// </summary>
    public override TimeSpan Ends => At + MaxWait + Length + 2 * Swarm.Timeout;

    /// <summary>The action and the faults that followed it, once it has happened.</summary>
    private string? Outcome { get; init; }

    public override string ToString() => Outcome ?? FormatLine($"a trigger waits ({Harm})");

    /// <summary>Does the harm if it fits this action. Null stands for a flush.</summary>
    public bool TryFire(Node actor, Delivery? delivery)
    {
        var run = actor.Simulation;
        var now = actor.Simulation.Now.SinceStart;
        var faults = new HarmPlan(this, actor, delivery).Draw();
        if (faults.Count == 0) return false;

        var action = delivery is null
            ? "flush its disk"
            : $"send {delivery.Message.GetType().Name} to {delivery.To.Id}";
        var firedTrigger = this with { At = now };
        var cause = firedTrigger.FormatLine($"{actor.Id} is about to {action}");
        var effects = faults.OrderBy(fault => fault.At).ToList();
        var listedTrigger = this;
        UpdateOutcome();

        foreach (var fault in faults)
        {
            // A request must not run inside the actor's handler.
            if (fault.At == now && fault is not PlannedOperation) ApplyEffect(fault);
            else run.At(fault.At, () => ApplyEffect(fault));
        }

        return true;

        void ApplyEffect(PlannedFault effect)
        {
            if (effect.IsSkippedIn(run))
            {
                effects[effects.IndexOf(effect)] = new SkippedFault(effect);
                UpdateOutcome();
            }

            effect.Apply(run);
        }

        void UpdateOutcome()
        {
            var updatedTrigger = this with { Outcome = $"{cause}: {string.Join(", ", effects)}" };
            run.ReplaceFault(listedTrigger, updatedTrigger);
            listedTrigger = updatedTrigger;
        }
    }

    internal override void Apply(Simulation run)
    {
        run.Triggers ??= new(run);
        run.Triggers.Add(this);
    }
}
