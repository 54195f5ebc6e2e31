using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Workbook.Cells;
using Workbook.Draw;
using Workbook.Kernel.Notebooks;
using Workbook.Notebooks;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>
/// A lecture to study: predictions with choices and without, an exercise, and parts long enough to
/// scroll through.
/// </summary>
internal static partial class StudySample
{
    /// <param name="withFigure">
    /// Whether the first result has a figure. A browser needs a second to load plotly.js for it.
    /// The figure is so far down that the page does not draw it at once.
    /// </param>
    public static (Cell, CellRun?)[] Page(bool withFigure = true) =>
    [
        (Text("# Studying"), null),
        (Text($"## Choices\n\n{Paragraphs(withFigure ? 30 : 6)}"), null),
        (Prediction("guess", """
            **Predict:** how often is it counted?

            [Once.|✗ One task gives one result, but this one ran on two workers.]
            [Twice.|✓ Both workers tell what they found, and nobody compares.]
            [Never: <code>b</code> is <em>lost</em>.|✗ A worker died, but `b` had *another*.]
            """), null),
        (Code("result", "count.Run()"), Ran(
            "result", new StreamOutput(false, "counted twice\n"),
            withFigure
                ? Shown(
                    ("application/vnd.plotly.v1+json", Samples.FigureJson), ("text/plain", "Tasks finished over time."))
                : Shown(("text/html", "<p>Tasks finished over time.</p>")))),
        (Text("Twice, because both finish.\n\n### In between\n\nThis stands below a lower heading."), null),
        (Code("later", "count.Again()"), Ran("later", new StreamOutput(false, "once more\n"))),
        (Text($"## Own words\n\n{Paragraphs(6)}"), null),
        (Prediction("open", "**Predict:** what is missing?"), null),
        (Code("missing", "rules.Missing()"), Ran("missing", new StreamOutput(false, "the rename is missing\n"))),
        (Text("The output is renamed when it is whole."), null),
        (Code("afterwards", "rules.All()"), Ran("afterwards", new StreamOutput(false, "all rules\n"))),
        (Text("## No single answer"), null),
        (Prediction("any", "**Predict:** who wins?\n\n[The first.|][The second.|]"), null),
        (Code("winner", "cluster.Leader"), Ran("winner", new StreamOutput(false, "s1\n"))),
        (Text("## Exercises"), null),
        (new Cell("write", CellKind.Markdown, "Write a job that counts lines.", ["exercise"]), null),
        (Code("written", "Exercise.CheckLines(0)", "exercise"),
            Ran("written", Shown(("text/html", HtmlOf(ExerciseResult.NotYet("0 lines are too few.")))))),
        (Text("Emit one for each line.", "solution"), null),
        (Text($"## The end\n\n{Paragraphs(12)}"), null),
    ];

    /// <summary>A prediction whose choices are sketched as <c>[Twice.|✓ Both ran.]</c>.</summary>
    public static Cell Prediction(string id, string sketch)
    {
        var source = Sketched().Replace(sketch, "<details><summary>$1</summary>\n\n$2\n\n</details>\n\n")
            .Replace("✓", Kernel.Notebooks.Prediction.Right, StringComparison.Ordinal)
            .Replace("✗", Kernel.Notebooks.Prediction.Wrong, StringComparison.Ordinal);
        return new(id, CellKind.Markdown, source.TrimEnd(), ["prediction"]);
    }

    /// <summary>
    /// Shows a result in the exercise's cell, as a run does. The small site can't run cells.
    /// </summary>
    /// <param name="page">The open lecture.</param>
    /// <param name="result">The result of a check; a right answer by default.</param>
    public static Task AnswerAsync(IPage page, IDisplay? result = null) => page.EvaluateAsync(
        """
        html => {
          const output = Object.assign(document.createElement('div'), { className: 'output', innerHTML: html });
          document.querySelector('#cell-written').append(output);
          dispatchEvent(new CustomEvent('workbook:output', { detail: [output] }));
        }
        """,
        HtmlOf(result ?? ExerciseResult.Right("Every line is counted.")));

    public static Task<bool> IsDoneAsync(IPage page) => page.IsVisibleAsync("[data-exercise=write]");

    private static string HtmlOf(IDisplay result) => result.ToMimeBundle().Html;

    [GeneratedRegex(@"\[(.*?)\|(.*?)\]\s*")]
    private static partial Regex Sketched();

    private static string Paragraphs(int count) => string.Join("\n\n", Enumerable.Range(1, count).Select(number =>
        $"Paragraph {number} tells of machines that fail, of messages that are lost, and of what one can build in spite of both: "
        + "the same answer, whatever happens on the way, and a picture that shows how it came about."));
}
