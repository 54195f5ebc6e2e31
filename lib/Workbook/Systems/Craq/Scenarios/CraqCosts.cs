using System.Globalization;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>
/// Measures a chain with the paper's request costs. Clients keep the servers busy with 500
/// outstanding queries. A query takes 50 µs, based on a plain chain's 20,000 per second. Asking the
/// tail takes 12.6 µs, based on one point in Figure 6.
/// </summary>
internal static class CraqCosts
{
    private const int ReaderCount = 500;

    private static readonly TimeSpan Duration = 2.Seconds();
    private static readonly TimeSpan QueryCost = 50.Microseconds();
    private static readonly TimeSpan VersionQueryCost = 12.6.Microseconds();
    private static readonly TimeSpan WriteCost = 30.Microseconds();
    private static readonly TimeSpan AckCost = 5.Microseconds();

    public static string DescribeTailOnlyCost()
    {
        var plainRate = MeasureThroughput(servers: 3, isPlain: true).Rate;
        var craqRate = MeasureThroughput(servers: 3).Rate;
        return string.Create(CultureInfo.InvariantCulture,
            $"Three servers answer {plainRate:N0} queries a second instead of {craqRate:N0}.");
    }

    /// <summary>
    /// Measures the queries per second, and how many of them had to ask the tail.
    /// </summary>
    /// <param name="isPlain">Whether the tail answers all queries, as in a plain chain.</param>
    public static (double Rate, double VersionQueryRate) MeasureThroughput(
        int servers, double writesPerSecond = 0, bool isPlain = false)
    {
        NodeId[] chain = [.. Enumerable.Range(1, servers).Select(number => (NodeId)$"s{number}")];
        var tailIndex = servers - 1;
        var dirtyVersionsByServer = new int[servers];
        var versionQueries = 0;
        Route[] queryRoutes = [.. chain.Select(BuildQueryRoute)];
        var writeRoute = BuildWriteRoute();

        var load = new ClosedLoop(ReaderCount + 1, ChooseRoute) { Latency = Delay.Constant(100.Microseconds()) };
        var results = load.Run(Duration);
        return (results["query"].Rate, versionQueries / Duration.TotalSeconds);

        // The last client writes, and does not wait for answers.
        Route ChooseRoute(LoadClient client)
        {
            if (client.Number <= ReaderCount) return client.Random.Pick(queryRoutes);
            var pause = writesPerSecond > 0 ? client.Random.NextExponential(1 / writesPerSecond).Seconds() : Duration;
            return new Route("writer").Wait(pause).Ask([writeRoute], answers: 0);
        }

        // Then runs its function when a request gets there, and null means no further step.
        Route BuildQueryRoute(NodeId server, int index) => new Route("query")
            .To(isPlain ? chain[tailIndex] : server, QueryCost)
            .Then(_ => dirtyVersionsByServer[index] > 0 ? AskTail() : null);

        Route AskTail()
        {
            versionQueries++;

            // ToAll makes a round trip, so the query goes on at its own server. To would move the
            // query to the tail.
            return new Route("question").AskAll([chain[tailIndex]], VersionQueryCost);
        }

        // A write is dirty at each server before the tail, until its acknowledgment comes back.
        Route BuildWriteRoute()
        {
            var route = new Route("write");
            for (var index = 0; index <= tailIndex; index++)
            {
                route = route.To(chain[index], WriteCost);
                route = WithDirtyCountChange(route, index, change: index == tailIndex ? 0 : 1);
            }

            for (var index = tailIndex - 1; index >= 0; index--)
            {
                route = route.To(chain[index], AckCost);
                route = WithDirtyCountChange(route, index, change: -1);
            }

            return route;
        }

        Route WithDirtyCountChange(Route route, int index, int change) => route.Then(_ =>
        {
            dirtyVersionsByServer[index] += change;
            return null;
        });
    }
}
