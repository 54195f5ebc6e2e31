using Plotly.NET.CSharp;
using Workbook.Draw;
using Workbook.Notebooks;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Sweeps;

/// <summary>Draws a sweep's rows, with a panel for each vertical axis.</summary>
internal sealed class SweepChart<TX, TSeries>(Parameter<TX> x, Parameter<TSeries>? series, int seeds)
{
    /// <summary>This many values fit along an axis on a phone.</summary>
    private const int MaxTicks = 8;
    private const int LettersPerLine = 46;
    private const int MaxFailureLength = 260;

    // These lengths are in pixels.
    private const int PanelHeight = 240;
    private const int LineHeight = 17;

    private readonly double[] _places = [.. x.Values.Select(x.PlaceOf).OfType<double>()];

    private bool IsNumeric => _places.Length == x.Values.Count;

    /// <param name="failures">A sentence that goes into the chart, so that no copy lacks it.</param>
    public GenericChart Draw(IReadOnlyList<SweepRow<TX, TSeries>> rows, string? failures)
    {
        var panels = rows.GroupBy(row => row.Title).ToList();
        var chart = panels is [var onlyPanel]
            ? DrawPanel(onlyPanel, index: 0)
            : Chart.Grid([.. panels.Select(DrawPanel)], nRows: panels.Count, nCols: 1);

        List<string> notes = [];
        if (seeds > 1) notes.Add($"Medians of {Words.Number(seeds)} seeds, and their middle 80 %.");
        if (failures is not null) notes.AddRange(Words.Wrap(Words.Cut(failures, MaxFailureLength), LettersPerLine));
        if (notes.Count > 0) chart = chart.WithCornerNote(string.Join("<br>", notes.Select(ChartText.Escape)));

        var margin = new { l = 56, r = 16, t = 52 + LineHeight * notes.Count, b = 72 };
        var height = margin.t + 2 * margin.b + PanelHeight * panels.Count;
        var quantities = Words.Capitalize(Words.List(panels.Select(panel => panel.Key.Name)));
        return chart.WithTitle($"{quantities}, by {x.Title.Name}")
            .WithLayoutStyle(new { margin, height, scattermode = IsNumeric ? "overlay" : "group" });
    }

    private GenericChart DrawPanel(IGrouping<AxisTitle, SweepRow<TX, TSeries>> rows, int index)
    {
        var hasSeveralNumbers = rows.DistinctBy(row => row.Name).Skip(1).Any();
        var lines = rows.GroupBy(row => (row.Name, row.Series)).Select((line, color) =>
        {
            string?[] parts = [hasSeveralNumbers ? line.Key.Name : null, series?.Describe(line.Key.Series)];
            var name = string.Join(", ", parts.OfType<string>());
            return DrawLine(line, name.Length > 0 ? name : rows.Key.Name, Palette.Color(color))
                .WithTraceStyle(new { showlegend = name.Length > 0 && index == 0 });
        });

        var failedRows = rows.Where(row => row.Failed > 0).ToList();
        if (failedRows.Count > 0) lines = lines.Append(MarkFailures(failedRows));
        return Chart.Combine([.. lines])
            .WithAxisTitles(ChartText.Escape($"{x.Title}"), ChartText.Escape($"{rows.Key}"))
            .WithLayoutStyle(new { xaxis = CreateHorizontalAxis(), yaxis = new { rangemode = "tozero" } });
    }

    private GenericChart DrawLine(IEnumerable<SweepRow<TX, TSeries>> rows, string name, string color)
    {
        var points = rows.OrderBy(row => IsNumeric ? x.PlaceOf(row.X) : 0).ToList();
        var line = Chart.Band(
            points.Select(PlaceOf),
            points.Select(row => row.Median),
            points.Select(row => row.Low),
            points.Select(row => row.High),
            name);

        // A line between two names would suggest values between them.
        var (mode, size) = IsNumeric ? ("lines+markers", 6) : ("markers", 10);
        return line.WithTraceStyle(new { mode, line = new { color }, marker = new { color, size } });
    }

    /// <summary>A point without any number has its cross at 0.</summary>
    private GenericChart MarkFailures(List<SweepRow<TX, TSeries>> rows) => Chart
        .Point(rows.Select(PlaceOf), rows.Select(row => row.Median ?? 0), "some runs failed")
        .WithTraceStyle(new
        {
            text = rows.ConvertAll(row => $"{row.Failed} of {seeds} failed"),
            cliponaxis = false,
            marker = new { symbol = "x-thin", size = 12, line = new { width = 2.5, color = "#d64545" } },
        });

    private object PlaceOf(SweepRow<TX, TSeries> row) =>
        IsNumeric ? x.PlaceOf(row.X)! : Parameter<TX>.FormatLabel(row.X);

    /// <summary>Values that grow by factors, such as 1, 2, 5, 10, 20, get a logarithmic axis.</summary>
    private object CreateHorizontalAxis()
    {
        if (!IsNumeric) return new { type = "category" };

        var (least, most) = (_places.Min(), _places.Max());
        var isLog = least > 0 && most >= 10 * least && _places.Median() < most / 3;
        var hasOwnTicks = _places.Length <= MaxTicks && (isLog || most - least < MaxTicks);
        var type = isLog ? "log" : "linear";
        return hasOwnTicks ? new { type, tickvals = _places } : new { type };
    }
}
