using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>The faults of a swarm whose clients act by themselves.</summary>
public sealed class ShortSwarmTests
{
    private static readonly NodeId[] Servers = ["s1", "s2", "s3"];
    private static readonly Swarm Usual = new(2.Milliseconds(), 10.Milliseconds()) { During = 20.Milliseconds() };
    private static readonly Swarm Dense = Usual with { MaxFaults = 30, LongestFault = 100.Milliseconds() };

    [Fact]
    public void Every_kind_of_fault_strikes_in_some_run_and_repeats_without_a_trace() =>
        Assert.All(Enum.GetValues<FaultKinds>(), kind =>
        {
            var swarm = Dense with { Kinds = kind };
            var runs = PlayRuns(swarm, 5);

            Assert.Contains(runs, run => run.Faults.Any(fault => fault is not ActionTrigger));
            Assert.All(runs, run => Assert.Equal(
                run.TimingHash, Play(new(run.Schedule with { Trace = TraceLimit.Off }), swarm).TimingHash));
        });

    [Fact]
    public void A_crash_at_boot_or_inside_async_code_is_no_failure_of_the_process() =>
        Explore.Runs(100, run => Play(run, Dense with { Kinds = FaultKinds.Crashes })).AssertYes();

    [Fact]
    public void Everything_works_again_when_the_faults_end() => Assert.All(PlayRuns(Dense), run =>
        Assert.All(run.Nodes, node =>
        {
            Assert.True(node is { IsUp: true, IsPaused: false });
            Assert.True(run.Network.Connects(node.Id, "client") && run.Network.Connects("client", node.Id));
        }));

    [Fact]
    public void Some_plans_are_empty_and_some_outlast_a_hundred_timeouts()
    {
        var plans = Enumerable.Range(0, 100).Select(seed => Usual.Draw(AddNodes(new((ulong)seed)))).ToList();

        Assert.Equal((0, Usual.MaxFaults), (plans.Min(plan => plan.Count), plans.Max(plan => plan.Count)));
        Assert.Contains(plans.SelectMany(plan => plan), fault => fault.Ends > 100 * Usual.Timeout);
    }

    [Fact]
    public void Crashes_without_restarts_keep_to_their_machines_and_their_limit()
    {
        var runs = PlayRuns(Dense with { Crashing = ["s1", "s2"], MaxDown = 1, Restarts = false });

        var down = runs.Select(run => string.Concat(run.Nodes.Where(node => !node.IsUp).Select(node => node.Id)));

        Assert.Equal(["", "s1", "s2"], down.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Other_faults_spare_the_machines_that_are_left_out()
    {
        var faults = PlayRuns(Dense with { Among = ["client", "s1"], Crashing = [], Synchronous = ["s1"] })
            .SelectMany(run => run.Faults).ToList();

        Assert.All(faults, fault => Assert.DoesNotMatch("s2|s3", $"{fault}"));
        Assert.Equal(["client"], faults.OfType<PauseFault>().Select(pause => pause.Node.Name).Distinct());
        Assert.Equal(["client"], faults.OfType<SlowLinkFault>().Select(slow => slow.To.Name).Distinct());
    }

    [Fact]
    public void A_crash_between_a_reply_and_its_write_is_found_shrunk_and_repeated()
    {
        var smallest = Explore.Runs(40, CheckDurability).Counterexample!;

        Assert.IsType<OutageFault>(Assert.Single(smallest.Faults));
        Assert.Equal(smallest.Message, ScenarioRun.Play($"{smallest.Run.Schedule}", CheckDurability).Message);

        static void CheckDurability(Simulation run)
        {
            var replies = 0;
            run.Network.Sending += delivery => replies += delivery.IsAnswer ? 1 : 0;
            run.Always("each reply is saved", () => Servers.Sum(name => run[name].Disk.Used) >= replies);
            Play(run, Dense with { Kinds = FaultKinds.Crashes });
        }
    }

    [Fact]
    public void Triggers_that_never_fire_earn_no_yes() => Assert.Equal(
        Verdict.Unknown,
        Explore.Runs(5, run => Play(run, Dense with { Kinds = FaultKinds.Losses, Among = Servers })).Verdict);

    [Fact]
    public void Two_swarms_of_one_run_draw_different_faults()
    {
        var run = AddNodes(new(1));

        Assert.NotEqual(Dense.Draw(run).Select(fault => fault.At), Dense.Draw(run).Select(fault => fault.At));
    }

    [Fact]
    public void A_long_plan_needs_no_operations() =>
        Explore.Runs(20, run => Play(run, Usual with { During = null })).AssertYes();

    [Fact]
    public void Settings_that_do_not_fit_are_refused() => Assert.All(
        [Dense with { During = null }, Usual with { MaxFaults = 0 }, Usual with { Among = ["nobody"] }],
        swarm => Assert.Throws<ArgumentException>(() => swarm.Draw(AddNodes(new(1)))));

    private static List<Simulation> PlayRuns(Swarm swarm, int count = 40) =>
        [.. Enumerable.Range(0, count).Select(seed => Play(new((ulong)seed), swarm))];

    private static Simulation Play(Simulation run, Swarm swarm) => AddNodes(run).Plan(swarm)
        .Eventually("the client finishes", () => run.Find<Client>("client") is { IsDone: true }, 1.Seconds())
        .RunToDeadlines().RunFor(TimeSpan.Zero);

    private static Simulation AddNodes(Simulation run)
    {
        foreach (var name in Servers) run.Add(name, () => new HastyServer());
        run.Add("client", () => new Client());
        return run;
    }

    private sealed class HastyServer : Process
    {
        protected override void Receive(Message message, Sender from)
        {
            from.Reply(message);
            Disk.Append("count", [1]);
            Disk.Flush();
        }
    }

    private sealed class Client : Process
    {
        public bool IsDone { get; private set; }

        protected override void Start()
        {
            _ = Call<Ping>("s1", new Ping(0));
            Spawn(async () =>
            {
                for (var round = 0; round < 5; round++)
                {
                    await CallQuorum<Ping>(Servers, new Ping(round), 2, Usual.Timeout);
                    await Task.WhenAny(Servers.Select(name => Call<Ping>(name, new Ping(round), Usual.Timeout)));
                }

                IsDone = true;
            });
        }
    }
}
