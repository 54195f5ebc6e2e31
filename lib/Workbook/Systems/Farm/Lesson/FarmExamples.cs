using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Farm.FarmStories;

namespace Workbook.Farm;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class FarmExamples
{
    /// <summary>C1 and C2 both add 1 to x.</summary>
    /// <param name="delay">The delay before C2 begins.</param>
    public static FarmCluster RunTwoIncrements(TimeSpan delay, FarmRules? rules = null) =>
        new FarmCluster(regions: 1, clients: 2, rules: rules)
            .SetTitle("Two transactions add 1 to x")
            .DrawFromNow("B1", "C1", "P1", "C2")
            .Do("C1", client => client.Run(Increment))
            .RunFor(delay)
            .Do("C2", client => client.Run(Increment))
            .RunFor(200.Microseconds())
            .Explain(ExplainIncrement);

    /// <summary>Counts how many of two increments commit, as the head start varies.</summary>
    public static Table CompareHeadStarts()
    {
        return Table.Of(
            "Two machines add 1 to x",
            [0, 1, 2, 3, 7, 20],
            ("C2 starts later by (µs)", delay => delay),
            ("commits", delay => CountCommits(RunTwoIncrements(delay.Microseconds()))),
            ("x", delay => ReadX(RunTwoIncrements(delay.Microseconds()))));

        static int CountCommits(FarmCluster farm) =>
            farm.History.Transactions.Count(transaction => transaction.Outcome == TransactionOutcome.Committed);

        static long ReadX(FarmCluster farm) => farm["P1"].Objects["x"].Value;
    }

    /// <summary>Measures a transaction while the CPU of x's primary is busy for 100 ms.</summary>
    public static TimeSpan MeasureWhileBusy(Func<FarmTransaction, Task> code)
    {
        var farm = new FarmCluster(regions: 1, clients: 1);
        farm.Invoke<FarmMachine>("P1", machine => machine.OccupyCpu(100.Milliseconds()));

        var start = farm.Run.Now;
        farm.Transact("C1", code);
        return farm.Run.Now - start;
    }

    private static string? ExplainIncrement(TraceRecord record) => (record.Kind, record.Message) switch
    {
        (TraceKind.Sent, LockReply { IsLocked: true }) => $"P1 locks x for {record.Peer}.",
        (TraceKind.Sent, LockReply) => $"{record.Peer} comes too late, so P1 refuses, and {record.Peer} aborts.",
        (TraceKind.Sent, WriteRecord { Record: CommitBackup }) => $"{record.Node} gives B1 the new value.",
        (TraceKind.Sent, WriteRecord { Record: CommitPrimary }) => $"{record.Node} tells P1 to install it.",
        _ => null,
    };
}
