namespace MyCommitLab;

using Workbook.Labs;
using Workbook.Sim;
using Workbook.Transactions;
using Xunit;

static class Mine
{
    public static readonly LabBank Bank = new()
    {
        Participant = records => new MyParticipant(records),
        Coordinator = () => new MyCoordinator(),
    };
}

public class PartA
{
    static readonly LabSuite Suite = CommitLab.A.ToSuite(Mine.Bank, seeds: 10);

    [Fact] public void TestTransfer() => Suite.AssertPasses();
    [Fact] public void TestOwnWrites() => Suite.AssertPasses();
    [Fact] public void TestOneSaysNo() => Suite.AssertPasses();
    [Fact] public void TestClientAborts() => Suite.AssertPasses();
    [Fact] public void TestSideBySide() => Suite.AssertPasses();
    [Fact] public void TestLostUpdate() => Suite.AssertPasses();
    [Fact] public void TestAudit() => Suite.AssertPasses();
    [Fact] public void TestAuditBetweenPhases() => Suite.AssertPasses();
    [Fact] public void TestWriteSkew() => Suite.AssertPasses();
    [Fact] public void TestDeadlock() => Suite.AssertPasses();
    [Fact] public void TestManyClients() => Suite.AssertPasses();
}

public class PartB
{
    static readonly LabSuite Suite = CommitLab.B.ToSuite(Mine.Bank, seeds: 10);

    [Fact] public void TestDuplicates() => Suite.AssertPasses();
    [Fact] public void TestLostReplies() => Suite.AssertPasses();
    [Fact] public void TestRepeatsWhileWaiting() => Suite.AssertPasses();
    [Fact] public void TestLateCopies() => Suite.AssertPasses();
    [Fact] public void TestClientVanishes() => Suite.AssertPasses();
    [Fact] public void TestCrashBeforeVote() => Suite.AssertPasses();
    [Fact] public void TestCrashAndLateCopy() => Suite.AssertPasses();
    [Fact] public void TestCrashAfterYes() => Suite.AssertPasses();
    [Fact] public void TestRivalAfterCrash() => Suite.AssertPasses();
    [Fact] public void TestCrashAfterAck() => Suite.AssertPasses();
    [Fact] public void TestParticipantDown() => Suite.AssertPasses();
    [Fact] public void TestLostDecision() => Suite.AssertPasses();
    [Fact] public void TestLostDecisionAndCrash() => Suite.AssertPasses();
    [Fact] public void TestEarlyInquiry() => Suite.AssertPasses();
    [Fact] public void TestCrashAfterOnePrepare() => Suite.AssertPasses();
    [Fact] public void TestCrashBeforeDecision() => Suite.AssertPasses();
    [Fact] public void TestBothCrash() => Suite.AssertPasses();
    [Fact] public void TestCoordinatorCrash() => Suite.AssertPasses();
    [Fact] public void TestLongSilence() => Suite.AssertPasses();
    [Fact] public void TestCrashEverywhere() => Suite.AssertPasses();
    [Fact] public void TestUnreliable() => Suite.AssertPasses();
    [Fact] public void TestChaos() => Suite.AssertPasses();
    [Fact] public void TestStaleCopies() => Suite.AssertPasses();
}
