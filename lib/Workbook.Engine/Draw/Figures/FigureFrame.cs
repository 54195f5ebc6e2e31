using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>
/// A figure's height in pixels, and the margins for its title, legend and labels.
/// </summary>
internal sealed record FigureFrame(int Height, int TopMargin, int BottomMargin, int RightMargin, bool HasLegend)
{
    /// <summary>The pixels between a panel and the one below it.</summary>
    public const int PanelGap = 46;

    private const int TitleHeight = 46;
    private const int LegendHeight = 30;
    private const int PanelHeight = 190;
    private const int SinglePlotHeight = 320;
    private const int MinPlotHeight = 40;
    private const int XAxisHeight = 56;
    private const int LeftMargin = 64;
    private const int MinRightMargin = 24;

    public static FigureFrame Of(Figure figure, ImmutableArray<Panel> panels, LineLabels labels)
    {
        var isGrid = !figure.Panels.IsEmpty;
        var hasLegend = NeedsLegend(panels, labels);
        var topMargin = TitleHeight + MeasureHeadingsHeight(panels, isGrid);
        var rightMargin = Math.Max(MinRightMargin, labels.Width);

        var rowCount = panels.Max(panel => panel.Row) + 1;
        var plotHeight = isGrid ? rowCount * PanelHeight : SinglePlotHeight;
        var legendHeight = hasLegend ? LegendHeight : 0;
        var height = figure.HeightInPixels is { } requestedHeight
            ? Math.Max(requestedHeight, topMargin + MinPlotHeight + XAxisHeight)
            : topMargin + plotHeight + XAxisHeight + legendHeight;
        return new(height, topMargin, BottomMargin: XAxisHeight, rightMargin, hasLegend);
    }

    /// <summary>The height of the plotted part, in pixels.</summary>
    private int PlotHeight => Height - TopMargin - BottomMargin - (HasLegend ? LegendHeight : 0);

    /// <summary>The height of each panel in a stack, in pixels.</summary>
    public double ComputePanelHeight(int rows) => (PlotHeight - PanelGap * (rows - 1.0)) / rows;

    /// <summary>
    /// A number of pixels as a share of the plotted part's height, which is how Plotly places a
    /// legend.
    /// </summary>
    public double ToShareOfPlot(int pixels) => Math.Round((double)pixels / PlotHeight, 4);

    /// <param name="rowsAbove">The number of label rows between the title and the plot.</param>
    public JsonMembers ToMembers(int rowsAbove)
    {
        var labelsHeight = rowsAbove * Reference.RowHeight;
        var margins = JsonMembers.None
            .With("t", TopMargin + labelsHeight).With("b", BottomMargin)
            .With("l", LeftMargin).With("r", RightMargin);
        return JsonMembers.None
            .With("height", Height + labelsHeight)
            .With("margin", margins)
            .With("showlegend", HasLegend);
    }

    private static bool NeedsLegend(ImmutableArray<Panel> panels, LineLabels labels)
    {
        // A single series needs no legend, because the title names it.
        var names = panels.SelectMany(panel => panel.Figure.Traces).Select(trace => trace.Name).OfType<string>();
        if (names.Distinct().Count() <= 1) return false;

        foreach (var (panelIndex, panel) in panels.Index())
        {
            foreach (var (traceIndex, trace) in panel.Figure.Traces.Index())
            {
                if (trace.Name is not null && !labels.HasLabel(panelIndex, traceIndex)) return true;
            }
        }

        return false;
    }

    private static int MeasureHeadingsHeight(ImmutableArray<Panel> panels, bool isGrid)
    {
        if (!isGrid) return 6;

        var hasColumnHeadings = panels.Any(panel => panel.Heading.Length > 0);
        return hasColumnHeadings ? 42 : 22;
    }
}
