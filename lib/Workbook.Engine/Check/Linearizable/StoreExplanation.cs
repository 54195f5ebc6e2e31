using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Puts a verdict on a store's history into plain words, and points at its proof.
/// </summary>
internal static class StoreExplanation
{
    /// <summary>The most operations whose answers are marked in the picture of a run.</summary>
    private const int MaxMarkedAnswers = 3;

    private const int MaxAnswersInSentence = 4;
    private const int MaxValueLength = 30;

    /// <summary>Whether the history has only the operations that these sentences know.</summary>
    public static bool CanExplain(Linearizability verdict) => verdict.Model is KeyValueModel
        && verdict.Core.All(operation => operation.Function is "get" or "put" or "append" or "cas");

    public static Violation CreateViolation(Linearizability verdict)
    {
        var core = verdict.Core.Where(operation => operation.Outcome == Outcome.Ok)
            .OrderBy(operation => operation.Returned).ToList();
        var answers = core.Select(operation => $"{operation.Client} hears that {DescribeAnswer(operation)}");
        var sentence = core.Count is > 0 and <= MaxAnswersInSentence
            ? $"No order of the requests explains this: {string.Join("; ", answers)}."
            : verdict.Reason;
        var violation = new Violation(Property.Linearizability, sentence)
        {
            Explains = ExplainAnswers(core.TakeLast(MaxMarkedAnswers)),
        };

        // If the last operation is a read, a more specific headline may fit.
        if (core is not [.., { Function: "get" } read]) return violation;
        if (core.FindLast(operation => operation.Precedes(read)) is not { } previous) return violation;

        if (previous.Function == "get" && previous.Result != read.Result)
        {
            return violation with
            {
                Headline = $"Two reads of {read.Key} contradict each other",
                Message = $"{previous.Client} had already read {FormatValue(previous.Result)}, "
                    + $"and no later write explains why {read.Client} gets {FormatValue(read.Result)}.",
            };
        }

        if (!MissesWrite(read, previous)) return violation;

        var missedWrite = previous.Client == read.Client ? "its own write" : $"{previous.Client}'s write";
        return violation with
        {
            Headline = $"{read.Client} misses {missedWrite}",
            Message = $"The write of {FormatValue(previous.Argument)} to {read.Key} was done before the read began, "
                + $"yet {read.Client} gets {FormatValue(read.Result)}.",
        };
    }

    /// <summary>Explains the messages that bring these operations their answers.</summary>
    public static Func<TraceRecord, string?> ExplainAnswers(IEnumerable<Operation> operations)
    {
        return record =>
        {
            var operation = operations.FirstOrDefault(operation => IsAnswerTo(record, operation));
            return operation is null ? null : $"{record.Peer} tells {record.Node} that {DescribeAnswer(operation)}.";
        };
    }

    private static bool IsAnswerTo(TraceRecord record, Operation operation) =>
        record.Kind == TraceKind.Delivered
        && record.Time.Ticks == operation.Returned
        && operation.Client.StartsWith(record.Node.Name, StringComparison.Ordinal);

    private static bool MissesWrite(Operation read, Operation write)
    {
        // A read writes nothing, and neither does a refused compare-and-set.
        if (write.Argument is null || write.Result == "false") return false;
        return read.Result is null || !read.Result.Contains(write.Argument, StringComparison.Ordinal);
    }

    private static string DescribeAnswer(Operation operation)
    {
        var key = FormatKey(operation);
        var argument = FormatValue(operation.Argument);
        return operation switch
        {
            { Function: "get" } => $"{key} holds {FormatValue(operation.Result)}",
            { Result: "false" } => $"its conditional write of {argument} to {key} is refused",
            { Result: "true" } => $"it changed {key} from {FormatValue(operation.Expected)} to {argument}",
            { Function: "append" } => $"its append of {argument} to {key} is done",
            _ => $"its write of {argument} to {key} is done",
        };
    }

    /// <summary>A key may be a number, and a bare number would read as a value.</summary>
    private static string? FormatKey(Operation operation) =>
        operation.Key is [var first, ..] && char.IsAsciiDigit(first) ? $"key {operation.Key}" : operation.Key;

    private static string FormatValue(string? value) =>
        string.IsNullOrEmpty(value) ? "nothing" : $"“{Words.Tail(value.TrimEnd(','), MaxValueLength)}”";
}
