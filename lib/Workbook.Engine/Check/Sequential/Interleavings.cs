using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// Searches the interleavings of the clients' operations, depth first. All keys are searched
/// together, because each key may have an order although the whole history has none (Herlihy and
/// Wing 1990, §3.3).
/// </summary>
/// <remarks>
/// A <em>lane</em> is a list of operations that must keep their order. Each client has one for its
/// answered calls, and each call without an answer has its own. A <em>configuration</em> holds the
/// number of done operations per lane, and then the state per key. None is searched twice.
/// </remarks>
internal sealed class Interleavings
{
    /// <summary>The bytes that a visited configuration takes, apart from its numbers.</summary>
    private const int OverheadBytes = 64;

    private const int MaxListedObstacles = 3;

    // The clients' lanes come first, and then those of the unanswered calls.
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
                var keyIndex = keyIndexOf[operation];
                var space = _spaces[keyIndex];
                var classId = space.InternClass(operation);
                var call = new Call(operation, keyIndex, classId, ClientLane: _lanes.Count, EarlierCalls: lane.Count);
                if (operation.Outcome == Outcome.Ok) lane.Add(call);
                else if (!space.IsReadOnly(call.ClassId)) unansweredLanes.Add([call]);
            }

            _lanes.Add(lane);
        }

        _clientCount = _lanes.Count;
        _noun = model.Noun;
        _lanes.AddRange(unansweredLanes);
    }

    /// <summary>The order that was found; if there is none, the longest start of one.</summary>
    public IReadOnlyList<Operation> LongestPrefix
    {
        get
        {
            var order = new Stack<Operation>();
            for (var visit = _deepestVisit; visit?.LastCall is { } call; visit = visit.Parent)
                order.Push(call.Operation);
            return [.. order];
        }
    }

    public SearchEnd Run(SearchLimits limits, SearchClock clock)
    {
        int[] start = [.. new int[_lanes.Count], .. _spaces.Select(space => space.InitialState)];
        var answeredCalls = _lanes.Take(_clientCount).Sum(lane => lane.Count);
        var bytesPerConfiguration = OverheadBytes + (sizeof(int) * (long)start.Length);
        var maxConfigurations = limits.Memory / bytesPerConfiguration;

        _deepestVisit = new(start, Parent: null, LastCall: null, AnsweredCalls: 0);
        var visited = new HashSet<int[]>(new ConfigurationComparer());
        var stack = new Stack<Visit>([_deepestVisit]);
        while (stack.TryPop(out var visit))
        {
            if (visit.AnsweredCalls > _deepestVisit.AnsweredCalls) _deepestVisit = visit;
            if (visit.AnsweredCalls == answeredCalls) return SearchEnd.Found;
            if (_steps >= limits.Steps) return SearchEnd.OutOfSteps;
            if (visited.Count > maxConfigurations) return SearchEnd.OutOfMemory;
            if (clock.HasEnded()) return SearchEnd.Stopped;

            // We try answered calls before unanswered ones, and earlier calls before later ones.
            // The stack reverses the order, so we sort the other way round.
            var successors = FindSuccessors(visit)
                .OrderByDescending(successor => successor.LastCall!.Operation.Outcome)
                .ThenByDescending(successor => successor.LastCall!.Operation.Invoked);
            foreach (var successor in successors)
            {
                if (visited.Add(successor.Configuration)) stack.Push(successor);
            }
        }

        return SearchEnd.NoOrder;
    }

    /// <summary>After a no: the longest start of an order, and why no client can go on.</summary>
    public string DescribeDeadEnd()
    {
        var configuration = _deepestVisit!.Configuration;
        var order = LongestPrefix;
        var obstacles = Enumerable.Range(0, _clientCount)
            .Select(lane => FindNextCall(configuration, lane))
            .OfType<Call>()
            .Select(call => DescribeBlockedCall(call, configuration));
        var start = order.Count == 0
            ? "No operation can come first."
            : $"The longest attempt is {Linearizability.FormatOrder(order)}.";
        return $"No order keeps each client's own order and explains all results. {start} "
            + string.Join(' ', obstacles.Take(MaxListedObstacles).Select(Words.Capitalize));
    }

    private string DescribeBlockedCall(Call call, int[] configuration)
    {
        var subject = call.Operation.Key ?? $"the {_noun}";
        var state = _spaces[call.KeyIndex].Describe(configuration[StateIndexOf(call)]);
        return $"{call.Operation.Description} cannot come next, because {subject} {state}.";
    }

    /// <summary>The index at which a configuration holds the state of the call's key.</summary>
    private int StateIndexOf(Call call) => _lanes.Count + call.KeyIndex;

    private List<Visit> FindSuccessors(Visit visit)
    {
        var successors = new List<Visit>();
        for (var lane = 0; lane < _lanes.Count; lane++)
        {
            if (FindNextCall(visit.Configuration, lane) is not { } call) continue;
            _steps++;
            var state = _spaces[call.KeyIndex].Step(visit.Configuration[StateIndexOf(call)], call.ClassId);
            if (state == StateSpace.Impossible) continue;

            int[] configuration = [.. visit.Configuration];
            configuration[lane]++;
            configuration[StateIndexOf(call)] = state;
            var isAnswered = lane < _clientCount;
            var next = new Visit(configuration, visit, call, visit.AnsweredCalls + (isAnswered ? 1 : 0));

            // A read that fits now changes nothing, so doing it at once rules out no order.
            if (_spaces[call.KeyIndex].IsReadOnly(call.ClassId)) return [next];
            successors.Add(next);
        }

        return successors;
    }

    /// <summary>A lane's next call, if its client's earlier calls are done.</summary>
    private Call? FindNextCall(int[] configuration, int lane)
    {
        if (_lanes[lane].ElementAtOrDefault(configuration[lane]) is not { } call) return null;
        return configuration[call.ClientLane] >= call.EarlierCalls ? call : null;
    }

    /// <param name="KeyIndex">The number of its key.</param>
    /// <param name="ClassId">Its class in that key's state space.</param>
    /// <param name="ClientLane">The lane of its client.</param>
    /// <param name="EarlierCalls">The number of its client's answered calls before it.</param>
    private sealed record Call(Operation Operation, int KeyIndex, int ClassId, int ClientLane, int EarlierCalls);

    /// <summary>A configuration, with the path that led to it.</summary>
    private sealed record Visit(int[] Configuration, Visit? Parent, Call? LastCall, int AnsweredCalls);

    private sealed class ConfigurationComparer : IEqualityComparer<int[]>
    {
        public bool Equals(int[]? left, int[]? right) => left.AsSpan().SequenceEqual(right);

        public int GetHashCode(int[] configuration) =>
            configuration.Aggregate(0, (hash, number) => unchecked((hash * 1_000_003) + number));
    }
}
