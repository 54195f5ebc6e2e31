using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>The path of one message across a stage, as its progress over time.</summary>
internal sealed class StageFlight(Delivery delivery, string label, Instant sent)
{
    // Player/stage-recording.js has the same numbers.
    private const int Arrives = 0, Lost = 1, Held = 2;

    private readonly List<(Instant At, int Percent)> _path = [(sent, 0)];

    public Delivery Delivery => delivery;

    public Instant Sent => _path[0].At;

    /// <summary>The words on it; empty for routine.</summary>
    public string Label { get; set; } = label;

    /// <summary>When it arrived or was lost; null until then.</summary>
    public Instant? Ended { get; private set; }

    public bool IsLost { get; private set; }

    public bool IsHeld { get; private set; }

    /// <summary>The points of its way. A traveling message has its arrival as the last.</summary>
    public IEnumerable<(Instant At, int Percent)> Path =>
        Ended is null && !IsHeld ? _path.Append((delivery.Due, 100)) : _path;

    /// <summary>Notices that the message has been held back or released.</summary>
    public void Follow(Instant now)
    {
        if (IsHeld != delivery.IsPlanned) return;
        Pass(now);
        IsHeld = !IsHeld;
    }

    public void End(Instant now, bool isLost)
    {
        Pass(now);
        (Ended, IsLost, IsHeld) = (now, isLost, false);
    }

    /// <summary>The flight as the player takes it.</summary>
    public object?[] ToRow(List<Node> machines, int placeOfLabel, int? hue, Func<Instant, TimeSpan> onClock) =>
    [
        machines.IndexOf(delivery.From),
        machines.IndexOf(delivery.To),
        delivery.Number,
        placeOfLabel,
        (Hue)(hue ?? -1),
        IsLost ? Lost : IsHeld ? Held : Arrives,
        .. Path.SelectMany(point => new object[] { onClock(point.At), point.Percent }),
    ];

    private void Pass(Instant now)
    {
        var (since, percent) = _path[^1];
        var share = IsHeld || now == since ? 0 : Math.Min(1, (now - since) / (delivery.Due - since));
        _path.Add((now, percent + (int)((100 - percent) * share)));
    }
}
