using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Draws the counterexample of a reader's script. No view explains such a run, so the colors and
/// the emphasis come from its trace and its history.
/// </summary>
internal static class ScriptPicture
{
    /// <summary>Each step is tall, so the picture has only this many of the last events.</summary>
    public const int MaxEvents = 50;

    public static SpaceTimeDiagram Of(ScenarioRun scenario, bool all, Func<Message, bool>? shows)
    {
        var run = scenario.Run;
        var answers = Answers(scenario);
        var fatal = answers.Where(answer => answer.Accent == Accent.Culprit).MaxBy(answer => answer.At) is { } wrong
            ? Highlight.Last(run, record => record.Node.Name == wrong.Node && record.Time.SinceStart <= wrong.At)
            // A judgment after the run's last event can't tell which event was to blame.
            : Highlight.Fatal(scenario) is { } last && last.Time == run.Failure?.Time ? last : null;
        List<Highlight> highlights = [.. Highlight.Explained(run), .. Highlight.Culprit(run, fatal)];
        var drawn = new TraceDrawing(run, highlights, all, shows) { IsLate = id => scenario.Log?.IsLate(id) == true }
            .Diagram(scenario.Headline);
        var arrows = Colored(drawn);
        List<Mark> marks = [.. scenario.Log?.MarkWrongReplies() ?? [], .. drawn.Marks, .. answers];
        marks.RemoveAll(mark => mark.Node is not null && !drawn.Nodes.Contains(mark.Node));
        if (fatal is { Node.Name: var node, Time.SinceStart: var time })
        {
            var clash = Clash(marks, node, time, scenario.Harm);
            marks = [.. marks.Where(mark => mark.At <= time)
                .Select(mark => clash.Contains(mark) ? mark with { Accent = Accent.Culprit } : mark)];
            // Without a remark, the node's last messages may be the only sign of the harm.
            arrows.RemoveAll(arrow => arrow.Sent > time || (arrow.Sent == time && clash.Count > 0));
            if (clash.Count == 0) marks.Add(new(node, time, "", MarkKind.Fatal));
        }

        var hasShortHarm = scenario.Broken is { Property.Definition: "", Message.Length: > 0 and <= 140 };
        var (title, subtitle) = hasShortHarm && !scenario.IsStuck && scenario.Severity != Severity.Error
            ? (scenario.Harm, $"{scenario.Headline}.")
            : (scenario.Headline, scenario.Severity == Severity.Error ? "" : scenario.Harm);
        return new(title, Lanes(drawn), arrows, drawn.StateSpans, marks)
        {
            Subtitle = subtitle,
            // A page rewrites the place of an error, so no line break of a drawing may split it.
            Note = scenario.Severity == Severity.Error ? scenario.Harm : "",
            Callouts = drawn.Callouts,
            HidesIdle = true,
            IsBroken = true,
            IsStepwise = true,
        };
    }

    /// <summary>
    /// The remark at the fatal event, if there is one. It clashes with the last remark of another
    /// node, if the harm names that node and both remarks begin alike: <c>leads term 1</c>.
    /// </summary>
    private static List<Mark> Clash(List<Mark> marks, string node, TimeSpan time, string harm)
    {
        var latest = marks.Where(mark => mark.Kind == MarkKind.Note && mark.At <= time)
            .OrderBy(mark => mark.At).GroupBy(mark => mark.Node, (_, remarks) => remarks.Last()).ToList();
        if (latest.Find(mark => mark.Node == node && mark.At == time) is not { } fatal) return [];
        var named = fatal.Accent == Accent.Culprit ? [] : harm.Split(' ', ',', '.', '\'');
        return latest.FindAll(mark =>
            mark == fatal || (named.Contains(mark.Node) && mark.Label.Split(' ')[0] == fatal.Label.Split(' ')[0]));
    }

    /// <summary>The calls that returned. Those that no order explains are red.</summary>
    private static List<Mark> Answers(ScenarioRun scenario)
    {
        if (scenario.History is not { } history || scenario.Broken?.Property != Property.Linearizability) return [];
        var core = history.IsLinearizable(null, SearchLimits.ForRuns).Core;
        // A recorder moves simultaneous events apart, so the trace has the true time.
        return [.. from call in history.Operations
                   where call.Outcome == Outcome.Ok
                   let cause = Highlight.Last(scenario.Run, record => record.Time.Ticks <= call.Returned)
                   select new Mark(call.Client, cause?.Time.SinceStart ?? default, Answer(call))
                   {
                       Accent = core.Contains(call) ? Accent.Culprit : Accent.Normal,
                   }];
    }

    private static string Answer(Operation call) => call switch
    {
        { Function: "read", Key: not null } => $"{call}: read {call.Result ?? "nothing"}",
        { Function: "write", Key: not null } => $"{call}: wrote {call.Argument}",
        { Result: null, Argument: not null } => $"{call} is done",
        _ => $"{call}",
    };

    /// <summary>The first person is left of the machines, and the others are right.</summary>
    private static IEnumerable<string> Lanes(SpaceTimeDiagram drawn)
    {
        var people = drawn.Nodes.Where(node => Shirt(node) is not null)
            .Where(node => drawn.Arrows.Any(arrow => arrow.From == node || arrow.To == node)).ToList();
        return people.Take(1).Concat(drawn.Nodes.Except(people)).Concat(people.Skip(1));
    }

    /// <summary>
    /// A person's messages have the color of their shirt. Any other message has the color of the
    /// one that caused it, so the eye can follow a request through the machines.
    /// </summary>
    private static List<Arrow> Colored(SpaceTimeDiagram drawn)
    {
        var free = Enumerable.Range(0, Palette.Count).Cast<int?>().Except(drawn.Nodes.Select(Shirt)).ToList();
        var (arrows, starters) = (new List<Arrow>(), new Dictionary<string, int?>());
        var arrivals = new Dictionary<(string, TimeSpan?), int?>();
        foreach (var arrow in WithoutFloods(drawn.Arrows))
        {
            var hue = arrow.Hue ?? Shirt(arrow.From) ?? Shirt(arrow.To)
                ?? arrivals.GetValueOrDefault((arrow.From, arrow.Sent))
                ?? starters.GetValueOrDefault(arrow.From)
                ?? (starters[arrow.From] = free[starters.Count % free.Count]);
            arrivals[(arrow.To, arrow.Ended)] = hue;
            arrows.Add(arrow with { Hue = hue });
        }

        return arrows;
    }

    /// <summary>No window of time can cut the thousand messages that one handler sends.</summary>
    private static IEnumerable<Arrow> WithoutFloods(IEnumerable<Arrow> arrows) => arrows
        .GroupBy(arrow => (arrow.From, arrow.Sent))
        .SelectMany(burst => burst.Where((arrow, place) => place < MaxEvents || arrow.Accent == Accent.Culprit));

    private static int? Shirt(string node) => Cast.Shirt(Cast.For(node));
}
