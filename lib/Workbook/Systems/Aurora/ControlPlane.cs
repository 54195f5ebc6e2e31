using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// Appoints the writer, and persists that choice. AWS has its own service for this.
/// </summary>
/// <param name="databases">The databases; the first one writes first.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class ControlPlane(IReadOnlyList<NodeId> databases, AuroraOptions options) : Process
{
    private readonly Dictionary<NodeId, (Instant Time, long Incarnation)> _lastHeartbeatByNode = [];
    private GetWriterReply _writer = new(Epoch: 1, databases[0], Incarnation: 1);

    /// <inheritdoc/>
    protected override void Start()
    {
        _writer = new Journal<GetWriterReply>(Disk).Read().LastOrDefault(_writer);
        After(options.FailureTimeout, CheckWriter);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not GetWriter request) return;
        if (request.Incarnation is { } incarnation)
        {
            _lastHeartbeatByNode[from] = (Now, incarnation);

            // A writer that has rebooted has lost its memory, so it needs a new epoch.
            if (from == _writer.Node && incarnation > _writer.Incarnation) AppointWriter(from);
        }

        from.Reply(_writer);
    }

    private void CheckWriter()
    {
        After(options.HeartbeatInterval / 2, CheckWriter);
        if (IsAlive(_writer.Node)) return;

        var candidates = databases.Where(IsAlive).ToList();
        if (candidates.Count > 0) AppointWriter(candidates[0]);
    }

    private void AppointWriter(NodeId database)
    {
        _writer = new GetWriterReply(_writer.Epoch + 1, database, _lastHeartbeatByNode[database].Incarnation);
        new Journal<GetWriterReply>(Disk).Append([_writer]);
        Note($"{database} writes from now on");
    }

    private bool IsAlive(NodeId node) =>
        _lastHeartbeatByNode.TryGetValue(node, out var heartbeat) && Now - heartbeat.Time < options.FailureTimeout;
}
