using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Downloads;
using Workbook.Draw;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>Runs a notebook for its page, and says what its author should know about that run.</summary>
internal sealed partial class CellRunner(Course course, RunOptions limits, RunNotebook runNotebook)
{
    /// <summary>Runs the cells. No result shows the paths of the author's folders.</summary>
    public async Task<NotebookRun> RunAsync(
        Notebook notebook, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        var withCopies = KeyLineRuns.AddCopies(notebook);
        var run = await runNotebook(withCopies, limits with { WithPlainText = true }, progress, cancellationToken);
        var mergedRun = KeyLineRuns.MergeCopies(withCopies, new PrivatePaths(course.Root).Hide(run));
        return new Recordings(course.WorkbookRoot).FillIn(notebook, mergedRun);
    }

    /// <summary>A notebook's card, as far as its text determines it.</summary>
    /// <exception cref="NotebookException">The notebook can't be read.</exception>
    public static LectureCard CreateCard(NotebookText text)
    {
        try
        {
            var notebook = text.Read();
            return LectureReader.CreateCard(notebook, new NotebookRun([], TimeSpan.Zero)) with
            {
                Name = text.Name,
                IsMarkdown = text.IsMarkdown,
                MarkupWarning = ForeignMarkup.DescribeProblems(notebook, text.Label),
            };
        }
        catch (ArgumentException error)
        {
            // Markdig refuses a text that is nested too deeply.
            throw new NotebookException($"{text.Label} can't be read: {error.Message}", error);
        }
    }

    /// <summary>
    /// One sentence per failed cell. Only code cells are counted, as in stack traces and
    /// <c>workbook run</c>.
    /// </summary>
    public static List<string> DescribeFailures(NotebookText text, NotebookRun run) =>
        [.. run.Cells.Index().Where(cell => cell.Item.Outcome == CellOutcome.Failed)
            .Select(cell => $"{text.Label}, cell {cell.Index + 1}: {DescribeReason(cell.Item)}"
                + DescribeWithheldCode(text, cell.Item))];

    /// <summary>One sentence per missing dataset, and one each for a missing package or language.</summary>
    public static List<string> DescribeWarnings(NotebookText text, NotebookRun run) =>
        [.. FindMissingData(text, run), .. FindSkippedCells(text, run).Take(1), .. FindOtherLanguages(text)];

    /// <summary>One sentence for each dataset that a small sample has replaced.</summary>
    public static IEnumerable<string> FindMissingData(NotebookText text, NotebookRun run) =>
        from cell in run.Cells.Index()
        from output in cell.Item.Outputs.OfType<StreamOutput>()
        from line in output.Text.Split('\n')
        where line.Contains(NpmFile.SampleNotice, StringComparison.Ordinal)
        select $"{text.Label}, cell {cell.Index + 1}: {line.Trim()}";

    private static IEnumerable<string> FindSkippedCells(NotebookText text, NotebookRun run) =>
        from cell in run.Cells.Index()
        where cell.Item is { Outcome: CellOutcome.Skipped, RecordedOn: null }
        select $"{text.Label}, cell {cell.Index + 1}: {DescribeReason(cell.Item)}"
            + (text.HasAuthorCode ? "" : " Try again with --no-cache.");

    /// <summary>An author who only wants to show such code says so with a tag.</summary>
    private static IEnumerable<string> FindOtherLanguages(NotebookText text)
    {
        var count = text.Read().Cells.Count(cell => cell is { IsFilledCode: true, Language: not null }
            && cell.WhyNotRun is not null
            && !cell.HasTag(CellTag.SkipExecution));
        if (count == 0) yield break;

        yield return $"{text.Label}: {Words.Count(count, "cell")} did not run, because only C# runs here; "
            + $"to show code without its results, give its cell {CellTag.Describe(text.File, CellTag.SkipExecution)}.";
    }

    private static string DescribeWithheldCode(NotebookText text, CellRun failedCell)
    {
        var missingNames = failedCell.Outputs.OfType<ErrorOutput>()
            .Select(error => MissingNameRegex().Match(error.Message).Groups["name"].Value);
        var withheldNames = text.ListWithheldCode(failedCell.CellId).SelectMany(CellPlan.ListNamesAndMembers);
        return withheldNames.Intersect(missingNames).Any(name => name.Length > 0)
            ? " It may need the code of a solution or a speaker's note above it, which is left out."
            : "";
    }

    private static string DescribeReason(CellRun cell)
    {
        if (cell.Reason is { Length: > 0 } reason) return reason;
        var error = cell.Outputs.OfType<ErrorOutput>().FirstOrDefault();
        return error is null ? "It failed." : $"{error.Name}: {error.Message.Split('\n')[0]}";
    }

    /// <summary>The compiler's words for an unknown variable, type or member.</summary>
    [GeneratedRegex(@"(name|definition for) '(?<name>\w+)")]
    private static partial Regex MissingNameRegex();
}
