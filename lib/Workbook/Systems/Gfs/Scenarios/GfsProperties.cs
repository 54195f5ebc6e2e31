using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Checks GFS's property from outside (lecture 3). If a record append was acknowledged, a client
/// that opens the file later and reads all of it finds the record. It also checks that programs
/// count each record once, and that a snapshot gets no later record. The model checks the rest.
/// </summary>
internal sealed class GfsProperties(Simulation run, GfsRules rules, GfsModel model) : IGfsObserver
{
    public static readonly Property AtLeastOnce = new(
        "Record append",
        "A client that opens a file and reads all of it finds every record that was acknowledged before.",
        "A record is lost");

    public static readonly Property CountedOnce = new(
        "Exactly once", "A program counts a record once, however often it was sent.", "A record is counted twice");

    public static readonly Property Consistent = new(
        "Consistency", "After successful writes, all replicas hold the same bytes.", "The replicas differ");

    public static readonly Property Frozen = new(
        "Snapshot", "A snapshot has no record that was appended after it was taken.", "A snapshot changes");

    public static readonly Property Defined = new(
        "Defined region", "A client reads what a successful write has put there alone.", "A write is lost");

    public static readonly Property Durable = new(
        "Durability", "Every chunk of a file is on at least one server.", "A chunk is lost");

    public static readonly Property OnePrimary = new(
        "One primary", "At most one server has the lease on a chunk.", "A chunk has two primaries");

    public static readonly Property Repaired = new(
        "Re-replication", "Once the faults are over, every chunk has all its replicas.", "A replica stays missing",
        PropertyKind.Liveness);

    public static readonly Property Collected = new(
        "Garbage collection",
        "Once the faults are over, every replica is current and belongs to a file.",
        "Garbage stays on a disk",
        PropertyKind.Cost);

    private readonly Dictionary<string, List<GfsRecord>> _files = [];
    private readonly List<string> _beingDeleted = [];

    /// <summary>The files whose records a write at an offset may have damaged.</summary>
    private readonly HashSet<string> _overwritten = [];

    /// <summary>The file of each mutation and order so far.</summary>
    private readonly List<string> _changed = [];
    private readonly Dictionary<string, Instant> _appendedAt = [];
    private readonly Dictionary<string, Instant> _copiedAt = [];

    /// <summary>The first violation, or null.</summary>
    public Violation? Broken { get; private set; }

    /// <summary>
    /// The acknowledged records of a file. An operation keeps the list that the file had when it
    /// began. If the file was deleted meanwhile, that list no longer counts.
    /// </summary>
    public List<GfsRecord> Acknowledged(string file)
    {
        if (_beingDeleted.Contains(file) || _overwritten.Contains(file)) return [];
        return _files.TryGetValue(file, out var records) ? records : _files[file] = [];
    }

    public Action<Message> BeginAppend(string file, GfsRecord record)
    {
        _appendedAt[record.Id] = run.Now;
        var acknowledged = Acknowledged(file);
        return reply =>
        {
            if (reply is Written) acknowledged.Add(record);
        };
    }

    public Action<IReadOnlyList<GfsRecord>> BeginRead(NodeId reader, string file)
    {
        var acknowledged = Acknowledged(file);
        var count = acknowledged.Count;
        return records => Check(reader, file, acknowledged, count, records);
    }

    public Action<Message> BeginMutation(string file, long? offset, byte[] bytes)
    {
        _changed.Add(file);
        if (offset is not null) _overwritten.Add(file);
        return model.BeginMutation(file, offset, bytes);
    }

    public Action<Message> BeginRead(string file, long offset, int length) => model.BeginRead(file, offset, length);

    public Action<Message> BeginOrder(FileOrder order)
    {
        _changed.Add((order as Snapshot)?.To ?? order.File);
        var ends = model.BeginOrder(order);
        if (order is Delete) ends += BeginDelete(order.File);
        if (order is Snapshot snapshot) ends += BeginSnapshot(snapshot.From, snapshot.To);
        return ends;
    }

    /// <summary>The file may vanish at any time, until the client has a final answer.</summary>
    private Action<Message> BeginDelete(string file)
    {
        _files.Remove(file);
        _beingDeleted.Add(file);
        return reply =>
        {
            if (reply is not Refused { Error: GfsError.NotNow }) _beingDeleted.Remove(file);
        };
    }

    /// <summary>The new file must have every record that the old one had before.</summary>
    private Action<Message> BeginSnapshot(string from, string to)
    {
        var (original, copy) = (Acknowledged(from), Acknowledged(to));
        var count = original.Count;
        return reply =>
        {
            if (reply is Done) _copiedAt[to] = run.Now;
            if (reply is Done && ReferenceEquals(Acknowledged(from), original)) copy.AddRange(original[..count]);
        };
    }

    /// <summary>Checks the records that a client found when it read a whole file.</summary>
    /// <param name="reader">The client.</param>
    /// <param name="acknowledged">The file's list when the client opened it.</param>
    /// <param name="count">The number of records on the list at that time.</param>
    /// <param name="records">The records that the client found.</param>
    private void Check(
        NodeId reader, string file, List<GfsRecord> acknowledged, int count, IReadOnlyList<GfsRecord> records)
    {
        if (Broken is not null) return;
        var found = records.ToHashSet();
        var isSameFile = ReferenceEquals(Acknowledged(file), acknowledged);
        if (isSameFile && acknowledged.Take(count).FirstOrDefault(record => !found.Contains(record)) is { } lost)
        {
            Break(AtLeastOnce, $"“{lost.Text}” was acknowledged before {reader} opened {file}, yet {reader} misses it.",
                new GfsExplanation(run, lost).OfLoss(reader, rules));
        }
        else if (found.Count < records.Count)
        {
            var twice = records.GroupBy(record => record.Id).First(group => group.Count() > 1).First();
            Break(CountedOnce, $"“{twice.Text}” was appended to {file} once, and {reader} counts it twice.",
                new GfsExplanation(run, twice).OfDuplicate(reader));
        }
        else if (FindLaterRecord(file, records) is { } later)
        {
            Broken = new(Frozen, $"{reader} finds the later record “{later.Text}” in {file}.");
        }
    }

    /// <summary>Finds a record that is too new for a snapshot that nobody has changed.</summary>
    private GfsRecord? FindLaterRecord(string file, IReadOnlyList<GfsRecord> records)
    {
        if (!_copiedAt.TryGetValue(file, out var copied) || _changed.Count(name => name == file) > 1) return null;
        return records.FirstOrDefault(record => _appendedAt.GetValueOrDefault(record.Id) >= copied);
    }

    private void Break(Property property, string sentence, GfsExplanation explanation)
    {
        Broken = new(property, sentence) { Explains = explanation.Sentence };
        if (explanation.Read is { } read) run.View = run.View with { IsFatal = step => step.Index == read.Index };
    }
}
