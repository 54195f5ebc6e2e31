using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// The faults and limits that a search has left out. Every verdict that depends on them takes its
/// words from here: <c>without crashes, lost messages or more than 2 early timers</c>.
/// </summary>
public sealed class Omissions
{
    private static readonly Omission[] AllFaults =
    [
        new(FaultEffect.Crash, "crashes"),
        new(FaultEffect.Loss, "lost messages"),
        new(FaultEffect.Duplicate, "duplicates"),
        new(FaultEffect.Cut, "cut links"),
        new(FaultEffect.Pause, "pauses"),
        new(FaultEffect.WrongClock, "wrong clocks"),
        new(FaultEffect.BadDisk, "disk faults"),
        new(FaultEffect.Delay, "extra delays"),
    ];

    private readonly Omission[] _omissions;

    private Omissions(IEnumerable<Omission> omissions) => _omissions = [.. omissions];

    /// <param name="Fault">The fault that was not tried at all; null for a limit.</param>
    /// <param name="Phrase">The words that follow “without”.</param>
    private sealed record Omission(FaultEffect? Fault, string Phrase);

    internal static Omissions None { get; } = new([]);

    /// <summary>All faults that were not tried.</summary>
    public static Omissions AllBut(params IReadOnlyCollection<FaultEffect> tried)
    {
        var omissions = new Omissions(AllFaults).Except(tried);
        if (tried.Contains(FaultEffect.CrashWithoutRestart))
            omissions = omissions.Narrow(FaultEffect.Crash, "restarts");
        if (tried.Contains(FaultEffect.Cut)) omissions = omissions.Narrow(FaultEffect.Loss, "losses on working links");
        return omissions;
    }

    /// <summary>The faults that these runs could have had, and did not have.</summary>
    internal static Omissions Of(RunCoverage coverage)
    {
        if (!coverage.HasNodes) return None;

        var omissions = AllBut(coverage.Faults?.Effects ?? []);
        if (!coverage.HasFiles) omissions = omissions.Except(FaultEffect.BadDisk);
        if (coverage.SentMessages > 0) return omissions;
        return omissions.Except(FaultEffect.Loss, FaultEffect.Duplicate, FaultEffect.Cut, FaultEffect.Delay);
    }

    /// <summary>Does not mention these faults.</summary>
    public Omissions Except(params IReadOnlyCollection<FaultEffect> faults) =>
        new(_omissions.Where(omission => omission.Fault is not { } fault || !faults.Contains(fault)));

    /// <summary>Adds a limit, such as <c>links slower than 40 ms</c>.</summary>
    public Omissions And(string limit) => new([.. _omissions, new(Fault: null, limit)]);

    /// <summary>Adds that no event could be postponed by more than the slack.</summary>
    internal Omissions WithSlack(TimeSpan slack)
    {
        var others = Except(FaultEffect.Delay);
        if (slack == TimeSpan.MaxValue) return others;
        return others.And(slack == TimeSpan.Zero ? "early timers" : $"timers that are over {Words.Time(slack)} early");
    }

    /// <summary>Adds the limits of a search of all orders.</summary>
    /// <param name="bounds">The bounds of the search.</param>
    /// <param name="hasTimers">Whether the bound on early timers can matter.</param>
    /// <param name="usesSeed">Whether the scenario depends on its seed.</param>
    internal Omissions Within(Bounds bounds, bool hasTimers, bool usesSeed)
    {
        var omissions = Except(FaultEffect.Delay)
            .Limit(FaultEffect.Crash, bounds.Crashes, "crash", "crashes")
            .Limit(FaultEffect.Loss, bounds.Losses, "lost message")
            .Limit(FaultEffect.Duplicate, bounds.Duplicates, "duplicate");
        var hasOwnCrashes = _omissions.Length > 0 && !_omissions.Contains(new(FaultEffect.Crash, "crashes"));
        if (bounds.Crashes == 0 && hasOwnCrashes) omissions = omissions.And("crashes beyond the scenario's own");
        if (bounds is { Crashes: > 0, Crashing: [_, ..] nodes })
            omissions = omissions.And($"crashes of nodes other than {Words.List(nodes.Select(node => node.Name))}");

        var slack = bounds.EarlyTimers == 0 ? TimeSpan.Zero : bounds.GivenSlack ?? TimeSpan.MaxValue;
        if (hasTimers) omissions = omissions.And("delays that only a clock would show");
        if (hasTimers || slack < TimeSpan.MaxValue) omissions = omissions.WithSlack(slack);
        if (hasTimers && slack > TimeSpan.Zero)
            omissions = omissions.Limit(FaultEffect.Delay, bounds.EarlyTimers ?? 0, "early timer");

        if (!usesSeed) return omissions;
        return omissions.And($"the random draws of more than {Words.Count(Math.Max(1, bounds.Seeds), "seed")}");
    }

    /// <summary>Ends a claim with what was left out, if anything, and with a period.</summary>
    /// <param name="claim">Such as <c>Nothing went wrong in 100 runs</c>.</param>
    public string Qualify(string claim)
    {
        if (_omissions.Length == 0) return $"{claim}.";

        var phrases = _omissions.Select(omission => omission.Phrase).ToList();
        var list = phrases.Count == 1 ? phrases[0] : $"{string.Join(", ", phrases.SkipLast(1))} or {phrases[^1]}";
        return $"{claim}, without {list}.";
    }

    /// <summary>Renames a fault that was not tried, because a similar one was.</summary>
    private Omissions Narrow(FaultEffect fault, string phrase) =>
        new(_omissions.Select(omission => omission.Fault == fault ? omission with { Phrase = phrase } : omission));

    private Omissions Limit(FaultEffect fault, int bound, string noun, string? plural = null) =>
        bound == 0 ? this : Except(fault).And($"more than {Words.Count(bound, noun, plural)}");
}
