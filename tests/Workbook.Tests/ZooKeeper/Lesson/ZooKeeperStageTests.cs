using Workbook.Tests.Systems;
using Workbook.ZooKeeper;

namespace Workbook.Tests.ZooKeeper;

/// <summary>Each step shows what its words claim, and each win shows its cause.</summary>
public sealed class ZooKeeperStageTests
{
    private const string TwoHolders = "broken (1 lock, 2 holders) “My turn!”! “My turn!”!";

    [Fact]
    public void A_dead_waiter_makes_two_holders_unless_the_next_one_looks_again() => Assert.Equal(
        [
            "holds (1 lock, 0 holders)",
            "holds (1 lock, 1 holder)",
            "holds (1 lock, 1 holder) ~c1 (deleted)",
            "holds (1 lock, 1 holder)",
            $"{TwoHolders} ~c3 (deleted)",
            "holds (1 lock, 1 holder)",
        ],
        TileSketch.MarksOfSteps<ZooKeeperStage>());

    [Theory]
    [InlineData(
        "seed 1 until 1.8s; 1ms c1 lock/unlock; 100ms c2 lock/unlock; 220ms isolate c1",
        $"{TwoHolders} ~c1 (deleted)")]
    [InlineData("without ReadsWaitForOwnWrites; 1ms c1 write x; 8ms c1 read x", "broken () wrote 2! read 1!")]
    [InlineData(
        "without CheckAgainstPending; 1ms c1 lock/unlock; 5ms c2 lock/unlock",
        "broken () c1! (znode 0) c2! (znode 0)")]
    public void The_facts_that_clash_are_ringed(string script, string sketch) =>
        Assert.Equal(sketch, TileSketch.Marks<ZooKeeperStage>(script));

    [Fact]
    public void The_stage_lets_a_client_wait_for_a_lock_that_nobody_gives_back() =>
        Assert.Null(new ZooKeeperStage { Script = "1ms c2 lock/unlock; 80ms c1 lock/unlock" }.Visit().Message);
}
