using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The faults that some runs really had. A pass says nothing about others.</summary>
internal sealed class TriedFaults
{
    private readonly Dictionary<FaultEffect, TimeSpan> _longestByEffect;

    private TriedFaults(Dictionary<FaultEffect, TimeSpan> longestByEffect) => _longestByEffect = longestByEffect;

    public IReadOnlyCollection<FaultEffect> Effects => _longestByEffect.Keys;

    /// <summary>Null for a run without faults.</summary>
    public static TriedFaults? Of(Simulation run) =>
        run.FaultMeter.Read() is { Count: > 0 } faults ? new TriedFaults(faults) : null;

    public static TriedFaults? Combine(TriedFaults? first, TriedFaults? second)
    {
        if (first is null || second is null) return first ?? second;

        var longestByEffect = new Dictionary<FaultEffect, TimeSpan>(first._longestByEffect);
        foreach (var (effect, length) in second._longestByEffect)
            FaultMeter.KeepLongest(longestByEffect, effect, length);
        return new(longestByEffect);
    }

    /// <summary>
    /// <c>The runs tried crashes (up to 2 s) and duplicate messages</c>. Each kind has its own
    /// length, because a long crash proves nothing about a long partition.
    /// </summary>
    public override string ToString()
    {
        // Words.List would leave out the last kinds of a long list.
        var kinds = _longestByEffect.Keys.Order().Select(Describe).ToList();
        var list = kinds.Count == 1 ? kinds[0] : $"{string.Join(", ", kinds.SkipLast(1))} and {kinds[^1]}";
        return $"The runs tried {list}";
    }

    private string Describe(FaultEffect effect)
    {
        var name = effect switch
        {
            FaultEffect.Crash => "crashes",
            FaultEffect.CrashWithoutRestart => "crashes without a restart",
            FaultEffect.Pause => "pauses",
            FaultEffect.Cut => "cut links",
            FaultEffect.Delay => "delays",
            FaultEffect.Loss => "message loss",
            FaultEffect.Duplicate => "duplicate messages",
            FaultEffect.WrongClock => "wrong clocks",
            _ => "disk faults",
        };
        var longest = _longestByEffect[effect];
        return longest == TimeSpan.Zero ? name : $"{name} (up to {Words.RoundTimeUp(longest)})";
    }
}
