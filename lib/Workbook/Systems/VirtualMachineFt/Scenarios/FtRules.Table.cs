using Workbook.Check;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

public sealed partial record FtRules
{
    /// <summary>
    /// Each rule, with its source (a section of the paper, "L4" for lecture 4, or "ours"), the harm
    /// that it prevents, and a scenario that goes wrong without it.
    /// </summary>
    public static RuleTable<FtRules> Table { get; } = new("Fault-tolerant virtual machines", isShrunk: false)
    {
        { nameof(HoldOutput), "§2.2",
            "the backup never hears of an answered request, and gives out 11 again",
            FtScenarios.ElevenTwice },
        { nameof(LogOutput), "§2.2",
            "the backup goes live too early, and contradicts the primary's answer",
            FtScenarios.ShortcutToMidnight },
        { nameof(ReplayAtInstruction), "§2.1", "the backup sees the same events in another order",
            FtScenarios.Midnight },
        { nameof(ReplayClock), "§2.1", "primary and backup read different times", FtScenarios.Stamp },
        { nameof(UseBounceBuffer), "§3.4, L4",
            "only the primary sees a packet before its interrupt",
            FtScenarios.HalfAPacket },
        { nameof(StayBehindLog), "§3.2",
            "the backup runs past the instruction where an interrupt belongs",
            FtScenarios.AheadOfTheLog },
        { nameof(ReplayWholeLog), "§2.3", "the backup forgets requests that it has acknowledged",
            FtScenarios.FarBehind },
        { nameof(ReissueDisk), "§3.4",
            "after a failover, the virtual machine waits forever for the disk",
            FtScenarios.LostCompletion },
        { nameof(TestAndSet), "§2.3", "split brain: both computers serve clients", FtScenarios.Partition },
        { nameof(NumberWrites), "ours", "a dead primary's late write overwrites newer data", FtScenarios.OldWrite },
        { nameof(SlowPrimary), "§3.2",
            "a slow backup falls further and further behind",
            FtCosts.DescribeCostOfLag },
        new RuleExplanation(nameof(LogOutput), "the answer waits for a log entry that takes s2 past the grading")
        {
            When = record => record is { Kind: TraceKind.Delivered, Peer.Name: "s1", Message: Packet },
        },
        new RuleExplanation(nameof(NumberWrites), "the disk refuses this outdated write")
        {
            When = record => record is { Kind: TraceKind.Delivered, Peer.Name: "s1", Message: WriteBlock },
        },
        new RuleExplanation(nameof(ReplayAtInstruction), "s2 ignores its own timer, and takes the packet here"),
        new RuleExplanation(nameof(ReplayClock), "s2 takes s1's time from the log"),
        new RuleExplanation(nameof(StayBehindLog), "s2 waits for the log, and takes the tick here, too"),
        new RuleExplanation(nameof(UseBounceBuffer), "the packet stays hidden until its interrupt"),
    };
}
