using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>What only a load at a rate has to report.</summary>
/// <param name="Rate">The offered requests per second.</param>
/// <param name="Requests">All requests, also for a report on a part of the load.</param>
/// <param name="Faults">The run's faults until the end of the load.</param>
internal sealed record OfferedLoad(double Rate, List<LoadRequest> Requests, IReadOnlyList<FaultPeriod> Faults);

/// <summary>
/// An open load: requests come due as a Poisson process, whether or not earlier ones are answered.
/// They wait in one queue, first come first served, for the client that has been free longest.
/// </summary>
internal sealed class OpenLoad : IDisposable
{
    private readonly Simulation _run;
    private readonly LoadDriver _driver;
    private readonly int _requestsPerClient;
    private readonly OrderedDictionary<NodeId, Client> _clients = [];

    /// <summary>The clients that have room for a request. Some of them may be down.</summary>
    private readonly List<Client> _freeClients = [];
    private readonly Queue<Instant> _dueTimes = [];
    private int _openCount;
    private int _delayedCount;
    private int _longestQueue;

    /// <param name="requestsPerClient">
    /// The number of requests that one client may have open.
    /// </param>
    public OpenLoad(Simulation run, LoadDriver driver, int requestsPerClient)
    {
        _run = run;
        _driver = driver;
        _requestsPerClient = requestsPerClient;
        foreach (var (index, operations) in driver.Clients.Index())
            _clients[operations.Key] = new Client(run[operations.Key], [.. operations], firstTurn: index);
        _freeClients.AddRange(_clients.Values);
        run.Crashed += FailRequestsOf;
    }

    /// <param name="gracePeriod">
    /// The longest wait for the last answers, after the load's end.
    /// </param>
    public LoadReport Offer(double rate, TimeSpan during, TimeSpan gracePeriod)
    {
        using var progress = LongWork.ShowProgress(() => $"{_driver.EndedCount:N0} requests");
        var start = _run.Now;
        foreach (var offset in DrawArrivals(rate, during))
        {
            ServeUntil(start + offset, isDone: () => false);
            if (_run.IsTruncated) break;
            _dueTimes.Enqueue(start + offset);
            SendRequests();
            if (_dueTimes.Count > 0) _delayedCount++;
            _longestQueue = Math.Max(_longestQueue, _dueTimes.Count);
        }

        ServeUntil(start + during, isDone: () => false);
        ServeUntil(start + during + gracePeriod, isDone: () => _dueTimes.Count == 0 && _openCount == 0);

        // A schedule may cut the run off.
        return CreateReport(rate, _run.Now < start + during ? _run.Now - start : during);
    }

    public void Dispose() => _run.Crashed -= FailRequestsOf;

    private IEnumerable<TimeSpan> DrawArrivals(double rate, TimeSpan during)
    {
        var random = _run.Random.Fork("the arrivals of a load").Fork(_run.Now.Ticks);
        var meanGap = TimeSpan.TicksPerSecond / rate;
        var ticks = random.NextExponential(meanGap);
        while (ticks < during.Ticks)
        {
            yield return new TimeSpan((long)ticks);
            ticks += random.NextExponential(meanGap);
        }
    }

    private void ServeUntil(Instant end, Func<bool> isDone)
    {
        while (_run.Now < end && !isDone() && !_run.IsTruncated)
        {
            _run.RunUntil(() => FindSender() is not null || isDone(), end - _run.Now);
            SendRequests();
        }
    }

    /// <summary>The client for the oldest waiting request; null if either is missing.</summary>
    private Client? FindSender()
    {
        if (_dueTimes.Count == 0) return null;
        foreach (var client in _freeClients)
        {
            if (client.Node is { IsUp: true, IsPaused: false } && _driver.CanTakeRequest(client.Node.Id)) return client;
        }

        return null;
    }

    private void SendRequests()
    {
        while (FindSender() is { } client) Send(client, new SentRequest(client.TakeTurn(), _dueTimes.Dequeue()));
    }

    private void Send(Client client, SentRequest request)
    {
        client.OpenRequests.Add(request);
        _openCount++;
        _freeClients.Remove(client);
        if (client.OpenRequests.Count < _requestsPerClient) _freeClients.Add(client);
        _run.Begin(new ClientRequest(request.Operation with { Do = Perform }, client.Node.Host));

        async Task<string> Perform(Process process)
        {
            await _driver.Perform(process, request.Operation, request.DueAt);
            Release(client, request);
            return "done";
        }
    }

    private void Release(Client client, SentRequest request)
    {
        if (!client.OpenRequests.Remove(request)) return;
        _openCount--;
        var wasFull = client.OpenRequests.Count == _requestsPerClient - 1;
        if (wasFull) _freeClients.Add(client);
    }

    private void FailRequestsOf(NodeId crashedNode)
    {
        if (!_clients.TryGetValue(crashedNode, out var client)) return;
        foreach (var request in client.OpenRequests.ToList())
        {
            _driver.Record(request.Operation.Name, request.DueAt, RequestOutcome.Failed);
            Release(client, request);
        }
    }

    private LoadReport CreateReport(double rate, TimeSpan during)
    {
        foreach (var request in _clients.Values.SelectMany(client => client.OpenRequests))
            _driver.Record(request.Operation.Name, request.DueAt, RequestOutcome.Open);

        // A request that was never sent gets the kind that it would have had.
        foreach (var (index, dueAt) in _dueTimes.Index())
        {
            var client = _clients.GetAt(index % _clients.Count).Value;
            _driver.Record(client.TakeTurn().Name, dueAt, RequestOutcome.Open);
        }

        var costs = _driver.CountCosts() with { DelayedCount = _delayedCount, LongestQueue = _longestQueue };
        return _driver.CreateReport(during, costs, rate);
    }

    private sealed record SentRequest(ClientOperation Operation, Instant DueAt);

    private sealed class Client(Node node, ClientOperation[] operations, int firstTurn)
    {
        private int _turn = firstTurn;

        public Node Node => node;

        public List<SentRequest> OpenRequests { get; } = [];

        public ClientOperation TakeTurn() => operations[_turn++ % operations.Length];
    }
}
