namespace Workbook.Kernel.Running;

/// <summary>The limits of a running notebook.</summary>
public sealed record RunOptions
{
    /// <summary>The time limit for one cell, not counting the restore of its packages.</summary>
    public TimeSpan CellTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The time that the notebook's process may take to start.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The time limit for the whole notebook; null when only its cells have limits.
    /// </summary>
    public TimeSpan? NotebookTimeout { get; init; }

    /// <summary>The time limit for <c>dotnet restore</c> of one cell's packages.</summary>
    public TimeSpan RestoreTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Bytes of memory that the notebook's process may hold, and on Linux the programs that it
    /// starts with it.
    /// </summary>
    public long MemoryLimitBytes { get; init; } = 4L << 30;

    /// <summary>
    /// The most programs that the notebook may have running at once; counted on Linux only.
    /// </summary>
    public int ProgramLimit { get; init; } = 256;

    /// <summary>
    /// Bytes of console text that are kept of one cell; what comes after is counted and dropped.
    /// </summary>
    public long OutputLimitBytes { get; init; } = 1 << 20;

    /// <summary>Bytes of shown values (figures, tables, HTML) that are kept of one cell.</summary>
    public long DisplayLimitBytes { get; init; } = 64 << 20;

    /// <summary>The most shown values that are kept per cell.</summary>
    public int DisplayLimit { get; init; } = 1000;

    /// <summary>
    /// Whether each shown value is also given as <c>text/plain</c>, for a terminal.
    /// </summary>
    public bool WithPlainText { get; init; }

    /// <summary>Whether an editor shows the outputs. Only then may stages open a port.</summary>
    internal bool IsForEditor { get; init; }

    /// <summary>
    /// The folder that remembers restored packages; null for the user's own cache folder.
    /// </summary>
    public string? PackageCacheFolder { get; init; }
}
