using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// Merges sorted segments, and visits each key once (§3.1, step 5). For equal keys the earlier
/// segment comes first, so the values of a key keep the order of the input.
/// </summary>
internal sealed class KeyMerge
{
    private readonly PriorityQueue<SegmentReader, (ByteString Key, int Segment)> _waiting = new();
    private readonly List<SegmentReader> _group;
    private readonly List<int> _segmentsOfGroup;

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
            if (_group[i].NextKey()) _waiting.Enqueue(_group[i], (_group[i].Key, _segmentsOfGroup[i]));
        }

        _group.Clear();
        _segmentsOfGroup.Clear();
        while (_waiting.TryPeek(out _, out var next) && (_group.Count == 0 || next.Key == Key))
        {
            _group.Add(_waiting.Dequeue());
            _segmentsOfGroup.Add(next.Segment);
        }

        return _group.Count > 0;
    }
}
