using Workbook.Check;

namespace Workbook.Sundr;

public sealed partial record SundrRules
{
    /// <summary>The seeds to explore, because not every power failure loses a vector.</summary>
    private const int PowerFailureSeeds = 100;

    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. The source “L18” is lecture 18.
    /// </summary>
    public static RuleTable<SundrRules> Table { get; } = new("SUNDR", isShrunk: false)
    {
        { nameof(SignWholeHistory), "§3.1",
            "the server hides one change but shows the changes that depend on it",
            SundrScenarios.Release },
        { nameof(SignFetches), "§3.1, L18",
            "a reader gets one file from an old log and another from the current log",
            SundrScenarios.MixedRelease },
        { nameof(RememberOwnLast), "§2, §3.3.2",
            "the server erases the evidence of a stale read",
            SundrScenarios.Rollback },
        { nameof(RequireTotalOrder), "§3.3.2",
            "the server joins two forks, and nobody notices",
            SundrScenarios.Joined },
        { nameof(NamePendingOperations), "§3.4.2",
            "the server uses an unfinished read to join two forks",
            SundrScenarios.OtherWorld },
        { nameof(WaitForPendingWrites), "§3.4.2",
            "the server passes off an old, hidden write as a new one",
            SundrScenarios.LateChange },
        { nameof(CheckBlockHashes), "§3.3.1",
            "the server replaces a file's contents",
            SundrScenarios.OtherText },
        { nameof(CheckGroupMembership), "§2, §3.1",
            "any user with a key can change any group's files",
            SundrScenarios.Intruder },
        { nameof(FlushBeforeReplying), "§5.3",
            "an honest server looks like a liar after a power failure",
            SundrScenarios.PowerFailure, PowerFailureSeeds },
        { nameof(TimestampBox), "§3.2", "nobody ever learns of a fork", () => CompareDetectionTimes() },
        { nameof(DeclareOperations), "§3.4", "one slow user holds up all", () => CompareThroughput() },
    };

    private static string CompareDetectionTimes()
    {
        const double checkEverySeconds = 6;
        var secondsWithBox = SundrCosts.MeasureDetectionTimes(checkEverySeconds, forks: 20).Mean;
        var rulesWithoutBox = All with { TimestampBox = false };
        var secondsWithoutBox = SundrCosts.MeasureDetectionTime(checkEverySeconds, seed: 1, rulesWithoutBox);
        var outcome = secondsWithoutBox is { } seconds ? $"{seconds:0.0} s" : "it is still hidden after an hour";
        return $"A fork is detected after {secondsWithBox:0.0} s on average; without the box {outcome}.";
    }

    private static string CompareThroughput()
    {
        var concurrentRate = SundrCosts.MeasureThroughput(SundrDesign.Concurrent);
        var serializedRate = SundrCosts.MeasureThroughput(SundrDesign.Serialized);
        return $"Five users, one of them 200 ms away: {concurrentRate:N0} operations a second; "
            + $"without {serializedRate:0}.";
    }
}
