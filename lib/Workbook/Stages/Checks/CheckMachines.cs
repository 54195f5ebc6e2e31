using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>The machines of a check's run: their places in the picture, and their tracks.</summary>
internal sealed class CheckMachines(Simulation run)
{
    private const int MaxMachines = 36;
    private const int MaxInRow = 6;

    private readonly List<CheckMachine> _machines = [];

    public List<Node> Nodes { get; } = [];

    public IEnumerable<Shape> Shapes => _machines.Select(machine => machine.Shape);

    public TimeSpan LastChange => _machines.Select(machine => machine.LastChange).DefaultIfEmpty().Max();

    public TimeSpan LastNotableChange => _machines.Select(machine => machine.LastNotableChange).DefaultIfEmpty().Max();

    /// <param name="activeNode">The only node that has run; null if any may have.</param>
    /// <param name="hasFault">Whether a fault has just begun or ended.</param>
    public void ReadState(Node? activeNode, bool hasFault)
    {
        var hasNewNodes = AddNewNodes();
        foreach (var machine in _machines)
        {
            if (hasFault) machine.OnFault(Nodes);
            var mayHaveRun = activeNode is null || activeNode == machine.Node;
            if (hasFault || hasNewNodes || mayHaveRun) machine.ReadState(ignoresLimit: hasFault);
        }
    }

    public void ShowCall(Operation call)
    {
        AddNewNodes();
        _machines.Find(machine => machine.Node.Id.Name == call.Client)?.ShowCall(call);
    }

    public void ReadFinalState()
    {
        foreach (var machine in _machines) machine.ReadState(ignoresLimit: true);
    }

    public IEnumerable<TrackChange> ListChanges()
    {
        foreach (var (index, machine) in _machines.Index())
        {
            var firstTrack = StageRecording.TracksPerMachine * index;
            foreach (var change in machine.ListChanges(Nodes))
                yield return change with { Track = firstTrack + change.Track };
        }
    }

    /// <summary>The data for <c>Views/processes-view.js</c>.</summary>
    public StageJson ToView() => StageJson.Object(
        ("kind", "processes"),
        ("rows", ArrangeRows().Select(row => row.Select(machine => _machines.IndexOf(machine)))),
        ("fields", _machines.Select(machine => machine.ChooseFields())),
        ("symbols", _machines.Select(machine => machine.Symbol)),
        ("omitted", run.Nodes.Count - Nodes.Count));

    /// <summary>A script may add a node at any time.</summary>
    /// <returns>Whether there were new nodes.</returns>
    private bool AddNewNodes()
    {
        if (Nodes.Count == Math.Min(run.Nodes.Count, MaxMachines)) return false;
        foreach (var node in run.Nodes.Take(MaxMachines).Skip(Nodes.Count))
        {
            Nodes.Add(node);
            _machines.Add(new(node, run));
        }

        return true;
    }

    /// <summary>
    /// Splits the machines into two rows, if they fit. The top row gets the people; or else all
    /// machines but those of the most common role; or else the first half.
    /// </summary>
    private IEnumerable<IEnumerable<CheckMachine>> ArrangeRows()
    {
        if (_machines.Count is <= 1 or > 2 * MaxInRow) return _machines.Chunk(MaxInRow);
        var largestRole = _machines.GroupBy(machine => machine.Role).MaxBy(role => role.Count())!;
        List<CheckMachine>[] topRowChoices =
        [
            _machines.FindAll(machine => machine.Shape == Shape.Person),
            [.. _machines.Except(largestRole)],
            _machines[..(_machines.Count / 2)],
        ];
        var topRow = topRowChoices.First(row => FitsInRow(row.Count) && FitsInRow(_machines.Count - row.Count));
        return [topRow, _machines.Except(topRow)];

        static bool FitsInRow(int count) => count is > 0 and <= MaxInRow;
    }
}
