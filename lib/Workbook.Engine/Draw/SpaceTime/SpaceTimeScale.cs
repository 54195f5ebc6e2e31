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
    private const double MinTickSpacing = 56;
    private const double MinTickSpacingAcrossCut = 30;
    private const double RoundingTolerance = 1e-9;

    private readonly double _pixelsPerSecond;
    private readonly TimeSpan _startTime;

    /// <summary>Sorted by time. No two cuts overlap.</summary>
    private readonly List<Cut> _cuts = [];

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

        // A frame is one small picture of a story. With few marks to label, it needs less height.
        var isSparseFrame = isFrame && window.Marks.Count < 2;
        var zoom = isSparseFrame ? 0.6 : 1;
        _pixelsPerSecond = height is { } fixedHeight
            ? fixedHeight / (window.To - window.From).TotalSeconds
            : ChoosePixelsPerSecond(window, times) * zoom;

        foreach (var (before, after) in times.Zip(times.Skip(1)))
        {
            var gapHeight = (after - before).TotalSeconds * _pixelsPerSecond;
            if (height is null && gapHeight > MaxQuietHeight)
                _cuts.Add(new(before, after, Shift: CutHeight - gapHeight));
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
                var roundedSeconds = Math.Round(seconds / precision) * precision;
                return $"+ {Words.Time(TimeSpan.FromSeconds(roundedSeconds))}";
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
                if (time <= cut.From) break;

                var elapsedShare = time >= cut.To ? 1 : (time - cut.From) / (cut.To - cut.From);
                y += cut.Shift * elapsedShare;
            }

            return y;
        }
    }

    /// <summary>The times on the ruler, with their labels.</summary>
    public IEnumerable<(TimeSpan At, string Label)> ListTicks(SpaceTimeWindow window) =>
        _stepYByTime.Count == 0 ? ListRoundTicks(window) : ListStepTicks(window).DistinctBy(tick => tick.Label);

    /// <summary>The steps that have room for a label, in whole milliseconds or seconds.</summary>
    private IEnumerable<(TimeSpan At, string Label)> ListStepTicks(SpaceTimeWindow window)
    {
        const double millisecond = 1e-3;
        var endSeconds = Math.Max(millisecond, window.To.TotalSeconds);
        var precision = endSeconds < 10 ? millisecond : 1;
        var previousY = 0.0;
        foreach (var (time, y) in _stepYByTime)
        {
            if (y - previousY > RowHeight) yield return (time, FormatTick(time.TotalSeconds, precision, endSeconds));
            previousY = y;
        }
    }

    /// <summary>Round times with their labels, far enough apart and outside the cuts.</summary>
    private IEnumerable<(TimeSpan At, string Label)> ListRoundTicks(SpaceTimeWindow window)
    {
        var interval = ChooseTickInterval();
        var firstTick = Math.Ceiling(window.From.TotalSeconds / interval - RoundingTolerance);
        var endWithTolerance = window.To.TotalSeconds + 1e-12;
        var previousY = double.NegativeInfinity;
        for (var tick = firstTick; tick * interval <= endWithTolerance; tick++)
        {
            var time = TimeSpan.FromSeconds(tick * interval);
            if (_cuts.Find(cut => time > cut.From && time < cut.To) is { } enclosingCut)
            {
                // Skip the other ticks in this cut.
                tick = Math.Floor(enclosingCut.To.TotalSeconds / interval);
            }
            else if (this[time] - previousY >= MinTickSpacingAcrossCut)
            {
                previousY = this[time];
                yield return (time, FormatTick(tick * interval, interval, window.To.TotalSeconds));
            }
        }
    }

    /// <summary>The first of 1 µs, 2 µs, 5 µs, 10 µs… that keeps ticks apart, in seconds.</summary>
    private double ChooseTickInterval()
    {
        int[] digits = [1, 2, 5];
        for (var power = -6; ; power++)
        {
            foreach (var digit in digits)
            {
                var interval = Math.Pow(10, power) * digit;
                if (interval * _pixelsPerSecond >= MinTickSpacing) return interval;
            }
        }
    }

    private static string FormatTick(double seconds, double precision, double endSeconds)
    {
        if (seconds >= 2 * TimeSpan.SecondsPerDay)
        {
            var days = Math.Floor(seconds / TimeSpan.SecondsPerDay);
            var secondsOfDay = seconds % TimeSpan.SecondsPerDay;
            return $"{Words.Number(days)} days + {FormatTick(secondsOfDay, precision, endSeconds)}";
        }

        var (unitsPerSecond, unit) = endSeconds switch
        {
            >= 1 => (1.0, "s"),
            >= 1e-3 => (1e3, "ms"),
            _ => (1e6, "µs"),
        };
        var precisionExponent = Math.Floor(Math.Log10(precision * unitsPerSecond) + RoundingTolerance);
        var decimals = Math.Max(0, (int)-precisionExponent);

        // The first tick can be a negative zero. Adding zero removes its sign.
        var value = seconds * unitsPerSecond + 0.0;
        return value.ToString($"N{decimals}", CultureInfo.InvariantCulture) + " " + unit;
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
        var latencies = window.Arrows
            .Where(arrow => arrow.Fate == ArrowFate.Received && arrow.Ended > arrow.Sent && arrow.From != arrow.To)
            .Select(arrow => (arrow.Ended!.Value - arrow.Sent).TotalSeconds)
            .Order()
            .ToList();
        var gaps = times.Zip(times.Skip(1), (before, after) => (after - before).TotalSeconds)
            .Where(gap => gap > 0)
            .Order()
            .ToList();
        if (gaps.Count == 0) return 1;

        var medianLatency = latencies.Count > 0 ? latencies[latencies.Count / 2] : gaps[gaps.Count / 2];
        var minScale = TypicalFlightHeight / medianLatency;
        var maxScale = 2.5 * TypicalFlightHeight / medianLatency;

        // The longest quarter of the gaps is idle time. Each of the others should get one row.
        var busySeconds = gaps.Take(Math.Max(1, gaps.Count * 3 / 4)).Sum();
        var busyHeight = RowHeight * gaps.Count * 3 / 4;
        return Math.Clamp(busyHeight / busySeconds, minScale, maxScale);
    }
}
