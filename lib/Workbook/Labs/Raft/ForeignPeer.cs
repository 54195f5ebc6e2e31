using Workbook.Raft;

namespace Workbook.Labs;

/// <summary>A Raft that runs outside .NET, such as a Go Raft in <c>Workbook.GoLab</c>.</summary>
internal abstract class ForeignPeer : RaftPeer
{
    /// <summary>The harness, which sets this before the boot.</summary>
    public RaftHarness Harness { get; set; } = null!;

    /// <summary>
    /// Its messages only stand for bytes, which it finds by identity. So none is copied.
    /// </summary>
    internal sealed override bool HasUserClass => false;

    /// <summary>
    /// The fields for the monitor and the replay. A log is a list of <see cref="LogEntry"/>. A
    /// replay may read them after <see cref="Shutdown"/>.
    /// </summary>
    public abstract IReadOnlyList<(string Name, object? Value)> Fields { get; }

    /// <summary>
    /// Stops this instance, before the server's next boot or at the end of the run.
    /// </summary>
    public abstract void Shutdown();
}
