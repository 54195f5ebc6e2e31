namespace Workbook.Sim;

/// <summary>The kind of a trace record.</summary>
public enum TraceKind : byte
{
    /// <summary>A message left its sender.</summary>
    Sent,

    /// <summary>A message reached a process.</summary>
    Delivered,

    /// <summary>A message was lost, and the record says why.</summary>
    Dropped,

    /// <summary>A named timer went off.</summary>
    Timer,

    /// <summary>A process changed its state, in its own words.</summary>
    State,

    /// <summary>Something broke or was healed: crash, restart, cut, partition, disk.</summary>
    Fault,

    /// <summary>A remark.</summary>
    Note,
}

/// <summary>One record of a run's trace.</summary>
/// <param name="Index">Its place in the run, from 0.</param>
/// <param name="Time">The true virtual time.</param>
/// <param name="Kind">The kind of record.</param>
/// <param name="Node">
/// The node: the sender of a sent message, the receiver of a delivered one.
/// </param>
/// <param name="Peer">The other end of a message; otherwise none.</param>
/// <param name="MessageId">
/// Ties a message's sending to its delivery or loss; 0 if there is no message.
/// </param>
/// <param name="Message">The message; otherwise null.</param>
/// <param name="Text">The remark, the state, the fault, or why a message was lost; otherwise
/// null.</param>
public readonly record struct TraceRecord(
    long Index, Instant Time, TraceKind Kind, NodeId Node, NodeId Peer, long MessageId, Message? Message, string? Text)
{
    /// <summary>
    /// The fault, remark or state as data; null for a message, a timer, or a remark or state that
    /// has only a text.
    /// </summary>
    public TraceEvent? Event { get; init; }

    // These three fit beside the kind, so they make a record no larger.

    /// <summary>Whether the message is a request, a reply, or neither.</summary>
    internal DeliveryKind Role { get; init; }

    /// <summary>The caller's number for the call that the message belongs to; 0 for none.</summary>
    internal int CallNumber { get; init; }

    /// <summary>Whether a reply has arrived after its caller had stopped waiting.</summary>
    internal bool IsLateReply { get; init; }

    /// <summary>One line for a reader: <c>0.001200s s2 → s1 Vote(term 3)</c>.</summary>
    public override string ToString() => Kind switch
    {
        TraceKind.Sent => $"{Time} {Node} → {Peer} {Message}",
        TraceKind.Delivered => $"{Time} {Node} ← {Peer} {Message}",
        TraceKind.Dropped => $"{Time} {Peer} ✕ {Node} {Message} ({Text})",
        TraceKind.Timer => $"{Time} {Node} timer {Text}",
        TraceKind.State => $"{Time} {Node} is {Text}",
        TraceKind.Fault => Node.Name is null ? $"{Time} fault {Text}" : $"{Time} {Node} fault {Text}",
        _ => $"{Time} {Node} “{Text}”",
    };
}

/// <summary>The amount of trace that a run keeps.</summary>
/// <param name="MaxRecords">The number of newest records kept; 0 keeps none.</param>
public readonly record struct TraceLimit(int MaxRecords)
{
    /// <summary>Nothing is recorded: the fastest.</summary>
    public static readonly TraceLimit Off = new(0);

    /// <summary>The whole run.</summary>
    public static readonly TraceLimit Unlimited = new(int.MaxValue);

    /// <summary>
    /// All records, but not the nodes' states for a replay. Those are kept only with
    /// <see cref="Unlimited"/>, and cost more than the run itself.
    /// </summary>
    internal static readonly TraceLimit WithoutStates = new(int.MaxValue - 1);

    /// <summary>The newest records only, in memory that does not grow.</summary>
    public static TraceLimit Newest(int records) => records > 0
        ? new(records)
        : throw new ArgumentOutOfRangeException(
            nameof(records), records, "Keep at least one record, or use TraceLimit.Off.");
}

/// <summary>
/// The records of a run, in order. They are enough to read it, draw it, step through it and compare
/// it with another run.
/// </summary>
public sealed class Trace
{
    private const ulong HashPrime = 0x9E3779B97F4A7C15;
    private const int BlockLength = 256;

    private readonly TraceLimit _limit;
    private readonly Dictionary<Type, ulong> _typeHashes = [];
    private readonly Dictionary<NodeId, ulong> _nodeHashes = [];

    // One large array would be copied as it grows and is rarely garbage collected, so we use
    // blocks.
    private readonly List<TraceRecord[]> _blocks = [];

    // The hash covers the run's oldest records, including all that have been overwritten.
    private ulong _runningHash = HashPrime;
    private long _hashedCount;

    internal Trace(TraceLimit limit) => _limit = limit;

    /// <summary>The total number of records, including those no longer kept.</summary>
    public long Total
    {
        get
        {
            OnRead?.Invoke();
            return NextIndex;
        }
    }

    /// <summary>Hears every read of the records, because each one uses <see cref="Total"/>.</summary>
    internal Action? OnRead { get; init; }

    internal long NextIndex { get; private set; }

    /// <summary>The index of the latest fault's record; -1 if there is none.</summary>
    internal long LastFaultIndex { get; private set; } = -1;

    /// <summary>Whether newer records take the places of older ones.</summary>
    internal bool MayOverwrite => _limit.MaxRecords < TraceLimit.WithoutStates.MaxRecords;

    /// <summary>The number of records kept.</summary>
    public int Retained => (int)Math.Min(Total, _limit.MaxRecords);

    /// <summary>The records kept, oldest first.</summary>
    public IEnumerable<TraceRecord> Records => Since(0);

    /// <summary>The records from the index on, as far as they are kept.</summary>
    /// <param name="index">Counts from 0. Pass an earlier <see cref="Total"/> to get only the new
    /// records.</param>
    public IEnumerable<TraceRecord> Since(long index)
    {
        var firstIndex = Math.Max(index, Total - Retained);
        for (var next = firstIndex; next < Total; next++) yield return SlotAt(next);
    }

    /// <summary>The present records, which stay the same when the run goes on.</summary>
    internal IEnumerable<TraceRecord> TakeSnapshot() => MayOverwrite ? Records.ToList() : Records.Take(Retained);

    /// <summary>The records before this one, newest first, as far as they are kept.</summary>
    public IEnumerable<TraceRecord> LookBackFrom(TraceRecord record)
    {
        var lastIndex = Math.Min(record.Index, Total) - 1;
        for (var next = lastIndex; next >= Total - Retained; next--) yield return SlotAt(next);
    }

    /// <summary>The retained records, as readable lines of text.</summary>
    public IEnumerable<string> Lines => Records.Select(record => record.ToString());

    /// <summary>
    /// A fingerprint of the run, covering every record's time, kind, nodes and message type, and
    /// the full text of the retained records. The same code, configuration and seed give the same
    /// fingerprint, in this process or any other.
    /// </summary>
    public string Hash
    {
        get
        {
            while (_hashedCount < Total) HashNextRecord();
            var hash = _runningHash;
            foreach (var line in Lines) hash = MixHashes(hash, HashText(line));
            return hash.ToString("x16", null);
        }
    }

    /// <summary>
    /// The first place where two runs differ, or null when they are the same as far as both are
    /// kept.
    /// </summary>
    public static (TraceRecord? Left, TraceRecord? Right)? FirstDifference(Trace left, Trace right)
    {
        using var leftRecords = left.Records.GetEnumerator();
        using var rightRecords = right.Records.GetEnumerator();
        while (true)
        {
            TraceRecord? leftRecord = leftRecords.MoveNext() ? leftRecords.Current : null;
            TraceRecord? rightRecord = rightRecords.MoveNext() ? rightRecords.Current : null;
            if (leftRecord is null && rightRecord is null) return null;
            if (leftRecord?.ToString() != rightRecord?.ToString()) return (leftRecord, rightRecord);
        }
    }

    /// <summary>Whether records are kept. Most runs of an exploration keep none.</summary>
    public bool IsOn => _limit.MaxRecords > 0;

    /// <summary>Adds the record whose index is <see cref="NextIndex"/>.</summary>
    internal void Add(in TraceRecord record)
    {
        if (!IsOn) return;
        if (NextIndex < _limit.MaxRecords && NextIndex % BlockLength == 0)
            _blocks.Add(new TraceRecord[Math.Min(BlockLength, _limit.MaxRecords - NextIndex)]);

        // A record enters the fingerprint only when the fingerprint is read or the record is
        // overwritten.
        var overwrittenIndex = NextIndex - _limit.MaxRecords;
        if (overwrittenIndex >= _hashedCount) HashNextRecord();

        if (record.Kind == TraceKind.Fault) LastFaultIndex = NextIndex;
        SlotAt(NextIndex) = record;
        NextIndex++;
    }

    private void HashNextRecord()
    {
        _runningHash = MixHashes(_runningHash, HashRecord(SlotAt(_hashedCount)));
        _hashedCount++;
    }

    /// <summary>The blocks together form a ring buffer.</summary>
    private ref TraceRecord SlotAt(long index)
    {
        var position = index % _limit.MaxRecords;
        return ref _blocks[(int)(position / BlockLength)][position % BlockLength];
    }

    private ulong HashRecord(in TraceRecord record)
    {
        var hash = MixHashes((ulong)record.Time.Ticks, (ulong)record.Kind);
        hash = MixHashes(hash, HashOf(record.Node));
        if (record.Peer.Name is not null) hash = MixHashes(hash, HashOf(record.Peer));
        if (record.Message is not null) hash = MixHashes(hash, HashOf(record.Message.GetType()));
        return record.Text is null ? hash : MixHashes(hash, HashText(record.Text));
    }

    private ulong HashOf(NodeId node)
    {
        if (node.Name is null) return 0;
        if (_nodeHashes.TryGetValue(node, out var hash)) return hash;
        hash = HashText(node.Name);
        _nodeHashes[node] = hash;
        return hash;
    }

    private ulong HashOf(Type type)
    {
        if (_typeHashes.TryGetValue(type, out var hash)) return hash;
        hash = HashText(type.Name);
        _typeHashes[type] = hash;
        return hash;
    }

    private static ulong MixHashes(ulong hash, ulong value)
    {
        hash = (hash ^ value) * HashPrime;
        return hash ^ (hash >> 29);
    }

    /// <summary>The FNV-1a hash, which is the same in every process.</summary>
    private static ulong HashText(string text)
    {
        const ulong FnvOffsetBasis = 0xCBF29CE484222325;
        const ulong FnvPrime = 0x100000001B3;

        var hash = FnvOffsetBasis;
        foreach (var letter in text) hash = (hash ^ letter) * FnvPrime;
        return hash;
    }
}
