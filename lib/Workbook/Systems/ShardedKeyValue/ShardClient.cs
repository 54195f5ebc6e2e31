using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// A client of the sharded store. It asks the group that owns the key's shard in the latest
/// configuration that it knows. If that group refuses or does not answer, the client asks the
/// controller for a newer configuration. A request keeps its number, no matter which group executes
/// it.
/// </summary>
public class ShardClient : StoreClient
{
    private readonly ShardedKeyValueOptions _options;

    /// <summary>
    /// Sends each query to one of the controller's servers, and moves on if that fails.
    /// </summary>
    private readonly Groups _controller;
    private Configuration _configuration = Configuration.First;

    /// <summary>
    /// The unanswered query to the controller. It lasts from one attempt to the next, so that a
    /// late reply still counts.
    /// </summary>
    private AttemptGroup? _pendingQuery;

    /// <summary>Modulo the group's size, this picks the server to ask.</summary>
    private int _serverIndex;
    private int _wrongLeaderCount;

    /// <summary>A client that has not booted yet.</summary>
    /// <param name="controller">The controller's servers.</param>
    /// <param name="options">Its timeouts.</param>
    public ShardClient(IReadOnlyList<NodeId> controller, ShardedKeyValueOptions? options = null)
        : base((options ?? new ShardedKeyValueOptions()).Validate().ClientOptions)
    {
        _options = options ?? new ShardedKeyValueOptions();
        _controller = ShardController.CreateRouter(controller);
    }

    /// <inheritdoc/>
    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var servers = _configuration.ServersOf(request.Key);
        var reply = servers.Count == 0 ? null : await Ask(servers[_serverIndex % servers.Count], request, atMost);
        if (reply is { Err: Err.Ok or Err.NoKey }) return reply;

        _serverIndex = PickNextServer(servers, reply?.Leader);
        if (reply is { Err: Err.WrongLeader })
        {
            // Try as many servers as the group has before asking the controller.
            _wrongLeaderCount++;
            if (_wrongLeaderCount % servers.Count != 0) return null;
        }

        // Pause before asking the controller, unless a timeout has already made us wait.
        if (reply is not null || servers.Count == 0) await Sleep(LimitToDeadline(_options.Backoff));

        _pendingQuery ??= new(answer => answer is Configuration);
        var configuration = await _controller.Ask<Configuration>(
            ShardController.Name,
            server => Call<Message>(server, new Query(), LimitToDeadline(_options.RetryAfter), _pendingQuery));
        if (configuration is not null)
        {
            _configuration = configuration;
            _pendingQuery = null;
        }

        return null;
    }

    private int PickNextServer(IReadOnlyList<NodeId> servers, NodeId? leaderHint) =>
        leaderHint is { } leader && servers.Contains(leader) ? servers.ToList().IndexOf(leader) : _serverIndex + 1;
}
