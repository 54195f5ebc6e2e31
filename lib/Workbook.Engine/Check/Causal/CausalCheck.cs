namespace Workbook.Check;

/// <summary>
/// One check of one history (Bouajjani and others, "On Verifying Causal Consistency", POPL 2017,
/// Table 2). A step comes before another one when it is earlier in the same session, when it put
/// what the other one read, or by a chain of these.
/// </summary>
internal sealed class CausalCheck
{
    private readonly IReadOnlyList<CausalOperation> _steps;
    private readonly int[] _sessionOfStep;
    private readonly int[] _indexInSession;
    private readonly List<int>[] _successors;
    private readonly List<List<int>> _sessions = [];
    private readonly Dictionary<(string Key, string Value), int> _putByValue = [];
    private readonly Dictionary<(string Key, int Session), List<int>> _putIndexesByKeyAndSession = [];

    // Each step's vector clock: the number of steps of each session that come before it.
    private readonly int[][] _vectorClocks;

    public CausalCheck(IReadOnlyList<CausalOperation> steps)
    {
        (_steps, _sessionOfStep, _indexInSession, _vectorClocks) = (steps, new int[steps.Count], new int[steps.Count], new int[steps.Count][]);
        _successors = [.. steps.Select(_ => new List<int>())];
        var names = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var step = 0; step < steps.Count; step++)
        {
            if (!names.TryGetValue(steps[step].Session, out var session))
            {
                names[steps[step].Session] = session = _sessions.Count;
                _sessions.Add([]);
            }

            (_sessionOfStep[step], _indexInSession[step]) = (session, _sessions[session].Count);
            if (_sessions[session] is [.., var before]) _successors[before].Add(step);
            _sessions[session].Add(step);
            if (!steps[step].IsPut) continue;
            foreach (var (key, value) in steps[step].Values)
            {
                _putByValue[(key, value!)] = step;
                if (!_putIndexesByKeyAndSession.TryGetValue((key, session), out var puts)) _putIndexesByKeyAndSession[(key, session)] = puts = [];
                puts.Add(_indexInSession[step]);
            }
        }
    }

    /// <summary>Every read of a key, with the put that it saw; -1 for the initial value.</summary>
    private IEnumerable<(int Read, string Key, int Put)> Reads => Enumerable.Range(0, _steps.Count)
        .Where(step => !_steps[step].IsPut)
        .SelectMany(step => _steps[step].Values.Select(
            pair => (step, pair.Key, pair.Value is null ? -1 : _putByValue[(pair.Key, pair.Value)])));

    public Causality Run()
    {
        foreach (var step in _steps.Where(step => !step.IsPut))
        {
            if (step.Values.FirstOrDefault(pair => pair.Value is not null && !_putByValue.ContainsKey((pair.Key, pair.Value)))
                is { Key: { } key } nowhere)
            {
                return new("value from nowhere", $"{step.Session} read {key} = {nowhere.Value}, which nobody has put.");
            }
        }

        foreach (var (read, _, put) in Reads.Where(reading => reading.Put >= 0)) _successors[put].Add(read);
        if (Circle(_successors) is { } circle)
            return new(
                "cyclic causality", $"{DescribeChain(circle)}: each needs the one before it, and the first one the last.");
        foreach (var (read, key, put) in Reads.ToList())
        {
            foreach (var missed in FindLastPuts(read, key))
            {
                if (put < 0) return ExplainMissedPut("missing put", missed, read);
                if (missed != put && IsBefore(put, missed)) return ExplainMissedPut("overwritten value", missed, read);
            }
        }

        // A session that has seen one value of a key and then reads another treats the second as
        // newer.
        var taken = _successors.Select(next => new List<int>(next)).ToArray();
        foreach (var (read, key, put) in Reads.Where(reading => reading.Put >= 0))
        {
            foreach (var older in FindLastPuts(read, key).Where(older => older != put)) taken[older].Add(put);
        }

        if (Circle(taken)?.FindAll(step => _steps[step].IsPut) is not { } puts) return new();
        return new("divergent order", $"The reads order these writes in a cycle: {DescribeChain(puts)}, then the first again.")
        {
            Evidence = puts.ConvertAll(step => _steps[step]),
        };
    }

    private bool IsBefore(int first, int second) => _vectorClocks[second][_sessionOfStep[first]] > _indexInSession[first];

    /// <summary>
    /// Each session's last put of a key before the step. Checking it covers the earlier puts, too.
    /// </summary>
    private IEnumerable<int> FindLastPuts(int step, string key)
    {
        for (var session = 0; session < _sessions.Count; session++)
        {
            if (!_putIndexesByKeyAndSession.TryGetValue((key, session), out var puts)) continue;
            var at = puts.BinarySearch(_vectorClocks[step][session]);
            var last = (at < 0 ? ~at : at) - 1;
            if (last >= 0) yield return _sessions[session][puts[last]];
        }
    }

    /// <summary>
    /// Visits the steps, causes first, and computes their vector clocks. Returns a cycle if there
    /// is no such order.
    /// </summary>
    private List<int>? Circle(List<int>[] after)
    {
        var open = new int[_steps.Count];
        var done = 0;
        foreach (var next in after.SelectMany(next => next)) open[next]++;
        var ready = new Queue<int>(Enumerable.Range(0, _steps.Count).Where(step => open[step] == 0));
        foreach (var step in ready) _vectorClocks[step] ??= new int[_sessions.Count];
        while (ready.TryDequeue(out var step))
        {
            done++;
            foreach (var next in after[step])
            {
                if (ReferenceEquals(after, _successors))
                {
                    var past = _vectorClocks[next] ??= new int[_sessions.Count];
                    for (var session = 0; session < past.Length; session++)
                        past[session] = Math.Max(past[session], _vectorClocks[step][session]);
                    past[_sessionOfStep[step]] = Math.Max(past[_sessionOfStep[step]], _indexInSession[step] + 1);
                }

                if (--open[next] == 0) ready.Enqueue(next);
            }
        }

        if (done == _steps.Count) return null;

        // Each step that is left waits for another one that is left.
        var before = new int[_steps.Count];
        for (var step = 0; step < _steps.Count; step++)
        {
            if (open[step] > 0)
            {
                foreach (var next in after[step]) before[next] = step;
            }
        }

        var way = new List<int>();
        for (var at = Array.FindIndex(open, count => count > 0); ; at = before[at])
        {
            if (way.IndexOf(at) is >= 0 and var begin)
            {
                way = way[begin..];
                way.Reverse();
                return way;
            }

            way.Add(at);
        }
    }

    private Causality ExplainMissedPut(string anomaly, int missed, int read)
    {
        var chain = FindPath(missed, read);
        var earlier = _sessions[_sessionOfStep[read]].Take(_indexInSession[read]).Select(step => _steps[step]);
        var isKnown = earlier.Any(step => !step.IsPut && step.Values.Intersect(_steps[missed].Values).Any());
        var guarantee = _sessionOfStep[missed] == _sessionOfStep[read] ? "read your writes"
            : isKnown ? "monotonic reads"
            : _sessionOfStep[chain[1]] == _sessionOfStep[missed] ? "monotonic writes" : "writes follow reads";
        List<CausalOperation> links = [.. FindCrossSessionSteps(chain).Prepend(_steps[missed]).Distinct()];
        var before = _sessionOfStep[chain[^2]] == _sessionOfStep[read] ? links : links[..^1];
        return new(anomaly, $"{string.Join(", then ", before)}. Yet after that, {_steps[read]}.", guarantee)
        {
            Evidence = [.. links, NarrowRead(read, missed)],
        };
    }

    /// <summary>The steps where a chain passes to another session: a put and its read.</summary>
    private IEnumerable<CausalOperation> FindCrossSessionSteps(List<int> chain) => chain.Zip(chain.Skip(1))
        .Where(link => _sessionOfStep[link.First] != _sessionOfStep[link.Second])
        .SelectMany(link => new[] { _steps[link.First], NarrowRead(link.Second, link.First) });

    /// <summary>A read without the keys that this put did not write.</summary>
    private CausalOperation NarrowRead(int read, int put) => _steps[read] with
    {
        Values = [.. _steps[read].Values.IntersectBy(_steps[put].Values.Select(pair => pair.Key), pair => pair.Key)],
    };

    private string DescribeChain(IEnumerable<int> steps) => string.Join(", then ", steps.Select(step => $"{_steps[step]}"));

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
}
