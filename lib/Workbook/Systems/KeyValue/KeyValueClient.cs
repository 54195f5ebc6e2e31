using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// A client of the store (§8). It tries one server after another until the leader has executed its
/// request. Its base class gives each request a serial number, which a retry keeps.
/// </summary>
public sealed class KeyValueClient : StoreClient
{
    private readonly IReadOnlyList<NodeId> _servers;
    private readonly KeyValueOptions _options;

    /// <summary>The server to ask next. It changes only after a failed attempt.</summary>
    private int _serverIndex;

    /// <summary>After each round of failures, one per server, the client pauses.</summary>
    private int _failedAttempts;

    /// <summary>A client that has not booted yet.</summary>
    /// <param name="servers">The servers that it can ask.</param>
    /// <param name="options">Its timeouts and rules.</param>
    public KeyValueClient(IReadOnlyList<NodeId> servers, KeyValueOptions? options = null)
        : base((options ?? new KeyValueOptions()).Validate().ClientOptions)
    {
        if (servers.Count == 0) throw new ArgumentException("A client needs at least one server to ask.");
        _servers = servers;
        _options = options ?? new KeyValueOptions();
    }

    /// <summary>A new client begins with a random server.</summary>
    protected override void Start()
    {
        _serverIndex = Random.Next(_servers.Count);
        base.Start();
    }

    /// <inheritdoc/>
    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var reply = await Ask(_servers[_serverIndex], request, atMost);
        if (reply is { Err: not Err.WrongLeader }) return reply;

        // The server has rejected the request, or the request has timed out.
        _serverIndex = ChooseNextServer(reply?.Leader);
        _failedAttempts++;
        if (_failedAttempts % _servers.Count == 0) await Sleep(LimitToDeadline(_options.Backoff));
        return null;
    }

    /// <summary>The leader that the last reply named, or else the next server.</summary>
    private int ChooseNextServer(NodeId? leader)
    {
        for (var index = 0; index < _servers.Count; index++)
        {
            if (_servers[index] == leader && index != _serverIndex) return index;
        }

        return (_serverIndex + 1) % _servers.Count;
    }
}
