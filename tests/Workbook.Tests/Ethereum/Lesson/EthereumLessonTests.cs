using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

public sealed class EthereumLessonTests
{
    [Theory]
    [InlineData(false, "0 ether", "4 ether")]
    [InlineData(true, "3 ether", "1 ether")]
    public void A_thief_empties_only_a_bank_that_pays_first(bool isRepaired, string left, string taken)
    {
        var world = new EthereumCluster(nodes: 1);
        var bank = world.Alice.Deploy(isRepaired ? Contracts.SafeBank : Contracts.Bank);
        var thief = world.Mallory.Deploy(Contracts.Thief);
        world.Bob.Call(bank, "deposit", pay: 3.Ethers());

        world.Mallory.CallAndTrace(thief, "attack", bank, pay: 1.Ethers());

        Assert.Equal((left, taken), (world.DescribeBalance(bank), world.DescribeBalance(thief)));
    }

    [Theory]
    [InlineData(999_999_999L, false)]
    [InlineData(1_000_000_000L, true)]
    [InlineData(100_000_000_000_000L, false)]
    [InlineData(110_000_000_000_000L, true)]
    public void An_amount_is_rounded_only_if_its_words_lack_digits(long wei, bool isRounded) =>
        Assert.Equal(isRounded, Ether.IsRounded((ulong)wei));

    [Theory]
    [InlineData("careful", "1")]
    [InlineData("careless", "0")]
    public void The_caller_decides_what_a_failed_call_undoes(string function, string slot)
    {
        var world = new EthereumCluster(nodes: 1);
        var caller = world.Alice.Deploy(Contracts.Caller);
        var loop = world.Alice.Deploy(Contracts.Loop);

        var calls = world.Alice.CallAndTrace(caller, function, loop);

        Assert.Contains("out of gas", calls.ToString(), StringComparison.Ordinal);
        Assert.Equal(slot, world.Call(caller, "read"));
    }

    [Theory]
    [InlineData(50, true)]
    [InlineData(49, false)]
    [InlineData(0, false)]
    public void A_flash_loan_is_undone_unless_it_is_repaid(int repayment, bool succeeds)
    {
        var world = new EthereumCluster(nodes: 1);
        var lender = world.Alice.Deploy(Contracts.Lender, pay: 50.Ethers());
        var borrower = world.Bob.Deploy(Contracts.Borrower);

        var calls = world.Bob.CallAndTrace(borrower, "borrow", lender, 50.Ethers(), repayment.Ethers());

        Assert.Equal(succeeds, calls.Receipt!.Succeeded);
        Assert.Equal(!succeeds, calls.ToString().Contains("undone", StringComparison.Ordinal));
        Assert.Equal("50 ether", world.DescribeBalance(lender));
    }

    [Fact]
    public void A_proxy_is_dead_once_a_version_overwrites_its_address()
    {
        var world = new EthereumCluster(nodes: 1);
        var proxy = world.Alice.Deploy(Contracts.Proxy);

        Assert.Equal(("1", "2"), UpgradeAndCount(slot: 1, step: 1));
        Assert.Equal(("4", "6"), UpgradeAndCount(slot: 1, step: 2));
        Assert.Equal("no answer", UpgradeAndCount(slot: 0, step: 1).Second);
        Assert.Equal(("no answer", "no answer"), UpgradeAndCount(slot: 1, step: 1));

        (string First, string Second) UpgradeAndCount(int slot, int step)
        {
            var version = world.Alice.Deploy(Contracts.CreateCounter(slot, step));
            var counter = version with { Address = proxy.Address };
            world.Alice.Call(counter, "upgrade", version);
            var first = world.Bob.CallForAnswer(counter, "count");
            var second = world.Bob.CallForAnswer(counter, "count");
            return (first, second);
        }
    }

    [Fact]
    public void A_copied_request_with_a_higher_gas_price_gets_the_name()
    {
        var world = new EthereumCluster(nodes: 1);
        var names = world.Alice.Deploy(Contracts.Names);
        var request = world.Alice.Prepare(names, "register", "gold", "my shop");
        world.Submit(request);

        world.Mallory.GasPrice = world.Alice.GasPrice * 2;
        var copy = world.Mallory.Sign(names.Address, request.Data);
        world.Submit(copy).RunForBlocks(1);

        Assert.True(world.ReceiptOf(copy)!.Succeeded);
        Assert.False(world.ReceiptOf(request)!.Succeeded);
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

    [Fact]
    public void A_tree_of_calls_says_when_the_mined_call_took_another_path()
    {
        var world = new EthereumCluster();
        var casino = world.Alice.Deploy(Contracts.Casino, pay: 20.Ethers());
        for (var bet = 0; bet < 10; bet++)
        {
            var before = world.State.BalanceOf(casino.Address);
            var tree = world.Bob.CallAndTrace(casino, "play", pay: 1.Ethers());

            var hasWon = world.State.BalanceOf(casino.Address) < before;
            var showsPayout = tree.Count == 2;
            Assert.Equal(hasWon != showsPayout, tree.Caption.Contains("another path", StringComparison.Ordinal));
        }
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
