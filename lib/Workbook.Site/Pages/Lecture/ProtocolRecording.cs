using System.Net;
using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>The results of a protocol's check, with the key line and without it.</summary>
/// <param name="Sources">The code of the page's cells, which ends with the protocol and the check.
/// A cell that the check does not need is empty.</param>
/// <param name="Check">The check's run.</param>
public sealed record ProtocolRecording(IReadOnlyList<string> Sources, CellRun Check)
{
    /// <summary>A section's recording; null unless both of its cells have run.</summary>
    internal static ProtocolRecording? Of(ProtocolSection section, Notebook notebook, NotebookRun run)
    {
        var results = run.Cells.Where(cell => cell.CellId == section.Protocol.Id || cell.CellId == section.Check.Id);
        if (results.Where(cell => cell.Outcome == CellOutcome.Succeeded).ToList() is not [_, var check]) return null;
        var sources = notebook.Cells.Take(notebook.Cells.ToList().IndexOf(section.Check) + 1)
            .Where(cell => cell.Kind == CellKind.Code && !string.IsNullOrWhiteSpace(cell.Source))
            .Select(cell => cell.WhyNotRun is null ? cell.Submission.TrimEnd() : "")
            .ToList();
        var last = sources.Count - 1;
        var needed = new CellPlan(sources).For(last).Before.Concat([last - 1, last]).ToHashSet();
        return new([.. sources.Select((source, number) => needed.Contains(number) ? source : "")], check);
    }

    /// <summary>Marks the key line in the protocol's colored code.</summary>
    internal string MarkKeyLine(string html)
    {
        var lines = html.Split('\n');
        if (ProtocolSection.FindKeyLine(Sources[^2]) is >= 0 and var key) lines[key] = $"<mark>{lines[key]}</mark>";
        return string.Join('\n', lines);
    }

    /// <summary>Both verdicts, for a page that has not loaded the recording.</summary>
    internal MarkupOutput DescribeVerdicts()
    {
        var html = DescribeVerdict("As written", Check.Outputs);
        if (Check.WithoutKeyLine is { } broken) html += DescribeVerdict("Without the key line", broken);
        return new("verdicts", html);
    }

    /// <summary>Makes the file for <c>protocol-band.js</c>, and returns its address.</summary>
    internal string KeepFile(SharedParts shared, OutputReader reader, string? skeleton = null)
    {
        var parts = new { Sources, Skeleton = skeleton, On = Show(Check.Outputs), Off = Show(Check.WithoutKeyLine) };
        return shared.KeepJson(parts);

        string Show(IReadOnlyList<CellOutput>? outputs) =>
            string.Concat((outputs ?? []).Select(reader.Read).Select(OutputHtml.Of));
    }

    private static string DescribeVerdict(string label, IReadOnlyList<CellOutput> outputs)
    {
        var text = outputs.OfType<DisplayOutput>().LastOrDefault()?.Data.GetValueOrDefault("text/plain") ?? "";
        return $"<p><b>{label}:</b> {WebUtility.HtmlEncode(string.Join(' ', text.Split('\n').Take(2)))}</p>";
    }
}
