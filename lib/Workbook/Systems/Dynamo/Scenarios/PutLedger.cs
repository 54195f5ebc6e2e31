using System.Numerics;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// Records every put with the puts that its client had read. It judges the nodes by this true
/// ancestry, and looks at no clock and no tag.
/// </summary>
internal sealed class PutLedger
{
    private readonly List<Entry> _entries = [];
    private readonly Dictionary<string, Entry> _named = [];
    private readonly SortedDictionary<string, BigInteger> _addsOf = new(StringComparer.Ordinal);
    private readonly CounterLedger _counters = new();

    /// <summary>All puts, in the order in which they began.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The first item that a read wrongly added or left out; null for none.</summary>
    public (NodeId Client, CartChange Wrong)? WrongCart { get; private set; }

    /// <summary>The first wrong result of a get or a counter; null for none.</summary>
    public Violation? WrongAnswer { get; private set; }

    public Entry this[string put] => _named[put];

    /// <summary>The number of puts that began before this version's.</summary>
    public int PlaceOf(DataVersion version) => Math.Max(0, _entries.FindIndex(entry => entry.Put.Name == version.Put));

    public void Follow(ClientEvent happened)
    {
        if (happened is PutBegun begun) Add(begun.Client, begun.Put, begun.Seen, begun.Change);
        if (happened is PutAcknowledged done) _named[done.Put.Name].IsAcknowledged = true;
        if (happened is CartRead read) Check(read.Client, read.Seen, read.Items);
        if (happened is KeyRead get) WrongAnswer ??= CheckVersions(get.Client, get.Key, get.Seen);
        if (happened is AmountAdded added) WrongAnswer ??= _counters.CheckCount(added);
        if (happened is AmountConfirmed confirmed) WrongAnswer ??= CheckStored(confirmed.Added);
    }

    private Violation? CheckStored(AmountAdded added)
    {
        if (added.Amount == 0) return null;
        var stored = _entries.Where(entry => entry.IsAcknowledged).Select(entry => (entry.Put.Key, entry.Put.Value));
        if (stored.Contains((added.Key, $"{added.Result}"))) return null;
        return new(DynamoProperties.Counter, $"{added.Writer} confirms {added.Amount}, but has not stored it.");
    }

    private void Add(NodeId client, ClientPut put, Siblings seen, CartChange? change)
    {
        var (past, canceled) = History(seen.Versions);
        var own = BigInteger.One << _entries.Count;
        if (change is { IsAdd: true }) _addsOf[change.Item] = _addsOf.GetValueOrDefault(change.Item) | own;
        if (change is { IsAdd: false }) canceled |= past & _addsOf.GetValueOrDefault(change.Item);
        _entries.Add(_named[put.Name] = new(client, put, change, seen, own, past | own, canceled));
    }

    /// <summary>
    /// An item must be in the cart exactly if no remove has seen one of its adds.
    /// </summary>
    private void Check(NodeId client, Siblings seen, IReadOnlyList<string> items)
    {
        var (past, canceled) = History(seen.Versions);
        foreach (var (item, adds) in _addsOf)
        {
            var isThere = items.Contains(item);
            if (isThere == (adds & past & ~canceled).IsZero) WrongCart ??= (client, new(item, isThere));
        }
    }

    /// <summary>
    /// The acknowledged puts that are neither these versions nor their ancestors.
    /// </summary>
    public IEnumerable<Entry> Missing(IEnumerable<DataVersion> versions)
    {
        var (past, _) = History(versions);
        return _entries.Where(entry => entry.IsAcknowledged && (entry.Own & past).IsZero);
    }

    /// <summary>Whether a version's writer knew of the other, or both are the same put.</summary>
    public bool Descends(DataVersion version, DataVersion old) => !(this[version.Put].Past & this[old.Put].Own).IsZero;

    /// <summary>Each version must match its put, and must have replaced what it had read.</summary>
    public Violation? CheckVersions(NodeId holder, string key, Siblings siblings)
    {
        foreach (var version in siblings.Versions)
        {
            if (!_named.TryGetValue(version.Put, out var entry)) continue;
            if (entry.Put.Key != key || entry.Put.Value != version.Value)
                return new(DynamoProperties.RightVersions, $"{holder} has {key} = {version}, which nobody has put.");
            if (entry.Seen.Versions.FirstOrDefault(siblings.Versions.Contains) is { } old)
                return new(DynamoProperties.RightVersions, $"{holder} still has the replaced version {old}.");
        }

        return null;
    }

    private (BigInteger Past, BigInteger Canceled) History(IEnumerable<DataVersion> versions)
    {
        var past = BigInteger.Zero;
        var canceled = BigInteger.Zero;

        // A put that was sent by hand has no entry.
        foreach (var entry in versions.Select(version => _named.GetValueOrDefault(version.Put)).OfType<Entry>())
            (past, canceled) = (past | entry.Past, canceled | entry.Canceled);
        return (past, canceled);
    }

    /// <summary>One put. A set of puts is a number with one bit for each.</summary>
    /// <param name="Put">Its request.</param>
    /// <param name="Change">Its change to the cart; null for a plain put.</param>
    /// <param name="Seen">The versions that it replaces.</param>
    /// <param name="Own">Its own bit.</param>
    /// <param name="Past">This put and all its ancestors.</param>
    /// <param name="Canceled">The adds that a remove in its past had seen.</param>
    internal sealed record Entry(
        NodeId Client, ClientPut Put, CartChange? Change, Siblings Seen,
        BigInteger Own, BigInteger Past, BigInteger Canceled)
    {
        public bool IsAcknowledged { get; set; }
    }
}
