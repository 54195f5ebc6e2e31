namespace Workbook.Check;

/// <summary>
/// Pairs each call in a log with its outcome, to make operations. The order of the lines is the
/// order of time. Timestamps are ignored, because each thread takes its own and they may disagree
/// with the log.
/// </summary>
internal sealed class EventPairs
{
    private readonly List<Pair> _pairs = [];
    private readonly Dictionary<string, int> _open = [];
    private long _now = -1;

    /// <summary>A call and its outcome.</summary>
    internal sealed record Pair(RecordedEvent Call, long Invoked)
    {
        public long Returned { get; set; } = Operation.Never;

        public RecordedEvent? End { get; set; }
    }

    /// <summary>
    /// The history that the events tell; an operation's line is that of its call.
    /// </summary>
    public static History Join(IEnumerable<RecordedEvent> events)
    {
        var pairs = Read(events);
        var keyed = pairs.AreKeyed();
        return History.OfPairs(
            [.. pairs._pairs.Select(pair => ToOperation(pair, keyed))],
            [.. pairs._pairs.Select(pair => pair.Call.Line)]);
    }

    /// <summary>
    /// The events of a text in any event format; empty if the text holds something else.
    /// </summary>
    public static IEnumerable<RecordedEvent> Events(string text) => FormatGuess.Of(text) switch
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
        foreach (var happening in events) pairs.Take(happening);
        return pairs;
    }

    private void Take(RecordedEvent happening)
    {
        if (happening.IsNemesis) return;
        _now++;
        var isOpen = _open.TryGetValue(happening.Process, out var number);
        if (happening.Type == EventType.Invoke)
        {
            if (isOpen)
            {
                throw new HistoryFormatException(
                    happening.Line,
                    $"process {Texts.Shown(happening.Process)} calls {Texts.Shown(happening.Function)} while its "
                        + $"{Texts.Shown(_pairs[number].Call.Function)} of line {_pairs[number].Call.Line} is still open; a process has one call at a time.");
            }

            _open.Add(happening.Process, _pairs.Count);
            _pairs.Add(new(happening, _now));
            return;
        }

        if (!isOpen)
            throw new HistoryFormatException(
                happening.Line, $"process {Texts.Shown(happening.Process)} has no open call that this "
                    + $"'{happening.Type.ToString().ToLowerInvariant()}' of {Texts.Shown(happening.Function)} could belong to; is its invoke missing?");

        _open.Remove(happening.Process);
        _pairs[number].Returned = _now;
        _pairs[number].End = Checked(_pairs[number].Call, happening);
    }

    private static RecordedEvent Checked(RecordedEvent call, RecordedEvent end)
    {
        if (end.Function != call.Function || (end.Key is { } key && key != call.Key))
            throw new HistoryFormatException(end.Line, $"process {Texts.Shown(end.Process)} returns from {Shown(end)}, "
                + $"but its open call, of line {call.Line}, is {Shown(call)}.");

        return end;

        static string Shown(RecordedEvent happening) =>
            Texts.Shown(happening.Function + (happening.Key is { } key ? $" of {key}" : ""));
    }

    /// <summary>
    /// Jepsen tests many objects at once by making each value a pair of key and value. We assume
    /// this if every call has such a pair. A compare-and-set has a pair anyway, so its second half
    /// must be a pair again. A transaction names its own objects.
    /// </summary>
    private bool AreKeyed() =>
        _pairs.Count > 0 && _pairs.TrueForAll(pair => pair.Call is { Key: null, Value: { IsPair: true } value }
            && Name(pair.Call) != FunctionNames.Transaction
            && (Name(pair.Call) != FunctionNames.CompareAndSet || value.Items![1].IsPair));

    private static string Name(RecordedEvent call) => FunctionNames.Name(call.Function);

    private static Operation ToOperation(Pair pair, bool keyed)
    {
        var (call, end) = (pair.Call, pair.End);
        var value = call.Value ?? Datum.Nil;
        var (key, argument) = keyed ? (value.Items![0].ToText(), value.Items[1]) : (call.Key, value);
        // A return without a value refers to the value of its call.
        var result = end?.Value is not { } returned ? argument
            : keyed && returned.IsPair ? returned.Items![1]
            : returned;
        var operation = new Operation(call.Process, call.Function, pair.Invoked, pair.Returned)
        {
            Key = key,
            Outcome = OutcomeOf(end),
        };
        return Name(call) switch
        {
            // A read's call may carry a guess or a value filled in later, so the return decides.
            FunctionNames.Read or FunctionNames.Get or FunctionNames.Dequeue =>
                operation with { Result = operation.Outcome == Outcome.Ok ? result.ToText() : null },
            FunctionNames.CompareAndSet => CompareAndSet(operation, call, argument, result),
            _ => Usual(operation, call, end, argument, result),
        };
    }

    private static Outcome OutcomeOf(RecordedEvent? end) => end?.Type switch
    {
        EventType.Ok => Outcome.Ok,
        EventType.Fail => Outcome.Failed,
        _ => Outcome.Unknown,
    };

    /// <summary>
    /// A function that is called without a value returns one; one that is called with a value
    /// returns nothing, or that value.
    /// </summary>
    private static Operation Usual(
        Operation operation, RecordedEvent call, RecordedEvent? end, Datum argument, Datum result)
    {
        if (operation.Outcome != Outcome.Ok) return operation with { Argument = argument.ToText() };
        if (argument.IsNil) return operation with { Result = result.ToText() };
        var (given, returned) = (argument.ToText(), result.ToText());
        if (returned is not null && returned != given && !Answers(call, returned))
            throw new HistoryFormatException(
                end!.Value.Line, $"the {Texts.Shown(call.Function)} of {Texts.Shown(given)} in line {call.Line} "
                    + $"returns with the value {Texts.Shown(returned)}; it should be the same, or nil.");

        return operation with { Argument = given, Result = returned == given ? null : returned };
    }

    /// <summary>
    /// Whether the result may differ from the argument: a query or a change may return true or
    /// false, and a transaction returns its reads.
    /// </summary>
    private static bool Answers(RecordedEvent call, string returned) =>
        returned is "true" or "false" || Name(call) is FunctionNames.Contains or FunctionNames.Transaction;

    private static Operation CompareAndSet(Operation operation, RecordedEvent call, Datum argument, Datum result)
    {
        if (!argument.IsPair)
            throw new HistoryFormatException(call.Line,
                $"a cas needs the value it expects and the new one, [3 0], not '{Texts.Shown(argument.ToText())}'.");
        return operation with
        {
            Expected = argument.Items![0].ToText(),
            Argument = argument.Items[1].ToText(),
            Result = operation.Outcome != Outcome.Ok ? null : result.ToText() == "false" ? "false" : "true",
        };
    }
}
