using Workbook.Crypto;
using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>The notebook's contracts give the expected results, and use the expected gas.</summary>
public sealed class ContractTests
{
    private readonly WorldState state = new();
    private readonly PrivateKey alice = Key(1), bob = Key(2), mallory = Key(3);
    private ulong blocks;

    public ContractTests()
    {
        foreach (var key in (PrivateKey[])[alice, bob, mallory]) state.SetAccount(Of(key), 1000.Ethers());
    }

    [Fact]
    public void A_billboard_goes_to_whoever_pays_more()
    {
        var deployed = Send(alice, null, Contracts.Billboard.InitCode);
        var board = deployed.Created!.Value;

        Assert.Equal((66_742, 63), (deployed.GasUsed, Contracts.Billboard.Code.Length));
        Assert.Equal(65_521, Call(alice, board, Contracts.Billboard, "write", 1, "hello").GasUsed);
        Assert.Equal(31_369, Call(bob, board, Contracts.Billboard, "write", 2, "buy bread").GasUsed);
        var refused = Call(alice, board, Contracts.Billboard, "write", 2, "hello");
        Assert.Equal((false, 23_411), (refused.Succeeded, refused.GasUsed));
        Assert.Equal("buy bread", Contract.FormatWord(Call(bob, board, Contracts.Billboard, "read", 0).Output));
        Assert.Equal(2, state.BalanceOf(board) - 1);
    }

    [Theory]
    [InlineData("5b600056", true)]    // An endless loop.
    [InlineData("600060001952", true)] // A write far beyond all memory.
    [InlineData("fe", false)]         // An invalid instruction uses up all gas, too.
    [InlineData("60006000fd", false)] // REVERT.
    public void A_receipt_says_whether_the_gas_ran_out(string code, bool isOutOfGas)
    {
        var receipt = Send(alice, null, Convert.FromHexString(code), 0, 100_000);

        Assert.False(receipt.Succeeded);
        Assert.Equal(isOutOfGas, receipt.ToString().Contains("out of gas", StringComparison.Ordinal));
    }

    [Fact]
    public void Tokens_are_moved_whole_or_not_at_all()
    {
        var token = Send(alice, null, Contracts.Token.InitCode).Created!.Value;
        Call(alice, token, Contracts.Token, "mint", 0, 1000);

        Assert.Equal(232, Contracts.Token.Code.Length);
        Assert.Equal([50_970, 33_870], Enumerable.Range(0, 2).Select(_ => Transfer(10).GasUsed));
        Assert.Equal(29_082, Transfer(980).GasUsed);
        Assert.Equal((false, 23_803), (Transfer(1).Succeeded, Transfer(1).GasUsed));
        Assert.Equal(21_000, Send(alice, Of(bob), [], 1).GasUsed);
        Call(alice, token, Contracts.Token, "mint", 0, 10);
        foreach (var gas in (int[])[35_000, 50_000])
        {
            var cut = Send(alice, token, Contracts.Token.EncodeCall("transfer", Of(bob), 10), 0, (ulong)gas);
            Assert.Equal((false, gas), (cut.Succeeded, cut.GasUsed));
        }

        Assert.Equal(10, UInt256.Read(Call(bob, token, Contracts.Token, "balanceOf", 0, Of(alice)).Output));

        Receipt Transfer(int amount) => Send(alice, token, Contracts.Token.EncodeCall("transfer", Of(mallory), amount));
    }

    [Fact]
    public void A_thief_empties_a_bank_that_pays_before_it_writes()
    {
        var (bank, safe) = (Send(alice, null, Contracts.Bank.InitCode).Created!.Value,
            Send(alice, null, Contracts.SafeBank.InitCode).Created!.Value);
        var thief = Send(mallory, null, Contracts.Thief.InitCode).Created!.Value;
        Call(alice, bank, Contracts.Bank, "deposit", 10.Ethers());
        Call(alice, safe, Contracts.SafeBank, "deposit", 10.Ethers());

        Assert.Equal(139_896, Call(mallory, thief, Contracts.Thief, "attack", 1.Ethers(), bank).GasUsed);
        Assert.Equal((11.Ethers(), 0), (state.BalanceOf(thief), state.BalanceOf(bank)));
        Call(mallory, thief, Contracts.Thief, "attack", 1.Ethers(), safe);
        Assert.Equal((12.Ethers(), 10.Ethers()), (state.BalanceOf(thief), state.BalanceOf(safe)));
        Assert.True(Call(alice, safe, Contracts.SafeBank, "withdraw", 0).Succeeded);
        Assert.Equal(0, state.BalanceOf(safe));
    }

    [Fact]
    public void What_Solidity_s_compiler_makes_does_the_same()
    {
        var board = Send(alice, null, Solidity.Billboard.InitCode).Created!.Value;
        Assert.Equal(65_676, Call(alice, board, Solidity.Billboard, "write", 1, "hello").GasUsed);
        Assert.False(Call(bob, board, Solidity.Billboard, "write", 1, "bye").Succeeded);
        Assert.Equal("hello", Contract.FormatWord(Call(bob, board, Solidity.Billboard, "read", 0).Output));

        var compiled = Solidity.LoadContract("Token");
        var (theirs, ours) = (Send(alice, null, compiled.InitCode).Created!.Value,
            Send(alice, null, Contracts.Token.InitCode).Created!.Value);
        foreach (var (token, contract) in ((Address, Contract)[])[(theirs, compiled), (ours, Contracts.Token)])
        {
            Call(alice, token, contract, "mint", 0, 1000);
            Assert.Equal(token, Call(alice, token, contract, "transfer", 0, Of(bob), 10).Logs.Single().Address);
            Assert.False(Call(alice, token, contract, "transfer", 0, Of(bob), 991).Succeeded);
        }

        // Both keep balances in the same places.
        Assert.Equal(
            state.StorageOf(ours).OrderBy(slot => slot.Key), state.StorageOf(theirs).OrderBy(slot => slot.Key));
    }

    [Fact]
    public void Text_that_is_no_contract_is_refused_in_a_sentence()
    {
        Assert.Contains("'foo'", Assert.Throws<FormatException>(() => Assembly.Parse("x", "stop\nfoo(1)")).Message);
        Assert.Contains(
            "takes 2 words", Assert.Throws<FormatException>(() => Assembly.Parse("x", "add(1, 2, 3)")).Message);
        Assert.Contains(
            "label 'there:'", Assert.Throws<FormatException>(() => Assembly.Parse("x", "goto there")).Message);
        Assert.Contains("brackets", Assert.Throws<FormatException>(() => Assembly.Parse("x", "pop(add(1, 2)")).Message);
        Assert.Contains(
            "it has write(bytes32)",
            Assert.Throws<ArgumentException>(() => Contracts.Billboard.EncodeCall("erase")).Message);
        Assert.Contains(
            "takes 1 arguments",
            Assert.Throws<ArgumentException>(() => Contracts.Billboard.EncodeCall("write")).Message);
    }

    [Theory]
    [InlineData("a = a; pop(a)")]
    [InlineData("a = add(b, 1); b = a; pop(a)")]
    public void A_circular_definition_is_refused(string source) =>
        Assert.Contains("'a'", Assert.Throws<FormatException>(() => Assembly.Parse("x", source)).Message);

    [Fact]
    public void An_instruction_points_at_its_line_after_a_leading_blank_line()
    {
        var contract = Assembly.Parse("x", "\npop(1)\nstop");

        Assert.Equal("pop(1)", contract.Source.Split('\n')[contract.LineOf(0) - 1]);
    }

    private static PrivateKey Key(byte value) => PrivateKey.Parse(Enumerable.Repeat(value, 32).ToArray());

    private static Address Of(PrivateKey key) => Address.Of(key.PublicKey);

    private Receipt Call(
        PrivateKey who, Address to, Contract contract, string function, UInt256 pay, params object[] arguments) =>
        Send(who, to, contract.EncodeCall(function, arguments), pay);

    private Receipt Send(PrivateKey who, Address? to, byte[] data, UInt256 pay = default, ulong gas = 1_000_000) =>
        new TransactionRun(state, new BlockContext { Number = ++blocks }).Run(
            new Transaction { Nonce = state.NonceOf(Of(who)), To = to, Data = data, Value = pay, GasLimit = gas }
                .Sign(who));
}
