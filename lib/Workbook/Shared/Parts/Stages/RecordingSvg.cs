using System.Globalization;
using System.Xml.Linq;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Parts;

/// <summary>
/// A stage's run as one SVG that plays in a loop, for the repository's README. GitHub runs no
/// scripts, so CSS moves everything. A reader who wants no motion sees the last frame.
/// </summary>
/// <remarks>Machines stand in a circle. Their rows, zones and cut cables are not drawn.</remarks>
internal sealed class RecordingSvg
{
    private const double Width = 440, Height = 408, Circle = 122, Disc = 23;

    // The viewer's seconds for a labelled message, a routine one, and one letter of a sentence.
    private const double FlightTime = 1.1, RoutineTime = 0.4, LetterTime = 0.036;

    private readonly StageRecording _recording;
    private readonly List<Node> _machines;
    private readonly List<(Node Machine, TimeSpan At, MachineLook? Look)> _looks = [];
    private readonly List<string> _keyframes = [];

    /// <summary>The viewer's seconds at each moment at which something begins or ends.</summary>
    private readonly SortedDictionary<TimeSpan, double> _clock = [];

    private RecordingSvg(SystemStage stage, string script)
    {
        _recording = new(new StageRun(stage.GetType(), StageScript.Read(script)));
        _machines = [.. _recording.Machines.OrderBy(machine => machine.Id.Name, StringComparer.Ordinal)];
        Run.Stage.Run.AfterEach += Look;
        Look();
        Run.PlayTo(Run.End);
        SetClock();
    }

    private StageRun Run => _recording.Run;

    private IEnumerable<StageFlight> Flights => _recording.Flights.Where(flight => flight.Ended is not null);

    private IEnumerable<(TimeSpan From, TimeSpan To, string Text)> Sentences => Run.Lines.Zip(
        Run.Lines.Skip(1).Select(line => line.At).Append(Run.Now), (line, next) => (line.At, next, line.Text));

    /// <exception cref="FormatException">The script does not fit the stage.</exception>
    public static string Of(SystemStage stage) => new RecordingSvg(stage, stage.Script ?? stage.Opening).Draw();

    private void Look()
    {
        foreach (var machine in _machines)
        {
            var look = machine.Process is { } process ? Run.Stage.Look(process) : null;
            _looks.Add((machine, Run.Now, look));
        }
    }

    /// <summary>The run slows down while a message travels, and while a sentence is read.</summary>
    private void SetClock()
    {
        var ends = Flights.SelectMany(flight => new[] { Times(flight).From, Times(flight).To });
        var moments = ends.Concat(_looks.Select(look => look.At)).Append(Run.Now).Distinct().Order().ToList();
        var steps = moments.Zip(moments.Skip(1), (from, to) => (From: from, To: to, Seconds: Seconds(from, to)))
            .ToList();
        var shown = _clock[TimeSpan.Zero] = 0;
        foreach (var (from, to, text) in Sentences)
        {
            var during = steps.FindAll(step => step.From >= from && step.To <= to);
            var stretch = Math.Max(1, text.Length * LetterTime / during.Sum(step => step.Seconds));
            foreach (var step in during) _clock[step.To] = shown += step.Seconds * stretch;
        }
    }

    private double Seconds(TimeSpan from, TimeSpan to) => Flights
        .Select(flight => (Times: Times(flight), Seconds: flight.Label == "" ? RoutineTime : FlightTime))
        .Where(flight => flight.Times.From <= from && to <= flight.Times.To)
        .Select(flight => flight.Seconds * ((to - from) / (flight.Times.To - flight.Times.From)))
        .Append((to - from) / Run.Stage.Pace)
        .Max();

    private (TimeSpan From, TimeSpan To) Times(StageFlight flight) =>
        (Run.OnClock(flight.Path.First().At), Run.OnClock(flight.Ended!.Value));

    private string Draw()
    {
        List<object?> content =
        [
            Svg.Rect("wb-film-paper", 0, 0, Width, Height),
            .. from machine in _machines
               from other in _machines.TakeWhile(other => other != machine)
               select Svg.Line("cable", Place(machine).X, Place(machine).Y, Place(other).X, Place(other).Y),
            .. Flights.Select(Message),
            .. _machines.Select(Machine),
            .. Sentences.Select(Caption),
        ];
        var style = Resource.Style("film.css", "wb-film")
            + Text($"\n.wb-film {{ --length: {_clock[Run.Now]:0.#}s; }}\n") + string.Join('\n', _keyframes);
        return Svg.Markup(Svg.Element("svg",
            new XAttribute("class", "wb-film"), new XAttribute("role", "img"),
            Svg.Attribute("width", Width), Svg.Attribute("height", Height),
            new XAttribute("viewBox", Text($"0 0 {Width} {Height}")),
            Svg.Title(string.Join(' ', Run.Lines.Select(line => line.Text))),
            Svg.Element("style", style), content));
    }

    private (double X, double Y) Place(Node machine)
    {
        var (sine, cosine) = double.SinCosPi(2.0 * _machines.IndexOf(machine) / _machines.Count);
        return (Math.Round(Width / 2 + 1.25 * Circle * sine), Math.Round(Circle + 54 - Circle * cosine));
    }

    private XElement Machine(Node machine)
    {
        var (x, y) = Place(machine);
        var states = Spans(machine, look => (Status: look?.Status ?? "crashed", look?.Emphasis, look?.Hue));
        return Svg.Group("machine", new XAttribute("transform", Text($"translate({x} {y})")),
            from state in states
            let look = state.Value
            select During(state.From, state.To, Svg.Group(
                look.Emphasis?.ToString().ToLowerInvariant() ?? "down", Svg.Hue(look.Hue),
                Round("disc", Disc), Svg.Text("name", 0, 5, machine.Id.Name, "middle"),
                Svg.Text("status", 0, y < Circle ? -Disc - 12 : Disc + 22, look.Status, "middle"))),
            from timer in Spans(machine, look => look?.Countdown)
            where timer.Value is not null
            let countdown = timer.Value!.Value
            select During(timer.From, timer.To, Round("timer", Disc + 5, Svg.Attribute("pathLength", 100)), time =>
                Text($"stroke-dashoffset:{100 * ((time - Run.OnClock(countdown.Since)) / countdown.Length):0.#}")));
    }

    /// <summary>The periods in which one part of a machine's look stays the same.</summary>
    private IEnumerable<(TimeSpan From, TimeSpan To, T Value)> Spans<T>(Node machine, Func<MachineLook?, T> part)
    {
        var changes = new List<(TimeSpan At, T Value)>();
        foreach (var (_, at, look) in _looks.Where(look => look.Machine == machine))
        {
            if (changes.Count == 0 || !Equals(changes[^1].Value, part(look))) changes.Add((at, part(look)));
        }

        return changes.Zip(
            changes.Skip(1).Select(change => change.At).Append(Run.Now),
            (change, next) => (change.At, next, change.Value));
    }

    private XElement? Message(StageFlight flight)
    {
        var ((from, to), start, end) = (Times(flight), Place(flight.Delivery.From), Place(flight.Delivery.To));
        var hue = Run.Stage.Run.View.ColourOf(flight.Delivery.Message).Hue;
        var message = Svg.Group("message", Svg.Hue(hue), Round("dot", flight.Label == "" ? 4 : 6),
            flight.Label == "" ? null : Svg.Text("label", 0, -11, flight.Label, "middle"));
        return During(from, to, message, time =>
        {
            var share = (time - from) / (to - from) * flight.Path.Last().Percent / 100;
            var (x, y) = (start.X + (end.X - start.X) * share, start.Y + (end.Y - start.Y) * share);
            return Text($"transform:translate({x:0}px,{y:0}px)");
        });
    }

    private XElement? Caption((TimeSpan From, TimeSpan To, string Text) sentence)
    {
        var y = Height - 52;
        var lines = Fitting.Lines("sentence", sentence.Text, (14, Width - 14), ref y, Svg.BoldCharacter);
        return During(sentence.From, sentence.To, Svg.Group("caption", lines));
    }

    /// <summary>Shows an element between two moments. Its style may follow the time.</summary>
    private XElement? During(TimeSpan from, TimeSpan to, XElement element, Func<TimeSpan, string>? style = null)
    {
        if (from == to) return null;
        var moves = style is null ? [] : _clock.Keys.Where(time => from <= time && time <= to)
            .Select(time => $"{Percent(_clock[time])}{{{style(time)}}}");
        // Between a hidden keyframe and a visible one, CSS shows the element.
        var hidden = $"0%,{Percent(_clock[from])},{Percent(_clock[to])},100%{{visibility:hidden}}";
        var visible = $"{Percent((_clock[from] + _clock[to]) / 2)}{{visibility:visible}}";
        var name = $"k{_keyframes.Count}";
        _keyframes.Add($"@keyframes {name}{{{hidden}{visible}{string.Concat(moves)}}}");
        var still = to == Run.Now ? style?.Invoke(to) : "visibility:hidden";
        return Svg.Group("part", new XAttribute("style", $"animation-name:{name};{still}"), element);
    }

    private string Percent(double seconds) => Text($"{100 * seconds / _clock[Run.Now]:0.##}%");

    private static XElement Round(string cssClass, double radius, XAttribute? more = null) =>
        Svg.Element("circle", new XAttribute("class", cssClass), Svg.Attribute("r", radius), more);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
