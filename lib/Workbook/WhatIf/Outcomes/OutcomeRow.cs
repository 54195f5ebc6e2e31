using Workbook.Draw;
using static System.Net.WebUtility;

namespace Workbook.Litmus;

/// <summary>The verdict on an outcome.</summary>
internal enum OutcomeMark
{
    /// <summary>A run shows it.</summary>
    Happens,

    /// <summary>A run shows it, although the consistency model forbids it.</summary>
    Violation,

    /// <summary>The consistency model forbids it.</summary>
    Forbidden,

    /// <summary>No run has shown it, and nothing rules it out.</summary>
    Undecided,
}

/// <summary>One conceivable outcome of some client programs, and its verdict.</summary>
/// <param name="Outcome">Each client's name and results: <c>c1 y=0, c2 x=1 y=0</c>.</param>
/// <param name="Mark">The verdict.</param>
/// <param name="Headline">The verdict in a few words: <c>Forbidden.</c></param>
/// <param name="Reason">The sentences after the headline; may be empty.</param>
internal sealed record OutcomeRow(string Outcome, OutcomeMark Mark, string Headline, string Reason)
{
    /// <summary>
    /// The number of the simplest run that shows this outcome; empty if no run does. The page's
    /// script sends this number to the library to have that run drawn.
    /// </summary>
    public string RunNumber { get; init; } = "";

    /// <summary>That run; null if it is drawn only when the reader opens it.</summary>
    public IDisplay? Picture { get; init; }

    public string MarkName => Mark.ToString().ToLowerInvariant();

    public string OutcomeHtml
    {
        get
        {
            var clients = string.Join(' ', Outcome.Split(", ").Select(WriteClient));
            return $"<span class=\"oc-outcome\">{clients}</span>";
        }
    }

    public string VerdictHtml => $"<b>{HtmlEncode(Headline)}</b> {HtmlEncode(Reason)}";

    /// <summary>The site keeps a picture in a file, until a reader opens it.</summary>
    public string RunHtml => Picture is null
        ? "<div class=\"oc-run\" data-undrawn></div>"
        : $"<div class=\"oc-run\">{MimeBundle.MarkForLazyLoading(Picture.ToMimeBundle().Html)}</div>";

    public string ToHtml()
    {
        var answer = RunNumber == ""
            ? $"<div class=\"oc-answer\"><p>{VerdictHtml}</p></div>"
            : $"<details class=\"oc-answer\"><summary>{VerdictHtml} "
                + $"<span class=\"oc-open\">See the run</span></summary>{RunHtml}</details>";
        return $"<li data-outcome=\"{HtmlEncode(Outcome)}\" data-verdict=\"{MarkName}\" "
            + $"data-run=\"{HtmlEncode(RunNumber)}\">"
            + $"<label><input type=\"checkbox\" disabled>{OutcomeHtml}</label><span class=\"oc-mark\"></span>"
            + $"{answer}</li>";
    }

    private static string WriteClient(string nameAndResults)
    {
        var name = nameAndResults.Split(' ')[0];
        var results = nameAndResults[name.Length..];
        return $"<span><b>{HtmlEncode(name)}</b>{HtmlEncode(results)}</span>";
    }
}
