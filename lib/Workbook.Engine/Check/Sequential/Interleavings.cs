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
    private const int OverheadBytes = 64;

    private readonly List<List<Call>> _lanes = [];
    private readonly List<StateSpace> _spaces = [];
    private readonly int _clientCount;
    private readonly string _noun;
    private Visit? _deepestVisit;
    private long _steps;

    /// <param name="operations">The operations, those of each client in their order.</param>
    /// <param name="model">The model of each key.</param>
    public Interleavings(IReadOnlyList<Operation> operations, Model model)
    {
        var keyIndexOf = new Dictionary<object, int>(ReferenceEqualityComparer.Instance);
        foreach (var partition in model.Partition(operations))
        {
            foreach (var operation in partition) keyIndexOf[operation] = _spaces.Count;
            _spaces.Add(model.Compile(partition, exact: true));
        }

        var unansweredLanes = new List<List<Call>>();
        foreach (var client in operations.GroupBy(operation => operation.Client))
        {
            var lane = new List<Call>();
            foreach (var operation in client)
            {
                var space = _spaces[keyIndexOf[operation]];
                var call = new Call(operation, keyIndexOf[operation], space.InternClass(operation), _lanes.Count, lane.Count);
                if (operation.Outcome == Outcome.Ok) lane.Add(call);
                else if (!space.IsReadOnly(call.ClassId)) unansweredLanes.Add([call]);
            }

            _lanes.Add(lane);
        }

        (_clientCount, _noun) = (_lanes.Count, model.Noun);
        _lanes.AddRange(unansweredLanes);
    }

    /// <summary>The order that was found; if there is none, the longest start of one.</summary>
    public IReadOnlyList<Operation> LongestPrefix
    {
        get
        {
            var order = new Stack<Operation>();
            for (var visit = _deepestVisit; visit?.LastCall is { } call; visit = visit.Parent) order.Push(call.Operation);
            return [.. order];
        }
    }

    public SearchEnd Run(SearchLimits limits, SearchClock clock)
    {
        int[] start = [.. new int[_lanes.Count], .. _spaces.Select(space => space.InitialState)];
        var answered = _lanes.Take(_clientCount).Sum(lane => lane.Count);
        var most = limits.Memory / (OverheadBytes + (sizeof(int) * (long)start.Length));
        var seen = new HashSet<int[]>(new ConfigurationComparer());
        var open = new Stack<Visit>([_deepestVisit = new(start, null, null, 0)]);
        while (open.TryPop(out var visit))
        {
            if (visit.AnsweredCalls > _deepestVisit.AnsweredCalls) _deepestVisit = visit;
            if (visit.AnsweredCalls == answered) return SearchEnd.Found;
            if (_steps >= limits.Steps) return SearchEnd.OutOfSteps;
            if (seen.Count > most) return SearchEnd.OutOfMemory;
            if (clock.IsOver) return SearchEnd.Stopped;

            // The stack returns the last one first: an answered call, and of those the earliest.
            var successors = FindSuccessors(visit).OrderByDescending(next => next.LastCall!.Operation.Outcome)
                .ThenByDescending(next => next.LastCall!.Operation.Invoked);
            foreach (var next in successors.Where(next => seen.Add(next.Configuration))) open.Push(next);
        }

        return SearchEnd.NoOrder;
    }

    /// <summary>After a no: the longest start of an order, and why no client can go on.</summary>
    public string DescribeDeadEnd()
    {
        var configuration = _deepestVisit!.Configuration;
        var order = LongestPrefix;
        var stuck = Enumerable.Range(0, _clientCount).Select(lane => FindNextCall(configuration, lane)).OfType<Call>().Select(call =>
            $"{call.Operation.Description} cannot come next, because "
                + $"{call.Operation.Key ?? $"the {_noun}"} "
                + $"{_spaces[call.KeyIndex].Describe(configuration[_lanes.Count + call.KeyIndex])}.");
        var start = order.Count == 0
            ? "No operation can come first."
            : $"The longest attempt is {Linearizability.FormatOrder(order)}.";
        return $"No order keeps each client's own order and explains all results. {start} "
            + string.Join(' ', stuck.Take(3).Select(Words.Capital));
    }

    private List<Visit> FindSuccessors(Visit visit)
    {
        var successors = new List<Visit>();
        for (var lane = 0; lane < _lanes.Count; lane++)
        {
            if (FindNextCall(visit.Configuration, lane) is not { } call) continue;
            _steps++;
            var state = _spaces[call.KeyIndex].Step(visit.Configuration[_lanes.Count + call.KeyIndex], call.ClassId);
            if (state == StateSpace.Impossible) continue;
            int[] after = [.. visit.Configuration];
            after[lane]++;
            after[_lanes.Count + call.KeyIndex] = state;
            var next = new Visit(after, visit, call, visit.AnsweredCalls + (lane < _clientCount ? 1 : 0));

            // A read that fits now changes nothing, so doing it at once rules out no order.
            if (_spaces[call.KeyIndex].IsReadOnly(call.ClassId)) return [next];
            successors.Add(next);
        }

        return successors;
    }

    /// <summary>A lane's next call, if its client's earlier calls are done.</summary>
    private Call? FindNextCall(int[] configuration, int lane) =>
        _lanes[lane].ElementAtOrDefault(configuration[lane]) is { } call && configuration[call.ClientLane] >= call.EarlierCalls
            ? call
            : null;

    /// <param name="KeyIndex">The number of its key.</param>
    /// <param name="ClassId">Its meaning in that key's state space.</param>
    /// <param name="ClientLane">The lane of its client.</param>
    /// <param name="EarlierCalls">The number of answered calls that its client made before it.</param>
    private sealed record Call(Operation Operation, int KeyIndex, int ClassId, int ClientLane, int EarlierCalls);

    /// <summary>A situation, with the way that led to it.</summary>
    private sealed record Visit(int[] Configuration, Visit? Parent, Call? LastCall, int AnsweredCalls);

    private sealed class ConfigurationComparer : IEqualityComparer<int[]>
    {
        public bool Equals(int[]? left, int[]? right) => left.AsSpan().SequenceEqual(right);

        public int GetHashCode(int[] configuration) =>
            configuration.Aggregate(0, (hash, number) => unchecked((hash * 1_000_003) + number));
    }
}
