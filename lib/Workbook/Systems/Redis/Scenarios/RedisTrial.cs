using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Trials;

namespace Workbook.Redis;

/// <summary>
/// A simulated trial of a primary, r1, and its replica, r2. Like a real one, it writes down calls
/// and faults, and judges only the calls.
/// </summary>
internal sealed class RedisTrial : Cluster<RedisTrial>
{
    public const string LinkName = "link";
    public const string AddOperation = "add an order";
    public const string ReadOperation = "read the orders";
    public const string NoAnswer = "no answer";

    public static readonly NodeId R1 = "r1";
    public static readonly NodeId R2 = "r2";
    public static readonly IReadOnlyList<NodeId> Clients = ["c1", "c2", "c3"];

    private static readonly Property ActsAsOne = new(
        "Linearizability", "The store acts like a single server.", "The answers contradict each other");

    private readonly HistoryRecorder _history;
    private readonly List<RecordedFault> _faults = [];
    private int _orderCount;

    /// <param name="schedule">The schedule of the run.</param>
    /// <param name="waitsForReplica">Lets r1 confirm an order only when r2 has it.</param>
    public RedisTrial(Schedule schedule, bool waitsForReplica)
        : base(new Simulation(schedule, new() { Delay = Delay.Constant(50.Milliseconds()) }))
    {
        _history = new(Run);
        Run.View = new TraceView { Title = "A primary and its replica" };
        Run.Add(R1, () => new RedisServer(isPrimary: true, R2, waitsForReplica));
        Run.Add(R2, () => new RedisServer(isPrimary: FailoverTime is not null, replica: null, waitsForReplica));
        foreach (var client in Clients) Run.Add(client, () => new RedisClient(_history));
        Run.Operations = [.. Clients.SelectMany(ListOperations)];
        Run.AfterEach += RecordFaults;
    }

    /// <summary>The calls so far. One that is still open has not returned.</summary>
    public History History => _history.ToHistory();

    /// <summary>The faults so far, in the order in which they began.</summary>
    public IReadOnlyList<RecordedFault> Faults => _faults;

    /// <summary>The time at which r2 took over; null while r1 is the primary.</summary>
    public Instant? FailoverTime { get; private set; }

    /// <summary>The server that clients ask. The tester tells them of a failover.</summary>
    public NodeId Primary => FailoverTime is null ? R1 : R2;

    /// <summary>Whether r1's messages take a second to reach r2.</summary>
    public bool IsLinkSlow { get; private set; }

    /// <summary>The checker's verdict after the latest read; null before the first.</summary>
    public Linearizability? LastCheck { get; private set; }

    /// <summary>The latest read that got an answer.</summary>
    public Operation? LastRead { get; private set; }

    /// <summary>
    /// The orders that were confirmed before <see cref="LastRead"/> began, and that it lacks.
    /// </summary>
    public IReadOnlyList<string> LostOrders { get; private set; } = [];

    /// <summary>The orders that a read has returned.</summary>
    public static string[] OrdersOf(Operation read) =>
        (read.Result ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public bool HasCrashed(NodeId server) => _faults.Exists(fault => fault.Where == server.Name);

    /// <summary>Makes r1's messages to r2 slow, or fast again.</summary>
    public void SetLinkSlow(bool isSlow)
    {
        IsLinkSlow = isSlow;
        Run.Network.SetDelay(R1, R2, isSlow ? Delay.Constant(1.Seconds()) : null);
    }

    /// <summary>Makes r2, which must be up, the primary. Nobody tells r1.</summary>
    public void FailOver()
    {
        FailoverTime ??= Run.Now;
        Run.Process<RedisServer>(R2).BecomePrimary();
    }

    /// <summary>
    /// Checks the history. Call it after each answered read, because only a read can show a
    /// contradiction.
    /// </summary>
    public void CheckHistory()
    {
        var history = History;
        var read = history.Operations.Last(call => call is { Function: "read", Outcome: Outcome.Ok });
        LastCheck = history.IsLinearizable(Model.Set);
        LastRead = read;

        // Only an add has an argument, which is its order.
        var earlierCalls = history.Operations.Where(call => call.Precedes(read));
        var confirmedOrders = earlierCalls.Select(call => call.Argument).OfType<string>();
        LostOrders = [.. confirmedOrders.Except(OrdersOf(read))];
    }

    /// <summary>Reports a contradiction, unless the run already has a failure's message.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) =>
        played.OrViolation(FindContradiction);

    private IEnumerable<ClientOperation> ListOperations(NodeId client) =>
    [
        new(client, AddOperation, async process =>
            await ((RedisClient)process).Add(Primary, $"o{++_orderCount}") ? "done" : NoAnswer),
        new(client, ReadOperation, async process =>
            await ((RedisClient)process).Read(Primary) is { } orders ? string.Join(' ', orders) : NoAnswer)
        {
            IsRead = true,
        },
    ];

    private Violation? FindContradiction()
    {
        if (LastCheck is not { Verdict: Verdict.No, Core: var clashingCalls }) return null;
        if (LostOrders.Count > 0)
            return new(ActsAsOne, $"A read lacks {Words.List(LostOrders)}, which r1 had confirmed before.");

        List<string> vanishedOrders = [.. clashingCalls.SelectMany(OrdersOf).Except(OrdersOf(LastRead!))];
        if (vanishedOrders.Count > 0)
            return new(ActsAsOne, $"One read found {Words.List(vanishedOrders)}, and a later read did not.");
        return new(ActsAsOne, "No single server could give the answers of the ringed calls.");
    }

    private void RecordFaults()
    {
        UpdateFault(LinkName, DescribeLinkFault());
        UpdateFault(R1.Name, Run[R1].IsUp ? null : "down");
        UpdateFault(R2.Name, Run[R2].IsUp ? null : "down");
    }

    private string? DescribeLinkFault()
    {
        if (!Run.Network.Connects(R1, R2)) return "cut";
        return IsLinkSlow ? "slow" : null;
    }

    /// <summary>Records the current fault of a server or the link; null ends its fault.</summary>
    private void UpdateFault(string where, string? what)
    {
        var openIndex = _faults.FindIndex(fault => fault.Where == where && fault.To is null);
        if (openIndex >= 0)
        {
            if (_faults[openIndex].What == what) return;
            _faults[openIndex] = _faults[openIndex] with { To = Run.Now };
        }

        if (what is not null) _faults.Add(new(where, what, Run.Now));
    }
}
