using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>
/// Runs that show what each rule is for. All times are shorter than a real site's, so that
/// much happens in half a second.
/// </summary>
public static class MemcacheScenarios
{
    private static readonly TimeSpan Length = 500.Milliseconds();
    private static readonly string[] Keys = ["a", "b", "c"];
    private static readonly MemcacheOptions Short = new()
    {
        Lag = 60.Milliseconds(),
        LeaseFor = 100.Milliseconds(),
        GutterFor = 150.Milliseconds(),
    };

    private static readonly Property FewQueries = new(
        "Few queries",
        "The database is asked only for a value that no cache can supply, and by one reader at a time.",
        "The caches do not protect the database",
        PropertyKind.Cost);

    /// <summary>
    /// Two regions. Each key has one writer, which waits until its last write is everywhere. Some
    /// messages are late, and others are lost.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun TwoRegions(Schedule schedule, MemcacheRules? rules = null) =>
        Play(
            new MemcacheCluster(2, true, false, false, true, schedule, rules, Short, Uneven),
            [("a", "c1"), ("b", "c3"), ("c", "c5")]);

    /// <summary>Two web servers write the same key.</summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun TwoWriters(Schedule schedule, MemcacheRules? rules = null) =>
        Play(
            new MemcacheCluster(2, false, false, false, false, schedule, rules, Short, Uneven),
            [("a", "c1"), ("a", "c2"), ("b", "c1"), ("b", "c3")]);

    /// <summary>Cluster X is cold, and copies missing values from Y.</summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun ColdCluster(Schedule schedule, MemcacheRules? rules = null) =>
        Play(
            new MemcacheCluster(2, false, true, false, true, schedule, rules, Short, Uneven),
            [("a", "c1"), ("b", "c3"), ("c", "c4")]);

    /// <summary>X's cache crashes now and then, and the gutter takes over.</summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun DeadServer(Schedule schedule, MemcacheRules? rules = null)
    {
        var site = new MemcacheCluster(2, false, false, true, false, schedule, rules, Short);
        site.Run.Plan(
            new FaultProfile { Until = Length, CrashEvery = 100.Milliseconds(), RestartAfter = 60.Milliseconds() }
                .Draw(schedule.Seed, ["X"]));
        return Play(site, [("a", "c1"), ("b", "c3")]);
    }

    /// <summary>
    /// Counts the database's queries in a hit, a herd, a cold cluster, and after crashes. A cache
    /// that keeps nothing is never stale, so the other scenarios would find no fault with it.
    /// </summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun Load(Schedule schedule, MemcacheRules? rules = null) =>
        new MemcacheCluster(isCold: true, hasGutter: true, seed: schedule, rules: rules).Play(site =>
        {
            Expect(1, "a", "c3", "c4");
            Expect(0, "a", "c3");
            Expect(0, "a", "c1");

            // The cold cluster looks into Y, but takes no lease there.
            Expect(1, "b", "c1");
            Expect(1, "b", "c3", "c4");

            var read = site.Write("a", "new", "c3").Read("a", "c3");
            site.Run.Judge(
                MemcacheCluster.OwnWrites, read == "new" ? null : $"c3 wrote a = new, but then reads {read}.");

            // A lease ends although its holder has crashed.
            site.Do("c4", server => server.Read("c")).RunFor(4.Milliseconds()).Crash("c4").Restart("c4");
            site.RunFor(new MemcacheOptions().LeaseFor);
            Expect(1, "c", "c3", "c4");

            site.Crash("X");
            Expect(1, "a", "c1", "c2");
            site.Quiesce();

            void Expect(int queries, string key, params string[] readers)
            {
                var before = site.Database.Queries;
                foreach (var reader in readers) site.Do(reader, server => server.Read(key));
                var asked = site.RunFor(200.Milliseconds()).Database.Queries - before;
                site.Run.Judge(
                    FewQueries, asked <= queries ? null : $"The reads of {key} cause {asked} queries, not {queries}.");
            }
        });

    /// <summary>
    /// The cold cache X reboots after a delete that has not reached Y, and so forgets its hold-off.
    /// </summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun ColdReboot(Schedule schedule, MemcacheRules? rules = null) =>
        new MemcacheCluster(isCold: true, seed: schedule, rules: rules).Play(site =>
        {
            site.Read("k", "c3");
            site.CutOneWay(MemcacheCluster.West, "Y");
            site.Write("k", "new", "c1").RunFor(100.Milliseconds()).Crash("X").Restart("X").Read("k", "c2");
            site.Quiesce();
        });

    /// <summary>
    /// The <see cref="HardScenario"/>. The seed decides whether there is a second region, a cold
    /// cluster and a gutter. The hold-off outlasts the run, because §4.3 assumes that it outlasts
    /// every delete's delay.
    /// </summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun Hard(Schedule schedule, MemcacheRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = Short with { LeaseFor = random.Pick([10, 100, 10_000]).Milliseconds(), HoldOff = 1.Hours() };
        var east = random.Chance(0.5);
        var isCold = random.Chance(0.4);
        var hasGutter = random.Chance(0.25);
        var site = new MemcacheCluster(random.Next(1, 3), east, isCold, hasGutter, true, schedule, rules, options);
        site.Run.Operations = [.. site.WebServers.SelectMany(HardOperations)];
        if (east)
        {
            // A marker is lost with its cache, and the delete for another write may remove it (§5).
            var cache = site.Run["Z"].Process;
            var inEast = site.WebServers.Skip(2 * site.WebServers.Count / 3).ToList();
            site.MayMiss = read =>
                inEast.Contains(read.Holder) && (read.Key[0] == 'k' || site.Run["Z"].Process != cache);
        }

        site.Run.SometimesInTheEnd("a read gives up on its cache", () => site.WebServers.Any(
            name => site.Run[name].Process is WebServer { Bypasses: > 0 }));
        return HardScenario.Play(site, new Swarm(Request: 8.Milliseconds(), Timeout: 100.Milliseconds()));
    }

    private static NetworkOptions Uneven =>
        new() { Loss = 0.003, Reordering = 0.03, ReorderDelay = Delay.Uniform(TimeSpan.Zero, 80.Milliseconds()) };

    /// <summary>
    /// All web servers share the key k, and a key that changes five times a second. A cold cluster
    /// copies only keys that nobody has deleted yet.
    /// </summary>
    private static IEnumerable<ClientOperation> HardOperations(NodeId name)
    {
        return
        [
            Operation("read k", server => server.Read("k")) with { IsRead = true },
            Operation("write k", server => WriteAndRead(server, "k")),
            Operation("read the latest key", server => server.Read(Latest(server))) with { IsRead = true },
            Operation("write the latest key", server => WriteAndRead(server, Latest(server))),
            Operation("write a key of its own", server => WriteAndRead(server, server.NewValue())),
        ];

        static string Latest(WebServer server) => $"k{(int)(5 * server.Time.SinceStart.TotalSeconds)}";

        static async Task<string> WriteAndRead(WebServer server, string key)
        {
            var dice = server.ScriptRandom;
            await server.Write(key, dice.Chance(0.8) ? server.NewValue() : dice.Pick([Database.Nothing.Value, ""]));
            return await server.Read(key);
        }

        ClientOperation Operation(string words, Func<WebServer, Task<string>> request) =>
            new(name, words, server => request((WebServer)server));
    }

    private static ScenarioRun Play(MemcacheCluster site, IReadOnlyList<(string Key, string Writer)> writers) =>
        site.Play(_ =>
        {
            foreach (var server in site.WebServers) site.Do(server, process => Read(process, site));
            foreach (var (key, writer) in writers) site.Do(writer, process => Write(process, key, site));
            site.RunFor(Length).Quiesce();
        });

    private static async Task Read(WebServer server, MemcacheCluster site)
    {
        while (site.Run.Now.SinceStart < Length)
        {
            await server.Sleep(server.ScriptRandom.Next(TimeSpan.Zero, 8.Milliseconds()));
            await server.Read(server.ScriptRandom.Pick(Keys));
        }
    }

    private static async Task Write(WebServer server, string key, MemcacheCluster site)
    {
        for (var count = 1; site.Run.Now.SinceStart < Length; count++)
        {
            await server.Sleep(server.ScriptRandom.Next(0.Milliseconds(), 60.Milliseconds()));
            await server.Write(key, $"{server.Self.Name[1..]}{count:00}");
            await server.Read(key);

            // If a second write started too early, the first one's delete would remove its marker
            // (§5).
            do await server.Sleep(100.Milliseconds());
            while (!site.IsQuiet);
        }
    }
}
