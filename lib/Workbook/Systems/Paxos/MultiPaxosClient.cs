using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// A client of the store. It asks one server after another until the leader answers.
/// </summary>
internal sealed class MultiPaxosClient(NodeId[] servers, MultiPaxosOptions options)
    : StoreClient(new() { RetryAfter = options.RetryAfter })
{
    private int _serverIndex;
    private int _failureCount;

    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var reply = await Ask(servers[_serverIndex], request, atMost);
        if (reply is { Err: not Err.WrongLeader }) return reply;

        if (reply?.Leader is { } leader) _serverIndex = Array.IndexOf(servers, leader);
        else _serverIndex = (_serverIndex + 1) % servers.Length;

        // Perhaps nobody leads, so the client rests after each round.
        _failureCount++;
        if (_failureCount % servers.Length == 0) await Sleep(options.HeartbeatInterval / 2);
        return null;
    }
}
