using System.Globalization;

namespace Workbook.Draw;

/// <summary>
/// Maps times to vertical positions. Time runs evenly, so a steeper arrow is a slower message. Only
/// long quiet periods are cut out.
/// </summary>
internal sealed class SpaceTimeScale
{
    private const double TypicalFlightHeight = 44;
    private const double RowHeight = 12;
    private const double MaxQuietHeight = 130;
    private const double CutHeight = 34;
    private const double Padding = 22;

    private readonly double _pixelsPerSecond;
    private readonly List<Cut> _cuts = [];
    private readonly TimeSpan _startTime;

    /// <summary>The position of every moment, if time is not to scale.</summary>
    private readonly SortedList<TimeSpan, double> _stepYByTime = [];

    /// <summary>Keeps only the order of moments, and gives each the room it asks for.</summary>
    public SpaceTimeScale(SpaceTimeWindow window, Func<TimeSpan, (double Above, double Below)> roomAt)
    {
        foreach (var time in ListEventTimes(window))
        {
            var (above, below) = roomAt(time);
            _stepYByTime[time] = Height + above;
            Height += above + below;
        }

        Height += Padding;
    }

    public SpaceTimeScale(SpaceTimeWindow window, bool isFrame = false, double? height = null)
    {
        _startTime = window.From;
        var times = ListEventTimes(window);
        _pixelsPerSecond = height / (window.To - window.From).TotalSeconds
            ?? ChoosePixelsPerSecond(window, times) * (isFrame && window.Marks.Count < 2 ? 0.6 : 1);
        foreach (var (before, after) in times.Zip(times.Skip(1)))
        {
            if (height is null && (after - before).TotalSeconds * _pixelsPerSecond > MaxQuietHeight)
                _cuts.Add(new(before, after, CutHeight - (after - before).TotalSeconds * _pixelsPerSecond));
        }

        Height = this[window.To] + Padding;
    }

    /// <summary>A quiet stretch of which only a little is drawn.</summary>
    /// <param name="From">When the quiet begins.</param>
    /// <param name="To">When it ends.</param>
    /// <param name="Shift">The shift of everything below the cut, in pixels; negative.</param>
    public sealed record Cut(TimeSpan From, TimeSpan To, double Shift)
    {
        /// <summary>The length of the cut, to two digits: <c>+ 12 s</c>.</summary>
        public string Label
        {
            get
            {
                var seconds = (To - From).TotalSeconds;
                var precision = Math.Pow(10, Math.Floor(Math.Log10(seconds)) - 1);
                return $"+ {Words.Time(TimeSpan.FromSeconds(Math.Round(seconds / precision) * precision))}";
            }
        }
    }

    public IReadOnlyList<Cut> Cuts => _cuts;

    /// <summary>From the upper edge of the lines to the lower one.</summary>
    public double Height { get; }

    /// <summary>The distance of a moment from the upper edge, in pixels.</summary>
    public double this[TimeSpan time]
    {
        get
        {
            if (_stepYByTime.Count > 0) return _stepYByTime.Last(step => step.Key <= time).Value;
            var y = Padding + (time - _startTime).TotalSeconds * _pixelsPerSecond;
            foreach (var cut in _cuts)
            {
                if (time >= cut.To) y += cut.Shift;
                else if (time > cut.From) y += cut.Shift * ((time - cut.From) / (cut.To - cut.From));
            }

            return y;
        }
    }

    /// <summary>The times on the ruler. Steps get whole milliseconds or seconds.</summary>
    public IEnumerable<(TimeSpan At, string Label)> ListTicks(SpaceTimeWindow window)
    {
        if (_stepYByTime.Count == 0) return ListRoundTicks(window);
        var end = Math.Max(1e-3, window.To.TotalSeconds);
        return _stepYByTime.Keys.Where((_, at) => _stepYByTime.Values[at] - _stepYByTime.Values.ElementAtOrDefault(at - 1) > RowHeight)
            .Select(time => (At: time, Label: FormatTick(time.TotalSeconds, end < 10 ? 1e-3 : 1, end)))
            .DistinctBy(tick => tick.Label);
    }

    /// <summary>Round times with their labels, far enough apart and outside the cuts.</summary>
    private IEnumerable<(TimeSpan At, string Label)> ListRoundTicks(SpaceTimeWindow window)
    {
        var step = ChooseTickInterval();
        var last = double.NegativeInfinity;
        for (var next = Math.Ceiling(window.From.TotalSeconds / step - 1e-9);
            next * step <= window.To.TotalSeconds + 1e-12;
            next++)
        {
            var time = TimeSpan.FromSeconds(next * step);
            if (_cuts.Find(cut => time > cut.From && time < cut.To) is { } cut)
            {
                next = Math.Floor(cut.To.TotalSeconds / step);
            }
            else if (this[time] - last >= 30)
            {
                last = this[time];
                yield return (time, FormatTick(next * step, step, window.To.TotalSeconds));
            }
        }
    }

    private double ChooseTickInterval()
    {
        for (var i = 0; ; i++)
        {
            var step = Math.Pow(10, i / 3 - 6) * (i % 3 == 0 ? 1 : i % 3 == 1 ? 2 : 5);
            if (step * _pixelsPerSecond >= 56) return step;
        }
    }

    private static string FormatTick(double seconds, double step, double end)
    {
        if (seconds >= 2 * TimeSpan.SecondsPerDay)
        {
            var days = Math.Floor(seconds / TimeSpan.SecondsPerDay);
            var rest = seconds % TimeSpan.SecondsPerDay;
            return $"{Words.Number(days)} days + {FormatTick(rest, step, end)}";
        }

        var (scale, unit) = end >= 1 ? (1, "s") : end >= 1e-3 ? (1e3, "ms") : (1e6, "µs");
        var decimals = Math.Max(0, (int)-Math.Floor(Math.Log10(step * scale) + 1e-9));
        // Adding zero turns a negative zero, which rounding up to the first tick can give, into
        // zero.
        return (seconds * scale + 0.0).ToString($"N{decimals}", CultureInfo.InvariantCulture) + " " + unit;
    }

    private static List<TimeSpan> ListEventTimes(SpaceTimeWindow window)
    {
        var times = new SortedSet<TimeSpan> { window.From, window.To };
        foreach (var arrow in window.Arrows)
        {
            times.Add(arrow.Sent);
            times.Add(arrow.Ended ?? arrow.Sent);
        }

        times.UnionWith(window.Marks.Select(mark => mark.At));
        times.UnionWith(window.StateSpans.Select(span => span.From));
        times.UnionWith(window.StateSpans.Select(span => span.To ?? window.To));
        return [.. times.Where(time => time >= window.From && time <= window.To)];
    }

    /// <summary>
    /// The pixels per second: enough that a typical message slopes visibly, and that each event has
    /// about one row.
    /// </summary>
    private static double ChoosePixelsPerSecond(SpaceTimeWindow window, List<TimeSpan> times)
    {
        var flights = window.Arrows.Where(
            arrow => arrow.Fate == ArrowFate.Received && arrow.Ended > arrow.Sent && arrow.From != arrow.To)
            .Select(arrow => (arrow.Ended!.Value - arrow.Sent).TotalSeconds).Order().ToList();
        var gaps = times.Zip(times.Skip(1), (before, after) => (after - before).TotalSeconds)
            .Where(gap => gap > 0)
            .Order()
            .ToList();
        if (gaps.Count == 0) return 1;
        var typical = flights.Count > 0 ? flights[flights.Count / 2] : gaps[gaps.Count / 2];
        // The quietest quarter of the gaps will be cut or is idle; the rows are meant for the busy
        // rest.
        var busy = gaps.Take(Math.Max(1, gaps.Count * 3 / 4)).Sum();
        return Math.Clamp(RowHeight * gaps.Count * 3 / 4 / busy, TypicalFlightHeight / typical, 2.5 * TypicalFlightHeight / typical);
    }
}
