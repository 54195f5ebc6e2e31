using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>
/// The input of a reduce task during the shuffle: the fetched segments, and the locations of the
/// others. A source is a worker process that holds segments. A list index is an output's position
/// in the coordinator's list of finished maps, and tells two executions of one map apart.
/// </summary>
internal sealed class ReduceInput(TimeSpan firstTimeout, TimeSpan maxTimeout, bool firstCompletionOnly)
{
    private readonly SortedDictionary<(int Map, int ListIndex), ReadOnlyMemory<byte>> _fetchedSegments = [];
    private readonly List<(MapOutput Output, int ListIndex)> _pendingOutputs = [];
    private readonly HashSet<int> _fetchedMaps = [];
    private readonly HashSet<(NodeId Worker, long Session)> _busySources = [];
    private readonly Dictionary<(NodeId Worker, long Session), TimeSpan> _timeoutBySource = [];

    /// <summary>
    /// The number of entries received from the coordinator's list of finished maps.
    /// </summary>
    public int ListedCount { get; private set; }

    /// <summary>The number of map tasks whose segment has been fetched.</summary>
    public int FetchedMapCount => _fetchedMaps.Count;

    /// <summary>Whether a listed segment has not been fetched yet.</summary>
    public bool HasMissingSegments => _pendingOutputs.Exists(entry => IsWanted(entry.Output));

    /// <summary>The segments, in the order of the maps.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Segments => [.. _fetchedSegments.Values];

    /// <summary>The number of segments from one map task. More than one is a mistake.</summary>
    public int CountCopies(int map) => _fetchedSegments.Keys.Count(segment => segment.Map == map);

    /// <summary>Adds the next part of the coordinator's list.</summary>
    public void AddLocations(IReadOnlyList<MapOutput> outputs)
    {
        foreach (var output in outputs)
        {
            _pendingOutputs.Add((output, ListedCount));
            ListedCount++;
        }
    }

    /// <summary>
    /// The missing segments, grouped by the worker that holds them. A worker is left out until
    /// <see cref="ReleaseSource"/> ends the earlier fetch from it.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<(MapOutput Output, int ListIndex)>> ClaimSources()
    {
        _pendingOutputs.RemoveAll(entry => !IsWanted(entry.Output));

        var sources = new List<IReadOnlyList<(MapOutput, int)>>();
        foreach (var source in _pendingOutputs.GroupBy(entry => SourceOf(entry.Output)))
        {
            var wasFree = _busySources.Add(source.Key);
            if (wasFree) sources.Add(source.ToList());
        }

        return sources;
    }

    /// <summary>Ends the fetch from a worker, which has sent everything or has failed to.</summary>
    public void ReleaseSource(MapOutput output) => _busySources.Remove(SourceOf(output));

    /// <summary>
    /// False if another execution of the map has already delivered its segment, and only the first
    /// one counts.
    /// </summary>
    public bool IsWanted(MapOutput output) => !firstCompletionOnly || !_fetchedMaps.Contains(output.Map);

    public void AddSegment(MapOutput output, int listIndex, byte[] segment)
    {
        _pendingOutputs.Remove((output, listIndex));
        _timeoutBySource.Remove(SourceOf(output));
        if (!IsWanted(output)) return;
        _fetchedSegments[(output.Map, listIndex)] = segment;
        _fetchedMaps.Add(output.Map);
    }

    /// <summary>
    /// The timeout for a fetch from that worker. A silent worker may be dead, but its segment may
    /// also just be large. So each retry gets twice the time, up to a limit.
    /// </summary>
    public TimeSpan TakeNextTimeout(MapOutput output)
    {
        var timeout = _timeoutBySource.GetValueOrDefault(SourceOf(output), firstTimeout);
        _timeoutBySource[SourceOf(output)] = 2 * timeout < maxTimeout ? 2 * timeout : maxTimeout;
        return timeout;
    }

    private static (NodeId, long) SourceOf(MapOutput output) => (output.Worker, output.Session);
}
