using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>Checks counts without a CRDT. Its counter is a set of numbered additions.</summary>
internal sealed class CounterLedger
{
    private readonly List<long> _amounts = [];
    private readonly Dictionary<(string Key, string Value), int[]> _inValue = [];
    private readonly Dictionary<(string Key, string Writer), int[]> _knownTo = [];
    private readonly HashSet<string> _setByHand = [];

    /// <summary>Records an addition, and returns a violation if its count is wrong.</summary>
    public Violation? CheckCount(AmountAdded added)
    {
        var (writer, key, seen, amount, result) = added;
        if (seen.Values.Any(value => !_inValue.ContainsKey((key, value)))) _setByHand.Add(key);
        if (_setByHand.Contains(key)) return null;

        var read = seen.Values.SelectMany(value => _inValue[(key, value)]);
        int[] known = [.. read.Union(_knownTo.GetValueOrDefault((key, writer), [])), _amounts.Count];
        _amounts.Add(amount);
        _knownTo[(key, writer)] = known;
        _inValue[(key, $"{result}")] = known;

        var sum = known.Sum(addition => _amounts[addition]);
        return result.Value == sum ? null
            : new(DynamoProperties.Counter, $"{writer} counts {result.Value}, but the amounts add up to {sum}.");
    }
}
