using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>Shows the cost of transactions.</summary>
public static class TransactionFigures
{
    /// <summary>
    /// Compares simple locking (§9.5.2) with two-phase locking (§9.5.3). Ten clients each read
    /// their own record, and some then need a popular one. An operation takes 1 ms, and a commit 2
    /// ms.
    /// </summary>
    public static Figure SimpleAgainstTwoPhase()
    {
        double[] shares = [5, 10, 20, 50, 100];
        double[] late = [.. shares.Select(share => Rate(share / 100, isSimple: false))];
        return new Figure("Late locking pays if few need the record")
            .XAxis("transactions that need the record", "%")
            .YAxis("transactions per second")
            .Layout("yaxis.rangemode", "tozero")
            .Line(shares, shares.Select(share => Rate(share / 100, isSimple: true)), "all locks first")
            .Line(shares, late, "at first use")
            .Note(shares[0], late[0], "few need it: the largest gain");
    }

    /// <summary>
    /// Measures how long a crashed coordinator keeps a record locked, for one machine and for a
    /// Raft group.
    /// </summary>
    public static Figure Blocked()
    {
        double[] outages = [0.5, 1, 2, 4];
        double[] replicated = [.. Waits(3, "x")];
        return new Figure("A replicated coordinator ends the wait early")
            .XAxis("the machine is down for", "s")
            .YAxis("a reader waits", "s")
            .Line(outages, Waits(1, "x"), "one machine")
            .Line(outages, replicated, "a Raft group of three")
            .Line(outages, Waits(1, "u"), "one machine, a record that is not locked")
            .Note(outages[^2], replicated[^2], "the wait ends after one election");

        IEnumerable<double> Waits(int replicas, string record) =>
            outages.Select(outage => TransactionExamples.Blocked(outage.Seconds(), replicas, record).TotalSeconds);
    }

    internal static double Rate(double share, bool isSimple) => new ClosedLoop(10, client =>
    {
        var isNeeded = client.Random.Chance(share);
        var own = 1.Milliseconds();
        var more = isNeeded ? 1.Milliseconds() : TimeSpan.Zero;
        var commit = 2.Milliseconds();
        if (isSimple) return new Route("transaction").To("the record", own + more + commit);
        return isNeeded
            ? new Route("transaction").Wait(own).To("the record", more + commit)
            : new Route("transaction").Wait(own + commit);
    })
    {
        Latency = Delay.Constant(TimeSpan.Zero),
    }.Run(20.Seconds()).Rate;
}
