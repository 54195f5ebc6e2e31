using Workbook.Clusters;
using Workbook.Labs;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Tests.Labs;

/// <summary>In a lab, too, unknown is never yes.</summary>
public sealed class UndecidedHistoryTests
{
    [Fact]
    public void A_run_whose_checker_gives_up_does_not_pass()
    {
        var script = new LabScript<LabStore>(
            "TestCrowd",
            "many clerks share one key",
            (options, store) => new StoreHarness(options, servers: 3, store, maxRaftState: null, RunCrowd));
        var test = script.Bind(LabStore.Library, LabStore.Library, "Lab3.A", "3A", expression: "");

        var run = test.Run(new HarnessOptions(0));

        Assert.True(StoreJudge.CheckLinearizability(run.Scenario.History!).GaveUp);
        Assert.Equal("No verdict", run.Failure?.Kind);
    }

    [Fact, Slow]
    public void A_run_of_the_lock_lab_whose_checker_gives_up_does_not_pass()
    {
        var script = new LabScript<Func<Process>>(
            "TestCrowd",
            "many clerks update one key",
            (options, server) => new VersionHarness(options, server, () => new LibraryVersionClerk(), UpdateInCrowd));
        var test = script.Bind(() => new VersionServer(), () => new VersionServer(), "LockLab.A", "Lock A", "");

        var run = test.Run(new HarnessOptions(0));

        Assert.Equal("No verdict", run.Failure?.Kind);
    }

    private static async Task UpdateInCrowd(VersionHarness harness)
    {
        harness.UseNetwork(Harness.UnreliableNetwork);
        var clerks = Enumerable.Range(0, 60).Select(_ => harness.NewClerk()).ToList();
        await Task.WhenAll([.. clerks.Select(UseKey)]);

        async Task UseKey(NodeId clerk)
        {
            for (var round = 0; round < 3; round++) await harness.Update(clerk, "x");
        }
    }

    private static async Task RunCrowd(StoreHarness harness)
    {
        harness.UseNetwork(Harness.UnreliableNetwork);
        var clerks = Enumerable.Range(0, 60).Select(_ => harness.NewClerk()).ToList();
        await Task.WhenAll([.. clerks.Select(UseKey)]);

        static async Task UseKey(StoreClerk clerk)
        {
            await clerk.Put("x", $"{clerk.Name} puts;");
            await clerk.Append("x", $"{clerk.Name} appends;");
            await clerk.Get("x");
        }
    }
}
