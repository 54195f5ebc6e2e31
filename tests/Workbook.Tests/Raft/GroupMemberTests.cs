using Workbook.Raft;
using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Tests.Raft;

/// <summary>A member of a group acts only on what its present life has logged.</summary>
public sealed class GroupMemberTests
{
    [Fact]
    public void A_deposed_coordinator_does_not_take_another_leaders_entry_for_its_decision()
    {
        var bank = new TransactionCluster(3, 2, replicas: 3).RunFor(1.Seconds());
        bank.Transact("first", TransactionStories.Transfer).Transact("z", t => t.Add("z", 1), "c2")
            .RunFor(100.Milliseconds());
        Links(true, "tc1", "B1", "B2", "B3");
        bank.Do("c2", c => c.Run(t => t.Add("z", 1))).Do("c1", c => c.Run(TransactionStories.Transfer))
            .RunFor(1.Seconds());
        Links(false, "tc1");
        bank.RunFor(1.Seconds()).Heal().RunFor(1.Seconds());

        Assert.Equal((11, 9), (bank.StoredBalanceOf("x"), bank.StoredBalanceOf("y")));

        void Links(bool isCut, params NodeId[] ends)
        {
            foreach (var end in ends)
            {
                foreach (NodeId tc in new[] { "tc2", "tc3" })
                    bank.Run.Plan([new LinkFault(bank.Run.Now.SinceStart, tc, end, isCut)]);
            }
        }
    }

    [Fact]
    public void A_coordinator_that_leads_again_does_not_count_the_votes_of_its_earlier_life()
    {
        var patient = new TransactionOptions().ScaledBy(20) with { Raft = new() };
        var bank = new TransactionCluster(replicas: 3, options: patient);
        bank.RunFor(1.Seconds()).Transact("find the leaders", TransactionStories.Transfer).RunFor(1.Seconds());
        NodeId[] group = [.. new NodeId[] { "tc1", "tc2", "tc3" }.OrderBy(member => !bank.IsLeaderOf(member, "tc"))];
        bank.Run.Network.Hold(held => held.Message is Vote);
        bank.Do("c1", client => client.RunOnce(TransactionStories.Transfer));
        bank.Run.RunUntil(() => bank.PromiseCount == 2, 1.Seconds());

        foreach (var (leader, next) in new[] { (group[0], group[1]), (group[1], group[0]) })
        {
            bank.Invoke<Replica>(leader, replica => ((RaftServer)replica.Raft).TransferLeadership(next));
            Assert.True(bank.RunFor(20.Milliseconds()).IsLeaderOf(next, "tc"));
        }

        bank.Run.Network.ReleaseAll();
        bank.RunFor(1.Seconds());

        // The leader in between would have answered “abort” to any server that asked.
        Assert.Equal((11, 9), (bank.StoredBalanceOf("x"), bank.StoredBalanceOf("y")));
    }

    [Fact]
    public void Requests_that_fail_together_move_on_by_one_member()
    {
        var groups = new Groups(new Dictionary<string, IReadOnlyList<NodeId>> { ["A"] = ["A1", "A2", "A3"] });
        List<NodeId> asked = [];

        // Each request begins while the one before it is still open.
        Ask(within: 2);
        Ask(within: 0);

        Assert.Equal<NodeId>(["A1", "A1", "A1", "A2"], asked);

        void Ask(int within) => _ = groups.Ask<Message>("A", member =>
        {
            asked.Add(member);
            if (within > 0) Ask(within - 1);
            return Task.FromResult<Message?>(null);
        });
    }
}
