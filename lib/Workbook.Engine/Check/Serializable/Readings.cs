using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>Why a history is impossible before any order is looked for.</summary>
internal sealed record Misreading(string Anomaly, string Sentence, int[] Transactions)
{
    /// <summary>A value that was read, and that nobody wrote.</summary>
    public string? Nowhere { get; init; }
}

/// <summary>
/// Finds the writer of each value read. It covers committed transactions, and those with an unknown
/// outcome whose values a committed one read. It also finds reads that no order could explain.
/// </summary>
internal sealed partial class Readings
{
    private readonly TransactionHistory _history;
    private readonly IReadOnlyList<RecordedTransaction> _transactions;
    private readonly Dictionary<string, int> _keys = [];
    private readonly Dictionary<(int Key, string? Value), Writers> _writers = [];
    private readonly Dictionary<(int Key, int Transaction), string?> _last = [];
    private readonly HashSet<int> _appendedSeveral = [];
    private readonly Queue<int> _waiting = [];
    private readonly bool[] _counts;
    private Dictionary<string, int>? _names;

    public Readings(TransactionHistory history)
    {
        (_history, _transactions) = (history, history.Transactions);
        _counts = new bool[_transactions.Count];
        for (var transaction = 0; transaction < _transactions.Count; transaction++) Collect(transaction);
        Refusal = Records.Find(record => record.IsList && record.RegisterUser >= 0) is { } both
            ? $"{history.Where(Math.Max(both.ListUser, both.RegisterUser))}{both.Name} is a list to {_transactions[both.ListUser].Name} "
                + $"and a register to {_transactions[both.RegisterUser].Name}: give them names of their own."
            : null;
        if (Refusal is null) Look();
    }

    /// <summary>All records, by their numbers.</summary>
    public List<Record> Records { get; } = [];

    /// <summary>
    /// The accesses of each transaction that counts, one per record, grouped by transaction.
    /// </summary>
    public List<Touch> Touches { get; } = [];

    /// <summary>Why the history cannot be judged; null when it can.</summary>
    public string? Refusal { get; }

    /// <summary>
    /// A value that nobody wrote, a list that grew in two ways, a transaction that does not agree
    /// with itself.
    /// </summary>
    public Misreading? Impossible { get; private set; }

    /// <summary>A value of an aborted transaction was read (G1a).</summary>
    public Misreading? Aborted { get; private set; }

    /// <summary>A value was read that its writer then replaced (G1b).</summary>
    public Misreading? Intermediate { get; private set; }

    /// <summary>
    /// Whether a transaction committed, or a committed one saw one of its writes.
    /// </summary>
    public bool Counts(int transaction) => _counts[transaction];

    /// <summary>Whether a transaction appended something that nobody read.</summary>
    public bool IsUnread(Touch touch) => _writers[(touch.Key, _last[(touch.Key, touch.Transaction)])].Place == 0;

    /// <summary>Records a transaction's writes, whether it committed or not.</summary>
    private void Collect(int transaction)
    {
        foreach (var operation in _transactions[transaction].Operations)
        {
            ref var key = ref CollectionsMarshal.GetValueRefOrAddDefault(_keys, operation.Key, out var isKnown);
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
            ref var writers = ref CollectionsMarshal.GetValueRefOrAddDefault(_writers, (key, operation.Value), out _);
            if (isList || !writers.Has(transaction)) writers.Add(transaction);
            ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_last, (key, transaction), out var isSecond);
            last = operation.Value;
            if (isList && isSecond) _appendedSeveral.Add(transaction);
        }
    }

    private void Look()
    {
        for (var transaction = 0; transaction < _transactions.Count; transaction++)
        {
            if (_transactions[transaction].Outcome == TransactionOutcome.Committed) Count(transaction);
            while (Impossible is null && _waiting.TryDequeue(out var next)) Look(next);
        }

        if (Impossible is null) LookAtLists();
    }

    private void Count(int transaction)
    {
        if (_counts[transaction]) return;
        _counts[transaction] = true;
        _waiting.Enqueue(transaction);
    }

    private void Look(int transaction)
    {
        foreach (var operation in _transactions[transaction].Operations)
        {
            var key = _keys[operation.Key];
            var record = Records[key];
            if (record.Transaction != transaction)
            {
                record.Meet(transaction, Touches.Count);
                Touches.Add(new(transaction, key));
            }

            ref var touch = ref CollectionsMarshal.AsSpan(Touches)[record.Touch];
            if (operation.Function == TransactionFunction.Read)
            {
                if (record.IsList) ReadList(ref touch, record, operation);
                else ReadRegister(ref touch, record, operation);
                if (Impossible is not null) return;
                continue;
            }

            touch.Writes = true;
            if (record.IsList) record.Own.Add(operation.Value);
            else record.Known = operation;
        }
    }

    private void ReadRegister(ref Touch touch, Record record, TransactionOperation read)
    {
        var reader = touch.Transaction;
        if (record.Known is not { } known)
        {
            record.Known = read;
            touch.Read = Source(reader, touch.Key, read);
            return;
        }

        var own = known.Function == TransactionFunction.Write;
        var writer = own ? _transactions[reader].Name : known.Writer;
        if (read.Value == known.Value && (read.Writer is null || writer is null || read.Writer == writer)) return;
        Impossible = new(
            "impossible",
            own
                ? $"{Name(reader)} read {read.Key} = {read.Brief} after it had itself written {known.Brief}."
                : $"{Name(reader)} read {read.Key} twice, and saw {known.Brief} and then {read.Brief}{(read.Value == known.Value ? " of another transaction" : "")}.",
            [reader]);
    }

    /// <summary>The transaction whose value was read from a register.</summary>
    private int Source(int reader, int key, TransactionOperation read)
    {
        var writer = read.Writer is { } name ? Named(name, key, read) : Only(reader, key, read);
        if (writer == Touch.Nothing)
        {
            var isOwn = _writers.GetValueOrDefault((key, read.Value)).Has(reader);
            var nobody = read.Writer switch
            {
                null when isOwn => $"only {Name(reader)} itself wrote, and later",
                null => "nobody wrote",
                TransactionOperation.Initially => "was not there at first",
                var named => $"{named} never wrote",
            };
            Impossible ??= new(
                "impossible", $"{Name(reader)} read {read.Key} = {read.Brief}, which {nobody}.", [reader])
            {
                Nowhere = read.Writer is null && !isOwn ? read.Value : null,
            };
        }

        if (writer < 0) return writer;
        if (_last[(key, writer)] != read.Value) Replaced(reader, writer, key, read);
        return Seen(reader, writer, read) ? writer : Touch.Nothing;
    }

    /// <summary>The only transaction that can have written the value read.</summary>
    private int Only(int reader, int key, TransactionOperation read)
    {
        var (count, writer) = _writers.GetValueOrDefault((key, read.Value)).Except(reader);
        var isInitial = _history.Initial(read.Key) == read.Value;
        if (count + (isInitial ? 1 : 0) > 1) throw Twice(reader, key, read.Value, isInitial);
        return count == 1 ? writer : isInitial ? Touch.Beginning : Touch.Nothing;
    }

    private int Named(string name, int key, TransactionOperation read)
    {
        if (name == TransactionOperation.Initially)
            return _history.Initial(read.Key) == read.Value ? Touch.Beginning : Touch.Nothing;
        _names ??= _transactions.Index().ToDictionary(indexed => indexed.Item.Name, indexed => indexed.Index);
        if (!_names.TryGetValue(name, out var writer) || !_last.TryGetValue((key, writer), out var last))
            return Touch.Nothing;
        var wrote = last == read.Value || _transactions[writer].Operations.Any(operation =>
            operation.Function == TransactionFunction.Write
            && operation.Key == read.Key
            && operation.Value == read.Value);
        return wrote ? writer : Touch.Nothing;
    }

    /// <summary>Somebody who counts saw a value: false when its writer had aborted.</summary>
    private bool Seen(int reader, int writer, TransactionOperation read)
    {
        if (_transactions[writer].Outcome != TransactionOutcome.Aborted)
        {
            Count(writer);
            return true;
        }

        Aborted ??= new(
            "G1a aborted read",
            $"{Name(reader)} read {read.Key} = {read.Brief}, but {Name(writer)}, which wrote that, was aborted.",
            [writer, reader]);
        return false;
    }

    private void Replaced(int reader, int writer, int key, TransactionOperation read) =>
        Intermediate ??= new("G1b intermediate read", $"{Name(reader)} read {read.Key} = {read.Brief}, "
            + (Records[key].IsList
                ? $"to which {Name(writer)} itself then appended {Texts.Quoted(_last[(key, writer)])}."
                : $"which {Name(writer)} itself then replaced by {Texts.Quoted(_last[(key, writer)])}."),
            [writer, reader]);

    private ArgumentException Twice(int reader, int key, string? value, bool isInitial)
    {
        var writers = _writers[(key, value)];
        var record = Records[key];
        var who = isInitial ? $"was there at the beginning and was written by {Name(writers.Except(reader).One)}"
            : $"was written twice, by {Name(writers.First)} and by {Name(writers.Second)}";
        return new(
            $"{_history.Where(reader)}{Name(reader)} read {record.Name} = {Texts.Quoted(value)}, which {who}: write each value to a record once, "
                + "or record with each read who wrote what it saw.");
    }

    private string Name(int transaction) => _transactions[transaction].Name;
}
