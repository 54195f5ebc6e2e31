namespace Workbook.Bitcoin;

/// <summary>
/// A cache of transactions whose scripts are valid, so that a pooled transaction is not checked
/// again when it arrives in a block. The id with witnesses determines everything that the scripts
/// see, so all peers of a simulation can share one cache.
/// </summary>
/// <param name="most">The capacity, 0 or more. A full cache is cleared.</param>
public sealed class CheckedScripts(int most = 100_000)
{
    private readonly Dictionary<Hash256, ScriptRules> _checked = [];

    /// <summary>The number of cache misses, for which scripts had to run.</summary>
    public long Runs { get; private set; }

    internal bool Has(BitcoinTransaction transaction, ScriptRules rules)
    {
        var has = _checked.TryGetValue(transaction.Wtxid, out var held) && (held & rules) == rules;
        if (!has) Runs++;
        return has;
    }

    internal void Add(BitcoinTransaction transaction, ScriptRules rules)
    {
        if (_checked.Count >= most) _checked.Clear();
        if (most > 0) _checked[transaction.Wtxid] = rules;
    }
}
