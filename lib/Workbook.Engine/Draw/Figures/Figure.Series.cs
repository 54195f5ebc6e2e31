using System.Numerics;

namespace Workbook.Draw;

public sealed partial record Figure
{
    /// <summary>Draws a line through the points, in the order given. NaN leaves a gap.</summary>
    /// <param name="x">The points' horizontal coordinates.</param>
    /// <param name="y">Their vertical coordinates.</param>
    /// <param name="name">The label at the line's end, if there are several series.</param>
    /// <param name="stepped">Whether each value holds until the next one, as a count or a rate
    /// does.</param>
    /// <exception cref="ArgumentException">The numbers of x and y values differ.</exception>
    public Figure Line<TX, TY>(IEnumerable<TX> x, IEnumerable<TY> y, string? name = null, bool stepped = false)
        where TX : INumber<TX> where TY : INumber<TY>
    {
        var (xs, ys) = ToCoordinates(x, y, name);
        var members = CreateTraceMembers("scatter", name).With("mode", "lines").With("x", xs).With("y", ys);
        if (stepped) members = members.With("line.shape", "hv");
        return AddTrace(
            new(SeriesKind.Line, name, members, Extent.Of(xs), Extent.Of(ys), FigureAlt.Course(xs, ys), "line.color"));
    }

    /// <summary>A line through points given as pairs.</summary>
    public Figure Line<TX, TY>(IEnumerable<(TX X, TY Y)> points, string? name = null, bool stepped = false)
        where TX : INumber<TX> where TY : INumber<TY>
    {
        var pointList = points.ToList();
        return Line(pointList.Select(point => point.X), pointList.Select(point => point.Y), name, stepped);
    }

    /// <summary>Draws a scatter plot.</summary>
    /// <param name="x">The points' horizontal coordinates.</param>
    /// <param name="y">Their vertical coordinates.</param>
    /// <param name="name">The points' name in the legend.</param>
    /// <param name="labels">A tooltip for each point.</param>
    /// <exception cref="ArgumentException">
    /// The numbers of x values, y values and labels differ.
    /// </exception>
    public Figure Scatter<TX, TY>(
        IEnumerable<TX> x, IEnumerable<TY> y, string? name = null, IEnumerable<string>? labels = null)
        where TX : INumber<TX> where TY : INumber<TY>
    {
        var (xs, ys) = ToCoordinates(x, y, name);
        var members = CreateTraceMembers("scatter", name).With("mode", "markers").With("x", xs).With("y", ys)
            .With("marker.size", xs.Count > 200 ? 5 : 8);
        if (labels?.Select(PlotlyText.Escape).ToList() is { } texts)
            members = members.With("text", RequireCount(texts, xs.Count, "labels", "points"));
        return AddTrace(new(
            SeriesKind.Scatter, name, members, Extent.Of(xs), Extent.Of(ys), FigureAlt.Cloud(xs, ys), "marker.color"));
    }

    /// <summary>Draws a scatter plot of (x, y) pairs.</summary>
    public Figure Scatter<TX, TY>(
        IEnumerable<(TX X, TY Y)> points, string? name = null, IEnumerable<string>? labels = null)
        where TX : INumber<TX> where TY : INumber<TY>
    {
        var pointList = points.ToList();
        return Scatter(pointList.Select(point => point.X), pointList.Select(point => point.Y), name, labels);
    }

    /// <summary>
    /// Draws one bar per category. Bars from several calls appear side by side.
    /// </summary>
    /// <param name="categories">The bars' names.</param>
    /// <param name="values">One value per category.</param>
    /// <param name="name">The name of these bars in the legend.</param>
    /// <param name="horizontal">
    /// Whether the bars are horizontal, which leaves room for long names.
    /// </param>
    /// <exception cref="ArgumentException">The numbers of categories and values differ.</exception>
    public Figure Bars<T>(
        IEnumerable<string> categories, IEnumerable<T> values, string? name = null, bool horizontal = false)
        where T : INumber<T>
    {
        var texts = categories.ToList();
        var numbers = RequireCount(ToDoubles(values), texts.Count, "values", "categories");
        var literal = texts.Select(PlotlyText.Escape);
        var members = CreateTraceMembers("bar", name);
        members = horizontal
            ? members.With("orientation", "h").With("x", numbers).With("y", literal)
            : members.With("x", literal).With("y", numbers);
        var figure = horizontal
            ? this with { Y = Y with { Members = Y.Members.With("autorange", "reversed").With("type", "category") } }
            : this with { X = X with { Members = X.Members.With("type", "category") } };
        var lengths = Extent.Of(numbers).With(0);
        var text = FigureAlt.Bars(texts, numbers);
        return figure.AddTrace(horizontal
            ? new(SeriesKind.Bar, name, members, lengths, Extent.Empty, text, "marker.color")
            : new(SeriesKind.Bar, name, members, Extent.Empty, lengths, text, "marker.color"));
    }

    /// <summary>Draws one bar per entry.</summary>
    public Figure Bars<T>(IEnumerable<KeyValuePair<string, T>> bars, string? name = null, bool horizontal = false)
        where T : INumber<T>
    {
        var barList = bars.ToList();
        return Bars(barList.Select(bar => bar.Key), barList.Select(bar => bar.Value), name, horizontal);
    }

    private Figure AddTrace(Trace trace) => Panels.IsEmpty
        ? this with { Traces = Traces.Add(trace) }
        : throw new InvalidOperationException(
            "This figure is made of figures; add to those before you put them together.");

    private static JsonMembers CreateTraceMembers(string type, string? name)
    {
        var members = JsonMembers.None.With("type", type);
        return name is null ? members.With("showlegend", false) : members.With("name", PlotlyText.Escape(name));
    }

    private static List<double> ToDoubles<T>(IEnumerable<T> values)
        where T : INumber<T> => [.. values.Select(double.CreateChecked)];

    private static (List<double> X, List<double> Y) ToCoordinates<TX, TY>(IEnumerable<TX> x, IEnumerable<TY> y, string? name)
        where TX : INumber<TX> where TY : INumber<TY>
    {
        var xs = ToDoubles(x);
        var ys = ToDoubles(y);
        return xs.Count == ys.Count
            ? (xs, ys)
            : throw new ArgumentException(
                $"{(name is null ? "The series" : $"'{name}'")} has {Words.Count(xs.Count, "x value")} "
                + $"but {Words.Count(ys.Count, "y value")}; "
                + "give the same number of each.");
    }

    private static List<T> RequireCount<T>(List<T> items, int count, string what, string than) => items.Count == count
        ? items
        : throw new ArgumentException($"There are {items.Count} {what} for {count} {than}; give one for each.");
}
