using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// Plays one run of a check, and records it up to the last moment at which something new happens.
/// The page's side of this format is <c>Player/stage-data.d.ts</c>.
/// </summary>
internal sealed class CheckRecording
{
    private readonly CheckMachines _machines;
    private readonly CheckMessages _messages;
    private readonly CheckNarration _narration;
    private readonly List<(TimeSpan At, string Text)> _lines;
    private long _recordsRead;

    /// <param name="playback">A run that has not been played.</param>
    /// <param name="script">Its seed and moves.</param>
    /// <param name="isChosen">Whether the check chose this very run for its stage.</param>
    /// <param name="counterexample">The counterexample, if this run is known to repeat it.</param>
    public CheckRecording(Playback playback, StageScript script, bool isChosen, ScenarioRun? counterexample)
    {
        Playback = playback;
        Script = script;
        _machines = new(Run);
        _messages = new(Run);
        _narration = new(playback, script);
        playback.Changed += OnEvent;
        playback.Called += OnCall;

        Result = playback.Play();
        _machines.ReadFinalState();

        // If the run that the check chose fails, it must be the check's counterexample.
        if (isChosen && Result.HasFinding) counterexample ??= Result;
        Ending = CheckEnding.Of(playback, Result, counterexample, hasMoves: script.Moves.Count > 0);
        if (Ending.IsFinal) _messages.LabelLastArrivals();
        _lines = _narration.ListLines(isCounterexample: counterexample is not null, _messages.FloodStart);
        End = FindEnd();
        _lines.RemoveAll(line => line.At > End);
    }

    public Playback Playback { get; }

    public StageScript Script { get; }

    public ScenarioRun Result { get; }

    public CheckEnding Ending { get; }

    public TimeSpan End { get; }

    public List<Node> Machines => _machines.Nodes;

    public List<StageFlight> Flights => _messages.Flights.FindAll(flight => flight.SentAt.SinceStart <= End
        && Machines.Contains(flight.Delivery.From) && Machines.Contains(flight.Delivery.To));

    private Simulation Run => Playback.Run;

    /// <summary>
    /// The run in words, for a page without scripts. The opening line is left out.
    /// </summary>
    public List<string> ListSentences() =>
        [.. _lines.Skip(1).Select(line => $"{Words.Time(line.At)}: {line.Text}"), $"{Ending.Headline} {Ending.Text}"];

    public StageJson ToSegment()
    {
        var flights = Flights;
        var labels = flights.Select(flight => flight.Label).Distinct().ToList();
        var types = flights.Select(flight => flight.Delivery.Message.GetType()).Distinct().ToList();
        var changes = _machines.ListChanges().Where(change => change.At <= End).ToList();
        var values = changes.Select(change => change.Json).Distinct().ToList();
        var flightRows = flights.Select(flight => flight.ToRow(
            Machines,
            labels.IndexOf(flight.Label),
            hue: types.IndexOf(flight.Delivery.Message.GetType()),
            toStageTime: time => time.SinceStart));
        var isBroken = Ending.BlamesProtocol && Ending.IsFinal;
        var onlyFrame = (Score: ViewTable.NoView, Picture: 0, Controls: ViewTable.NoView);

        return StageJson.Object(
            ("machines", Machines.Select(machine => machine.Id.Name)),
            ("shapes", _machines.Shapes),
            ("links", ""),
            ("buttons", StageJson.EmptyList),
            ("pictureMoves", StageJson.EmptyList),
            ("from", TimeSpan.Zero),
            ("end", End),
            ("isOver", true),
            ("broken", isBroken ? (Ending.Text, Result.Property ?? "") : null),
            ("ending", (Ending.Kind, Ending.Headline, Ending.Text, Ending.IsFinal)),
            ("lastMove", Script.LastMoveTime),
            ("death", null),
            ("lines", _lines),
            ("details", _messages.DescribeArrivals().Where(line => line.At <= End)),
            ("met", StageJson.EmptyList),
            ("stopped", StageJson.EmptyList),
            ("missed", StageJson.EmptyList),
            ("values", values.Select(value => new StageJson(value))),
            ("changes", changes.Select(change => (change.At, change.Track, values.IndexOf(change.Json)))),
            ("views", new[] { _machines.ToView() }),
            ("frames", new[] { (TimeSpan.Zero, onlyFrame) }),
            ("labels", labels),
            ("flights", flightRows));
    }

    private TimeSpan FindEnd()
    {
        var now = Run.Now.SinceStart;
        if (Ending.IsFinal) return now;
        var isFinished = Ending.Kind == EndingKind.Finished;
        TimeSpan[] lastNotableTimes =
        [
            _narration.LastLineTime,
            _messages.FindLastNotableTime(),
            isFinished && Script.Moves.Count == 0 ? _machines.LastChange : _machines.LastNotableChange,
        ];
        return lastNotableTimes.Max();
    }

    private void OnEvent(Node? activeNode)
    {
        var hasFault = false;
        foreach (var record in Run.Trace.Since(_recordsRead))
        {
            hasFault |= record.Kind == TraceKind.Fault;
            if (record.Kind is TraceKind.Delivered or TraceKind.Dropped) _messages.LandMessage(record);
        }

        _recordsRead = Run.Trace.Total;
        _messages.UpdateFlights();
        if (hasFault) _messages.ForgetRepeats();
        _machines.ReadState(activeNode, hasFault);

        // The reader's moves are events that belong to no node.
        if (activeNode is null) _narration.RecordLinkMoves();
    }

    private void OnCall(Operation call)
    {
        _machines.ShowCall(call);
        if (call.Outcome != Outcome.Ok) return;
        _messages.ForgetRepeats(call.Client);
        _narration.AddAnswer(call);
    }
}
