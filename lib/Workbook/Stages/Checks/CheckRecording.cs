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
    private long _read;

    /// <param name="playback">A run that has not been played.</param>
    /// <param name="script">Its seed and moves.</param>
    /// <param name="isChosen">Whether the check chose this very run for its stage.</param>
    /// <param name="found">The counterexample, if this run is known to repeat it.</param>
    public CheckRecording(Playback playback, StageScript script, bool isChosen, ScenarioRun? found)
    {
        Playback = playback;
        Script = script;
        _machines = new(Run);
        _messages = new(Run);
        _narration = new(playback, script);
        playback.Changed += FollowEvent;
        playback.Called += FollowCall;
        Result = playback.Play();
        _machines.Finish();
        // A check chooses a failing run only as its counterexample.
        if (isChosen && Result.Violation is not null) found ??= Result;
        Ending = CheckEnding.Of(playback, Result, found, hasMoves: script.Moves.Count > 0);
        if (Ending.IsFinal) _messages.LabelLast();
        _lines = _narration.ListLines(found is not null, _messages.FloodBegins);
        End = FindEnd();
        _lines.RemoveAll(line => line.At > End);
    }

    public Playback Playback { get; }

    public StageScript Script { get; }

    public ScenarioRun Result { get; }

    public CheckEnding Ending { get; }

    public TimeSpan End { get; }

    public List<Node> Machines => _machines.Nodes;

    public List<StageFlight> Flights => _messages.Flights.FindAll(flight => flight.Sent.SinceStart <= End
        && Machines.Contains(flight.Delivery.From) && Machines.Contains(flight.Delivery.To));

    private Simulation Run => Playback.Run;

    /// <summary>The run in words, for a page without scripts.</summary>
    public List<string> ListSentences() =>
        [.. _lines.Skip(1).Select(line => $"{Words.Time(line.At)}: {line.Text}"), $"{Ending.Headline} {Ending.Text}"];

    public StageJson ToSegment()
    {
        var flights = Flights;
        var labels = flights.Select(flight => flight.Label).Distinct().ToList();
        var types = flights.Select(flight => flight.Delivery.Message.GetType()).Distinct().ToList();
        var changes = _machines.ListChanges().Where(change => change.At <= End).ToList();
        var values = changes.Select(change => change.Json).Distinct().ToList();
        return StageJson.Object(
            ("machines", Machines.Select(machine => machine.Id.Name)),
            ("shapes", _machines.Shapes),
            ("links", ""),
            ("buttons", StageJson.EmptyList),
            ("pictureMoves", StageJson.EmptyList),
            ("from", TimeSpan.Zero),
            ("end", End),
            ("isOver", true),
            ("broken", Ending.IsAccusation && Ending.IsFinal ? (Ending.Text, Result.Property ?? "") : null),
            ("ending", (Ending.Kind, Ending.Headline, Ending.Text, Ending.IsFinal)),
            ("lastMove", Script.Moves is [.., var last] ? last.Fault.At : TimeSpan.Zero),
            ("death", null),
            ("lines", _lines),
            ("details", _messages.DescribeArrivals().Where(line => line.At <= End)),
            ("met", StageJson.EmptyList),
            ("stopped", StageJson.EmptyList),
            ("missed", StageJson.EmptyList),
            ("values", values.Select(value => new StageJson(value))),
            ("changes", changes.Select(change => (change.At, change.Track, values.IndexOf(change.Json)))),
            ("views", new[] { _machines.ToView() }),
            ("frames", new[] { (TimeSpan.Zero, (-1, 0, -1)) }),
            ("labels", labels),
            ("flights", flights.Select(flight => flight.ToRow(
                Machines,
                labels.IndexOf(flight.Label),
                types.IndexOf(flight.Delivery.Message.GetType()),
                time => time.SinceStart))));
    }

    private TimeSpan FindEnd()
    {
        var now = Run.Now.SinceStart;
        if (Ending.IsFinal) return now;
        var isFinished = Ending.Kind == EndingKind.Finished;
        TimeSpan[] news =
        [
            _narration.LastNews,
            _messages.FindLastNews(),
            isFinished && Script.Moves.Count == 0 ? _machines.LastChange : _machines.LastNews,
        ];
        return news.Max();
    }

    private void FollowEvent(Node? touched)
    {
        var hasFault = false;
        foreach (var record in Run.Trace.Since(_read))
        {
            hasFault |= record.Kind == TraceKind.Fault;
            if (record.Kind is TraceKind.Delivered or TraceKind.Dropped) _messages.LandMessage(record);
        }

        _read = Run.Trace.Total;
        _messages.FollowFlights();
        if (hasFault) _messages.ForgetRepeats();
        _machines.ReadState(touched, hasFault);
        if (touched is null) _narration.FollowMoves();
    }

    private void FollowCall(Operation call)
    {
        _machines.ShowCall(call);
        if (call.Outcome != Outcome.Ok) return;
        _messages.ForgetRepeats(call.Client);
        _narration.AddAnswer(call);
    }
}
