using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A client of servers under a master. It sends each request to the server that its configuration
/// names, and asks the master after a timeout.
/// </summary>
/// <param name="initial">The configuration that the service begins with.</param>
/// <param name="options">The timeouts and intervals.</param>
public abstract class ConfiguredClient(NodeId master, Configuration initial, ChainOptions options)
    : StoreClient(new StoreClientOptions { RetryAfter = options.RetryAfter })
{
    /// <summary>Completes when a newer configuration arrives, and is then replaced.</summary>
    private TaskCompletionSource _configurationChanged = new();

    /// <summary>The newest configuration that it knows.</summary>
    public Configuration Configuration { get; private set; } = initial;

    /// <summary>The server that it asks when it may choose; null picks one at random.</summary>
    public NodeId? Nearest { get; set; }

    private protected NodeId PickNearestOrRandomServer() =>
        Nearest is { } nearest && Configuration.Has(nearest) ? nearest : Random.Pick(Configuration.Servers);

    /// <summary>Picks the server for a request.</summary>
    protected abstract NodeId PickServer(KeyValueRequest request);

    /// <summary>Picks the node that the client asks for the current configuration.</summary>
    protected virtual NodeId PickConfigurationSource() => master;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not NewConfiguration news || news.Configuration.Number <= Configuration.Number) return;
        Configuration = news.Configuration;
        var changed = _configurationChanged;
        _configurationChanged = new TaskCompletionSource();
        changed.SetResult();
    }

    /// <summary>
    /// Sends the request once. The client stops waiting if it hears that the server was removed.
    /// </summary>
    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var server = PickServer(request);
        var call = Ask(server, request, atMost);

        // Until the call ends, this loop runs once for each new configuration.
        while (await Task.WhenAny(call, _configurationChanged.Task) != call)
        {
            if (!Configuration.Has(server)) return null;
        }

        var reply = await call;
        if (reply is null)
        {
            var news = await Call(PickConfigurationSource(), new GetConfiguration(), atMost);
            if (news is not null) Receive(news, from: default);
        }

        return reply;
    }
}

/// <summary>A chain's client: updates go to the head, queries to the tail.</summary>
public sealed class ChainClient(NodeId master, Configuration initial, ChainRules rules, ChainOptions options)
    : ConfiguredClient(master, initial, options)
{
    /// <inheritdoc/>
    protected override NodeId PickServer(KeyValueRequest request)
    {
        if (request is not Clusters.Get) return Configuration.Head;
        return rules.QueryAtTail ? Configuration.Tail : PickNearestOrRandomServer();
    }

    /// <inheritdoc/>
    protected override NodeId PickConfigurationSource() =>
        rules.MasterDecides ? base.PickConfigurationSource() : Random.Pick(Configuration.Servers);
}
