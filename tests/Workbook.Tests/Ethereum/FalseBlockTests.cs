using Workbook.Clusters;
using Workbook.Ethereum;
using Workbook.Sim;

namespace Workbook.Tests.Ethereum;

/// <summary>A node checks every claim in a block.</summary>
public sealed class FalseBlockTests
{
    private readonly EthereumCluster _world = new EthereumCluster(seed: 1, nodes: 1).RunForBlocks(4);

    public static TheoryData<int> Kinds => [.. Enumerable.Range(0, EthereumScenarios.FalseBlockKinds)];

    private BlockTree Tree => _world["n1"].Tree;

    [Theory, MemberData(nameof(Kinds))]
    public void A_block_with_one_thing_wrong_is_refused(int kind) =>
        Assert.NotNull(Tree.Add(EthereumScenarios.MineFalseBlock(_world["n1"], kind, _world.Mallory)));

    [Theory, MemberData(nameof(Kinds))]
    public void A_node_does_not_save_a_block_that_it_refuses(int kind)
    {
        var world = new EthereumCluster(seed: 1, nodes: 2).RunForBlocks(4);
        var block = EthereumScenarios.MineFalseBlock(world["n1"], kind, world.Mallory);

        world.Run.Call("n2", "n1", new NewBlock(block), 5.Seconds());

        var savedBlocks = new Journal<KeptBytes>(world.Run["n1"].Disk).Read();
        Assert.NotEmpty(savedBlocks);
        Assert.DoesNotContain(new KeptBytes(Convert.ToHexStringLower(block.ToBytes())), savedBlocks);
    }

    [Fact]
    public void An_uncle_cannot_claim_a_later_number_for_a_higher_reward()
    {
        var header = Tree.MineBlock(new BlockHeader(default, 0), []).Header;
        var uncle = Block.Mine(new(Tree.Head.Chain.Last().Block.Hash, Tree.Head.Number), [], []);

        var refusal = Tree.Add(Block.Mine(header with { Uncles = [uncle.Hash] }, [], [uncle.Header]));

        Assert.Equal("it names uncles that are none", refusal);
    }

    [Fact]
    public void An_uncle_is_paid_only_once()
    {
        var (uncle, rival) = (Mine(1), Mine(2));
        Assert.All([rival, uncle], block => Assert.Null(Tree.Add(block)));
        Assert.Null(Tree.Add(Mine(3)));

        Assert.Equal([uncle.Hash], Tree.Head.Block.Header.Uncles);
        Assert.Empty(Mine(4).Uncles);

        Block Mine(ulong drawn) => Tree.MineBlock(new BlockHeader(default, 0) { PrevRandao = drawn }, []);
    }

    [Theory, InlineData(1UL, 1), InlineData(2UL, 0)]
    public void A_node_asks_for_the_parent_of_a_block_only_on_its_own_chain(ulong chain, int requests)
    {
        var world = new EthereumCluster(seed: 1, nodes: 2);
        var orphan = Block.Mine(new BlockHeader(7, 9) { ChainId = chain }, [], []);
        world.Run.Network.Hold(held => held.Message is GetBlock { Hash: { } hash } && hash == orphan.Header.Parent);

        world.Run.Call("n2", "n1", new NewBlock(orphan), 5.Seconds());

        Assert.Equal(requests, world.Run.Network.Held.Count);
    }

    [Fact]
    public void A_node_refuses_a_payment_without_a_signature()
    {
        var refused = Assert.Throws<EthereumException>(() => _world.Submit(new() { To = _world.Bob.Address }));

        Assert.Contains("signature", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_wallet_refuses_payments_beyond_its_balance()
    {
        _world.Alice.Pay(_world.Bob, 997.Ethers());
        for (var request = 0; request < 5; request++) _world.Ask("n1", "alice pays bob 1 ether");

        Assert.Null(_world.RunFor(10.Minutes()).Run.DescribeUnanswered());
    }

    [Fact]
    public void A_node_that_catches_up_asks_once_for_each_block_although_messages_are_duplicated()
    {
        var world = new EthereumCluster(seed: 1, nodes: 2).Crash("n2").RunFor(10.Minutes());
        world.Run.Network.Options = world.Run.Network.Options with { Duplication = 0.3 };
        var before = world.Run.Trace.Total;

        world.Restart("n2").RunFor(1.Minutes());

        var asked = world.Run.Trace.Since(before)
            .Count(record => record is { Kind: TraceKind.Sent, Message: GetBlock });
        Assert.InRange(world["n2"].Height, 10UL, 100UL);
        Assert.InRange(asked, 10, 2 * (int)world["n2"].Height);
    }
}
