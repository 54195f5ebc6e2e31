using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Redis.RedisTrial;

namespace Workbook.Redis;

/// <summary>Lecture 22's stage: a simulated stand-in for Redis stands trial.</summary>
public sealed class TrialStage : SystemStage
{
    internal const string WaitForReplica = nameof(WaitForReplica);

    /// <summary>Each order has a new name, so that the checker can tell them apart.</summary>
    internal static readonly string[] Goods =
        ["tea", "jam", "pen", "ink", "egg", "cup", "hat", "map", "oil", "pie", "nut", "fig"];

    private static readonly StackView ClientButtons = StackView.Row(
        new ButtonView("c1 orders") { Move = "c1 order" },
        new ButtonView("c2 orders") { Move = "c2 order" },
        new ButtonView("c3 reads") { Move = "c3 read" });

    /// <summary>The orders whose clients have given up.</summary>
    private readonly HashSet<string> _abandonedOrders = [];
    private RedisTrial _trial = null!;
    private TrialStagePicture _picture = null!;
    private int _orderCount;
    private bool _hasReadAbandonedOrder;
    private bool _hasPassedFailover;

    protected internal override string Title => "Would your test find it?";

    protected internal override string FreePlayPrompt =>
        "You are the tester. Order, cause faults, let r2 take over, and read. The checker judges each read.";

    protected internal override string Introduction =>
        "This simulation stands in for Redis. Clients add orders to a set on r1, which copies them to r2.";

    protected internal override IEnumerable<StageScenario> Scenarios => TrialStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard();

    protected internal override StageView Picture => _picture.Draw();

    protected internal override StageView Controls => ClientButtons;

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob, c3 Carol";

    protected internal override string VisibleMachines => "r1 r2";

    protected internal override string LinkedGroups => "r1 r2";

    protected internal override TimeSpan VirtualTimePerSecond => 300.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        [(WaitForReplica, "a failover loses orders that were confirmed")];

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateButton<RedisServer>(R1, "slow link", _ => SetLinkSlow(isSlow: true)),
        CreateButton<RedisServer>(R1, "fast link", _ => SetLinkSlow(isSlow: false)),
        CreateButton<RedisServer>(R2, "take over", _ => FailOver()),
    ];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        new("c1", "order", PlaceOrder),
        new("c2", "order", PlaceOrder),
        new("c3", "read", ReadAndCheck) { IsRead = true },
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read an order whose client gave up", () => _hasReadAbandonedOrder)
        {
            Hint = "r1 stores an order first, and confirms it later. What could come between the two?",
            Lesson = "A call without an answer may still take effect. So it stays in the history, and the checker "
                + "tries both cases. A tester who left it out would blame an innocent server.",
            SolutionScript = """
                seed 1 until 2s
                10ms crash r2 — r1 will get no answer from r2.
                50ms c1 order — c1 times out after 1.5 seconds.
                1600ms c3 read — c1 has given up. Is the order there?
                """,
        },
        new("pass a failover without WAIT", () => _hasPassedFailover && DisabledRule == WaitForReplica)
        {
            Hint = "The bug needs an order that only r1 has. How long does that last?",
            Lesson = "The bug is still there, but your fault came at a quiet moment. Faults at random times often "
                + "do. A “yes” covers only the run that you saw.",
            SolutionScript = """
                seed 1 until 0.7s; without WaitForReplica
                10ms c1 order — Give the copy time to arrive.
                300ms r2 take over — Nothing is on its way now.
                400ms c3 read — Does the checker notice anything?
                """,
            HowRulePrevents = _ => _hasPassedFailover ? "With WAIT, there is no such bug for the trial to miss." : null,
        },
        new("lose an order without a crash", () => _trial.LostOrders.Count > 0 && !HasCrashed)
        {
            Hint = "In real life, nobody knows whether r1 is dead. What else looks just the same from r2?",
            Lesson = "A cut link looks like a crash, so a replica may take over from a healthy primary. That is why "
                + "a trial cuts links, and does not only kill servers.",
            SolutionScript = """
                seed 1 until 2s; without WaitForReplica
                10ms cut r1 r2 — r2 will hear nothing more.
                50ms c1 order — r1 confirms it all the same.
                300ms r2 take over — For r2, r1 seems dead.
                400ms c3 read — Clients ask r2 now.
                """,
            HowRulePrevents = record => record is { Kind: TraceKind.Dropped, Message: Copy }
                ? "The copy did not reach r2, so r1 does not confirm the order."
                : null,
            WhyTooLate = () =>
            {
                if (HasCrashed) return "A server has crashed.";
                if (_trial.FailoverTime is null || _picture.HasOrderOnlyOnR1 || IsOrdering) return null;
                return "r2 has taken over with all orders, and new ones go straight to it.";
            },
        },
        new("fail the trial despite WAIT",
            () => Violation is not null && _trial.LostOrders.Count == 0 && DisabledRule == "")
        {
            Hint = "WAIT keeps the writer waiting. Who else can see an order in the meantime?",
            Lesson = "c3 saw an order that only r1 had, and then it was gone. Here WAIT protects confirmed writes, "
                + "but it does not make Redis linearizable. Raft shows an entry to nobody until a majority has it.",
            SolutionScript = """
                seed 1 until 1s
                10ms cut r1 r2 — No copy can reach r2.
                50ms c1 order — r1 stores the order, and waits.
                200ms c3 read — r1 does not make readers wait.
                400ms r2 take over — r2 has never heard of the order.
                500ms c3 read — Read again.
                """,
            WhyTooLate = () => _trial.FailoverTime is not null && !_picture.HasReadOrderOnlyOnR1 && !IsReading
                ? "r2 has taken over with every order that c3 has seen."
                : null,
        },
    ];

    private bool HasCrashed => _trial.HasCrashed(R1) || _trial.HasCrashed(R2);

    private bool IsOrdering => Run.Requests.Any(request => request is { IsOpen: true, Operation.Name: "order" });

    private bool IsReading => Run.Requests.Any(request => request is { IsOpen: true, Operation.IsRead: true });

    protected internal override string NameOfRule(string rule) => "WAIT until r2 has the order";

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        process is RedisServer { IsPrimary: true } ? new("primary", Emphasis.Leader) : new("replica");

    protected internal override string? LabelOf(Message message) => message is Copy copy ? copy.Orders[^1] : "";

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.RecordOrders();
        return (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, AddOrder add) when record.Node == R2 =>
                $"r2 has no replica to wait for, so it confirms {add.Order} at once.",
            (TraceKind.Delivered, AddOrder add) => DisabledRule == WaitForReplica
                ? $"r1 confirms {add.Order} at once, and sends a copy to r2."
                : $"r1 stores {add.Order}, and waits until r2 has a copy.",
            (TraceKind.Delivered, Copy) when _trial.FailoverTime is not null =>
                OnlyFirstTime("r2 no longer follows r1, so it ignores this copy."),
            _ => null,
        };
    }

    internal override ICluster Boot(Schedule schedule)
    {
        _trial = new(schedule, waitsForReplica: DisabledRule != WaitForReplica);
        _picture = new(_trial);
        return _trial;
    }

    private string SetLinkSlow(bool isSlow)
    {
        _trial.SetLinkSlow(isSlow);
        return isSlow ? "From now on, r1's messages take a second to reach r2." : "The link is fast.";
    }

    private string FailOver()
    {
        _trial.FailOver();
        return "r2 is the primary now, and all clients ask it. This is a failover.";
    }

    private async Task<string> PlaceOrder(Process process)
    {
        if (process is not RedisClient { IsBusy: false } client) return "still busy";
        if (_orderCount == Goods.Length) return "nothing is left to order";

        var order = Goods[_orderCount];
        _orderCount++;
        var isConfirmed = await client.Add(_trial.Primary, order);
        if (isConfirmed) return $"{order} is confirmed";

        _abandonedOrders.Add(order);
        Say($"{client.Self} gives up. It can't know whether {order} was stored.");
        return "no answer";
    }

    private async Task<string> ReadAndCheck(Process process)
    {
        if (process is not RedisClient { IsBusy: false } client) return "still busy";
        var server = _trial.Primary;
        var orders = await client.Read(server);
        if (orders is null)
        {
            Say($"{client.Self} gives up, because {server} does not answer.");
            return "no answer";
        }

        _trial.CheckHistory();
        _hasReadAbandonedOrder |= _abandonedOrders.Overlaps(orders);
        var isLinearizable = _trial.LastCheck!.Verdict == Verdict.Yes;
        _hasPassedFailover |= server == R2 && isLinearizable && _picture.HasCopiedOrder;
        return orders.Count == 0 ? "no orders" : Words.List(orders);
    }
}
