using System.Collections.Immutable;
using Workbook.Clusters;

namespace Workbook.Aurora;

/// <summary>
/// The change that a log record makes to a page. The result depends only on the old page.
/// </summary>
public abstract record PageChange
{
    /// <summary>Returns the changed page.</summary>
    internal abstract Page ApplyTo(Page page);
}

/// <summary>
/// Sets a key in a leaf. The leaf also keeps the client's request number and the reply, to detect a
/// duplicate request.
/// </summary>
public sealed record SetKey(
    string Key, string? Value, string ClientId = "", long Sequence = 0, KeyValueReply? Reply = null) : PageChange
{
    internal override Page ApplyTo(Page page) => page with
    {
        Keys = Value is null ? page.Keys.Remove(Key) : page.Keys.SetItem(Key, Value),
        Clients = ClientId.Length == 0 ? page.Clients : page.Clients.SetItem(ClientId, this),
    };
}

/// <summary>
/// The first step of a split: copies the upper half of a leaf's keys to a new leaf.
/// </summary>
public sealed record FillLeaf(IReadOnlyDictionary<string, string> Keys, IReadOnlyList<SetKey> Clients) : PageChange
{
    internal override Page ApplyTo(Page page) => page with
    {
        Keys = page.Keys.AddRange(Keys),
        Clients = page.Clients.AddRange(Clients.Select(update => KeyValuePair.Create(update.ClientId, update))),
    };
}

/// <summary>The second step: removes those keys from the old leaf.</summary>
public sealed record CutLeaf(string From) : PageChange
{
    internal override Page ApplyTo(Page page)
    {
        var movedKeys = page.Keys.Keys.Where(key => string.CompareOrdinal(key, From) >= 0);
        return page with { Keys = page.Keys.RemoveRange(movedKeys) };
    }
}

/// <summary>The third step: adds the new leaf to the root.</summary>
public sealed record AddLeaf(string From, int Leaf) : PageChange
{
    internal override Page ApplyTo(Page page) => page with { Leaves = page.Leaves.SetItem(From, Leaf) };
}

/// <summary>
/// A page of the database: the root, which knows the leaves by their lowest key, or a leaf, which
/// holds keys.
/// </summary>
/// <param name="Lsn">The last record that changed it.</param>
public sealed record Page(long Lsn)
{
    /// <summary>The number of keys that a leaf holds before it is split.</summary>
    public const int MaxKeys = 4;

    /// <summary>
    /// The most records that one statement writes: three that split a leaf, and its own.
    /// </summary>
    internal const int MaxChanges = 4;

    /// <summary>The root's page number.</summary>
    public const int Root = 0;

    private static readonly Page Empty = new(0);

    /// <summary>The keys of a leaf.</summary>
    public ImmutableSortedDictionary<string, string> Keys { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The leaves below the root, by their lowest key.</summary>
    public ImmutableSortedDictionary<string, int> Leaves { get; init; } =
        ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal);

    /// <summary>The last update of each client to this leaf.</summary>
    public ImmutableSortedDictionary<string, SetKey> Clients { get; init; } =
        ImmutableSortedDictionary.Create<string, SetKey>(StringComparer.Ordinal);

    /// <summary>The page after a record.</summary>
    public Page Apply(LogRecord record) => record.Change.ApplyTo(this) with { Lsn = record.Lsn };

    /// <summary>The leaf that a key belongs to.</summary>
    public int LeafOf(string key) => Leaves.Last(leaf => string.CompareOrdinal(leaf.Key, key) <= 0).Value;

    /// <summary>
    /// A page of a new volume, which is a root over four leaves. Two leaves in different protection
    /// groups hold one account each. The balances add up to <see cref="TotalBalance"/>.
    /// </summary>
    internal static Page CreateInitial(int number) => number switch
    {
        // Each pair is a leaf's lowest key and its page number. The accounts are on pages 2 and 3.
        Root => Empty with { Leaves = Empty.Leaves.Add("", 2).Add(Accounts[1], 3).Add("a", 4).Add("e", 5) },
        2 => Empty with { Keys = Empty.Keys.Add(Accounts[0], "50") },
        3 => Empty with { Keys = Empty.Keys.Add(Accounts[1], "50") },
        _ => Empty,
    };

    /// <summary>Two accounts between which money is moved.</summary>
    internal static IReadOnlyList<string> Accounts { get; } = ["A", "B"];

    internal const int TotalBalance = 100;
}

/// <summary>
/// A change as the writer sends it to storage. The writer never sends pages (§3).
/// </summary>
/// <param name="Lsn">Its place in the log of the whole volume.</param>
/// <param name="Previous">
/// The previous record in the same protection group (§4.2.1). A node with an unbroken chain of
/// these links has no gap.
/// </param>
/// <param name="Change">The change to the page.</param>
/// <param name="IsCpl">
/// Whether this is a consistency point: the last record of a mini-transaction (§4.1).
/// </param>
/// <param name="Epoch">
/// The epoch of the writer that wrote it, or of a later writer that recovered it.
/// </param>
public sealed record LogRecord(long Lsn, long Previous, int Page, PageChange Change, bool IsCpl, int Epoch = 1)
{
    /// <summary>
    /// The number of protection groups in the volume. Each has six copies of its pages.
    /// </summary>
    public const int GroupCount = 2;

    /// <summary>The protection group of the page.</summary>
    public int Group => GroupOf(Page);

    /// <summary>The protection group of a page.</summary>
    public static int GroupOf(int page) => page % GroupCount;
}

/// <summary>
/// Record numbers that a recovery has annulled (§4.3). Their records never happened. An interrupted
/// recovery may have told only some copies, so the next recovery may keep such a record, under its
/// own epoch.
/// </summary>
/// <param name="From">The first number.</param>
/// <param name="To">The last number.</param>
/// <param name="Epoch">The epoch of the writer that annulled them.</param>
public sealed record LsnRange(long From, long To, int Epoch)
{
    /// <summary>Whether the record is in this range, and comes from an earlier writer.</summary>
    public bool Annuls(LogRecord record) => record.Lsn >= From && record.Lsn <= To && record.Epoch < Epoch;
}
