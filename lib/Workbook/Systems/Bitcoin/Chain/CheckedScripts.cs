namespace Workbook.Bitcoin;

/// <summary>
/// A cache of transactions whose scripts are valid, so that a pooled transaction is not checked
/// again when it arrives in a block. The key is the wtxid, the hash of a transaction with its
/// witnesses. It fixes all data that the scripts read, so all peers can share one cache.
/// </summary>
/// <param name="capacity">The capacity, 0 or more. A full cache is cleared.</param>
public sealed class CheckedScripts(int capacity = 100_000)
{
    private readonly Dictionary<Hash256, ScriptRules> _passedRulesByWtxid = [];

    /// <summary>The number of cache misses, for which scripts had to run.</summary>
    public long CacheMisses { get; private set; }

    internal bool HasPassed(BitcoinTransaction transaction, ScriptRules rules)
    {
        var isHit =
            _passedRulesByWtxid.TryGetValue(transaction.Wtxid, out var passedRules) && passedRules.HasFlag(rules);
        if (!isHit) CacheMisses++;
        return isHit;
    }

    internal void Add(BitcoinTransaction transaction, ScriptRules rules)
    {
        if (_passedRulesByWtxid.Count >= capacity) _passedRulesByWtxid.Clear();
        if (capacity > 0) _passedRulesByWtxid[transaction.Wtxid] = rules;
    }
}
