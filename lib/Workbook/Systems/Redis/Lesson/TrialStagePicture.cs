using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Trials;
using static Workbook.Redis.RedisTrial;

namespace Workbook.Redis;

/// <summary>
/// The picture of a <see cref="TrialStage"/>: the clients' calls as bars under the faults, and the
/// checker's verdict. Pauses are shortened, so only the order of events is true to life.
/// </summary>
/// <param name="trial">The stage's trial.</param>
internal sealed class TrialStagePicture(RedisTrial trial)
{
    private const int MaxTiles = 4;
    private const int RecentItemCount = 12;

    // Widths on the time line, in which a quick order takes 1.
    private const double Gap = 0.18;
    private const double LongCallWidth = 1.5;
    private const double ReadWidth = 2.2;
    private const double MinVisibleWidth = 8;
    private const double MaxVisibleWidth = 10;

    private static readonly string[] PersonSymbols = ["person", "person-2", "person-3"];

    /// <summary>Each server's latest orders. After a crash, they stand for its disk.</summary>
    private readonly Dictionary<NodeId, IReadOnlyList<string>> _ordersByServer = new() { [R1] = [], [R2] = [] };

    /// <summary>Whether r1 has an order that r2 lacks.</summary>
    public bool HasOrderOnlyOnR1 => OrdersOnlyOnR1.Any();

    /// <summary>Whether the latest read has returned such an order.</summary>
    public bool HasReadOrderOnlyOnR1 =>
        trial.LastRead is { } read && OrdersOnlyOnR1.Intersect(OrdersOf(read)).Any();

    /// <summary>Whether an order has got from r1 to r2.</summary>
    public bool HasCopiedOrder => _ordersByServer[R1].Intersect(_ordersByServer[R2]).Any();

    private IEnumerable<string> OrdersOnlyOnR1 => _ordersByServer[R1].Except(_ordersByServer[R2]);

    private bool IsBroken => trial.LastCheck?.Verdict == Verdict.No;

    /// <summary>Notes the orders of the servers that are up.</summary>
    public void RecordOrders()
    {
        foreach (var name in new[] { R1, R2 })
        {
            // A server never drops an order, so a shorter list never replaces a longer one.
            if (trial.Run[name].Process is RedisServer server && server.Orders.Count >= _ordersByServer[name].Count)
                _ordersByServer[name] = server.Orders;
        }
    }

    public Scoreboard DrawScoreboard()
    {
        var done = trial.History.Operations.Count(call => call is { Function: "add", Outcome: Outcome.Ok });
        var lost = trial.LostOrders.Count;
        if (IsBroken && lost == 0)
            return new("The store acts like a single server.", Holds: false, ($"{done}", "done"), ("1", "bad read"));
        return new("A confirmed order is never lost.", Holds: !IsBroken, ($"{done}", "done"), ($"{lost}", "lost"));
    }

    public StageView Draw()
    {
        var servers = StackView.Row(DrawOrders(R1), DrawServer(R1), DrawServer(R2), DrawOrders(R2));
        var top = StackView.Row(servers with { Weight = 3.3 }, StackView.Column(DrawVerdict()));
        return StackView.Column(top with { TurnsOnPhone = true, Weight = 0 }, DrawTimeline());
    }

    private static MachineView DrawServer(NodeId name) => new(name.Name) { Size = 42, IsQuiet = true, Weight = 0.95 };

    private static Hue HueOf(string order) => Array.IndexOf(TrialStage.Goods, order);

    private static bool IsOpenAt(Operation call, long time) => call.Invoked <= time && time < call.Returned;

    /// <summary>
    /// Gives the time of each event a position on the time line. Each comes one gap after the one
    /// before, or later if a call's bar needs the room.
    /// </summary>
    private SortedList<long, double> LayOutTimes(List<Operation> calls, List<RecordedFault> faults)
    {
        // The line begins at 0. A time that has not come yet also counts as 0, and so adds nothing.
        List<long> times = [0, trial.FailoverTime?.Ticks ?? 0];
        foreach (var call in calls) times.AddRange([call.Invoked, call.Returned]);
        foreach (var fault in faults) times.AddRange([fault.From.Ticks, fault.To?.Ticks ?? 0]);

        var positions = new SortedList<long, double>();
        foreach (var time in times.Where(time => time != Operation.Never).Distinct().Order())
        {
            var position = positions.Count == 0 ? Gap : positions.Values[^1] + Gap;
            foreach (var call in calls.Where(call => call.Returned == time))
                position = Math.Max(position, positions[call.Invoked] + MinWidthOf(call));
            positions[time] = Math.Round(position, 2);
        }

        return positions;
    }

    /// <summary>The least width of a call's bar. A read needs room for its result.</summary>
    private static double MinWidthOf(Operation call)
    {
        if (call.Outcome != Outcome.Ok) return LongCallWidth;
        if (call.Function == "read") return ReadWidth;

        var isSlow = call.Returned - call.Invoked > 500.Milliseconds().Ticks;
        return isSlow ? LongCallWidth : 1;
    }

    /// <summary>A server's newest orders. The checker never sees them.</summary>
    private StackView DrawOrders(NodeId server)
    {
        var tiles = _ordersByServer[server].TakeLast(MaxTiles).Select(order => new TileView(order, FinalityOf(order))
        {
            Key = $"{order} on {server}",
            Hue = HueOf(order),
            IsSmall = true,
        });
        var hiddenCount = _ordersByServer[server].Count - MaxTiles;
        var title = new TextView(hiddenCount > 0 ? $"{server} has {hiddenCount} and" : $"{server} has");
        var row = StackView.Row(tiles) with { Wraps = true };
        return StackView.Column(new PanelView("", StackView.Column(title, row)));
    }

    private Finality FinalityOf(string order)
    {
        if (_ordersByServer[R2].Contains(order)) return Finality.Final;
        return trial.FailoverTime is null ? Finality.Tentative : Finality.Plain;
    }

    private TimelineView DrawTimeline()
    {
        // The checker's core holds the few calls that are enough to prove the contradiction.
        var clashingCalls = IsBroken ? trial.LastCheck!.Core : [];
        var calls = SelectVisible(
            trial.History.Operations, call => call.Returned == Operation.Never || clashingCalls.Contains(call));
        var faults = SelectVisible(trial.Faults, fault => fault.To is null);

        // From here on, all numbers are positions on the time line.
        var positions = LayOutTimes(calls, faults);
        var hasOpenCall = calls.Exists(call => IsOpenAt(call, positions.Keys[^1]));
        var now = positions.Values[^1] + (hasOpenCall ? 1 : Gap);
        double? failover = trial.FailoverTime is { } time ? positions[time.Ticks] : null;

        // The view has room for a read after the failover, and reaches back to the clashing calls.
        var end = Math.Max(MinVisibleWidth, now);
        if (failover is not null) end = Math.Max(end, failover.Value + Gap + ReadWidth);
        var start = Math.Max(0, end - MaxVisibleWidth);
        foreach (var call in clashingCalls) start = Math.Min(start, positions[call.Invoked] - Gap);

        var bands = faults.Select(DrawFault).Where(band => band.End > start).ToList();
        List<TimeMark> marks = [.. bands.Select(band => new TimeShade(band.Start, band.End) { Hue = band.Hue })];
        if (failover > start) marks.Add(new TimeCursor(failover.Value, "failover"));
        var faultLane = new TimeLane("faults", "server-crashed") { Bands = bands };
        return new(end, [faultLane, .. Clients.Select(DrawClientLane)]) { Start = start, Marks = marks };

        TimeBand DrawFault(RecordedFault fault)
        {
            var faultEnd = fault.To is { } healedAt ? positions[healedAt.Ticks] : end;
            return new(positions[fault.From.Ticks], faultEnd, $"{fault.Where} is {fault.What}", fault.What)
            {
                Row = RowOf(fault),
                Hue = fault.Where == LinkName ? Hue.Gold : Hue.Gray,
            };
        }

        TimeLane DrawClientLane(NodeId client, int index)
        {
            var bars = new List<TimeBand>();
            foreach (var call in calls.Where(call => call.Client == client.Name))
            {
                var bar = DrawCall(call, positions[call.Invoked], positions.GetValueOrDefault(call.Returned, now));
                if (bar.End > start) bars.Add(bar with { IsRinged = clashingCalls.Contains(call) });
            }

            return new(client.Name, PersonSymbols[index]) { Bands = bars };
        }
    }

    /// <summary>Selects the latest items, and those older ones that must stay in view.</summary>
    private static List<T> SelectVisible<T>(IReadOnlyList<T> items, Func<T, bool> mustStay) =>
        [.. items.Where((item, index) => index >= items.Count - RecentItemCount || mustStay(item))];

    /// <summary>The link has the first row, and each server that has crashed has another.</summary>
    private int RowOf(RecordedFault fault)
    {
        if (fault.Where == LinkName) return 0;
        return fault.Where == R2.Name && trial.HasCrashed(R1) ? 2 : 1;
    }

    /// <summary>A call without an answer is dashed, and a lost order is struck out.</summary>
    private TimeBand DrawCall(Operation call, double start, double end)
    {
        // “…” marks a call that still waits, and “?” one whose client has given up.
        var openMark = call.Returned == Operation.Never ? "…" : "?";
        var isAnswered = call.Outcome == Outcome.Ok;

        // Only an add has an argument; the other calls are reads.
        if (call.Argument is { } order)
        {
            var label = isAnswered ? order : order + openMark;
            var bar = new TimeBand(start, end, label, label) { Hue = HueOf(order) };
            if (!isAnswered) return bar with { Finality = Finality.Tentative };
            return bar with { Finality = trial.LostOrders.Contains(order) ? Finality.Lost : Finality.Final };
        }

        if (!isAnswered)
            return new(start, end, $"read{openMark}", openMark) { Hue = Hue.Gray, Finality = Finality.Tentative };

        var orderCount = OrdersOf(call).Length;
        var result = orderCount == 0 ? "nothing" : call.Result!;
        var shortResult = orderCount <= 2 ? result : $"{orderCount} orders";
        return new(start, end, $"read: {result}", shortResult) { Hue = Hue.Gray };
    }

    private PanelView DrawVerdict()
    {
        var (title, note, hue) = trial.LastCheck switch
        {
            null => ("The checker waits", "for a read", Hue.Gray),
            { Verdict: Verdict.No, Core.Count: var count } =>
                ("The checker says no", $"{count} calls clash", Hue.Bad),
            { History.Operations.Count: var count } =>
                ("The checker says yes", $"{Words.Count(count, "call")}, linearizable", Hue.Good),
        };
        return new(title, null) { Note = note, Hue = hue, Finality = Finality.Final };
    }
}
