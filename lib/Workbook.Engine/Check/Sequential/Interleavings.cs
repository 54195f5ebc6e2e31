using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// Searches the interleavings of the clients' operations, depth first. All keys are searched
/// together, because each key may have an order although the whole history has none (Herlihy and
/// Wing 1990, §3.3).
/// </summary>
/// <remarks>
/// A <em>lane</em> is a list of operations that must keep their order. Each client has one for its
/// answered calls, and each call without an answer has its own. A <em>situation</em> holds the
/// number of done operations per lane, and then the state per key. None is searched twice.
/// </remarks>
internal sealed class Interleavings
{
    /// <summary>The bytes that a remembered situation takes, apart from its numbers.</summary>
    private const int Overhead = 64;

    private readonly List<List<Call>> _lanes = [];
    private readonly List<StateSpace> _spaces = [];
    private readonly int _clients;
    private readonly string _noun;
    private Visit? _deepest;
    private long _steps;

    /// <param name="operations">The operations, those of each client in their order.</param>
    /// <param name="model">The model of each key.</param>
    public Interleavings(IReadOnlyList<Operation> operations, Model model)
    {
        var keys = new Dictionary<object, int>(ReferenceEqualityComparer.Instance);
        foreach (var part in model.Partition(operations))
        {
            foreach (var operation in part) keys[operation] = _spaces.Count;
            _spaces.Add(model.Compile(part, exact: true));
        }

        var unanswered = new List<List<Call>>();
        foreach (var client in operations.GroupBy(operation => operation.Client))
        {
            var lane = new List<Call>();
            foreach (var operation in client)
            {
                var space = _spaces[keys[operation]];
                var call = new Call(operation, keys[operation], space.InternClass(operation), _lanes.Count, lane.Count);
                if (operation.Outcome == Outcome.Ok) lane.Add(call);
                else if (!space.IsReadOnly(call.Meaning)) unanswered.Add([call]);
            }

            _lanes.Add(lane);
        }

        (_clients, _noun) = (_lanes.Count, model.Noun);
        _lanes.AddRange(unanswered);
    }

    /// <summary>The order that was found; if there is none, the longest start of one.</summary>
    public IReadOnlyList<Operation> Longest
    {
        get
        {
            var order = new Stack<Operation>();
            for (var visit = _deepest; visit?.Done is { } call; visit = visit.Before) order.Push(call.Operation);
            return [.. order];
        }
    }

    public SearchEnd Run(SearchLimits limits, SearchClock clock)
    {
        int[] start = [.. new int[_lanes.Count], .. _spaces.Select(space => space.InitialState)];
        var answered = _lanes.Take(_clients).Sum(lane => lane.Count);
        var most = limits.Memory / (Overhead + (sizeof(int) * (long)start.Length));
        var seen = new HashSet<int[]>(new SituationComparer());
        var open = new Stack<Visit>([_deepest = new(start, null, null, 0)]);
        while (open.TryPop(out var visit))
        {
            if (visit.Answered > _deepest.Answered) _deepest = visit;
            if (visit.Answered == answered) return SearchEnd.Found;
            if (_steps >= limits.Steps) return SearchEnd.OutOfSteps;
            if (seen.Count > most) return SearchEnd.OutOfMemory;
            if (clock.IsOver) return SearchEnd.Stopped;

            // The stack returns the last one first: an answered call, and of those the earliest.
            var successors = Successors(visit).OrderByDescending(next => next.Done!.Operation.Outcome)
                .ThenByDescending(next => next.Done!.Operation.Invoked);
            foreach (var next in successors.Where(next => seen.Add(next.Situation))) open.Push(next);
        }

        return SearchEnd.NoOrder;
    }

    /// <summary>After a no: the longest start of an order, and why no client can go on.</summary>
    public string DeadEnd()
    {
        var situation = _deepest!.Situation;
        var order = Longest;
        var stuck = Enumerable.Range(0, _clients).Select(lane => Next(situation, lane)).OfType<Call>().Select(call =>
            $"{call.Operation.Description} cannot come next, because "
                + $"{call.Operation.Key ?? $"the {_noun}"} "
                + $"{_spaces[call.Key].Describe(situation[_lanes.Count + call.Key])}.");
        var start = order.Count == 0
            ? "No operation can come first."
            : $"The longest attempt is {Linearizability.FormatOrder(order)}.";
        return $"No order keeps each client's own order and explains all results. {start} "
            + string.Join(' ', stuck.Take(3).Select(Words.Capital));
    }

    private List<Visit> Successors(Visit visit)
    {
        var successors = new List<Visit>();
        for (var lane = 0; lane < _lanes.Count; lane++)
        {
            if (Next(visit.Situation, lane) is not { } call) continue;
            _steps++;
            var state = _spaces[call.Key].Step(visit.Situation[_lanes.Count + call.Key], call.Meaning);
            if (state == StateSpace.Impossible) continue;
            int[] after = [.. visit.Situation];
            after[lane]++;
            after[_lanes.Count + call.Key] = state;
            var next = new Visit(after, visit, call, visit.Answered + (lane < _clients ? 1 : 0));

            // A read that fits now changes nothing, so doing it at once rules out no order.
            if (_spaces[call.Key].IsReadOnly(call.Meaning)) return [next];
            successors.Add(next);
        }

        return successors;
    }

    /// <summary>A lane's next call, if its client's earlier calls are done.</summary>
    private Call? Next(int[] situation, int lane) =>
        _lanes[lane].ElementAtOrDefault(situation[lane]) is { } call && situation[call.Client] >= call.Earlier
            ? call
            : null;

    /// <param name="Key">The number of its key.</param>
    /// <param name="Meaning">Its meaning in that key's state space.</param>
    /// <param name="Client">The lane of its client.</param>
    /// <param name="Earlier">The number of answered calls that its client made before it.</param>
    private sealed record Call(Operation Operation, int Key, int Meaning, int Client, int Earlier);

    /// <summary>A situation, with the way that led to it.</summary>
    private sealed record Visit(int[] Situation, Visit? Before, Call? Done, int Answered);

    private sealed class SituationComparer : IEqualityComparer<int[]>
    {
        public bool Equals(int[]? left, int[]? right) => left.AsSpan().SequenceEqual(right);

        public int GetHashCode(int[] situation) =>
            situation.Aggregate(0, (hash, number) => unchecked((hash * 1_000_003) + number));
    }
}
