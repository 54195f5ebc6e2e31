using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>A fault's end undoes neither another fault, nor what the script has set.</summary>
public sealed class OverlappingFaultTests
{
    private static readonly TimeSpan Second = 1.Seconds();
    private static readonly TimeSpan Latency = 1.Milliseconds();

    private sealed record Probe : Message;

    private sealed class Idle : Process
    {
        public void SendProbe() => Send("b", new Probe());

        protected override void Receive(Message message, Sender from) { }
    }

    [Fact]
    public void The_state_follows_from_the_active_faults_and_the_scripts_settings() =>
        Assert.All(Enumerable.Range(0, 300), seed =>
        {
            var random = new Rng((ulong)seed);
            var plan = Enumerable.Range(0, random.Next(30)).Select(_ => DrawFault(random)).ToList();
            var run = CreateRun().Plan(plan);
            var settingTime = random.Next(20);
            for (var time = 0; time < 16; time++)
            {
                run.RunFor(Second / 2);
                if (time == settingTime) ApplySettings(run);
                var active = plan.FindAll(fault => fault.At < run.Now.SinceStart && run.Now.SinceStart < fault.Ends);
                CheckMachine(run, active, settingAge: time < settingTime ? null : (time - settingTime) * Second);
                CheckNetwork(run, active, hasSettings: time >= settingTime);
                run.RunFor(Second / 2);
            }
        });

    [Fact]
    public void A_fault_that_the_script_has_ended_does_not_end_a_later_one()
    {
        var run = CreateRun();
        foreach (var at in new[] { Second, 3 * Second })
        {
            var length = 3 * Second;
            run.Plan([new OneWayCutFault(at, length, "a", "b"), new PartitionFault(at, length, ["c"])]);
            run.Plan([new PauseFault(at, length, "a"), new PauseFault(at, length, "b")]);
        }

        run.RunFor(2 * Second).Heal().Resume("a").Crash("b").Restart("b");
        Assert.DoesNotContain(true, ListHarms());
        run.RunFor(3 * Second);
        Assert.DoesNotContain(false, ListHarms());
        run.RunFor(2 * Second);
        Assert.DoesNotContain(true, ListHarms());

        bool[] ListHarms() =>
            [!run.Network.Connects("a", "b"), !run.Network.Connects("a", "c"), run["a"].IsPaused, run["b"].IsPaused];
    }

    [Fact]
    public void An_outage_does_not_restart_a_node_that_the_script_has_crashed()
    {
        var outage = new OutageFault(Second, 2 * Second, "a", new Swarm(Latency, Second));
        var run = CreateRun().Plan([outage, outage with { At = 2 * Second }]);

        run.RunFor(2.5 * Second).Crash("a").RunFor(5 * Second);

        Assert.False(run["a"].IsUp);
        Assert.Contains("skipped", $"{run.Faults[1]}");
    }

    [Fact]
    public void A_swarm_leaves_the_networks_options_alone() => Assert.All(Enumerable.Range(0, 30), seed =>
    {
        var options = new NetworkOptions { Loss = 0.1, Duplication = 0.3, Reordering = 0.2 };
        var run = CreateRun((ulong)seed);
        run.Network.Options = options;

        run.Plan(new Swarm(Latency, Second)).RunFor(1.Hours());

        Assert.Equal(options, run.Network.Options);
    });

    [Fact]
    public void No_random_fault_restarts_a_node_that_the_script_has_crashed() =>
        Assert.All(Enumerable.Range(0, 30), seed =>
        {
            var run = CreateRun((ulong)seed).Plan(new Swarm(Latency, Second) { Kinds = FaultKinds.Crashes });
            run.Plan(new FaultProfile { CrashEvery = Second, DiskEvery = Second }, "a", "b", "c");

            run.Plan([new CrashFault(Second, "b")]).Crash("a").RunFor(1.Hours());

            Assert.Equal([false, false, true, true], run.Nodes.Select(node => node.IsUp));
        });

    [Fact]
    public void A_plan_says_that_a_node_that_was_down_was_not_paused() => Assert.Contains(
        "skipped",
        $"{CreateRun().Crash("a").Plan([new PauseFault(Second, Second, "a")]).RunFor(3 * Second).Faults[0]}");

    [Fact]
    public void A_trigger_says_which_of_its_faults_was_skipped()
    {
        var trigger = new TriggeredFault(
            TimeSpan.Zero, Second, HarmKind.Crash, Salt: 0, Chance: 0, Seed: 1, new Swarm(Latency, Second));
        var run = CreateRun().Plan([trigger]);
        Assert.True(trigger.TryFire(run["a"], delivery: null));
        Assert.DoesNotContain("skipped", $"{run.RunFor(Second / 2).Faults[0]}");

        run.Crash("a").RunFor(Second);

        Assert.Contains("restart a (skipped)", $"{run.Faults[0]}");
    }

    [Fact]
    public void A_printed_fault_keeps_its_microseconds() => Assert.Equal(
        "1.0002s pause a for 0.0003s", $"{new PauseFault(Second + 200.Microseconds(), 300.Microseconds(), "a")}");

    private static Simulation CreateRun(ulong seed = 1)
    {
        var run = new Simulation(seed);
        run.Network.Options = new() { Delay = Delay.Constant(Latency) };
        foreach (var node in new[] { "a", "b", "c", "d" }) run.Add(node, () => new Idle());
        return run;
    }

    /// <summary>Times are whole seconds, so that many faults begin or end together.</summary>
    private static LastingFault DrawFault(Rng random)
    {
        var at = random.Next(8) * Second;
        var length = random.Next(1, 7) * Second;
        var size = random.Next(1, 4);
        return random.Pick<LastingFault>(
        [
            new PauseFault(at, length, "c"),
            new SlowDiskFault(at, length, "c", size * Latency),
            new FailingDiskFault(at, length, "c"),
            new FullDiskFault(at, length, "c", size),
            new ClockFault(at, length, "c", size * Second, size / 8.0),
            new PartitionFault(at, length, [random.Pick(["c", "d"])]),
            new OneWayCutFault(at, length, "a", "c"),
            new TwoWayCutFault(at, length, "c", "a"),
            new LossFault(at, length, random.Next(2)),
            new DuplicationFault(at, length, random.Next(2)),
            new StragglerFault(at, length, random.Next(2), 50 * Latency),
            new SlowLinkFault(at, length, "a", "b", size * Latency),
            new LateMessagesFault(at, length, typeof(Probe), ["b"], size * Latency),
            new SlowNetworkFault(at, length, size),
        ]);
    }

    private static void ApplySettings(Simulation run)
    {
        run.Pause("c").CutOneWay("a", "c").SlowOneWay("a", "b", -Second).SlowOneWay("a", "b", Latency);
        run.SetClockOffset("c", Second).SetClockDrift("c", 0.5);
        run.Network.Options = run.Network.Options with { Duplication = 1 };
        run["c"].DiskDelay = Latency;
        run["c"].Disk.IsFailing = true;
        run["c"].Disk.Capacity = 2;
    }

    private static void CheckMachine(Simulation run, List<LastingFault> active, TimeSpan? settingAge)
    {
        var machine = run["c"];
        var hasSettings = settingAge is not null;
        Assert.Equal(hasSettings || active.OfType<PauseFault>().Any(), machine.IsPaused);
        Assert.Equal(hasSettings || active.OfType<FailingDiskFault>().Any(), machine.Disk.IsFailing);

        var limits = active.OfType<FullDiskFault>().Select(fault => (long?)fault.Room);
        Assert.Equal(limits.Append(hasSettings ? 2 : null).Min(), machine.Disk.Capacity);
        var diskDelay = Sum<SlowDiskFault>(active, fault => fault.By);
        Assert.Equal(hasSettings ? diskDelay + Latency : diskDelay, machine.TotalDiskDelay);

        var offset = Sum<ClockFault>(active, fault => fault.Jump + fault.Drift * (run.Now.SinceStart - fault.At));
        Assert.Equal(hasSettings ? offset + Second + settingAge / 2 : offset, machine.Clock.Offset);
    }

    private static void CheckNetwork(Simulation run, List<LastingFault> active, bool hasSettings)
    {
        var isolated = active.OfType<PartitionFault>().Select(fault => fault.Side[0].Name).ToList();
        var isCut = hasSettings || active.Any(fault => fault is OneWayCutFault or TwoWayCutFault);
        Assert.Equal(isCut || isolated.Contains("c"), !run.Network.Connects("a", "c"));
        Assert.Equal(isolated.Contains("d"), !run.Network.Connects("a", "d"));

        run.Invoke<Idle>("a", process => process.SendProbe());
        var copies = run.ListInFlight().FindAll(copy => copy.MessageId == run.Network.Sent);
        var sentCopies = hasSettings || active.Any(fault => fault is DuplicationFault { Share: 1 }) ? 2 : 1;
        Assert.Equal(active.Any(fault => fault is LossFault { Share: 1 }) ? 0 : sentCopies, copies.Count);

        var delay = active.OfType<SlowNetworkFault>().Aggregate(Latency, (time, fault) => time * fault.Factor)
            + Sum<SlowLinkFault>(active, fault => fault.By)
            + Sum<LateMessagesFault>(active, fault => fault.By)
            + (hasSettings ? Latency : TimeSpan.Zero);
        var isLate = active.Any(fault => fault is StragglerFault { Share: 1 });
        Assert.All(copies, copy => Assert.Equal(isLate ? 1 : 0, (copy.Due - run.Now).CompareTo(delay)));
    }

    private static TimeSpan Sum<T>(List<LastingFault> faults, Func<T, TimeSpan> timeOf) =>
        new(faults.OfType<T>().Sum(fault => timeOf(fault).Ticks));
}
