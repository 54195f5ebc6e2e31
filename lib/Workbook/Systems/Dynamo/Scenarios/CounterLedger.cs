using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// Checks the clients' counts independently of <see cref="PnCounter"/>. It numbers every addition,
/// and tracks which additions each stored value includes. A count must be their sum.
/// </summary>
internal sealed class CounterLedger
{
    /// <summary>Each addition's amount. An addition's number is its index here.</summary>
    private readonly List<long> _amounts = [];
    private readonly Dictionary<(string Key, string Value), int[]> _additionsByValue = [];
    private readonly Dictionary<(string Key, string Writer), int[]> _additionsByWriter = [];
    private readonly HashSet<string> _keysSetByHand = [];

    /// <summary>Records an addition, and returns a violation if its count is wrong.</summary>
    public Violation? CheckCount(AmountAdded added)
    {
        var key = added.Key;
        var writer = added.Writer;

        // A value that no addition has produced comes from a plain put. We can't judge that key.
        var hasUnknownValue = added.Seen.Values.Any(value => !_additionsByValue.ContainsKey((key, value)));
        if (hasUnknownValue) _keysSetByHand.Add(key);
        if (_keysSetByHand.Contains(key)) return null;

        var readAdditions = added.Seen.Values.SelectMany(value => _additionsByValue[(key, value)]);
        var earlierAdditions = _additionsByWriter.GetValueOrDefault((key, writer), []);
        var newAddition = _amounts.Count;
        int[] knownAdditions = [.. readAdditions.Union(earlierAdditions), newAddition];
        _amounts.Add(added.Amount);
        _additionsByWriter[(key, writer)] = knownAdditions;
        _additionsByValue[(key, $"{added.Result}")] = knownAdditions;

        var sum = knownAdditions.Sum(addition => _amounts[addition]);
        if (added.Result.Value == sum) return null;
        return new(DynamoProperties.Counter, $"{writer} counts {added.Result.Value}, but the amounts add up to {sum}.");
    }
}
