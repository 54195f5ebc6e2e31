using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// The configuration manager (§5). It notices when a machine fails or comes back. It then makes all
/// machines agree on the members, and on the outcome of each open transaction. Here it decides all
/// outcomes itself, while the paper spreads that work over the machines.
/// </summary>
/// <param name="initialConfiguration">The configuration that the service begins with.</param>
public sealed class FarmMaster(FarmConfiguration initialConfiguration, FarmRules rules) : Process
{
    internal static readonly TimeSpan LeaseTime = 10.Milliseconds();
    internal static readonly TimeSpan HeartbeatInterval = 2.Milliseconds();

    /// <summary>
    /// A lease may have been renewed just before its machine was expelled. Each clock may drift by
    /// 10 %, so the manager allows a quarter more for it to end.
    /// </summary>
    private static readonly TimeSpan LongestLease = 1.25 * LeaseTime;

    private readonly FarmConfiguration _initialConfiguration = initialConfiguration;

    /// <summary>
    /// When each machine last granted the manager a lease, and its boot count then.
    /// </summary>
    private readonly Dictionary<NodeId, (Instant At, long Incarnation)> _lastHeartbeats = [];

    /// <summary>The decisions that some member may not have heard yet.</summary>
    private sealed record Unannounced(Dictionary<string, IReadOnlyList<Change>?> Transactions);

    /// <summary>The most that a region's replicas know of a transaction (§5.3).</summary>
    private enum RegionVote
    {
        CommitPrimary,
        CommitBackup,
        Lock,
        Truncated,
        Unknown,
    }

    /// <summary>The current configuration.</summary>
    public FarmConfiguration Configuration { get; private set; } = initialConfiguration;

    /// <inheritdoc/>
    protected override void Start()
    {
        Configuration = new Journal<FarmConfiguration>(Disk).Read().LastOrDefault(_initialConfiguration);

        // The first handshake begins only after a heartbeat's interval.
        foreach (var machine in _initialConfiguration.Machines)
            _lastHeartbeats[machine] = (Now + HeartbeatInterval, Configuration.Incarnations[machine]);
        Spawn(WatchMachines);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is RenewLease request) from.Reply(AnswerLeaseRequest(from, request.Incarnation));
        if (message is LeaseGrant grant) _lastHeartbeats[from] = (Now, grant.Incarnation);
    }

    /// <summary>
    /// A rebooted machine gets no lease until a new configuration has taken it in.
    /// </summary>
    private Message AnswerLeaseRequest(NodeId machine, long incarnation)
    {
        if (Configuration.Incarnations[machine] != incarnation) return new Lease(Configuration: null);
        return Configuration.Machines.Contains(machine) ? new Lease(Configuration.Number) : new Expelled();
    }

    /// <summary>
    /// An expelled machine may rejoin only after a reboot, because it does not know the outcome of
    /// its transactions.
    /// </summary>
    private bool IsAlive(NodeId machine) =>
        HasRecentHeartbeat(machine) && (Configuration.Machines.Contains(machine) || HasRebooted(machine));

    private bool HasRecentHeartbeat(NodeId machine) => Now - _lastHeartbeats[machine].At < LeaseTime;

    private bool IsJoining(NodeId machine) =>
        !Configuration.Machines.Contains(machine) || Configuration.Joining.Contains(machine);

    private bool HasRebooted(NodeId machine) =>
        _lastHeartbeats[machine].Incarnation != Configuration.Incarnations[machine];

    private async Task WatchMachines()
    {
        // A manager that has booted again may have been in the middle of a recovery.
        var needsRecovery = Incarnation > 1;
        while (true)
        {
            await Sleep(HeartbeatInterval / 2);
            List<NodeId> liveMachines = [.. _initialConfiguration.Machines.Where(IsAlive)];
            List<NodeId> lostMachines = [.. Configuration.Machines.Except(liveMachines)];
            List<NodeId> rebootedMachines = [.. liveMachines.Where(HasRebooted)];
            if (lostMachines.Count + rebootedMachines.Count == 0 && !needsRecovery) continue;

            // If a region has no survivor, the manager waits until one of its replicas boots again.
            // That replica will still have the data, because memory survives a crash.
            List<NodeId> joiningMachines = [.. liveMachines.Where(IsJoining)];
            var survivorsByRegion = Configuration.Regions
                .Select(replicas => replicas.Where(liveMachines.Contains).Except(joiningMachines).ToList())
                .ToList();
            if (survivorsByRegion.Exists(survivors => survivors.Count == 0)) continue;

            if (lostMachines.Count > 0) Note(new MachinesExpelled(lostMachines));
            if (rebootedMachines.Count > 0) Note(new RestartsNoticed(rebootedMachines));
            var hasRecovered = await Recover(CreateNextConfiguration(liveMachines, joiningMachines, survivorsByRegion));
            needsRecovery = !hasRecovered;
        }
    }

    /// <summary>A joining machine returns to its original region, behind the survivors.</summary>
    private FarmConfiguration CreateNextConfiguration(
        List<NodeId> liveMachines, List<NodeId> joiningMachines, List<List<NodeId>> survivorsByRegion)
    {
        return Configuration with
        {
            Number = Configuration.Number + 1,
            Machines = liveMachines,
            Regions = [.. survivorsByRegion.Select(AddJoiningMachines)],
            Joining = joiningMachines,
            Incarnations = _lastHeartbeats.Keys.ToDictionary(machine => machine, IncarnationOf),
        };

        List<NodeId> AddJoiningMachines(List<NodeId> survivors, int region) =>
            [.. survivors, .. _initialConfiguration.Regions[region].Where(joiningMachines.Contains)];

        long IncarnationOf(NodeId machine) => liveMachines.Contains(machine)
            ? _lastHeartbeats[machine].Incarnation
            : Configuration.Incarnations[machine];
    }

    /// <summary>
    /// Runs a recovery (§5.2, §5.3). The manager announces the new configuration, waits for the old
    /// leases to end, collects the members' logs, and decides each open transaction. It needs every
    /// member at every step, so it ends when one falls silent.
    /// </summary>
    /// <returns>False if it has ended early, so that another recovery must follow.</returns>
    private async Task<bool> Recover(FarmConfiguration next)
    {
        AdoptConfiguration(next);

        // Only a replica with the whole region may be its primary (§5.4).
        Assert(next.Regions.All(region => !next.Joining.Contains(region[0])));
        if (await CallAllMembers(_ => new NewConfiguration(next)) is null) return false;

        // An expelled machine that is still alive stops when its lease ends.
        if (rules.PreciseMembership) await Sleep(LongestLease);
        var repliesByMachine = await CallAllMembers(machine => new Drain(next.Number, next.Joining.Contains(machine)));
        if (repliesByMachine is null) return false;

        // A machine that obeys a decision discards its evidence. So the decisions go to disk first,
        // and the next recovery repeats them if this one does not reach everybody.
        var journal = new Journal<Unannounced>(Disk, "decisions");
        var decisions = journal.Read().LastOrDefault()?.Transactions ?? [];
        foreach (var reports in GroupReportsByTransaction(repliesByMachine, next))
        {
            var name = reports.Key;
            if (decisions.ContainsKey(name)) continue;
            decisions[name] = DecideTransaction(next, [.. reports]);
            if (decisions[name] is null && reports.Any(report => report.Record.Changes.Count > 0))
                Note($"aborts {name} for lack of evidence");
        }

        journal.Append([new Unannounced(decisions)]);
        var objects = next.Regions.SelectMany(region => repliesByMachine[region[0]].Objects).ToDictionary();
        if (await CallAllMembers(_ => new Decisions(next, decisions, objects)) is null) return false;

        journal.Append([new Unannounced([])]);
        AdoptConfiguration(next with { Joining = [] });
        return true;
    }

    /// <summary>Collects the machines' records of transactions from older configurations.</summary>
    private static IEnumerable<IGrouping<string, (NodeId Machine, KnownTransaction Record)>> GroupReportsByTransaction(
        Dictionary<NodeId, Known> repliesByMachine, FarmConfiguration next) =>
        from reply in repliesByMachine
        from record in reply.Value.Transactions
        where record.Configuration < next.Number
        group (reply.Key, record) by record.Transaction;

    private void AdoptConfiguration(FarmConfiguration next)
    {
        Assert(next.Number >= Configuration.Number);
        Configuration = next;
        new Journal<FarmConfiguration>(Disk).Append([next]);
    }

    /// <summary>
    /// Decides a transaction from the votes of its regions (§5.3). It commits if one region has
    /// committed it. It also commits if a backup has it and no region votes “unknown”, because then
    /// it held all its locks and passed validation.
    /// </summary>
    /// <returns>Its changes, or null if it aborts.</returns>
    internal static IReadOnlyList<Change>? DecideTransaction(
        FarmConfiguration configuration, IReadOnlyList<(NodeId Machine, KnownTransaction Transaction)> reports)
    {
        var regions = reports.SelectMany(report => report.Transaction.Regions).Distinct();
        var votes = regions.Select(region => ComputeVote(RecordsAt(configuration.Regions[region]))).ToList();
        var isCommitted = votes.Contains(RegionVote.CommitPrimary)
            || (votes.Contains(RegionVote.CommitBackup) && !votes.Contains(RegionVote.Unknown));
        return isCommitted ? [.. reports.SelectMany(report => report.Transaction.Changes).Distinct()] : null;

        List<KnownTransaction> RecordsAt(IReadOnlyList<NodeId> replicas) =>
            [.. reports.Where(report => replicas.Contains(report.Machine)).Select(report => report.Transaction)];
    }

    private static RegionVote ComputeVote(List<KnownTransaction> records)
    {
        if (records.Exists(record => record.IsCommitted)) return RegionVote.CommitPrimary;
        if (records.Exists(record => record.IsBackedUp)) return RegionVote.CommitBackup;
        if (records.Exists(record => record.IsLocked)) return RegionVote.Lock;
        if (records.Exists(record => record.IsTruncated)) return RegionVote.Truncated;
        return RegionVote.Unknown;
    }

    /// <summary>
    /// Sends a message to every machine of the configuration, and retries until each has answered
    /// or fallen silent.
    /// </summary>
    /// <returns>The replies, or null if one is missing.</returns>
    private async Task<Dictionary<NodeId, T>?> CallAllMembers<T>(Func<NodeId, IRequest<T>> createRequest)
        where T : Message
    {
        var replies = await Task.WhenAll(Configuration.Machines.Select(async machine =>
        {
            var attempts = new AttemptGroup();
            var request = createRequest(machine);
            while (HasRecentHeartbeat(machine))
            {
                if (await Call(machine, request, 1.Milliseconds(), attempts) is { } reply) return reply;
            }

            return null;
        }));
        return replies.Contains(null) ? null : Configuration.Machines.Zip(replies.OfType<T>()).ToDictionary();
    }
}
