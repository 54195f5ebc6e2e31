using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>Measures the costs that the table of rules quotes.</summary>
internal static class ShardedKeyValueCosts
{
    private const int KeyCount = 30;
    private const int ValueBytes = 1000;

    /// <summary>
    /// Bytes on all groups' disks after 30 values of 1,000 bytes have gone round between two
    /// groups, on three servers each.
    /// </summary>
    public static long MeasureDiskBytes(ShardedKeyValueRules rules)
    {
        var alwaysSnapshot = new ShardedKeyValueOptions { MaxRaftState = 1 };
        var store = new ShardedKeyValueCluster(groups: 2, clients: 1, rules: rules, options: alwaysSnapshot).Join(1);
        for (var key = 0; key < KeyCount; key++) store.Put($"{key}", new string('a', ValueBytes));
        for (var round = 0; round < 2; round++)
        {
            store.Join(2).Leave(1).RunFor(1.Seconds());
            store.Join(1).Leave(2).RunFor(1.Seconds());
        }

        return store.Groups.SelectMany(group => group.Servers).Sum(server => store[server].DiskBytes);
    }

    /// <summary>
    /// Group 1 is down and has left. Group 2 had five of the ten keys, and waits for the others.
    /// Counts the keys that it still serves.
    /// </summary>
    public static int CountKeysStillServed(ShardedKeyValueRules rules)
    {
        // Ten clients will get one key each. The eleventh writes the keys.
        var store = new ShardedKeyValueCluster(groups: 2, clients: 11, rules: rules).Join(1, 2);
        for (var key = 0; key < 10; key++) store.Put($"{key}", "1", "c11");
        store.CrashGroup(1).Leave(1).RunFor(500.Milliseconds());
        return ShardedKeyValueStories.CountAnsweredGets(store);
    }
}
