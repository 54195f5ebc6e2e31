using Workbook.Clusters;
using Workbook.Ethereum;
using Workbook.Mutants;
using Workbook.Sim;

namespace Workbook.Tests.Ethereum;

public sealed class EthereumAuditTests
{
    [Fact]
    public void A_payment_to_oneself_and_a_contract_that_burns_its_ether_break_nothing()
    {
        var world = new EthereumCluster(nodes: 1);

        world.Alice.Pay(world.Alice, world.Alice.Balance / 2);
        world.Send(world.Bob.Sign(null, [(byte)Opcode.ADDRESS, (byte)Opcode.SELFDESTRUCT], 1.Ethers()));

        Assert.Null(FindBroken(world));
    }

    [Fact, Slow]
    public void A_readers_script_that_makes_ether_from_nothing_is_unsafe()
    {
        const string debit = "SetBalance(from, BalanceOf(from) - value);";

        var played = Mutant.Of("Ethereum/Machine/WorldState.cs", debit, $"if (from != to) {debit}")
            .Play("var world = new EthereumCluster(); world.Alice.Pay(world.Alice, world.Alice.Balance / 2); world");

        Assert.Equal(Judgment.Unsafe, played.Edited.Kind);
        Assert.Contains("makes 500 ether from nothing", played.Edited.Text);
    }

    [Theory, InlineData(999), InlineData(1001)]
    public void A_block_that_changes_the_total_breaks_conservation(int before)
    {
        var world = new EthereumCluster(nodes: 1).RunForBlocks(1);

        world["n1"].Tree.Head.Chain.Last().State.SetAccount(world.Alice.Address, before.Ethers());

        Assert.Equal(EthereumProperties.EtherConservation, FindBroken(world));
    }

    [Fact]
    public void The_cluster_notices_a_replayed_payment()
    {
        var world = new EthereumCluster(nodes: 1, rules: new() { AccountNonces = false });
        var payment = world.Alice.Sign(world.Bob.Address, [], 1);

        Assert.Equal(EthereumProperties.NoReplay, FindBroken(world.Submit(payment).Submit(payment).RunForBlocks(1)));
    }

    [Fact]
    public void The_cluster_notices_a_failed_call_that_keeps_its_money()
    {
        var world = new EthereumCluster(nodes: 1, rules: new() { RevertOnFailure = false });

        world.Bob.Call(world.Alice.Deploy(Contracts.Loop), "run", pay: 1, gasLimit: 30_000);

        Assert.Equal(EthereumProperties.CorrectExecution, FindBroken(world));
    }

    private static Property? FindBroken(ICluster world) => world.Verdict().Violation?.Property;
}
