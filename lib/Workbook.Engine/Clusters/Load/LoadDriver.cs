using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>Keeps a cluster's real clients busy, and counts what that costs.</summary>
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
    private readonly List<ClientRequest> _loops = [];
    private readonly List<AnsweredRequest> _answers = [];
    private readonly Instant _start;
    private readonly long _sentBefore;
    private readonly int _abortsBefore;
    private int _requests;
    private int _begunCount;

    /// <param name="clients">Each client's operations.</param>
    /// <param name="perMessage">The time that a server needs for each message that it receives.</param>
    /// <param name="areClientsServers">Whether they do the system's work, too. They have no retries then.</param>
    public LoadDriver(
        Simulation run, ILookup<NodeId, ClientOperation> clients, TimeSpan perMessage, bool areClientsServers)
    {
        _run = run;
        _clients = clients;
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

    /// <summary>The requests that have ended, with or without success.</summary>
    public int EndedCount { get; private set; }

    public bool HasTakenTime { get; private set; }

    /// <summary>Whether some client still works. One that crashes takes no further part.</summary>
    public bool IsBusy => _loops.Exists(loop => loop.IsOpen);

    public void Start(int requests)
    {
        _requests = requests;
        foreach (var (index, operations) in _clients.Index())
        {
            var loop = new ClientOperation(
                operations.Key, "the load", client => Repeat(client, [.. operations], firstTurn: index));
            _loops.Add(_run.Ask(loop));
        }
    }

    public LoadReport CreateReport()
    {
        var busiest = _receivedByServer.Count == 0 ? default : _receivedByServer.MaxBy(server => server.Value);
        var costs = new LoadCosts(
            Failures: _requests - _answers.Count,
            MessagesPerRequest: (double)(_run.Network.Sent - _sentBefore) / Math.Max(1, EndedCount),
            Retries: _retriesByClient.Values.Sum(retries => retries.Count),
            Aborts: CountAborts() - _abortsBefore,
            BusiestServer: busiest.Value == 0 ? null : (NodeId?)busiest.Key,
            BusiestShare: (double)busiest.Value / Math.Max(1, _receivedByServer.Values.Sum()));
        return new LoadReport(_answers, [.. _servers.Values], _start.SinceStart, _run.Now - _start) { Costs = costs };
    }

    public void Dispose()
    {
        _run.Network.Sending -= OnSending;
        _run.Network.Arriving -= OnArriving;

        // After an exception, the clients end their open requests, and begin no more.
        _begunCount = int.MaxValue;
    }

    private int CountAborts() => _clients.Sum(client => _run[client.Key].AbortCount);

    private async Task<string> Repeat(Process client, ClientOperation[] operations, int firstTurn)
    {
        var node = _run[client.Self];
        var instantCount = 0;
        for (var turn = firstTurn; _begunCount < _requests; turn++)
        {
            _begunCount++;
            var operation = operations[turn % operations.Length];
            var sentAt = _run.Now;
            var retries = _retriesByClient.GetValueOrDefault(node.Id);
            retries?.BeginRequest(client);
            node.HasLastRequestFailed = false;
            await operation.Do(client);

            retries?.EndRequest(client);
            EndedCount++;
            HasTakenTime |= _run.Now > sentAt;
            if (!node.HasLastRequestFailed) _answers.Add(new(operation.Name, sentAt, _run.Now));
            instantCount = _run.Now > sentAt ? 0 : instantCount + 1;
            if (instantCount >= operations.Length && _begunCount < _requests) await client.OwnHost.Sleep(Rest);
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
