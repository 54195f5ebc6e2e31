using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.VirtualMachineFt;

/// <summary>The opening of a <see cref="VirtualMachineStage"/>. A message takes 10 ms.</summary>
internal static class VirtualMachineStageScenarios
{
    private const string FirstRequest = "1ms c1 add 1";
    private const string SecondRequest = "61ms c2 add 1";
    private const string CutAndRequest = "130ms cut s1 s2; 140ms c1 add 1";
    private const string CrashAndRequest = "190ms crash s1; 1340ms c2 add 1";

    public static StageScenario Failover { get; } = new("A failover",
    [
        new("A ticket machine has a twin.",
            "A program adds 1 to a counter, and gives out that number. It runs on the **primary**, which has just "
            + "served Alice. In case that computer dies, a **backup** runs the same program.")
        {
            Script = $"seed 1; without {nameof(FtRules.HoldOutput)}; {FirstRequest}",
            Until = 60.Milliseconds(),
        },
        new("The twins stay in step.",
            "The primary never sends its counter. It sends each input, as a **log** entry: the arrows. The backup "
            + "computes the same 12 from the same input, and throws its own ticket away.")
        {
            ButtonLabel = "Serve Bob",
            EquivalentPictureMove = "c2 add 1",
            Script = SecondRequest,
            Until = 120.Milliseconds(),
        },
        new("Alice gets ticket 13.",
            "The log entry is lost on the way, so the backup is one step behind. The primary will send the entry "
            + "again, if it lives that long.")
        {
            ButtonLabel = "Cut the link, serve Alice",
            EquivalentPictureMove = "cut s1 s2",
            Script = CutAndRequest,
            Until = 180.Milliseconds(),
        },
        new("Bob gets ticket 13, too.",
            "The backup has never heard of Alice’s last request, so it counts on from 12. A single computer would "
            + "never give out a number twice.")
        {
            ButtonLabel = "Crash the primary",
            Guess = new(
                "The primary dies. After a second of silence, the backup takes over. Which ticket does Bob get next?",
                ["13", "14", "None"],
                "13"),
            EquivalentPictureMove = "crash s1",
            Script = CrashAndRequest,
            Until = 1.38.Seconds(),
            MaxPlaybackSeconds = 7,
        },
        new("This time, the ticket waits.",
            "The **Output Rule**: the primary holds each answer until the backup confirms that it has the log "
            + "entry. The primary has counted to 13, but Alice doesn't know that.")
        {
            ButtonLabel = "Try it with a rule",
            Script = $"seed 1; {FirstRequest}; {SecondRequest}; {CutAndRequest}",
            SkipTo = 120.Milliseconds(),
            Until = 180.Milliseconds(),
        },
        new("The same attack fails.",
            "The first 13 dies with the primary, and nobody has seen it. So Bob may have 13. Alice asks again, "
            + "and gets 14. To both of them, one computer was slow for a second.")
        {
            ButtonLabel = "Crash the primary",
            EquivalentPictureMove = "crash s1",
            Script = CrashAndRequest,
            Until = 1.48.Seconds(),
            MaxPlaybackSeconds = 7,
        },
    ]);
}
