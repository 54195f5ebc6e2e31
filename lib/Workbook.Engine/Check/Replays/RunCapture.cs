using System.Runtime.InteropServices;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Reads the parts of a run that a later event overwrites: the nodes' fields, the verdicts and the
/// cut links. This happens after every event, so it allocates nothing while they stay the same.
/// </summary>
internal sealed class RunCapture(Simulation run, Func<Process, IEnumerable<(string Field, ReplayView View)>> describe)
{
    private readonly Dictionary<Node, List<(string Field, ReplayView View)>> _lastFieldsByNode = [];
    private readonly List<(string Field, ReplayView View)> _fields = [];
    private readonly List<(string Name, Func<bool> Holds)> _properties = [];
    private readonly Dictionary<string, bool> _lastVerdictByName = [];
    private readonly List<ReplayChange> _changes = [];
    private readonly List<ReplayVerdict> _verdicts = [];
    private HashSet<(string From, string To)> _cutLinks = [];
    private long _printedLinesRead;

    /// <summary>
    /// If set, no invariant is called, and each is assumed to hold unless the run has failed because
    /// of it. A user's invariant may throw or keep state, so extra calls are unsafe.
    /// </summary>
    public bool AvoidsInvariantCalls { get; init; }

    public void AddProperty(string name, Func<bool> holds) => _properties.Add((name, holds));

    /// <summary>The effects of an event without faults; null if it has none.</summary>
    /// <param name="node">The event's node, or null for the script, which may change any.</param>
    public EventEffects? CaptureEvent(NodeId? node)
    {
        if (node is { } id) CompareFields(run[id]);
        else foreach (var other in run.Nodes) CompareFields(other);

        CompareVerdicts();
        var hasPrinted = run.PrintedLines is { } lines && lines.Total != _printedLinesRead;
        var hasChanged = _changes.Count > 0 || _verdicts.Count > 0;
        return hasChanged || hasPrinted || run.Failure is not null ? TakeEffects() : null;
    }

    /// <summary>The effects of an event that may have changed these nodes, and any link.</summary>
    public EventEffects CaptureNodesAndLinks(IEnumerable<Node> nodes)
    {
        foreach (var node in nodes) CompareFields(node);
        CompareVerdicts();
        return TakeEffects() with { Cuts = CompareCutLinks() };
    }

    private EventEffects TakeEffects()
    {
        var effects = new EventEffects
        {
            Changes = _changes.ToArray(),
            Verdicts = _verdicts.ToArray(),
            PrintedLines = TakePrintedLines(),
            Failure = run.Failure?.Message,
        };
        _changes.Clear();
        _verdicts.Clear();
        return effects;
    }

    private string[] TakePrintedLines()
    {
        if (run.PrintedLines is not { } lines || lines.Total == _printedLinesRead) return [];
        var newLines = lines.TakeLast(lines.Total - _printedLinesRead);
        _printedLinesRead = lines.Total;
        return [.. newLines.Select(line => $"{line.Node} prints: {line.Text}")];
    }

    private void CompareFields(Node node)
    {
        if (node.Process is not { } process) return;
        _fields.Clear();
        _fields.AddRange(describe(process));
        var lastFields = CollectionsMarshal.GetValueRefOrAddDefault(_lastFieldsByNode, node, out _) ??= [];

        // The fields usually keep their order, so each one is first looked for in its old place.
        for (var place = 0; place < _fields.Count; place++)
        {
            var (field, view) = _fields[place];
            var isInPlace = place < lastFields.Count && lastFields[place].Field == field;
            var lastView = isInPlace ? lastFields[place].View : FindView(lastFields, field);
            if (lastView == view) continue;
            _changes.Add(new ReplayChange(node.Id.Name, field, view));
        }

        if (!HaveSameNames(lastFields, _fields)) AddRemovedFields(node, lastFields);
        lastFields.Clear();
        lastFields.AddRange(_fields);
    }

    private static ReplayView? FindView(List<(string Field, ReplayView View)> fields, string name) =>
        fields.Find(field => field.Field == name).View;

    private static bool HaveSameNames(List<(string Field, ReplayView)> left, List<(string Field, ReplayView)> right)
    {
        if (left.Count != right.Count) return false;
        for (var place = 0; place < left.Count; place++)
        {
            if (left[place].Field != right[place].Field) return false;
        }

        return true;
    }

    private void AddRemovedFields(Node node, List<(string Field, ReplayView View)> lastFields)
    {
        var removedFields = lastFields.Select(last => last.Field).Except(_fields.Select(field => field.Field));
        foreach (var field in removedFields.Order(StringComparer.Ordinal))
            _changes.Add(new ReplayChange(node.Id.Name, field, View: null));
    }

    private void CompareVerdicts()
    {
        if (AvoidsInvariantCalls)
        {
            foreach (var name in run.InvariantNames) CompareVerdict(name, holds: run.Failure?.Property != name);
            return;
        }

        foreach (var (name, holds) in _properties) CompareVerdict(name, holds());
        var invariants = run.Invariants;
        for (var index = 0; index < invariants.Count; index++)
            CompareVerdict(invariants[index].Property.Name, invariants[index].Holds());
    }

    private void CompareVerdict(string name, bool holds)
    {
        if (_lastVerdictByName.TryGetValue(name, out var previous) && previous == holds) return;
        _lastVerdictByName[name] = holds;
        _verdicts.Add(new ReplayVerdict(name, holds));
    }

    private List<(string From, string To)>? CompareCutLinks()
    {
        var cuts = (from node in run.Nodes
                    from other in run.Nodes
                    where node != other && !run.Network.Connects(node.Id, other.Id)
                    select (node.Id.Name, other.Id.Name)).ToList();
        if (_cutLinks.SetEquals(cuts)) return null;
        _cutLinks = [.. cuts];
        return cuts;
    }
}
