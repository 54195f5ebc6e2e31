using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The keys of a test of lab 4, and their expected values. The keys are <c>0</c>, <c>1</c>…, and
/// the first ten are in ten different shards.
/// </summary>
internal sealed class ShardKeys
{
    private readonly ShardHarness _harness;
    private readonly StoreClerk _clerk;
    private readonly string[] _values;

    private ShardKeys(ShardHarness harness, int count, int length)
    {
        _harness = harness;
        _clerk = harness.NewClerk();
        _values = new string[count];
        for (var key = 0; key < count; key++)
        {
            var letter = (char)('a' + harness.Random.Next(26));
            var padding = new string(letter, length);
            _values[key] = $"{key}:{padding}.";
        }
    }

    public IReadOnlyList<string> All => [.. _values.Select((_, key) => $"{key}")];

    /// <summary>Puts something under each key.</summary>
    public static async Task<ShardKeys> Populate(ShardHarness harness, int count, int length = 5)
    {
        var keys = new ShardKeys(harness, count, length);
        for (var key = 0; key < count; key++) await keys._clerk.Put($"{key}", keys._values[key]);
        return keys;
    }

    /// <summary>Checks that each key has all that was put and appended.</summary>
    /// <param name="maxKeys">The number of keys to check, from the first; all by default.</param>
    public async Task Check(int maxKeys = int.MaxValue)
    {
        for (var key = 0; key < _values.Length && key < maxKeys; key++) await CheckKey(key);
    }

    /// <summary>Checks each key, and then appends to it.</summary>
    public async Task CheckAndAppend()
    {
        for (var key = 0; key < _values.Length; key++)
        {
            await CheckKey(key);

            // The value's length makes each suffix of a key different.
            var suffix = $"{_values[key].Length}+";
            await _clerk.Append($"{key}", suffix);
            _values[key] += suffix;
        }
    }

    /// <summary>The keys that a group owns in a configuration.</summary>
    public IReadOnlyList<string> KeysOf(GroupId group, Configuration configuration) =>
        [.. All.Where(key => configuration.Shards[Configuration.ShardOf(key)] == group)];

    /// <summary>These keys can be read and written although others cannot.</summary>
    public async Task RequireService(IReadOnlyList<string> keys, string reason)
    {
        foreach (var key in keys)
        {
            var clerk = _harness.NewClerk();
            var requests = ReadAndWrite(clerk, key);
            if (!await _harness.WaitUntil(() => requests.IsCompleted, 5.Seconds()))
                _harness.Fail("Needless wait",
                    $"{clerk.Name} has waited for 5 s to read and write key {key}, shard {Configuration.ShardOf(key)}: "
                        + $"{reason}.");

            await requests;
        }
    }

    private async Task CheckKey(int key)
    {
        _harness.KeyUnderCheck = $"{key}";
        await _clerk.CheckValue($"{key}", _values[key]);
        _harness.KeyUnderCheck = null;
    }

    private async Task ReadAndWrite(StoreClerk clerk, string key)
    {
        var index = int.Parse(key, System.Globalization.CultureInfo.InvariantCulture);
        await clerk.CheckValue(key, _values[index]);

        var newValue = key + "-1";
        await clerk.Put(key, newValue);
        await clerk.CheckValue(key, newValue);
    }
}
