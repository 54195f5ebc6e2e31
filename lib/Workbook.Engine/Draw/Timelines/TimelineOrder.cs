namespace Workbook.Draw;

/// <summary>
/// The operations that have a place in the order, and between which moments each place must lie:
/// after its own call and those of all before it, before its own return and those of all after it.
/// </summary>
internal sealed class TimelineOrder
{
    private readonly int[] _placed;
    private readonly int[] _after;
    private readonly int[] _until;
    private readonly int[] _ends;
    private readonly double[] _earliest;
    private int _next;
    private int _ended;

    public TimelineOrder(ClientTimeline timeline, IReadOnlyList<int> bars, List<TimelineMoment> moments)
    {
        _placed = [.. bars.Where(bar => timeline.Bars[bar].Place is not null)
            .OrderBy(bar => timeline.Bars[bar].Place)
            .ThenBy(bar => bar)];
        (_after, _until, _ends) = (new int[_placed.Length], new int[_placed.Length], new int[_placed.Length]);
        _earliest = new double[_placed.Length];
        var calls = new Dictionary<int, int>();
        var returns = new Dictionary<int, int>();
        for (var at = 0; at < moments.Count; at++)
        {
            if (!moments[at].IsReturn) calls[moments[at].Bar] = at;
            else if (!timeline.Bars[moments[at].Bar].GaveUp) returns[moments[at].Bar] = at;
        }

        for (var k = 0; k < _placed.Length; k++) _after[k] = Math.Max(k > 0 ? _after[k - 1] : 0, calls[_placed[k]]);
        for (var k = _placed.Length - 1; k >= 0; k--)
        {
            (_until[k], _ends[k]) = k + 1 < _placed.Length ? (_until[k + 1], _ends[k + 1]) : (int.MaxValue, -1);
            if (returns.TryGetValue(_placed[k], out var at) && at < _until[k]) (_until[k], _ends[k]) = (at, _placed[k]);
        }
    }

    /// <summary>The last place so far.</summary>
    public double? Last => _next > 0 ? _earliest[_next - 1] : null;

    /// <summary>The last of the places that must lie before this moment.</summary>
    public double? Until(int moment)
    {
        while (_ended < _next && _until[_ended] <= moment) _ended++;
        return _ended > 0 ? _earliest[_ended - 1] : null;
    }

    /// <summary>Gives the places that may now come their leftmost positions.</summary>
    public void Pass(int moment, double x, double spread)
    {
        for (; _next < _placed.Length && _after[_next] <= moment; _next++)
            _earliest[_next] = _next > 0 ? Math.Max(_earliest[_next - 1] + spread, x) : x;
    }

    /// <summary>
    /// The bars from the last place to the first, with the leftmost position and the bar whose
    /// return is the right end.
    /// </summary>
    public IEnumerable<(int Bar, double Earliest, int? End)> Backwards()
    {
        for (var k = _placed.Length - 1; k >= 0; k--)
            yield return (_placed[k], _earliest[k], _ends[k] < 0 ? null : _ends[k]);
    }
}
