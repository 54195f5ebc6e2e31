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

    /// <summary>Whether the first event that says anything is about a transaction.</summary>
    public static bool CanParse(string text) => EventPairs.ReadEvents(text)
        .Where(logEvent => !logEvent.IsNemesis && (logEvent.Value is { IsNil: false } || IsAboutTransaction(logEvent)))
        .Select(IsAboutTransaction)
        .FirstOrDefault();

    public static TransactionHistory Read(string text)
    {
        var transactions = new List<RecordedTransaction>();
        foreach (var pair in ReadPairs(text))
        {
            if (!IsAboutTransaction(pair.Call) && !IsTransaction(pair.End?.Value))
                throw new HistoryFormatException(pair.Call.Line,
                    $"'{Texts.Shown(pair.Call.Function)}' is no transaction (txn), as others here are; a history has one kind.");
            transactions.Add(ParseTransaction(pair, transactions.Count + 1));
        }

        return TransactionHistory.Of(transactions, [], null, isInTicks: false);
    }

    /// <summary>
    /// If the log has only results and no calls, times are unknown, so all transactions are
    /// concurrent.
    /// </summary>
    public static IEnumerable<EventPairs.Pair> ReadPairs(string text) =>
        EventPairs.ReadEvents(text).FirstOrDefault(logEvent => !logEvent.IsNemesis)
            is { Process: not null, Type: not EventType.Invoke }
            ? EventPairs.ReadEvents(text).Where(logEvent => !logEvent.IsNemesis)
                .Select(PairWithItself)
            : EventPairs.Of(EventPairs.ReadEvents(text));

    /// <summary>Jepsen's long-fork test calls its transactions read and write.</summary>
    private static bool IsAboutTransaction(RecordedEvent logEvent) =>
        FunctionNames.Name(logEvent.Function) == FunctionNames.Transaction || IsTransaction(logEvent.Value);

    private static EventPairs.Pair PairWithItself(RecordedEvent result) => result.Type != EventType.Invoke
        ? new(result, 0) { Returned = 0, End = result }
        : throw new HistoryFormatException(
            result.Line, "this is a call, but the first result had none; give every transaction its invoke, or none.");

    /// <summary>A result repeats its call's writes, and a commit fills in every read.</summary>
    private static void CheckAnswer(EventPairs.Pair pair)
    {
        if (pair.End is not { } end) return;
        var isOk = end.Type == EventType.Ok;
        var asked = Steps(pair.Call);
        var answered = Steps(end);
        var fits = answered is null ? !isOk || asked?.Exists(step => step.Function == TransactionFunction.Read) != true
            : asked is null || asked.SequenceEqual(answered);
        if (!fits)
            throw new HistoryFormatException(end.Line,
                $"this result does not repeat the operations of its call in line {pair.Call.Line}; only the values of reads may differ.");

        List<(TransactionFunction Function, string Key, string? Value)>? Steps(RecordedEvent logEvent) =>
            logEvent.Value is not { Kind: DatumKind.List, Items: { } items } ? null :
            [
                .. items.Select(item => ParseOperation(item, logEvent.Line))
                    .Where(step => isOk || step.Function != TransactionFunction.Read)
                    .Select(step =>
                        (step.Function, step.Key, step.Function == TransactionFunction.Read ? null : step.Value)),
            ];
    }

    private static RecordedTransaction ParseTransaction(EventPairs.Pair pair, int number)
    {
        if ((pair.Call.Key ?? pair.End?.Key) is not null)
            throw new HistoryFormatException(
                pair.Call.Line, "a transaction has no member 'key'; name the keys in its operations, [[:r :x 1]].");
        CheckAnswer(pair);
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
        // Logs often omit the reads of a transaction that did not commit, so nil means unknown
        // there.
        var operations = Array.ConvertAll(items, item => ParseOperation(item, source.Line));
        foreach (var (item, operation) in items.Zip(operations))
        {
            var needsValue = outcome == TransactionOutcome.Committed || operation.Function != TransactionFunction.Read;
            if (needsValue && item.Items!.Length < 3)
                throw new HistoryFormatException(
                    source.Line, $"'{Texts.Shown(item.ToText())}' has no value; write one, or nil for nothing.");
        }

        if (outcome != TransactionOutcome.Committed)
        {
            operations = Array.FindAll(
                operations,
                operation => operation is not { Function: TransactionFunction.Read, Value: null, Elements: null });
        }

        return new(
            string.Create(CultureInfo.InvariantCulture, $"T{number}"), pair.Call.Process, pair.Invoked, pair.Returned)
        {
            Outcome = outcome,
            Operations = operations,
            Line = pair.Call.Line,
        };
    }

    private static bool IsOperation(Datum item) =>
        item is { Kind: DatumKind.List, Items: [var name, { IsNil: false }, ..] and { Length: <= 3 } }
            && name.Kind is DatumKind.Keyword or DatumKind.Quoted && ParseFunction(name.Text) is not null;

    private static TransactionOperation ParseOperation(Datum item, int line)
    {
        if (!IsOperation(item))
            throw new HistoryFormatException(line,
                $"'{Texts.Shown(item.ToText())}' is no operation of a transaction; there are [:r :x 1], [:w :x 2] and [:append :y 3].");
        var function = ParseFunction(item.Items![0].Text)!.Value;
        var record = item.Items[1].ToText()!;
        var value = item.Items.Length > 2 ? item.Items[2] : Datum.Nil;
        return function == TransactionFunction.Read && value is { Kind: DatumKind.List, Items: { } elements }
            ? new(function, record) { Elements = Array.ConvertAll(elements, element => element.ToText() ?? "nil") }
            : new(function, record, value.ToText());
    }
}
