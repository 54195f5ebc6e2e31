namespace Workbook.Check;

/// <summary>Says in a sentence why one transaction comes before another.</summary>
internal sealed class EdgeDescriber(
    TransactionHistory history, Dependencies dependencies, ReadsFrom readsFrom, bool hasSnapshots)
{
    public Precedence Describe(Edge edge)
    {
        var first = dependencies.TransactionAt(edge.From);
        var second = dependencies.TransactionAt(edge.To);
        if (edge.Kind == PrecedenceKind.RealTime)
            return new(first, second, edge.Kind,
                $"{first.Name} finished at {history.FormatMoment(first.Returned)}, "
                    + $"before {second.Name} began at {history.FormatMoment(second.Invoked)}.");

        var record = readsFrom.Records[edge.Key];
        var earlier = first.Name;
        var later = second.Name;
        var key = record.Name;
        var because = (edge.Kind, record.IsList) switch
        {
            (PrecedenceKind.WriteRead, false) => $"{later} read {key} = {FormatRead(second, record)}, which {earlier} wrote",
            (PrecedenceKind.WriteRead, true) =>
                $"{later} read {key} = {FormatRead(second, record)}, where {earlier} had appended {FormatWrite(first, record)}",
            (PrecedenceKind.ReadWrite, false) =>
                $"{earlier} read {key} = {FormatRead(first, record)}, which {later} replaced with {FormatWrite(second, record)}",
            (PrecedenceKind.ReadWrite, true) =>
                $"{earlier} read {key} = {FormatRead(first, record)}, to which {later} then appended {FormatWrite(second, record)}",
            (_, false) =>
                $"{earlier} wrote {key} = {FormatWrite(first, record)}, which {later} replaced with {FormatWrite(second, record)}",
            _ =>
                $"{earlier} appended {FormatWrite(first, record)} to {key}, and {later} then appended {FormatWrite(second, record)}",
        };
        var follows = !hasSnapshots ? $"{earlier} must come before {later}"
            : edge.Kind == PrecedenceKind.ReadWrite ? $"{earlier} must start before {later} commits"
            : $"{earlier} must commit before {later} starts";
        var sentence = !edge.IsAssumed ? $"{because}, so {follows}."
            : $"Suppose that {because}{(hasSnapshots ? $", so that {follows}" : "")}; "
                + "the opposite order leads to a cycle, too.";
        return new(first, second, edge.Kind, sentence) { Key = key };
    }

    /// <summary>The value of the transaction's first read of the record.</summary>
    private static string FormatRead(RecordedTransaction transaction, RecordState record)
    {
        var read = transaction.Operations.First(
            operation => operation.Key == record.Name && operation.Function == TransactionFunction.Read);
        return record.IsList && read.Elements is null ? "[]" : read.ShortValue;
    }

    /// <summary>The last value it wrote there, which is the one that others can see.</summary>
    private static string FormatWrite(RecordedTransaction transaction, RecordState record) =>
        transaction.Operations.Last(
            operation => operation.Key == record.Name && operation.Function != TransactionFunction.Read).ShortValue;
}
