using Workbook.Sim;

namespace Workbook.Clusters;

internal enum RequestOutcome
{
    Answered,

    /// <summary>It was aborted, refused, given up or lost with its client.</summary>
    Failed,

    /// <summary>It was still waiting when the measurement ended.</summary>
    Open,
}

/// <summary>What a report keeps of one request.</summary>
/// <param name="DueAt">The time from which its latency counts.</param>
/// <param name="EndedAt">For an open request, the end of the measurement.</param>
internal readonly record struct LoadRequest(string Kind, Instant DueAt, Instant EndedAt, RequestOutcome Outcome)
{
    public TimeSpan Latency => EndedAt - DueAt;

    public bool IsAnswered => Outcome == RequestOutcome.Answered;
}
