using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Puts a verdict on a history of reads and writes into plain words.</summary>
internal static class RegisterExplanation
{
    private const int MaxValueLength = 30;

    /// <summary>A violation that names the stale read; null if the proof shows none.</summary>
    public static Violation? CreateViolation(Linearizability verdict)
    {
        foreach (var step in verdict.Cycle.Where(IsMissedWrite))
        {
            var read = step.First;
            var write = step.Second;
            if (read.InWords is null || write.InWords is null) continue;

            // The write had taken effect if it was done, or if a finished read had seen it.
            var readsOfWrite = verdict.Cycle
                .Where(other => other is { Kind: ConstraintKind.Value, Rule: ValueRule.Seen } && other.First == write)
                .Select(other => other.Second);
            var witness = readsOfWrite.Prepend(write).FirstOrDefault(operation => operation.Precedes(read));
            if (witness?.InWords is not null) return DescribeStaleRead(verdict.History, read, witness);
        }

        return null;
    }

    /// <summary>
    /// Whether a read returned a value that is older than a write's. Only times, and reads of
    /// values, count as proof: any other step may be the half of the contradiction that is false.
    /// </summary>
    private static bool IsMissedWrite(Constraint step) =>
        step is { Kind: ConstraintKind.Value, Rule: ValueRule.Missed or ValueRule.Overwritten }
        && step.Premise.All(premise => premise.Kind == ConstraintKind.Time || premise.Rule == ValueRule.Seen);

    private static Violation DescribeStaleRead(History history, Operation read, Operation witness)
    {
        var hasOtherKeys = history.Operations.Any(operation => operation.Key != read.Key);
        var source = hasOtherKeys ? $" from {read.Key}" : "";
        var oldValue = FormatValue(read.Result);
        var isWrite = witness.Function == "write";
        var newValue = FormatValue(isWrite ? witness.Argument : witness.Result);
        var earlierEvent = (isWrite, IsOwn: witness.Client == read.Client) switch
        {
            (true, IsOwn: true) => $"writing {newValue}",
            (true, IsOwn: false) => $"{witness.Subject} had written {newValue}",
            (false, IsOwn: true) => $"reading {newValue}",
            (false, IsOwn: false) => $"{witness.Subject} had read {newValue}",
        };
        var (action, result) = read.Result is null
            ? ($"found {read.Key} empty", "no value")
            : ($"read {oldValue}{source}", $"the older value {oldValue}");
        var message = $"{witness.InWords} was done. Then {read.Subject} began a read{source}, and got {result}.";
        return new(Property.Linearizability, message) { Headline = $"{read.Subject} {action} after {earlierEvent}" };
    }

    private static string FormatValue(string? value) =>
        value is null ? "nothing" : Words.Cut(Texts.QuoteIfUnclear(value), MaxValueLength);
}
