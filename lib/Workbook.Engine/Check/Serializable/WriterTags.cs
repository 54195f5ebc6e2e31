namespace Workbook.Check;

/// <summary>
/// A store tags each value with its writer, so that the checker can tell equal values apart. A
/// changed protocol may get its tags wrong while its values are right, and that is no anomaly.
/// </summary>
internal static class WriterTags
{
    /// <summary>
    /// Replaces each tag that the history contradicts. If only one transaction can have written the
    /// value, the read gets its name. If several can, the read is left out.
    /// </summary>
    /// <param name="doubt">A sentence about the first read that was left out; null for none.</param>
    /// <returns>Null if no tag had to change.</returns>
    public static TransactionHistory? Correct(TransactionHistory history, out string? doubt)
    {
        var writersByValue = (
            from transaction in history.Transactions
            from write in transaction.Operations
            where write.Function == TransactionFunction.Write
            select (write, transaction.Name)).ToLookup(pair => (pair.write.Key, pair.write.Value), pair => pair.Name);
        string? firstDoubt = null;
        var hasChanged = false;
        var corrected = history.WithTransactions(history.Transactions.Select(transaction => transaction with
        {
            Operations = [.. transaction.Operations.SelectMany(operation => CorrectRead(transaction, operation))],
        }));
        doubt = firstDoubt;
        return hasChanged ? corrected : null;

        TransactionOperation[] CorrectRead(RecordedTransaction reader, TransactionOperation read)
        {
            if (read.Function != TransactionFunction.Read) return [read];
            var writers = writersByValue[(read.Key, read.Value)].Distinct().ToList();
            if (history.InitialValueOf(read.Key) == read.Value) writers.Add(TransactionOperation.Initially);
            if (writers.Count == 0 || writers.Contains(read.Writer!)) return [read];

            hasChanged = true;
            if (writers.Count == 1) return [read with { Writer = writers[0] }];
            if (reader.Outcome == TransactionOutcome.Committed)
            {
                firstDoubt ??= $"{reader.Name} read {read.Key} = {read.Value}, which was written more than once, "
                    + "and the protocol does not name a transaction that wrote it.";
            }

            return [];
        }
    }
}
