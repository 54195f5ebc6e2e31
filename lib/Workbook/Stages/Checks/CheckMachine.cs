using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using Field = (string Name, bool IsFile);

namespace Workbook.Stages;

/// <summary>Records one machine of a check's run: its status, fields, files and links.</summary>
internal sealed class CheckMachine(Node node, Simulation run)
{
    private const int MaxFields = 6;
    private const int MaxItems = 8;
    private const int MaxStates = 150;
    private const int ChangesThatAreNews = 10;
    private const int LongestStatus = 24;

    private readonly List<State> _states = [];
    private readonly List<(TimeSpan At, List<Node> Ends)> _cuts = [(TimeSpan.Zero, [])];
    private readonly OrderedDictionary<Field, (StageJson First, bool IsSetting)> _fields = [];
    private readonly HashSet<Field> _changing = [];
    private readonly Dictionary<Field, int> _changesSinceFault = [];
    private int _statesSinceFault;
    private string? _call;

    private sealed record State(TimeSpan At, string Status, string Emphasis, Dictionary<Field, StageJson> Values);

    public Node Node => node;

    /// <summary>The name of its process's class.</summary>
    public string Role { get; private set; } = "";

    /// <summary>The figure that diagrams draw for its name; null for most names.</summary>
    public string? Symbol { get; } = Cast.For(node.Id.Name);

    public Shape Shape => Symbol?.Split('-')[0] switch
    {
        null when Role.EndsWith("Client", StringComparison.Ordinal) => Shape.Person,
        "person" => Shape.Person,
        "disk" => Shape.Disk,
        "cache" => Shape.Cache,
        _ => Shape.Server,
    };

    public TimeSpan LastChange => _states[^1].At;

    /// <summary>The last change, without those of fields that change all the time.</summary>
    public TimeSpan LastNews { get; private set; }

    private TimeSpan Now => run.Now.SinceStart;

    public void ShowCall(Operation call)
    {
        var request = $"{call.Function} {call.Argument}".TrimEnd();
        _call = Words.Cut(call switch
        {
            { Returned: Operation.Never } => $"{request}…",
            { Outcome: not Outcome.Ok } => $"{request}: no answer",
            { Result: [_, ..] } => $"{request}: {call.Result}",
            _ => $"{request}: {(call.Argument is null ? "nothing" : "done")}",
        }, LongestStatus);
    }

    public void FollowFault(List<Node> others)
    {
        _changesSinceFault.Clear();
        _statesSinceFault = 0;
        var ends = others.FindAll(other => other != node && !run.Network.Connects(node.Id, other.Id));
        if (!ends.SequenceEqual(_cuts[^1].Ends)) _cuts.Add((Now, ends));
    }

    /// <param name="isNeeded">Reads even a machine that changes too often to follow.</param>
    public void ReadState(bool isNeeded)
    {
        if (_statesSinceFault >= MaxStates && !isNeeded) return;
        Role = node.Process?.GetType().Name.Split('`')[0] ?? Role;
        Dictionary<Field, StageJson> values = [];
        var emphasis = !node.IsUp ? "down" : node.IsPaused ? "paused" : "none";
        foreach (var (name, isFile, isParameter, text, items, count) in Playback.ReadFields(node))
        {
            var field = (name, isFile);
            var hasAll = items?.Count == count;
            var shown = hasAll ? items!.TakeLast(MaxItems) : items?.Take(MaxItems);
            values[field] = shown is null ? StageJson.Of(text) : StageJson.Of((shown, count, hasAll));
            if (!_fields.ContainsKey(field)) _fields[field] = (values[field], isParameter || IsSetting(text, items));
            if (isFile || _fields[field].First != values[field]) _changing.Add(field);
            if (name is "IsLeader" or "isLeader" && text == "true" && emphasis == "none") emphasis = "leader";
        }

        AddState(new(Now, DescribeStatus(), emphasis, values));
    }

    /// <summary>Fields that change get the room first. Constant settings get none.</summary>
    public List<Field> ChooseFields() =>
    [
        .. _fields.Keys.Where(field => _changing.Contains(field) || !_fields[field].IsSetting)
            .OrderByDescending(_changing.Contains).Take(MaxFields)
            .OrderBy(field => field.IsFile).ThenBy(_fields.IndexOf),
    ];

    public IEnumerable<(TimeSpan At, int Track, StageJson Value)> ListChanges(List<Node> machines)
    {
        var fields = ChooseFields();
        var states = _states[0].At > TimeSpan.Zero ? _states.Prepend(new(default, "", "absent", [])) : _states;
        yield return (TimeSpan.Zero, StageRecording.RequestsTrack, StageJson.Of((StageJson.EmptyList, "")));
        foreach (var (at, ends) in _cuts)
            yield return (at, StageRecording.CutsTrack, StageJson.Of(machines.Select(ends.Contains)));
        foreach (var (at, status, emphasis, values) in states)
        {
            var shown = fields.Select(field => values.GetValueOrDefault(field));
            var look = (status, emphasis, Hue.Gray, StageJson.EmptyList, shown);
            yield return (at, StageRecording.LookTrack, StageJson.Of(look));
        }
    }

    /// <summary>A field that starts as a duration, or a list of nodes, is configuration.</summary>
    private bool IsSetting(string text, IReadOnlyList<string>? items) => items is null
        ? text.Split(' ') is [not "0", "ms" or "s" or "min"]
        : items.Count > 1 && items.All(item => run.Nodes.Any(other => other.Id.Name == item));

    private string DescribeStatus() => node switch
    {
        { IsUp: false } => node.Halted is null ? "crashed" : "halted",
        { IsPaused: true } => "paused",
        _ => _call ?? (node.Id.Name.Contains(Role, StringComparison.OrdinalIgnoreCase) ? "" : Role),
    };

    private void AddState(State state)
    {
        if (_states is [.., var last])
        {
            var changed = state.Values.Keys.Union(last.Values.Keys)
                .Where(field => state.Values.GetValueOrDefault(field) != last.Values.GetValueOrDefault(field)).ToList();
            if (changed.Count == 0 && state.Status == last.Status) return;
            foreach (var field in changed)
            {
                _changesSinceFault[field] = _changesSinceFault.GetValueOrDefault(field) + 1;
                if (_changesSinceFault[field] <= ChangesThatAreNews) LastNews = Now;
            }

            if (last.At == Now) _states.RemoveAt(_states.Count - 1);
        }

        _states.Add(state);
        _statesSinceFault++;
    }
}
