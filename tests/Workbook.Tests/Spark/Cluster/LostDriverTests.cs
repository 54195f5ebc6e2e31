using Workbook.Check;
using Workbook.Sim;
using Workbook.Spark;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark.Cluster;

/// <summary>The program is in the driver, and whoever sits there can begin again.</summary>
public sealed class LostDriverTests
{
    [Fact]
    public void Answers_that_are_slower_than_the_timeout_count()
    {
        var shell = new SparkShell();
        shell.Run.Network.Options = new() { Delay = Delay.Constant(300.Milliseconds()) };
        var request = shell.RunFor(1.Seconds()).Run.Ask("driver", "count errors");
        shell.RunFor(3.Seconds());
        Assert.Contains("HDFS 3", request.Answer, StringComparison.Ordinal);
    }

    [Fact]
    public void An_action_whose_driver_crashes_says_so_and_can_be_called_again()
    {
        var cluster = new SparkCluster(3, seed: 7);
        var numbers = ClusterPrograms.Context(cluster).Range(0, 1_000, 8).Map(number => number * 2).Cache();
        Assert.Equal(999_000, numbers.Sum());
        cluster.Run.At(cluster.Now + 3.Milliseconds(), () => cluster.Run.Crash("driver"));
        for (var time = 0; time < 2; time++)
        {
            var refusal = Assert.Throws<BlockedException>(() => numbers.Sum());
            Assert.Contains("the driver crashed", refusal.Message, StringComparison.Ordinal);
        }

        cluster.Run.Restart("driver");
        Assert.Equal(999_000, numbers.Sum());
    }

    [Fact]
    public void The_second_question_does_not_read_the_log_again_and_a_lost_worker_changes_no_answer()
    {
        var shell = new SparkShell()
            .Ask("driver", "count errors")
            .Ask("driver", "list HDFS errors")
            .RunFor(2.Seconds());
        Assert.Equal([true, false], shell.Jobs.Select(job => job.SourceBytes > 0));
        shell.Crash("w2").Ask("driver", "count errors").RunFor(20.Seconds());
        Assert.Equal("HDFS 3, MySQL 2, web 1", shell.Run.Requests[0].Answer);
        Assert.Equal(shell.Run.Requests[0].Answer, shell.Run.Requests[2].Answer);
    }
}
