using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// Explains a no as one would at a whiteboard: by operations of which each must come before the
/// next, and the last before the first. It draws conclusions only from reads whose write is beyond
/// doubt, so some histories without an order have no such cycle.
/// </summary>
internal sealed class OrderCycle
{
    /// <summary>
    /// With more operations, the conclusions take too long and nobody reads them.
    /// </summary>
    private const int MaxOperations = 100;

    private const int InitialValue = -1;

    private readonly IReadOnlyList<Operation> _operations;
    private readonly Access?[] _accesses;
    private readonly List<Arrow>[] _arrows;

    private OrderCycle(IReadOnlyList<Operation> operations, Model model)
    {
        (_operations, _accesses) = (operations, [.. operations.Select(model.AccessOf)]);
        _arrows = [.. operations.Select(_ => new List<Arrow>())];
    }

    private IEnumerable<int> All => Enumerable.Range(0, _operations.Count);

    /// <summary>The reason why there is no order; null if none of this kind was found.</summary>
    /// <param name="operations">The operations, those of each client in their order.</param>
    /// <param name="model">The model of each key.</param>
    public static string? Reason(IReadOnlyList<Operation> operations, Model model) =>
        operations.Count > MaxOperations ? null : new OrderCycle(operations, model).Find(model.InitialValue);

    private string? Find(string? initial)
    {
        var readings = new List<(int Read, int Write)>();
        foreach (var read in All.Where(read => IsAnswered(read) && _accesses[read] is { Reads: true }))
        {
            // An append makes values that no single operation wrote.
            if (OnKeyOf(read).Any(other => _accesses[other] is null && HistoryGaps.Changes(_operations[other])))
                continue;
            var seen = _accesses[read]!.Value.ValueRead;
            var sources = WritesFor(read).Where(write => _accesses[write]!.Value.ValueWritten == seen).ToList();
            if (seen == initial) sources.Add(InitialValue);
            if (sources.Count == 0) return $"{Words.Capital(Name(read))} sees a value that nobody wrote.";
            if (sources.Count == 1) readings.Add((read, sources[0]));
        }

        AddClientOrder();
        foreach (var (read, write) in readings.Where(reading => reading.Write != InitialValue))
            Add(new(write, read, $"{Name(read)} sees {Name(write)}, so it comes after that write."));
        while (true)
        {
            if (All.Select(start => Way(start, start)).OfType<List<Arrow>>().MinBy(way => Told(way).Count) is { } cycle)
                return $"{string.Join(' ', Told(cycle))} Together these form a cycle, so no order exists.";
            var conclusions = readings.SelectMany(reading => Conclusions(reading.Read, reading.Write)).ToList();
            if (conclusions.Count == 0) return null;
            conclusions.ForEach(Add);
        }
    }

    private void AddClientOrder()
    {
        foreach (var first in All.Where(IsAnswered))
        {
            var earlier = _operations[first];
            foreach (var second in All.Skip(first + 1).Where(later => _operations[later].Client == earlier.Client))
                Add(new(first, second, $"{earlier.Caller} calls {earlier} before {_operations[second]}."));
        }
    }

    /// <summary>No other write of the key may come between a write and its read.</summary>
    private IEnumerable<Arrow> Conclusions(int read, int source)
    {
        // A write without an answer may never have happened, unless somebody saw it.
        foreach (var other in WritesFor(read).Where(other => other != source && HasHappened(other)))
        {
            if (Way(read, other) is not null) continue;
            if (source == InitialValue)
            {
                yield return new(read, other, $"{Name(read)} misses {Name(other)}, so it comes before that write.");
            }
            else if (Way(source, other) is { } later)
            {
                yield return new(read, other,
                    $"So {Name(other)} replaces the value of {_operations[source]}, and must come after {Name(read)}.",
                    later);
            }
            else if (Way(other, source) is null && Way(other, read) is { } earlier)
            {
                yield return new(other, source,
                    $"{Name(read)} sees {Name(source)} instead of {_operations[other]}, "
                        + $"so {_operations[other]} comes before {_operations[source]}.",
                    earlier);
            }
        }
    }

    /// <summary>
    /// The sentences of a chain of arrows, each after those that it follows from.
    /// </summary>
    private static List<string> Told(IEnumerable<Arrow> arrows) =>
        [.. arrows.SelectMany(arrow => Told(arrow.Premise ?? []).Append(Words.Capital(arrow.Sentence))).Distinct()];

    /// <summary>The shortest chain of at least one arrow between two operations.</summary>
    private List<Arrow>? Way(int from, int to)
    {
        var reachedBy = new Arrow?[_operations.Count];
        var open = new Queue<int>([from]);
        while (reachedBy[to] is null && open.TryDequeue(out var at))
        {
            foreach (var arrow in _arrows[at].Where(arrow => reachedBy[arrow.Second] is null))
            {
                reachedBy[arrow.Second] = arrow;
                open.Enqueue(arrow.Second);
            }
        }

        if (reachedBy[to] is not { } last) return null;
        var way = new List<Arrow> { last };
        while (way[0].First != from) way.Insert(0, reachedBy[way[0].First]!);
        return way;
    }

    private void Add(Arrow arrow) => _arrows[arrow.First].Add(arrow);

    private IEnumerable<int> OnKeyOf(int operation) =>
        All.Where(other => other != operation && _operations[other].Key == _operations[operation].Key);

    private IEnumerable<int> WritesFor(int read) => OnKeyOf(read).Where(other => _accesses[other] is { Writes: true });

    private bool IsAnswered(int operation) => _operations[operation].Outcome == Outcome.Ok;

    private bool HasHappened(int write) => IsAnswered(write) || _arrows[write].Count > 0;

    private string Name(int operation) => _operations[operation].Description;

    /// <summary>The first operation comes before the second in every order.</summary>
    private sealed record Arrow(int First, int Second, string Sentence, List<Arrow>? Premise = null);
}
