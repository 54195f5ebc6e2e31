using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Puts a verdict on a store's history into plain words, and points at its proof.
/// </summary>
internal static class StoreExplanation
{
    /// <summary>A story has room for this many operations.</summary>
    private const int MaxOperations = 3;

    /// <summary>Whether the history has only the operations that these sentences know.</summary>
    public static bool CanExplain(Linearizability verdict) => verdict.Model is KeyValueModel
        && verdict.Core.All(operation => operation.Function is "get" or "put" or "append" or "cas");

    public static Violation CreateViolation(Linearizability verdict)
    {
        var core = verdict.Core.Where(operation => operation.Outcome == Outcome.Ok)
            .OrderBy(operation => operation.Returned).ToList();
        var answers = string.Join("; ", core.Select(operation => $"{operation.Client} hears that {DescribeAnswer(operation)}"));
        var sentence = core.Count is > 0 and <= MaxOperations + 1
            ? $"No order of the requests explains this: {answers}."
            : verdict.Reason;
        var violation = new Violation(Property.Linearizability, sentence)
        {
            Explains = Answers(core.TakeLast(MaxOperations)),
        };
        if (core is not [.., { Function: "get" } read]) return violation;
        return core.FindLast(operation => operation.Precedes(read)) switch
        {
            { Function: "get" } earlier when earlier.Result != read.Result => violation with
            {
                Headline = $"Two reads of {read.Key} contradict each other",
                Message = $"{earlier.Client} had already read {FormatValue(earlier.Result)}, "
                    + $"and no later write explains why {read.Client} gets {FormatValue(read.Result)}.",
            },
            { } write when MissesWrite(read, write) => violation with
            {
                Headline = $"{read.Client} misses "
                    + (write.Client == read.Client ? "its own write" : $"{write.Client}'s write"),
                Message = $"The write of {FormatValue(write.Argument)} to {read.Key} was done before the read began, "
                    + $"yet {read.Client} gets {FormatValue(read.Result)}.",
            },
            _ => violation,
        };
    }

    /// <summary>Explains the messages that bring these operations their answers.</summary>
    public static Func<TraceRecord, string?> Answers(IEnumerable<Operation> operations) => record => operations
        .Where(operation => record.Kind == TraceKind.Delivered && record.Time.Ticks == operation.Returned)
        .Where(operation => operation.Client.StartsWith(record.Node.Name, StringComparison.Ordinal))
        .Select(operation => $"{record.Peer} tells {record.Node} that {DescribeAnswer(operation)}.")
        .FirstOrDefault();

    private static bool MissesWrite(Operation read, Operation write) => write is { Argument: { } value, Result: not "false" }
        && read.Result?.Contains(value, StringComparison.Ordinal) != true;

    private static string DescribeAnswer(Operation operation) => operation switch
    {
        { Function: "get" } => $"{FormatKey(operation)} holds {FormatValue(operation.Result)}",
        { Result: "false" } => $"its conditional write of {FormatValue(operation.Argument)} to {FormatKey(operation)} is refused",
        { Result: "true" } =>
            $"it changed {FormatKey(operation)} from {FormatValue(operation.Expected)} to {FormatValue(operation.Argument)}",
        { Function: "append" } => $"its append of {FormatValue(operation.Argument)} to {FormatKey(operation)} is done",
        _ => $"its write of {FormatValue(operation.Argument)} to {FormatKey(operation)} is done",
    };

    /// <summary>A key may be a number, and a bare number would read as a value.</summary>
    private static string? FormatKey(Operation operation) =>
        operation.Key is [>= '0' and <= '9', ..] ? $"key {operation.Key}" : operation.Key;

    private static string FormatValue(string? value) =>
        string.IsNullOrEmpty(value) ? "nothing" : $"“{Words.Tail(value.TrimEnd(','), 30)}”";
}
