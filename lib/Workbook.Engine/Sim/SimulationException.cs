namespace Workbook.Sim;

/// <summary>
/// A run that ended because a process threw or a property did not hold. The same seed repeats it.
/// </summary>
public sealed class SimulationException(ulong seed, Instant time, NodeId node, string what, Exception? inner)
    : Exception($"Seed {seed}, at {time}{DescribeNode(node)}: {what}", inner)
{
    /// <summary>The run's seed.</summary>
    public ulong Seed { get; } = seed;

    /// <summary>The virtual time at which the run ended.</summary>
    public Instant Time { get; } = time;

    /// <summary>The node whose process threw; none when a property did not hold.</summary>
    public NodeId Node { get; } = node;

    /// <summary>The reason, without the seed, the time and the node.</summary>
    public string What { get; } = what;

    /// <summary>The name of the property that did not hold; null when a process threw.</summary>
    public string? Property => Violation?.Property.Name;

    /// <summary>Whether a liveness property broke: something that had to happen did not.</summary>
    public bool IsLiveness => Violation?.IsLiveness ?? false;

    /// <summary>The broken property, and how it broke; null when a process threw.</summary>
    public Violation? Violation { get; internal init; }

    /// <summary>The run, for inspection; null if the exception did not come from a run.</summary>
    public Simulation? Run { get; internal init; }

    private static string DescribeNode(NodeId node) => node.Name is null ? "" : $", on {node}";
}

/// <summary>
/// A process found one of its assertions false, so its code is wrong. The message names the
/// condition, the method, the file and the line.
/// </summary>
public sealed class AssertionException : Exception
{
    internal AssertionException(string assertion, string method, string path, int line)
        : base($"The assertion “{JoinLines(assertion)}” is false in {method}, {FormatLocation(path, line)}.")
    {
    }

    private static string JoinLines(string text) => string.Join(' ', text.Split('\n', StringSplitOptions.TrimEntries));

    // The path is the compiler's, so it may have another system's separators. A cell has no file.
    private static string FormatLocation(string path, int line)
    {
        var fileName = path.Split('/', '\\')[^1];
        return $"{fileName} line {line}".TrimStart();
    }
}
