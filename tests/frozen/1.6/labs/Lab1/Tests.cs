namespace MyLab1;

using Workbook.Labs;
using Workbook.Sim;
using Xunit;

static class Mine
{
    public static readonly LabMapReduce Job = new()
    {
        Coordinator = (files, reducers) => new MyCoordinator(files, reducers),
        Worker = () => new MyWorker(),
    };
}

public class Part1
{
    static readonly LabSuite Suite = Lab1.All.ToSuite(Mine.Job, seeds: 10);

    [Fact] public void TestWordCount() => Suite.AssertPasses();
    [Fact] public void TestIndexer() => Suite.AssertPasses();
    [Fact] public void TestMapParallelism() => Suite.AssertPasses();
    [Fact] public void TestReduceParallelism() => Suite.AssertPasses();
    [Fact] public void TestJobCount() => Suite.AssertPasses();
    [Fact] public void TestEarlyExit() => Suite.AssertPasses();
    [Fact] public void TestCrash() => Suite.AssertPasses();
}
