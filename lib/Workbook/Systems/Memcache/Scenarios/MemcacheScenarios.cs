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
    private static readonly TimeSpan Duration = 500.Milliseconds();
    private static readonly string[] Keys = ["a", "b", "c"];
    private static readonly MemcacheOptions ShortTimeouts = new()
    {
        ReplicationLag = 60.Milliseconds(),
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
    public static ScenarioRun TwoRegions(Schedule schedule, MemcacheRules? rules = null)
    {
        var site = new MemcacheCluster(
            east: true, seed: schedule, rules: rules, options: ShortTimeouts, network: UnreliableNetwork);
        return PlayWorkload(site, writers: [("a", "c1"), ("b", "c3"), ("c", "c5")]);
    }

    /// <summary>Two web servers write the same key.</summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun TwoWriters(Schedule schedule, MemcacheRules? rules = null)
    {
        var site = new MemcacheCluster(
            judgesOwnWrites: false, seed: schedule, rules: rules, options: ShortTimeouts, network: UnreliableNetwork);
        return PlayWorkload(site, writers: [("a", "c1"), ("a", "c2"), ("b", "c1"), ("b", "c3")]);
    }

    /// <summary>Cluster X is cold, and copies missing values from Y.</summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun ColdCluster(Schedule schedule, MemcacheRules? rules = null)
    {
        var site = new MemcacheCluster(
            isCold: true, seed: schedule, rules: rules, options: ShortTimeouts, network: UnreliableNetwork);
        return PlayWorkload(site, writers: [("a", "c1"), ("b", "c3"), ("c", "c4")]);
    }

    /// <summary>X's cache crashes now and then, and the gutter takes over.</summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun DeadServer(Schedule schedule, MemcacheRules? rules = null)
    {
        var site = new MemcacheCluster(
            hasGutter: true, judgesOwnWrites: false, seed: schedule, rules: rules, options: ShortTimeouts);
        var faults = new FaultProfile
        {
            Until = Duration,
            CrashEvery = 100.Milliseconds(),
            RestartAfter = 60.Milliseconds(),
        };
        site.Run.Plan(faults.Draw(schedule.Seed, ["X"]));
        return PlayWorkload(site, writers: [("a", "c1"), ("b", "c3")]);
    }

    /// <summary>
    /// Counts the database's queries in a hit, a herd, a cold cluster, and after crashes. A cache
    /// that keeps nothing is never stale, so the other scenarios would find no fault with it.
    /// </summary>
    /// <inheritdoc cref="TwoRegions"/>
    public static ScenarioRun Load(Schedule schedule, MemcacheRules? rules = null) =>
        new MemcacheCluster(isCold: true, hasGutter: true, seed: schedule, rules: rules).Play(site =>
        {
            // c3 and c4 use the warm cache Y. c1 and c2 use the cold cache X, which copies from Y.
            ExpectQueries(maxQueries: 1, key: "a", "c3", "c4");
            ExpectQueries(maxQueries: 0, key: "a", "c3");
            ExpectQueries(maxQueries: 0, key: "a", "c1");

            // The cold cluster looks into Y, but takes no lease there.
            ExpectQueries(maxQueries: 1, key: "b", "c1");
            ExpectQueries(maxQueries: 1, key: "b", "c3", "c4");

            site.Write("a", "new", "c3");
            var read = site.Read("a", "c3");
            site.Run.Judge(
                MemcacheCluster.OwnWrites, read == "new" ? null : $"c3 wrote a = new, but then reads {read}.");

            // A lease ends although its holder has crashed.
            site.Do("c4", server => server.Read("c")).RunFor(4.Milliseconds()).Crash("c4").Restart("c4");
            site.RunFor(new MemcacheOptions().LeaseFor);
            ExpectQueries(maxQueries: 1, key: "c", "c3", "c4");

            site.Crash("X");
            ExpectQueries(maxQueries: 1, key: "a", "c1", "c2");
            site.Quiesce();

            void ExpectQueries(int maxQueries, string key, params string[] readers)
            {
                var queriesBefore = site.Database.Queries;
                foreach (var reader in readers) site.Do(reader, server => server.Read(key));
                site.RunFor(200.Milliseconds());

                var actualQueries = site.Database.Queries - queriesBefore;
                var violation = $"The reads of {key} cause {actualQueries} queries, not {maxQueries}.";
                site.Run.Judge(FewQueries, actualQueries <= maxQueries ? null : violation);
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
            site.Write("k", "new", "c1").RunFor(100.Milliseconds());
            site.Crash("X").Restart("X");
            site.Read("k", "c2");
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
        var leaseFor = random.Pick([10, 100, 10_000]).Milliseconds();
        var options = ShortTimeouts with { LeaseFor = leaseFor, HoldOff = 1.Hours() };
        var east = random.Chance(0.5);
        var isCold = random.Chance(0.4);
        var hasGutter = random.Chance(0.25);
        var webServers = random.Next(1, 3);
        var site = new MemcacheCluster(
            webServers, east, isCold, hasGutter, judgesOwnWrites: true, schedule, rules, options);
        site.Run.Operations = [.. site.WebServers.SelectMany(ListOperations)];
        if (east)
        {
            // A marker is lost with its cache, and the delete for another write may remove it (§5).
            var originalCache = site.Run["Z"].Process;
            var eastServers = site.WebServers.TakeLast(webServers).ToList();
            site.MayMissOwnWrite = read =>
            {
                if (!eastServers.Contains(read.Holder)) return false;

                // The shared keys are k, k0, k1…, and a server's own keys begin with its name.
                var isSharedKey = read.Key[0] == 'k';
                var hasCacheCrashed = site.Run["Z"].Process != originalCache;
                return isSharedKey || hasCacheCrashed;
            };
        }

        site.Run.SometimesInTheEnd("a read gives up on its cache", () => site.WebServers.Any(
            name => site.Run[name].Process is WebServer { CacheBypassCount: > 0 }));
        return HardScenario.Play(site, new Swarm(Request: 8.Milliseconds(), Timeout: 100.Milliseconds()));
    }

    private static NetworkOptions UnreliableNetwork =>
        new() { Loss = 0.003, Reordering = 0.03, ReorderDelay = Delay.Uniform(TimeSpan.Zero, 80.Milliseconds()) };

    /// <summary>
    /// All web servers share the key k, and a “latest key” whose name changes five times a second.
    /// Fresh keys are needed because the hold-off never ends in this run, so a cold cluster copies
    /// only keys that nobody has deleted yet.
    /// </summary>
    private static IEnumerable<ClientOperation> ListOperations(NodeId name)
    {
        return
        [
            MakeOperation("read k", server => server.Read("k")) with { IsRead = true },
            MakeOperation("write k", server => WriteAndRead(server, "k")),
            MakeOperation("read the latest key", server => server.Read(GetLatestKey(server))) with { IsRead = true },
            MakeOperation("write the latest key", server => WriteAndRead(server, GetLatestKey(server))),
            MakeOperation("write a key of its own", server => WriteAndRead(server, server.NewValue())),
        ];

        static string GetLatestKey(WebServer server)
        {
            const int KeysPerSecond = 5;
            var keyNumber = (int)(KeysPerSecond * server.Time.SinceStart.TotalSeconds);
            return $"k{keyNumber}";
        }

        static async Task<string> WriteAndRead(WebServer server, string key)
        {
            var random = server.ScriptRandom;

            // Most values are unique. The others are edge cases: the initial value, or an empty
            // one.
            var value = random.Chance(0.8) ? server.NewValue() : random.Pick([Database.InitialRow.Value, ""]);
            await server.Write(key, value);
            return await server.Read(key);
        }

        ClientOperation MakeOperation(string label, Func<WebServer, Task<string>> request) =>
            new(name, label, server => request((WebServer)server));
    }

    private static ScenarioRun PlayWorkload(MemcacheCluster site, IReadOnlyList<(string Key, string Writer)> writers) =>
        site.Play(_ =>
        {
            foreach (var server in site.WebServers) site.Do(server, process => RunReader(process, site));
            foreach (var (key, writer) in writers) site.Do(writer, process => RunWriter(process, key, site));
            site.RunFor(Duration).Quiesce();
        });

    private static async Task RunReader(WebServer server, MemcacheCluster site)
    {
        while (site.Run.Now.SinceStart < Duration)
        {
            await server.Sleep(server.ScriptRandom.Next(TimeSpan.Zero, 8.Milliseconds()));
            await server.Read(server.ScriptRandom.Pick(Keys));
        }
    }

    private static async Task RunWriter(WebServer server, string key, MemcacheCluster site)
    {
        var serverNumber = server.Self.Name[1..];
        for (var count = 1; site.Run.Now.SinceStart < Duration; count++)
        {
            await server.Sleep(server.ScriptRandom.Next(0.Milliseconds(), 60.Milliseconds()));

            // The value is unique: c3's seventh write is 307.
            await server.Write(key, $"{serverNumber}{count:00}");
            await server.Read(key);

            // If a second write started too early, the first one's delete would remove its marker
            // (§5).
            do
            {
                await server.Sleep(100.Milliseconds());
            }
            while (!site.IsQuiet);
        }
    }
}
