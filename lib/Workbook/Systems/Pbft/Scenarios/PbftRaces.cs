using Workbook.Check;
using Workbook.Sim;
using static Workbook.Pbft.ServiceAttacks;

namespace Workbook.Pbft;

/// <summary>
/// Runs in which a lie or a fault comes at the worst moment, which random ones rarely hit.
/// </summary>
public static class PbftRaces
{
    /// <summary>A lying primary only repeats its new view, to restart the timers.</summary>
    /// <param name="schedule">The seed, or a whole schedule.</param>
    public static ScenarioRun RepeatedNewView(Schedule schedule) => BootCluster(schedule, liar: "r1").Play(pbft =>
    {
        pbft.Run.Network.Hold(held => held.Message is PrePrepare { View: 0 });
        pbft.Do("c1", client => client.Put("x", "1")).RunFor(200.Milliseconds());
        var viewChanges = LiarOf(pbft).GetReceived<ViewChange>().DistinctBy(change => change.Signer);
        var newView = new NewView(View: 1, [.. viewChanges], PrePrepares: []);

        // The copies span several view timeouts, and more if the schedule stretches deadlines.
        for (var copy = 0; copy < 20 * schedule.DeadlineFactor; copy++)
            SendAsLiar(pbft, newView, "r0", "r2", "r3").RunFor(30.Milliseconds());
        pbft.Run.Judge(Property.Answered, pbft.DescribeUnanswered());
    });

    /// <summary>r3 misses two view changes, and then the others need its vote.</summary>
    /// <inheritdoc cref="RepeatedNewView"/>
    public static ScenarioRun TwoViewsBehind(Schedule schedule) => BootCluster(schedule, liar: "r0").Play(pbft =>
    {
        pbft.Partition("r3").Do("c1", client => client.Put("x", "1")).RunFor(200.Milliseconds());
        SendAsLiar(pbft, new ViewChange(View: 1, StableCheckpoint.Initial, Certificates: []), "r1", "r2")
            .RunFor(200.Milliseconds());
        pbft.Quiesce(["x"]);
    });

    /// <summary>
    /// Only r3 times out. The liar r1 helps it to draw the others into view 1, and never starts
    /// that view.
    /// </summary>
    /// <inheritdoc cref="RepeatedNewView"/>
    public static ScenarioRun DrawnIntoView(Schedule schedule) => BootCluster(schedule, liar: "r1").Play(pbft =>
    {
        pbft.Partition("r3", "c1").Do("c1", client => client.Put("x", "1")).RunFor(200.Milliseconds());
        SendAsLiar(pbft, new ViewChange(View: 1, StableCheckpoint.Initial, Certificates: []), "r0", "r2")
            .Quiesce(["x"]);
    });

    /// <summary>A backup votes far above the high water mark, to fill the others' logs.</summary>
    /// <inheritdoc cref="RepeatedNewView"/>
    public static ScenarioRun FarVote(Schedule schedule) => BootCluster(schedule, liar: "r3").Play(pbft =>
    {
        const long farNumber = 1000;
        SendAsLiar(pbft, new Prepare(View: 0, farNumber, Request.Null), "r1").RunFor(5.Milliseconds());
        var violation = new Violation(PbftMonitor.BoundedLog, $"r1 logs a vote for number {farNumber}.")
        {
            Headline = "A liar can fill the log",
        };
        pbft.Run.Judge(pbft["r1"].Log.ContainsKey(farNumber) ? violation : null);
    });
}
