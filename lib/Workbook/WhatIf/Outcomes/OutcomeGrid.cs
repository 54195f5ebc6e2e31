using Workbook.Draw;
using static System.Net.WebUtility;

namespace Workbook.Litmus;

/// <summary>A row of an <see cref="OutcomeGrid"/>.</summary>
/// <param name="System">The system's name.</param>
/// <param name="Model">Its consistency model. Neighbors with one model share a heading.</param>
/// <param name="Notes">Says what the runs add to the system, or leave out.</param>
/// <param name="Cells">
/// For each test, the outcome that it looks for. If no run shows that, another one stands in for
/// it.
/// </param>
internal sealed record OutcomeGridRow(
    string System, string Model, string Notes, IReadOnlyList<(OutcomeRow Anomaly, OutcomeRow? Instead)> Cells);

/// <summary>
/// Systems against litmus tests. Each cell opens its verdict and a run below its row.
/// </summary>
/// <param name="Tests">
/// Each column's name, its programs line by line, and its outcome in words.
/// </param>
/// <param name="Rows">The systems, from the strongest model to the weakest.</param>
internal sealed record OutcomeGrid(
    IReadOnlyList<(string Name, string Programs, string Meaning)> Tests, IReadOnlyList<OutcomeGridRow> Rows) : IDisplay
{
    public MimeBundle ToMimeBundle()
    {
        var headings = Tests.Select(test => $"<span role=\"columnheader\">{HtmlEncode(test.Name)}</span>");
        var groups = Rows.GroupBy(row => row.Model).Select(WriteModelGroup);
        return new(MimeBundle.RemoveRepeatedStyles($$"""
            <style>{{OutcomeSheet.Style}}</style><style>{{CourseAssets.Files.ReadText("outcome-grid.css")}}</style>
            <div class="wb-outcomes oc-grid" role="table" aria-label="Systems and litmus tests"
              style="--tests:{{Tests.Count}}">
            <div role="row" class="oc-heads"><span role="columnheader">System</span>{{string.Concat(headings)}}</div>
            {{string.Join('\n', groups)}}
            </div>
            <script>
            (function () {
            {{CourseAssets.Files.GetScript("WhatIf/Outcomes/outcome-grid.js")}}})();
            </script>
            """), ToString());
    }

    public override string ToString()
    {
        List<(string Heading, Func<OutcomeGridRow, object?> GetValue)> columns = [("system", row => row.System)];
        foreach (var (index, test) in Tests.Index())
            columns.Add((test.Name, row => DescribeMark(row.Cells[index].Anomaly)));
        return Table.Of("Systems and litmus tests", Rows, [.. columns]).ToText();
    }

    private static string DescribeMark(OutcomeRow cell) => cell.Mark switch
    {
        OutcomeMark.Forbidden => "forbidden",
        OutcomeMark.Undecided => "not found",
        _ => "happens",
    };

    private string WriteModelGroup(IGrouping<string, OutcomeGridRow> group)
    {
        var heading = WriteFullWidthCell(HtmlEncode(group.Key));
        var rows = string.Concat(group.Select(WriteRow));
        return $"<div role=\"rowgroup\"><div role=\"row\" class=\"oc-model\">{heading}</div>{rows}</div>";
    }

    private string WriteRow(OutcomeGridRow row)
    {
        var cells = row.Cells.Zip(Tests, (cell, test) => WriteCell(test.Name, cell.Anomaly));
        var panels = Enumerable.Range(0, Tests.Count).Select(column => WritePanel(row, column));
        return $"<div role=\"row\" class=\"oc-line\"><span role=\"rowheader\">{HtmlEncode(row.System)}</span>"
            + $"{string.Concat(cells)}</div>{string.Concat(panels)}";
    }

    private static string WriteCell(string testName, OutcomeRow anomaly) =>
        $"<span role=\"cell\"><button type=\"button\" data-verdict=\"{anomaly.MarkName}\" "
        + $"aria-expanded=\"false\"><small>{HtmlEncode(testName)}</small> {DescribeMark(anomaly)}</button></span>";

    private string WritePanel(OutcomeGridRow row, int column)
    {
        var test = Tests[column];
        var (anomaly, nearestOutcome) = row.Cells[column];
        var html = $"<p class=\"oc-score\">{HtmlEncode(row.System)}: {HtmlEncode(test.Name)}</p>"
            + $"<p class=\"oc-test\">{HtmlEncode(test.Programs)}</p><p>{HtmlEncode(test.Meaning)}</p>"
            + $"{anomaly.OutcomeHtml}<p>{anomaly.VerdictHtml}</p>"
            + $"<p class=\"oc-meaning\">{HtmlEncode(row.Notes)}</p>";
        if (nearestOutcome is not null) html += "<p>This run comes closest:</p>";

        var shownOutcome = nearestOutcome ?? anomaly;
        if (shownOutcome.Picture is not null) html += shownOutcome.RunHtml;
        return $"<div role=\"row\" class=\"oc-panel\" hidden>{WriteFullWidthCell(html)}</div>";
    }

    private string WriteFullWidthCell(string html) =>
        $"<div role=\"cell\" aria-colspan=\"{Tests.Count + 1}\">{html}</div>";
}
