namespace MyLab2;

using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Xunit;

public class Part2A
{
    static readonly LabSuite Suite = Lab2.A.ToSuite(servers => new MyRaft(servers), seeds: 20);

    [Fact] public void TestInitialElection() => Suite.AssertPasses();
    [Fact] public void TestReElection() => Suite.AssertPasses();
    [Fact] public void TestManyElections() => Suite.AssertPasses();
    [Fact] public void TestLateVotes() => Suite.AssertPasses();
    [Fact] public void TestOldRequests() => Suite.AssertPasses();
    [Fact] public void TestEarlierVotes() => Suite.AssertPasses();
    [Fact] public void TestLateCandidate() => Suite.AssertPasses();
}

public class Part2B
{
    static readonly LabSuite Suite = Lab2.B.ToSuite(servers => new MyRaft(servers), seeds: 20);

    [Fact] public void TestBasicAgree() => Suite.AssertPasses();
    [Fact] public void TestRPCBytes() => Suite.AssertPasses();
    [Fact] public void TestFollowerFailure() => Suite.AssertPasses();
    [Fact] public void TestLeaderFailure() => Suite.AssertPasses();
    [Fact] public void TestFailAgree() => Suite.AssertPasses();
    [Fact] public void TestFailNoAgree() => Suite.AssertPasses();
    [Fact] public void TestConcurrentStarts() => Suite.AssertPasses();
    [Fact] public void TestRejoin() => Suite.AssertPasses();
    [Fact] public void TestBackup() => Suite.AssertPasses();
    [Fact] public void TestCount() => Suite.AssertPasses();
    [Fact] public void TestLateAppend() => Suite.AssertPasses();
    [Fact] public void TestLeadsAgain() => Suite.AssertPasses();
    [Fact] public void TestLateReplies() => Suite.AssertPasses();
}

public class Part2C
{
    static readonly LabSuite Suite = Lab2.C.ToSuite(servers => new MyRaft(servers), seeds: 10);

    [Fact] public void TestPersist1() => Suite.AssertPasses();
    [Fact] public void TestPersist2() => Suite.AssertPasses();
    [Fact] public void TestPersist3() => Suite.AssertPasses();
    [Fact] public void TestFigure8() => Suite.AssertPasses();
    [Fact] public void TestUnreliableAgree() => Suite.AssertPasses();
    [Fact] public void TestFigure8Unreliable() => Suite.AssertPasses();
    [Fact] public void TestReliableChurn() => Suite.AssertPasses();
    [Fact] public void TestUnreliableChurn() => Suite.AssertPasses();
    [Fact] public void TestPersistVote() => Suite.AssertPasses();
    [Fact] public void TestOldTermCommit() => Suite.AssertPasses();
    [Fact] public void TestStorms() => Suite.AssertPasses();
}

public class Part2D
{
    static readonly LabSuite Suite = Lab2.D.ToSuite(servers => new MyRaft(servers), seeds: 10);

    [Fact] public void TestSnapshotBasic() => Suite.AssertPasses();
    [Fact] public void TestSnapshotInstall() => Suite.AssertPasses();
    [Fact] public void TestSnapshotInstallUnreliable() => Suite.AssertPasses();
    [Fact] public void TestSnapshotInstallCrash() => Suite.AssertPasses();
    [Fact] public void TestSnapshotInstallUnCrash() => Suite.AssertPasses();
    [Fact] public void TestSnapshotAllCrash() => Suite.AssertPasses();
    [Fact] public void TestSnapshotInit() => Suite.AssertPasses();
    [Fact] public void TestSnapshotLate() => Suite.AssertPasses();
    [Fact] public void TestSnapshotVote() => Suite.AssertPasses();
    [Fact] public void TestSnapshotOverlap() => Suite.AssertPasses();
    [Fact] public void TestSnapshotBehindLog() => Suite.AssertPasses();
    [Fact] public void TestSnapshotBehindState() => Suite.AssertPasses();
    [Fact] public void TestSnapshotRelay() => Suite.AssertPasses();
    [Fact] public void TestSnapshotTerm() => Suite.AssertPasses();
    [Fact] public void TestSnapshotLateReply() => Suite.AssertPasses();
    [Fact] public void TestSnapshotStorms() => Suite.AssertPasses();
}
