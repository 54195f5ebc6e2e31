using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Checks GFS's property from outside (lecture 3). If a record append was acknowledged, a client
/// that opens the file later and reads all of it finds the record. It also checks that programs
/// count each record once, and that a snapshot gets no later record. The model checks the rest.
/// </summary>
internal sealed class GfsProperties(Simulation run, GfsRules rules, GfsModel model)
{
    public static readonly Property AtLeastOnce = new(
        "Record append",
        "A client that opens a file and reads all of it finds every record that was acknowledged before.",
        "A record is lost");

    public static readonly Property CountedOnce = new(
        "Exactly once", "A program counts a record once, however often it was sent.", "A record is counted twice");

    public static readonly Property Consistent = new(
        "Consistency", "After successful writes, all replicas hold the same bytes.", "The replicas differ");

    public static readonly Property FrozenSnapshot = new(
        "Snapshot", "A snapshot has no record that was appended after it was taken.", "A snapshot changes");

    public static readonly Property DefinedRegion = new(
        "Defined region", "A client reads what a successful write has put there alone.", "A write is lost");

    public static readonly Property Durable = new(
        "Durability", "Every chunk of a file is on at least one server.", "A chunk is lost");

    public static readonly Property OnePrimary = new(
        "One primary", "At most one server has the lease on a chunk.", "A chunk has two primaries");

    public static readonly Property ReReplication = new(
        "Re-replication", "Once the faults are over, every chunk has all its replicas.", "A replica stays missing",
        PropertyKind.Liveness);

    public static readonly Property GarbageCollection = new(
        "Garbage collection",
        "Once the faults are over, every replica is current and belongs to a file.",
        "Garbage stays on a disk",
        PropertyKind.Cost);

    private readonly Dictionary<string, List<GfsRecord>> _acknowledgedByFile = [];
    private readonly List<string> _filesBeingDeleted = [];

    /// <summary>The files whose records a write at an offset may have damaged.</summary>
    private readonly HashSet<string> _overwrittenFiles = [];

    /// <summary>The file of each mutation and order so far.</summary>
    private readonly List<string> _changedFiles = [];
    private readonly Dictionary<string, Instant> _appendTimeById = [];
    private readonly Dictionary<string, Instant> _snapshotTimeByFile = [];

    /// <summary>The first violation, or null.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>
    /// The acknowledged records of a file. Deleting the file discards this list. So an operation
    /// keeps the list from its start, and compares references at its end to notice a deletion. A
    /// file that is being deleted or was overwritten gets a new, empty list each time.
    /// </summary>
    public List<GfsRecord> AcknowledgedRecordsOf(string file)
    {
        if (_filesBeingDeleted.Contains(file) || _overwrittenFiles.Contains(file)) return [];
        if (!_acknowledgedByFile.ContainsKey(file)) _acknowledgedByFile[file] = [];
        return _acknowledgedByFile[file];
    }

    /// <summary>Begins to watch the clients' calls.</summary>
    public void Watch() => run
        .Observe<RecordAppendCall>((_, call) => call.OnReturn += BeginAppend(call.File, call.Record))
        .Observe<MutationCall>((_, call) => call.OnReturn += BeginMutation(call.File, call.Offset, call.Bytes))
        .Observe<FirstReadCall>((_, call) => call.OnReturn += model.BeginRead(call.File, call.Offset, call.Length))
        .Observe<ScanCall>((reader, call) => WatchScan(reader.Self, call))
        .Observe<OrderCall>((_, call) => call.OnReturn += BeginOrder(call.Order));

    private Action<Message> BeginAppend(string file, GfsRecord record)
    {
        _appendTimeById[record.Id] = run.Now;
        var acknowledged = AcknowledgedRecordsOf(file);
        return reply =>
        {
            if (reply is Written) acknowledged.Add(record);
        };
    }

    private void WatchScan(NodeId reader, ScanCall scan)
    {
        var acknowledged = AcknowledgedRecordsOf(scan.File);
        var acknowledgedCount = acknowledged.Count;
        scan.OnReturn += result =>
        {
            var records = result.Why is { Error: GfsError.NoSuchFile } ? [] : result.Records;
            if (records is not null) CheckRecords(reader, scan.File, acknowledged, acknowledgedCount, records);
        };
    }

    private Action<Message> BeginMutation(string file, long? offset, byte[] bytes)
    {
        _changedFiles.Add(file);
        if (offset is not null) _overwrittenFiles.Add(file);
        return model.BeginMutation(file, offset, bytes);
    }

    private Action<Message> BeginOrder(FileOrder order)
    {
        var changedFile = (order as Snapshot)?.To ?? order.File;
        _changedFiles.Add(changedFile);

        var onOutcome = model.BeginOrder(order);
        if (order is Delete) onOutcome += BeginDelete(order.File);
        if (order is Snapshot snapshot) onOutcome += BeginSnapshot(snapshot.From, snapshot.To);
        return onOutcome;
    }

    /// <summary>The file may vanish at any time, until the client has a final answer.</summary>
    private Action<Message> BeginDelete(string file)
    {
        _acknowledgedByFile.Remove(file);
        _filesBeingDeleted.Add(file);
        return reply =>
        {
            if (reply is not Refused { Error: GfsError.NotNow }) _filesBeingDeleted.Remove(file);
        };
    }

    /// <summary>The new file must have every record that the old one had before.</summary>
    private Action<Message> BeginSnapshot(string from, string to)
    {
        var original = AcknowledgedRecordsOf(from);
        var copy = AcknowledgedRecordsOf(to);
        var acknowledgedCount = original.Count;
        return reply =>
        {
            if (reply is not Done) return;
            _snapshotTimeByFile[to] = run.Now;
            var isSameFile = ReferenceEquals(AcknowledgedRecordsOf(from), original);
            if (isSameFile) copy.AddRange(original[..acknowledgedCount]);
        };
    }

    /// <summary>Checks the records that a client found when it read a whole file.</summary>
    /// <param name="reader">The client.</param>
    /// <param name="acknowledged">The file's list when the client opened it.</param>
    /// <param name="acknowledgedCount">The number of records on the list at that time.</param>
    /// <param name="records">The records that the client found.</param>
    private void CheckRecords(
        NodeId reader,
        string file,
        List<GfsRecord> acknowledged,
        int acknowledgedCount,
        IReadOnlyList<GfsRecord> records)
    {
        if (Violation is not null) return;
        var distinctRecords = records.ToHashSet();
        var isSameFile = ReferenceEquals(AcknowledgedRecordsOf(file), acknowledged);
        var lostRecord = acknowledged.Take(acknowledgedCount)
            .FirstOrDefault(record => !distinctRecords.Contains(record));
        if (isSameFile && lostRecord is not null)
        {
            ReportViolation(
                AtLeastOnce,
                $"“{lostRecord.Text}” was acknowledged before {reader} opened {file}, yet {reader} misses it.",
                new GfsExplanation(run, lostRecord).ExplainLoss(reader, rules));
        }
        else if (distinctRecords.Count < records.Count)
        {
            var duplicate = records.GroupBy(record => record.Id).First(group => group.Count() > 1).First();
            ReportViolation(
                CountedOnce,
                $"“{duplicate.Text}” was appended to {file} once, and {reader} counts it twice.",
                new GfsExplanation(run, duplicate).ExplainDuplicate(reader));
        }
        else if (FindLaterRecord(file, records) is { } laterRecord)
        {
            Violation = new(FrozenSnapshot, $"{reader} finds the later record “{laterRecord.Text}” in {file}.");
        }
    }

    /// <summary>Finds a record that is too new for a snapshot that nobody has changed.</summary>
    private GfsRecord? FindLaterRecord(string file, IReadOnlyList<GfsRecord> records)
    {
        if (!_snapshotTimeByFile.TryGetValue(file, out var snapshotTime)) return null;

        // The snapshot itself counts as one change.
        var hasOtherChanges = _changedFiles.Where(name => name == file).Skip(1).Any();
        if (hasOtherChanges) return null;

        return records.FirstOrDefault(record => _appendTimeById.GetValueOrDefault(record.Id) >= snapshotTime);
    }

    private void ReportViolation(Property property, string sentence, GfsExplanation explanation)
    {
        Violation = new(property, sentence) { Explains = explanation.CaptionOf };
        if (explanation.WrongRead is { } read)
            run.View = run.View with { CanShowViolation = step => step.Index == read.Index };
    }
}
