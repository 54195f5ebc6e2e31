using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>
/// Hostile programs end in bounded time and memory, as the rules require.
/// </summary>
public sealed class MachineTests
{
    private static readonly Address Self = new(0x1234), Caller = new(0x5678);

    [Theory]
    [InlineData("600456605b00", "a jump to data that looks like a JUMPDEST")]
    [InlineData("60ff56", "a jump beyond the end")]
    [InlineData("01", "nothing on the stack")]
    [InlineData("5b6000600056", "a stack that grows forever")]
    [InlineData(
        "7f8000000000000000000000000000000000000000000000000000000000000000600052",
        "no more than a large number, stored")]
    [InlineData("60007f800000000000000000000000000000000000000000000000000000000000000052", "2^255 bytes of memory")]
    [InlineData("63ffffffff6000f3", "4 GB returned")]
    [InlineData("5b600056", "an endless loop")]
    [InlineData("60016000fd", "1 byte taken back")]
    [InlineData("0c", "an unknown instruction")]
    public void A_program_ends_with_its_gas(string code, string what)
    {
        var (state, result) = Run(code, 1_000_000);

        var isFine = what.StartsWith("no more", StringComparison.Ordinal);
        var failure = what.StartsWith('1') ? ExitReason.Reverted : ExitReason.Halted;
        Assert.Equal(isFine ? ExitReason.Stopped : failure, result.ExitReason);
        Assert.Equal(result.ExitReason == ExitReason.Halted, result.GasLeft == 0);
        Assert.Empty(state.Logs);
    }

    [Fact]
    public void Calls_end_1024_deep()
    {
        // Counts in slot 0, then calls itself with all the gas that it has.
        var (state, result) = Run("5f546001015f55" + "5f5f5f5f5f305af100", 1_000_000_000_000);

        Assert.Equal(ExitReason.Stopped, result.ExitReason);
        Assert.Equal(1025, state.Load(Self, 0));
    }

    [Fact]
    public void A_contract_cannot_be_created_at_a_used_address()
    {
        // The same CREATE2 twice; then the second one's address is stored.
        var (state, result) = Run("5f5f5f5ff550" + "5f5f5f5ff55f55", 1_000_000);

        Assert.Equal(ExitReason.Stopped, result.ExitReason);
        Assert.True(result.GasLeft < 20_000, "the gas that went to the second is gone");
        Assert.Equal(0, state.Load(Self, 0));
        Assert.Equal(2UL, state.NonceOf(Self));
    }

    [Fact]
    public void A_loop_allocates_nothing()
    {
        // 100,000 rounds of counting down; then the same for one.
        static long Allocated(string rounds)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.Equal(ExitReason.Stopped, Run($"62{rounds}5b600190038060045700", 100_000_000).Result.ExitReason);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Allocated("000001");
        Assert.Equal(Allocated("000001"), Allocated("0186a0"));
    }

    private static (WorldState State, CallResult Result) Run(string code, long gas)
    {
        var program = new Code(Convert.FromHexString(code));
        var state = new WorldState().SetAccount(Self, 0, code: program).SetAccount(Caller, 1000);
        return (
            state, new Evm(state, new BlockContext(), Fork.Cancun).Run(new Call(Caller, Self, program, [], 0, gas)));
    }
}
