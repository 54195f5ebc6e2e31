using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>Why a history is impossible before any order is looked for.</summary>
internal sealed record ReadAnomaly(string Anomaly, string Sentence, int[] Transactions)
{
    /// <summary>A value that was read, and that nobody wrote.</summary>
    public string? UnwrittenValue { get; init; }
}

/// <summary>
/// Finds the writer of each value read. It covers committed transactions, and those with an unknown
/// outcome whose values a committed one read. It also finds reads that no order could explain.
/// </summary>
internal sealed partial class ReadsFrom
{
    private readonly TransactionHistory _history;
    private readonly IReadOnlyList<RecordedTransaction> _transactions;
    private readonly Dictionary<string, int> _keyByName = [];
    private readonly Dictionary<(int Key, string? Value), Writers> _writersByValue = [];
    private readonly Dictionary<(int Key, int Transaction), string?> _finalWrites = [];
    private readonly HashSet<int> _repeatedAppenders = [];
    private readonly Queue<int> _uncheckedTransactions = [];
    private readonly bool[] _hasCommitted;
    private Dictionary<string, int>? _transactionByName;

    public ReadsFrom(TransactionHistory history)
    {
        (_history, _transactions) = (history, history.Transactions);
        _hasCommitted = new bool[_transactions.Count];
        for (var transaction = 0; transaction < _transactions.Count; transaction++) IndexWrites(transaction);
        Refusal = Records.Find(record => record.IsList && record.RegisterUser >= 0) is { } both
            ? $"{history.FormatLinePrefix(Math.Max(both.ListUser, both.RegisterUser))}{both.Name} is a list to {_transactions[both.ListUser].Name} "
                + $"and a register to {_transactions[both.RegisterUser].Name}: give them names of their own."
            : null;
        if (Refusal is null) CheckAllReads();
    }

    /// <summary>All records, by their numbers.</summary>
    public List<RecordState> Records { get; } = [];

    /// <summary>
    /// The accesses of each transaction that counts, one per record, grouped by transaction.
    /// </summary>
    public List<RecordAccess> Accesses { get; } = [];

    /// <summary>Why the history cannot be judged; null when it can.</summary>
    public string? Refusal { get; }

    /// <summary>
    /// A value that nobody wrote, a list that grew in two ways, a transaction that does not agree
    /// with itself.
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
    public bool IsUnread(RecordAccess access) => _writersByValue[(access.Key, _finalWrites[(access.Key, access.Transaction)])].ListPosition == 0;

    /// <summary>Records a transaction's writes, whether it committed or not.</summary>
    private void IndexWrites(int transaction)
    {
        foreach (var operation in _transactions[transaction].Operations)
        {
            ref var key = ref CollectionsMarshal.GetValueRefOrAddDefault(_keyByName, operation.Key, out var isKnown);
            if (!isKnown)
            {
                key = Records.Count;
                Records.Add(new(operation.Key));
            }

            var isList = operation.Function == TransactionFunction.Append || operation.Elements is not null;
            if (isList)
                Records[key].ListUser = transaction;
            else if (operation.Function == TransactionFunction.Write || operation.Value is not null)
                Records[key].RegisterUser = transaction;
            if (operation.Function == TransactionFunction.Read) continue;
            ref var writers = ref CollectionsMarshal.GetValueRefOrAddDefault(_writersByValue, (key, operation.Value), out _);
            if (isList || !writers.Contains(transaction)) writers.Add(transaction);
            ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_finalWrites, (key, transaction), out var isSecond);
            last = operation.Value;
            if (isList && isSecond) _repeatedAppenders.Add(transaction);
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
        if (record.LastOperation is not { } known)
        {
            record.LastOperation = read;
            access.VersionRead = ResolveRead(reader, access.Key, read);
            return;
        }

        var own = known.Function == TransactionFunction.Write;
        var writer = own ? _transactions[reader].Name : known.Writer;
        if (read.Value == known.Value && (read.Writer is null || writer is null || read.Writer == writer)) return;
        ImpossibleRead = new(
            "impossible",
            own
                ? $"{NameOf(reader)} read {read.Key} = {read.ShortValue} after it had itself written {known.ShortValue}."
                : $"{NameOf(reader)} read {read.Key} twice, and saw {known.ShortValue} and then {read.ShortValue}{(read.Value == known.Value ? " of another transaction" : "")}.",
            [reader]);
    }

    /// <summary>The transaction whose value was read from a register.</summary>
    private int ResolveRead(int reader, int key, TransactionOperation read)
    {
        var writer = read.Writer is { } name ? FindNamedWriter(name, key, read) : FindOnlyWriter(reader, key, read);
        if (writer == RecordAccess.NoVersion)
        {
            var isOwn = _writersByValue.GetValueOrDefault((key, read.Value)).Contains(reader);
            var nobody = read.Writer switch
            {
                null when isOwn => $"only {NameOf(reader)} itself wrote, and later",
                null => "nobody wrote",
                TransactionOperation.Initially => "was not there at first",
                var named => $"{named} never wrote",
            };
            ImpossibleRead ??= new(
                "impossible", $"{NameOf(reader)} read {read.Key} = {read.ShortValue}, which {nobody}.", [reader])
            {
                UnwrittenValue = read.Writer is null && !isOwn ? read.Value : null,
            };
        }

        if (writer < 0) return writer;
        if (_finalWrites[(key, writer)] != read.Value) ReportIntermediateRead(reader, writer, key, read);
        return TryObserveWriter(reader, writer, read) ? writer : RecordAccess.NoVersion;
    }

    /// <summary>The only transaction that can have written the value read.</summary>
    private int FindOnlyWriter(int reader, int key, TransactionOperation read)
    {
        var (count, writer) = _writersByValue.GetValueOrDefault((key, read.Value)).CountOthers(reader);
        var isInitial = _history.Initial(read.Key) == read.Value;
        if (count + (isInitial ? 1 : 0) > 1) throw CreateAmbiguityError(reader, key, read.Value, isInitial);
        return count == 1 ? writer : isInitial ? RecordAccess.InitialVersion : RecordAccess.NoVersion;
    }

    private int FindNamedWriter(string name, int key, TransactionOperation read)
    {
        if (name == TransactionOperation.Initially)
            return _history.Initial(read.Key) == read.Value ? RecordAccess.InitialVersion : RecordAccess.NoVersion;
        _transactionByName ??= _transactions.Index().ToDictionary(indexed => indexed.Item.Name, indexed => indexed.Index);
        if (!_transactionByName.TryGetValue(name, out var writer) || !_finalWrites.TryGetValue((key, writer), out var last))
            return RecordAccess.NoVersion;
        var wrote = last == read.Value || _transactions[writer].Operations.Any(operation =>
            operation.Function == TransactionFunction.Write
            && operation.Key == read.Key
            && operation.Value == read.Value);
        return wrote ? writer : RecordAccess.NoVersion;
    }

    /// <summary>Somebody who counts saw a value: false when its writer had aborted.</summary>
    private bool TryObserveWriter(int reader, int writer, TransactionOperation read)
    {
        if (_transactions[writer].Outcome != TransactionOutcome.Aborted)
        {
            MarkCommitted(writer);
            return true;
        }

        AbortedRead ??= new(
            "G1a aborted read",
            $"{NameOf(reader)} read {read.Key} = {read.ShortValue}, but {NameOf(writer)}, which wrote that, was aborted.",
            [writer, reader]);
        return false;
    }

    private void ReportIntermediateRead(int reader, int writer, int key, TransactionOperation read) =>
        IntermediateRead ??= new("G1b intermediate read", $"{NameOf(reader)} read {read.Key} = {read.ShortValue}, "
            + (Records[key].IsList
                ? $"to which {NameOf(writer)} itself then appended {Texts.Quoted(_finalWrites[(key, writer)])}."
                : $"which {NameOf(writer)} itself then replaced by {Texts.Quoted(_finalWrites[(key, writer)])}."),
            [writer, reader]);

    private ArgumentException CreateAmbiguityError(int reader, int key, string? value, bool isInitial)
    {
        var writers = _writersByValue[(key, value)];
        var record = Records[key];
        var who = isInitial ? $"was there at the beginning and was written by {NameOf(writers.CountOthers(reader).One)}"
            : $"was written twice, by {NameOf(writers.First)} and by {NameOf(writers.Second)}";
        return new(
            $"{_history.FormatLinePrefix(reader)}{NameOf(reader)} read {record.Name} = {Texts.Quoted(value)}, which {who}: write each value to a record once, "
                + "or record with each read who wrote what it saw.");
    }

    private string NameOf(int transaction) => _transactions[transaction].Name;
}
