namespace Workbook.Spark.Scheduling;

/// <summary>
/// The driver's record of which machine holds each map task's output. A holder may have crashed
/// since.
/// </summary>
internal sealed class MapOutputTracker
{
    /// <summary>Each shuffle has one holder per map task, or null for a missing output.</summary>
    private readonly Dictionary<WideDependency, string?[]> _holdersByShuffle = new(ReferenceEqualityComparer.Instance);

    public void Register(WideDependency shuffle, int map, string holder) => GetOrAddHolders(shuffle)[map] = holder;

    public void ForgetOutput(WideDependency shuffle, int map) => GetOrAddHolders(shuffle)[map] = null;

    /// <summary>Forgets one machine's outputs of a shuffle.</summary>
    public void ForgetOutputs(WideDependency shuffle, string holder)
    {
        var holders = GetOrAddHolders(shuffle);
        for (var map = 0; map < holders.Length; map++)
        {
            if (holders[map] == holder) holders[map] = null;
        }
    }

    /// <summary>Forgets all outputs of a lost machine.</summary>
    public void ForgetMachine(string holder)
    {
        foreach (var shuffle in _holdersByShuffle.Keys) ForgetOutputs(shuffle, holder);
    }

    public string? HolderOf(WideDependency shuffle, int map) => _holdersByShuffle.GetValueOrDefault(shuffle)?[map];

    public bool IsComplete(WideDependency shuffle) =>
        _holdersByShuffle.TryGetValue(shuffle, out var holders) && !holders.Contains(null);

    /// <summary>The shuffles whose map outputs all exist.</summary>
    public IEnumerable<WideDependency> CompleteShuffles => _holdersByShuffle.Keys.Where(IsComplete);

    public void Forget(WideDependency shuffle) => _holdersByShuffle.Remove(shuffle);

    private string?[] GetOrAddHolders(WideDependency shuffle)
    {
        if (!_holdersByShuffle.ContainsKey(shuffle))
            _holdersByShuffle[shuffle] = new string?[shuffle.Parent.Partitions];
        return _holdersByShuffle[shuffle];
    }
}
