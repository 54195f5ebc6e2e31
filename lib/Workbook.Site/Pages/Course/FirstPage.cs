using System.Net;
using Workbook.Cells;

namespace Workbook.Site.Pages;

/// <summary>A lecture's protocol, as the first page shows it.</summary>
/// <param name="Place">Its cell in the lecture.</param>
/// <param name="Code">Its code in colors.</param>
/// <param name="Recording">The results of its check.</param>
/// <param name="File">The address of the file with those results.</param>
public sealed record FeaturedProtocol(PlaceInLecture Place, string Code, ProtocolRecording Recording, string File);

/// <summary>The site's first page, ready to be laid out. Each of its parts may be empty.</summary>
/// <param name="Map">The map of the course.</param>
public sealed record FirstPage(CourseMap Map)
{
    /// <summary>The stage at its top, as HTML; null when no cell has the tag for it.</summary>
    public string? OpeningStage { get; init; }

    /// <summary>The place where that stage's lecture goes on; null without a stage.</summary>
    public PlaceInLecture? AfterOpeningStage { get; init; }

    /// <summary>The protocol below the examples; null until one with the tag has run.</summary>
    public FeaturedProtocol? Protocol { get; init; }

    /// <summary>The texts above the protocol.</summary>
    public IReadOnlyList<CoursePart> Notes { get; init; } = [];

    /// <summary>The small pictures, by their file names without extension.</summary>
    public IReadOnlyDictionary<string, Thumbnail> Pictures { get; init; } = new Dictionary<string, Thumbnail>();

    /// <summary>Whether the map is a plain list, because no page has a picture.</summary>
    public bool IsPlainList { get; init; }

    /// <summary>One sentence for each text that cannot be read.</summary>
    public IReadOnlyList<string> Complaints { get; init; } = [];

    /// <summary>The styles and scripts that the stages need, each once.</summary>
    public IReadOnlyList<string> HeadElements { get; init; } = [];

    /// <summary>The texts of those scripts, by their files relative to the site's folder.</summary>
    public IReadOnlyDictionary<string, string> Scripts { get; init; } = new Dictionary<string, string>();

    /// <summary>Puts the page together.</summary>
    /// <param name="map">The map of the course.</param>
    /// <param name="text">The page's own words.</param>
    /// <param name="facts">The values that cells showed, each with its lecture.</param>
    /// <param name="notebooks">The notebooks' folder, where their <c>#r</c> lines start.</param>
    internal static FirstPage Of(
        CourseMap map, CourseText text, IReadOnlyList<(LectureCard Lecture, CourseFact Fact)> facts, string notebooks)
    {
        var sharedParts = new SharedParts();
        var opening = facts.FirstOrDefault(entry => entry.Fact.Kind == CourseFact.Opening);
        var openingHtml = opening.Fact?.Json;
        var stage = openingHtml is null ? null : sharedParts.ExtractFrom(openingHtml);
        var protocol = facts.Where(entry => entry.Fact.Kind == CourseFact.Protocol)
            .Select(entry => ReadProtocol(entry.Lecture, entry.Fact, sharedParts, notebooks))
            .FirstOrDefault();

        return new FirstPage(map)
        {
            OpeningStage = stage,
            AfterOpeningStage = stage is null ? null : new PlaceInLecture(opening.Lecture, LecturePage.ReadOnId),
            Protocol = protocol,
            Notes = [.. text.Parts.Where(part => !PublishingPolicy.OurLists.Contains(part.Name))],
            Complaints = text.Failure is { } failure ? [failure] : [],
            HeadElements = sharedParts.HeadElements,
            Scripts = sharedParts.Scripts,
        };
    }

    /// <summary>A lecture's name and the line below it.</summary>
    /// <remarks>Two lectures with the same topic keep their whole titles.</remarks>
    internal (string Name, string Line) GetTileText(LectureCard card)
    {
        var caption = Pictures.GetValueOrDefault(card.Name)?.Caption;
        var isAmbiguous = Map.Stops.Any(stop => stop.Card != card && stop.Card.Topic == card.Topic);
        if (isAmbiguous) return (card.Title, caption ?? "");
        return (card.Topic, caption ?? Capitalize(card.Subtitle ?? ""));

        static string Capitalize(string line) => line.Length == 0 ? "" : char.ToUpperInvariant(line[0]) + line[1..];
    }

    private static FeaturedProtocol ReadProtocol(
        LectureCard lecture, CourseFact fact, SharedParts sharedParts, string notebooks)
    {
        var recording = fact.Recording!;
        var cellHtml = new CodeHighlighter(notebooks).ToHtml(recording.Sources);
        var code = recording.MarkKeyLine(cellHtml[ProtocolRecording.ProtocolIndex]);

        var outputs = new OutputReader(new PageIds("protocol"), WebUtility.HtmlEncode, sharedParts.ExtractFrom);
        var file = recording.AddScript(sharedParts, outputs);
        return new FeaturedProtocol(new PlaceInLecture(lecture, fact.Cell), code, recording, file);
    }
}
