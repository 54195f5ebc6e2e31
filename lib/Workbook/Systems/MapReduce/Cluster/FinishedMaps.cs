namespace Workbook.MapReduce.Cluster;

/// <summary>
/// The locations of map outputs, in the order of their reports. The list only grows, so a reply can
/// be a view of it. That saves a copy for each of thousands of reducers.
/// </summary>
internal sealed class FinishedMaps
{
    private MapOutput[] _outputs = new MapOutput[64];
    private int _count;

    public void Add(MapOutput output)
    {
        // A full array is copied into one of twice the size. Earlier replies keep the old one.
        if (_count == _outputs.Length) _outputs = [.. _outputs, .. new MapOutput[_count]];
        _outputs[_count] = output;
        _count++;
    }

    /// <summary>The entries from the given index on.</summary>
    public IReadOnlyList<MapOutput> GetEntriesFrom(int index)
    {
        index = Math.Clamp(index, 0, _count);
        return new ArraySegment<MapOutput>(_outputs, index, _count - index);
    }
}
