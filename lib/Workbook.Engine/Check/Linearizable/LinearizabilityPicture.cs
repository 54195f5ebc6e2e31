using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// A verdict as a timeline of the clients: the order if there is one, or else the operations that
/// rule it out.
/// </summary>
internal static class LinearizabilityPicture
{
    /// <summary>Operations before and after those that make it impossible.</summary>
    private const int ContextOperations = 4;

    /// <summary>
    /// The most operations that are passed to the timeline, which draws a window of them.
    /// </summary>
    public const int MaxOperations = 20_000;

    public static ClientTimeline Of(Linearizability verdict)
    {
        var bars = SortIntoRows(verdict.History, SelectOperations(verdict));
        var numbers = new Dictionary<Operation, int>(ReferenceEqualityComparer.Instance);
        foreach (var (number, operation) in bars.Index()) numbers.TryAdd(operation, number);
        var arrows = verdict.Cycle.Where(
            constraint => numbers.ContainsKey(constraint.First) && numbers.ContainsKey(constraint.Second))
            .Select(constraint => new TimelineArrow(numbers[constraint.First], numbers[constraint.Second],
                constraint.Kind == ConstraintKind.Time ? TimelineArrowKind.Time : TimelineArrowKind.Value));
        return new(WriteTitle(verdict), CreateBars(bars, verdict.Order, CoreOf(verdict)), arrows)
        {
            Note = WriteNote(verdict, bars.Count),
        };
    }

    /// <summary>Some operations of a history, row by row, and in each row by time.</summary>
    public static List<Operation> SortIntoRows(History history, IEnumerable<Operation> operations)
    {
        var shown = operations.OrderBy(operation => operation.Invoked).ToList();
        var clients = AssignRows(history, shown);
        return [.. shown.OrderBy(operation => clients[operation.Client])];
    }

    /// <summary>The bars of some operations, with their places in an order.</summary>
    /// <param name="shown">The operations.</param>
    /// <param name="order">The order that was found; empty if there is none.</param>
    /// <param name="core">The operations that stand out.</param>
    public static List<TimelineBar> CreateBars(
        List<Operation> shown, IReadOnlyList<Operation> order, IReadOnlyList<Operation> core)
    {
        var places = new Dictionary<Operation, int>(ReferenceEqualityComparer.Instance);
        foreach (var (place, operation) in order.Index()) places.TryAdd(operation, place + 1);
        var origin = ChooseOrigin(shown);
        var coreSet = core.ToHashSet(ReferenceEqualityComparer.Instance);
        return shown.ConvertAll(operation => CreateBar(operation, origin, places, coreSet));
    }

    private static TimelineBar CreateBar(
        Operation operation, Int128 origin, Dictionary<Operation, int> places, HashSet<object?> core) =>
        new(
            operation.Client,
            (double)(operation.Invoked - origin),
            operation.Returned == Operation.Never ? null : (double)(operation.Returned - origin),
            operation.ToString())
        {
            Place = places.TryGetValue(operation, out var place) ? place : null,
            StandsOut = core.Contains(operation),
            GaveUp = operation.Outcome == Outcome.Unknown,
        };

    /// <summary>
    /// The offset that is subtracted from all times, usually 0. Nanoseconds since 1970 exceed the
    /// precision of a double, so two close times would otherwise become equal.
    /// </summary>
    private static Int128 ChooseOrigin(List<Operation> shown) =>
        shown.Count > 0 && shown.Max(operation => Int128.Abs(operation.Invoked)) > 1L << 50
            ? shown.Min(operation => operation.Invoked)
            : 0;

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

        var part = operations.Where(operation => operation.Key == core[0].Key)
            .OrderBy(operation => operation.Invoked)
            .ToList();
        if (part.Count <= ClientTimeline.DefaultShown) return part;
        var known = core.ToHashSet(ReferenceEqualityComparer.Instance);
        var first = Math.Max(0, part.FindIndex(known.Contains) - ContextOperations);
        var last = part.FindLastIndex(known.Contains) + ContextOperations;
        return last - first < ClientTimeline.DefaultShown ? part.Skip(first).Take(last - first + 1) : core;
    }

    /// <summary>
    /// The operations that rule out every order, or else the operation that no order could get
    /// past.
    /// </summary>
    private static IReadOnlyList<Operation> CoreOf(Linearizability verdict) =>
        verdict.Verdict != Verdict.No ? [] : verdict.Core.Count > 0
            ? verdict.Core : verdict.Stuck is { } stuck ? [stuck] : [];

    /// <summary>
    /// The row of each client: in the history's order, or by number if their names differ only in a
    /// number.
    /// </summary>
    private static Dictionary<string, int> AssignRows(History history, List<Operation> shown)
    {
        var known = shown.Select(operation => operation.Client).ToHashSet();
        var clients = history.Clients.Where(known.Contains).ToList();
        if (clients.Select(client => client.TrimEnd([.. "0123456789"])).Distinct().Count() == 1)
            clients.Sort(Words.CompareNaturally);
        return clients.Index().ToDictionary(client => client.Item, client => client.Index);
    }

    private static string WriteTitle(Linearizability verdict) => verdict.Verdict switch
    {
        Verdict.Yes => "This history is linearizable",
        Verdict.No when verdict.Stuck is { Function: "read", Result.Length: > 0 and < 8 } read =>
            $"No order explains {read.Client}'s read of {read.Result}: not linearizable",
        Verdict.No => "This history is not linearizable",
        _ => "The checker could not decide",
    };

    private static string WriteNote(Linearizability verdict, int shown)
    {
        var all = verdict.History.Operations.Count;
        var said = verdict.ToString();
        var text =
            said.Split(": ", 2) is [_, var rest] ? (verdict.Verdict == Verdict.Yes ? $"Order: {rest}" : rest) : said;
        if (text.Length > 0 && text[^1] is not ('.' or ')')) text += ".";
        return shown == all ? text
            : $"{text} Drawn: {Words.Number(shown)} of {Words.Count(all, "operation")}"
                + $"{(verdict.Key is { } key ? $", all on key {key}" : "")}.";
    }
}
