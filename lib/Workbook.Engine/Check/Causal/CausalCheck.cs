using System.Globalization;
using System.Runtime.InteropServices;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// One check of one history (Bouajjani and others, "On Verifying Causal Consistency", POPL 2017,
/// Table 2). A step comes before another one when it is earlier in the same session, when it put
/// what the other one read, or by a chain of these.
/// </summary>
/// <remarks>
/// No search is needed, because a history is causal+ unless it has one of the paper's five "bad
/// patterns". The check builds the graph of the causal order, gives each step a vector clock, and
/// looks for one pattern after the other. Steps and sessions are known by their indexes.
/// </remarks>
internal sealed class CausalCheck
{
    /// <summary>Takes the place of a put when a read saw the initial value.</summary>
    private const int NoPut = -1;

    private readonly IReadOnlyList<CausalOperation> _steps;
    private readonly int[] _sessionOfStep;
    private readonly int[] _indexInSession;

    // For each step: the next step of its session, and the steps that read its value.
    private readonly List<int>[] _successors;

    // The steps of each session, in order.
    private readonly List<List<int>> _sessions = [];
    private readonly Dictionary<(string Key, string Value), int> _putByValue = [];

    // Each list holds indexes within the session, in ascending order.
    private readonly Dictionary<(string Key, int Session), List<int>> _putIndexesByKeyAndSession = [];

    // Each step's vector clock: the number of steps of each session that come before it.
    private readonly int[][] _vectorClocks;

    private readonly SearchLimits _limits;
    private readonly SearchClock _searchClock;
    private long _stepsTaken;
    private long _bytesOfClocks;

    /// <summary>A read of one key, with the put that it saw.</summary>
    private readonly record struct KeyRead(int Read, string Key, int Put);

    public CausalCheck(IReadOnlyList<CausalOperation> steps, SearchLimits limits)
    {
        _limits = limits;
        _searchClock = new(limits.Time);
        _steps = steps;
        _sessionOfStep = new int[steps.Count];
        _indexInSession = new int[steps.Count];
        _vectorClocks = new int[steps.Count][];
        _successors = [.. steps.Select(_ => new List<int>())];

        var sessionByName = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var step = 0; step < steps.Count; step++)
        {
            if (!sessionByName.TryGetValue(steps[step].Session, out var session))
            {
                session = _sessions.Count;
                sessionByName[steps[step].Session] = session;
                _sessions.Add([]);
            }

            AddToSession(step, session);
            if (steps[step].IsPut) IndexPut(step, session);
        }
    }

    public Causality Run()
    {
        try
        {
            return FindAnomaly();
        }
        catch (LimitReachedException limit)
        {
            return new(reason: $"The check {limit.Message} and had not decided.");
        }
    }

    private Causality FindAnomaly()
    {
        if (FindThinAirRead() is { } thinAirRead) return thinAirRead;

        var reads = ListReads().ToList();
        foreach (var (read, _, put) in reads)
        {
            if (put != NoPut) _successors[put].Add(read);
        }

        if (FindCycle(_successors, onEdge: MergeClock) is { } cycle)
        {
            var reason = $"{DescribeChain(cycle)}: each needs the one before it, and the first one the last.";
            return new(Causality.CyclicCausality, reason);
        }

        // A verdict without an anomaly means yes.
        return FindStaleRead(reads) ?? FindDivergentOrder(reads) ?? new Causality();
    }

    private void AddToSession(int step, int session)
    {
        _sessionOfStep[step] = session;
        _indexInSession[step] = _sessions[session].Count;
        if (_sessions[session] is [.., var previousStep]) _successors[previousStep].Add(step);
        _sessions[session].Add(step);
    }

    private void IndexPut(int put, int session)
    {
        foreach (var (key, value) in _steps[put].Values)
        {
            _putByValue[(key, value!)] = put;
            var putIndexes =
                CollectionsMarshal.GetValueRefOrAddDefault(_putIndexesByKeyAndSession, (key, session), out _) ??= [];
            putIndexes.Add(_indexInSession[put]);
        }
    }

    private IEnumerable<KeyRead> ListReads()
    {
        for (var step = 0; step < _steps.Count; step++)
        {
            if (_steps[step].IsPut) continue;
            foreach (var (key, value) in _steps[step].Values)
                yield return new(step, key, value is null ? NoPut : _putByValue[(key, value)]);
        }
    }

    /// <summary>Finds a read of a value that nobody put.</summary>
    private Causality? FindThinAirRead()
    {
        foreach (var read in _steps.Where(step => !step.IsPut))
        {
            foreach (var (key, value) in read.Values)
            {
                if (value is null || _putByValue.ContainsKey((key, value))) continue;
                return new(Causality.ValueFromNowhere, $"{read.Session} read {key} = {value}, which nobody has put.");
            }
        }

        return null;
    }

    /// <summary>Finds a read that misses a put in its causal past.</summary>
    private Causality? FindStaleRead(List<KeyRead> reads)
    {
        foreach (var (read, key, put) in reads)
        {
            foreach (var lastPut in FindLastPuts(read, key))
            {
                if (put == NoPut) return ExplainMissedPut(Causality.MissingPut, lastPut, read);
                if (lastPut != put && IsBefore(put, lastPut))
                    return ExplainMissedPut(Causality.OverwrittenValue, lastPut, read);
            }
        }

        return null;
    }

    /// <summary>
    /// A session that has seen one value of a key and then reads another treats the second as
    /// newer. If these edges close a cycle, the sessions disagree.
    /// </summary>
    private Causality? FindDivergentOrder(List<KeyRead> reads)
    {
        var conflictGraph = _successors.Select(successors => successors.ToList()).ToArray();
        foreach (var (read, key, put) in reads)
        {
            if (put == NoPut) continue;
            foreach (var olderPut in FindLastPuts(read, key))
            {
                if (olderPut != put) conflictGraph[olderPut].Add(put);
            }
        }

        if (FindCycle(conflictGraph) is not { } cycle) return null;

        var puts = cycle.FindAll(step => _steps[step].IsPut);
        var reason = $"The reads order these writes in a cycle: {DescribeChain(puts)}, then the first again.";
        return new(Causality.DivergentOrder, reason) { Evidence = puts.ConvertAll(step => _steps[step]) };
    }

    /// <summary>Whether the first step is in the causal past of the second.</summary>
    private bool IsBefore(int first, int second) => ClockOf(second)[_sessionOfStep[first]] > _indexInSession[first];

    private bool IsSameSession(int first, int second) => _sessionOfStep[first] == _sessionOfStep[second];

    private int[] ClockOf(int step) => _vectorClocks[step] ??= CreateClock();

    private int[] CreateClock()
    {
        _bytesOfClocks += (long)sizeof(int) * _sessions.Count;
        if (_bytesOfClocks > _limits.Memory) throw new LimitReachedException("filled its memory");
        return new int[_sessions.Count];
    }

    /// <summary>Counts one pass over all sessions, and ends the check at a limit.</summary>
    private void CountWork()
    {
        if (_searchClock.HasEnded()) throw new LimitReachedException($"took all of its {Words.Time(_limits.Time)}");

        _stepsTaken++;
        if (_stepsTaken <= _limits.Steps) return;
        var steps = _limits.Steps.ToString("N0", CultureInfo.InvariantCulture);
        throw new LimitReachedException($"took all of its {steps} steps");
    }

    /// <summary>Adds a step and its past to the vector clock of its successor.</summary>
    private void MergeClock(int step, int successor)
    {
        CountWork();
        var source = ClockOf(step);
        var target = ClockOf(successor);
        for (var session = 0; session < target.Length; session++)
            target[session] = Math.Max(target[session], source[session]);

        var ownSession = _sessionOfStep[step];
        target[ownSession] = Math.Max(target[ownSession], _indexInSession[step] + 1);
    }

    /// <summary>
    /// Each session's last put of a key in the step's causal past. Earlier puts need no check: if
    /// one of them overwrites a value, then so does the last one.
    /// </summary>
    private IEnumerable<int> FindLastPuts(int step, string key)
    {
        CountWork();
        for (var session = 0; session < _sessions.Count; session++)
        {
            if (!_putIndexesByKeyAndSession.TryGetValue((key, session), out var putIndexes)) continue;

            // If BinarySearch finds nothing, it returns the complement of the insertion point.
            var position = putIndexes.BinarySearch(ClockOf(step)[session]);
            var putsBefore = position < 0 ? ~position : position;
            if (putsBefore > 0) yield return _sessions[session][putIndexes[putsBefore - 1]];
        }
    }

    /// <summary>
    /// Visits the edges in topological order (Kahn 1962). Returns a cycle if there is no such
    /// order.
    /// </summary>
    private List<int>? FindCycle(List<int>[] graph, Action<int, int>? onEdge = null)
    {
        var inDegree = new int[_steps.Count];
        foreach (var successor in graph.SelectMany(successors => successors)) inDegree[successor]++;

        var readySteps = new Queue<int>(Enumerable.Range(0, _steps.Count).Where(step => inDegree[step] == 0));
        var visitedCount = 0;
        while (readySteps.TryDequeue(out var step))
        {
            visitedCount++;
            foreach (var successor in graph[step])
            {
                onEdge?.Invoke(step, successor);
                inDegree[successor]--;
                if (inDegree[successor] == 0) readySteps.Enqueue(successor);
            }
        }

        return visitedCount == _steps.Count ? null : TraceCycle(graph, inDegree);
    }

    /// <summary>
    /// Each unvisited step has an unvisited predecessor, so a walk backwards runs into a cycle.
    /// </summary>
    private List<int> TraceCycle(List<int>[] graph, int[] inDegree)
    {
        var predecessorOf = new int[_steps.Count];
        for (var step = 0; step < _steps.Count; step++)
        {
            if (inDegree[step] == 0) continue;
            foreach (var successor in graph[step]) predecessorOf[successor] = step;
        }

        var walk = new List<int>();
        var isOnWalk = new bool[_steps.Count];
        var current = Array.FindIndex(inDegree, degree => degree > 0);
        while (!isOnWalk[current])
        {
            isOnWalk[current] = true;
            walk.Add(current);
            current = predecessorOf[current];
        }

        var cycle = walk[walk.IndexOf(current)..];
        cycle.Reverse();
        return cycle;
    }

    private Causality ExplainMissedPut(string anomaly, int put, int read)
    {
        var chain = FindPath(put, read);
        var causes = FindCrossSessionSteps(chain).Prepend(_steps[put]).Distinct().ToList();

        // If the chain enters the reader's session at the read, then the last cause is that read.
        var earlierCauses = IsSameSession(chain[^2], read) ? causes : causes[..^1];
        var reason = $"{string.Join(", then ", earlierCauses)}. Yet after that, {_steps[read]}.";
        return new(anomaly, reason, FindBrokenGuarantee(put, read, chain))
        {
            Evidence = [.. causes, NarrowRead(read, put)],
        };
    }

    private string FindBrokenGuarantee(int put, int read, List<int> chain)
    {
        if (IsSameSession(put, read)) return Causality.ReadYourWrites;

        var earlierSteps = _sessions[_sessionOfStep[read]].Take(_indexInSession[read]).Select(step => _steps[step]);
        var hasSeenPut = earlierSteps.Any(step => !step.IsPut && step.Values.Intersect(_steps[put].Values).Any());
        if (hasSeenPut) return Causality.MonotonicReads;

        // The chain begins with the missed put. It goes on with a later step of the writer, or with
        // another session's read.
        return IsSameSession(chain[1], put) ? Causality.MonotonicWrites : Causality.WritesFollowReads;
    }

    /// <summary>The steps where a chain passes to another session: a put and its read.</summary>
    private IEnumerable<CausalOperation> FindCrossSessionSteps(List<int> chain)
    {
        foreach (var (step, nextStep) in chain.Zip(chain.Skip(1)))
        {
            if (IsSameSession(step, nextStep)) continue;
            yield return _steps[step];
            yield return NarrowRead(nextStep, step);
        }
    }

    /// <summary>A read without the keys that this put did not write.</summary>
    private CausalOperation NarrowRead(int read, int put)
    {
        var writtenKeys = _steps[put].Values.Select(pair => pair.Key);
        return _steps[read] with { Values = [.. _steps[read].Values.IntersectBy(writtenKeys, pair => pair.Key)] };
    }

    private string DescribeChain(IEnumerable<int> steps) => string.Join(", then ", steps.Select(step => _steps[step]));

    /// <summary>The shortest chain from a step to a later one.</summary>
    private List<int> FindPath(int from, int to)
    {
        var predecessorOf = new Dictionary<int, int> { [from] = from };
        var queue = new Queue<int>([from]);
        while (queue.TryDequeue(out var step) && step != to)
        {
            foreach (var successor in _successors[step])
            {
                if (predecessorOf.TryAdd(successor, step)) queue.Enqueue(successor);
            }
        }

        var path = new List<int> { to };
        while (path[^1] != from) path.Add(predecessorOf[path[^1]]);
        path.Reverse();
        return path;
    }

    private sealed class LimitReachedException(string limit) : Exception(limit);
}
