using Workbook.Kernel.Running;
using Xunit;

namespace Workbook.Site.Tests.Running;

public sealed class ParallelismTests
{
    [Theory]
    [InlineData(16, 24, 16)]
    [InlineData(16, 4, 7)]
    [InlineData(8, 2, 2)]
    [InlineData(8, 1, 1)]
    [InlineData(1, 0, 1)]
    public void Jobs_are_limited_by_cores_and_by_free_memory(int cores, long freeGigabytes, int jobs) =>
        Assert.Equal(jobs, Parallelism.ChooseJobCount(cores, freeGigabytes << 30));

    [Theory, Slow]
    [InlineData("render")]
    [InlineData("grade")]
    public async Task A_machine_with_many_cores_and_little_memory_runs_one_job(string command)
    {
        var start = CommandLine.StartInfo(AppContext.BaseDirectory, command, "--help");
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "16";
        start.Environment["DOTNET_GCTotalPhysicalMemory"] = $"{1L << 30:X}";
        using var program = System.Diagnostics.Process.Start(start)!;

        Assert.Matches(@"--jobs[^\[]*\[default: 1\]", (await CommandLine.EndAsync(program)).Output);
    }
}
