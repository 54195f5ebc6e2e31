using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>A new value on a track. A track follows one aspect of one machine over time.</summary>
internal readonly record struct TrackChange(TimeSpan At, int Track, string Json);

/// <summary>
/// Records what a page draws of a run: its pictures, the machines' looks, cut links, and messages.
/// The page's side of this format is <c>Player/stage-data.d.ts</c>.
/// </summary>
internal sealed class StageRecording
{
    // Player/stage-recording.js has the same numbers.
    internal const int AppearanceTrack = 0;
    internal const int CountdownTrack = 1;
    internal const int RequestsTrack = 2;
    internal const int CutsTrack = 3;
    internal const int TracksPerMachine = 4;

    private readonly List<StageFlight> _flights = [];
    private readonly List<StageFlight> _underWay = [];
    private readonly List<TrackChange> _changes = [];
    private readonly Dictionary<int, string> _latestJsonByTrack = [];
    private readonly List<(TimeSpan At, (int Score, int Picture, int Controls) Views)> _frames = [];
    private ViewTable _views = new();
    private TimeSpan _segmentStart;

    /// <summary>The node of the current event; null if the event may change any node.</summary>
    private Node? _activeNode;
    private long _recordsRead;
    private int _linesRead;

    /// <param name="run">A run that has just booted.</param>
    /// <param name="since">The page has the run before this time, so it is not recorded.</param>
    public StageRecording(StageRun run, TimeSpan since = default)
    {
        Run = run;
        _segmentStart = since;
        Machines = [.. Stage.Machines];
        _recordsRead = Simulation.Trace.Total;
        foreach (var delivery in Simulation.ListInFlight()) LaunchMessage(delivery);
        Simulation.Network.Sending += LaunchMessage;
        Simulation.BeforeEach += next => _activeNode = next.Node;
        Simulation.AfterEach += RecordEvent;
        RecordEvent();
    }

    public StageRun Run { get; }

    /// <summary>The machines that are shown, in the order in which the stage lists them.</summary>
    public List<Node> Machines { get; }

    public IReadOnlyList<StageFlight> Flights => _flights;

    /// <summary>The messages that travel or are held.</summary>
    public IReadOnlyList<StageFlight> UnderWay => _underWay;

    private SystemStage Stage => Run.Stage;

    private Simulation Simulation => Stage.Run;

    /// <summary>Plays a script to its end, and records it.</summary>
    /// <exception cref="FormatException">The script does not fit the stage.</exception>
    public static StageRecording Of(Type stage, StageScript script)
    {
        var recording = new StageRecording(new StageRun(stage, script));
        recording.Run.PlayTo(recording.Run.End);
        return recording;
    }

    /// <summary>Hands over the part of the run since the last segment, and forgets it.</summary>
    public StageJson TakeSegment()
    {
        var values = _changes.Select(change => change.Json).Distinct().ToList();
        var labels = _flights.Select(flight => flight.Label).Distinct().ToList();
        var segment = StageJson.Object(
            ("machines", Machines.Select(machine => machine.Id.Name)),
            ("shapes", Machines.Select(machine => Stage.ShapeOf(machine.Id))),
            ("links", Stage.LinkedGroups),
            ("buttons", Run.Buttons.Select(button => (button.Client.Name, button.Name))),
            ("pictureMoves", Simulation.Operations.Skip(Run.Buttons.Count).Select(move => $"{move}")),
            ("from", _segmentStart),
            ("end", Run.Now),
            ("isOver", Run.IsOver),
            ("broken", Stage.Violation is { } broken ? (broken.Message, broken.Property.Name) : null),
            ("death", Run.Death),
            ("lines", Run.Lines.Where(line => line.At >= _segmentStart)),
            ("met", Run.MetChallenges.Select(met => (At: met.Value, Challenge: met.Key))),
            ("stopped", Run.PreventedChallenges.Select(stop => (stop.Value.At, Challenge: stop.Key, stop.Value.Text))),
            ("missed", Run.MissedChances),
            ("values", values.Select(value => new StageJson(value))),
            ("changes", _changes.Select(change => (change.At, change.Track, values.IndexOf(change.Json)))),
            ("views", _views.Views),
            ("frames", _frames),
            ("labels", labels),
            ("flights", _flights.Select(flight => ToRow(flight, labels))));

        _segmentStart = Run.Now + TimeSpan.FromTicks(1);
        _changes.Clear();
        _frames.Clear();
        _views = new();
        _flights.RemoveAll(flight => flight.EndedAt is not null);
        return segment;
    }

    private object?[] ToRow(StageFlight flight, List<string> labels)
    {
        var hue = Simulation.View.ColorOf(flight.Delivery.Message).Hue;
        return flight.ToRow(Machines, labels.IndexOf(flight.Label), hue, Run.ToStageTime);
    }

    private void LaunchMessage(Delivery delivery)
    {
        if (delivery.From == delivery.To || !Machines.Contains(delivery.From) || !Machines.Contains(delivery.To))
            return;
        if (Stage.LabelOf(delivery.Message) is not { } label) return;

        var flight = new StageFlight(delivery, label, Simulation.Now);
        _flights.Add(flight);
        _underWay.Add(flight);
    }

    private void RecordEvent()
    {
        // A stage may change its own fields when it says a sentence, and with them any machine's
        // look.
        var mayAffectAll = _activeNode is null || _linesRead != Run.Lines.Count;
        foreach (var record in Simulation.Trace.Since(_recordsRead))
        {
            mayAffectAll |= record.Kind == TraceKind.Fault;
            if (record.Kind is TraceKind.Delivered or TraceKind.Dropped) LandMessage(record);
        }

        _recordsRead = Simulation.Trace.Total;
        _linesRead = Run.Lines.Count;
        foreach (var flight in _underWay) flight.UpdateHold(Simulation.Now);
        if (Run.Now < _segmentStart) return;

        RecordFrame();
        for (var index = 0; index < Machines.Count; index++)
        {
            if (mayAffectAll || Machines[index] == _activeNode)
                RecordMachine(index, withLinks: mayAffectAll);
        }
    }

    /// <summary>Of several pictures at one time, only the last can be seen.</summary>
    private void RecordFrame()
    {
        var score = _views.Add(Stage.Score);
        var picture = _views.Add(Stage.Picture);
        var controls = _views.Add(Stage.Controls);
        var views = (score, picture, controls);

        if (_frames is [.., var last] && last.At == Run.Now) _frames.RemoveAt(_frames.Count - 1);
        if (_frames is [] || _frames[^1].Views != views) _frames.Add((Run.Now, views));
    }

    private void LandMessage(TraceRecord record)
    {
        if (_underWay.Find(flight => flight.Delivery.MessageId == record.MessageId) is not { } endedFlight) return;
        endedFlight.End(record.Time, isLost: record.Kind == TraceKind.Dropped);
        _underWay.Remove(endedFlight);
        if (Run.Now < _segmentStart) _flights.Remove(endedFlight);
    }

    /// <summary>
    /// Each machine has four tracks: its appearance, countdown, requests and cut links.
    /// </summary>
    private void RecordMachine(int index, bool withLinks)
    {
        var machine = Machines[index];
        var appearance = machine.Process is { } process
            ? Stage.AppearanceOf(process)
            : Stage.AppearanceWhileDown(machine);
        RecordTrack(AppearanceTrack, appearance is null ? null : WriteAppearance(appearance));
        RecordTrack(CountdownTrack, WriteCountdown(appearance));
        RecordTrack(RequestsTrack, WriteRequests(machine.Id));
        if (withLinks)
        {
            var isCutByMachine =
                Machines.Select(other => other != machine && !Simulation.Network.Connects(machine.Id, other.Id));
            RecordTrack(CutsTrack, StageJson.Of(isCutByMachine));
        }

        void RecordTrack(int trackOffset, StageJson? value)
        {
            var track = TracksPerMachine * index + trackOffset;
            var json = value?.Text ?? "null";
            if (_latestJsonByTrack.GetValueOrDefault(track) == json) return;
            _latestJsonByTrack[track] = json;
            _changes.Add(new(Run.Now, track, json));
        }
    }

    private static StageJson WriteAppearance(MachineAppearance appearance)
    {
        var rows = appearance.Rows.Select(row => (row.Name, row.Chips.Select(ToTuple)));
        return StageJson.Of((appearance.Status, appearance.Emphasis, (Hue)appearance.Hue, rows));

        static object ToTuple(Chip chip) => (chip.Text, Hue.FromNumber(chip.Hue), chip.IsTentative);
    }

    private StageJson? WriteCountdown(MachineAppearance? appearance)
    {
        if (appearance?.Countdown is not { } countdown) return null;
        return StageJson.Of((Run.ToStageTime(countdown.Since), countdown.Length));
    }

    private StageJson WriteRequests(NodeId client)
    {
        var openNames = Run.OpenRequests
            .Where(request => request.Operation.Client == client)
            .Select(request => request.Operation.Name);
        var last = Run.LastAnsweredByClient.GetValueOrDefault(client);
        var lastAnswer = last is { Answer.Length: > 0 } ? $"{last.Operation.Name}: {last.Answer}" : "";
        return StageJson.Of((openNames, lastAnswer));
    }
}
