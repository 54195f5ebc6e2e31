using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// Merges sorted segments, and visits each key once (§3.1, step 5). For equal keys the earlier
/// segment comes first, so the values of a key keep the order of the input.
/// </summary>
/// <remarks>
/// This is a k-way merge. A heap orders the readers by their current keys. Each step takes out all
/// readers with the smallest key, the group. The next step advances them, and puts them back.
/// </remarks>
internal sealed class KeyMerge
{
    private readonly PriorityQueue<SegmentReader, (ByteString Key, int Segment)> _heap = new();
    private readonly List<SegmentReader> _group;

    /// <summary>The segment number of each reader in the group, in the same order.</summary>
    private readonly List<int> _segmentsOfGroup;

    /// <summary>
    /// All readers start in the group, so the first step reads each one's first key.
    /// </summary>
    public KeyMerge(IReadOnlyList<Stream> segments)
    {
        _group = [.. segments.Select(segment => new SegmentReader(segment))];
        _segmentsOfGroup = [.. Enumerable.Range(0, segments.Count)];
    }

    /// <summary>The readers that are at the current key: at least one.</summary>
    public IReadOnlyList<SegmentReader> Group => _group;

    public ByteString Key => _group[0].Key;

    /// <summary>Moves to the smallest remaining key. Returns false if there is none.</summary>
    public bool NextKey()
    {
        for (var i = 0; i < _group.Count; i++)
        {
            var reader = _group[i];
            if (reader.NextKey()) _heap.Enqueue(reader, (reader.Key, _segmentsOfGroup[i]));
        }

        _group.Clear();
        _segmentsOfGroup.Clear();
        while (_heap.TryPeek(out _, out var next))
        {
            if (_group.Count > 0 && next.Key != Key) break;
            _group.Add(_heap.Dequeue());
            _segmentsOfGroup.Add(next.Segment);
        }

        return _group.Count > 0;
    }
}
