using Workbook.Sim;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>The labels and colors of messages.</summary>
internal static class SparkDiagrams
{
    /// <summary>Draws tasks and their results. Heartbeats and fetches are left out.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "A Spark cluster",
        Shows = message => message is LaunchTask or Report,
        Label = message => message switch
        {
            LaunchTask task => $"partition {task.Partition}",
            TaskFinished report => $"partition {report.Launch.Partition} done",
            FetchFailed => "input is missing",
            _ => message.GetType().Name,
        },
        Describes = record => record.Message switch
        {
            LaunchTask task => $"the driver asks {record.Peer} for {DescribeTask(task)}",
            TaskFinished report => $"{record.Node} finishes {DescribeTask(report.Launch)}",
            FetchFailed => $"{record.Node} can't fetch the input of its task",
            _ => record.Kind == TraceKind.Note ? $"the driver decides that {record.Text}" : null,
        },
    };

    private static string DescribeTask(LaunchTask launch)
    {
        var dataset = launch.Task.Stage.Rdd.Name is { } name ? $"“{name}”" : "a dataset";
        return $"partition {launch.Partition} of {dataset}";
    }
}
