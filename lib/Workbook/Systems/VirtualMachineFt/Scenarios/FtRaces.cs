using Workbook.Check;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// Runs in which a message or a crash comes at the worst moment, which random faults rarely hit.
/// The seed draws only the delays of messages.
/// </summary>
public static class FtRaces
{
    /// <summary>
    /// One log entry is lost after a quiet time. The primary must not give up on its backup for
    /// that, because the primary crashes next.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun LostEntryThenCrash(Schedule schedule) => new FtCluster(seed: schedule).Play(pair =>
    {
        var network = pair.Run.Network;
        pair.Request("c1");
        pair.RunFor(50.Milliseconds());

        // The first entry is held for good, which is the same as losing it.
        network.Hold(held => held.Message is LogEntries && network.Held.Count == 0);
        pair.Request("c2");
        pair.Crash("s1").Ask("c1", "ask").FinishWithoutRestarts();
    });

    /// <summary>
    /// Acknowledgments are late for a moment after a quiet time. The primary must not give up on
    /// its backup for that, because the primary crashes next.
    /// </summary>
    /// <inheritdoc cref="LostEntryThenCrash"/>
    public static ScenarioRun SlowAck(Schedule schedule) => new FtCluster(Programs.Ledger, schedule).Play(pair =>
    {
        pair.RunFor(1.2.Seconds());
        pair.Run.Network.Hold(held => held.Message is LogAck or DiskReply);
        pair.Ask("c1", "ask").RunFor(100.Milliseconds());
        pair.Run.Network.ReleaseAll();
        pair.RunFor(50.Milliseconds());
        pair.Crash("s1").Ask("c2", "ask").FinishWithoutRestarts();
    });
}
