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
    private readonly Dictionary<string, Pair> _openPairByProcess = [];
    private readonly SortedSet<string> _unknownMembers = new(StringComparer.Ordinal);

    // The logical time: the number of the current client event, from 0.
    private long _now = -1;

    private long _lastIndex = long.MinValue;
    private Pair? _latestCompletedPair;

    /// <summary>A call and its outcome.</summary>
    internal sealed record Pair(RecordedEvent Call, long Invoked)
    {
        public long Returned { get; set; } = Operation.Never;

        public RecordedEvent? End { get; set; }

        /// <summary>
        /// Of the operations that ended earlier in the log than this call, the one whose call has
        /// the latest timestamp.
        /// </summary>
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

        if (logEvent.Type == EventType.Invoke) OpenPair(logEvent);
        else ClosePair(logEvent);
    }

    private void OpenPair(RecordedEvent call)
    {
        if (_openPairByProcess.TryGetValue(call.Process, out var openPair))
        {
            throw new HistoryFormatException(call.Line,
                $"process {Texts.Abbreviate(call.Process)} calls {Texts.Abbreviate(call.Function)} while its "
                    + $"{Texts.Abbreviate(openPair.Call.Function)} of line {openPair.Call.Line} is still open; "
                    + "a process has one call at a time.");
        }

        var pair = new Pair(call, _now) { Predecessor = _latestCompletedPair };
        _openPairByProcess.Add(call.Process, pair);
        _pairs.Add(pair);
    }

    private void ClosePair(RecordedEvent end)
    {
        if (!_openPairByProcess.Remove(end.Process, out var pair))
        {
            var type = end.Type.ToString().ToLowerInvariant();
            throw new HistoryFormatException(end.Line,
                $"process {Texts.Abbreviate(end.Process)} has no open call that this "
                    + $"'{type}' of {Texts.Abbreviate(end.Function)} could belong to; is its invoke missing?");
        }

        CheckEndMatchesCall(pair.Call, end);
        CheckTimes(pair, end);
        pair.Returned = _now;
        pair.End = end;

        var latestTime = _latestCompletedPair?.Call.Time ?? double.NegativeInfinity;
        if (pair.Call.Time > latestTime) _latestCompletedPair = pair;
    }

    /// <summary>
    /// Refuses an operation whose timestamps put it wholly before one that the log lists earlier. A
    /// delay in logging can't cause that, but joining two logs can. A stale read would then seem to
    /// come before the write that it missed.
    /// </summary>
    private static void CheckTimes(Pair pair, RecordedEvent end)
    {
        if (pair.Predecessor?.Call is not { } earlierCall) return;
        if (pair.Call.Time <= end.Time && end.Time < earlierCall.Time)
            throw new HistoryFormatException(end.Line,
                $"by its time, this operation ended before that of line {earlierCall.Line} began; {SortAdvice}");
    }

    /// <summary>
    /// Refuses a log whose operations overlap by their timestamps, but never by their lines. Such a
    /// log wrote each call only when its answer came.
    /// </summary>
    private void RefuseHiddenOverlap()
    {
        var looksSequential = _pairs.TrueForAll(pair => pair.Returned == pair.Invoked + 1);
        if (!looksSequential) return;

        var overlappingPair = _pairs.Find(pair => pair.Call.Time < pair.Predecessor?.End?.Time);
        if (overlappingPair is null) return;

        var earlierLine = overlappingPair.Predecessor!.Call.Line;
        throw new HistoryFormatException(overlappingPair.Call.Line,
            $"by its time, this operation began before that of line {earlierLine} ended; {SortAdvice}");
    }

    private static void CheckEndMatchesCall(RecordedEvent call, RecordedEvent end)
    {
        var mustRepeatKey = end.Key is not null || end.Type == EventType.Ok;
        var isSameFunction = end.Function.Equals(call.Function, StringComparison.OrdinalIgnoreCase);
        if (!isSameFunction || (mustRepeatKey && end.Key != call.Key))
            throw new HistoryFormatException(end.Line,
                $"process {Texts.Abbreviate(end.Process)} returns from {DescribeEvent(end)}, "
                    + $"but its open call, of line {call.Line}, is {DescribeEvent(call)}.");

        static string DescribeEvent(RecordedEvent logEvent) =>
            Texts.Abbreviate(logEvent.Function + (logEvent.Key is { } key ? $" of {key}" : ""));
    }

    /// <summary>
    /// Jepsen tests many objects at once by making each value a pair of key and value. We assume
    /// this if every call has such a pair. A compare-and-set has a pair anyway, so its second half
    /// must be a pair again. A transaction names its own objects.
    /// </summary>
    private static bool HasKey(RecordedEvent call) => call is { Key: null, Value: { IsPair: true } value }
        && FunctionOf(call) != FunctionNames.Transaction
        && (FunctionOf(call) != FunctionNames.CompareAndSet || value.Items![1].IsPair);

    private static string FunctionOf(RecordedEvent call) => FunctionNames.Normalize(call.Function);

    /// <summary>
    /// Refuses a history in which only some values have a key. Its pairs would count as the values
    /// of one object.
    /// </summary>
    private void RefuseMixedKeys()
    {
        var changes = _pairs.FindAll(pair => !FunctionNames.IsRead(FunctionOf(pair.Call)));
        var areChangesKeyed = changes.Count > 0 && changes.TrueForAll(pair => HasKey(pair.Call));
        var keyedRead = _pairs.Find(IsKeyedRead);
        if (keyedRead is null) return;

        var keylessCall = _pairs.First(pair => !HasKey(pair.Call)).Call;
        throw new HistoryFormatException(keylessCall.Line,
            $"the value of this {Texts.Abbreviate(keylessCall.Function)} has no key, "
                + $"but the read of line {keyedRead.Call.Line} deals with a pair "
                + "of a key and a value; give every call a pair such as [7 nil], or none.");

        bool IsKeyedRead(Pair pair)
        {
            if (!FunctionNames.IsRead(FunctionOf(pair.Call))) return false;
            var asksForKey = pair.Call is { Key: null, Value: { IsPair: true } value } && value.Items![1].IsNil;
            var returnsPair = pair.End is { Type: EventType.Ok, Key: null, Value.IsPair: true };
            return asksForKey || (areChangesKeyed && returnsPair);
        }
    }
}
