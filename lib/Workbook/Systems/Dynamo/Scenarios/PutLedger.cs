using System.Numerics;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// Records every put with the puts that its client had read. It judges the nodes by this true
/// ancestry, and looks at no clock and no tag. A set of puts is a bit mask, in which bit i stands
/// for the put at index i.
/// </summary>
internal sealed class PutLedger
{
    private readonly List<Entry> _entries = [];
    private readonly Dictionary<string, Entry> _entriesByName = [];
    private readonly Dictionary<string, List<Entry>> _entriesByKey = [];
    private readonly Dictionary<string, SortedDictionary<string, BigInteger>> _addsByKeyAndItem = [];
    private readonly Dictionary<string, BigInteger> _plainPutsByKey = [];
    private readonly CounterLedger _counters = new();

    /// <summary>All puts, in the order in which they began.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>
    /// The first item that a read got wrong; null for none. It counts as an add if the read should
    /// not have had it, and as a remove if the read lacked it.
    /// </summary>
    public (NodeId Client, CartChange Wrong)? WrongCart { get; private set; }

    /// <summary>The first wrong result of a get or a counter; null for none.</summary>
    public Violation? WrongAnswer { get; private set; }

    public Entry this[string put] => _entriesByName[put];

    /// <summary>
    /// The number of puts that began before this version's; 0 for an unrecorded put.
    /// </summary>
    public int IndexOf(DataVersion version) =>
        Math.Max(0, _entries.FindIndex(entry => entry.Put.Name == version.Put));

    public void RecordEvent(ClientEvent clientEvent)
    {
        switch (clientEvent)
        {
            case PutBegun begun:
                RecordPut(begun.Client, begun.Put, begun.Seen, begun.Change);
                break;
            case PutAcknowledged acknowledged:
                _entriesByName[acknowledged.Put.Name].IsAcknowledged = true;
                break;
            case CartRead read:
                CheckCart(read.Client, read.Key, read.Seen, read.Items);
                break;
            case KeyRead get:
                WrongAnswer ??= CheckVersions(get.Client, get.Key, get.Seen);
                break;
            case AmountAdded added:
                WrongAnswer ??= _counters.CheckCount(added);
                break;
            case AmountConfirmed confirmed:
                WrongAnswer ??= CheckStored(confirmed.Added);
                break;
        }
    }

    private Violation? CheckStored(AmountAdded added)
    {
        if (added.Amount == 0) return null;
        var value = $"{added.Result}";
        var storedPut = EntriesOf(added.Key).FindLast(entry => entry.IsAcknowledged && entry.Put.Value == value);
        if (storedPut is not null) return null;
        return new(DynamoProperties.Counter, $"{added.Writer} confirms {added.Amount}, but has not stored it.");
    }

    private void RecordPut(NodeId client, ClientPut put, Siblings seen, CartChange? change)
    {
        var (past, canceledAdds) = MergeHistories(put.Key, seen.Versions);
        var ownBit = BigInteger.One << EntriesOf(put.Key).Count;
        if (change is not null)
        {
            var addsByItem = AddsOf(put.Key);
            var addsOfItem = addsByItem.GetValueOrDefault(change.Item);
            if (change.IsAdd) addsByItem[change.Item] = addsOfItem | ownBit;
            else canceledAdds |= past & addsOfItem;
        }
        else
        {
            _plainPutsByKey[put.Key] = _plainPutsByKey.GetValueOrDefault(put.Key) | ownBit;
        }

        var entry = new Entry(client, put, change, seen, ownBit, past | ownBit, canceledAdds);
        _entriesByName[put.Name] = entry;
        _entries.Add(entry);
        _entriesByKey.TryAdd(put.Key, []);
        _entriesByKey[put.Key].Add(entry);
    }

    private List<Entry> EntriesOf(string key) => _entriesByKey.GetValueOrDefault(key) ?? [];

    private SortedDictionary<string, BigInteger> AddsOf(string key)
    {
        if (!_addsByKeyAndItem.ContainsKey(key)) _addsByKeyAndItem[key] = new(StringComparer.Ordinal);
        return _addsByKeyAndItem[key];
    }

    /// <summary>
    /// An item belongs in the cart if, and only if, it has an add that no remove has seen.
    /// </summary>
    private void CheckCart(NodeId client, string key, Siblings seen, IReadOnlyList<string> items)
    {
        var (past, canceledAdds) = MergeHistories(key, seen.Versions);

        // A plain put replaces the whole cart, so the adds and removes no longer tell its items.
        if (!(past & _plainPutsByKey.GetValueOrDefault(key)).IsZero) return;
        foreach (var (item, adds) in AddsOf(key))
        {
            var survivingAdds = adds & past & ~canceledAdds;
            var belongsInCart = !survivingAdds.IsZero;
            var isInCart = items.Contains(item);
            if (isInCart != belongsInCart) WrongCart ??= (client, new CartChange(item, IsAdd: isInCart));
        }
    }

    /// <summary>
    /// The acknowledged puts that are neither these versions nor their ancestors.
    /// </summary>
    /// <param name="key">The key whose puts count; all keys by default.</param>
    public IEnumerable<Entry> FindMissingPuts(IEnumerable<DataVersion> versions, string? key = null)
    {
        var pastByKey = versions.Where(version => _entriesByName.ContainsKey(version.Put))
            .GroupBy(version => this[version.Put].Put.Key)
            .ToDictionary(group => group.Key, group => MergeHistories(group.Key, group).Past);
        var entries = key is null ? _entries : EntriesOf(key);
        return entries.Where(entry =>
            entry.IsAcknowledged && (entry.OwnBit & pastByKey.GetValueOrDefault(entry.Put.Key)).IsZero);
    }

    /// <summary>Whether a version's writer knew of the other, or both are the same put.</summary>
    public bool IsDescendant(DataVersion version, DataVersion old) =>
        (this[version.Put].Past & this[old.Put].OwnBit) != 0;

    /// <summary>Each version must match its put, and must have replaced what it had read.</summary>
    public Violation? CheckVersions(NodeId holder, string key, Siblings siblings)
    {
        foreach (var version in siblings.Versions)
        {
            if (!_entriesByName.TryGetValue(version.Put, out var entry)) continue;
            if (entry.Put.Key != key || entry.Put.Value != version.Value)
                return new(DynamoProperties.RightVersions, $"{holder} has {key} = {version}, which nobody has put.");
            if (entry.ReplacedVersions.Versions.FirstOrDefault(siblings.Versions.Contains) is { } old)
                return new(DynamoProperties.RightVersions, $"{holder} still has the replaced version {old}.");
        }

        return null;
    }

    private (BigInteger Past, BigInteger Canceled) MergeHistories(string key, IEnumerable<DataVersion> versions)
    {
        var past = BigInteger.Zero;
        var canceledAdds = BigInteger.Zero;

        foreach (var version in versions)
        {
            // A put that did not come from a DynamoClient has no entry.
            if (!_entriesByName.TryGetValue(version.Put, out var entry) || entry.Put.Key != key) continue;
            past |= entry.Past;
            canceledAdds |= entry.Canceled;
        }

        return (past, canceledAdds);
    }

    /// <summary>One put. A set of one key's puts is a number with one bit for each.</summary>
    /// <param name="Put">Its request.</param>
    /// <param name="Change">Its change to the cart; null for a plain put.</param>
    /// <param name="ReplacedVersions">The versions that it replaces.</param>
    /// <param name="OwnBit">Its own bit.</param>
    /// <param name="Past">This put and all its ancestors.</param>
    /// <param name="Canceled">The adds that a remove in its past had seen.</param>
    internal sealed record Entry(
        NodeId Client, ClientPut Put, CartChange? Change, Siblings ReplacedVersions,
        BigInteger OwnBit, BigInteger Past, BigInteger Canceled)
    {
        public bool IsAcknowledged { get; set; }
    }
}
