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
    private const int MaxStatusLength = 24;

    /// <summary>After so many changes without a fault, a field's changes are routine.</summary>
    private const int MaxNotableChanges = 10;

    private readonly List<State> _states = [];
    private readonly List<(TimeSpan At, List<Node> Unreachable)> _cutHistory = [(TimeSpan.Zero, [])];
    private readonly OrderedDictionary<Field, (StageJson FirstValue, bool IsSetting)> _fields = [];
    private readonly HashSet<Field> _changingFields = [];
    private readonly Dictionary<Field, int> _changesSinceFault = [];
    private int _statesSinceFault;
    private string? _callStatus;

    private sealed record State(TimeSpan At, string Status, string Emphasis, Dictionary<Field, StageJson> Values);

    public Node Node => node;

    /// <summary>The name of its process's class.</summary>
    public string Role { get; private set; } = "";

    /// <summary>The figure that diagrams draw for its name; null for most names.</summary>
    public string? Symbol { get; } = Cast.FindSymbol(node.Id.Name);

    /// <summary>The outline of its symbol. Variants such as <c>person-2</c> share one.</summary>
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
    public TimeSpan LastNotableChange { get; private set; }

    private TimeSpan Now => run.Now.SinceStart;

    public void ShowCall(Operation call)
    {
        var request = $"{call.Function} {call.Argument}".TrimEnd();
        var status = call switch
        {
            { Returned: Operation.Never } => $"{request}…",
            { Outcome: not Outcome.Ok } => $"{request}: no answer",
            { Result.Length: > 0 } => $"{request}: {call.Result}",
            { Argument: null } => $"{request}: nothing",
            _ => $"{request}: done",
        };
        _callStatus = Words.Cut(status, MaxStatusLength);
    }

    public void OnFault(List<Node> others)
    {
        _changesSinceFault.Clear();
        _statesSinceFault = 0;
        var unreachable = others.FindAll(other => other != node && !run.Network.Connects(node.Id, other.Id));
        if (!unreachable.SequenceEqual(_cutHistory[^1].Unreachable)) _cutHistory.Add((Now, unreachable));
    }

    /// <param name="ignoresLimit">Reads even a machine that changes too often to follow.</param>
    public void ReadState(bool ignoresLimit)
    {
        if (_statesSinceFault >= MaxStates && !ignoresLimit) return;

        // A generic class has a name such as “Server`1”.
        Role = node.Process?.GetType().Name.Split('`')[0] ?? Role;
        Dictionary<Field, StageJson> values = [];
        var isLeader = false;
        foreach (var (name, isFile, isParameter, text, items, count) in Playback.ReadFields(node))
        {
            var field = (name, isFile);
            var value = items is null ? StageJson.Of(text) : WriteCollection(items, count);
            values[field] = value;
            if (!_fields.ContainsKey(field)) _fields[field] = (value, isParameter || IsSetting(text, items));
            if (isFile || _fields[field].FirstValue != value) _changingFields.Add(field);
            if (name is "IsLeader" or "isLeader" && text == "true") isLeader = true;
        }

        AddState(new(Now, DescribeStatus(), ChooseEmphasis(isLeader), values));
    }

    /// <summary>
    /// Picks the fields to show. It prefers those that change, and omits constant settings.
    /// </summary>
    public List<Field> ChooseFields()
    {
        var candidates = _fields.Keys.Where(field => _changingFields.Contains(field) || !_fields[field].IsSetting);
        var chosenFields = candidates.OrderByDescending(_changingFields.Contains).Take(MaxFields);
        return [.. chosenFields.OrderBy(field => field.IsFile).ThenBy(_fields.IndexOf)];
    }

    /// <summary>
    /// The changes on this machine's tracks. A track follows one aspect over time, such as cut
    /// links.
    /// </summary>
    public IEnumerable<TrackChange> ListChanges(List<Node> machines)
    {
        var noRequests = StageJson.Of((OpenRequests: StageJson.EmptyList, LastAnswer: ""));
        yield return new(TimeSpan.Zero, StageRecording.RequestsTrack, noRequests.Text);

        foreach (var (at, unreachable) in _cutHistory)
        {
            var isCutByMachine = machines.Select(unreachable.Contains);
            yield return new(at, StageRecording.CutsTrack, StageJson.Of(isCutByMachine).Text);
        }

        var fields = ChooseFields();
        var joinsLate = _states[0].At > TimeSpan.Zero;
        var absentState = new State(TimeSpan.Zero, Status: "", Emphasis: "absent", Values: []);
        var states = joinsLate ? _states.Prepend(absentState) : _states;
        foreach (var state in states)
        {
            var values = fields.Select(field => state.Values.GetValueOrDefault(field));
            var appearance = (state.Status, state.Emphasis, Hue.Gray, Rows: StageJson.EmptyList, values);
            yield return new(state.At, StageRecording.AppearanceTrack, StageJson.Of(appearance).Text);
        }
    }

    /// <summary>
    /// Shows a collection's first item and its last ones. If we have only its beginning, it shows
    /// the first items.
    /// </summary>
    private static StageJson WriteCollection(IReadOnlyList<string> items, int totalCount)
    {
        var hasAllItems = items.Count == totalCount;
        var shownItems = hasAllItems
            ? items.Take(1).Concat(items.Skip(1).TakeLast(MaxItems - 1))
            : items.Take(MaxItems);
        return StageJson.Of((shownItems, totalCount, hasAllItems));
    }

    /// <summary>A field that starts as a duration, or a list of nodes, is configuration.</summary>
    private bool IsSetting(string text, IReadOnlyList<string>? items) =>
        items is null ? IsNonzeroDuration(text) : items.Count > 1 && items.All(IsNodeName);

    private static bool IsNonzeroDuration(string text) =>
        text.Split(' ') is [var amount, "ms" or "s" or "min"] && amount != "0";

    private bool IsNodeName(string text) => run.Nodes.Any(other => other.Id.Name == text);

    private string ChooseEmphasis(bool isLeader)
    {
        if (!node.IsUp) return "down";
        if (node.IsPaused) return "paused";
        return isLeader ? "leader" : "none";
    }

    private string DescribeStatus()
    {
        if (!node.IsUp) return node.Halted is null ? "crashed" : "halted";
        if (node.IsPaused) return "paused";
        if (_callStatus is not null) return _callStatus;

        var isRoleInName = node.Id.Name.Contains(Role, StringComparison.OrdinalIgnoreCase);
        return isRoleInName ? "" : Role;
    }

    private void AddState(State state)
    {
        if (_states is [.., var last])
        {
            var changedFields = state.Values.Keys.Union(last.Values.Keys)
                .Where(field => state.Values.GetValueOrDefault(field) != last.Values.GetValueOrDefault(field)).ToList();
            if (changedFields.Count == 0 && state.Status == last.Status) return;
            foreach (var field in changedFields)
            {
                _changesSinceFault[field] = _changesSinceFault.GetValueOrDefault(field) + 1;
                if (_changesSinceFault[field] <= MaxNotableChanges) LastNotableChange = Now;
            }

            if (last.At == Now) _states.RemoveAt(_states.Count - 1);
        }

        _states.Add(state);
        _statesSinceFault++;
    }
}
