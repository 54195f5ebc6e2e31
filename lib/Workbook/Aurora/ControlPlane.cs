using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>How long things take.</summary>
public sealed record AuroraOptions
{
    /// <summary>How often a database tells the control plane that it is there.</summary>
    public TimeSpan Beat { get; init; } = 10.Milliseconds();

    /// <summary>
    /// For how long a writer may trust the control plane's word, from when it asked.
    /// </summary>
    public TimeSpan Lease { get; init; } = 30.Milliseconds();

    /// <summary>After how much silence another database writes.</summary>
    public TimeSpan Silence { get; init; } = 50.Milliseconds();

    /// <summary>After how long a client or a writer asks again.</summary>
    public TimeSpan RetryAfter { get; init; } = 100.Milliseconds();

    /// <summary>How often copies compare what they have.</summary>
    public TimeSpan GossipEvery { get; init; } = 100.Milliseconds();

    /// <summary>
    /// How many pages a database keeps in memory; few, so that pages have to be read again.
    /// </summary>
    public int CachedPages { get; init; } = 3;

    /// <summary>
    /// How far the writer may number ahead of what is durable (the paper's LAL: 10,000,000).
    /// </summary>
    public long Allocation { get; init; } = 1000;

    /// <summary>Whether storage keeps all records, and never folds old ones into pages.</summary>
    internal bool KeepsWholeLog { get; init; }

    /// <summary>Refuses what would let the database wait for ever.</summary>
    internal void Check()
    {
        if (Allocation < Page.MostChanges)
            throw new ArgumentException(
                $"Allocation must be {Page.MostChanges} or more: the split of a leaf writes so many records.");
        if (new[] { Beat, Lease, RetryAfter, GossipEvery }.Min() <= TimeSpan.Zero)
            throw new ArgumentException("Every time in the options must be longer than 0.");
        if (Silence <= Lease)
            throw new ArgumentException(
                "Silence must be longer than Lease, or an old writer still answers when another one writes.");
        if (Silence <= Beat)
            throw new ArgumentException("Silence must be longer than Beat, or every database seems to be gone.");
    }
}

/// <summary>
/// Says which database writes (AWS has its own machinery for that). It remembers that on its disk.
/// </summary>
/// <param name="databases">The databases; the first one writes first.</param>
/// <param name="options">How long things take.</param>
public sealed class ControlPlane(IReadOnlyList<NodeId> databases, AuroraOptions options) : Process
{
    private readonly Dictionary<NodeId, (Instant Last, long Incarnation)> _heard = [];
    private WriterIs _writer = new(1, databases[0], 1);

    /// <inheritdoc/>
    protected override void Start()
    {
        _writer = new Journal<WriterIs>(Disk).Read().LastOrDefault(_writer);
        After(options.Silence, Watch);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not WhoWrites who) return;
        if (who.Incarnation is { } incarnation)
        {
            _heard[from] = (Now, incarnation);

            // A writer that has booted again must not be taken for the one that it was.
            if (from == _writer.Node && incarnation > _writer.Incarnation) Appoint(from);
        }

        from.Reply(_writer);
    }

    private void Watch()
    {
        After(options.Beat / 2, Watch);
        if (IsHeard(_writer.Node) || databases.Where(IsHeard).ToList() is not [var next, ..]) return;
        Appoint(next);
    }

    private void Appoint(NodeId next)
    {
        _writer = new WriterIs(_writer.Epoch + 1, next, _heard[next].Incarnation);
        new Journal<WriterIs>(Disk).Append([_writer]);
        Note($"{next} writes from now on");
    }

    private bool IsHeard(NodeId node) => _heard.TryGetValue(node, out var heard) && Now - heard.Last < options.Silence;
}
