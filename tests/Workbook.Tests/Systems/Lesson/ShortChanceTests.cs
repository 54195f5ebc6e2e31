using Workbook.ChainReplication;
using Workbook.Craq;
using Workbook.Gfs;
using Workbook.MapReduce;
using Workbook.Rpc;
using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>
/// Challenges that must be met before a job, a call, a put or a lease is over. A reader who waits
/// too long is told why, and a reader who follows the solution is not.
/// </summary>
public sealed class ShortChanceTests
{
    [Theory]
    [InlineData(typeof(MapReduceStage), 0, "seed 1 until 4s", "output is safe")]
    [InlineData(typeof(MapReduceStage), 1, "seed 1 until 4s", "no task is left")]
    [InlineData(typeof(MapReduceStage), 2, "seed 1 until 4s; 1700ms crash w1", "with 4 workers left")]
    [InlineData(typeof(MapReduceStage), 3, "seed 1 until 4s; without AtomicRename", "no two reducers")]
    [InlineData(typeof(RpcStage), 0, "1ms c1 append a; 17ms lose message 1 from server to c1", "nobody will ask")]
    [InlineData(typeof(RpcStage), 1, "without IgnoreForgotten; 1ms c1 erase", "none of its attempts")]
    [InlineData(typeof(RpcStage), 2, "without PersistTableWithData; 1ms c1 append a", "none of its attempts")]
    [InlineData(typeof(GfsStage), 0, "seed 1 until 7s; 1ms c1 append; 500ms crash master", "No server has a lease")]
    [InlineData(typeof(ChainStage), 2, "without QueryAtTail; 1ms c1 put x", "agrees again")]
    [InlineData(typeof(CraqStage), 0, "1ms c1 put x", "already heard")]
    [InlineData(typeof(CraqStage), 1, "1ms c1 put x", "clean on every server")]
    [InlineData(typeof(CraqStage), 2, "without AskTailWhenDirty; 1ms c1 put x", "dropped the old x")]
    public void A_slow_reader_is_too_late_and_the_solution_is_not(Type stage, int place, string slow, string why)
    {
        var run = new StageRun(stage, StageScript.Read(slow));
        var solution = StageScript.Read(run.Challenges[place].SolutionScript);

        Assert.Contains(why, Assert.Single(Misses(run, place)));
        Assert.Empty(Misses(new(stage, solution), place));
        Assert.Empty(Misses(new(stage, solution with { DisabledRule = "" }), place));
    }

    [Fact]
    public void Each_new_put_is_a_new_chance() =>
        Assert.Equal(2, Misses(new(typeof(CraqStage), StageScript.Read("1ms c1 put x; 20ms c1 put x")), 0).Count);

    private static List<string> Misses(StageRun run, int place)
    {
        run.PlayTo(run.End);
        return [.. run.MissedChances.Where(miss => miss.Challenge == place).Select(miss => miss.Why)];
    }
}
