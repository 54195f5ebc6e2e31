using Workbook.Sim;

namespace Workbook.Check;

/// <summary>A failing run that is being shrunk, with a budget of replays.</summary>
internal sealed class Shrinking
{
    private readonly string? _property;
    private ScenarioRun _smallest;
    private int _replays;

    public Shrinking(ScenarioRun failing, int replays)
    {
        if (failing.Violation is null) throw new ArgumentException("Only a run that breaks a property can be shrunk.");
        (_property, _smallest, _replays) = (failing.Property, failing, replays);
        failing.BeforeShrinking?.Invoke();
    }

    // The failing run may have a trace, but nobody reads the traces of the attempts.
    private Schedule Schedule => _smallest.Run.Schedule with { Trace = TraceLimit.Off };

    // A list of choices fits only this exact run. In a smaller run they would mean something else.
    private Func<Schedule, ScenarioRun>? Again => _smallest.Run.Chosen is null ? _smallest.WithSchedule : null;

    /// <summary>The events of the smallest run so far.</summary>
    public long Events => _smallest.Run.Events;

    /// <summary>
    /// A lower bound on its events, however exactly it is cut off at the violation.
    /// </summary>
    public long FewestEvents { get; private set; }

    /// <summary>Shrinks the failing run that is over first, and says which it was.</summary>
    public static ScenarioRun Best(IReadOnlyList<ScenarioRun> failing, out int index)
    {
        Shrinking[] all = [.. failing.Select(run => new Shrinking(run, Shrink.MaxReplays))];
        index = OverFirst(all);
        return all[index].Everything();
    }

    /// <summary>Takes away all that can be, and gives what is left.</summary>
    public ScenarioRun Everything() => Faults().Operations().End().Messages().Faults().Operations().Result();

    /// <summary>
    /// Cuts the run off at its violation. This comes first, so that later attempts are cheap, and
    /// can't remove something by moving the violation to a later time.
    /// </summary>
    public Shrinking End() => Cuts().LastOrDefault(this);

    /// <summary>Does the same as <see cref="End"/>, one replay at a time.</summary>
    public IEnumerable<Shrinking> Cuts()
    {
        if (Again is not { } again || !_smallest.IsSafety) yield break;
        if (_smallest is { IsScript: true, Run.Failure: not null }) yield break;
        var (holds, end) = (TimeSpan.Zero, _smallest.Run.Now.SinceStart);
        var broken = end - TimeSpan.FromTicks(1);
        if (broken <= holds || !BreaksBy(broken))
        {
            BreaksBy(end);
            yield break;
        }

        // A property that is judged at the end may have broken long before. Bisect, unless the
        // scenario knows the time.
        if (_smallest.SeenBy?.Invoke() is { } seen && seen < broken && BreaksBy(seen)) yield break;

        // A script's picture rings its last event, so that must be the wrong answer itself.
        var steps = _smallest.IsScript ? 20 : 10;
        for (var step = 0; step < steps; step++)
        {
            yield return this;
            var middle = holds + (broken - holds) / 2;
            if (BreaksBy(middle)) broken = middle;
            else holds = middle;
        }

        bool BreaksBy(TimeSpan end)
        {
            ScenarioRun? cut = null;
            if (Try(() => cut = again(Schedule with { Until = end }))) return true;
            FewestEvents = Math.Min(cut?.Run.Events ?? 0, Events);
            return false;
        }
    }

    public Shrinking Faults()
    {
        if (_smallest.WithFaults is { } with)
            Thin([.. _smallest.Faults], faults => with([.. faults]));
        else if (Again is { } again)
            ThinPlaces(
                _smallest.Run.FaultsPlanned, Schedule.Faults, places => again(Schedule with { Faults = places }));
        return this;
    }

    public Shrinking Operations()
    {
        if (Again is not { } again) return this;
        ThinPlaces(
            _smallest.Run.OperationsScripted,
            Schedule.Operations,
            places => again(Schedule with { Operations = places }));
        return this;
    }

    public Shrinking Messages()
    {
        if (Again is not { } again || !_smallest.IsSafety || _smallest.Run.Network.Options.InOrder) return this;
        if (_smallest.IsScript) return this;
        var arrived = Arrived(again);
        if (arrived.Count == 0 || !Try(() => Only(arrived))) return this;
        foreach (var link in arrived.Select(message => (message.From, message.To)).Distinct())
        {
            List<(NodeId From, NodeId To, int Place)> others =
                [.. arrived.Where(message => (message.From, message.To) != link)];
            if (others.Count < arrived.Count && Try(() => Only(others))) arrived = others;
        }

        Thin(Arrived(again), Only, refresh: () => Arrived(again));
        return this;

        ScenarioRun Only(IEnumerable<(NodeId From, NodeId To, int Place)> messages) =>
            again(Schedule with { Messages = new MessageSet(messages) });
    }

    /// <summary>The smallest run found, with its whole trace.</summary>
    public ScenarioRun Result() =>
        _smallest.WithSchedule?.Invoke(Schedule with { Trace = TraceLimit.Unlimited }) ?? _smallest;

    /// <summary>
    /// Cuts all runs off at their violations, in lockstep, and returns the index of the shortest. A
    /// run is dropped as soon as it can no longer be the shortest.
    /// </summary>
    private static int OverFirst(Shrinking[] failing)
    {
        var left = Enumerable.Range(0, failing.Length).ToList();
        var cuts = failing.Select(run => run.Cuts().GetEnumerator()).ToArray();
        var open = left.ToArray();
        while (open.Length > 0)
        {
            var goesOn = new bool[failing.Length];
            Explore.OnAllCores(open.Length, index => goesOn[open[index]] = cuts[open[index]].MoveNext());
            var fewest = left.Min(index => failing[index].Events);
            left.RemoveAll(index => failing[index].FewestEvents > fewest);
            open = [.. left.Where(index => goesOn[index])];
        }

        return left.MinBy(index => failing[index].Events);
    }

    /// <summary>
    /// The messages that reach somebody in the smallest run so far, each by its link and its place
    /// on it.
    /// </summary>
    private List<(NodeId From, NodeId To, int Place)> Arrived(Func<Schedule, ScenarioRun> again)
    {
        _replays--;
        var sent = new Dictionary<(NodeId, NodeId), int>();
        var places = new Dictionary<long, int>();
        var arrived = new List<(NodeId, NodeId, int)>();
        foreach (var record in again(Schedule with { Trace = TraceLimit.WithoutStates }).Run.Trace.Records)
        {
            if (record.Kind == TraceKind.Sent)
            {
                var link = (record.Node, record.Peer);
                places[record.MessageId] = sent[link] = sent.GetValueOrDefault(link) + 1;
            }
            else if (record.Kind == TraceKind.Delivered
                && record.Node != record.Peer
                && places.TryGetValue(record.MessageId, out var place))
            {
                arrived.Add((record.Peer, record.Node, place));
            }
        }

        return [.. arrived.Distinct()];
    }

    private void ThinPlaces(int count, PositionSet? now, Func<PositionSet, ScenarioRun> again) =>
        Thin(
            [.. Enumerable.Range(1, count).Where(place => now?.Contains(place) != false)],
            places => again(new PositionSet(places)));

    /// <summary>
    /// Takes away groups, large ones first, and in the end single items until none can be spared.
    /// </summary>
    private void Thin<T>(List<T> left, Func<IReadOnlyList<T>, ScenarioRun> with, Func<List<T>>? refresh = null)
    {
        var size = left.Count;
        while (size > 0)
        {
            var before = left.Count;
            for (var from = 0; from < left.Count;)
            {
                if (_replays <= 0) return;
                List<T> fewer = [.. left.Take(from), .. left.Skip(from + size)];
                if (Try(() => with(fewer))) left = fewer;
                else from += size;
            }

            var hasShrunk = left.Count < before;
            if (hasShrunk && refresh is not null) left = refresh();
            size = size > 1 ? Math.Min(size / 2, left.Count) : hasShrunk ? Math.Min(1, left.Count) : 0;
        }
    }

    private bool Try(Func<ScenarioRun> play)
    {
        if (_replays-- <= 0) return false;
        ScenarioRun smaller;
        try
        {
            smaller = play();
        }
        catch (ScenarioException failure) when (!failure.IsCancellation)
        {
            // The script may need a message that the smaller run lacks.
            return false;
        }

        if (smaller.Violation is null || (_property is not null && smaller.Property != _property)) return false;

        // A run that is cut off proves no liveness violation.
        if (_smallest.IsSafety && !smaller.IsSafety) return false;
        if (smaller.Broken is { IsLiveness: true } && LeavesANodeDown(smaller)) return false;
        _smallest = smaller;
        return true;
    }

    /// <summary>A run without a node's restart may wait forever, but for another reason.</summary>
    private bool LeavesANodeDown(ScenarioRun smaller) =>
        smaller.Run.Nodes.Any(node => !node.IsUp && _smallest.Run.Nodes.Any(was => was.Id == node.Id && was.IsUp));
}
