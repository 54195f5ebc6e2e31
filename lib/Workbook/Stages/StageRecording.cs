using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// Records what a page draws of a run: its pictures, the machines' looks, cut links, and messages.
/// The page's side of this format is <c>Player/stage-data.d.ts</c>.
/// </summary>
internal sealed class StageRecording
{
    // Player/stage-recording.js has the same numbers.
    internal const int LookTrack = 0, CountdownTrack = 1, RequestsTrack = 2, CutsTrack = 3, TracksPerMachine = 4;

    private readonly List<StageFlight> _flights = [];
    private readonly List<StageFlight> _underWay = [];
    private readonly List<(TimeSpan At, int Track, string Json)> _changes = [];
    private readonly Dictionary<int, string> _latest = [];
    private readonly List<(TimeSpan At, (int Score, int Picture, int Controls) Views)> _frames = [];
    private ViewTable _views = new();
    private TimeSpan _from;
    private Node? _touched;
    private long _read;
    private int _lines;

    /// <param name="run">A run that has just booted.</param>
    /// <param name="since">The page has the run before this time, so it is not recorded.</param>
    public StageRecording(StageRun run, TimeSpan since = default)
    {
        (Run, _from) = (run, since);
        Machines = [.. Stage.Machines];
        _read = Simulation.Trace.Total;
        foreach (var delivery in Simulation.UnderWay()) Launch(delivery);
        Simulation.Network.Sending += Launch;
        Simulation.BeforeEach += next => _touched = next.Node;
        Simulation.AfterEach += Follow;
        Follow();
    }

    public StageRun Run { get; }

    /// <summary>The machines that are shown, in the order of the cast.</summary>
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
            ("links", Stage.Links),
            ("buttons", Run.Buttons.Select(button => (button.Client.Name, button.Name))),
            ("pictureMoves", Simulation.Operations.Skip(Run.Buttons.Count).Select(move => $"{move}")),
            ("from", _from),
            ("end", Run.Now),
            ("isOver", Run.IsOver),
            ("broken", Stage.Broken is { } broken ? (broken.Message, broken.Property.Name) : null),
            ("death", Run.Death),
            ("lines", Run.Lines.Where(line => line.At >= _from)),
            ("met", Run.Met.Select(met => (met.Value, met.Key))),
            ("stopped", Run.Stopped.Select(stop => (stop.Value.At, stop.Key, stop.Value.Text))),
            ("missed", Run.Missed),
            ("values", values.Select(value => new StageJson(value))),
            ("changes", _changes.Select(change => (change.At, change.Track, values.IndexOf(change.Json)))),
            ("views", _views.Views),
            ("frames", _frames),
            ("labels", labels),
            ("flights", _flights.Select(flight => Row(flight, labels))));
        _from = Run.Now + TimeSpan.FromTicks(1);
        _changes.Clear();
        _frames.Clear();
        _views = new();
        _flights.RemoveAll(flight => flight.Ended is not null);
        return segment;
    }

    private object?[] Row(StageFlight flight, List<string> labels) => flight.ToRow(
        Machines, labels.IndexOf(flight.Label), Simulation.View.ColorOf(flight.Delivery.Message).Hue, Run.OnClock);

    private void Launch(Delivery delivery)
    {
        if (delivery.From == delivery.To || !Machines.Contains(delivery.From) || !Machines.Contains(delivery.To))
            return;
        if (Stage.Label(delivery.Message) is not { } label) return;
        _flights.Add(new StageFlight(delivery, label, Simulation.Now));
        _underWay.Add(_flights[^1]);
    }

    private void Follow()
    {
        var isAnywhere = _touched is null || _lines != Run.Lines.Count;
        foreach (var record in Simulation.Trace.Since(_read))
        {
            isAnywhere |= record.Kind == TraceKind.Fault;
            if (record.Kind is TraceKind.Delivered or TraceKind.Dropped) Land(record);
        }

        (_read, _lines) = (Simulation.Trace.Total, Run.Lines.Count);
        foreach (var flight in _underWay) flight.Follow(Simulation.Now);
        if (Run.Now < _from) return;
        Draw();
        for (var place = 0; place < Machines.Count; place++)
        {
            if (isAnywhere || Machines[place] == _touched) Look(place, isAnywhere);
        }
    }

    /// <summary>Of several pictures at one time, only the last can be seen.</summary>
    private void Draw()
    {
        var views = (_views.Add(Stage.Score), _views.Add(Stage.Picture), _views.Add(Stage.Controls));
        if (_frames is [.., var last] && last.At == Run.Now) _frames.RemoveAt(_frames.Count - 1);
        if (_frames is [] || _frames[^1].Views != views) _frames.Add((Run.Now, views));
    }

    private void Land(TraceRecord record)
    {
        if (_underWay.Find(flight => flight.Delivery.MessageId == record.MessageId) is not { } landed) return;
        landed.End(record.Time, isLost: record.Kind == TraceKind.Dropped);
        _underWay.Remove(landed);
        if (Run.Now < _from) _flights.Remove(landed);
    }

    /// <summary>
    /// Each machine has four tracks: its look, countdown, requests and cut links.
    /// </summary>
    private void Look(int place, bool withLinks)
    {
        var machine = Machines[place];
        var look = machine.Process is { } process ? Stage.AppearanceOf(process) : Stage.LookWhileDown(machine);
        Note(LookTrack, look is null ? null : (look.Status, look.Emphasis, (Hue)look.Hue, look.Rows.Select(
            row => (row.Name, row.Chips.Select(chip => (chip.Text, (Hue)(chip.Hue ?? -1), chip.IsTentative))))));
        Note(CountdownTrack, look?.Countdown is var (since, length) ? (Run.OnClock(since), length) : null);
        var last = Run.Answered.GetValueOrDefault(machine.Id);
        Note(RequestsTrack, (
            Run.Open.Where(open => open.Operation.Client == machine.Id).Select(open => open.Operation.Name),
            last is { Answer: [_, ..] } ? $"{last.Operation.Name}: {last.Answer}" : ""));
        if (withLinks)
        {
            Note(CutsTrack,
                Machines.Select(other => other != machine && !Simulation.Network.Connects(machine.Id, other.Id)));
        }

        void Note(int kind, object? value)
        {
            var (track, json) = (TracksPerMachine * place + kind, StageJson.Of(value).Text);
            if (_latest.GetValueOrDefault(track) != json) _changes.Add((Run.Now, track, _latest[track] = json));
        }
    }
}
