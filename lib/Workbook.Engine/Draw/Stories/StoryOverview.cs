using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>A whole story in one small picture, for the cards in the atlas of failures.</summary>
internal static class StoryOverview
{
    /// <summary>In pixels. All cards in a row have pictures of the same height.</summary>
    private const double Height = 300;

    /// <summary>Joins the frames of a run. Any other story is shown by its last picture.</summary>
    public static string? RenderHtml(Story story)
    {
        if (story.Frames.Count == 0) return null;

        var isRun = story.Frames.All(frame => frame.Picture is SpaceTimeDiagram { IsFrame: true });
        if (!isRun) return story.Frames[^1].Picture.ToMimeBundle().Html;

        // The joined picture has no real times, so the story's sentences describe it instead.
        var svg = XElement.Parse(JoinFrames(story).ToSvg());
        svg.SetElementValue(Svg.Namespace + "desc", Svg.ToPrintable(story.ToString()));
        var tooltips = svg.Elements().Descendants(Svg.Namespace + "title");
        tooltips.Remove();
        return MimeBundle.MarkForLazyLoading(Svg.ToMarkup(svg));
    }

    /// <summary>
    /// Drops the pale events and spaces the others evenly, because only their order matters here.
    /// </summary>
    public static SpaceTimeDiagram JoinFrames(Story story)
    {
        var frames = story.Frames.Select(frame => SpaceTimeWindow.Of((SpaceTimeDiagram)frame.Picture)).ToList();
        var start = frames.Min(frame => frame.From);
        var end = frames.Max(frame => frame.To);
        var nodes = frames.SelectMany(frame => frame.Nodes).Distinct();
        var marks = frames.SelectMany(frame => frame.Marks).Where(mark => mark.Accent != Accent.Pale).ToList();

        // Several frames may show the same span or arrow. An arrow keeps its last accent.
        var spans = frames.SelectMany(frame => frame.StateSpans)
            .DistinctBy(span => (span.Kind, span.From, string.Join(' ', span.Nodes)))
            .ToList();
        var arrows = frames.SelectMany(frame => frame.Arrows)
            .Where(arrow => arrow.Accent != Accent.Pale)
            .GroupBy(arrow => arrow with { Accent = Accent.Normal })
            .Select(copies => copies.Last())
            .ToList();

        var eventTimes = new HashSet<TimeSpan?>();
        foreach (var fault in spans.Where(span => span.IsFault)) eventTimes.UnionWith([fault.From, fault.To]);
        foreach (var arrow in arrows) eventTimes.UnionWith([arrow.Sent, arrow.Ended]);
        foreach (var mark in marks) eventTimes.Add(mark.At);
        eventTimes.RemoveWhere(time => time is null || time < start || time > end);

        var spacedMarks = marks.Select(mark => mark with { At = ToRank(mark.At) });
        var spacedArrows = arrows
            .Select(arrow => arrow with { Sent = ToRank(arrow.Sent), Ended = ToRankOrNull(arrow.Ended) });
        var spacedSpans = spans
            .Select(span => span with { From = ToRank(span.From), To = ToRankOrNull(span.To) })
            .Where(span => span.From != span.To);

        var diagram = new SpaceTimeDiagram(story.Headline, nodes, spacedArrows, spacedSpans, spacedMarks);
        var lastRank = Math.Max(0, eventTimes.Count - 1);
        var windowEnd = TimeSpan.FromSeconds(lastRank + 0.5);
        return diagram.Between(TimeSpan.Zero, windowEnd) with { IsFrame = true, Height = Height };

        // The n-th event moves to second n. Anything before the story moves to second -1.
        TimeSpan ToRank(TimeSpan time)
        {
            var rank = time < start ? -1 : eventTimes.Count(other => other < time);
            return TimeSpan.FromSeconds(rank);
        }

        TimeSpan? ToRankOrNull(TimeSpan? time) => time is null ? null : ToRank(time.Value);
    }
}
