using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// Lets a cluster's real clients make requests, and counts what that costs. <see cref="Start"/>
/// keeps them busy, as a closed load; an <see cref="OpenLoad"/> decides by itself when they ask.
/// </summary>
internal sealed class LoadDriver : IDisposable
{
    /// <summary>A client whose operations take no time rests, or it would get all requests.</summary>
    private static readonly TimeSpan Rest = 1.Milliseconds();

    private readonly Simulation _run;
    private readonly ILookup<NodeId, ClientOperation> _clients;
    private readonly TimeSpan _perMessage;
    private readonly Dictionary<NodeId, LoadServer> _servers;
    private readonly Dictionary<NodeId, int> _receivedByServer = [];
    private readonly Dictionary<NodeId, RetryCounter> _retriesByClient = [];
    private readonly Dictionary<NodeId, ClientRequest> _loopByClient = [];
    private readonly List<LoadRequest> _records = [];
    private readonly Instant _start;
    private readonly long _sentBefore;
    private readonly int _abortsBefore;
    private bool _hasStandbys;
    private int _requests;
    private int _begunCount;
    private bool _isDisposed;

    /// <param name="clients">Each client's operations.</param>
    /// <param name="perMessage">The time that a server needs for each message that it receives.</param>
    /// <param name="areClientsServers">Whether they do the system's work, too. They have no retries then.</param>
    public LoadDriver(
        Simulation run,
        ILookup<NodeId, ClientOperation> clients,
        Func<NodeId, bool> canTakeRequest,
        TimeSpan perMessage,
        bool areClientsServers)
    {
        _run = run;
        _clients = clients;
        CanTakeRequest = canTakeRequest;
        _perMessage = perMessage;
        areClientsServers |= run.Nodes.All(node => clients.Contains(node.Id));
        _servers = run.Nodes.Where(node => areClientsServers || !clients.Contains(node.Id))
            .ToDictionary(node => node.Id, node => new LoadServer(node.Id));
        if (!areClientsServers) _retriesByClient = clients.ToDictionary(client => client.Key, _ => new RetryCounter());
        _start = run.Now;
        _sentBefore = run.Network.Sent;
        _abortsBefore = CountAborts();
        run.Network.Sending += OnSending;
        run.Network.Arriving += OnArriving;
    }

    /// <summary>Each client's operations.</summary>
    public ILookup<NodeId, ClientOperation> Clients => _clients;

    /// <summary>Whether a client that is up and has room should get a request now.</summary>
    public Func<NodeId, bool> CanTakeRequest { get; }

    /// <summary>The requests that have ended, with or without success.</summary>
    public int EndedCount { get; private set; }

    public bool HasTakenTime { get; private set; }

    /// <summary>
    /// Whether some client still works, or a standby may yet take over. Without standbys, a client
    /// that crashes takes no further part.
    /// </summary>
    public bool IsBusy => (_hasStandbys && HasRequestsLeft)
        || _loopByClient.Any(loop => loop.Value.IsOpen && CanTakeRequest(loop.Key));

    /// <summary>Whether a client that stood by, such as a follower, can take over.</summary>
    public bool HasReadyStandby => _hasStandbys && HasRequestsLeft && ListIdleClients().Any();

    private bool HasRequestsLeft => _begunCount < _requests;

    /// <summary>Keeps each client busy for as long as it can take requests.</summary>
    public void Start(int requests)
    {
        _requests = requests;
        _hasStandbys = !_clients.All(client => CanTakeRequest(client.Key));
        StartIdleClients();
    }

    public void StartIdleClients()
    {
        foreach (var (index, operations) in ListIdleClients().ToList().Index())
        {
            var loop = new ClientOperation(
                operations.Key, "the load", client => Repeat(client, [.. operations], firstTurn: index));
            _loopByClient[operations.Key] = _run.Ask(loop);
        }
    }

    /// <summary>
    /// Makes one request, as part of the client's own code, and records its outcome.
    /// </summary>
    public async Task Perform(Process client, ClientOperation operation, Instant dueAt)
    {
        var node = _run[client.Self];
        var retries = _retriesByClient.GetValueOrDefault(node.Id);
        retries?.BeginRequest(client);
        node.HasLastRequestFailed = false;
        await operation.Do(client);

        // The report already counts a request whose client has crashed, or that was left open.
        if (node.Process != client || _isDisposed) return;
        retries?.EndRequest(client);
        HasTakenTime |= _run.Now > dueAt;
        Record(operation.Name, dueAt, node.HasLastRequestFailed ? RequestOutcome.Failed : RequestOutcome.Answered);

        // The client may have other open requests, which have not failed.
        node.HasLastRequestFailed = false;
    }

    /// <summary>Records what has become of a request by now.</summary>
    public void Record(string kind, Instant dueAt, RequestOutcome outcome)
    {
        _records.Add(new(kind, dueAt, _run.Now, outcome));
        if (outcome != RequestOutcome.Open) EndedCount++;
    }

    public LoadCosts CountCosts()
    {
        var busiest = _receivedByServer.Count == 0 ? default : _receivedByServer.MaxBy(server => server.Value);
        return new LoadCosts(
            MessagesPerRequest: (double)(_run.Network.Sent - _sentBefore) / Math.Max(1, EndedCount),
            Retries: _retriesByClient.Values.Sum(retries => retries.Count),
            Aborts: CountAborts() - _abortsBefore,
            BusiestServer: busiest.Value == 0 ? null : (NodeId?)busiest.Key,
            BusiestShare: (double)busiest.Value / Math.Max(1, _receivedByServer.Values.Sum()));
    }

    /// <summary>
    /// The report of a closed load. Requests that crashes have prevented count as failed.
    /// </summary>
    public LoadReport CreateReport()
    {
        var costs = CountCosts();
        while (_records.Count < _requests) Record(kind: "", _run.Now, RequestOutcome.Failed);
        return CreateReport(_run.Now - _start, costs, rate: null);
    }

    /// <param name="rate">The offered requests per second; null for a closed load.</param>
    public LoadReport CreateReport(TimeSpan length, LoadCosts costs, double? rate) =>
        new(_records, [.. _servers.Values], _start.SinceStart, length)
        {
            Costs = costs,
            Offer = rate is null ? null : new(rate.Value, _records, FaultPeriod.ListAll(_run)),
        };

    public void Dispose()
    {
        _run.Network.Sending -= OnSending;
        _run.Network.Arriving -= OnArriving;

        // After an exception, the clients end their open requests, and begin no more.
        _begunCount = int.MaxValue;
        _isDisposed = true;
    }

    private int CountAborts() => _clients.Sum(client => _run[client.Key].AbortCount);

    private IEnumerable<IGrouping<NodeId, ClientOperation>> ListIdleClients() => _clients
        .Where(client => CanTakeRequest(client.Key) && _loopByClient.GetValueOrDefault(client.Key)?.IsOpen != true);

    private async Task<string> Repeat(Process client, ClientOperation[] operations, int firstTurn)
    {
        var instantCount = 0;
        for (var turn = firstTurn; HasRequestsLeft && CanTakeRequest(client.Self); turn++)
        {
            _begunCount++;
            var sentAt = _run.Now;
            await Perform(client, operations[turn % operations.Length], sentAt);
            instantCount = _run.Now > sentAt ? 0 : instantCount + 1;
            if (instantCount >= operations.Length && HasRequestsLeft) await client.OwnHost.Sleep(Rest);
        }

        return "done";
    }

    /// <summary>A message waits in its receiver's queue, as it does for a slow network card.</summary>
    private void OnSending(Delivery delivery)
    {
        _retriesByClient.GetValueOrDefault(delivery.From.Id)?.OnSending(delivery, _run.Now);
        if (IsForServer(delivery)) delivery.NicTime = _perMessage;
    }

    private void OnArriving(Delivery delivery)
    {
        _retriesByClient.GetValueOrDefault(delivery.To.Id)?.OnArriving(delivery);
        if (!IsForServer(delivery)) return;
        _receivedByServer[delivery.To.Id] = _receivedByServer.GetValueOrDefault(delivery.To.Id) + 1;
        if (delivery.NicTime > TimeSpan.Zero)
            _servers[delivery.To.Id].Serve(_run.Now - delivery.NicTime, delivery.NicTime);
    }

    private bool IsForServer(Delivery delivery) => delivery.From != delivery.To && _servers.ContainsKey(delivery.To.Id);
}
