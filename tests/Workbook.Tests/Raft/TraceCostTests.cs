using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

public sealed class TraceCostTests
{
    [Fact]
    public void A_run_with_its_default_trace_allocates_at_most_three_times_as_much_as_one_without()
    {
        static long Allocate(TraceLimit? trace)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var raft = new RaftCluster(5, trace: trace);
            raft.Every(2.Seconds(), () => raft.Crash(raft.Leader, downFor: 1.Seconds())).RunFor(10.Seconds());
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Allocate(trace: null);

        Assert.InRange(Allocate(trace: null), 0, 3 * Allocate(TraceLimit.Off));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_replay_is_the_same_whether_it_is_made_at_the_end_or_after_every_millisecond(ulong seed)
    {
        string Record(bool looksOften)
        {
            var raft = new RaftCluster(3, seed, network: new() { Loss = 0.1 }).RunUntilLeader().Start("x=1");
            raft.Crash("s1", downFor: 100.Milliseconds());
            for (var millisecond = 0; millisecond < 400; millisecond++)
            {
                raft.RunFor(1.Milliseconds());
                if (looksOften) RequireCurrentFields(raft);
            }

            return raft.Replay().ToJson();
        }

        Assert.Equal(Record(looksOften: false), Record(looksOften: true));
    }

    [Fact]
    public void A_passing_run_of_a_lab_reads_its_servers_states_only_for_a_replay()
    {
        var bootCount = 0;
        var test = Lab2.A.Test("TestInitialElection", servers =>
        {
            Interlocked.Increment(ref bootCount);
            return new RaftServer(servers);
        });

        var run = test.Run(seed: 1);

        Assert.Equal(3, bootCount);
        Assert.Contains(run.Scenario.Replay().Steps.SelectMany(step => step.Changes), change => change.Field == "role");
        Assert.Equal(6, bootCount);
    }

    [Fact]
    public void A_labs_run_has_no_replay_once_its_seed_gives_another_run()
    {
        var options = new RaftOptions();
        var run = Lab2.A.Test("TestInitialElection", servers => new RaftServer(servers, options)).Run(seed: 1);

        options = options with { ElectionTimeoutMax = 400.Milliseconds() };

        Assert.Throws<InvalidOperationException>(run.Replay);
    }

    private static void RequireCurrentFields(RaftCluster raft)
    {
        var changes = raft.Replay().Steps.SelectMany(step => step.Changes).ToList();
        foreach (var server in raft.Up)
        {
            string? Show(string field) =>
                changes.FindLast(change => change.Node == server.Self.Name && change.Field == field)?.View?.ToString();

            Assert.Equal($"{server.CurrentTerm}", Show("currentTerm"));
            Assert.Equal($"{server.CommitIndex}", Show("commitIndex"));
            if (server.Role != Role.Leader) continue;
            var matches = server.Followers.Select(follower => $"{follower.Id}={follower.MatchIndex}");
            Assert.EndsWith($"matchIndex {string.Join(' ', matches)}", Show("followers"));
        }
    }
}
