using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Turns the events of a run into the steps of a replay, while the run goes on.</summary>
internal sealed class ReplayBuilder
{
    private readonly Simulation _run;
    private readonly Func<Process, IEnumerable<(string Field, ReplayView View)>> _describe;
    private readonly Instant _began;
    private readonly Dictionary<NodeId, Dictionary<string, ReplayView>> _known = [];
    private readonly List<(string Name, Func<bool> Holds)> _properties = [];
    private readonly Dictionary<string, bool> _verdicts = [];
    private readonly List<(string Name, Func<ReplayStep, bool> Picks)> _landmarks = [];
    private readonly List<ReplayStep> _steps = [];
    private readonly HashSet<long> _sent = [];

    /// <summary>
    /// A page knows which lines of its cells have run (<c>Workbook.Browser/CellLine.cs</c>). The
    /// function names those since its last call, and is told whether to watch from now on.
    /// </summary>
    private readonly Func<bool, string>? _takeLines = AppContext.GetData("Workbook.TakeLines") as Func<bool, string>;

    private HashSet<(string From, string To)> _cuts = [];
    private EventStory _story = EventStory.Outside;
    private long _read;
    private long _printed;

    public ReplayBuilder(Simulation run, Func<Process, IEnumerable<(string Field, ReplayView View)>> describe)
    {
        if (!run.Trace.IsOn)
            throw new ArgumentException("A run without a trace cannot be replayed. "
                + "Record only if run.Trace.IsOn, or use TraceLimit.Unlimited.");
        (_run, _describe, _began) = (run, describe, run.Now);
        run.BeforeEach += Before;
        run.AfterEach += After;
    }

    /// <summary>
    /// Whether only the run's failure tells if an invariant holds. A reader's invariant may throw
    /// or keep state, so it must not be called again.
    /// </summary>
    public bool IsPassive { get; init; }

    public void AddProperty(string name, Func<bool> holds) => _properties.Add((name, holds));

    public void AddLandmark(string name, Func<ReplayStep, bool> picks) => _landmarks.Add((name, picks));

    public Replay ToReplay(string title)
    {
        Begin();
        if (_run.Trace.Total > _read) Record(EventStory.Outside);
        return new Replay(title, _run.Nodes.Select(node => node.Id.Name), _steps);
    }

    private void Before(SimEvent next)
    {
        Begin();
        if (_run.Trace.Total > _read) Record(EventStory.Outside);
        _story = EventStory.Of(next);
        _takeLines?.Invoke(true);
    }

    private void After()
    {
        // A recorder that was made in the middle of an event begins with what that event led to.
        if (_steps.Count == 0) Begin();
        else Record(_story);
    }

    /// <summary>
    /// The first step. It waits for the first event, so that properties and landmarks can still be
    /// named before.
    /// </summary>
    private void Begin()
    {
        if (_steps.Count > 0) return;
        // The first step shows the state that the script has set up. The run's clock is already at
        // the first event, so the time comes from the trace.
        var records = _run.Trace.Since(0).ToList();
        var time = records.Count > 0 ? records[^1].Time : _began;
        _read = _run.Trace.Total;
        var ended = records.Where(record => record.Kind is TraceKind.Delivered or TraceKind.Dropped)
            .Select(record => record.MessageId)
            .ToHashSet();
        var nodes = _run.Nodes;
        _steps.Add(new ReplayStep(time.SinceStart, "the run begins", null, ReplayKind.Start)
        {
            Changes = [.. nodes.SelectMany(Changes)],
            Sent = [.. Sent(records.Where(record => !ended.Contains(record.MessageId)))],
            Crashed = [.. nodes.Where(node => !node.IsUp).Select(node => node.Id.Name)],
            Verdicts = Verdicts(),
            Cuts = Cuts(),
            Remarks = Printed(),
        });
    }

    private void Record(EventStory story)
    {
        var ownLines = _takeLines?.Invoke(false) is [_, ..] lines ? new ReplaySource(lines, 0) : null;
        var printed = Printed();
        List<TraceRecord> records = [.. _run.Trace.Since(_read)];
        _read = _run.Trace.Total;
        var faults = records.Where(record => record.Kind == TraceKind.Fault).ToList();
        // An event changes the node it happens on; the script may change any.
        IEnumerable<Node> touched = story.Node is { } own
            ? faults.Select(fault => fault.Node)
                .Append(own)
                .Where(id => id.Name is not null)
                .Distinct()
                .Select(id => _run[id])
            : _run.Nodes;
        var crashed = faults.Where(fault => fault.Event is NodeCrashed).Select(fault => fault.Node).ToList();
        var restarted = faults.Where(fault => fault.Event is NodeRestarted)
            .Select(fault => _run[fault.Node])
            .Where(node => node.IsUp)
            .ToList();
        var step = new ReplayStep(
            At(records).SinceStart,
            story.Line(records, _run),
            story.Node?.Name ?? faults.FirstOrDefault().Node.Name,
            story.Kind(records))
        {
            Changes = [.. touched.SelectMany(Changes)],
            Sent = [.. Sent(records)],
            Ended = [.. records.Where(
                record => record.Kind is TraceKind.Delivered or TraceKind.Dropped && _sent.Contains(record.MessageId))
                .Select(
                    record => new ReplayEnd(record.MessageId, record.Kind == TraceKind.Dropped ? record.Text : null))],
            Crashed = [.. crashed.Select(node => node.Name)],
            Restarted = [.. restarted.Select(node => node.Id.Name)],
            Verdicts = Verdicts(),
            Cuts = faults.Count > 0 ? Cuts() : null,
            Remarks = [.. EventStory.Remarks(records), .. printed, .. Ending()],
            Source = ownLines ?? story.Source(_run) ?? Boot(restarted),
        };
        if (records.Count == 0 && step.Changes.Count == 0 && step.Verdicts.Count == 0 && step.Remarks.Count == 0)
            return;
        var landmarks = _landmarks.Where(mark => mark.Picks(step)).Select(mark => mark.Name).Distinct();
        _steps.Add(step with { Landmarks = [.. printed.Count > 0 ? landmarks.Append("printed line") : landmarks] });
    }

    /// <summary>The lines that the nodes have printed since the last step.</summary>
    private List<string> Printed()
    {
        if (_run.Printed is not { } lines || lines.Total == _printed) return [];
        var fresh = lines.Last(lines.Total - _printed);
        _printed = lines.Total;
        return [.. fresh.Select(line => $"{line.Node} prints: {line.Text}")];
    }

    private static ReplaySource? Boot(List<Node> restarted) =>
        restarted is [{ Process: { } process }, ..] ? SourceLines.Of(SourceLines.Start(process.GetType())) : null;

    /// <summary>
    /// The time of a step's first record. The run's clock may have moved on since a step of the
    /// script.
    /// </summary>
    private Instant At(List<TraceRecord> records) => records.Count > 0 ? records[0].Time : _run.Now;

    private IEnumerable<ReplayChange> Changes(Node node)
    {
        if (node.Process is not { } process) yield break;
        if (!_known.TryGetValue(node.Id, out var known)) _known[node.Id] = known = [];
        var gone = known.Keys.ToHashSet();
        foreach (var (field, view) in _describe(process))
        {
            gone.Remove(field);
            if (known.TryGetValue(field, out var before) && before.Equals(view)) continue;
            known[field] = view;
            yield return new ReplayChange(node.Id.Name, field, view);
        }

        foreach (var field in gone.Order(StringComparer.Ordinal))
        {
            known.Remove(field);
            yield return new ReplayChange(node.Id.Name, field, null);
        }
    }

    private IEnumerable<ReplayMessage> Sent(IEnumerable<TraceRecord> records)
    {
        foreach (var record in records)
        {
            if (record is not { Kind: TraceKind.Sent, Message: { } message } || !_sent.Add(record.MessageId)) continue;
            yield return new ReplayMessage(
                record.MessageId, record.Node.Name, record.Peer.Name, _run.View.Label(message), message.ToString());
        }
    }

    private List<ReplayVerdict> Verdicts()
    {
        var news = new List<ReplayVerdict>();
        var verdicts = IsPassive
            ? _run.InvariantNames.Select(name => (name, _run.Failure?.Property != name))
            : _properties.Concat(_run.Watched).Select(property => (property.Name, property.Holds()));
        foreach (var (name, holds) in verdicts)
        {
            if (_verdicts.TryGetValue(name, out var before) && before == holds) continue;
            _verdicts[name] = holds;
            news.Add(new ReplayVerdict(name, holds));
        }

        return news;
    }

    /// <summary>The links that are cut now; null when they are the same as before.</summary>
    private List<(string From, string To)>? Cuts()
    {
        var cuts = (from node in _run.Nodes
                    from other in _run.Nodes
                    where node != other && !_run.Network.Connects(node.Id, other.Id)
                    select (node.Id.Name, other.Id.Name)).ToList();
        if (_cuts.SetEquals(cuts)) return null;
        _cuts = [.. cuts];
        return cuts;
    }

    private IEnumerable<string> Ending()
    {
        if (_run.Failure is { } failure) yield return $"The run ends here: {failure.Message}";
    }
}
