using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// The configuration manager (§5): it notices that a machine is gone or has come back, and sees to
/// it that all others agree who is there, and what became of the transactions that were under way.
/// Here it decides them all itself; the paper shares that out.
/// </summary>
/// <param name="first">The configuration that the service begins with.</param>
/// <param name="rules">The precautions.</param>
public sealed class FarmMaster(FarmConfiguration first, FarmRules rules) : Process
{
    internal static readonly TimeSpan LeaseTime = 10.Milliseconds(), Beat = 2.Milliseconds();

    private readonly FarmConfiguration _first = first;
    private readonly Dictionary<NodeId, (Instant Last, long Incarnation)> _heard = [];

    /// <summary>Who is there.</summary>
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
    /// A machine that was expelled comes back with its next life only: this one does not know what
    /// became of its transactions.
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

            // Memory outlasts a crash: when nobody else has a region, its machine is waited for.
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
        await TellAll<ConfigurationAck>(_ => new NewConfiguration(next));

        // A machine that is expelled, and alive, stops by itself until then.
        if (rules.PreciseMembership) await Sleep(LeaseTime);
        var known = (await TellAll<Known>(machine => new Drain(next.Number, next.Filling.Contains(machine))))
            .ToDictionary();

        // Too few are left to know what was done: the next configuration finds out.
        var primaries = next.Regions.Select(
            region => region.FirstOrDefault(replica => known.ContainsKey(replica) && !next.Filling.Contains(replica)))
            .ToList();
        if (primaries.Contains(default)) return;
        var all = known.SelectMany(
            one => one.Value.Transactions.Select(transaction => (Machine: one.Key, Transaction: transaction)))
            .Where(one => one.Transaction.Configuration < next.Number);
        var decisions = all.GroupBy(one => one.Transaction.Transaction)
            .ToDictionary(same => same.Key, same => Decide(next, [.. same]));
        foreach (var open in all.Select(one => one.Transaction).Where(record => record.Changes.Count > 0))
        {
            if (decisions[open.Transaction] is null) Note($"aborts {open.Transaction} for lack of evidence");
        }

        var objects = primaries.SelectMany(primary => known[primary].Objects).ToDictionary();
        var filled = await TellAll<ConfigurationAck>(_ => new Decisions(next, decisions, objects));
        Adopt(next with { Filling = [.. next.Filling.Except(filled.Select(one => one.Machine))] });
    }

    private void Adopt(FarmConfiguration next)
    {
        Configuration = next;
        new Journal<FarmConfiguration>(Disk).Append([next]);
    }

    /// <summary>
    /// The votes of a transaction's regions, and what they come to (§5.3): it is done if one region
    /// is known to have done it, or if the backups of one have it and nobody knows of anything
    /// against it. Then all locks were held, and nothing had changed.
    /// </summary>
    /// <returns>Its changes; null if it is not done.</returns>
    internal static IReadOnlyList<Change>? Decide(
        FarmConfiguration configuration, IReadOnlyList<(NodeId Machine, KnownTransaction Transaction)> known)
    {
        var regions = known.SelectMany(one => one.Transaction.Regions).Distinct();
        var votes = regions.Select(region => Vote(At(configuration.Regions[region]))).ToList();
        var isDone = votes.Contains("commit-primary")
            || (votes.Contains("commit-backup") && !votes.Contains("unknown"));
        return isDone ? [.. known.SelectMany(one => one.Transaction.Changes).Distinct()] : null;

        List<KnownTransaction> At(IReadOnlyList<NodeId> replicas) =>
            [.. known.Where(one => replicas.Contains(one.Machine)).Select(one => one.Transaction)];
    }

    private static string Vote(List<KnownTransaction> replicas) =>
        replicas.Exists(one => one.IsCommitted) ? "commit-primary"
            : replicas.Exists(one => one.IsBackedUp) ? "commit-backup"
            : replicas.Exists(one => one.IsLocked) ? "lock"
            : replicas.Exists(one => one.IsTruncated) ? "truncated"
            : "unknown";

    /// <summary>
    /// Tells all machines of the configuration, until each has answered, or is gone as well.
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
        return [.. replies.Where(one => one.Item2 is not null).Select(one => (one.machine, one.Item2!))];
    }
}
