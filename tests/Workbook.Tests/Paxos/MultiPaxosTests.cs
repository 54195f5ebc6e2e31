using Workbook.Paxos;
using Workbook.Sim;

namespace Workbook.Tests.Paxos;

/// <summary>The store of §3 of “Paxos Made Simple”.</summary>
public sealed class MultiPaxosTests
{
    private static readonly TimeSpan Moment = 10.Milliseconds();

    [Fact]
    public void A_standing_leader_runs_phase_1_only_once()
    {
        var store = Led().Put("x", "1").Put("y", "2").RunFor(2.Seconds()).Put("z", "3");

        Assert.Equal(
            3, store.Run.Trace.Records.Count(record => record is { Kind: TraceKind.Sent, Message: PrepareSlots }));
    }

    /// <summary>The paper's example, with slots 1 to 7 for its 134 to 140.</summary>
    [Fact]
    public void A_new_leader_finishes_open_slots_and_fills_gaps()
    {
        var store = Led(clients: 7);
        store.Run.Network.Hold(held => held.Message is AcceptSlot { Proposal: { Number: 1, Slot: 3 or 4 } }
            or AcceptedSlot { Proposal: { Number: 1, Slot: 2 or 7 } });
        foreach (var (place, name) in store.Clients.Index())
            store.Do(name, client => client.Put("x", $"{place + 1}")).RunFor(Moment).Crash(name);
        Assert.Equal([1, 5, 6], store["s2"].ChosenBySlot.Keys);

        store.Crash("s1").Campaign("s2").RunFor(Moment).Restart("c1").Put("x", "8");

        Assert.Equal(
            ["x=1", "x=2", "no-op", "no-op", "x=5", "x=6", "x=7", "x=8"],
            store["s2"].ChosenBySlot.Values.Select(chosen => PaxosDiagrams.FormatCommand(chosen.Command)));
    }

    [Fact]
    public void A_new_leader_takes_the_highest_proposal_of_a_slot()
    {
        var store = Led().Partition("s1", "c1").Do("c1", client => client.Put("x", "lost")).RunFor(Moment).Crash("c1");
        store.Campaign("s2").RunFor(Moment).Put("x", "chosen", "c2");

        store.Crash("s2").Heal().Campaign("s1").RunFor(Moment).Campaign("s1").RunFor(Moment);

        Assert.Equal(("s1", "chosen"), (store.Leader!.Self.Name, store["s1"].Data["x"]));
    }

    [Fact]
    public void The_data_survives_a_crash_of_all_servers()
    {
        var store = Led().Put("x", "a").Append("x", "b");
        foreach (var server in store.Servers) store.Crash(server).Restart(server);

        Assert.Equal("ab", store.Get("x"));
    }

    [Fact]
    public void A_follower_that_was_down_asks_for_what_it_lacks()
    {
        var store = Led().Crash("s3").Put("x", "1").Put("y", "2").Restart("s3").RunFor(6 * Moment);

        Assert.Equal((2, 0), (store["s3"].LastAppliedSlot, store["s3"].AcceptedBySlot.Count));
    }

    [Fact]
    public void A_restarted_server_never_uses_a_number_again() =>
        Assert.Equal(4, Led().Crash("s1").Restart("s1").Campaign("s1")["s1"].ProposalNumber);

    [Theory]
    [InlineData(nameof(MultiPaxosRules.FillGaps), "c2 has no answer")]
    [InlineData(nameof(MultiPaxosRules.ApplyInOrder), "s1 has x = “ab”, but s3 has x = “ba”")]
    [InlineData(nameof(MultiPaxosRules.ReadThroughLog), "c2 gets “old”")]
    [InlineData(nameof(MultiPaxosRules.FilterDuplicates), "c2 got “aa”")]
    public void Each_rule_prevents_its_anomaly(string rule, string words)
    {
        var story = MultiPaxosRules.Table.Story(rule);

        Assert.Contains(words, story.Frames[^1].Caption);
        Assert.Single(story.Frames, frame => frame.Otherwise != "");
        Assert.Null(MultiPaxosRules.Table[rule].Scenario!(1UL, true).Message);
    }

    private static MultiPaxosCluster Led(int clients = 2) =>
        new MultiPaxosCluster(3, clients).Campaign("s1").RunFor(Moment);
}
