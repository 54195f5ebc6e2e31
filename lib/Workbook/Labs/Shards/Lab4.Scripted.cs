using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The tests that the course does not have: chance hardly ever finds their runs.</summary>
public static partial class Lab4
{
    private static async Task TestOldAdministrators(ShardHarness harness)
    {
        var writer = harness.NewAdministrator();
        List<int> joinedGroups = [];
        foreach (var _ in harness.Rounds(2))
        {
            var waiters = Enumerable.Range(0, 4).Select(_ => harness.NewAdministrator()).ToList();
            await OldWaiters.Play(
                harness,
                harness.ControllerServers,
                [.. waiters.Select(waiter => waiter.Name)],
                sendRequests: () => Task.WhenAll(waiters.Select(JoinNext)),
                write: () => JoinNext(writer));
            await CheckConfiguration(harness, writer, [.. joinedGroups]);
        }

        Task JoinNext(LabAdministrator admin)
        {
            joinedGroups.Add(joinedGroups.Count + 1);
            return admin.Join(CreateGroup(joinedGroups.Count));
        }
    }

    private static async Task TestOldWaiters(ShardHarness harness)
    {
        await harness.NewAdministrator().Join(harness.Groups[0]);
        await OldWaiters.PlayOnStore(harness, harness.Groups[0].Servers);
    }

    private static async Task TestSnapshotLateRetry(ShardHarness harness)
    {
        var group = harness.Groups[0];
        await harness.NewAdministrator().Join(group);
        var waiter = harness.NewClerk();
        var writer = harness.NewClerk();
        await waiter.Put("k", "");
        foreach (var server in group.Servers) harness.Run.CutOneWay(server, waiter.Name);
        var append = waiter.Append("k", "x");
        await harness.Sleep(Harness.ElectionTimeout);
        harness.Run.Isolate(waiter.Name);

        // The append is done, but its answer was lost. Now a snapshot replaces its entry.
        for (var count = 0; count < 10; count++) await writer.Put("other", $"{count}");
        harness.RestartGroup(group);
        harness.Run.Heal();
        await append;
        await waiter.CheckValue("k", "x");
    }

    private static async Task TestSnapshotMidMove(ShardHarness harness)
    {
        var admin = harness.NewAdministrator();
        var groups = harness.Groups;
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Populate(harness, count: 10);
        foreach (var oldOwner in groups[0].Servers)
        {
            foreach (var newOwner in groups[1].Servers) harness.Run.Cut(oldOwner, newOwner);
        }

        await admin.Join(groups[1]);

        // Both groups learn of the move, but no shard gets across.
        await harness.Sleep(2.Seconds());
        harness.RestartGroup(groups[0], groups[1]);
        var checking = keys.CheckAndAppend();
        await harness.Sleep(Harness.ElectionTimeout);

        // The shards reach a leader that can't commit them, so its successor needs them again.
        var newOwners = groups[1].Servers;
        var leader = harness.FindLatestLeader(newOwners);
        var raftNetwork = new ScriptedNetwork(harness, newOwners);
        raftNetwork.HoldAll();

        // This mends the links between the groups. The new owners' Raft messages stay held.
        harness.Run.Heal();
        await harness.Sleep(Harness.ElectionTimeout);
        raftNetwork.ConnectOnly([.. newOwners.Except([leader])]);
        await harness.Sleep(Harness.ElectionTimeout);
        raftNetwork.Heal();
        await checking;
    }

    private static async Task TestLateShards(ShardHarness harness)
    {
        var admin = harness.NewAdministrator();
        var groups = harness.Groups;
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Populate(harness, count: 10);
        var sent = await harness.CaptureMessages(async () =>
        {
            await admin.Join(groups[1]);
            await harness.Sleep(1.Seconds());
            await keys.CheckAndAppend();
        });

        foreach (var message in sent)
        {
            if (IsBetween(message, groups[0], groups[1]) || IsBetween(message, groups[1], groups[0]))
                harness.Run.Network.Repeat(message);
        }

        await harness.Sleep(1.Seconds());
        await keys.Check();

        static bool IsBetween(HeldMessage message, Group from, Group to) =>
            from.Servers.Contains(message.From) && to.Servers.Contains(message.To);
    }
}
