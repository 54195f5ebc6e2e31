namespace Workbook.Spark.Scheduling;

/// <summary>
/// The driver's record of which machine holds each map task's output. A holder may have crashed
/// since.
/// </summary>
internal sealed class MapOutputTracker
{
    private readonly Dictionary<WideDependency, string?[]> _holders = new(ReferenceEqualityComparer.Instance);

    public void Register(WideDependency shuffle, int map, string holder) => Of(shuffle)[map] = holder;

    public void Lost(WideDependency shuffle, int map) => Of(shuffle)[map] = null;

    /// <summary>Forgets one machine's outputs of a shuffle.</summary>
    public void Lost(WideDependency shuffle, string holder)
    {
        var holders = Of(shuffle);
        for (var map = 0; map < holders.Length; map++)
        {
            if (holders[map] == holder) holders[map] = null;
        }
    }

    /// <summary>Forgets all outputs of a lost machine.</summary>
    public void Lost(string holder)
    {
        foreach (var shuffle in _holders.Keys) Lost(shuffle, holder);
    }

    public string? Holder(WideDependency shuffle, int map) => _holders.GetValueOrDefault(shuffle)?[map];

    public bool IsWhole(WideDependency shuffle) =>
        _holders.TryGetValue(shuffle, out var holders) && !holders.Contains(null);

    /// <summary>The shuffles whose map outputs all exist.</summary>
    public IEnumerable<WideDependency> Whole => _holders.Keys.Where(IsWhole);

    public void Forget(WideDependency shuffle) => _holders.Remove(shuffle);

    private string?[] Of(WideDependency shuffle)
    {
        if (!_holders.TryGetValue(shuffle, out var holders))
            _holders[shuffle] = holders = new string?[shuffle.Parent.Partitions];
        return holders;
    }
}
