namespace Workbook.Check;

/// <summary>Gives each operation of an order a linearization point.</summary>
internal static class LinearOrder
{
    /// <summary>After this many rounds, the points no longer move visibly.</summary>
    private const int SpreadingRounds = 16;

    /// <summary>
    /// Merges the orders of all objects into one (Herlihy and Wing 1990, theorem 1). Each operation
    /// gets the earliest time that its object's order allows, which is before its return. All are
    /// then sorted by that time.
    /// </summary>
    public static IReadOnlyList<Operation> Merge(IEnumerable<IReadOnlyList<Operation>> orders)
    {
        var allOrders = orders.ToList();
        if (allOrders.Count == 1) return allOrders[0];

        var points = new List<(long Time, Operation Operation)>();
        foreach (var order in allOrders)
        {
            var time = long.MinValue;
            foreach (var operation in order)
            {
                time = Math.Max(time, operation.Invoked);
                points.Add((time, operation));
            }
        }

        return [.. points.OrderBy(point => point.Time).Select(point => point.Operation)];
    }

    /// <summary>
    /// Spreads the points of an order. Each begins as early as it can be, and then moves to the
    /// middle of the room that its operation and its two neighbors leave.
    /// </summary>
    public static IReadOnlyList<double> SpreadPoints(IReadOnlyList<Operation> order)
    {
        var points = new double[order.Count];
        var latestInvocation = double.MinValue;
        for (var at = 0; at < order.Count; at++)
        {
            latestInvocation = Math.Max(latestInvocation, order[at].Invoked);
            points[at] = latestInvocation;
        }

        for (var round = 0; round < SpreadingRounds; round++)
        {
            for (var at = order.Count - 1; at >= 0; at--)
            {
                // An operation without an answer may take effect at any later time.
                var returned = order[at].Outcome == Outcome.Ok ? order[at].Returned : latestInvocation + 1;
                var previousPoint = at > 0 ? points[at - 1] : double.MinValue;
                var nextPoint = at + 1 < order.Count ? points[at + 1] : double.MaxValue;

                var from = Math.Max(order[at].Invoked, previousPoint);
                var to = Math.Min(returned, nextPoint);
                points[at] = (from + Math.Max(from, to)) / 2;
            }
        }

        return points;
    }
}
