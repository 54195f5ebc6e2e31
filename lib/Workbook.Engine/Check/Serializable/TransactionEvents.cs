using System.Globalization;

namespace Workbook.Check;

/// <summary>
/// Transactions in events of EDN, JSON or a log, as Jepsen and Elle have them:
/// <c>{:process 0, :type :ok, :f :txn, :value [[:r :x 1] [:w :x 2] [:append :y 3]]}</c>.
/// </summary>
internal static class TransactionEvents
{
    public static TransactionFunction? ParseFunction(string? name) => name switch
    {
        "r" or "read" or "get" => TransactionFunction.Read,
        "w" or "write" or "put" => TransactionFunction.Write,
        "a" or "append" => TransactionFunction.Append,
        _ => null,
    };

    /// <summary>
    /// Whether a value is a list of operations, each with its function's name and a key.
    /// </summary>
    public static bool IsTransaction(Datum? value) =>
        value is { Kind: DatumKind.List, Items: { Length: > 0 } items } && Array.TrueForAll(items, IsOperation);

    /// <summary>
    /// Whether the log holds transactions. The first event that is a transaction or has a value
    /// decides.
    /// </summary>
    public static bool CanParse(string text)
    {
        foreach (var logEvent in ReadClientEvents(text))
        {
            if (IsAboutTransaction(logEvent)) return true;
            if (logEvent.Value is { IsNil: false }) return false;
        }

        return false;
    }

    public static TransactionHistory Read(string text)
    {
        var transactions = new List<RecordedTransaction>();
        foreach (var pair in ReadPairs(text))
        {
            if (!IsAboutTransaction(pair.Call) && !IsTransaction(pair.End?.Value))
                throw new HistoryFormatException(pair.Call.Line,
                    $"'{Texts.Abbreviate(pair.Call.Function)}' is not a transaction (txn), unlike others here; "
                    + "a history has one kind.");
            transactions.Add(ParseTransaction(pair, transactions.Count + 1));
        }

        return TransactionHistory.Of(transactions, initialValues: [], defaultValue: null, isInTicks: false);
    }

    /// <summary>
    /// If the log has only results and no calls, times are unknown, so all transactions are
    /// concurrent.
    /// </summary>
    public static IEnumerable<EventPairs.Pair> ReadPairs(string text)
    {
        var events = ReadClientEvents(text);
        var beginsWithResult = events.Take(1).Any(first => first.Type != EventType.Invoke);
        return beginsWithResult ? events.Select(PairWithItself) : EventPairs.Of(events);
    }

    private static IEnumerable<RecordedEvent> ReadClientEvents(string text) =>
        EventPairs.ReadEvents(text).Where(logEvent => !logEvent.IsNemesis);

    /// <summary>
    /// The function's name is not enough to tell, because Jepsen's long-fork test names its
    /// transactions "read" and "write".
    /// </summary>
    private static bool IsAboutTransaction(RecordedEvent logEvent) =>
        FunctionNames.Normalize(logEvent.Function) == FunctionNames.Transaction || IsTransaction(logEvent.Value);

    private static EventPairs.Pair PairWithItself(RecordedEvent result)
    {
        if (result.Type == EventType.Invoke)
            throw new HistoryFormatException(result.Line,
                "this is a call, but the first result had none; give every transaction its invoke, or none.");
        return new(result, Invoked: 0) { Returned = 0, End = result };
    }

    /// <summary>A result repeats its call's writes, and a commit fills in every read.</summary>
    private static void CheckAnswer(EventPairs.Pair pair)
    {
        if (pair.End is not { } end) return;
        var isOk = end.Type == EventType.Ok;
        var callSteps = ParseRepeatedSteps(pair.Call, includesReads: isOk);
        var resultSteps = ParseRepeatedSteps(end, includesReads: isOk);
        if (callSteps is null) return;

        var needsReadValues = callSteps.Exists(step => step.Function == TransactionFunction.Read);
        var matchesCall = resultSteps is null ? !needsReadValues : callSteps.SequenceEqual(resultSteps);
        if (!matchesCall)
            throw new HistoryFormatException(end.Line,
                $"this result does not repeat the operations of its call in line {pair.Call.Line}; "
                    + "only the values of reads may differ.");
    }

    /// <summary>An event's operations without the values read; null if it has no list.</summary>
    private static List<TransactionOperation>? ParseRepeatedSteps(RecordedEvent logEvent, bool includesReads)
    {
        if (logEvent.Value is not { Kind: DatumKind.List, Items: { } items }) return null;

        var steps = new List<TransactionOperation>();
        foreach (var item in items)
        {
            var step = ParseOperation(item, logEvent.Line);
            if (step.Function != TransactionFunction.Read) steps.Add(step);
            else if (includesReads) steps.Add(new(TransactionFunction.Read, step.Key));
        }

        return steps;
    }

    private static RecordedTransaction ParseTransaction(EventPairs.Pair pair, int number)
    {
        if ((pair.Call.Key ?? pair.End?.Key) is not null)
            throw new HistoryFormatException(
                pair.Call.Line, "a transaction has no member 'key'; name the keys in its operations, [[:r :x 1]].");
        CheckAnswer(pair);

        // The result has the values that were read, so we prefer it to the call.
        var source = pair.End is { Value.IsNil: false } end ? end : pair.Call;
        var outcome = pair.End?.Type switch
        {
            EventType.Ok => TransactionOutcome.Committed,
            EventType.Fail => TransactionOutcome.Aborted,
            _ => TransactionOutcome.Unknown,
        };
        if (source.Value is not { Kind: DatumKind.List, Items: { } items })
            throw new HistoryFormatException(source.Line,
                "the value of a transaction is a list of its operations, [[:r :x 1] [:w :x 2] [:append :y 3]].");

        var operations = Array.ConvertAll(items, item => ParseOperation(item, source.Line));
        foreach (var (item, operation) in items.Zip(operations))
        {
            var needsValue = outcome == TransactionOutcome.Committed || operation.Function != TransactionFunction.Read;
            var hasValue = item.Items!.Length > 2;
            if (needsValue && !hasValue)
                throw new HistoryFormatException(
                    source.Line, $"'{Texts.Abbreviate(item.ToText())}' has no value; write one, or nil for nothing.");
        }

        // Logs often omit the reads of a transaction that did not commit, so nil means unknown
        // there.
        if (outcome != TransactionOutcome.Committed)
        {
            operations = Array.FindAll(
                operations,
                operation => operation is not { Function: TransactionFunction.Read, Value: null, Elements: null });
        }

        var name = string.Create(CultureInfo.InvariantCulture, $"T{number}");
        return new(name, pair.Call.Process, pair.Invoked, pair.Returned)
        {
            Outcome = outcome,
            Operations = operations,
            Line = pair.Call.Line,
        };
    }

    /// <summary>
    /// An operation is <c>[function key value]</c>, and the value may be missing.
    /// </summary>
    private static bool IsOperation(Datum item)
    {
        if (item.Kind != DatumKind.List || item.Items!.Length is not (2 or 3)) return false;

        var name = item.Items[0];
        var key = item.Items[1];
        if (key.IsNil || name.Kind is not (DatumKind.Keyword or DatumKind.Quoted)) return false;
        return ParseFunction(name.Text.ToLowerInvariant()) is not null;
    }

    private static TransactionOperation ParseOperation(Datum item, int line)
    {
        if (!IsOperation(item))
            throw new HistoryFormatException(line,
                $"'{Texts.Abbreviate(item.ToText())}' is not an operation of a transaction; use [:r :x 1], "
                + "[:w :x 2] and [:append :y 3].");
        var function = ParseFunction(item.Items![0].Text.ToLowerInvariant())!.Value;
        var record = item.Items[1].ToText()!;
        var value = item.Items.Length > 2 ? item.Items[2] : Datum.Nil;
        var readsList = function == TransactionFunction.Read && value.Kind == DatumKind.List;
        if (!readsList) return new(function, record, value.ToText());

        var elements = Array.ConvertAll(value.Items!, element => element.ToText() ?? "nil");
        return new(function, record) { Elements = elements };
    }
}
