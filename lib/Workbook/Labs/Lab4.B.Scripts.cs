using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The scripts of part 4B's tests without concurrent clients. In all of them, groups 100, 101 and
/// 102 are running but have not joined yet.
/// </summary>
public static partial class Lab4
{
    private static async Task StaticShards(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        await admin.Join(groups[1]);
        var keys = await ShardKeys.Put(bench, 10);
        await keys.Check();

        bench.ShutDown(groups[1]);
        var gets = keys.All.Select(key => (Key: key, Answer: bench.NewClerk().Get(key))).ToList();
        await bench.Sleep(2.Seconds());
        var answered = gets.Where(get => get.Answer.IsCompleted).Select(get => get.Key).ToList();
        if (answered.Count != 5)
            bench.Fail("Wrong shards",
                $"group {groups[1].Id} is down, which has five of the ten keys, and {answered.Count} gets were answered ({string.Join(" ", answered)}): a group answers for its own shards, for all of them, and for no others.");

        bench.StartUp(groups[1]);
        foreach (var get in gets) await get.Answer;
        await keys.Check();
    }

    private static async Task JoinLeave(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 10);
        await keys.Check();
        await admin.Join(groups[1]);
        await keys.CheckAndAppend();
        await admin.Leave(groups[0]);
        await keys.CheckAndAppend();

        // Time enough for all shards to be gone.
        await bench.Sleep(1.Seconds());
        bench.ShutDown(groups[0]);
        await keys.Check();
    }

    private static async Task Snapshot(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 30);
        await keys.Check();
        await admin.Join(groups[1]);
        await admin.Join(groups[2]);
        await admin.Leave(groups[0]);
        await keys.CheckAndAppend();
        await admin.Leave(groups[1]);
        await admin.Join(groups[0]);
        await keys.CheckAndAppend();
        await bench.Sleep(1.Seconds());
        await keys.Check();
        CheckLogSize(bench);
        bench.ShutDown([.. groups]);
        bench.StartUp([.. groups]);
        await keys.Check();
    }

    private static async Task MissChange(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 10);
        await keys.Check();
        await admin.Join(groups[1]);
        bench.Crash(groups.Select(group => group.Servers[0]));
        await admin.Join(groups[2]);
        await admin.Leave(groups[1]);
        await admin.Leave(groups[0]);
        await keys.CheckAndAppend();
        await admin.Join(groups[1]);
        await keys.CheckAndAppend();
        bench.Restart(groups.Select(group => group.Servers[0]));
        await keys.CheckAndAppend();
        await bench.Sleep(2.Seconds());

        // From now on, each majority needs the server that missed the changes.
        bench.Crash(groups.Select(group => group.Servers[1]));
        await admin.Join(groups[0]);
        await admin.Leave(groups[2]);
        await keys.CheckAndAppend();
        bench.Restart(groups.Select(group => group.Servers[1]));
    }

    private static async Task Unreliable1(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        bench.Use(Bench.Unreliable);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 10);
        await admin.Join(groups[1]);
        await admin.Join(groups[2]);
        await admin.Leave(groups[0]);
        await keys.CheckAndAppend();
        await admin.Join(groups[0]);
        await admin.Leave(groups[1]);
        await keys.Check();
    }

    private static async Task Challenge1Delete(ShardBench bench)
    {
        const int Keys = 30, Bytes = 1000;
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, Keys, Bytes);
        await keys.Check(3);
        foreach (var _ in bench.Rounds(2))
        {
            await admin.Join(groups[1]);
            await admin.Leave(groups[0]);
            await admin.Join(groups[2]);
            await bench.Sleep(3.Seconds());
            await keys.Check(3);
            await admin.Leave(groups[1]);
            await admin.Join(groups[0]);
            await admin.Leave(groups[2]);
            await bench.Sleep(3.Seconds());
            await keys.Check(3);
        }

        await admin.Join(groups[1]);
        await admin.Join(groups[2]);
        for (var second = 0; second < 3; second++)
        {
            await bench.Sleep(1.Seconds());
            await keys.Check(3);
        }

        // Once on each of three servers, a few of them also as an answer that is remembered and in
        // a log; and 6,000 bytes for all else.
        var (bytes, most) = (bench.GroupBytes(), 3 * ((Keys - 3) * Bytes + 2 * 3 * Bytes + 6000));
        if (bytes > most)
            bench.Fail("Moved shards stay",
                $"the disks of all groups hold {bytes:N0} bytes, {most:N0} at the most are asked for: a group must delete a shard once its new owner has it.");
        await keys.Check();
    }

    private static async Task Challenge2Unaffected(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        bench.Use(Bench.Unreliable);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 10);
        await admin.Join(groups[1]);
        var own = keys.Of(groups[1].Id, await admin.Query());

        // All is answered, so all has arrived. From now on group 101 owns the rest, too, and does
        // not get it.
        await keys.CheckAndAppend();
        bench.ShutDown(groups[0]);
        await admin.Leave(groups[0]);
        await bench.Sleep(1.Seconds());
        await keys.MustBeServed(
            own, $"its owner, group {groups[1].Id}, has it all the time, and only waits for others");
        bench.StartUp(groups[0]);
    }

    private static async Task Challenge2Partial(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        bench.Use(Bench.Unreliable);
        await admin.Join([.. groups]);
        await bench.Sleep(1.Seconds());
        var keys = await ShardKeys.Put(bench, 10);
        var own = keys.Of(groups[2].Id, await admin.Query());

        // Group 101 gets what 102 had, and never what 100 had.
        bench.ShutDown(groups[0]);
        await admin.Leave(groups[0], groups[2]);
        await bench.Sleep(1.Seconds());
        await keys.MustBeServed(own,
            $"group {groups[1].Id} has got it from group {groups[2].Id}, and waits only for what group {groups[0].Id} had");
        bench.StartUp(groups[0]);
    }

    /// <summary>The controller takes no snapshots, and its log may grow.</summary>
    private static void CheckLogSize(ShardBench bench)
    {
        var most = 8 * bench.MaxRaftState;
        var (server, bytes) = bench.Groups.SelectMany(group => group.Servers)
            .Select(server => (server, Bytes: bench.LogBytes(server)))
            .MaxBy(log => log.Bytes);
        if (bytes > most)
            bench.Fail("Log too large",
                $"{server}'s log has {bytes:N0} bytes; with a snapshot at {bench.MaxRaftState:N0} it stays under {most:N0}.");
    }
}
