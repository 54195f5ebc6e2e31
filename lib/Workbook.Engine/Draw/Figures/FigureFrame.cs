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

    public static FigureFrame Of(Figure figure, ImmutableArray<Panel> panels, LineLabels labels)
    {
        var isGrid = !figure.Panels.IsEmpty;
        // A single series needs no legend, because the title names it.
        var names = panels.SelectMany(panel => panel.Figure.Traces)
            .Where(trace => trace.Name is not null)
            .Select(trace => trace.Name)
            .Distinct()
            .Count();
        var hasLegend = names > 1 && panels.Index().Any(panel => panel.Item.Figure.Traces.Index()
            .Any(trace => trace.Item.Name is not null && !labels.HasLabel(panel.Index, trace.Index)));
        var headings = !isGrid ? 6 : panels.Any(panel => panel.Heading.Length > 0) ? 42 : 22;
        var top = TitleHeight + headings;
        var bottom = 56;
        var body = isGrid ? (panels.Max(panel => panel.Row) + 1) * PanelHeight : 320;
        var wanted = figure.HeightInPixels ?? (isGrid ? null : panels[0].Figure.HeightInPixels);
        var height = wanted is { } pixels
            ? Math.Max(pixels, top + bottom + 40)
            : body + top + bottom + (hasLegend ? LegendHeight : 0);
        return new(height, top, bottom, Math.Max(24, labels.Width), hasLegend);
    }

    /// <summary>The height of the plotted part, in pixels.</summary>
    private int PlotHeight => Height - TopMargin - BottomMargin - (HasLegend ? LegendHeight : 0);

    /// <summary>The height of each of so many stacked panels, in pixels.</summary>
    public double ComputePanelHeight(int rows) => (PlotHeight - PanelGap * (rows - 1.0)) / rows;

    /// <summary>
    /// A number of pixels as a share of the plotted part's height, which is how Plotly places a
    /// legend.
    /// </summary>
    public double ToShareOfPlot(int pixels) => Math.Round((double)pixels / PlotHeight, 4);

    /// <param name="rowsAbove">The number of label rows between the title and the plot.</param>
    public JsonMembers ToMembers(int rowsAbove)
    {
        var extra = rowsAbove * Reference.RowHeight;
        return JsonMembers.None.With("height", Height + extra)
            .With("margin", JsonMembers.None.With("t", TopMargin + extra).With("b", BottomMargin).With("l", 64).With("r", RightMargin))
            .With("showlegend", HasLegend);
    }
}
