using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>Runs that show what each rule is for.</summary>
public static class FrangipaniScenarios
{
    /// <summary>Three workstations read and write two files.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Sharing(Schedule schedule, FrangipaniRules? rules = null)
    {
        var fs = new FrangipaniCluster(workstations: 3, schedule, rules);
        return fs.Play(_ =>
        {
            fs.Create("photos/x", "ws1").Create("photos/y", "ws1");
            fs.Write("photos/x", "0", "ws1").Write("photos/y", "0", "ws1").Sync("ws1");
            var until = fs.Run.Now + 150.Milliseconds();
            foreach (var workstation in fs.Workstations)
                fs.Do(workstation, machine => ReadAndWriteFiles(machine, fs, until));
            fs.RunFor(400.Milliseconds());
        });
    }

    /// <summary>
    /// ws1 moves files from photos to trash, and ws2 others from trash to photos. ws3 looks into
    /// photos, and then into trash.
    /// </summary>
    /// <inheritdoc cref="Sharing"/>
    public static ScenarioRun Moves(Schedule schedule, FrangipaniRules? rules = null)
    {
        var fs = new FrangipaniCluster(workstations: 3, schedule, rules);
        var missingFile = "";
        return fs.Play(_ =>
        {
            string[] toTrash = ["f1", "f2", "f3", "f4"];
            string[] toPhotos = ["g1", "g2", "g3", "g4"];
            foreach (var name in toTrash) fs.Create($"photos/{name}", "ws1");
            foreach (var name in toPhotos) fs.Create($"trash/{name}", "ws2");

            var activeMovers = 2;
            fs.Run.Always(() => missingFile.Length == 0 ? null : FrangipaniProperties.ForVanishedFile(missingFile));
            fs.Do("ws1", machine => MoveAll(machine, FrangipaniCluster.Photos, FrangipaniCluster.Trash, toTrash));
            fs.Do("ws2", machine => MoveAll(machine, FrangipaniCluster.Trash, FrangipaniCluster.Photos, toPhotos));
            fs.Do("ws3", async machine =>
            {
                while (activeMovers > 0)
                {
                    var photos = await machine.List(FrangipaniCluster.Photos);
                    var trash = await machine.List(FrangipaniCluster.Trash);
                    await machine.Sleep(1.Milliseconds());
                    missingFile = toTrash.Except(photos).Except(trash).FirstOrDefault() ?? missingFile;
                }
            });

            fs.Run.Eventually(FrangipaniProperties.Progress, DescribeDeadlock, 5.Seconds()).RunToDeadlines();

            string? DescribeDeadlock() =>
                activeMovers > 0 ? "Each mover holds one directory and waits for the other" : null;

            async Task MoveAll(Workstation machine, int from, int to, IEnumerable<string> names)
            {
                foreach (var name in names)
                {
                    await machine.Move(from, to, name);
                    await machine.Sleep(machine.ScriptRandom.Next(TimeSpan.Zero, 10.Milliseconds()));
                }

                activeMovers--;
            }
        }).WithExplanation(trace => missingFile.Length == 0 ? FindDeadlock(trace) : FindHalfMove(missingFile, trace));
    }

    /// <summary>Picks the last lock that each mover took, and the last revoke it got.</summary>
    private static IEnumerable<TraceRecord> FindDeadlock(List<TraceRecord> trace)
    {
        var locks = trace.Where(record => record.Event is FirstLockTaken);
        var revokes = trace.FindArrivals(message => message is Revoke);
        return locks.Concat(revokes)
            .Reverse()
            .DistinctBy(record => (record.Node, record.Kind))
            .Where(record => record.Node != "ws3");
    }

    /// <summary>Picks the first half of a file's move, and the listings that missed it.</summary>
    private static IEnumerable<TraceRecord> FindHalfMove(string name, List<TraceRecord> trace)
    {
        var removals = trace.Where(record => record.Event is FileTakenOut move && move.Name == name);
        var listings = trace.Where(record => record.Event is DirectoryListed);
        return removals.Reverse().Concat(listings.TakeLast(2));
    }

    /// <summary>
    /// Four workstations create and delete files in one directory. Two of them crash, and the
    /// others replay their logs.
    /// </summary>
    /// <inheritdoc cref="Sharing"/>
    public static ScenarioRun Crashes(Schedule schedule, FrangipaniRules? rules = null) =>
        PlayDurabilityTest(schedule, rules, maxWriteDelay: 2.Seconds(), random =>
        [
            new CrashFault(random.Next(5.Seconds(), 40.Seconds()), "ws1"),
            new CrashFault(random.Next(5.Seconds(), 40.Seconds()), "ws2"),
        ]);

    /// <summary>
    /// The same workload without crashes. Two workstations are cut off from the lock server for a
    /// while, and keep writing. Their writes take up to 14 seconds to arrive.
    /// </summary>
    /// <inheritdoc cref="Sharing"/>
    public static ScenarioRun CutOff(Schedule schedule, FrangipaniRules? rules = null) =>
        PlayDurabilityTest(schedule, rules, maxWriteDelay: 14.Seconds(), DrawCuts);

    private static IEnumerable<PlannedFault> DrawCuts(Rng random)
    {
        foreach (var name in new[] { "ws1", "ws2" })
        {
            var start = random.Next(5.Seconds(), 15.Seconds());
            yield return new OneWayCutFault(start, 60.Seconds(), name, "locks");
            yield return new OneWayCutFault(start, 60.Seconds(), "locks", name);
        }
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on two to four workstations. The design needs clocks that
    /// agree, and writes that reach the disk within the margin of 15 s (§6). So messages to the
    /// disk are late by less than that, and only the other links hold messages for longer.
    /// One run in eight has no faults, so that every answer can be checked.
    /// </summary>
    /// <inheritdoc cref="Sharing"/>
    public static ScenarioRun Hard(Schedule schedule, FrangipaniRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = new FrangipaniOptions { PollInterval = 100.Milliseconds() };
        var fs = new FrangipaniCluster(random.Next(2, 5), schedule, rules, options);
        var run = fs.Run;
        var workload = new FrangipaniWorkload(fs);
        var isFaultFree = schedule.Seed % 8 == 2;
        if (isFaultFree) return fs.Play(_ => workload.TakeTurns(random));

        workload.CreateBall();
        run.Operations = [.. run.Operations, .. fs.Workstations.SelectMany(workload.ListOperations)];
        run.Network.Options = new NetworkOptions
        {
            Reordering = random.Pick([0, 0.02, 0.2]),
            ReorderDelay = Delay.Uniform(TimeSpan.Zero, random.Pick([0.01, 2, 14]).Seconds()),
        };

        // Messages to Petal must keep the margin, so it is synchronous, and no message straggles.
        var swarm = new Swarm(Request: 10.Milliseconds(), Timeout: options.Lease) { Synchronous = ["petal"] };
        var wasLeaseLost = false;
        ScheduleRemount();
        run.SometimesInTheEnd("a workstation loses its lease", () => wasLeaseLost);
        return HardScenario.Play(fs, swarm with { Kinds = swarm.Kinds & ~FaultKinds.Stragglers });

        void ScheduleRemount() => run.At(run.Now.SinceStart + options.Lease, () =>
        {
            wasLeaseLost |= run.Nodes.Any(node => node.Process is Workstation { IsLost: true });
            fs.Remount();
            if (run.Now < run.FaultsEnd) ScheduleRemount();
        });
    }

    private static async Task ReadAndWriteFiles(Workstation workstation, FrangipaniCluster fs, Instant until)
    {
        for (var count = 1; fs.Run.Now < until; count++)
        {
            var file = workstation.ScriptRandom.Pick(["photos/x", "photos/y"]);
            if (workstation.ScriptRandom.Chance(0.5))
                await fs.Write(workstation, file, $"{NumberOf(workstation)}{count:00}");
            else
                await fs.Read(workstation, file);
            await workstation.Sleep(workstation.ScriptRandom.Next(TimeSpan.Zero, 15.Milliseconds()));
        }
    }

    private static string NumberOf(Workstation workstation) => workstation.Self.Name["ws".Length..];

    /// <summary>
    /// Each workstation uses its own file names. So the final state of each name is known: the last
    /// saved state, or a later one.
    /// </summary>
    private static ScenarioRun PlayDurabilityTest(
        Schedule schedule,
        FrangipaniRules? rules,
        TimeSpan maxWriteDelay,
        Func<Rng, IEnumerable<PlannedFault>> drawFaults)
    {
        var options =
            new FrangipaniOptions { RetryAfter = maxWriteDelay + 1.Seconds(), PollInterval = 50.Milliseconds() };
        var fs = new FrangipaniCluster(workstations: 4, schedule, rules, options);
        foreach (var name in fs.Workstations.Take(2))
            fs.Run.Network.SetDelay(name, "petal", Delay.Uniform(TimeSpan.Zero, maxWriteDelay));

        // A name's set has true if the file may exist in the end, and false if it may be absent.
        var allowedStates = new SortedDictionary<string, HashSet<bool>>(StringComparer.Ordinal);

        // Some runs stop before any lease ends, and others go on. Either kind may reveal a wrong
        // replay.
        var until = new Rng(schedule.Seed).Fork("until").Next(30.Seconds(), 75.Seconds());
        fs.Run.Plan(drawFaults(new Rng(schedule.Seed).Fork("faults")));
        (string Name, Violation Violation)? failure = null;
        fs.Run.Always(() => failure?.Violation);
        return fs.Play(_ =>
        {
            foreach (var workstation in fs.Workstations)
                fs.Do(workstation, machine => CreateAndDeleteFiles(machine, allowedStates, fs, until, ReportDangling));

            // This outlasts the workload, and leaves four leases' time for the recoveries.
            fs.RunFor(80.Seconds() + (4 * new FrangipaniOptions().Lease));
            if (fs.Run.IsTruncated) return;

            foreach (var survivor in fs.Workstations.Where(HasLease))
                fs.Sync(survivor);
            var names = fs.Disk[FrangipaniCluster.Photos]!.Names!;
            foreach (var (name, states) in allowedStates)
            {
                var exists = names.ContainsKey(name);
                if (!states.Contains(exists)) failure ??= (name, FrangipaniProperties.ForUndoneChange(name, exists));
            }

            foreach (var name in names.Keys.Where(name => fs.Disk[names[name]] is null)) ReportDangling(name);
            fs.RunFor(10.Seconds());
        }).WithExplanation(trace => FrangipaniProperties.FindEventsAbout(failure?.Name ?? "", trace));

        bool HasLease(NodeId name) => fs.Run[name].Process is Workstation { IsLost: false };

        void ReportDangling(string name) => failure ??= (name, FrangipaniProperties.ForDanglingName(name));
    }

    private static async Task CreateAndDeleteFiles(
        Workstation workstation,
        SortedDictionary<string, HashSet<bool>> allowedStates,
        FrangipaniCluster fs,
        TimeSpan until,
        Action<string> reportDangling)
    {
        var existsByName = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        try
        {
            while (fs.Run.Now.SinceStart < until)
            {
                await workstation.Sleep(workstation.ScriptRandom.Next(TimeSpan.Zero, 4.Seconds()));
                if (workstation.ScriptRandom.Chance(0.3) && await FindDanglingName(workstation) is { } danglingName)
                {
                    reportDangling(danglingName);
                    return;
                }

                var name = workstation.ScriptRandom.Pick(["x", "y", "z"]) + NumberOf(workstation);
                var willExist = !existsByName.GetValueOrDefault(name);
                allowedStates.TryAdd(name, [false]);
                allowedStates[name].Add(willExist);
                if (willExist) await workstation.Create(FrangipaniCluster.Photos, name);
                else await workstation.Remove(FrangipaniCluster.Photos, name);
                existsByName[name] = willExist;

                if (!workstation.ScriptRandom.Chance(0.6)) continue;
                await workstation.Sync();
                foreach (var (savedName, state) in existsByName) allowedStates[savedName] = [state];
            }
        }
        catch (IOException)
        {
            // The workstation has lost its lease. Its saved changes must still be there.
        }
    }

    /// <summary>Reads the files in photos, up to the first name that leads to no file.</summary>
    private static async Task<string?> FindDanglingName(Workstation workstation)
    {
        foreach (var name in await workstation.List(FrangipaniCluster.Photos))
        {
            try
            {
                await workstation.Read(FrangipaniCluster.Photos, name);
            }
            catch (InvalidDataException)
            {
                return name;
            }
        }

        return null;
    }
}
