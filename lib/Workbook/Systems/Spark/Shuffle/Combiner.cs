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
    private readonly Dictionary<TKey, TCombined> _values = new(capacity, AllFieldsComparer.InstanceIfNeeded);

    /// <summary>The place of a key's value. A new key starts with the type's default.</summary>
    public ref TCombined GetOrAddSlot(TKey key, out bool isKnown)
    {
        var validKey = key ?? throw RecordHash.CreateNullKeyError();
        return ref CollectionsMarshal.GetValueRefOrAddDefault(_values, validKey, out isKnown)!;
    }
#pragma warning restore CS8714

    /// <summary>Combines a value with the earlier values of its key.</summary>
    public void Add(TKey key, TCombined value, Func<TCombined, TCombined, TCombined> reduce)
    {
        ref var slot = ref GetOrAddSlot(key, out var isKnown);
        slot = isKnown ? reduce(slot, value) : value;
    }

    public bool TryGet(TKey key, out TCombined value) =>
        _values.TryGetValue(key ?? throw RecordHash.CreateNullKeyError(), out value!);

    public (TKey Key, TCombined Value)[] ToArray()
    {
        var records = new (TKey, TCombined)[_values.Count];
        var count = 0;
        foreach (var (key, value) in _values)
        {
            records[count] = (key, value);
            count++;
        }

        return records;
    }

    /// <summary>
    /// Hashes all of a key's data. By default, .NET may hash a plain struct by its first field
    /// only, and hashes a long by the xor of its halves. Many keys would then collide.
    /// </summary>
    private sealed class AllFieldsComparer : IEqualityComparer<TKey>
    {
        /// <summary>Null for the key types that the default comparer hashes well.</summary>
        public static readonly AllFieldsComparer? InstanceIfNeeded =
            typeof(TKey) == typeof(int) || typeof(TKey) == typeof(string) ? null : new();

        public bool Equals(TKey? left, TKey? right) => EqualityComparer<TKey>.Default.Equals(left, right);

        public int GetHashCode(TKey key) => (int)RecordHash.Of(key);
    }
}
