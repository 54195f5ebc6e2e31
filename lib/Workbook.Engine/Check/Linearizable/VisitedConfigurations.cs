using System.Runtime.CompilerServices;

namespace Workbook.Check;

/// <summary>
/// The configurations that a search has reached (Lowe 2017): the moment, the state, and the open
/// operations that are linearized. They are kept in one flat hash table with linear probing, so
/// that a lookup touches one or two cache lines and allocates nothing.
/// </summary>
internal sealed class VisitedConfigurations
{
    /// <summary>2⁶⁴ divided by the golden ratio (Fibonacci hashing).</summary>
    private const ulong HashMultiplier = 0x9E37_79B9_7F4A_7C15;
    private const int HashBits = 64;
    private const int InitialIndexBits = 6;
    private const int MaxProbesWhenFull = 16;
    private const ulong EmptyKey = 0;

    private readonly int _bitSetWords;
    private readonly int _bucketWords;
    private readonly long _maxTableWords;

    // Each bucket holds a key and then a bit set. The key's low half is the state. Its high half is
    // the moment plus one, so that no key equals EmptyKey.
    private ulong[] _table;

    // The number of buckets is 2 to the power of _indexBits.
    private int _indexBits = InitialIndexBits;
    private long _usedBuckets;

    /// <param name="bitSetWords">The length of the bit set of linearized operations.</param>
    /// <param name="maxBytes">The memory limit.</param>
    public VisitedConfigurations(int bitSetWords, long maxBytes)
    {
        _bitSetWords = bitSetWords;
        _bucketWords = bitSetWords + 1;
        _maxTableWords = Math.Min(maxBytes / sizeof(ulong), Array.MaxLength);
        _table = new ulong[_bucketWords << InitialIndexBits];
    }

    /// <summary>
    /// The number of configurations added. A forgotten one that comes back counts again.
    /// </summary>
    public long Count { get; private set; }

    /// <summary>
    /// Whether the memory is used up, so that new configurations replace old ones. A forgotten
    /// configuration may be searched again. That costs time, but changes no verdict.
    /// </summary>
    public bool IsFull { get; private set; }

    /// <summary>Adds a configuration; false if it is already there.</summary>
    public bool Add(int moment, int state, ReadOnlySpan<ulong> linearizedSlots)
    {
        var key = (((ulong)moment + 1) << 32) | (uint)state;
        var table = _table;
        var indexMask = (1L << _indexBits) - 1;
        var firstBucket = HashToBucket(key, linearizedSlots);

        var bucket = firstBucket;
        for (var probes = 0; table[bucket * _bucketWords] != EmptyKey; probes++)
        {
            if (table[bucket * _bucketWords] == key && linearizedSlots.SequenceEqual(BitSetAt(bucket))) return false;
            if (IsFull && probes >= MaxProbesWhenFull)
            {
                // Evict the configuration in the first bucket.
                bucket = firstBucket;
                _usedBuckets--;
                break;
            }

            bucket = (bucket + 1) & indexMask;
        }

        table[bucket * _bucketWords] = key;
        linearizedSlots.CopyTo(BitSetAt(bucket));
        Count++;
        _usedBuckets++;

        var isHalfUsed = _usedBuckets * 2 > indexMask;
        if (isHalfUsed) Grow();
        return true;
    }

    /// <summary>The state of each stored configuration of that moment, with repeats.</summary>
    public IEnumerable<int> StatesAt(int moment)
    {
        for (var offset = 0; offset < _table.Length; offset += _bucketWords)
        {
            var key = _table[offset];
            var storedMoment = (int)(key >> 32) - 1;
            if (storedMoment == moment) yield return (int)key;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<ulong> BitSetAt(long bucket) => _table.AsSpan((int)(bucket * _bucketWords) + 1, _bitSetWords);

    /// <summary>Mixes all words by shifting and multiplying, and keeps the top bits.</summary>
    private long HashToBucket(ulong key, ReadOnlySpan<ulong> linearizedSlots)
    {
        var hash = key * HashMultiplier;
        foreach (var word in linearizedSlots)
        {
            hash ^= hash >> 29;
            hash = (hash + word) * HashMultiplier;
        }

        hash ^= hash >> 32;
        hash *= HashMultiplier;
        return (long)(hash >> (HashBits - _indexBits));
    }

    private void Grow()
    {
        // The old table and one of twice its size must fit into memory together.
        if (IsFull || _table.LongLength * 3 > _maxTableWords)
        {
            IsFull = true;
            return;
        }

        var oldTable = _table;
        _table = new ulong[oldTable.LongLength * 2];
        _indexBits++;

        var indexMask = (1L << _indexBits) - 1;
        for (var offset = 0; offset < oldTable.Length; offset += _bucketWords)
        {
            if (oldTable[offset] == EmptyKey) continue;
            var entry = oldTable.AsSpan(offset, _bucketWords);
            var bucket = HashToBucket(entry[0], entry[1..]);
            while (_table[bucket * _bucketWords] != EmptyKey) bucket = (bucket + 1) & indexMask;
            entry.CopyTo(_table.AsSpan((int)(bucket * _bucketWords), _bucketWords));
        }
    }
}
