using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>A read that is wrong in every order of the transactions.</summary>
internal sealed record ReadAnomaly(string Anomaly, string Sentence, int[] Transactions)
{
    /// <summary>A value that was read, and that nobody wrote.</summary>
    public string? UnwrittenValue { get; init; }
}

/// <summary>
/// The reads-from relation: the writer of each value read. It covers committed transactions, and
/// those with an unknown outcome whose values a committed one read.
/// </summary>
/// <remarks>
/// A first pass indexes all writes by their values. A second pass replays each committed
/// transaction, and looks up the values that it read. That also finds the anomalies that need no
/// cycle, such as Adya's G1a and G1b. Transactions and records are known by their indexes.
/// </remarks>
internal sealed partial class ReadsFrom
{
    private readonly TransactionHistory _history;
    private readonly IReadOnlyList<RecordedTransaction> _transactions;
    private readonly Dictionary<string, int> _keyByName = [];
    private readonly Dictionary<(int Key, string? Value), Writers> _writersByValue = [];
    private readonly Dictionary<(int Key, int Transaction), string?> _finalWrites = [];

    // The transactions that appended to one list more than once.
    private readonly HashSet<int> _repeatedAppenders = [];
    private readonly Queue<int> _uncheckedTransactions = [];
    private readonly bool[] _hasCommitted;
    private Dictionary<string, int>? _transactionByName;

    public ReadsFrom(TransactionHistory history)
    {
        _history = history;
        _transactions = history.Transactions;
        _hasCommitted = new bool[_transactions.Count];
        for (var transaction = 0; transaction < _transactions.Count; transaction++) IndexWrites(transaction);

        // A record must not be used both as a list and as a register. -1 means no user.
        var mixedRecord = Records.Find(record => record.IsList && record.RegisterUser >= 0);
        if (mixedRecord is null) CheckAllReads();
        else Refusal = DescribeMixedUse(mixedRecord);
    }

    /// <summary>All records, by their numbers.</summary>
    public List<RecordState> Records { get; } = [];

    /// <summary>
    /// The accesses of each committed transaction, one per record, grouped by transaction.
    /// </summary>
    public List<RecordAccess> Accesses { get; } = [];

    /// <summary>Why the history cannot be judged; null when it can.</summary>
    public string? Refusal { get; }

    /// <summary>
    /// A read that no store could return: a value that nobody wrote, a list that contradicts
    /// another list, or a value that contradicts the reader's own earlier operations.
    /// </summary>
    public ReadAnomaly? ImpossibleRead { get; private set; }

    /// <summary>A value of an aborted transaction was read (G1a).</summary>
    public ReadAnomaly? AbortedRead { get; private set; }

    /// <summary>A value was read that its writer then replaced (G1b).</summary>
    public ReadAnomaly? IntermediateRead { get; private set; }

    /// <summary>
    /// Whether a transaction committed, or a committed one saw one of its writes.
    /// </summary>
    public bool HasCommitted(int transaction) => _hasCommitted[transaction];

    /// <summary>Whether a transaction appended something that nobody read.</summary>
    public bool IsUnread(RecordAccess access)
    {
        var lastElement = _finalWrites[(access.Key, access.Transaction)];
        return _writersByValue[(access.Key, lastElement)].ListPosition == 0;
    }

    private string DescribeMixedUse(RecordState record)
    {
        var prefix = _history.FormatLinePrefix(Math.Max(record.ListUser, record.RegisterUser));
        return $"{prefix}{record.Name} is a list to {NameOf(record.ListUser)} "
            + $"and a register to {NameOf(record.RegisterUser)}: give them names of their own.";
    }

    private int InternKey(string name)
    {
        if (_keyByName.TryGetValue(name, out var key)) return key;

        key = Records.Count;
        _keyByName.Add(name, key);
        Records.Add(new(name));
        return key;
    }

    /// <summary>Records a transaction's writes, whether it committed or not.</summary>
    private void IndexWrites(int transaction)
    {
        foreach (var operation in _transactions[transaction].Operations)
        {
            var key = InternKey(operation.Key);
            var isList = operation.Function == TransactionFunction.Append || operation.Elements is not null;
            if (isList)
                Records[key].ListUser = transaction;
            else if (operation.Function == TransactionFunction.Write || operation.Value is not null)
                Records[key].RegisterUser = transaction;
            if (operation.Function == TransactionFunction.Read) continue;

            ref var writers =
                ref CollectionsMarshal.GetValueRefOrAddDefault(_writersByValue, (key, operation.Value), out _);

            // A repeated append counts again, because the list then holds the value twice.
            if (isList || !writers.Contains(transaction)) writers.Add(transaction);

            ref var finalWrite =
                ref CollectionsMarshal.GetValueRefOrAddDefault(_finalWrites, (key, transaction), out var wroteBefore);
            finalWrite = operation.Value;
            if (isList && wroteBefore) _repeatedAppenders.Add(transaction);
        }
    }

    private void CheckAllReads()
    {
        for (var transaction = 0; transaction < _transactions.Count; transaction++)
        {
            if (_transactions[transaction].Outcome == TransactionOutcome.Committed) MarkCommitted(transaction);
            while (ImpossibleRead is null && _uncheckedTransactions.TryDequeue(out var next)) CheckTransaction(next);
        }

        if (ImpossibleRead is null) CheckListReads();
    }

    private void MarkCommitted(int transaction)
    {
        if (_hasCommitted[transaction]) return;
        _hasCommitted[transaction] = true;
        _uncheckedTransactions.Enqueue(transaction);
    }

    private void CheckTransaction(int transaction)
    {
        LongWork.ThrowIfInterrupted();
        foreach (var operation in _transactions[transaction].Operations)
        {
            var key = _keyByName[operation.Key];
            var record = Records[key];
            if (record.CurrentTransaction != transaction)
            {
                record.BeginTransaction(transaction, Accesses.Count);
                Accesses.Add(new(transaction, key));
            }

            ref var access = ref CollectionsMarshal.AsSpan(Accesses)[record.AccessIndex];
            if (operation.Function == TransactionFunction.Read)
            {
                if (record.IsList) ReadList(ref access, record, operation);
                else ReadRegister(ref access, record, operation);
                if (ImpossibleRead is not null) return;
                continue;
            }

            access.Writes = true;
            if (record.IsList) record.OwnAppends.Add(operation.Value);
            else record.LastOperation = operation;
        }
    }

    private void ReadRegister(ref RecordAccess access, RecordState record, TransactionOperation read)
    {
        var reader = access.Transaction;
        if (record.LastOperation is not { } previous)
        {
            record.LastOperation = read;
            access.VersionRead = ResolveRead(reader, access.Key, read);
            return;
        }

        // A later read must agree with the transaction's own last access.
        var followsOwnWrite = previous.Function == TransactionFunction.Write;
        var expectedWriter = followsOwnWrite ? NameOf(reader) : previous.Writer;
        var isSameValue = read.Value == previous.Value;
        var mayBeSameWriter = read.Writer is null || expectedWriter is null || read.Writer == expectedWriter;
        if (isSameValue && mayBeSameWriter) return;

        var secondValue = isSameValue ? $"{read.ShortValue} of another transaction" : read.ShortValue;
        var sentence = followsOwnWrite
            ? $"{DescribeRead(reader, read)} after it had itself written {previous.ShortValue}."
            : $"{NameOf(reader)} read {read.Key} twice, and saw {previous.ShortValue} and then {secondValue}.";
        ReportImpossibleRead(sentence, reader);
    }

    /// <summary>The transaction whose value was read from a register.</summary>
    private int ResolveRead(int reader, int key, TransactionOperation read)
    {
        var writer = read.Writer is { } name ? FindNamedWriter(name, key, read) : FindOnlyWriter(reader, key, read);
        if (writer == RecordAccess.NoVersion) ReportGarbageRead(reader, key, read);
        if (writer is RecordAccess.NoVersion or RecordAccess.InitialVersion) return writer;

        if (_finalWrites[(key, writer)] != read.Value) ReportIntermediateRead(reader, writer, key, read);
        return TryObserveWriter(reader, writer, read) ? writer : RecordAccess.NoVersion;
    }

    /// <summary>The only transaction that can have written the value read.</summary>
    private int FindOnlyWriter(int reader, int key, TransactionOperation read)
    {
        var (count, writer) = _writersByValue.GetValueOrDefault((key, read.Value)).CountOthers(reader);
        var isInitial = _history.InitialValueOf(read.Key) == read.Value;
        var sourceCount = isInitial ? count + 1 : count;
        if (sourceCount > 1) throw CreateAmbiguityError(reader, key, read.Value, isInitial);

        if (count == 1) return writer;
        return isInitial ? RecordAccess.InitialVersion : RecordAccess.NoVersion;
    }

    private int FindNamedWriter(string name, int key, TransactionOperation read)
    {
        if (name == TransactionOperation.Initially)
            return _history.InitialValueOf(read.Key) == read.Value
                ? RecordAccess.InitialVersion
                : RecordAccess.NoVersion;

        _transactionByName ??= _transactions.Index().ToDictionary(entry => entry.Item.Name, entry => entry.Index);
        if (!_transactionByName.TryGetValue(name, out var writer)) return RecordAccess.NoVersion;
        if (!_finalWrites.TryGetValue((key, writer), out var finalWrite)) return RecordAccess.NoVersion;
        if (finalWrite == read.Value) return writer;

        var wroteValue = _transactions[writer].Operations.Any(operation =>
            operation.Function == TransactionFunction.Write
            && operation.Key == read.Key
            && operation.Value == read.Value);
        return wroteValue ? writer : RecordAccess.NoVersion;
    }

    /// <summary>Marks the writer of a value read as committed. False if it had aborted.</summary>
    private bool TryObserveWriter(int reader, int writer, TransactionOperation read)
    {
        if (_transactions[writer].Outcome != TransactionOutcome.Aborted)
        {
            MarkCommitted(writer);
            return true;
        }

        AbortedRead ??= new(
            Anomalies.AbortedRead,
            $"{DescribeRead(reader, read)}, but {NameOf(writer)}, which wrote that, was aborted.",
            [writer, reader]);
        return false;
    }

    private void ReportImpossibleRead(string sentence, params int[] transactions) =>
        ImpossibleRead ??= new(Anomalies.ImpossibleRead, sentence, transactions);

    /// <summary>Reports a read of a value that no other transaction wrote.</summary>
    private void ReportGarbageRead(int reader, int key, TransactionOperation read)
    {
        var isOwnValue = _writersByValue.GetValueOrDefault((key, read.Value)).Contains(reader);
        var problem = read.Writer switch
        {
            null when isOwnValue => $"only {NameOf(reader)} itself wrote, and later",
            null => "nobody wrote",
            TransactionOperation.Initially => "was not there at first",
            _ => $"{read.Writer} never wrote",
        };
        ImpossibleRead ??= new(Anomalies.ImpossibleRead, $"{DescribeRead(reader, read)}, which {problem}.", [reader])
        {
            UnwrittenValue = read.Writer is null && !isOwnValue ? read.Value : null,
        };
    }

    private void ReportIntermediateRead(int reader, int writer, int key, TransactionOperation read)
    {
        if (IntermediateRead is not null) return;

        var finalValue = Texts.Quote(_finalWrites[(key, writer)]);
        var sentence = Records[key].IsList
            ? $"{DescribeRead(reader, read)}, to which {NameOf(writer)} itself then appended {finalValue}."
            : $"{DescribeRead(reader, read)}, which {NameOf(writer)} itself then replaced by {finalValue}.";
        IntermediateRead = new(Anomalies.IntermediateRead, sentence, [writer, reader]);
    }

    private ArgumentException CreateAmbiguityError(int reader, int key, string? value, bool isInitial)
    {
        var writers = _writersByValue[(key, value)];
        var record = Records[key];
        var problem = isInitial
            ? $"was there at the beginning and was written by {NameOf(writers.CountOthers(reader).Writer)}"
            : $"was written twice, by {NameOf(writers.First)} and by {NameOf(writers.Second)}";
        return new(
            $"{_history.FormatLinePrefix(reader)}{NameOf(reader)} read {record.Name} = {Texts.Quote(value)}, "
                + $"which {problem}: write each value to a record once, "
                + "or record with each read who wrote what it saw.");
    }

    private string DescribeRead(int reader, TransactionOperation read) =>
        $"{NameOf(reader)} read {read.Key} = {read.ShortValue}";

    private string NameOf(int transaction) => _transactions[transaction].Name;
}
