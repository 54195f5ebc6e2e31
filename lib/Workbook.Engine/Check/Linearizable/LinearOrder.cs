namespace Workbook.Check;

/// <summary>
/// Combines orders of operations, by giving each operation a linearization point.
/// </summary>
internal static class LinearOrder
{
    /// <summary>
    /// Merges the orders of all objects into one (Herlihy and Wing 1990, theorem 1). Each operation
    /// gets the earliest time that its object's order allows, which is before its return. All are
    /// then sorted by that time.
    /// </summary>
    public static IReadOnlyList<Operation> Merge(IEnumerable<IReadOnlyList<Operation>> orders)
    {
        var all = orders.ToList();
        if (all.Count == 1) return all[0];
        var points = new List<(long At, Operation Operation)>();
        foreach (var order in all)
        {
            var at = long.MinValue;
            foreach (var operation in order) points.Add((at = Math.Max(at, operation.Invoked), operation));
        }

        return [.. points.OrderBy(point => point.At).Select(point => point.Operation)];
    }
}
