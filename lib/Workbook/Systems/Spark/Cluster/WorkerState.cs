using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>
/// A worker as the driver sees it. A lost worker may still be running: it learns that it was
/// declared lost only after its next heartbeat gets through.
/// </summary>
/// <param name="name">Its name: <c>w1</c>.</param>
internal sealed class WorkerState(string name)
{
    private readonly List<Attempt> _attempts = [];

    public string Name => name;

    /// <summary>Whether the driver considers the worker alive.</summary>
    public bool IsAlive { get; private set; }

    /// <summary>
    /// The worker's session, which changes whenever the worker loses everything. It is -1 until the
    /// first heartbeat.
    /// </summary>
    public long Session { get; private set; } = -1;

    /// <summary>The time of its last heartbeat.</summary>
    public Instant LastHeartbeat { get; private set; }

    /// <summary>
    /// The worker gets no tasks until this time, because other workers cannot fetch its output.
    /// </summary>
    public Instant ExcludedUntil { get; set; }

    /// <summary>The attempts that run on it, as far as the driver knows.</summary>
    public IReadOnlyList<Attempt> Attempts => _attempts;

    public void Register(long session, Instant now)
    {
        IsAlive = true;
        Session = session;
        RecordHeartbeat(now);
    }

    public void RecordHeartbeat(Instant now) => LastHeartbeat = now;

    public void Add(Attempt attempt) => _attempts.Add(attempt);

    public void Remove(Attempt attempt) => _attempts.Remove(attempt);

    /// <summary>Marks the worker as lost.</summary>
    /// <returns>The attempts that ran on it.</returns>
    public IReadOnlyList<Attempt> MarkLost()
    {
        IReadOnlyList<Attempt> lostAttempts = [.. _attempts];
        _attempts.Clear();
        IsAlive = false;
        return lostAttempts;
    }
}
