using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// A server as a queue, with the stretches of time in which it was busy without a pause.
/// </summary>
internal sealed class LoadServer(NodeId id)
{
    private readonly ServiceQueue _queue = new();
    private readonly List<(Instant Begin, Instant End)> _busyPeriods = [];

    public NodeId Id => id;

    /// <summary>Queues a job, and returns the time at which it will be done.</summary>
    public Instant Serve(Instant now, TimeSpan cost)
    {
        var end = _queue.Serve(now, cost);
        var begin = end - cost;
        var continuesLastPeriod = _busyPeriods.Count > 0 && _busyPeriods[^1].End == begin;
        if (continuesLastPeriod) _busyPeriods[^1] = (_busyPeriods[^1].Begin, end);
        else _busyPeriods.Add((begin, end));
        return end;
    }

    /// <summary>The share of a stretch of time in which it was busy.</summary>
    public double MeasureUtilization(TimeSpan from, TimeSpan length)
    {
        var begin = Instant.Start + from;
        var end = Instant.Start + from + length;
        var busyTicks = 0L;
        foreach (var period in _busyPeriods)
        {
            var overlapBegin = Math.Max(period.Begin.Ticks, begin.Ticks);
            var overlapEnd = Math.Min(period.End.Ticks, end.Ticks);
            busyTicks += Math.Max(0, overlapEnd - overlapBegin);
        }

        return busyTicks / (double)length.Ticks;
    }
}

/// <summary>
/// One run of a <see cref="ClosedLoop"/>, as a discrete-event simulation of a closed queueing
/// network. Each request is an event that plans itself again for the next stop on its route. A
/// server needs no events, because it can tell when a job will end as soon as the job arrives.
/// </summary>
internal sealed class LoadRun(ClosedLoop loop, Func<LoadClient, Route> nextRequest, Rng random)
{
    private readonly Delay _latency = loop.Latency;
    private readonly Delay _thinkTime = loop.ThinkTime;
    private readonly EventQueue _events = new();
    private readonly Dictionary<NodeId, LoadServer> _servers = [];
    private readonly Rng _networkRandom = random.Fork("network");
    private Instant _now;

    /// <summary>The servers that were asked, by name.</summary>
    public IEnumerable<LoadServer> Servers =>
        _servers.Values.OrderBy(server => server.Id.Name, Comparer<string>.Create(Words.CompareNaturally));

    public List<LoadRequest> AnsweredRequests { get; } = [];

    public void Run(int clients, Instant end)
    {
        for (var number = 1; number <= clients; number++)
        {
            var client = new LoadClient(number, random.Fork(number));
            new Client(this, nextRequest, client).ScheduleNextRequest();
        }

        while (_events.Peek() is { } nextEvent && nextEvent.Due <= end)
        {
            _events.TakeFirst();
            _now = nextEvent.Due;
            nextEvent.Happen();
        }
    }

    private LoadServer GetOrAddServer(NodeId id)
    {
        if (_servers.TryGetValue(id, out var server)) return server;
        server = new LoadServer(id);
        _servers[id] = server;
        return server;
    }

    /// <summary>
    /// Counts the answers that are still needed. Later answers take the count below 0, and are
    /// ignored.
    /// </summary>
    private sealed class AnswerCountdown(RouteFollower asker, int answers)
    {
        private int _missingAnswers = answers;

        public void CountAnswer(Instant now)
        {
            _missingAnswers--;
            if (_missingAnswers == 0) asker.ContinueRoute(now);
        }
    }

    /// <summary>
    /// A request or a question that follows a route and returns to its start. Each of its events is
    /// an arrival.
    /// </summary>
    private abstract class RouteFollower(LoadRun run, LoadServer? origin) : SimEvent
    {
        private Route.Step[] _steps = [];
        private int _stepIndex;

        /// <summary>The server that it is at, or on its way to; null for the client.</summary>
        private LoadServer? _currentServer;

        protected LoadRun Run => run;

        public void Follow(Route route, Instant now)
        {
            _steps = route.Steps;
            _stepIndex = 0;
            _currentServer = origin;
            ContinueRoute(now);
        }

        public void ContinueRoute(Instant now)
        {
            while (_stepIndex < _steps.Length)
            {
                var step = _steps[_stepIndex];
                if (step.Server is { } server)
                {
                    TravelTo(run.GetOrAddServer(server), now);
                    return;
                }

                if (step.ChooseSteps is { } chooseSteps)
                {
                    // This request has computed its way ahead of the run's clock. The decision may
                    // depend on other requests, so it waits until the clock has caught up.
                    if (now > run._now)
                    {
                        run._events.Add(now, this);
                        return;
                    }

                    var insertedSteps = chooseSteps(now.SinceStart)?.Steps ?? [];
                    _steps = [.. insertedSteps, .. _steps.AsSpan(_stepIndex + 1)];
                    _stepIndex = 0;
                    continue;
                }

                _stepIndex++;
                now += step.Length;
                if (step.ParallelRoutes is { } questions)
                {
                    SendQuestions(questions, step.AnswersNeeded, now);
                    if (step.AnswersNeeded > 0) return;
                }
            }

            TravelTo(origin, now);
        }

        public override void Happen()
        {
            if (_stepIndex == _steps.Length) OnRouteCompleted();
            else if (_steps[_stepIndex].ChooseSteps is not null) ContinueRoute(run._now);
            else QueueAtServer();
        }

        protected abstract void OnRouteCompleted();

        private void QueueAtServer()
        {
            var servedAt = _currentServer!.Serve(run._now, _steps[_stepIndex].Length);
            _stepIndex++;
            ContinueRoute(servedAt);
        }

        private void TravelTo(LoadServer? destination, Instant now)
        {
            var arrival = destination == _currentServer ? now : now + run._latency.Draw(run._networkRandom);
            run._events.Add(arrival, this);
            _currentServer = destination;
        }

        private void SendQuestions(IReadOnlyList<Route> questions, int answers, Instant now)
        {
            var countdown = new AnswerCountdown(this, answers);
            foreach (var question in questions) new Question(run, _currentServer, countdown).Follow(question, now);
        }
    }

    private sealed class Question(LoadRun run, LoadServer? asker, AnswerCountdown countdown) : RouteFollower(run, asker)
    {
        protected override void OnRouteCompleted() => countdown.CountAnswer(Run._now);
    }

    private sealed class Client(LoadRun run, Func<LoadClient, Route> nextRequest, LoadClient client)
        : RouteFollower(run, origin: null)
    {
        private Route? _request;
        private Instant _sentAt;

        public override void Happen()
        {
            if (_request is null) SendRequest();
            else base.Happen();
        }

        public void ScheduleNextRequest()
        {
            _request = null;
            var pause = Run._thinkTime.Draw(client.Random);
            if (pause > TimeSpan.Zero) Run._events.Add(Run._now + pause, this);
            else SendRequest();
        }

        protected override void OnRouteCompleted()
        {
            if (Run._now == _sentAt)
                throw new InvalidOperationException(
                    $"A request of kind “{_request!.Kind}” takes no time: let it go to a server, or wait.");
            Run.AnsweredRequests.Add(new(_request!.Kind, _sentAt, Run._now, RequestOutcome.Answered));
            ScheduleNextRequest();
        }

        private void SendRequest()
        {
            client.Now = Run._now.SinceStart;
            _request = nextRequest(client);
            _sentAt = Run._now;
            Follow(_request, _sentAt);
        }
    }
}
