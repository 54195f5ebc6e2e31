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

    /// <summary>Takes the place of a write's index when a read saw the initial value.</summary>
    private const int InitialValue = -1;

    private readonly IReadOnlyList<Operation> _operations;
    private readonly Access?[] _accesses;
    private readonly List<Arrow>[] _arrows;

    private OrderCycle(IReadOnlyList<Operation> operations, Model model)
    {
        _operations = operations;
        _accesses = [.. operations.Select(model.AccessOf)];
        _arrows = [.. operations.Select(_ => new List<Arrow>())];
    }

    private IEnumerable<int> Indexes => Enumerable.Range(0, _operations.Count);

    /// <summary>The reason why there is no order; null if none of this kind was found.</summary>
    /// <param name="operations">The operations, those of each client in their order.</param>
    /// <param name="model">The model of each key.</param>
    public static string? Explain(IReadOnlyList<Operation> operations, Model model) =>
        operations.Count > MaxOperations ? null : new OrderCycle(operations, model).FindReason(model.InitialValue);

    private string? FindReason(string? initial)
    {
        var readsFrom = new List<(int Read, int Write)>();
        foreach (var read in Indexes.Where(read => IsAnswered(read) && _accesses[read] is { Reads: true }))
        {
            // An append makes values that no single operation wrote.
            if (FindOthersOnKey(read).Any(WritesUnknownValue)) continue;

            var valueRead = _accesses[read]!.Value.ValueRead;
            var sources = FindWritesOnKey(read)
                .Where(write => _accesses[write]!.Value.ValueWritten == valueRead)
                .ToList();
            if (valueRead == initial) sources.Add(InitialValue);
            if (sources.Count == 0) return $"{Words.Capitalize(NameOf(read))} sees a value that nobody wrote.";
            if (sources.Count == 1) readsFrom.Add((read, sources[0]));
        }

        AddClientOrder();
        foreach (var (read, write) in readsFrom.Where(pair => pair.Write != InitialValue))
            AddArrow(new(write, read, $"{NameOf(read)} sees {NameOf(write)}, so it comes after that write."));

        while (true)
        {
            LongWork.ThrowIfInterrupted();
            if (FindSimplestCycle() is { } cycle)
                return $"{string.Join(' ', ListSentences(cycle))} Together these form a cycle, so no order exists.";

            var conclusions = readsFrom.SelectMany(pair => DeriveArrows(pair.Read, pair.Write)).ToList();
            if (conclusions.Count == 0) return null;
            conclusions.ForEach(AddArrow);
        }
    }

    private bool WritesUnknownValue(int operation) =>
        _accesses[operation] is null && HistoryGaps.MayChangeState(_operations[operation]);

    /// <summary>The cycle that takes the fewest sentences; null if there is none.</summary>
    private List<Arrow>? FindSimplestCycle()
    {
        var cycles = Indexes.Select(start => FindPath(start, start)).OfType<List<Arrow>>();
        return cycles.MinBy(cycle => ListSentences(cycle).Count);
    }

    private void AddClientOrder()
    {
        foreach (var first in Indexes.Where(IsAnswered))
        {
            var earlier = _operations[first];
            for (var second = first + 1; second < _operations.Count; second++)
            {
                var later = _operations[second];
                if (later.Client != earlier.Client) continue;

                var sentence = $"{earlier.Caller} calls {NameOwnCall(earlier)} before {NameOwnCall(later)}.";
                AddArrow(new(first, second, sentence));
            }
        }
    }

    /// <summary>No other write of the key may come between a write and its read.</summary>
    private IEnumerable<Arrow> DeriveArrows(int read, int source)
    {
        // A write without an answer may never have happened, unless somebody saw it.
        foreach (var other in FindWritesOnKey(read).Where(other => other != source && HasHappened(other)))
        {
            if (FindPath(read, other) is not null) continue;
            if (source == InitialValue)
            {
                yield return new(read, other, $"{NameOf(read)} misses {NameOf(other)}, so it comes before that write.");
            }
            else if (FindPath(source, other) is { } pathFromSource)
            {
                yield return new(read, other,
                    $"So {NameOf(other)} replaces the value of {_operations[source]}, "
                        + $"and must come after {NameOf(read)}.",
                    pathFromSource);
            }
            else if (FindPath(other, source) is null && FindPath(other, read) is { } pathToRead)
            {
                yield return new(other, source,
                    $"{NameOf(read)} sees {NameOf(source)} instead of {_operations[other]}, "
                        + $"so {_operations[other]} comes before {_operations[source]}.",
                    pathToRead);
            }
        }
    }

    /// <summary>
    /// The sentences of a chain of arrows, each after those that it follows from.
    /// </summary>
    private static List<string> ListSentences(IEnumerable<Arrow> arrows)
    {
        var sentences = new List<string>();
        foreach (var arrow in arrows)
        {
            if (arrow.Premise is not null) sentences.AddRange(ListSentences(arrow.Premise));
            sentences.Add(Words.Capitalize(arrow.Sentence));
        }

        return [.. sentences.Distinct()];
    }

    /// <summary>The shortest chain of at least one arrow between two operations.</summary>
    private List<Arrow>? FindPath(int from, int to)
    {
        var reachedBy = new Arrow?[_operations.Count];
        var queue = new Queue<int>([from]);
        while (reachedBy[to] is null && queue.TryDequeue(out var at))
        {
            foreach (var arrow in _arrows[at].Where(arrow => reachedBy[arrow.Second] is null))
            {
                reachedBy[arrow.Second] = arrow;
                queue.Enqueue(arrow.Second);
            }
        }

        if (reachedBy[to] is not { } last) return null;
        var path = new List<Arrow> { last };
        while (path[0].First != from) path.Insert(0, reachedBy[path[0].First]!);
        return path;
    }

    private void AddArrow(Arrow arrow) => _arrows[arrow.First].Add(arrow);

    private IEnumerable<int> FindOthersOnKey(int operation) =>
        Indexes.Where(other => other != operation && _operations[other].Key == _operations[operation].Key);

    private IEnumerable<int> FindWritesOnKey(int read) =>
        FindOthersOnKey(read).Where(other => _accesses[other] is { Writes: true });

    private bool IsAnswered(int operation) => _operations[operation].Outcome == Outcome.Ok;

    /// <summary>
    /// An unanswered write gets its first outgoing arrow when a read has seen it.
    /// </summary>
    private bool HasHappened(int write) => IsAnswered(write) || _arrows[write].Count > 0;

    private string NameOf(int operation)
    {
        var call = _operations[operation];
        return IsEmptyRead(call) ? $"{call.Caller}'s empty read of {call.Key}" : call.Description;
    }

    private static string NameOwnCall(Operation call) =>
        IsEmptyRead(call) ? $"its empty read of {call.Key}" : call.ToString();

    private static bool IsEmptyRead(Operation call) =>
        call is { Function: "read", Outcome: Outcome.Ok, Key: not null, Result: null };

    /// <summary>The first operation comes before the second in every order.</summary>
    private sealed record Arrow(int First, int Second, string Sentence, List<Arrow>? Premise = null);
}
