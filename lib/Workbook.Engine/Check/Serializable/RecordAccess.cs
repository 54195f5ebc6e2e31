namespace Workbook.Check;

/// <summary>
/// A transaction's access to one record, as others can see it: the version that it read, and
/// whether it wrote a new one.
/// </summary>
internal record struct RecordAccess(int Transaction, int Key)
{
    /// <summary>The transaction read no version of the record, except perhaps its own.</summary>
    public const int NoVersion = -2;

    /// <summary>The transaction read the register's initial value.</summary>
    public const int InitialVersion = -1;

    /// <summary>
    /// The version that it read: the writer for a register, or the length for a list.
    /// </summary>
    public int VersionRead { get; set; } = NoVersion;

    public readonly bool Reads => VersionRead != NoVersion;

    public bool Writes { get; set; }
}

/// <summary>
/// A register or a list. <see cref="ReadsFrom"/> replays one transaction at a time, and also notes
/// here what the current one has done with the record.
/// </summary>
internal sealed class RecordState(string name)
{
    public string Name => name;

    /// <summary>A transaction that used it as a list; -1 when none did.</summary>
    public int ListUser { get; set; } = -1;

    /// <summary>A transaction that used it as a register; -1 when none did.</summary>
    public int RegisterUser { get; set; } = -1;

    public bool IsList => ListUser >= 0;

    /// <summary>The transaction that is being replayed.</summary>
    public int CurrentTransaction { get; set; } = -1;

    /// <summary>
    /// The index of the current transaction's access in <see cref="ReadsFrom.Accesses"/>.
    /// </summary>
    public int AccessIndex { get; set; }

    /// <summary>
    /// The current transaction's last write of the register, or else its first read. A further read
    /// must return the same value.
    /// </summary>
    public TransactionOperation? LastOperation { get; set; }

    /// <summary>
    /// The list's length at the current transaction's last read; -1 before its first.
    /// </summary>
    public int LastReadLength { get; set; }

    /// <summary>The current transaction's appends since its last read.</summary>
    public List<string?> OwnAppends { get; } = [];

    /// <summary>The longest list that anybody read. All others are prefixes of it.</summary>
    public string[] LongestList { get; set; } = [];

    /// <summary>The transaction that read the longest list.</summary>
    public int LongestReader { get; set; }

    /// <summary>For each element of the longest list: the transaction that appended it.</summary>
    public List<int> Writers { get; } = [];

    public void BeginTransaction(int transaction, int accessIndex)
    {
        CurrentTransaction = transaction;
        AccessIndex = accessIndex;
        LastOperation = null;
        LastReadLength = -1;
        OwnAppends.Clear();
    }
}

/// <summary>The transactions that wrote one value to a record.</summary>
internal record struct Writers
{
    /// <summary>The number of writers. Only the first two are kept.</summary>
    public int Count { get; private set; }

    public int First { get; private set; }

    public int Second { get; private set; }

    /// <summary>
    /// The place of the value in the list, from 1 on; 0 as long as nobody read it there.
    /// </summary>
    public int ListPosition { get; set; }

    public void Add(int transaction)
    {
        if (Count == 0) First = transaction;
        if (Count == 1) Second = transaction;
        Count++;
    }

    /// <summary>Whether the transaction is known to be among them.</summary>
    public readonly bool Contains(int transaction) =>
        (Count > 0 && First == transaction) || (Count > 1 && Second == transaction);

    /// <summary>
    /// The number of writers other than the reader, and one of them. The reader can't have read its
    /// own later write.
    /// </summary>
    public readonly (int Count, int Writer) CountOthers(int reader)
    {
        if (!Contains(reader)) return (Count, First);
        return (Count - 1, First == reader ? Second : First);
    }
}
