using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>A client that sends a call again until it is answered.</summary>
/// <param name="server">The server to call.</param>
/// <param name="script">The calls that the client makes when it boots; none when left out.</param>
/// <param name="clientId">
/// The ID under which the client numbers its calls. Leave it out to get a unique ID, as a correct
/// client must.
/// </param>
public sealed class RpcClient(NodeId server, Func<StoreClient, Task>? script = null, string? clientId = null)
    : StoreClient(new StoreClientOptions { RetryAfter = 100.Milliseconds() })
{
    /// <inheritdoc/>
    protected override void Start()
    {
        base.Start();
        if (script is not null) Do(script);
    }

    /// <summary>
    /// The client has only one call open at a time, so it has the replies to all earlier calls.
    /// </summary>
    protected override Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var body = request with { ClientId = clientId ?? request.ClientId };
        return Ask(server, new RpcRequest(SeenUpTo: request.Sequence - 1, body), atMost);
    }
}
