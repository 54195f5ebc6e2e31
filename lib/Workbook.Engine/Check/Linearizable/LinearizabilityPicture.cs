using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// A verdict as a timeline of the clients: the order if there is one, or else the operations that
/// rule it out.
/// </summary>
internal static class LinearizabilityPicture
{
    /// <summary>
    /// The number of operations drawn on each side of the <em>core</em>: the operations that rule
    /// out every order.
    /// </summary>
    private const int ContextOperations = 4;

    private const int MaxTitleValueLength = 7;

    /// <summary>
    /// The most operations that are passed to the timeline, which draws a window of them.
    /// </summary>
    public const int MaxOperations = 20_000;

    public static ClientTimeline Of(Linearizability verdict)
    {
        var operations = SortIntoRows(verdict.History, SelectOperations(verdict));
        var barOf = new Dictionary<Operation, int>(ReferenceEqualityComparer.Instance);
        foreach (var (index, operation) in operations.Index()) barOf.TryAdd(operation, index);

        var arrows = new List<TimelineArrow>();
        foreach (var constraint in verdict.Cycle)
        {
            if (!barOf.TryGetValue(constraint.First, out var from)) continue;
            if (!barOf.TryGetValue(constraint.Second, out var to)) continue;
            var kind = constraint.Kind == ConstraintKind.Time ? TimelineArrowKind.Time : TimelineArrowKind.Value;
            arrows.Add(new(from, to, kind));
        }

        var style = new OperationStyle(verdict.History);
        var bars = CreateBars(operations, style, verdict.Order, CoreOf(verdict));

        // If arrows lead to the evidence, only the operation that no order explains needs a ring.
        var guilty = verdict.Stuck is { } stuck ? barOf.GetValueOrDefault(stuck, -1) : -1;
        if (arrows.Count > 0 && guilty >= 0 && bars[guilty].StandsOut)
            bars = [.. bars.Select((bar, index) => bar with { IsEvidence = bar.StandsOut && index != guilty })];
        return new(WriteTitle(verdict), bars, arrows) { Note = WriteNote(verdict, style, bars.Count) };
    }

    /// <summary>Some operations of a history, row by row, and in each row by time.</summary>
    public static List<Operation> SortIntoRows(History history, IEnumerable<Operation> operations)
    {
        var operationsByTime = operations.OrderBy(operation => operation.Invoked).ToList();
        var rowOfClient = AssignRows(history, operationsByTime);
        return [.. operationsByTime.OrderBy(operation => rowOfClient[operation.Client])];
    }

    /// <summary>The bars of some operations, with their places in an order.</summary>
    /// <param name="operations">The operations.</param>
    /// <param name="style">The words and colors of their history.</param>
    /// <param name="order">The order that was found; empty if there is none.</param>
    /// <param name="core">The operations that stand out.</param>
    public static List<TimelineBar> CreateBars(
        List<Operation> operations, OperationStyle style, IReadOnlyList<Operation> order, IReadOnlyList<Operation> core)
    {
        var places = new Dictionary<Operation, int>(ReferenceEqualityComparer.Instance);
        foreach (var (place, operation) in order.Index()) places.TryAdd(operation, place + 1);
        var origin = ChooseOrigin(operations);
        var coreSet = core.ToHashSet(ReferenceEqualityComparer.Instance);
        return operations.ConvertAll(CreateBar);

        TimelineBar CreateBar(Operation operation)
        {
            var from = (double)(operation.Invoked - origin);
            double? to = operation.Returned == Operation.Never ? null : (double)(operation.Returned - origin);
            return style.CreateBar(operation, from, to) with
            {
                Place = places.TryGetValue(operation, out var place) ? place : null,
                StandsOut = coreSet.Contains(operation),
            };
        }
    }

    /// <summary>
    /// The offset that is subtracted from all times, usually 0. Nanoseconds since 1970 exceed the
    /// precision of a double, so two close times would otherwise become equal.
    /// </summary>
    private static Int128 ChooseOrigin(List<Operation> operations)
    {
        const long maxPreciseTime = 1L << 50;
        var hasHugeTimes = operations.Exists(operation => Int128.Abs(operation.Invoked) > maxPreciseTime);
        return hasHugeTimes ? operations.Min(operation => operation.Invoked) : 0;
    }

    /// <summary>
    /// For a no: the failing object's operations around the core, or only the core if its
    /// operations are far apart.
    /// </summary>
    private static IEnumerable<Operation> SelectOperations(Linearizability verdict)
    {
        var operations = verdict.History.Operations;
        var core = CoreOf(verdict);
        if (core.Count == 0)
        {
            return operations.Count <= MaxOperations
                ? operations
                : operations.OrderBy(operation => operation.Invoked).Take(MaxOperations);
        }

        var partition = operations.Where(operation => operation.Key == core[0].Key)
            .OrderBy(operation => operation.Invoked)
            .ToList();
        if (partition.Count <= ClientTimeline.DefaultShown) return partition;
        var coreSet = core.ToHashSet(ReferenceEqualityComparer.Instance);
        var first = Math.Max(0, partition.FindIndex(coreSet.Contains) - ContextOperations);
        var last = partition.FindLastIndex(coreSet.Contains) + ContextOperations;
        return last - first < ClientTimeline.DefaultShown ? partition.Skip(first).Take(last - first + 1) : core;
    }

    /// <summary>
    /// The operations that rule out every order, or else the operation that no order could get
    /// past.
    /// </summary>
    private static IReadOnlyList<Operation> CoreOf(Linearizability verdict)
    {
        if (verdict.Verdict != Verdict.No) return [];
        if (verdict.Core.Count > 0) return verdict.Core;
        return verdict.Stuck is { } stuck ? [stuck] : [];
    }

    /// <summary>
    /// The row of each client: in the history's order, or by number if their names differ only in a
    /// number.
    /// </summary>
    private static Dictionary<string, int> AssignRows(History history, List<Operation> operations)
    {
        var drawnClients = operations.Select(operation => operation.Client).ToHashSet();
        var clients = history.Clients.Where(drawnClients.Contains).ToList();
        var namePrefixes = clients.Select(client => client.TrimEnd([.. "0123456789"])).Distinct();
        if (namePrefixes.Count() == 1) clients.Sort(Words.CompareNaturally);
        return clients.Index().ToDictionary(client => client.Item, client => client.Index);
    }

    private static string WriteTitle(Linearizability verdict) => verdict.Verdict switch
    {
        Verdict.Yes => "This history is linearizable",
        Verdict.No when verdict.Stuck is { Function: "read", Result.Length: > 0 and <= MaxTitleValueLength } read =>
            $"No order explains {read.Client}'s read of {read.Result}: not linearizable",
        Verdict.No => "This history is not linearizable",
        _ => "The checker could not decide",
    };

    private static string WriteNote(Linearizability verdict, OperationStyle style, int drawnCount)
    {
        var text = verdict.Verdict == Verdict.Yes
            ? $"Order: {Linearizability.FormatOrder(verdict.Order, style.WriteLabel)}"
            : verdict.Reason;
        if (text.Length > 0 && text[^1] is not ('.' or ')')) text += ".";

        var totalCount = verdict.History.Operations.Count;
        if (drawnCount == totalCount) return text;

        var keyPhrase = verdict.Key is { } key ? $", all on key {key}" : "";
        return $"{text} Drawn: {Words.Number(drawnCount)} of {Words.Count(totalCount, "operation")}{keyPhrase}.";
    }
}
