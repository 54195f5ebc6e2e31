using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Mutants;

/// <summary>A proposal's verdict, as <c>data/proposals/recorded</c> keeps it.</summary>
/// <param name="Diff">The lines of <see cref="Proposal.Diff"/>.</param>
/// <param name="Kind">The kind of verdict.</param>
/// <param name="Headline">The verdict in a few words.</param>
/// <param name="Reason">The sentences below those.</param>
/// <param name="Story">The lines of the counterexample as text; empty if there is none.</param>
/// <param name="Picture">
/// The counterexample as HTML, if readers are asked the proposal. Style sheets are only named, so
/// they are neither repeated nor stale.
/// </param>
internal sealed partial record RecordedVerdict(
    string[] Diff, Judgment Kind, string Headline, string Reason, string[] Story, string Picture)
{
    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    public static RecordedVerdict Of(Proposal proposal, MutantVerdict verdict)
    {
        var story = verdict.Counterexample?.Story().ToMimeBundle();
        var html = proposal.IsAsked ? story?.Html : null;
        var picture = StyleElementPattern().Replace(MimeBundle.RemoveRepeatedStyles(html ?? ""), ToStyleReference);
        var storyLines = story?.Plain.Split('\n') ?? [];
        return new(proposal.Diff, verdict.Kind, HeadlineOf(verdict), verdict.Reason, storyLines, picture);
    }

    /// <summary>A failure names its scenario, so that the reader can play it in a cell.</summary>
    public static string HeadlineOf(MutantVerdict verdict) =>
        verdict.Scenario is { } scenario ? $"{verdict.Headline}, in {scenario}" : verdict.Headline;

    public static IReadOnlyList<RecordedVerdict> Read(string json) =>
        JsonSerializer.Deserialize<RecordedVerdict[]>(json, JsonOptions)!;

    public static string Write(IEnumerable<RecordedVerdict> verdicts) =>
        $"{JsonSerializer.Serialize(verdicts, JsonOptions)}\n";

    public bool IsFor(Proposal proposal) => Diff.SequenceEqual(proposal.Diff);

    /// <summary>The counterexample with its style sheets.</summary>
    public string ToPictureHtml() => StyleReferencePattern().Replace(Picture, ToStyleElement);

    private static string ToStyleReference(Match element)
    {
        var css = element.Groups[1].Value;
        if (EmbeddedAssets.Engine.SourceOf(css) is not { } source) return element.Value;

        var (file, cssClass) = source;
        return $"<!--style {file} {cssClass}-->";
    }

    private static string ToStyleElement(Match reference)
    {
        var file = reference.Groups[1].Value;
        var cssClass = reference.Groups[2].Value;
        return $"<style>{EmbeddedAssets.Engine.GetStyle(file, cssClass)}</style>";
    }

    [GeneratedRegex("<style>(.*?)</style>", RegexOptions.Singleline)]
    private static partial Regex StyleElementPattern();

    [GeneratedRegex(@"<!--style (\S+) (\S+)-->")]
    private static partial Regex StyleReferencePattern();
}
