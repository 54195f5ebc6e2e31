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

    public TimeSpan LastNews => _machines.Select(machine => machine.LastNews).DefaultIfEmpty().Max();

    /// <param name="touched">The only node that has run; null if any may have.</param>
    /// <param name="hasFault">Whether a fault has just begun or ended.</param>
    public void ReadState(Node? touched, bool hasFault)
    {
        var hasGrown = AdmitNodes();
        foreach (var machine in _machines)
        {
            if (hasFault) machine.FollowFault(Nodes);
            if (hasFault || hasGrown || touched is null || touched == machine.Node) machine.ReadState(hasFault);
        }
    }

    public void ShowCall(Operation call)
    {
        AdmitNodes();
        _machines.Find(machine => machine.Node.Id.Name == call.Client)?.ShowCall(call);
    }

    public void Finish()
    {
        foreach (var machine in _machines) machine.ReadState(isNeeded: true);
    }

    public IEnumerable<(TimeSpan At, int Track, string Json)> ListChanges() =>
        from machine in _machines.Index()
        from change in machine.Item.ListChanges(Nodes)
        select (change.At, StageRecording.TracksPerMachine * machine.Index + change.Track, change.Value.Text);

    /// <summary>The data for <c>Views/processes-view.js</c>.</summary>
    public StageJson ToView() => StageJson.Object(
        ("kind", "processes"),
        ("rows", ArrangeRows().Select(row => row.Select(machine => _machines.IndexOf(machine)))),
        ("fields", _machines.Select(machine => machine.ChooseFields())),
        ("symbols", _machines.Select(machine => machine.Symbol)),
        ("omitted", run.Nodes.Count - Nodes.Count));

    /// <summary>A script may add a node at any time.</summary>
    private bool AdmitNodes()
    {
        if (Nodes.Count == Math.Min(run.Nodes.Count, MaxMachines)) return false;
        foreach (var node in run.Nodes.Take(MaxMachines).Skip(Nodes.Count))
        {
            Nodes.Add(node);
            _machines.Add(new(node, run));
        }

        return true;
    }

    /// <summary>People face the servers. Otherwise the largest class faces the rest.</summary>
    private IEnumerable<IEnumerable<CheckMachine>> ArrangeRows()
    {
        if (_machines.Count is <= 1 or > 2 * MaxInRow) return _machines.Chunk(MaxInRow);
        var largest = _machines.GroupBy(machine => machine.Role).MaxBy(role => role.Count())!;
        List<CheckMachine>[] choices =
        [
            _machines.FindAll(machine => machine.Shape == Shape.Person),
            [.. _machines.Except(largest)],
            _machines[..(_machines.Count / 2)],
        ];
        var top = choices.First(row => Fits(row.Count) && Fits(_machines.Count - row.Count));
        return [top, _machines.Except(top)];

        static bool Fits(int count) => count is > 0 and <= MaxInRow;
    }
}
