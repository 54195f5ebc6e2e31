using Workbook.Check;
using Workbook.Sim;
using Workbook.Spark;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark.Cluster;

/// <summary>The driver gets late messages, and its records may be out of date.</summary>
public sealed class StaleNewsTests
{
    private readonly SparkCluster _cluster = new(workers: 1, seed: 7, new() { TaskStartup = 1.Seconds() });
    private readonly SparkContext _spark;
    private readonly Rdd<long> _numbers;

    public StaleNewsTests()
    {
        _spark = new SparkContext(_cluster);
        _numbers = _spark.Range(0, 10, 1).Cache();
    }

    [Fact]
    public void A_report_for_a_crashed_driver_is_not_taken_for_a_result_of_the_next()
    {
        var run = _cluster.Run;
        run.At(0.9.Seconds(), () => run.SlowOneWay("w1", "driver", 2.Seconds()));
        run.At(1.1.Seconds(), () => run.SlowOneWay("w1", "driver", -2.Seconds()));
        run.At(1.2.Seconds(), () => run.Crash("driver"));
        Assert.Throws<BlockedException>(() => _numbers.Count());
        run.Restart("driver");
        _cluster.RunFor(1.3.Seconds());

        Assert.Equal(20, _spark.Range(0, 20, 1).Count());
    }

    [Fact]
    public void A_late_heartbeat_of_an_earlier_session_does_not_cost_a_worker_its_cache()
    {
        var earlier = _cluster.Machines.LastSession;
        _cluster.Crash("w1").Restart("w1").RunFor(1.Seconds());
        _numbers.Count();

        _cluster.Run.Call("w1", "driver", new Heartbeat(earlier));

        Assert.True(_spark.IsMaterialized(_numbers));
    }

    [Fact]
    public void A_restarted_driver_learns_what_its_workers_cache()
    {
        _numbers.Count();
        _cluster.Run.Crash("driver").Restart("driver");

        _numbers.Count();

        Assert.True(_spark.IsMaterialized(_numbers));
    }

    [Fact]
    public void A_partition_that_is_not_where_the_driver_believes_is_computed_again()
    {
        _numbers.Count();
        _cluster.Run.Process<SparkWorker>("w1").Forget(_numbers);

        Assert.Equal((10, 1), (_numbers.Count(), _spark.LastJob.CountComputedPartitions(_numbers)));
    }
}
