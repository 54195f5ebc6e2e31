using System.Runtime.InteropServices;
using Workbook.Data;

namespace Workbook.Spark.Shuffle;

/// <summary>
/// Holds one combined value per key. Keys come out in the order in which they first arrived.
/// A dictionary keeps that order while nothing is removed. So no result depends on hash codes.
/// </summary>
internal sealed class Combiner<TKey, TCombined>(int capacity = 0)
{
#pragma warning disable CS8714 // A dataset's key type may allow null. A null key is refused below.
    private readonly Dictionary<TKey, TCombined> _values = new(capacity, ByAllFields.WhereNeeded);

    /// <summary>The place of a key's value. A new key starts with the type's default.</summary>
    public ref TCombined At(TKey key, out bool isKnown) =>
        ref CollectionsMarshal.GetValueRefOrAddDefault(_values, key ?? throw RecordHash.NullKey(), out isKnown)!;
#pragma warning restore CS8714

    /// <summary>Combines a value with the earlier values of its key.</summary>
    public void Add(TKey key, TCombined value, Func<TCombined, TCombined, TCombined> reduce)
    {
        ref var combined = ref At(key, out var isKnown);
        combined = isKnown ? reduce(combined, value) : value;
    }

    public bool TryGet(TKey key, out TCombined value) =>
        _values.TryGetValue(key ?? throw RecordHash.NullKey(), out value!);

    public (TKey Key, TCombined Value)[] ToArray()
    {
        var (records, count) = (new (TKey, TCombined)[_values.Count], 0);
        foreach (var (key, value) in _values) records[count++] = (key, value);
        return records;
    }

    /// <summary>
    /// .NET hashes a plain struct by its first field only, and a long by the xor of its halves.
    /// Many keys would then collide.
    /// </summary>
    private sealed class ByAllFields : IEqualityComparer<TKey>
    {
        public static readonly ByAllFields? WhereNeeded =
            typeof(TKey) == typeof(int) || typeof(TKey) == typeof(string) ? null : new();

        public bool Equals(TKey? left, TKey? right) => EqualityComparer<TKey>.Default.Equals(left, right);

        public int GetHashCode(TKey key) => (int)RecordHash.Of(key);
    }
}
