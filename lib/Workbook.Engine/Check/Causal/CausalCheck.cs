namespace Workbook.Check;

/// <summary>
/// One check of one history (Bouajjani and others, "On Verifying Causal Consistency", POPL 2017,
/// Table 2). A step comes before another one when it is earlier in the same session, when it put
/// what the other one read, or by a chain of these.
/// </summary>
internal sealed class CausalCheck
{
    private readonly IReadOnlyList<CausalOperation> _steps;
    private readonly int[] _session;
    private readonly int[] _place;
    private readonly List<int>[] _after;
    private readonly List<List<int>> _sessions = [];
    private readonly Dictionary<(string Key, string Value), int> _puts = [];
    private readonly Dictionary<(string Key, int Session), List<int>> _putsIn = [];

    // Each step's vector clock: the number of steps of each session that come before it.
    private readonly int[][] _past;

    public CausalCheck(IReadOnlyList<CausalOperation> steps)
    {
        (_steps, _session, _place, _past) = (steps, new int[steps.Count], new int[steps.Count], new int[steps.Count][]);
        _after = [.. steps.Select(_ => new List<int>())];
        var names = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var step = 0; step < steps.Count; step++)
        {
            if (!names.TryGetValue(steps[step].Session, out var session))
            {
                names[steps[step].Session] = session = _sessions.Count;
                _sessions.Add([]);
            }

            (_session[step], _place[step]) = (session, _sessions[session].Count);
            if (_sessions[session] is [.., var before]) _after[before].Add(step);
            _sessions[session].Add(step);
            if (!steps[step].IsPut) continue;
            foreach (var (key, value) in steps[step].Values)
            {
                _puts[(key, value!)] = step;
                if (!_putsIn.TryGetValue((key, session), out var puts)) _putsIn[(key, session)] = puts = [];
                puts.Add(_place[step]);
            }
        }
    }

    /// <summary>Every read of a key, with the put that it saw; -1 for the initial value.</summary>
    private IEnumerable<(int Read, string Key, int Put)> Reads => Enumerable.Range(0, _steps.Count)
        .Where(step => !_steps[step].IsPut)
        .SelectMany(step => _steps[step].Values.Select(
            pair => (step, pair.Key, pair.Value is null ? -1 : _puts[(pair.Key, pair.Value)])));

    public Causality Run()
    {
        foreach (var step in _steps.Where(step => !step.IsPut))
        {
            if (step.Values.FirstOrDefault(pair => pair.Value is not null && !_puts.ContainsKey((pair.Key, pair.Value)))
                is { Key: { } key } nowhere)
            {
                return new("value from nowhere", $"{step.Session} read {key} = {nowhere.Value}, which nobody has put.");
            }
        }

        foreach (var (read, _, put) in Reads.Where(reading => reading.Put >= 0)) _after[put].Add(read);
        if (Circle(_after) is { } circle)
            return new(
                "cyclic causality", $"{Chain(circle)}: each needs the one before it, and the first one the last.");
        foreach (var (read, key, put) in Reads.ToList())
        {
            foreach (var missed in LastPuts(read, key))
            {
                if (put < 0) return Missed("missing put", missed, read);
                if (missed != put && IsBefore(put, missed)) return Missed("overwritten value", missed, read);
            }
        }

        // A session that has seen one value of a key and then reads another treats the second as
        // newer.
        var taken = _after.Select(next => new List<int>(next)).ToArray();
        foreach (var (read, key, put) in Reads.Where(reading => reading.Put >= 0))
        {
            foreach (var older in LastPuts(read, key).Where(older => older != put)) taken[older].Add(put);
        }

        if (Circle(taken)?.FindAll(step => _steps[step].IsPut) is not { } puts) return new();
        return new("divergent order", $"The reads order these writes in a cycle: {Chain(puts)}, then the first again.")
        {
            Evidence = puts.ConvertAll(step => _steps[step]),
        };
    }

    private bool IsBefore(int first, int second) => _past[second][_session[first]] > _place[first];

    /// <summary>
    /// Each session's last put of a key before the step. Checking it covers the earlier puts, too.
    /// </summary>
    private IEnumerable<int> LastPuts(int step, string key)
    {
        for (var session = 0; session < _sessions.Count; session++)
        {
            if (!_putsIn.TryGetValue((key, session), out var puts)) continue;
            var at = puts.BinarySearch(_past[step][session]);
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
        foreach (var step in ready) _past[step] ??= new int[_sessions.Count];
        while (ready.TryDequeue(out var step))
        {
            done++;
            foreach (var next in after[step])
            {
                if (ReferenceEquals(after, _after))
                {
                    var past = _past[next] ??= new int[_sessions.Count];
                    for (var session = 0; session < past.Length; session++)
                        past[session] = Math.Max(past[session], _past[step][session]);
                    past[_session[step]] = Math.Max(past[_session[step]], _place[step] + 1);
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

    private Causality Missed(string anomaly, int missed, int read)
    {
        var chain = Way(missed, read);
        var earlier = _sessions[_session[read]].Take(_place[read]).Select(step => _steps[step]);
        var isKnown = earlier.Any(step => !step.IsPut && step.Values.Intersect(_steps[missed].Values).Any());
        var guarantee = _session[missed] == _session[read] ? "read your writes"
            : isKnown ? "monotonic reads"
            : _session[chain[1]] == _session[missed] ? "monotonic writes" : "writes follow reads";
        List<CausalOperation> links = [.. Links(chain).Prepend(_steps[missed]).Distinct()];
        var before = _session[chain[^2]] == _session[read] ? links : links[..^1];
        return new(anomaly, $"{string.Join(", then ", before)}. Yet after that, {_steps[read]}.", guarantee)
        {
            Evidence = [.. links, Narrowed(read, missed)],
        };
    }

    /// <summary>The steps where a chain passes to another session: a put and its read.</summary>
    private IEnumerable<CausalOperation> Links(List<int> chain) => chain.Zip(chain.Skip(1))
        .Where(link => _session[link.First] != _session[link.Second])
        .SelectMany(link => new[] { _steps[link.First], Narrowed(link.Second, link.First) });

    /// <summary>A read without the keys that this put did not write.</summary>
    private CausalOperation Narrowed(int read, int put) => _steps[read] with
    {
        Values = [.. _steps[read].Values.IntersectBy(_steps[put].Values.Select(pair => pair.Key), pair => pair.Key)],
    };

    private string Chain(IEnumerable<int> steps) => string.Join(", then ", steps.Select(step => $"{_steps[step]}"));

    /// <summary>The shortest chain from a step to a later one.</summary>
    private List<int> Way(int from, int to)
    {
        var before = new Dictionary<int, int> { [from] = from };
        var next = new Queue<int>([from]);
        while (next.TryDequeue(out var step) && step != to)
        {
            foreach (var after in _after[step])
            {
                if (before.TryAdd(after, step)) next.Enqueue(after);
            }
        }

        var way = new List<int> { to };
        while (way[^1] != from) way.Add(before[way[^1]]);
        way.Reverse();
        return way;
    }
}
