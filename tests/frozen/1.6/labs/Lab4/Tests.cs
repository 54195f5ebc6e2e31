namespace MyLab4;

using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;
using Xunit;

static class Mine
{
    private static readonly LabShards Shards = new()
    {
        // Raft = servers => new MyRaft(servers),    // Remove the slashes to run on your own Raft.
    };

    public static readonly LabShards WithController = Shards with { Controller = () => new MyController() };

    public static readonly LabShards WithServer = Shards with
    {
        Server = (group, controller, maxRaftState) => new MyServer(group, controller, maxRaftState),
    };
}

public class Part4A
{
    static readonly LabSuite Suite = Lab4.A.ToSuite(Mine.WithController, seeds: 10);

    [Fact] public void TestBasic() => Suite.AssertPasses();
    [Fact] public void TestMulti() => Suite.AssertPasses();
    [Fact] public void TestOldAdministrators() => Suite.AssertPasses();
    [Fact] public void TestStaleChanges() => Suite.AssertPasses();
}

public class Part4B
{
    static readonly LabSuite Suite = Lab4.B.ToSuite(Mine.WithServer, seeds: 3);

    [Fact] public void TestStaticShards() => Suite.AssertPasses();
    [Fact] public void TestJoinLeave() => Suite.AssertPasses();
    [Fact] public void TestSnapshot() => Suite.AssertPasses();
    [Fact] public void TestMissChange() => Suite.AssertPasses();
    [Fact] public void TestConcurrent1() => Suite.AssertPasses();
    [Fact] public void TestConcurrent2() => Suite.AssertPasses();
    [Fact] public void TestConcurrent3() => Suite.AssertPasses();
    [Fact] public void TestUnreliable1() => Suite.AssertPasses();
    [Fact] public void TestUnreliable2() => Suite.AssertPasses();
    [Fact] public void TestUnreliable3() => Suite.AssertPasses();
    [Fact] public void TestLateShards() => Suite.AssertPasses();
    [Fact] public void TestOldWaiters() => Suite.AssertPasses();
    [Fact] public void TestSnapshotLateRetry() => Suite.AssertPasses();
    [Fact] public void TestSnapshotMidMove() => Suite.AssertPasses();
    [Fact] public void TestStaleMoves() => Suite.AssertPasses();
}

public class Challenges
{
    static readonly LabSuite Suite = Lab4.Challenges.ToSuite(Mine.WithServer, seeds: 3);

    [Fact] public void TestChallenge1Delete() => Suite.AssertPasses();
    [Fact] public void TestChallenge2Unaffected() => Suite.AssertPasses();
    [Fact] public void TestChallenge2Partial() => Suite.AssertPasses();
}
