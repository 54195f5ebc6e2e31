using Workbook.Check;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.KeyValue;

public sealed class KeyValueLessonTests
{
    [Theory]
    [InlineData(ReadMode.Log)]
    [InlineData(ReadMode.ReadIndex)]
    [InlineData(ReadMode.Lease)]
    public void A_get_in_a_deposed_leader_is_not_answered(ReadMode reads)
    {
        var story = AskDeposedLeader(KeyValueRules.All, reads);
        Assert.Null(story.Message);
        Assert.Equal(Outcome.Unknown, story.History!.Operations[^1].Outcome);
    }

    [Fact]
    public void A_get_in_a_deposed_leader_is_stale_when_nothing_confirms_it()
    {
        var story = AskDeposedLeader(KeyValueRules.All with { ConfirmGets = false }, ReadMode.Log);
        Assert.Equal("Linearizability", story.Property);
        Assert.Equal("old", story.History!.Operations[^1].Result);
    }

    [Fact]
    public void A_get_that_comes_again_is_told_10_although_20_stands_there_and_that_is_linearizable()
    {
        var store = new KeyValueCluster(3, 2, seed: 1);
        var leader = KeyValueStories.ElectLeaderAndPutOld(store);
        string? answer = null;
        store.Put("x", "10", "c1").CutOneWay(leader, "c2");
        store.Do("c2", async client => answer = (await client.Get("x")).Value).RunFor(20.Milliseconds());

        var played = store.Put("x", "20", "c1").HealOneWay(leader, "c2").Play(_ => store.RunFor(1.Seconds()));

        Assert.Equal(("10", null), (answer, played.Message));
    }

    [Fact]
    public void Reads_by_lease_are_faster_and_cost_nothing_but_the_question_and_the_answer()
    {
        var (log, index, lease) =
            (ReadCost.Measure(ReadMode.Log), ReadCost.Measure(ReadMode.ReadIndex), ReadCost.Measure(ReadMode.Lease));
        Assert.InRange(lease.Mean / log.Mean, 0.4, 0.6);
        Assert.InRange(index.Mean / log.Mean, 0.9, 1.1);
        Assert.InRange(log.Messages, 9.8, 10.2);
        Assert.InRange(index.Messages, 9.8, 10.2);
        Assert.InRange(lease.Messages, 1.9, 2.1);
        Assert.True(log.LogBytes > 20);
        Assert.Equal((0, 0), (index.LogBytes, lease.LogBytes));
    }

    [Fact]
    public void Three_requests_and_more_are_done_between_two_heartbeats() =>
        Assert.True(ReadCost.MeasureRequestsPerHeartbeat(200) > 3);

    /// <summary>The leader and c1 are cut off, c2 writes at a new leader, and c1 reads.</summary>
    private static ScenarioRun AskDeposedLeader(KeyValueRules rules, ReadMode reads)
    {
        var options = KeyValueOptions.Paper with { Reads = reads, RequestTimeout = 1.Seconds() };
        return new KeyValueCluster(servers: 3, options: options, rules: rules).Play(store =>
        {
            store.RunUntilLeader().Put("x", "old", "c1");
            store.Partition(store.Leader!.Self, "c1");
            store.Put("x", "new", "c2");
            store.Do("c1", client => client.Get("x")).RunUntil(() => !store.Client("c1").IsWaiting);
        });
    }
}
