using System.Net;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// The results of a protocol's check, with the key line and without it. The key line is the one
/// line that a reader can switch off to see the protocol fail.
/// </summary>
/// <param name="Sources">The code of the page's cells, which ends with the protocol and the check.
/// A cell that the check does not need is empty.</param>
/// <param name="Check">The check's run.</param>
public sealed record ProtocolRecording(IReadOnlyList<string> Sources, CellRun Check)
{
    /// <summary>The protocol's position in <see cref="Sources"/>.</summary>
    internal static readonly Index ProtocolIndex = ^2;

    /// <summary>A section's recording; null unless both of its cells have run.</summary>
    internal static ProtocolRecording? Of(ProtocolSection section, Notebook notebook, NotebookRun run)
    {
        var results = run.Cells.Where(cell => cell.CellId == section.Protocol.Id || cell.CellId == section.Check.Id);
        var successes = results.Where(cell => cell.Outcome == CellOutcome.Succeeded).ToList();
        if (successes is not [_, var check]) return null;

        var cellCount = notebook.Cells.ToList().IndexOf(section.Check) + 1;
        var sources = notebook.Cells.Take(cellCount)
            .Where(cell => cell.Kind == CellKind.Code && !string.IsNullOrWhiteSpace(cell.Source))
            .Select(cell => cell is { WhyNotRun: null, NeedsPrivateCode: false } ? cell.Submission.TrimEnd() : "")
            .ToList();

        var checkIndex = sources.Count - 1;
        var protocolIndex = checkIndex - 1;
        var dependencies = new CellPlan(sources).For(checkIndex).Before;
        HashSet<int> neededIndexes = [.. dependencies, protocolIndex, checkIndex];
        var neededSources = sources.Select((source, index) => neededIndexes.Contains(index) ? source : "");
        return new ProtocolRecording([.. neededSources], check);
    }

    /// <summary>Marks the key line in the protocol's colored code.</summary>
    internal string MarkKeyLine(string html)
    {
        var lines = html.Split('\n');
        var keyLine = ProtocolSection.FindKeyLine(Sources[ProtocolIndex]);
        if (keyLine >= 0) lines[keyLine] = $"<mark>{lines[keyLine]}</mark>";
        return string.Join('\n', lines);
    }

    /// <summary>Both verdicts, for a page that has not loaded the recording.</summary>
    internal MarkupOutput DescribeVerdicts()
    {
        var html = DescribeVerdict("As written", Check.Outputs);
        if (Check.WithoutKeyLine is { } outputs) html += DescribeVerdict("Without the key line", outputs);
        return new("verdicts", html);
    }

    /// <summary>Makes the file for <c>protocol-band.js</c>, and returns its address.</summary>
    internal string AddScript(SharedParts sharedParts, OutputReader reader, string? skeleton = null)
    {
        var withKeyLine = RenderOutputs(Check.Outputs);
        var withoutKeyLine = RenderOutputs(Check.WithoutKeyLine);
        return sharedParts.AddJsonScript(new { Sources, Skeleton = skeleton, On = withKeyLine, Off = withoutKeyLine });

        string RenderOutputs(IReadOnlyList<CellOutput>? outputs) =>
            string.Concat((outputs ?? []).Select(reader.Read).Select(OutputHtml.Of));
    }

    private static string DescribeVerdict(string label, IReadOnlyList<CellOutput> outputs)
    {
        var text = outputs.OfType<DisplayOutput>().LastOrDefault()?.Data.GetValueOrDefault("text/plain") ?? "";
        var firstLines = string.Join(' ', text.Split('\n').Take(2));
        return $"<p><b>{label}:</b> {WebUtility.HtmlEncode(firstLines)}</p>";
    }
}
