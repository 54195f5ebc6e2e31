using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>Databases on six storage nodes in three zones, with clients, in virtual time.</summary>
/// <example><code>
/// var db = new AuroraCluster(seed: 7).Put("x", "1").CrashZone("C");
/// db.Put("x", "2").SpaceTime()                                         // as quick as before
/// </code></example>
[TypeFormatterSource]
public sealed class AuroraCluster : StoreCluster<AuroraCluster>
{
    /// <summary>The name of the control plane.</summary>
    public static readonly NodeId ControlPlaneId = "control";

    /// <summary>A replica shows only changes that survive a crash.</summary>
    public static readonly Property DurableReads = new(
        "Durable reads",
        "A replica shows only changes that survive a crash.",
        "A crash takes back what a replica has shown");

    /// <summary>A record number means the same change on every storage node.</summary>
    public static readonly Property OneRecord = new(
        "One log", "A record number means the same change on every storage node.", "Two records have the same number");

    private static readonly Property OneWriter =
        new("No split brain", "A writer's lease ends before the next writer begins.", "Two writers answer clients");

    private static readonly Property CaughtUp = new(
        "Catching up", "Once the faults are over, every machine gets the whole durable log.", "A machine stays behind",
        PropertyKind.Liveness);

    private readonly Dictionary<int, Recovery> _recoveriesByEpoch = [];

    /// <summary>The newest records that replicas have included in their answers to reads.</summary>
    private readonly SortedSet<long> _shownLsns = [];
    private readonly Dictionary<long, (LogRecord Record, NodeId Node)> _copiesByLsn = [];

    /// <summary>The storage processes that the checks have seen, one per boot.</summary>
    private readonly HashSet<StorageNode> _seenStorageNodes = [];
    private readonly bool _hasAllRules;

    /// <summary>A writer has ended the log, and annulled the numbers that follow.</summary>
    private readonly record struct Recovery(NodeId Writer, long End, long LastAnnulled);

    /// <summary>
    /// Boots storage nodes A1, A2, B1, B2, C1 and C2, databases db1, db2… and clients c1, c2…, at
    /// virtual time 0. The first writer is db1.
    /// </summary>
    /// <param name="databases">The number of databases.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="seed">
    /// Decides every random choice. A schedule may also decide the order of events. The default is
    /// 1.
    /// </param>
    /// <param name="options">The timeouts and intervals.</param>
    /// <param name="network">
    /// The network. By default, a message takes about 1 ms and is never lost.
    /// </param>
    public AuroraCluster(
        int databases = 2,
        int clients = 2,
        Schedule? seed = null,
        AuroraRules? rules = null,
        AuroraOptions? options = null,
        NetworkOptions? network = null)
        : base(new Simulation(seed ?? 1UL, network ?? new NetworkOptions()))
    {
        if (databases < 1) throw new ArgumentException("At least one database is needed: somebody has to write.");
        rules ??= AuroraRules.All;
        options ??= new AuroraOptions();
        options.Validate();
        AllowFor(options.FailureTimeout, options.RetryAfter, options.GossipEvery);
        _hasAllRules = rules == AuroraRules.All;
        Databases = [.. Enumerable.Range(1, databases).Select(number => new NodeId($"db{number}"))];
        Run.View = AuroraDiagrams.View;

        AddClients(clients, () => new AuroraClient(ControlPlaneId, Databases[0], options));
        foreach (var node in Databases)
        {
            var otherDatabases = Databases.Where(other => other != node);
            Run.Add(node, () => new AuroraDatabase(ControlPlaneId, Storage, [.. otherDatabases], rules, options));
        }

        foreach (var node in Storage)
        {
            var otherNodes = Storage.Where(other => other != node);
            Run.Add(node, () => new StorageNode([.. otherNodes], rules, options));
        }

        Run.Add(ControlPlaneId, () => new ControlPlane(Databases, options));
        Run.Always(CheckLastStep).Always(CheckSingleWriter);
    }

    /// <summary>The storage nodes, by zone.</summary>
    public static IReadOnlyList<NodeId> Storage { get; } = ["A1", "A2", "B1", "B2", "C1", "C2"];

    /// <summary>The databases.</summary>
    public IReadOnlyList<NodeId> Databases { get; }

    /// <inheritdoc/>
    public override IReadOnlyList<NodeId> Servers => [.. Storage, .. Databases];

    /// <summary>Writes go on without any two storage nodes (§2.1), with any one database.</summary>
    protected override IEnumerable<Tolerance> ListTolerances() =>
        [new(Storage, Count: 2), Tolerance.AllButOne(Databases)];

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        "A write needs a writer that holds the control plane's lease, and 4 of the 6 storage nodes.";

    /// <summary>The database of that name, which must be up.</summary>
    public AuroraDatabase this[NodeId database] => Run.Process<AuroraDatabase>(database);

    /// <summary>Stops both storage nodes of a zone: A, B or C.</summary>
    /// <exception cref="ArgumentException">There is no such zone.</exception>
    public AuroraCluster CrashZone(string zone)
    {
        if (zone is not ("A" or "B" or "C")) throw new ArgumentException($"There is no zone {zone}: name A, B or C.");
        foreach (var node in Storage.Where(node => node.Name.StartsWith(zone, StringComparison.Ordinal))) Crash(node);
        return this;
    }

    /// <summary>One line per node.</summary>
    public override string ToString() =>
        string.Join("\n", Servers.Select(server => Run[server].Process?.ToString() ?? $"{server}, down"));

    /// <summary>All records that were sent to storage, each once, in order.</summary>
    internal IEnumerable<LogRecord> Log => Run.Trace.Records
        .Select(record => record.Message)
        .OfType<WriteRecords>()
        .SelectMany(write => write.Records)
        .DistinctBy(record => record.Lsn)
        .OrderBy(record => record.Lsn);

    /// <summary>Adds an auditor, which moves money and checks the total.</summary>
    /// <param name="keys">The keys that clients write meanwhile.</param>
    /// <param name="isOnDemand">Whether it works only when it is asked to.</param>
    internal AuroraCluster AddAuditor(IReadOnlyList<string> keys, bool isOnDemand = false)
    {
        Run.Add(AuroraAuditor.Id, () => new AuroraAuditor(Databases, keys, isOnDemand));
        return this;
    }

    /// <summary>
    /// In the end a fresh write must succeed, too, and everybody reads again. Then all replicas and
    /// storage nodes must catch up with the writer. That write goes to a key of its own, unless the
    /// run has written with <c>Ask</c>.
    /// </summary>
    /// <inheritdoc/>
    public override AuroraCluster Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;
        if (Run.Requests.All(request => request.Operation.IsRead)) CheckNewKeyIsWritable();
        else Run.Ask(Run.Operations.First(operation => !operation.IsRead));
        base.Quiesce();
        AwaitAnswers(CaughtUp, DescribeLaggard);
        return JudgeRun();
    }

    /// <summary>Adds the servers' side of the story to the explanation of a violation.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played)
    {
        var checkedRun = base.WithFinalChecks(played);
        if (checkedRun.Violation is not { } violation) return checkedRun;

        var explainCause = Explanations.CreateCaptions(Run, trace =>
        {
            var end = checkedRun.FindViolationTime?.Invoke() ?? Run.Now.SinceStart;
            trace.RemoveAll(record => record.Time.SinceStart > end);
            var serverRecords = trace.FindAll(record => Servers.Contains(record.Node));

            // The servers' two latest notes of different kinds.
            var remarks = serverRecords.FindRemarks().Reverse().DistinctBy(remark => remark.Event?.GetType()).Take(2);
            return [.. remarks, .. serverRecords.FindCrashes().TakeLast(1), .. FindEvidence(trace, violation)];
        });
        return checkedRun.WithViolation(
            violation with { Explains = record => explainCause(record) ?? violation.Explains?.Invoke(record) });
    }

    /// <summary>The two records that clash, or the audit and the last record that it saw.</summary>
    private static IEnumerable<TraceRecord> FindEvidence(List<TraceRecord> trace, Violation violation)
    {
        var writes = trace.FindArrivals(message => message is WriteRecords { Records.Count: > 0 });
        if (violation.Property == OneRecord) return writes.Reverse().DistinctBy(write => write.Peer);

        var audit = trace.FindLast(record => record.Message is ReplicaReadReply);
        if (violation.Property != AuroraAuditor.ConsistentReads) return [];
        if (audit.Message is not ReplicaReadReply reply) return [];
        return [audit, .. writes.Where(write => LastLsnOf(write) == reply.At).Take(1)];

        static long LastLsnOf(TraceRecord write) => ((WriteRecords)write.Message!).Records[^1].Lsn;
    }

    private string? DescribeLaggard()
    {
        var writer = Databases.Select(name => this[name]).FirstOrDefault(database => database.IsWriter);
        if (writer is null) return "Nobody writes";

        var (end, tails) = writer.DurablePoint;
        var replicas = Databases.Where(name => this[name].DurablePoint.Lsn < end);
        var nodes = Storage.Where(name => LacksRecords(Run.Process<StorageNode>(name)));
        return replicas.Concat(nodes).Select(name => $"{name} does not reach record {end}").FirstOrDefault();

        bool LacksRecords(StorageNode node) =>
            Enumerable.Range(0, LogRecord.GroupCount).Any(group => node.Copies[group].CompleteLsn < tails[group]);
    }

    private Violation? CheckLastStep() => Run.LastActiveNode?.Process switch
    {
        AuroraAuditor auditor => auditor.Violation ?? CompareWithLog(auditor),
        StorageNode storage => FindConflictingRecord(storage),
        AuroraDatabase database => CheckDurableReads(database),
        _ => null,
    };

    private Violation? CheckDurableReads(AuroraDatabase database)
    {
        var isNewWriter = database.IsWriter && !_recoveriesByEpoch.ContainsKey(database.Epoch);
        if (isNewWriter)
            _recoveriesByEpoch[database.Epoch] = new(database.Self, database.DurablePoint.Lsn, database.BaseLsn);

        // Shown is the LSN of the newest record that this replica's answers have included.
        var hasShownNewRecord = _shownLsns.Add(database.NewestShownLsn);
        return hasShownNewRecord || isNewWriter ? FindAnnulledRead() : null;
    }

    private Violation? CheckSingleWriter()
    {
        if (Run.LastActiveNode?.Process is not AuroraDatabase { IsWriter: true } writer) return null;
        foreach (var name in Databases)
        {
            if (Run[name].Process is not AuroraDatabase { IsWriter: true } other || other == writer) continue;
            var older = other.Epoch < writer.Epoch ? other : writer;
            var newer = older == writer ? other : writer;
            if (older.HasLease)
                return new(OneWriter, $"{older.Self} still answers reads, although {newer.Self} now takes writes.");
        }

        return null;
    }

    /// <summary>
    /// A replica must show each key as the log has it at the read point. This check is skipped
    /// while a rule is off, so that the run goes on until that rule's typical harm shows.
    /// </summary>
    private Violation? CompareWithLog(AuroraAuditor auditor)
    {
        if (!auditor.UncheckedReplies.TryDequeue(out var reply) || !_hasAllRules) return null;
        foreach (var (key, value) in reply.Values)
        {
            var lastRecord = _copiesByLsn.Values.Select(copy => copy.Record)
                .Where(record => record.Lsn <= reply.At && record.Change is SetKey set && set.Key == key)
                .OrderByDescending(record => record.Lsn)
                .FirstOrDefault(record => !IsAnnulled(record.Lsn));
            if (lastRecord?.Change is not SetKey change || change.Value == value) continue;

            var sentence =
                $"A replica shows {key} = “{value}” at record {reply.At}, but the log says “{change.Value}”.";
            return new(AuroraAuditor.ConsistentReads, sentence) { Headline = "A replica shows a wrong value" };
        }

        return null;
    }

    private bool IsAnnulled(long lsn) =>
        _recoveriesByEpoch.Values.Any(recovery => lsn > recovery.End && lsn <= recovery.LastAnnulled);

    private Violation? FindAnnulledRead()
    {
        foreach (var (writer, end, lastAnnulled) in _recoveriesByEpoch.Values)
        {
            var shownLsn = _shownLsns.GetViewBetween(end, lastAnnulled).LastOrDefault();
            if (shownLsn <= end) continue;
            return new(DurableReads, $"A replica has shown record {shownLsn}, but {writer} ends the log at {end}.");
        }

        return null;
    }

    /// <summary>
    /// Notes the records that a node has found on its disk. If it crashed in the step that stored a
    /// record, no check has seen that record yet.
    /// </summary>
    private void AddRecoveredRecords(StorageNode node)
    {
        foreach (var record in node.Copies.SelectMany(copy => copy.Records))
            _copiesByLsn.TryAdd(record.Lsn, (record, node.Self));
    }

    private Violation? FindConflictingRecord(StorageNode node)
    {
        var hasJustBooted = _seenStorageNodes.Add(node);
        if (hasJustBooted) AddRecoveredRecords(node);

        foreach (var record in node.LastAddedRecords)
        {
            if (!_copiesByLsn.TryGetValue(record.Lsn, out var copy) || !IsStoredAt(copy.Node, copy.Record))
            {
                _copiesByLsn[record.Lsn] = (record, node.Self);
            }
            else if (AreDifferent(copy.Record.Change, record.Change))
            {
                return new(
                    OneRecord, $"{node.Self} and {copy.Node} hold different changes as record {record.Lsn}.");
            }
        }

        return null;
    }

    private bool IsStoredAt(NodeId node, LogRecord record) =>
        Run[node].Process is StorageNode storage && storage.Copies[record.Group].Records.Contains(record);

    /// <summary>Compares the texts, too, because records compare lists by reference.</summary>
    private static bool AreDifferent(PageChange first, PageChange second) =>
        first != second && RecordText.Of(first) != RecordText.Of(second);
}
