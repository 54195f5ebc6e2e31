namespace MyLockLab;

using Workbook.Labs;
using Workbook.Rpc;
using Workbook.Sim;
using Xunit;

public class PartA
{
    static readonly LabSuite Suite = LockLab.A.ToSuite(() => new MyServer(), seeds: 10);

    [Fact] public void TestReliablePut() => Suite.AssertPasses();
    [Fact] public void TestWrongVersions() => Suite.AssertPasses();
    [Fact] public void TestMissingKey() => Suite.AssertPasses();
    [Fact] public void TestTwoKeys() => Suite.AssertPasses();
    [Fact] public void TestSameValue() => Suite.AssertPasses();
    [Fact] public void TestPutConcurrentReliable() => Suite.AssertPasses();
    [Fact] public void TestMemPutManyClientsReliable() => Suite.AssertPasses();
}

public class PartB
{
    static readonly LabSuite Suite = LockLab.B.ToSuite(() => new MyClerk(), seeds: 10);

    [Fact] public void TestNoLoss() => Suite.AssertPasses();
    [Fact] public void TestLostRequest() => Suite.AssertPasses();
    [Fact] public void TestLostReply() => Suite.AssertPasses();
    [Fact] public void TestOvertaken() => Suite.AssertPasses();
    [Fact] public void TestOverwritten() => Suite.AssertPasses();
    [Fact] public void TestLongOutage() => Suite.AssertPasses();
    [Fact] public void TestUnreliableNet() => Suite.AssertPasses();
    [Fact] public void TestPutConcurrentUnreliable() => Suite.AssertPasses();
}

public class PartC
{
    static readonly LabSuite Suite = LockLab.C.ToSuite((clerk, name) => new MyLock(clerk, name), seeds: 10);

    [Fact] public void TestReliableBasic() => Suite.AssertPasses();
    [Fact] public void TestReliableNested() => Suite.AssertPasses();
    [Fact] public void TestLongHold() => Suite.AssertPasses();
    [Fact] public void TestMaybeMine() => Suite.AssertPasses();
    [Fact] public void TestMaybeTheirs() => Suite.AssertPasses();
    [Fact] public void TestMaybeReleased() => Suite.AssertPasses();
    [Fact] public void TestOneClientReliable() => Suite.AssertPasses();
    [Fact] public void TestManyClientsReliable() => Suite.AssertPasses();
    [Fact] public void TestOneClientUnreliable() => Suite.AssertPasses();
    [Fact] public void TestManyClientsUnreliable() => Suite.AssertPasses();
}
