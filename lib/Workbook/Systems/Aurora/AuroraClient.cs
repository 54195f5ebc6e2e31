using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// A client. It sends requests to the writer, and asks the control plane after a timeout.
/// </summary>
/// <param name="control">The control plane.</param>
/// <param name="firstWriter">The first writer.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class AuroraClient(NodeId control, NodeId firstWriter, AuroraOptions options)
    : StoreClient(new StoreClientOptions { RetryAfter = options.RetryAfter })
{
    private NodeId _writer = firstWriter;

    /// <inheritdoc/>
    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var reply = await Ask(_writer, request, atMost);
        if (reply is not null) return reply;

        var writer = await Call(control, new GetWriter(), atMost);
        if (writer is not null) _writer = writer.Node;
        return null;
    }
}
