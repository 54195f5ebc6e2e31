using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// The configuration manager (§5). It notices when a machine fails or comes back. It then makes all
/// machines agree on the members, and on the outcome of each open transaction. Here it decides all
/// outcomes itself, while the paper spreads that work over the machines.
/// </summary>
/// <param name="first">The configuration that the service begins with.</param>
/// <param name="rules">The precautions.</param>
public sealed class FarmMaster(FarmConfiguration first, FarmRules rules) : Process
{
    internal static readonly TimeSpan LeaseTime = 10.Milliseconds(), Beat = 2.Milliseconds();

    private readonly FarmConfiguration _first = first;
    private readonly Dictionary<NodeId, (Instant Last, long Incarnation)> _heard = [];

    /// <summary>The current configuration.</summary>
    public FarmConfiguration Configuration { get; private set; } = first;

    /// <inheritdoc/>
    protected override void Start()
    {
        Configuration = new Journal<FarmConfiguration>(Disk).Read().LastOrDefault(_first);
        foreach (var machine in _first.Machines) _heard[machine] = (Now, Configuration.Lives[machine]);
        Spawn(Watch);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not StillHere here) return;
        _heard[from] = (Now, here.Incarnation);
        if (Configuration.Lives[from] != here.Incarnation) return;
        from.Reply(Configuration.Machines.Contains(from) ? new Lease(Configuration.Number) : new Expelled());
    }

    /// <summary>
    /// An expelled machine may rejoin only after a reboot, because it does not know the outcome of
    /// its transactions.
    /// </summary>
    private bool IsThere(NodeId machine) => Now - _heard[machine].Last < LeaseTime
        && (Configuration.Machines.Contains(machine) || HasBooted(machine));

    private bool HasBooted(NodeId machine) => _heard[machine].Incarnation != Configuration.Lives[machine];

    private async Task Watch()
    {
        // A manager that has booted again may have been in the middle of a recovery.
        var isUnsure = Incarnation > 1;
        while (true)
        {
            await Sleep(Beat / 2);
            List<NodeId> there = [.. _first.Machines.Where(IsThere)];
            List<NodeId> lost = [.. Configuration.Machines.Except(there)];
            List<NodeId> back = [.. there.Where(HasBooted)];
            if (lost.Count + back.Count == 0 && !isUnsure) continue;

            // Memory survives a crash. If no other machine has a region, the manager waits for its
            // machine.
            List<NodeId> filling = [.. there.Where(
                machine => !Configuration.Machines.Contains(machine) || Configuration.Filling.Contains(machine))];
            var full = Configuration.Regions.Select(region => region.Where(there.Contains).Except(filling).ToList())
                .ToList();
            if (full.Exists(region => region.Count == 0)) continue;
            if (lost.Count > 0) Note($"expels {string.Join(" and ", lost)}");
            if (back.Count > 0) Note($"sees that {string.Join(" and ", back)} restarted");
            isUnsure = false;
            await Recover(Configuration with
            {
                Number = Configuration.Number + 1,
                Machines = there,
                Regions = [.. full.Zip(
                    _first.Regions, (region, home) => region.Concat(home.Where(filling.Contains)).ToList())],
                Filling = filling,
                Lives = _heard.ToDictionary(
                    heard => heard.Key,
                    heard => (there.Contains(heard.Key) ? heard.Value.Incarnation : Configuration.Lives[heard.Key])),
            });
        }
    }

    private async Task Recover(FarmConfiguration next)
    {
        Adopt(next);

        // Only a replica with the whole region may be its primary (§5.4).
        Believe(next.Regions.All(region => !next.Filling.Contains(region[0])));
        await TellAll<ConfigurationAck>(_ => new NewConfiguration(next));

        // An expelled machine that is still alive stops when its lease ends.
        if (rules.PreciseMembership) await Sleep(LeaseTime);
        var known = (await TellAll<Known>(machine => new Drain(next.Number, next.Filling.Contains(machine))))
            .ToDictionary();

        // If a region has no complete replica that answered, the next configuration decides.
        var primaries = next.Regions.Select(
            region => region.FirstOrDefault(replica => known.ContainsKey(replica) && !next.Filling.Contains(replica)))
            .ToList();
        if (primaries.Contains(default)) return;
        var all = known.SelectMany(
            reply => reply.Value.Transactions.Select(transaction => (Machine: reply.Key, Transaction: transaction)))
            .Where(report => report.Transaction.Configuration < next.Number);
        var decisions = all.GroupBy(report => report.Transaction.Transaction)
            .ToDictionary(same => same.Key, same => Decide(next, [.. same]));
        foreach (var open in all.Select(report => report.Transaction).Where(record => record.Changes.Count > 0))
        {
            if (decisions[open.Transaction] is null) Note($"aborts {open.Transaction} for lack of evidence");
        }

        var objects = primaries.SelectMany(primary => known[primary].Objects).ToDictionary();
        var filled = await TellAll<ConfigurationAck>(_ => new Decisions(next, decisions, objects));
        Adopt(next with { Filling = [.. next.Filling.Except(filled.Select(ack => ack.Machine))] });
    }

    private void Adopt(FarmConfiguration next)
    {
        Believe(next.Number >= Configuration.Number);
        Configuration = next;
        new Journal<FarmConfiguration>(Disk).Append([next]);
    }

    /// <summary>
    /// Decides a transaction from the votes of its regions (§5.3). It commits if one region has
    /// committed it. It also commits if a backup has it and no region votes “unknown”, because then
    /// it held all its locks and passed validation.
    /// </summary>
    /// <returns>Its changes, or null if it aborts.</returns>
    internal static IReadOnlyList<Change>? Decide(
        FarmConfiguration configuration, IReadOnlyList<(NodeId Machine, KnownTransaction Transaction)> known)
    {
        var regions = known.SelectMany(report => report.Transaction.Regions).Distinct();
        var votes = regions.Select(region => Vote(At(configuration.Regions[region]))).ToList();
        var isDone = votes.Contains("commit-primary")
            || (votes.Contains("commit-backup") && !votes.Contains("unknown"));
        return isDone ? [.. known.SelectMany(report => report.Transaction.Changes).Distinct()] : null;

        List<KnownTransaction> At(IReadOnlyList<NodeId> replicas) =>
            [.. known.Where(report => replicas.Contains(report.Machine)).Select(report => report.Transaction)];
    }

    private static string Vote(List<KnownTransaction> replicas) =>
        replicas.Exists(known => known.IsCommitted) ? "commit-primary"
            : replicas.Exists(known => known.IsBackedUp) ? "commit-backup"
            : replicas.Exists(known => known.IsLocked) ? "lock"
            : replicas.Exists(known => known.IsTruncated) ? "truncated"
            : "unknown";

    /// <summary>
    /// Sends a message to every machine of the configuration, and retries until each has answered
    /// or failed.
    /// </summary>
    private async Task<IReadOnlyList<(NodeId Machine, T Reply)>> TellAll<T>(Func<NodeId, Message> message)
        where T : Message
    {
        var replies = await Task.WhenAll(Configuration.Machines.Select(async machine =>
        {
            var (tries, told) = (new Tries(), message(machine));
            while (Now - _heard[machine].Last < LeaseTime)
            {
                if (await Call<T>(machine, told, 1.Milliseconds(), tries) is { } reply) return (machine, reply);
            }

            return (machine, (T?)null);
        }));
        return [.. replies.Where(answer => answer.Item2 is not null).Select(answer => (answer.machine, answer.Item2!))];
    }
}
