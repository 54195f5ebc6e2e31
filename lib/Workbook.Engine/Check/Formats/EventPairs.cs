namespace Workbook.Check;

/// <summary>
/// Pairs each call in a log with its outcome, to make operations. The order of the lines is the
/// order of time. Timestamps order nothing, because each thread takes its own and they may disagree
/// a little with the log.
/// </summary>
internal sealed class EventPairs
{
    private const string SortAdvice =
        "sort the events by time, or remove the times if they come from different clocks.";

    private readonly List<Pair> _pairs = [];
    private readonly Dictionary<string, int> _openPairByProcess = [];
    private readonly SortedSet<string> _unknownMembers = new(StringComparer.Ordinal);
    private long _now = -1;
    private long _lastIndex = long.MinValue;
    private Pair? _latestCompletedPair;

    /// <summary>A call and its outcome.</summary>
    internal sealed record Pair(RecordedEvent Call, long Invoked)
    {
        public long Returned { get; set; } = Operation.Never;

        public RecordedEvent? End { get; set; }

        /// <summary>Of the operations that ended above this call, the last by its time.</summary>
        public Pair? Predecessor { get; init; }
    }

    /// <summary>
    /// The history that the events tell; an operation's line is that of its call.
    /// </summary>
    public static History BuildHistory(IEnumerable<RecordedEvent> events)
    {
        var pairs = Read(events);
        var isKeyed = pairs._pairs.TrueForAll(pair => HasKey(pair.Call));
        if (!isKeyed) pairs.RefuseMixedKeys();
        return History.OfPairs(
            [.. pairs._pairs.Select(pair => new OperationBuilder(pair, isKeyed).ToOperation())],
            [.. pairs._pairs.Select(pair => pair.Call.Line)],
            [.. pairs._unknownMembers]);
    }

    /// <summary>
    /// The events of a text in any event format; empty if the text holds something else.
    /// </summary>
    public static IEnumerable<RecordedEvent> ReadEvents(string text) => FormatGuess.Of(text) switch
    {
        HistoryFormat.JepsenLog => LogEvents.Read(text),
        HistoryFormat.Edn => EdnEvents.Read(text),
        HistoryFormat.Json when !JsonOperations.AreOperations(text) => JsonOperations.ReadEvents(text),
        _ => [],
    };

    /// <summary>The calls with their outcomes, in the order of the calls.</summary>
    public static IReadOnlyList<Pair> Of(IEnumerable<RecordedEvent> events) => Read(events)._pairs;

    private static EventPairs Read(IEnumerable<RecordedEvent> events)
    {
        var pairs = new EventPairs();
        foreach (var logEvent in events) pairs.AddEvent(logEvent);
        pairs.RefuseHiddenOverlap();
        return pairs;
    }

    private void AddEvent(RecordedEvent logEvent)
    {
        if (logEvent.IsNemesis) return;
        _now++;
        if (logEvent.Index < _lastIndex)
            throw new HistoryFormatException(logEvent.Line, "the index goes down here; sort the events by index.");
        _lastIndex = logEvent.Index ?? _lastIndex;
        if (logEvent.UnknownMembers is { } members) _unknownMembers.UnionWith(members);
        var isOpen = _openPairByProcess.TryGetValue(logEvent.Process, out var number);
        if (logEvent.Type == EventType.Invoke)
        {
            if (isOpen)
            {
                throw new HistoryFormatException(
                    logEvent.Line,
                    $"process {Texts.Shown(logEvent.Process)} calls {Texts.Shown(logEvent.Function)} while its "
                        + $"{Texts.Shown(_pairs[number].Call.Function)} of line {_pairs[number].Call.Line} is still open; a process has one call at a time.");
            }

            _openPairByProcess.Add(logEvent.Process, _pairs.Count);
            _pairs.Add(new(logEvent, _now) { Predecessor = _latestCompletedPair });
            return;
        }

        if (!isOpen)
            throw new HistoryFormatException(
                logEvent.Line, $"process {Texts.Shown(logEvent.Process)} has no open call that this "
                    + $"'{logEvent.Type.ToString().ToLowerInvariant()}' of {Texts.Shown(logEvent.Function)} could belong to; is its invoke missing?");

        _openPairByProcess.Remove(logEvent.Process);
        _pairs[number].Returned = _now;
        _pairs[number].End = Checked(_pairs[number].Call, logEvent);
        CheckTimes(_pairs[number], logEvent);
    }

    /// <summary>
    /// No delay in writing a log can swap two whole operations. Logs that were joined one after the
    /// other do, and a stale read would then seem to come before the write.
    /// </summary>
    private void CheckTimes(Pair pair, RecordedEvent end)
    {
        if (pair.Predecessor is { Call: var above } && pair.Call.Time <= end.Time && end.Time < above.Time)
            throw new HistoryFormatException(end.Line,
                $"by its time, this operation ended before that of line {above.Line} began; {SortAdvice}");
        if (pair.Call.Time > (_latestCompletedPair?.Call.Time ?? double.NegativeInfinity)) _latestCompletedPair = pair;
    }

    /// <summary>A log that writes each call together with its answer hides all overlaps.</summary>
    private void RefuseHiddenOverlap()
    {
        if (_pairs.TrueForAll(pair => pair.Returned == pair.Invoked + 1)
            && _pairs.Find(pair => pair.Call.Time < pair.Predecessor?.End?.Time) is { Predecessor: { } above } early)
        {
            throw new HistoryFormatException(early.Call.Line,
                $"by its time, this operation began before that of line {above.Call.Line} ended; {SortAdvice}");
        }
    }

    private static RecordedEvent Checked(RecordedEvent call, RecordedEvent end)
    {
        var namesKey = end.Key is not null || end.Type == EventType.Ok;
        if (end.Function != call.Function || (end.Key != call.Key && namesKey))
            throw new HistoryFormatException(end.Line, $"process {Texts.Shown(end.Process)} returns from {DescribeEvent(end)}, "
                + $"but its open call, of line {call.Line}, is {DescribeEvent(call)}.");

        return end;

        static string DescribeEvent(RecordedEvent logEvent) =>
            Texts.Shown(logEvent.Function + (logEvent.Key is { } key ? $" of {key}" : ""));
    }

    /// <summary>
    /// Jepsen tests many objects at once by making each value a pair of key and value. We assume
    /// this if every call has such a pair. A compare-and-set has a pair anyway, so its second half
    /// must be a pair again. A transaction names its own objects.
    /// </summary>
    private static bool HasKey(RecordedEvent call) => call is { Key: null, Value: { IsPair: true } value }
        && FunctionOf(call) != FunctionNames.Transaction
        && (FunctionOf(call) != FunctionNames.CompareAndSet || value.Items![1].IsPair);

    private static string FunctionOf(RecordedEvent call) => FunctionNames.Name(call.Function);

    /// <summary>
    /// Refuses a history in which only some values have a key. Its pairs would count as the values
    /// of one object.
    /// </summary>
    private void RefuseMixedKeys()
    {
        var changes = _pairs.FindAll(pair => !FunctionNames.IsRead(FunctionOf(pair.Call)));
        var areChangesKeyed = changes.Count > 0 && changes.TrueForAll(pair => HasKey(pair.Call));
        var keyed = _pairs.Find(pair => FunctionNames.IsRead(FunctionOf(pair.Call))
            && (pair.Call is { Key: null, Value: { IsPair: true, Items: [_, { IsNil: true }] } }
                || (areChangesKeyed && pair.End is { Type: EventType.Ok, Key: null, Value.IsPair: true })));
        if (keyed is null) return;
        var plain = _pairs.Find(pair => !HasKey(pair.Call))!.Call;
        throw new HistoryFormatException(plain.Line,
            $"the value of this {Texts.Shown(plain.Function)} has no key, but the read of line {keyed.Call.Line} deals with a pair "
                + "of a key and a value; give every call a pair such as [7 nil], or none.");
    }
}
