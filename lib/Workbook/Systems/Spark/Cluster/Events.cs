using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>The driver gives up on a worker, and on all that the worker keeps.</summary>
internal sealed record WorkerLost(string Worker) : TraceEvent
{
    public override string Text => $"{Worker} is lost";
}
