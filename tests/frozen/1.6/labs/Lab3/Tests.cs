namespace MyLab3;

using Workbook.Clusters;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Xunit;

static class Mine
{
    public static readonly LabStore Store = new()
    {
        Server = maxRaftState => new MyServer(maxRaftState),
        // Clerk = servers => new MyClerk(servers),  // Remove the slashes to test your own clerk.
        // Raft = servers => new MyRaft(servers),    // Remove the slashes to run on your own Raft.
    };
}

public class Part3A
{
    static readonly LabSuite Suite = Lab3.A.ToSuite(Mine.Store, seeds: 5);

    [Fact] public void TestBasic() => Suite.AssertPasses();
    [Fact] public void TestSpeed() => Suite.AssertPasses();
    [Fact] public void TestConcurrent() => Suite.AssertPasses();
    [Fact] public void TestUnreliable() => Suite.AssertPasses();
    [Fact] public void TestUnreliableOneKey() => Suite.AssertPasses();
    [Fact] public void TestOnePartition() => Suite.AssertPasses();
    [Fact] public void TestManyPartitionsOneClient() => Suite.AssertPasses();
    [Fact] public void TestManyPartitionsManyClients() => Suite.AssertPasses();
    [Fact] public void TestPersistOneClient() => Suite.AssertPasses();
    [Fact] public void TestPersistConcurrent() => Suite.AssertPasses();
    [Fact] public void TestPersistConcurrentUnreliable() => Suite.AssertPasses();
    [Fact] public void TestPersistPartition() => Suite.AssertPasses();
    [Fact] public void TestPersistPartitionUnreliable() => Suite.AssertPasses();
    [Fact] public void TestPersistPartitionUnreliableLinearizable() => Suite.AssertPasses();
    [Fact] public void TestOverwrittenEntry() => Suite.AssertPasses();
    [Fact] public void TestOldWaiters() => Suite.AssertPasses();
    [Fact] public void TestStaleRequests() => Suite.AssertPasses();
}

public class Part3B
{
    static readonly LabSuite Suite = Lab3.B.ToSuite(Mine.Store, seeds: 5);

    [Fact] public void TestSnapshotRPC() => Suite.AssertPasses();
    [Fact] public void TestSnapshotSize() => Suite.AssertPasses();
    [Fact] public void TestSpeed3B() => Suite.AssertPasses();
    [Fact] public void TestSnapshotRecover() => Suite.AssertPasses();
    [Fact] public void TestSnapshotRecoverManyClients() => Suite.AssertPasses();
    [Fact] public void TestSnapshotUnreliable() => Suite.AssertPasses();
    [Fact] public void TestSnapshotUnreliableRecover() => Suite.AssertPasses();
    [Fact] public void TestSnapshotUnreliableRecoverConcurrentPartition() => Suite.AssertPasses();
    [Fact] public void TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable() => Suite.AssertPasses();
    [Fact] public void TestSnapshotLateRetry() => Suite.AssertPasses();
}
