namespace Workbook.Check;

/// <summary>Says in a sentence why one transaction comes before another.</summary>
internal sealed class PrecedenceWords(
    TransactionHistory history, Precedences known, Readings readings, bool hasSnapshots)
{
    public Precedence Say(Edge edge)
    {
        var first = known.Transaction(edge.From);
        var second = known.Transaction(edge.To);
        if (edge.Because == PrecedenceKind.RealTime)
            return new(first, second, edge.Because,
                $"{first.Name} finished at {history.Moment(first.Returned)}, "
                    + $"before {second.Name} began at {history.Moment(second.Invoked)}.");

        var record = readings.Records[edge.Key];
        var earlier = first.Name;
        var later = second.Name;
        var key = record.Name;
        var because = (edge.Because, record.IsList) switch
        {
            (PrecedenceKind.WriteRead, false) => $"{later} read {key} = {Seen(second, record)}, which {earlier} wrote",
            (PrecedenceKind.WriteRead, true) =>
                $"{later} read {key} = {Seen(second, record)}, where {earlier} had appended {Written(first, record)}",
            (PrecedenceKind.ReadWrite, false) =>
                $"{earlier} read {key} = {Seen(first, record)}, which {later} replaced with {Written(second, record)}",
            (PrecedenceKind.ReadWrite, true) =>
                $"{earlier} read {key} = {Seen(first, record)}, to which {later} then appended {Written(second, record)}",
            (_, false) =>
                $"{earlier} wrote {key} = {Written(first, record)}, which {later} replaced with {Written(second, record)}",
            _ =>
                $"{earlier} appended {Written(first, record)} to {key}, and {later} then appended {Written(second, record)}",
        };
        var follows = !hasSnapshots ? $"{earlier} must come before {later}"
            : edge.Because == PrecedenceKind.ReadWrite ? $"{earlier} must start before {later} commits"
            : $"{earlier} must commit before {later} starts";
        var sentence = !edge.IsSupposed ? $"{because}, so {follows}."
            : $"Suppose that {because}{(hasSnapshots ? $", so that {follows}" : "")}; "
                + "the opposite order leads to a cycle, too.";
        return new(first, second, edge.Because, sentence) { Key = key };
    }

    /// <summary>The value of the transaction's first read of the record.</summary>
    private static string Seen(RecordedTransaction transaction, Record record)
    {
        var read = transaction.Operations.First(
            operation => operation.Key == record.Name && operation.Function == TransactionFunction.Read);
        return record.IsList && read.Elements is null ? "[]" : read.Brief;
    }

    /// <summary>The last value it wrote there, which is the one that others can see.</summary>
    private static string Written(RecordedTransaction transaction, Record record) =>
        transaction.Operations.Last(
            operation => operation.Key == record.Name && operation.Function != TransactionFunction.Read).Brief;
}
