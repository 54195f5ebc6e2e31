namespace Workbook.Sim;

/// <summary>The ways in which a client's request can end without success.</summary>
public enum FailureKind
{
    /// <summary>No answer came, or no attempt got through. A fault is the likely cause.</summary>
    GaveUp,

    /// <summary>
    /// The connection is lost, and scripts often ask again. One that does not gives up.
    /// </summary>
    Interrupted,

    /// <summary>The system has answered that the request is impossible.</summary>
    Refused,

    /// <summary>A single attempt has failed, as one of two rivals must. That is no error.</summary>
    Aborted,
}

/// <summary>A request that has ended without success.</summary>
/// <param name="Clause">Begins with the client: <c>c2 has given up its append</c>.</param>
/// <param name="Start">The time at which the request's script began.</param>
/// <param name="End">The time of the failure.</param>
internal sealed record FailedWork(NodeId Client, FailureKind Kind, string Clause, Instant Start, Instant End)
{
    private const int MaxClauses = 3;

    /// <summary>The first failures, in a sentence without its full stop; empty for none.</summary>
    public static string Describe(IEnumerable<FailedWork> failures)
    {
        var clauses = failures.Select(failure => failure.Clause).Distinct().ToList();
        var rest = clauses.Count > MaxClauses ? $". In all, {clauses.Count} requests have failed" : "";
        return string.Join(". ", clauses.Take(MaxClauses)) + rest;
    }
}
