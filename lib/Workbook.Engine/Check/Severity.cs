namespace Workbook.Check;

/// <summary>
/// The weight of a failure in a reader's script. An exploration shows one of its gravest failures.
/// </summary>
internal enum Severity
{
    /// <summary>The run did not fail, or no script played it.</summary>
    None,

    /// <summary>The run missed a deadline. More time might have been enough.</summary>
    Late,

    /// <summary>The run also missed the longer deadline.</summary>
    Stuck,

    /// <summary>A process or a property threw.</summary>
    Error,

    /// <summary>The run broke a safety property.</summary>
    Unsafe,
}
