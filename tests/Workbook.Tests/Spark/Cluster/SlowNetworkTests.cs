using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Spark;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark.Cluster;

/// <summary>The cluster's timeouts, on networks that are slow or cut for a long time.</summary>
public sealed class SlowNetworkTests
{
    private static readonly ClusterOptions TooSlow = new()
    {
        Network = new() { Delay = Delay.Constant(3.Seconds()) },
        MaxAttempts = 3,
    };

    [Theory]
    [InlineData(3)]
    [InlineData(30)]
    [InlineData(300)]
    public void Every_question_is_answered_on_a_slow_network(int milliseconds) =>
        Assert.Null(Violation(new() { Network = new() { Delay = Delay.Constant(milliseconds.Milliseconds()) } }));

    [Fact]
    public void A_job_that_fails_without_any_fault_is_a_violation_that_names_the_options_to_raise() =>
        Assert.Contains("raise the cluster's LostAfter and RpcTimeout", Violation(TooSlow), StringComparison.Ordinal);

    [Fact]
    public void Raising_those_options_helps() =>
        Assert.Null(Violation(TooSlow with { LostAfter = 20.Seconds(), RpcTimeout = 5.Seconds() }));

    [Fact]
    public void Two_workers_are_kept_apart_for_a_limited_time_however_often_they_could_not_talk()
    {
        var (pairs, now) = (new SilentPairs(1.Seconds()), Instant.Start);
        for (var report = 0; report < 100; report++) pairs.Add("w1", "w2", now = pairs.ExpiryOf("w1", "w2"));

        Assert.Equal(64.Seconds(), pairs.ExpiryOf("w1", "w2") - now);
    }

    private static string? Violation(ClusterOptions options)
    {
        ICluster shell =
            new SparkShell(new SparkCluster(3, 1, options), new SparkOptions(), ShellQuestion.CreateAllQuestions);
        return shell.RunToCompletion(_ => { }).Message;
    }
}
