using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>A whole story in one small picture, for the cards in the atlas of failures.</summary>
internal static class StoryOverview
{
    /// <summary>In pixels. All cards in a row have pictures of the same height.</summary>
    private const double Height = 300;

    /// <summary>Joins the frames of a run. Any other story is shown by its last picture.</summary>
    public static string? Html(Story story)
    {
        if (story.Frames is not [.., var last]) return null;
        if (!story.Frames.All(frame => frame.Picture is SpaceTimeDiagram { IsFrame: true }))
            return last.Picture.ToMimeBundle().Html;

        // The joined picture has no real times, so the story's sentences describe it instead.
        var svg = XElement.Parse(JoinFrames(story).ToSvg());
        svg.SetElementValue(Svg.Namespace + "desc", Svg.ToPrintable(story.ToString()));
        svg.Elements().Descendants(Svg.Namespace + "title").Remove();
        return MimeBundle.Later(Svg.ToMarkup(svg));
    }

    /// <summary>
    /// Drops the pale events and spaces the others evenly, because only their order matters here.
    /// </summary>
    public static SpaceTimeDiagram JoinFrames(Story story)
    {
        var frames = story.Frames.Select(frame => SpaceTimeWindow.Of((SpaceTimeDiagram)frame.Picture)).ToList();
        var arrows = frames.SelectMany(frame => frame.Arrows)
            .Where(arrow => arrow.Accent != Accent.Pale)
            .GroupBy(arrow => arrow with { Accent = default }, (_, copies) => copies.Last())
            .ToList();
        var marks = frames.SelectMany(frame => frame.Marks).Where(mark => mark.Accent != Accent.Pale).ToList();
        var stretches = frames.SelectMany(frame => frame.StateSpans)
            .DistinctBy(stretch => (stretch.Kind, stretch.From, string.Join(' ', stretch.Nodes)))
            .ToList();
        var start = frames.Min(frame => frame.From);
        var end = frames.Max(frame => frame.To);
        var times = stretches.Where(stretch => stretch.Kind != StateSpanKind.State)
            .SelectMany(fault => new[] { fault.From, fault.To })
            .Concat(arrows.SelectMany(arrow => new[] { arrow.Sent, arrow.Ended }))
            .Concat(marks.Select(mark => (TimeSpan?)mark.At))
            .Where(time => time >= start && time <= end)
            .ToHashSet();
        var joined = new SpaceTimeDiagram(
            story.Headline,
            frames.SelectMany(frame => frame.Nodes).Distinct(),
            arrows.Select(arrow => arrow with { Sent = Step(arrow.Sent), Ended = EndStep(arrow.Ended) }),
            stretches.Select(stretch => stretch with { From = Step(stretch.From), To = EndStep(stretch.To) })
                .Where(stretch => stretch.From != stretch.To),
            marks.Select(mark => mark with { At = Step(mark.At) }));
        var bottom = TimeSpan.FromSeconds(Math.Max(1, times.Count) - 0.5);
        return joined.Between(TimeSpan.Zero, bottom) with { IsFrame = true, Height = Height };

        TimeSpan Step(TimeSpan time) => TimeSpan.FromSeconds(time < start ? -1 : times.Count(other => other < time));

        TimeSpan? EndStep(TimeSpan? time) => time is { } known ? Step(known) : null;
    }
}
