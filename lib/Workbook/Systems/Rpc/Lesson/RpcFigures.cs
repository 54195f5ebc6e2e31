using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// Shows how often a server executes a call that the client resends until it gets a reply.
/// </summary>
public static class RpcFigures
{
    private static readonly double[] Losses = [0, 0.1, 0.2, 0.3, 0.4, 0.5];

    /// <summary>
    /// Measures how many calls are executed more than once as the network loses more messages.
    /// </summary>
    /// <param name="calls">The number of calls per point.</param>
    public static Figure DuplicateExecutions(int calls = 2_000)
    {
        var atMostOnce = Measure(RpcRules.All);
        var bestEffort = Measure(RpcRules.All with { FilterDuplicates = false });
        var lost = Losses.Select(loss => 100 * loss).ToList();
        return new Figure("Best effort executes some calls more than once")
            .Line(lost, lost, "predicted")
            .Scatter(lost, bestEffort, "best effort")
            .Scatter(lost, atMostOnce, "at most once")
            .XAxis("messages lost", "%")
            .YAxis("calls", "%");

        IEnumerable<double> Measure(RpcRules rules) =>
            Explore.Measure(Losses.Length, point => 100 * ShareDoneAgain(Losses[point], calls, rules));
    }

    /// <summary>The fraction of calls that are executed more than once.</summary>
    internal static double ShareDoneAgain(double loss, int calls, RpcRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()), Loss = loss };
        var store = new RpcCluster(1, Schedule.FromSeed(1) with { Trace = TraceLimit.Off }, rules, network);
        var (server, again) = (store.Run.Process<RpcServer>(RpcCluster.Server), 0);
        for (var call = 0; call < calls; call++)
        {
            var before = server.Done;
            store.Put("k", "1");
            if (server.Done > before + 1) again++;
        }

        return (double)again / calls;
    }
}
