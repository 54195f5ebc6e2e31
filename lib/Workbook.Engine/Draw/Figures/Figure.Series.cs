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

        // The shape "hv" draws stairs: first horizontally, then vertically.
        if (stepped) members = members.With("line.shape", "hv");

        var description = FigureAlt.DescribeLine(xs, ys);
        return AddTrace(new(SeriesKind.Line, name, members, Extent.Of(xs), Extent.Of(ys), description, "line.color"));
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
        if (labels is not null)
        {
            var tooltips = labels.Select(PlotlyText.Escape).ToList();
            RequireSameCount(tooltips.Count, "labels", xs.Count, "points");
            members = members.With("text", tooltips);
        }

        var description = FigureAlt.DescribeScatter(xs, ys);
        return AddTrace(
            new(SeriesKind.Scatter, name, members, Extent.Of(xs), Extent.Of(ys), description, "marker.color"));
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
    /// <exception cref="ArgumentException">The numbers of categories and values differ.</exception>
    public Figure Bars<T>(IEnumerable<string> categories, IEnumerable<T> values, string? name = null)
        where T : INumber<T>
    {
        var categoryNames = categories.ToList();
        var numbers = ToDoubles(values);
        RequireSameCount(numbers.Count, "values", categoryNames.Count, "categories");

        var labels = categoryNames.Select(PlotlyText.Escape);
        var range = Extent.Of(numbers).With(0);
        var description = FigureAlt.DescribeBars(categoryNames, numbers);
        var members = CreateTraceMembers("bar", name).With("x", labels).With("y", numbers);
        var categoryAxis = X with { Members = X.Members.With("type", "category") };
        var trace = new Trace(SeriesKind.Bar, name, members, Extent.Empty, range, description, "marker.color");
        return AddTrace(trace) with { X = categoryAxis };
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

    private static (List<double> X, List<double> Y) ToCoordinates<TX, TY>(
        IEnumerable<TX> x, IEnumerable<TY> y, string? name)
        where TX : INumber<TX> where TY : INumber<TY>
    {
        var xs = ToDoubles(x);
        var ys = ToDoubles(y);
        if (xs.Count == ys.Count) return (xs, ys);

        var series = name is null ? "The series" : $"'{name}'";
        throw new ArgumentException(
            $"{series} has {Words.Count(xs.Count, "x value")} but {Words.Count(ys.Count, "y value")}; "
                + "give the same number of each.");
    }

    private static void RequireSameCount(int count, string noun, int otherCount, string otherNoun)
    {
        if (count != otherCount)
            throw new ArgumentException($"There are {count} {noun} for {otherCount} {otherNoun}; give one for each.");
    }
}
