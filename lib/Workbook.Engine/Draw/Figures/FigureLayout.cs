using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>
/// Plotly's layout of a figure: the positions of its panels, and their shared axes.
/// </summary>
internal static class FigureLayout
{
    private const double ColumnGap = 0.05;

    /// <summary>Plotly's name of the n-th axis: <c>x</c>, <c>x2</c>, <c>x3</c>…</summary>
    public static string AxisNameOf(string letter, int panel) => panel == 0 ? letter : $"{letter}{panel + 1}";

    public static JsonMembers Of(Figure figure, ImmutableArray<Panel> panels, LineLabels labels)
    {
        var isGrid = !figure.Panels.IsEmpty;
        var frame = FigureFrame.Of(figure, panels, labels);
        var notes = FigureNotes.Of(panels, isGrid, labels);
        var layout = JsonMembers.None
            .With("title.text", PlotlyText.Escape(figure.Title))
            .With("template", FigureTheme.Template)
            .With(frame.ToMembers(notes.RowsAbove));
        layout = panels.Select((_, at) => CreateAxes(panels, at, isGrid, frame.ToShareOfPlot(FigureFrame.PanelGap)))
            .Aggregate(layout, (all, axes) => all.With(axes));
        layout = layout.With(notes.ToMembers());
        layout = panels.Select((panel, at) => MoveToPanelAxes(panel.Figure.LayoutMembers, at))
            .Aggregate(layout, (all, own) => all.With(own));
        return layout.With(figure.LayoutMembers);
    }

    /// <summary>
    /// A panel's axis settings move to that panel's axes. All other settings, such as the bar mode,
    /// apply to the whole figure.
    /// </summary>
    private static JsonMembers MoveToPanelAxes(JsonMembers own, int at) => own.RenamePaths(path =>
        path.Split('.')[0] is "xaxis" or "yaxis" ? AxisNameOf(path[..5], at) + path[5..] : path);

    private static JsonMembers CreateAxes(ImmutableArray<Panel> panels, int at, bool isGrid, double gapY)
    {
        var panel = panels[at];
        var x = panel.Figure.X.ToMembers(Reach(Same.X, trace => trace.X));
        var y = panel.Figure.Y.ToMembers(Reach(Same.Y, trace => trace.Y));
        if (panel.Figure.Traces.All(trace => trace.IsEmpty)) (x, y) = (FigureTheme.HideTicksAndGrid(x), FigureTheme.HideTicksAndGrid(y));
        if (isGrid)
        {
            var columns = panels.Max(other => other.Column) + 1;
            var rows = panels.Max(other => other.Row) + 1;
            x = Domain(x, panel.Column, columns, ColumnGap).With("anchor", AxisNameOf("y", at));
            y = Domain(y, rows - 1 - panel.Row, rows, gapY).With("anchor", AxisNameOf("x", at));
            x = Shared(x, "x", at, First(panels, at, Same.X), panels.Any(other =>
                other.Column == panel.Column && other.Row > panel.Row && Same.X(other, panel)));
            y = Shared(y, "y", at, First(panels, at, Same.Y), panels.Any(other =>
                other.Row == panel.Row && other.Column < panel.Column && Same.Y(other, panel)));
            x = SelfFitting(x, panels.Where(other => Same.X(other, panel))
                .Any(other => IsRanged(other.Figure, other.Figure.X, "xaxis")));
            y = SelfFitting(y, panels.Where(other => Same.Y(other, panel))
                .Any(other => IsRanged(other.Figure, other.Figure.Y, "yaxis")));
        }

        return JsonMembers.None.With(AxisNameOf("xaxis", at), x).With(AxisNameOf("yaxis", at), y);

        Extent Reach(Func<Panel, Panel, bool> same, Func<Trace, Extent> extent) =>
            Extent.UnionOf(panels.Where(other => same(other, panel))
                .SelectMany(other => other.Figure.Traces)
                .Select(extent));
    }

    private static JsonMembers Domain(JsonMembers axis, int at, int of, double gap)
    {
        var size = (1 - gap * (of - 1)) / of;
        return axis.With("domain", new[] { Math.Round(at * (size + gap), 4), Math.Round(at * (size + gap) + size, 4) });
    }

    private static int First(ImmutableArray<Panel> panels, int at, Func<Panel, Panel, bool> same)
    {
        for (var i = 0; i < at; i++)
        {
            if (same(panels[i], panels[at])) return i;
        }

        return at;
    }

    private static JsonMembers Shared(JsonMembers axis, string letter, int at, int first, bool hidden)
    {
        if (hidden) axis = axis.With("showticklabels", false).With("title.text", "");
        return first == at ? axis : axis.With("matches", AxisNameOf(letter, first));
    }

    /// <summary>
    /// When one group of matched axes has a range, plotly.js computes none for the other groups,
    /// unless they ask for it.
    /// </summary>
    private static JsonMembers SelfFitting(JsonMembers axis, bool isRanged) => isRanged ? axis : axis.With("autorange", true);

    private static bool IsRanged(Figure figure, Axis axis, string name) =>
        axis.Range is not null || axis.Members.Has("autorange")
            || figure.LayoutMembers.Has($"{name}.range") || figure.LayoutMembers.Has($"{name}.autorange");

    private static class Same
    {
        public static bool X(Panel a, Panel b) => Alike(a.Figure.X, b.Figure.X);

        public static bool Y(Panel a, Panel b) => a.Row == b.Row && Alike(a.Figure.Y, b.Figure.Y);

        private static bool Alike(Axis a, Axis b) => a.Caption == b.Caption && a.IsLog == b.IsLog;
    }
}
