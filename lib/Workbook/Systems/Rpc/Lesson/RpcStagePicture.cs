using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// The picture of an <see cref="RpcStage"/>: calls on a time line, above the table of saved
/// replies. Each event takes one step of the time line, so only the order is true to life.
/// </summary>
/// <param name="run">The stage's run.</param>
/// <param name="savesReplies">Whether the server has a table at all.</param>
internal sealed class RpcStagePicture(Simulation run, bool savesReplies)
{
    private const int VisibleSteps = 10;
    private const int MaxReplies = 3;
    private const int ValueHue = 3;

    /// <summary>The number of empty steps after the latest event.</summary>
    private const int MarginSteps = 2;

    /// <summary>A reply leaves a little after its request has come, so both arrows show.</summary>
    private const double ReplyGap = 0.45;

    private static readonly string Server = RpcCluster.Server.Name;

    private static readonly StackView Machines = StackView.Row(
        from name in new[] { "c1", Server, "c2" }
        select new MachineView(name) { Size = 44, IsQuiet = true, WaitsForFreePlay = name == "c2" });

    private readonly List<Call> _calls = [];

    /// <summary>Each value that x has had, with the step at which it was set.</summary>
    private readonly List<(int Since, string Text)> _values = [(0, "")];
    private readonly List<(int Step, TimeMark Mark)> _marks = [];

    /// <summary>The step at which each message left, and its words.</summary>
    private readonly Dictionary<long, (double Step, string Text)> _departureByMessageId = [];

    /// <summary>
    /// The last execution that was drawn: the server process, and its count then.
    /// </summary>
    private (RpcServer? Server, int Number) _lastExecution;
    private HashSet<(string Client, long Xid)> _savedCalls = [];
    private bool _isServerUp = true;
    private int _step;

    /// <summary>A change that was executed twice; null while there is none.</summary>
    public Call? RepeatedCall { get; private set; }

    /// <summary>The change on the scoreboard: the repeated one, or else the latest.</summary>
    public Call? ScoreboardCall => RepeatedCall ?? _calls.FindLast(call => call.Request is not Get);

    public StageView View => StackView.Column(
        Machines with { Weight = 0 },
        DrawTimeline(),
        DrawReplyTable() with { Weight = 0, WaitsForFreePlay = !savesReplies });

    /// <summary>Adds what a record has changed.</summary>
    public void ApplyRecord(TraceRecord record)
    {
        var server = run[RpcCluster.Server].Process as RpcServer;
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, RpcRequest { Body: var request }):
                if (!_calls.Exists(call => call.Request == request)) BeginCall(record.Node, request);
                _step++;
                CallOf(request).Attempts++;
                _departureByMessageId[record.MessageId] = (_step, "");
                break;
            case (TraceKind.Sent, KeyValueReply):
                var isNewExecution = server!.LastExecutedCall is not null
                    && _lastExecution != (server, server.ExecutionCount);
                if (isNewExecution) RecordExecution(server);
                _departureByMessageId[record.MessageId] = (_step + ReplyGap, isNewExecution ? "" : "saved reply");
                break;
            case (TraceKind.Delivered or TraceKind.Dropped, _):
                AddArrow(record);
                break;
        }

        if (server is not null) _savedCalls = [.. server.SavedCalls];
        else if (_isServerUp) MarkCrash();
        _isServerUp = server is not null;

        foreach (var call in _calls.Where(call => call.EndStep is null))
        {
            if (run[call.Client].Process is not RpcClient { IsWaiting: true }) call.EndStep = _step;
        }
    }

    private static Hue HueOf(NodeId client) => client == "c1" ? 0 : 1;

    private Call CallOf(KeyValueRequest request) => _calls.FindLast(call => call.Request == request)!;

    /// <summary>A client's next call ends the one before.</summary>
    private void BeginCall(NodeId client, KeyValueRequest request)
    {
        var previousCall = _calls.FindLast(call => call.Client == client);
        if (previousCall is not null) previousCall.EndStep ??= _step;
        _calls.Add(new(client, request, _step + 1));
    }

    private void RecordExecution(RpcServer server)
    {
        _lastExecution = (server, server.ExecutionCount);
        var call = CallOf(server.LastExecutedCall!);
        call.Executions.Add(_step);
        if (call.Request is not Get && call.Executions.Count > 1) RepeatedCall ??= call;

        var value = server.Data.GetValueOrDefault(RpcStage.Key) ?? "";
        if (value != _values[^1].Text) _values.Add((_step, value));
    }

    private void MarkCrash()
    {
        _step++;
        _marks.Add((_step, new TimePoint(Server, _step) { Text = "crash", Hue = Hue.Gray }));
    }

    private void AddArrow(TraceRecord record)
    {
        if (!_departureByMessageId.Remove(record.MessageId, out var departure)) return;

        _step++;
        var arrow = new TimeArrow((record.Peer.Name, departure.Step), (record.Node.Name, _step), departure.Text)
        {
            IsLost = record.Kind == TraceKind.Dropped,
            Hue = record.Message is RpcRequest ? HueOf(record.Peer) : Hue.Gray,
        };
        _marks.Add((_step, arrow));
    }

    private TimelineView DrawTimeline()
    {
        var start = Math.Max(0, _step + MarginSteps - VisibleSteps);
        var end = start + VisibleSteps;
        var serverLane = new TimeLane(Server, "server") { Bands = [.. DrawValues(start, end)] };
        List<TimeLane> lanes = [DrawClientLane("c1", "person"), serverLane];
        if (_calls.Exists(call => call.Client == "c2")) lanes.Add(DrawClientLane("c2", "person-2"));

        var visibleMarks = _marks.Where(entry => entry.Step > start).Select(entry => entry.Mark);
        return new(end, lanes) { Start = start, IsSlim = true, Marks = [.. DrawExecutions(start), .. visibleMarks] };

        TimeLane DrawClientLane(string name, string symbol)
        {
            var visibleCalls = _calls.Where(call => call.Client == name && (call.EndStep ?? end) > start);
            return new(name, symbol) { Bands = [.. visibleCalls.Select(DrawCall)] };
        }
    }

    private IEnumerable<TimeBand> DrawValues(int start, int end)
    {
        foreach (var (index, value) in _values.Index())
        {
            var until = index + 1 < _values.Count ? _values[index + 1].Since : end;
            var text = RpcCaptions.Quote(value.Text);
            if (until > start) yield return new(value.Since, until, $"x is {text}", text) { Hue = ValueHue };
        }
    }

    private IEnumerable<TimePoint> DrawExecutions(int start) =>
        from call in _calls
        from step in call.Executions
        where step > start || call == RepeatedCall
        select new TimePoint(Server, step)
        {
            Text = $"runs #{call.Request.Sequence}",
            Hue = HueOf(call.Client),
            IsRinged = call == RepeatedCall,
        };

    private TimeBand DrawCall(Call call)
    {
        var end = call.EndStep ?? (_step + 1);
        return new(call.StartStep, end, RpcStage.DescribeCall(call.Request), $"#{call.Request.Sequence}")
        {
            Hue = HueOf(call.Client),
            Finality = call.EndStep is null ? Finality.Tentative : Finality.Plain,
        };
    }

    /// <summary>The latest replies. A reply that the server has dropped is drawn as lost.</summary>
    private PanelView DrawReplyTable()
    {
        var calls = _calls.Where(call => savesReplies && call.Executions.Count > 0).ToList();

        // If there are too many, we prefer saved replies and the repeated call: true sorts last.
        // Intersect then restores the order of the calls.
        var visibleCalls = calls.OrderBy(call => call == RepeatedCall || IsSaved(call)).TakeLast(MaxReplies);
        List<TileView> tiles = [.. calls.Intersect(visibleCalls).Select(DrawReply)];
        if (tiles.Count == 0) tiles.Add(new(savesReplies ? "none yet" : "no table") { Hue = Hue.Gray });

        var title = new TextView("Saved replies", TextStyle.Heading) { Weight = 0 };
        return new("", StackView.Row([title, .. tiles.Select(tile => tile with { Weight = 0 })]));
    }

    /// <summary>
    /// A call's saved reply. If the call ran twice, its reply is drawn as lost, because that was
    /// the cause, even though the second execution may have saved a new one.
    /// </summary>
    private TileView DrawReply(Call call) => new($"{call.Client} #{call.Request.Sequence}")
    {
        Note = call.Request is Get ? "a text" : "done",
        Finality = IsSaved(call) && call != RepeatedCall ? Finality.Final : Finality.Lost,
        Hue = HueOf(call.Client),
    };

    private bool IsSaved(Call call) => _savedCalls.Contains((call.Request.ClientId, call.Request.Sequence));

    /// <summary>One call, with all its attempts.</summary>
    /// <param name="Client">The machine that makes it.</param>
    /// <param name="StartStep">The step of its first attempt.</param>
    internal sealed record Call(NodeId Client, KeyValueRequest Request, int StartStep)
    {
        public int Attempts { get; set; }

        /// <summary>The steps at which the server has executed it.</summary>
        public List<int> Executions { get; } = [];

        /// <summary>The step at which its client stopped waiting.</summary>
        public int? EndStep { get; set; }
    }
}
