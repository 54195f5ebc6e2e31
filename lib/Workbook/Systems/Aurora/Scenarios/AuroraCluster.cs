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
    public static readonly NodeId Control = "control";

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

    /// <summary>The record numbers that each writer's recovery has annulled.</summary>
    private readonly Dictionary<int, (NodeId Writer, long End, long First)> _recoveries = [];
    private readonly SortedSet<long> _shown = [];
    private readonly Dictionary<long, (LogRecord Record, NodeId Node)> _records = [];
    private readonly bool _hasAllRules;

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
        (rules, options) = (rules ?? AuroraRules.All, options ?? new AuroraOptions());
        options.Check();
        _hasAllRules = rules == AuroraRules.All;
        Databases = [.. Enumerable.Range(1, databases).Select(number => new NodeId($"db{number}"))];
        Run.View = AuroraDiagrams.View;
        AddClients(clients, () => new AuroraClient(Control, Databases[0], options));
        foreach (var node in Databases)
            Run.Add(node, () => new AuroraDatabase(
                Control, Storage, [.. Databases.Where(other => other != node)], rules, options));
        foreach (var node in Storage)
            Run.Add(node, () => new StorageNode([.. Storage.Where(other => other != node)], rules, options));
        Run.Add(Control, () => new ControlPlane(Databases, options));
        Run.Always(Look).Always(TwoWriters);
    }

    /// <summary>The storage nodes, by zone.</summary>
    public static IReadOnlyList<NodeId> Storage { get; } = ["A1", "A2", "B1", "B2", "C1", "C2"];

    /// <summary>The databases.</summary>
    public IReadOnlyList<NodeId> Databases { get; }

    /// <inheritdoc/>
    public override IReadOnlyList<NodeId> Servers => [.. Storage, .. Databases];

    /// <summary>The database of that name, which must be up.</summary>
    public AuroraDatabase this[NodeId database] => Run.Process<AuroraDatabase>(database);

    /// <summary>Stops both storage nodes of a zone: A, B or C.</summary>
    public AuroraCluster CrashZone(string zone)
    {
        foreach (var node in Storage.Where(node => node.Name.StartsWith(zone, StringComparison.Ordinal))) Crash(node);
        return this;
    }

    /// <summary>One line per node.</summary>
    public override string ToString() =>
        string.Join("\n", Servers.Select(server => Run[server].Process is { } up ? $"{up}" : $"{server}, down"));

    /// <summary>All records that were sent to storage, each once, in order.</summary>
    internal IEnumerable<LogRecord> Log =>
        Run.Trace.Records.Select(record => record.Message).OfType<WriteRecords>().SelectMany(write => write.Records)
            .DistinctBy(record => record.Lsn).OrderBy(record => record.Lsn);

    /// <summary>Adds an auditor, which moves money and checks the total.</summary>
    /// <param name="keys">The keys that clients write meanwhile.</param>
    /// <param name="waitsForOrders">Whether it works only when it is asked to.</param>
    internal AuroraCluster Audit(IReadOnlyList<string> keys, bool waitsForOrders = false)
    {
        Run.Add(AuroraAuditor.Id, () => new AuroraAuditor(Databases, keys, waitsForOrders));
        return this;
    }

    /// <summary>
    /// In the end a fresh write must succeed, too, and everybody reads again. Then all replicas and
    /// storage nodes must catch up with the writer.
    /// </summary>
    public override AuroraCluster Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;
        Run.Ask(Run.Operations.First(operation => !operation.IsRead));
        base.Quiesce();
        Run.Eventually(CaughtUp, Behind, LivenessTimeout).RunToDeadlines();
        return this;
    }

    /// <summary>Adds the servers' side of the story to the explanation of a violation.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played)
    {
        var judged = base.WithFinalChecks(played);
        if (judged.Broken is not { } broken) return judged;
        var causes = Explanations.Captions(Run, trace =>
        {
            var end = judged.SeenBy?.Invoke() ?? Run.Now.SinceStart;
            trace.RemoveAll(record => record.Time.SinceStart > end);
            var own = trace.FindAll(record => Servers.Contains(record.Node));
            var remarks = own.Remarks().Reverse().DistinctBy(remark => remark.Event?.GetType()).Take(2);
            return [.. remarks, .. own.Crashes().TakeLast(1), .. Proof(trace, broken)];
        });
        return judged.WithViolation(
            broken with { Explains = record => causes(record) ?? broken.Explains?.Invoke(record) });
    }

    /// <summary>The two records that clash, or the audit and the last record that it saw.</summary>
    private static IEnumerable<TraceRecord> Proof(List<TraceRecord> trace, Violation broken)
    {
        var writes = trace.Arrivals(message => message is WriteRecords { Records.Count: > 0 });
        if (broken.Property == OneRecord) return writes.Reverse().DistinctBy(write => write.Peer);
        var audit = trace.FindLast(record => record.Message is ReplicaReadReply);
        return broken.Property == AuroraAuditor.Money && audit.Message is ReplicaReadReply seen
            ? [audit, .. writes.Where(write => ((WriteRecords)write.Message!).Records[^1].Lsn == seen.At).Take(1)]
            : [];
    }

    private string? Behind()
    {
        if (Databases.Select(name => this[name]).FirstOrDefault(database => database.IsWriter) is not { } writer)
            return "Nobody writes";
        var (end, tails) = writer.Point;
        var replicas = Databases.Where(name => this[name].Point.Lsn < end);
        var nodes = Storage.Where(name =>
            Run.Process<StorageNode>(name).Copies.Where((copy, group) => copy.Complete < tails[group]).Any());
        return replicas.Concat(nodes).Select(name => $"{name} does not reach record {end}").FirstOrDefault();
    }

    private Violation? Look()
    {
        if (Run.LastRan is { Process: AuroraAuditor auditor }) return auditor.Wrong ?? CompareWithLog(auditor);
        if (Run.LastRan is { Process: StorageNode storage }) return SameNumber(storage);
        if (Run.LastRan is not { Process: AuroraDatabase database }) return null;
        var hasRecovered = database.IsWriter
            && _recoveries.TryAdd(database.Epoch, (database.Self, database.Point.Lsn, database.First));
        return _shown.Add(database.Shown) || hasRecovered ? ShownAndAnnulled() : null;
    }

    private Violation? TwoWriters()
    {
        if (Run.LastRan?.Process is not AuroraDatabase { IsWriter: true } writer) return null;
        foreach (var name in Databases)
        {
            if (Run[name].Process is not AuroraDatabase { IsWriter: true } other || other == writer) continue;
            var (old, next) = other.Epoch < writer.Epoch ? (other, writer) : (writer, other);
            if (old.HasLease)
                return new(OneWriter, $"{old.Self} still answers reads, although {next.Self} now takes writes.");
        }

        return null;
    }

    /// <summary>
    /// A replica must show each key as the log has it at the read point. A rule that is off is left
    /// to show its own harm.
    /// </summary>
    private Violation? CompareWithLog(AuroraAuditor auditor)
    {
        if (!auditor.Unchecked.TryDequeue(out var seen) || !_hasAllRules) return null;
        foreach (var (key, value) in seen.Values)
        {
            var last = _records.Values.Select(known => known.Record)
                .Where(record => record.Lsn <= seen.At && record.Change is SetKey set && set.Key == key)
                .OrderByDescending(record => record.Lsn)
                .FirstOrDefault(record => !IsAnnulled(record.Lsn));
            if (last?.Change is not SetKey logged || logged.Value == value) continue;
            var sentence = $"A replica shows {key} = “{value}” at record {seen.At}, but the log says “{logged.Value}”.";
            return new(AuroraAuditor.Money, sentence) { Headline = "A replica shows a wrong value" };
        }

        return null;
    }

    private bool IsAnnulled(long lsn) =>
        _recoveries.Values.Any(recovery => lsn > recovery.End && lsn <= recovery.First);

    private Violation? ShownAndAnnulled() => (
        from recovery in _recoveries.Values
        from shown in _shown.GetViewBetween(recovery.End, recovery.First).Reverse()
        where shown > recovery.End
        select new Violation(
            DurableReads, $"A replica has shown record {shown}, but {recovery.Writer} ends the log at {recovery.End}."))
        .FirstOrDefault();

    private Violation? SameNumber(StorageNode node)
    {
        foreach (var record in node.News)
        {
            if (!_records.TryGetValue(record.Lsn, out var known) || Run[known.Node].Process is not StorageNode other
                || !other.Copies[known.Record.Group].Records.Contains(known.Record))
            {
                _records[record.Lsn] = (record, node.Self);
            }
            else if (known.Record.Change != record.Change
                && RecordText.Of(known.Record.Change) != RecordText.Of(record.Change))
            {
                return new(
                    OneRecord, $"{node.Self} and {known.Node} hold different changes as record {record.Lsn}.");
            }
        }

        return null;
    }
}
