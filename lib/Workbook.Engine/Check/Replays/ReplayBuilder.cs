using System.Runtime.InteropServices;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Turns the events of a run into the steps of a replay, while the run goes on.</summary>
internal sealed class ReplayBuilder
{
    private readonly Simulation _run;
    private readonly Func<Process, IEnumerable<(string Field, ReplayView View)>> _describeFields;
    private readonly Instant _startTime;
    private readonly Dictionary<NodeId, Dictionary<string, ReplayView>> _lastViewsByNode = [];
    private readonly List<(string Name, Func<bool> Holds)> _properties = [];
    private readonly Dictionary<string, bool> _lastVerdictByName = [];
    private readonly List<(string Name, Func<ReplayStep, bool> Picks)> _landmarks = [];
    private readonly List<ReplayStep> _steps = [];
    private readonly HashSet<long> _sentMessageIds = [];

    /// <summary>
    /// Returns the lines of notebook cells that have run since its last call. Its argument says
    /// whether to record lines from now on. Only a browser provides this function
    /// (<c>Workbook.Browser/CellLine.cs</c>).
    /// </summary>
    private readonly Func<bool, string>? _takeLines = AppContext.GetData("Workbook.TakeLines") as Func<bool, string>;

    private HashSet<(string From, string To)> _cutLinks = [];
    private EventStory _currentEvent = EventStory.ScriptStep;
    private long _recordsRead;
    private long _printedLinesRead;

    public ReplayBuilder(Simulation run, Func<Process, IEnumerable<(string Field, ReplayView View)>> describe)
    {
        if (!run.Trace.IsOn)
            throw new ArgumentException("A run without a trace cannot be replayed. "
                + "Record only if run.Trace.IsOn, or use TraceLimit.Unlimited.");

        _run = run;
        _describeFields = describe;
        _startTime = run.Now;
        run.BeforeEach += OnEventStarting;
        run.AfterEach += OnEventEnded;
    }

    /// <summary>
    /// If set, the builder never calls an invariant, and assumes that it holds unless the run has
    /// failed because of it. A user's invariant may throw or keep state, so extra calls are unsafe.
    /// </summary>
    public bool AvoidsInvariantCalls { get; init; }

    public void AddProperty(string name, Func<bool> holds) => _properties.Add((name, holds));

    public void AddLandmark(string name, Func<ReplayStep, bool> picks) => _landmarks.Add((name, picks));

    public Replay ToReplay(string title)
    {
        EnsureFirstStep();
        if (_run.Trace.Total > _recordsRead) RecordStep(EventStory.ScriptStep);
        return new Replay(title, _run.Nodes.Select(node => node.Id.Name), _steps);
    }

    private void OnEventStarting(SimEvent next)
    {
        EnsureFirstStep();
        if (_run.Trace.Total > _recordsRead) RecordStep(EventStory.ScriptStep);
        _currentEvent = EventStory.Of(next);
        TakeExecutedLines(keepsWatching: true);
    }

    private void OnEventEnded()
    {
        // A recorder that was made in the middle of an event begins with what that event led to.
        if (_steps.Count == 0) EnsureFirstStep();
        else RecordStep(_currentEvent);
    }

    /// <summary>
    /// Adds the first step, unless it exists. The constructor can't do that, because properties and
    /// landmarks are added after it.
    /// </summary>
    private void EnsureFirstStep()
    {
        if (_steps.Count > 0) return;

        // The first step shows the state that the script has set up. The run's clock is already at
        // the first event, so the time comes from the trace.
        var records = _run.Trace.Since(0).ToList();
        var time = records.Count > 0 ? records[^1].Time : _startTime;
        _recordsRead = _run.Trace.Total;

        var endedIds = records.Where(IsEndOfMessage).Select(record => record.MessageId).ToHashSet();
        var recordsInFlight = records.Where(record => !endedIds.Contains(record.MessageId));
        var nodes = _run.Nodes;
        _steps.Add(new ReplayStep(time.SinceStart, "the run begins", Node: null, ReplayKind.Start)
        {
            Changes = [.. nodes.SelectMany(CollectChanges)],
            Sent = [.. CollectSentMessages(recordsInFlight)],
            Crashed = [.. nodes.Where(node => !node.IsUp).Select(node => node.Id.Name)],
            Verdicts = CollectChangedVerdicts(),
            Cuts = CollectCutLinks(),
            Remarks = TakePrintedLines(),
        });
    }

    private void RecordStep(EventStory story)
    {
        var cellSource = TakeExecutedLines(keepsWatching: false);
        var printedLines = TakePrintedLines();
        List<TraceRecord> records = [.. _run.Trace.Since(_recordsRead)];
        _recordsRead = _run.Trace.Total;

        var faults = records.FindAll(record => record.Kind == TraceKind.Fault);
        var crashes = faults.FindAll(fault => fault.Event is NodeCrashed);
        var restartedNodes = faults.Where(fault => fault.Event is NodeRestarted)
            .Select(fault => _run[fault.Node])
            .Where(node => node.IsUp)
            .ToList();

        var time = TimeOf(records).SinceStart;
        var nodeName = story.Node?.Name ?? faults.FirstOrDefault().Node.Name;
        var step = new ReplayStep(time, story.DescribeEvent(records, _run), nodeName, story.ClassifyEvent(records))
        {
            Changes = [.. ListAffectedNodes(story, faults).SelectMany(CollectChanges)],
            Sent = [.. CollectSentMessages(records)],
            Ended = [.. ListMessageEnds(records)],
            Crashed = [.. crashes.Select(crash => crash.Node.Name)],
            Restarted = [.. restartedNodes.Select(node => node.Id.Name)],
            Verdicts = CollectChangedVerdicts(),
            Cuts = faults.Count > 0 ? CollectCutLinks() : null,
            Remarks = [.. EventStory.ListRemarks(records), .. printedLines, .. DescribeFailure()],
            Source = cellSource ?? story.FindSource(_run) ?? FindBootSource(restartedNodes),
        };
        var hasNews = records.Count > 0 || step.Changes.Count > 0 || step.Verdicts.Count > 0 || step.Remarks.Count > 0;
        if (!hasNews) return;

        var landmarks = _landmarks.Where(landmark => landmark.Picks(step)).Select(landmark => landmark.Name).Distinct();
        if (printedLines.Count > 0) landmarks = landmarks.Append("printed line");
        _steps.Add(step with { Landmarks = [.. landmarks] });
    }

    private ReplaySource? TakeExecutedLines(bool keepsWatching)
    {
        var lines = _takeLines?.Invoke(keepsWatching);
        return string.IsNullOrEmpty(lines) ? null : new ReplaySource(lines, Line: 0);
    }

    /// <summary>An event changes its node and its faults' nodes. A script may change any.</summary>
    private IEnumerable<Node> ListAffectedNodes(EventStory story, List<TraceRecord> faults)
    {
        if (story.Node is not { } eventNode) return _run.Nodes;
        var ids = faults.Select(fault => fault.Node).Append(eventNode);
        return ids.Where(id => id.Name is not null).Distinct().Select(id => _run[id]);
    }

    private IEnumerable<ReplayEnd> ListMessageEnds(List<TraceRecord> records) =>
        from record in records
        where IsEndOfMessage(record) && _sentMessageIds.Contains(record.MessageId)
        let lossReason = record.Kind == TraceKind.Dropped ? record.Text : null
        select new ReplayEnd(record.MessageId, lossReason);

    private static bool IsEndOfMessage(TraceRecord record) => record.Kind is TraceKind.Delivered or TraceKind.Dropped;

    /// <summary>The lines that the nodes have printed since the last step.</summary>
    private List<string> TakePrintedLines()
    {
        if (_run.PrintedLines is not { } lines || lines.Total == _printedLinesRead) return [];
        var newLines = lines.TakeLast(lines.Total - _printedLinesRead);
        _printedLinesRead = lines.Total;
        return [.. newLines.Select(line => $"{line.Node} prints: {line.Text}")];
    }

    private static ReplaySource? FindBootSource(List<Node> restartedNodes)
    {
        if (restartedNodes.FirstOrDefault()?.Process is not { } process) return null;
        return SourceLines.Of(SourceLines.FindStartMethod(process.GetType()));
    }

    /// <summary>
    /// The time of a step's first record. The run's clock may have moved on since a step of the
    /// script.
    /// </summary>
    private Instant TimeOf(List<TraceRecord> records) => records.Count > 0 ? records[0].Time : _run.Now;

    private IEnumerable<ReplayChange> CollectChanges(Node node)
    {
        if (node.Process is not { } process) yield break;
        var lastViews = CollectionsMarshal.GetValueRefOrAddDefault(_lastViewsByNode, node.Id, out _) ??= [];
        var removedFields = lastViews.Keys.ToHashSet();
        foreach (var (field, view) in _describeFields(process))
        {
            removedFields.Remove(field);
            if (lastViews.TryGetValue(field, out var previous) && previous.Equals(view)) continue;
            lastViews[field] = view;
            yield return new ReplayChange(node.Id.Name, field, view);
        }

        foreach (var field in removedFields.Order(StringComparer.Ordinal))
        {
            lastViews.Remove(field);
            yield return new ReplayChange(node.Id.Name, field, View: null);
        }
    }

    private IEnumerable<ReplayMessage> CollectSentMessages(IEnumerable<TraceRecord> records)
    {
        foreach (var record in records)
        {
            if (record is not { Kind: TraceKind.Sent, Message: { } message }) continue;
            var isNew = _sentMessageIds.Add(record.MessageId);
            if (!isNew) continue;

            yield return new ReplayMessage(
                record.MessageId, record.Node.Name, record.Peer.Name, _run.View.Label(message), message.ToString());
        }
    }

    private List<ReplayVerdict> CollectChangedVerdicts()
    {
        var changedVerdicts = new List<ReplayVerdict>();
        var verdicts = AvoidsInvariantCalls
            ? _run.InvariantNames.Select(name => (name, Holds: _run.Failure?.Property != name))
            : _properties.Concat(_run.Invariants).Select(property => (property.Name, property.Holds()));
        foreach (var (name, holds) in verdicts)
        {
            if (_lastVerdictByName.TryGetValue(name, out var previous) && previous == holds) continue;
            _lastVerdictByName[name] = holds;
            changedVerdicts.Add(new ReplayVerdict(name, holds));
        }

        return changedVerdicts;
    }

    /// <summary>The links that are cut now; null when they are the same as before.</summary>
    private List<(string From, string To)>? CollectCutLinks()
    {
        var cuts = (from node in _run.Nodes
                    from other in _run.Nodes
                    where node != other && !_run.Network.Connects(node.Id, other.Id)
                    select (node.Id.Name, other.Id.Name)).ToList();
        if (_cutLinks.SetEquals(cuts)) return null;
        _cutLinks = [.. cuts];
        return cuts;
    }

    private IEnumerable<string> DescribeFailure()
    {
        if (_run.Failure is { } failure) yield return $"The run ends here: {failure.Message}";
    }
}
