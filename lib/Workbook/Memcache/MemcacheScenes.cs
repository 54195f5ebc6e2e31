using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>
/// Runs that show what each precaution is for. All times are shorter than a real site's, so that
/// much happens in half a second.
/// </summary>
public static class MemcacheScenes
{
    private static readonly TimeSpan Length = 500.Milliseconds();
    private static readonly string[] Keys = ["a", "b", "c"];
    private static readonly MemcacheOptions Short = new()
    {
        Lag = 60.Milliseconds(),
        LeaseFor = 100.Milliseconds(),
        GutterFor = 150.Milliseconds(),
    };

    /// <summary>
    /// Two regions. Each key has one writer, which waits until its last write is everywhere. Some
    /// messages are late, and others are lost.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    /// <param name="rules">The precautions.</param>
    public static SceneRun Site(Schedule schedule, MemcacheRules? rules = null) =>
        Play(
            new MemcacheSite(2, true, false, false, true, schedule, rules, Short, Uneven),
            [("a", "c1"), ("b", "c3"), ("c", "c5")]);

    /// <summary>Two web servers write the same key.</summary>
    /// <inheritdoc cref="Site"/>
    public static SceneRun TwoWriters(Schedule schedule, MemcacheRules? rules = null) =>
        Play(
            new MemcacheSite(2, false, false, false, false, schedule, rules, Short, Uneven),
            [("a", "c1"), ("a", "c2"), ("b", "c1"), ("b", "c3")]);

    /// <summary>Cluster X is cold, and copies missing values from Y.</summary>
    /// <inheritdoc cref="Site"/>
    public static SceneRun ColdCluster(Schedule schedule, MemcacheRules? rules = null) =>
        Play(
            new MemcacheSite(2, false, true, false, true, schedule, rules, Short, Uneven),
            [("a", "c1"), ("b", "c3"), ("c", "c4")]);

    /// <summary>X's cache crashes now and then, and the gutter takes over.</summary>
    /// <inheritdoc cref="Site"/>
    public static SceneRun DeadServer(Schedule schedule, MemcacheRules? rules = null)
    {
        var site = new MemcacheSite(2, false, false, true, false, schedule, rules, Short);
        site.Run.Plan(
            new FaultProfile { Until = Length, CrashEvery = 100.Milliseconds(), RestartAfter = 60.Milliseconds() }
                .Draw(schedule.Seed, ["X"]));
        return Play(site, [("a", "c1"), ("b", "c3")]);
    }

    private static NetworkOptions Uneven =>
        new() { Loss = 0.003, Reordering = 0.03, Straggling = Delay.Uniform(TimeSpan.Zero, 80.Milliseconds()) };

    private static SceneRun Play(MemcacheSite site, IReadOnlyList<(string Key, string Writer)> writers) =>
        site.Play(_ =>
        {
            foreach (var server in site.WebServers) site.Do(server, process => Read(process, site));
            foreach (var (key, writer) in writers) site.Do(writer, process => Write(process, key, site));
            site.RunFor(Length).EndInPeace();
        });

    private static async Task Read(WebServer server, MemcacheSite site)
    {
        while (site.Run.Now.SinceStart < Length)
        {
            await server.Pause(server.Dice.Next(TimeSpan.Zero, 8.Milliseconds()));
            await server.Read(server.Dice.Pick(Keys));
        }
    }

    private static async Task Write(WebServer server, string key, MemcacheSite site)
    {
        for (var count = 1; site.Run.Now.SinceStart < Length; count++)
        {
            await server.Pause(server.Dice.Next(0.Milliseconds(), 60.Milliseconds()));
            await server.Write(key, $"{server.Self.Name[1..]}{count:00}");
            await server.Read(key);

            // If a second write started too early, the first one's delete would remove its marker
            // (§5).
            do await server.Pause(100.Milliseconds());
            while (!site.IsQuiet);
        }
    }
}
