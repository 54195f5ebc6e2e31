using Workbook.Sim;
using static Workbook.Spanner.SpannerStories;

namespace Workbook.Spanner;

/// <summary>The notebook's example run, which goes the same way every time.</summary>
public static class SpannerExamples
{
    /// <summary>c1 moves 1 from x to y, which takes two-phase commit between two groups.</summary>
    public static SpannerCluster RunTwoGroupTransfer()
    {
        var bank = new SpannerCluster(network: SteadyNetwork).RunUntilLeaders();

        // The first transaction finds the leaders.
        bank.Transact(Transfer("x", "y", 0)).RunFor(20.Milliseconds());

        bank.SetTitle("A transfer between two groups");
        bank.DrawFromNow().Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Read) => "c1 reads x from A's leader and y from B's. Each leader locks its record.",
            (TraceKind.Sent, CommitRequest) => "c1 sends the new values, and picks group A as the coordinator.",
            (TraceKind.Sent, Prepared) => $"{record.Node} replicates its vote in group B, and then sends it.",
            (TraceKind.Sent, Decided) =>
                $"{record.Node} replicates the decision, and announces it. The pause is commit wait.",
            _ => null,
        });
        return bank.Transact(Transfer("x", "y", 1)).RunFor(ShortPause / 2);
    }
}
