using Workbook.ChainReplication;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>The plans that a swarm draws.</summary>
public sealed class SwarmTests
{
    private static readonly Swarm Usual = new(4.Milliseconds(), 60.Milliseconds());

    [Theory, Slow]
    [InlineData(FaultKinds.Crashes, typeof(CrashFault))]
    [InlineData(FaultKinds.Partitions, typeof(PartitionFault))]
    [InlineData(FaultKinds.Cuts, typeof(OneWayCutFault))]
    [InlineData(FaultKinds.Holds, typeof(SlowLinkFault))]
    [InlineData(FaultKinds.Losses, typeof(LossFault))]
    [InlineData(FaultKinds.Duplicates, typeof(DuplicationFault))]
    [InlineData(FaultKinds.Stragglers, typeof(StragglerFault))]
    [InlineData(FaultKinds.SlowNetwork, typeof(SlowNetworkFault))]
    [InlineData(FaultKinds.SlowDisks, typeof(SlowDiskFault))]
    public void A_kind_of_fault_is_on_in_some_plans_unless_it_is_left_out(FaultKinds kind, Type fault)
    {
        Assert.InRange(Plans(Usual).Count(plan => plan.Any(fault.IsInstanceOfType)), 20, 70);
        Assert.DoesNotContain(
            Plans(Usual with { Kinds = FaultKinds.All & ~kind }).SelectMany(plan => plan), fault.IsInstanceOfType);
    }

    [Fact]
    public void Only_the_named_machines_crash_and_each_one_restarts() =>
        Assert.All(Plans(Usual with { Crashing = ["s2"] }), plan => Assert.Equal(
            plan.OfType<CrashFault>().Select(_ => new NodeId("s2")),
            plan.OfType<RestartFault>().Select(restart => restart.Node)));

    [Fact]
    public void Links_are_cut_in_one_direction_and_in_both()
    {
        var cuts = Plans(Usual).SelectMany(plan => plan).OfType<OneWayCutFault>().ToHashSet();

        Assert.Contains(cuts, cut => cuts.Contains(cut with { From = cut.To, To = cut.From }));
        Assert.Contains(cuts, cut => !cuts.Contains(cut with { From = cut.To, To = cut.From }));
    }

    [Fact]
    public void Messages_are_held_beyond_every_timeout() => Assert.Contains(
        Plans(Usual).SelectMany(plan => plan).OfType<SlowLinkFault>(), hold => hold.By > 2 * Usual.Timeout);

    [Fact]
    public void Duplicates_and_stragglers_arrive_while_their_faults_last()
    {
        var run = new ChainCluster().Run.Plan([
            new DuplicationFault(TimeSpan.Zero, 1.Seconds(), 1),
            new StragglerFault(TimeSpan.Zero, 1.Seconds(), 1, 5.Milliseconds())]);

        run.RunFor(1.Seconds());

        Assert.True(run.Network.Delivered > 1.9 * run.Network.Sent);
        Assert.Equal((0, 0), (run.Network.Options.Duplication, run.Network.Options.Reordering));
    }

    [Fact]
    public void Triggers_pause_and_crash_only_the_machines_that_the_design_allows()
    {
        Assert.Equal(["client", "server"], Hit<NodePaused>(Usual));
        Assert.Equal(["client"], Hit<NodePaused>(Usual with { Synchronous = ["server"] }));
        Assert.Empty(Hit<NodePaused>(Usual with { Kinds = FaultKinds.All & ~FaultKinds.Pauses }));
        Assert.Equal(["client"], Hit<NodeCrashed>(Usual with { Crashing = ["client"] }));

        static IEnumerable<string> Hit<TEvent>(Swarm swarm) => Enumerable.Range(0, 20)
            .SelectMany(seed => Count((ulong)seed, swarm, repliesFirst: false).Run.Trace.Records)
            .Where(record => record.Event is TEvent).Select(record => record.Node.Name)
            .Distinct().Order(StringComparer.Ordinal);
    }

    [Fact]
    public void A_crash_between_a_reply_and_its_flush_is_found_shrunk_and_repeated()
    {
        var smallest = Explore.Seeds(40, seed => Count(seed, Usual, repliesFirst: true)).Counterexample!;

        Assert.InRange(smallest.Faults.Count, 2, 10);
        Assert.Contains(smallest.Faults, fault => $"{fault}".Contains("server is about to flush its disk"));
        Assert.Equal(smallest.Message, Count($"{smallest.Run.Schedule}", Usual, repliesFirst: true).Message);
        Assert.Empty(Explore.Seeds(40, seed => Count(seed, Usual, repliesFirst: false)).Violations);
    }

    [Fact]
    public void A_swarm_that_does_not_fit_says_what_to_do()
    {
        Assert.Contains("Add the nodes", Refusal(Usual, new Simulation(1)));
        Assert.Contains("at least as long", Refusal(Usual with { Timeout = TimeSpan.Zero }, new ChainCluster().Run));

        static string Refusal(Swarm swarm, Simulation run) =>
            Assert.Throws<ArgumentException>(() => swarm.Draw(run)).Message;
    }

    private static IEnumerable<IReadOnlyList<PlannedFault>> Plans(Swarm swarm) =>
        Enumerable.Range(0, 100).Select(seed => swarm.Draw(new ChainCluster(seed: (ulong)seed).Run));

    private static ScenarioRun Count(Schedule schedule, Swarm swarm, bool repliesFirst)
    {
        var (run, confirmed) = (new Simulation(schedule), 0);
        var server = run.Add("server", () => new Counter(repliesFirst));
        run.Add("client", () => new Counter(repliesFirst));
        run.Operations = [new("client", "count", process => ((Counter)process).Ask())];
        run.Network.Sending += delivery => confirmed += delivery.IsAnswer ? 1 : 0;
        run.Always(() => server.Disk.Used >= confirmed ? null : new Violation("durability", "A count is lost."));
        return ScenarioRun.Play(run.Plan(swarm.Draw(run)), _ => run.RunFor(run.FaultsEnd - run.Now));
    }

    private sealed record Increment : Message;

    private sealed class Counter(bool repliesFirst) : Process
    {
        public async Task<string> Ask() => $"{await Call<Increment>("server", new Increment(), Usual.Timeout)}";

        protected override void Receive(Message message, Sender from)
        {
            Disk.Append("count", [1]);
            if (repliesFirst) from.Reply(message);
            Disk.Flush();
            if (!repliesFirst) from.Reply(message);
        }
    }
}
