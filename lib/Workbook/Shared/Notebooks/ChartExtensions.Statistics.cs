using System.Globalization;
using Plotly.NET.CSharp;
using Workbook.Draw;
using Workbook.Notebooks;
using GenericChart = Plotly.NET.GenericChart;

// Like the rest of this class, these have no namespace, and copy Plotly.NET's names.
#pragma warning disable CA1050, IDE1006

// The usual plots of a measurement, without type arguments.
public static partial class ChartExtensions
{
    private const int MaxSteps = 500;

    extension(Chart)
    {
        /// <summary>A line through (x, y), in a band of its own color from low to high.</summary>
        /// <exception cref="ArgumentException">The four lists have different lengths.</exception>
        public static GenericChart Band<TX, TY>(
            IEnumerable<TX> x, IEnumerable<TY> y, IEnumerable<TY> low, IEnumerable<TY> high, string? Name = null)
        {
            List<TX> places = [.. x];
            List<TY> middle = [.. y];
            var (lower, upper) = (ToNumbers(low), ToNumbers(high));
            if (middle.Count != places.Count || lower.Length != places.Count || upper.Length != places.Count)
                throw new ArgumentException("Give as many values, lows and highs as there are places.");

            // These error bars become the band when the chart is shown, and its colors are known.
            var arrayminus = ToNumbers(middle).Zip(lower, (value, edge) => value - edge).ToArray();
            var array = ToNumbers(middle).Zip(upper, (value, edge) => edge - value).ToArray();
            return Line(places, middle, Name)
                .WithTraceStyle(new { error_y = new { name = ChartBands.Name, symmetric = false, array, arrayminus } });
        }

        /// <summary>A box for the quartiles of the values, with whiskers and outliers.</summary>
        public static GenericChart BoxPlot<T>(IEnumerable<T> values, string Name) =>
            Chart.BoxPlot<int, IConvertible, string>(Y: ToCoordinates(values))
                .WithNameAndUnits<string, T>(Name)
                .WithTraceStyle(new { showlegend = false });

        /// <summary>A box for the values of each key, in the order of the keys.</summary>
        public static GenericChart BoxPlot<TKey, T>(IEnumerable<(TKey Key, T Value)> keysValues)
        {
            var (keys, values) = Unzip(keysValues);
            var names = ToCoordinates(keys.Select(NameOf));
            return Chart.BoxPlot<IConvertible, IConvertible, string>(X: names, Y: ToCoordinates(values))
                .WithNameAndUnits<string, T>(name: null)
                .WithAxis("xaxis", new { type = "category" });
        }

        /// <summary>
        /// The cumulative distribution: for each value, the percentage of the values up to it. A
        /// null, such as a request without an answer, keeps the curve below 100.
        /// </summary>
        public static GenericChart Cdf<T>(IEnumerable<T> values, string? Name = null)
        {
            var numbers = ToNumbers(values);
            double[] sorted = [.. numbers.OfType<double>().Order()];

            // A long list is thinned out, but not its tail, which is what one usually looks for.
            var stride = 1 + sorted.Length / MaxSteps;
            var steps = Enumerable.Range(1, sorted.Length)
                .Where(count => count % stride == 0 || sorted.Length - count < MaxSteps / 5)
                .Select(count => (sorted[count - 1], Math.Round(100.0 * count / numbers.Length, 4)));
            if (sorted is [var least, ..]) steps = steps.Prepend((least, 0));
            return Line(steps, Name)
                .WithTraceStyle(new { line = new { shape = "hv" } })
                .WithUnit<T>("xaxis")
                .WithAxis("yaxis", new { range = new[] { -2, 102 } });
        }

        /// <summary>A colored cell for each pair of x and y, with its value written in it.</summary>
        /// <param name="cells">The columns and rows stand in the order in which they first occur.</param>
        /// <param name="Name">The title of the color scale.</param>
        /// <exception cref="ArgumentException">A pair of x and y has two values.</exception>
        public static GenericChart Heatmap<TX, TY, TValue>(
            IEnumerable<(TX X, TY Y, TValue Value)> cells, string? Name = null)
        {
            const int MaxLabels = 80;
            var cellList = cells.ToList();
            if (cellList.DistinctBy(cell => (cell.X, cell.Y)).Count() < cellList.Count)
                throw new ArgumentException("A heat map needs one value per pair of x and y, such as their median.");

            var x = ToCoordinates(cellList.Select(cell => NameOf(cell.X)));
            var y = ToCoordinates(cellList.Select(cell => NameOf(cell.Y)));
            var z = ToNumbers(cellList.Select(cell => cell.Value));
            var ticksuffix = IsTime<TValue>() ? " s" : "";
            var title = new { text = ChartText.Escape(Name), side = "right" };
            var colorbar = new { title, thickness = 12, ticksuffix };
            var texttemplate = cellList.Count <= MaxLabels ? "%{z:,.3~r}" : "";
            return Chart.Heatmap<double, int, int, string>([])
                .WithTraceStyle(new { x, y, z, colorscale = "Viridis", colorbar, texttemplate, hoverongaps = false })
                .WithAxis("xaxis", new { type = "category", showgrid = false })
                .WithAxis("yaxis", new { type = "category", showgrid = false });
        }
    }

    /// <summary>Makes the horizontal axis logarithmic. It has no place for 0 or less.</summary>
    public static GenericChart WithLogX(this GenericChart chart) => chart.WithLogAxes("xaxis");

    /// <summary>Makes the vertical axis logarithmic. It has no place for 0 or less.</summary>
    public static GenericChart WithLogY(this GenericChart chart) => chart.WithLogAxes("yaxis");

    /// <summary>A chart with several panels has yaxis, yaxis2 and so on.</summary>
    private static GenericChart WithLogAxes(this GenericChart chart, string firstAxis)
    {
        var names = chart.GetLayout().Properties.Keys
            .Where(name => name.StartsWith(firstAxis, StringComparison.Ordinal));
        foreach (var name in names.Union([firstAxis]).ToList()) chart = chart.WithAxis(name, new { type = "log" });
        return chart;
    }

    private static double?[] ToNumbers<T>(IEnumerable<T> values) =>
    [
        .. ToCoordinates(values).Select(value => value?.ToDouble(CultureInfo.InvariantCulture))
            .Select(number => number is double.NaN ? null : number),
    ];
}
