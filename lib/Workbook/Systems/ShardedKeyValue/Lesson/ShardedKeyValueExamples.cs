using Workbook.Sim;
using static Workbook.ShardedKeyValue.ShardedKeyValueStories;

namespace Workbook.ShardedKeyValue;

/// <summary>The notebook's run with a dead group.</summary>
public static class ShardedKeyValueExamples
{
    /// <summary>
    /// Counts how many of ten gets are answered after group 1 dies, after it leaves, and after it
    /// reboots. Groups 1 and 2 share the ten keys.
    /// </summary>
    public static IReadOnlyList<int> CountAnswersWithDeadOwner(ShardedKeyValueRules? rules = null)
    {
        // A client whose get has no answer stays busy, so each of the three rounds needs ten new
        // clients. The 31st client writes the keys.
        var store = new ShardedKeyValueCluster(groups: 2, clients: 31, rules: rules).Join(1, 2);
        for (var key = 0; key < 10; key++) store.Put($"{key}", "1", "c31");

        store.CrashGroup(1);
        var answersAfterCrash = CountAnsweredGets(store);

        store.Leave(1).RunFor(500.Milliseconds());
        var answersAfterLeave = CountAnsweredGets(store, firstClient: 10);

        store.RestartGroup(1).RunFor(1.Seconds());
        var answersAfterRestart = CountAnsweredGets(store, firstClient: 20);
        return [answersAfterCrash, answersAfterLeave, answersAfterRestart];
    }
}
