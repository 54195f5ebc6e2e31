using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>The path of one message across a stage, as its progress over time.</summary>
internal sealed class StageFlight(Delivery delivery, string label, Instant sentAt)
{
    // Player/stage-recording.js has the same numbers.
    private const int ArrivesCode = 0;
    private const int LostCode = 1;
    private const int HeldCode = 2;

    private readonly List<(Instant At, int Percent)> _path = [(sentAt, 0)];

    public Delivery Delivery => delivery;

    public Instant SentAt => _path[0].At;

    /// <summary>The words on it; empty for a routine message, which is drawn as a dot.</summary>
    public string Label { get; set; } = label;

    /// <summary>When it arrived or was lost; null until then.</summary>
    public Instant? EndedAt { get; private set; }

    public bool IsLost { get; private set; }

    public bool IsHeld { get; private set; }

    /// <summary>The points of its way. A traveling message has its arrival as the last.</summary>
    public IEnumerable<(Instant At, int Percent)> Path =>
        EndedAt is null && !IsHeld ? _path.Append((delivery.Due, 100)) : _path;

    private int StatusCode => this switch
    {
        { IsLost: true } => LostCode,
        { IsHeld: true } => HeldCode,
        _ => ArrivesCode,
    };

    /// <summary>Notices that the message has been held back or released.</summary>
    public void UpdateHold(Instant now)
    {
        // A held message has no delivery in the event queue.
        var isHeldNow = !delivery.IsPlanned;
        if (IsHeld == isHeldNow) return;
        AddPathPoint(now);
        IsHeld = isHeldNow;
    }

    public void End(Instant now, bool isLost)
    {
        AddPathPoint(now);
        EndedAt = now;
        IsLost = isLost;
        IsHeld = false;
    }

    /// <summary>The flight as the player takes it.</summary>
    public object?[] ToRow(List<Node> machines, int labelIndex, int? hue, Func<Instant, TimeSpan> toStageTime) =>
    [
        machines.IndexOf(delivery.From),
        machines.IndexOf(delivery.To),
        delivery.NumberOnLink,
        labelIndex,
        Hue.FromNumber(hue),
        StatusCode,
        .. Path.SelectMany(point => new object[] { toStageTime(point.At), point.Percent }),
    ];

    private void AddPathPoint(Instant now)
    {
        var (since, percent) = _path[^1];
        var hasMoved = !IsHeld && now != since;
        var shareOfRemainingWay = hasMoved ? Math.Min(1, (now - since) / (delivery.Due - since)) : 0;
        var gainedPercent = (int)((100 - percent) * shareOfRemainingWay);
        _path.Add((now, percent + gainedPercent));
    }
}
