using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

public sealed class EthereumLessonTests
{
    [Fact]
    public void The_lecture_s_stories_end_as_it_says()
    {
        Assert.EndsWith("holds 1", EthereumExamples.TraceFailingCallee(catches: true).Caption);
        Assert.EndsWith("holds 0", EthereumExamples.TraceFailingCallee(catches: false).Caption);
        Assert.True(EthereumExamples.TraceFlashLoan(repays: true).Receipt!.Succeeded);
        Assert.False(EthereumExamples.TraceFlashLoan(repays: false).Receipt!.Succeeded);
        Assert.Contains("undone", EthereumExamples.TraceFlashLoan(repays: false).ToString(), StringComparison.Ordinal);
        var upgrades = EthereumExamples.TabulateUpgrades().ToText();
        Assert.Matches(
            @"by 1, in slot 1 +1 +2\n.*by 2, in slot 1 +4 +6\n.*an address plus 1 +no answer\n"
                + @".*again +no answer +no answer",
            upgrades);
        Assert.Matches(
            @"mallory +gold +20 gwei +yes\nalice +gold +10 gwei +no", EthereumExamples.TabulateFrontRunning().ToText());
    }

    [Fact]
    public void Exercises_say_why_an_answer_is_not_right_yet()
    {
        var late = Contracts.Bank.Source.Replace("  require(call(gas", "  sstore(at(0, caller), 0); require(call(gas");
        Assert.Contains("Her second call", EthereumExercises.CheckBank(Contracts.Bank.Source).Reason);
        Assert.Contains("gets 0 ether", EthereumExercises.CheckBank(late).Reason);
        Assert.Contains("is no instruction", EthereumExercises.CheckBank("on deposit(): nothing").Reason);
        Assert.True(EthereumExercises.CheckBank(Contracts.SafeBank.Source).IsRight);
        Assert.True(EthereumExercises.CheckCommitment("owner", "name", "secret").IsRight);
        Assert.All(
            [["name"], ["name", "secret"], ["secret", "owner"], ["salt"]],
            (string[] parts) => Assert.False(EthereumExercises.CheckCommitment(parts).IsRight));
        Assert.True(EthereumExercises.CheckTransferGas(51_342).IsRight);
        Assert.All([21_000, 50_970, 100_000], gas => Assert.False(EthereumExercises.CheckTransferGas(gas).IsRight));
    }

    [Fact]
    public void The_thief_drains_only_a_bank_that_pays_first()
    {
        Assert.Equal((11.Ethers(), 22), Rob(Contracts.Bank));
        Assert.Equal(11.Ethers(), Rob(Solidity.LoadContract("Bank")).Loot);
        Assert.Equal(1.Ethers(), Rob(Contracts.SafeBank).Loot);
    }

    private static (UInt256 Loot, int Depth) Rob(Contract code)
    {
        var world = new EthereumCluster(nodes: 1);
        var (bank, thief) = (world.Alice.Deploy(code), world.Mallory.Deploy(Contracts.Thief));
        world.Alice.Call(bank, "deposit", pay: 10.Ethers());
        var attack = world.Mallory.Prepare(thief, "attack", bank, pay: 1.Ethers());
        var calls = world.TraceCalls(attack);
        world.Send(attack);
        return (world.State.BalanceOf(thief.Address), calls.Depth);
    }
}
