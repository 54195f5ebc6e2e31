using System.Diagnostics;
using Workbook.Memcache;
using Workbook.Sim;

namespace Workbook.Benchmarks;

/// <summary>
/// A day of two clusters with 1,000 web servers: each does something once a minute, and every
/// thirtieth time it writes.
/// </summary>
internal static class MemcacheBenchmark
{
    public static int Run()
    {
        const int webServers = 1000;
        var clock = Stopwatch.StartNew();
        var site = new MemcacheSite(
            webServers / 2, judgesOwnWrites: false, seed: Schedule.Times(1) with { Trace = TraceLimit.Off });
        var operations = 0;
        foreach (var server in site.WebServers)
        {
            site.Do(server, async web =>
            {
                while (true)
                {
                    await web.Pause(web.Dice.NextExponential(60).Seconds());
                    var key = $"k{web.Dice.Next(10_000)}";
                    if (web.Dice.Chance(1 / 30.0)) await web.Write(key, $"{operations}");
                    else await web.Read(key);
                    operations++;
                }
            });
        }

        site.RunFor(TimeSpan.FromDays(1));
        Console.WriteLine($"A day of {webServers:N0} web servers: {operations:N0} operations, "
            + $"{site.Database.Queries:N0} queries to the database, {clock.Elapsed.TotalSeconds:0.0} s.");
        return 0;
    }
}
