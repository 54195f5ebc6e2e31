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
        var fs = new FrangipaniCluster(3, schedule, rules);
        return fs.Play(_ =>
        {
            fs.Create("photos/x", "ws1").Create("photos/y", "ws1");
            fs.Write("photos/x", "0", "ws1").Write("photos/y", "0", "ws1").Sync("ws1");
            var until = fs.Run.Now + 150.Milliseconds();
            foreach (var workstation in fs.Workstations) fs.Do(workstation, machine => Share(machine, fs, until));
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
        var fs = new FrangipaniCluster(3, schedule, rules);
        var missing = "";
        return fs.Play(_ =>
        {
            string[] there = ["f1", "f2", "f3", "f4"], back = ["g1", "g2", "g3", "g4"];
            foreach (var name in there) fs.Create($"photos/{name}", "ws1");
            foreach (var name in back) fs.Create($"trash/{name}", "ws2");
            var left = 2;
            fs.Run.Always(() => missing.Length == 0 ? null : FrangipaniProperties.Nowhere(missing));
            fs.Do("ws1", machine => MoveAll(machine, FrangipaniCluster.A, FrangipaniCluster.B, there));
            fs.Do("ws2", machine => MoveAll(machine, FrangipaniCluster.B, FrangipaniCluster.A, back));
            fs.Do("ws3", async machine =>
            {
                while (left > 0)
                {
                    var first = await machine.List(FrangipaniCluster.A);
                    var second = await machine.List(FrangipaniCluster.B);
                    await machine.Sleep(1.Milliseconds());
                    missing = there.Except(first).Except(second).FirstOrDefault() ?? missing;
                }
            });
            const string Stuck = "Each mover holds one directory and waits for the other";
            fs.Run.Eventually(FrangipaniProperties.Progress, () => left > 0 ? Stuck : null, 5.Seconds())
                .RunToDeadlines();

            async Task MoveAll(Workstation machine, int from, int to, IEnumerable<string> names)
            {
                foreach (var name in names)
                {
                    await machine.Move(from, to, name);
                    await machine.Sleep(machine.ScriptRandom.Next(TimeSpan.Zero, 10.Milliseconds()));
                }

                left--;
            }
        }).ShownBy(trace => missing.Length == 0
            ? trace.Where(record => record.Event is FirstLockTaken)
                .Concat(trace.Arrivals(message => message is Revoke))
                .Reverse().DistinctBy(record => (record.Node, record.Kind)).Where(record => record.Node != "ws3")
            : trace.Where(record => record.Event is FileTakenOut move && move.Name == missing).Reverse()
                .Concat(trace.Where(record => record.Event is DirectoryListed).TakeLast(2)));
    }

    /// <summary>
    /// Four workstations create and delete files in one directory. Two of them crash, and the
    /// others replay their logs.
    /// </summary>
    /// <inheritdoc cref="Sharing"/>
    public static ScenarioRun Crashes(Schedule schedule, FrangipaniRules? rules = null) =>
        Keep(schedule, rules, 2.Seconds(), random =>
            [.. new[] { "ws1", "ws2" }.Select(name => new CrashFault(random.Next(5.Seconds(), 40.Seconds()), name))]);

    /// <summary>
    /// The same workload without crashes. Two workstations are cut off from the lock server for a
    /// while, and keep writing. Their writes take up to 14 seconds to arrive.
    /// </summary>
    /// <inheritdoc cref="Sharing"/>
    public static ScenarioRun CutOff(Schedule schedule, FrangipaniRules? rules = null) =>
        Keep(schedule, rules, 14.Seconds(), random =>
            new[] { "ws1", "ws2" }.SelectMany(name =>
            {
                var at = random.Next(5.Seconds(), 15.Seconds());
                return new[]
                {
                    new OneWayCutFault(at, 60.Seconds(), name, "locks"),
                    new OneWayCutFault(at, 60.Seconds(), "locks", name),
                };
            }));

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
        if (schedule.Seed % 8 == 2) return fs.Play(_ => workload.TakeTurns(random));
        workload.Begin();
        run.Operations = [.. run.Operations, .. fs.Workstations.SelectMany(workload.Operations)];
        run.Network.Options = new NetworkOptions
        {
            Reordering = random.Pick([0, 0.02, 0.2]),
            ReorderDelay = Delay.Uniform(TimeSpan.Zero, random.Pick([0.01, 2, 14]).Seconds()),
        };
        var swarm = new Swarm(Request: 10.Milliseconds(), Timeout: options.Lease) { Synchronous = ["petal"] };
        var isLost = false;
        RemountSoon();
        run.SometimesInTheEnd("a workstation loses its lease", () => isLost);
        return HardScenario.Play(fs, swarm with { Kinds = swarm.Kinds & ~FaultKinds.Stragglers });

        void RemountSoon() => run.At(run.Now.SinceStart + options.Lease, () =>
        {
            isLost |= run.Nodes.Any(node => node.Process is Workstation { IsLost: true });
            fs.Remount();
            if (run.Now < run.FaultsEnd) RemountSoon();
        });
    }

    private static async Task Share(Workstation workstation, FrangipaniCluster fs, Instant until)
    {
        for (var count = 1; fs.Run.Now < until; count++)
        {
            var file = workstation.ScriptRandom.Pick(["photos/x", "photos/y"]);
            if (workstation.ScriptRandom.Chance(0.5))
                await fs.Write(workstation, file, $"{workstation.Self.Name[2..]}{count:00}");
            else await fs.Read(workstation, file);
            await workstation.Sleep(workstation.ScriptRandom.Next(TimeSpan.Zero, 15.Milliseconds()));
        }
    }

    /// <summary>
    /// Each workstation uses its own file names. So the final state of each name is known: the last
    /// saved state, or a later one.
    /// </summary>
    private static ScenarioRun Keep(
        Schedule schedule, FrangipaniRules? rules, TimeSpan late, Func<Rng, IEnumerable<PlannedFault>> faults)
    {
        var fs = new FrangipaniCluster(
            4, schedule, rules, new FrangipaniOptions { Retry = late + 1.Seconds(), PollInterval = 50.Milliseconds() });
        foreach (var name in fs.Workstations.Take(2))
            fs.Run.Network.SetDelay(name, "petal", Delay.Uniform(TimeSpan.Zero, late));
        var possible = new SortedDictionary<string, HashSet<bool>>(StringComparer.Ordinal);

        // Some runs stop before any lease ends, and others go on. Either kind may reveal a wrong
        // replay.
        var until = new Rng(schedule.Seed).Fork("until").Next(30.Seconds(), 75.Seconds());
        fs.Run.Plan(faults(new Rng(schedule.Seed).Fork("faults")));
        (string Name, Violation Violation)? wrong = null;
        fs.Run.Always(() => wrong?.Violation);
        return fs.Play(_ =>
        {
            foreach (var workstation in fs.Workstations)
                fs.Do(workstation, machine => Work(machine, possible, fs, until, Dangles));
            fs.RunFor(80.Seconds() + (4 * new FrangipaniOptions().Lease));
            if (fs.Run.IsTruncated) return;
            foreach (var survivor in fs.Workstations.Where(HasLease))
                fs.Sync(survivor);
            var names = fs.Disk[FrangipaniCluster.A]!.Names!;
            foreach (var name in possible.Keys.Where(name => !possible[name].Contains(names.ContainsKey(name))))
                wrong ??= (name, FrangipaniProperties.Undone(name, names.ContainsKey(name)));
            foreach (var name in names.Keys.Where(name => fs.Disk[names[name]] is null)) Dangles(name);
            fs.RunFor(10.Seconds());
        }).ShownBy(trace => FrangipaniProperties.FateOf(wrong?.Name ?? "", trace));

        bool HasLease(NodeId name) => fs.Run[name].Process is Workstation { IsLost: false };

        void Dangles(string name) => wrong ??= (name, FrangipaniProperties.Dangling(name));
    }

    private static async Task Work(
        Workstation workstation,
        SortedDictionary<string, HashSet<bool>> possible,
        FrangipaniCluster fs,
        TimeSpan until,
        Action<string> found)
    {
        var own = workstation.Self.Name[2..];
        var now = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        try
        {
            while (fs.Run.Now.SinceStart < until)
            {
                await workstation.Sleep(workstation.ScriptRandom.Next(TimeSpan.Zero, 4.Seconds()));
                if (workstation.ScriptRandom.Chance(0.3) && await FirstDangling(workstation) is { } dangling)
                {
                    found(dangling);
                    return;
                }

                var name = $"{workstation.ScriptRandom.Pick(["x", "y", "z"])}{own}";
                var isThere = !now.GetValueOrDefault(name);
                if (!possible.TryGetValue(name, out var states)) states = possible[name] = [false];
                states.Add(isThere);
                if (isThere) await workstation.Create(FrangipaniCluster.A, name);
                else await workstation.Remove(FrangipaniCluster.A, name);
                now[name] = isThere;
                if (!workstation.ScriptRandom.Chance(0.6)) continue;
                await workstation.Sync();
                foreach (var (saved, state) in now) possible[saved] = [state];
            }
        }
        catch (IOException)
        {
            // The workstation has lost its lease. Its saved changes must still be there.
        }
    }

    /// <summary>Reads the files in photos, up to the first name that leads to no file.</summary>
    private static async Task<string?> FirstDangling(Workstation workstation)
    {
        foreach (var name in await workstation.List(FrangipaniCluster.A))
        {
            try
            {
                await workstation.Read(FrangipaniCluster.A, name);
            }
            catch (InvalidDataException)
            {
                return name;
            }
        }

        return null;
    }
}
