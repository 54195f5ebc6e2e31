using Workbook.Aurora;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Farm;
using Workbook.Frangipani;
using Workbook.Gfs;
using Workbook.KeyValue;
using Workbook.Paxos;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Systems;

/// <summary>Progress while some machines stay faulty.</summary>
public sealed class QuorumTests
{
    private static readonly Swarm Swarm = new(2.Milliseconds(), 100.Milliseconds()) { Kinds = FaultKinds.Cuts };

    [Theory]
    [InlineData(2, true, Verdict.Yes)]
    [InlineData(3, true, Verdict.No)]
    [InlineData(3, false, Verdict.Yes)]
    public void A_cluster_is_held_to_the_tolerance_that_it_states(int needed, bool statesIt, Verdict verdict)
    {
        var played = HardScenario.Play(new Polling(seed: 2, needed, statesIt), Swarm);

        Assert.Equal(verdict, played.Verdict);
        Assert.Equal(needed == 2, played.SometimesReached.Contains(HardScenario.QuorumServes));
        Assert.Equal(verdict == Verdict.No, played.Violation is { IsLiveness: true });
    }

    [Fact]
    public void A_client_that_always_gives_up_has_not_been_served()
    {
        var played = HardScenario.Play(new Polling(seed: 2, needed: 3, statesIt: true, givesUp: true), Swarm);

        Assert.Equal("Availability", played.Property);
    }

    [Fact]
    public void A_client_that_never_reads_must_be_served_too()
    {
        var polling = new Polling(seed: 2, needed: 3, statesIt: true);
        polling.Run.Add("c2", () => new Pollster());
        ClientOperation read = new("c2", "read", _ => Task.FromResult("done")) { IsRead = true };
        polling.Run.Operations = [.. polling.Run.Operations, read];

        Assert.Equal("Availability", HardScenario.Play(polling, Swarm).Property);
    }

    [Fact]
    public void Only_the_stated_kinds_of_fault_are_left_in_place()
    {
        var runs = Enumerable.Range(0, 8).Select(seed =>
            HardScenario.Play(new Polling(seed, needed: 3, statesIt: true) { Faults = MachineFaults.Dead }, Swarm));
        var stalledRuns = runs.Where(played => played.HasFailed).ToList();

        Assert.InRange(stalledRuns.Count, 4, 7);
        Assert.All(stalledRuns, played => Assert.Single(played.Run.Nodes, node => !node.IsUp));
    }

    [Fact]
    public void Only_a_harsh_schedule_changes_the_runs_of_the_library()
    {
        var plain = Play(isHarsh: false);
        var harsh = Play(isHarsh: true);

        Assert.DoesNotContain(plain, HasFailovers);
        Assert.DoesNotContain(plain, played => played.SometimesProperties.Contains(HardScenario.QuorumServes));
        Assert.Contains(harsh, HasFailovers);
        Assert.Contains(harsh, played => played.SometimesReached.Contains(HardScenario.QuorumServes));

        static List<ScenarioRun> Play(bool isHarsh) => Enumerable.Range(0, 8)
            .Select(seed => KeyValueScenarios.Hard((Schedule)seed with { IsHarsh = isHarsh, Trace = TraceLimit.Off }))
            .ToList();

        static bool HasFailovers(ScenarioRun played) => played.Faults.Any(fault => fault is FailoverFault);
    }

    [Fact]
    public void The_text_of_a_harsh_schedule_repeats_its_run()
    {
        var played = RaftScenarios.Hard(Schedule.FromSeed(3) with { IsHarsh = true });

        var repeated = RaftScenarios.Hard($"{played.Run.Schedule}");

        Assert.True(repeated.Run.Schedule.IsHarsh);
        Assert.Equal(played.Run.TimingHash, repeated.Run.TimingHash);
    }

    [Theory]
    [InlineData("B1")]
    [InlineData("P1")]
    public void FaRM_expels_a_deaf_machine(string machine)
    {
        var farm = new FarmCluster();
        Deafen(farm.Run, machine);

        farm.RunFor(50.Milliseconds()).Transact("C1", transaction => transaction.Write("x", 1));

        Assert.DoesNotContain(machine, farm.Run.Process<FarmMaster>(FarmCluster.Manager).Configuration.Machines);
    }

    [Fact]
    public void Multi_Paxos_replaces_a_deaf_leader()
    {
        var store = new MultiPaxosCluster().RunUntilLeader();
        Deafen(store.Run, store.Leader!.Self);

        Assert.Equal("1", store.Put("x", "1").Get("x"));
    }

    [Fact]
    public void A_deaf_follower_deposes_no_leader_of_Multi_Paxos()
    {
        var store = new MultiPaxosCluster().RunUntilLeader().RunFor(1.Seconds());
        var (leader, number) = (store.Leader!.Self, store.Leader.ProposalNumber);
        Deafen(store.Run, store.Servers.First(server => server != leader));

        store.RunFor(5.Seconds());

        Assert.Equal(number, store.Leader?.ProposalNumber);
    }

    [Fact]
    public void Aurora_replaces_a_deaf_writer()
    {
        var db = new AuroraCluster(databases: 2).Put("x", "1");
        Deafen(db.Run, "db1");

        Assert.Equal("2", db.Put("x", "2").Get("x"));
    }

    [Fact]
    public void GFS_gives_no_chunks_to_deaf_servers()
    {
        var gfs = new GfsCluster(chunkservers: 5);
        foreach (var server in gfs.Servers.SkipLast(1)) Deafen(gfs.Run, server);

        gfs.RunFor(1.Minutes()).Append("/log", "a");

        Assert.Equal([gfs.Servers[^1]], gfs.CopiesOf("/log").Select(copy => copy.Server));
    }

    [Fact]
    public void A_deaf_workstation_of_Frangipani_loses_the_lease_that_it_keeps_asking_for()
    {
        var fs = new FrangipaniCluster().Create("photos/f", "ws2").Sync("ws2");
        Deafen(fs.Run, "ws1");

        // A lock server that reboots grants nothing until every lease has reported, or has ended.
        fs.Crash("ws1").Restart("ws1").RunFor(1.Seconds()).Crash("locks").Restart("locks").RunFor(2.Minutes());

        Assert.Equal("", fs.List("trash", "ws2"));
    }

    private static void Deafen(Simulation run, NodeId machine)
    {
        foreach (var other in run.Nodes.Where(node => node.Id != machine)) run.CutOneWay(other.Id, machine);
    }

    private sealed record Poll : Message;

    private sealed class Voter : Process
    {
        protected override void Receive(Message message, Sender from) => from.Reply(message);
    }

    private sealed class Pollster : ScriptedProcess<Pollster>
    {
        public async Task<string> Ask(NodeId[] voters, int needed, bool givesUp)
        {
            while (true)
            {
                var calls = voters.Select(voter => Call<Poll>(voter, new Poll(), 20.Milliseconds()));
                var replies = await Task.WhenAll(calls);
                if (replies.Count(reply => reply is not null) >= needed) return "done";
                if (!givesUp) continue;
                RecordFailure(FailureKind.GaveUp, "has given up");
                return "no luck";
            }
        }
    }

    /// <summary>A client that needs answers from some of three servers.</summary>
    private sealed class Polling : Cluster<Polling>
    {
        private static readonly NodeId[] Voters = ["s1", "s2", "s3"];
        private readonly bool _statesIt;

        public Polling(Schedule seed, int needed, bool statesIt, bool givesUp = false) : base(new Simulation(seed))
        {
            _statesIt = statesIt;
            foreach (var voter in Voters) Run.Add(voter, () => new Voter());
            Run.Add("c1", () => new Pollster());
            Run.Operations = [new("c1", "poll", client => ((Pollster)client).Ask(Voters, needed, givesUp))];
        }

        public MachineFaults Faults { get; init; } = MachineFaults.Any;

        protected override IEnumerable<Tolerance> ListTolerances() =>
            _statesIt ? [Tolerance.Minority(Voters, Faults)] : [];
    }
}
