using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>
/// Small programs of our own, each of which returns the top of its stack. ethereumjs 10.1.3
/// computed the expected answers and gas, under the rules of Cancun.
/// </summary>
public sealed class InstructionTests
{
    private const int BaseGas = 21_000;
    private static readonly Address Self = new(0x1234), Caller = new(0x5678);

    [Theory]
    [InlineData("div(7, 0)", 0, 23)]
    [InlineData("add(not(0), 3)", 2, 24)]
    [InlineData("sub(0, sdiv(sub(0, 9), 2))", 4, 34)]
    [InlineData("sub(0, smod(sub(0, 9), 4))", 1, 34)]
    [InlineData("addmod(not(0), 5, 7)", 6, 32)]
    [InlineData("mulmod(not(0), not(0), 1000)", 225, 34)]
    [InlineData("mod(exp(3, 300), 1000)", 345, 137)]
    [InlineData("not(signextend(0, 0xfe))", 1, 26)]
    [InlineData("not(sar(2, not(20)))", 5, 28)]
    [InlineData("shr(250, shl(252, 19))", 12, 28)]
    [InlineData("byte(30, 0x1234)", 18, 22)]
    [InlineData("add(slt(not(0), 1), mul(2, lt(not(0), 1)))", 1, 46)]
    [InlineData("add(sgt(1, not(0)), mul(2, gt(1, not(0))))", 1, 46)]
    [InlineData("xor(or(12, 3), and(12, 6))", 11, 34)]
    [InlineData("mstore8(50000, 1); msize", 50_016, 9_481)]
    [InlineData("mstore(0, 7); mcopy(1, 0, 32); mload(1)", 7, 44)]
    [InlineData("shr(232, keccak256(0, 33))", 15_964_806, 69)]
    [InlineData("codecopy(31, 0, 1); mload(0)", 96, 32)]
    [InlineData("log2(0, 40, 1, 2); msize", 64, 1_474)]
    [InlineData("sstore(1, 5); sstore(1, 6); add(sload(1), sload(2))", 6, 24_434)]
    [InlineData("tstore(1, 5); add(tload(1), sload(1))", 5, 2_328)]
    [InlineData("add(balance(99), balance(99))", 0, 2_722)]
    [InlineData("add(extcodesize(0xaa), extcodehash(99))", 3, 5_222)]
    [InlineData("call(0, 99, 4, 0, 0, 0, 0); selfbalance", 6, 34_334)]
    [InlineData("call(0, 99, 11, 0, 0, 0, 0)", 0, 34_329)]
    [InlineData("call(gas, 0xaa, 0, 0, 0, 0, 0); sload(0)", 0, 26_834)]
    [InlineData("callcode(gas, 0xaa, 0, 0, 0, 0, 0); sload(0)", 4_660, 24_834)]
    [InlineData("delegatecall(gas, 0xaa, 0, 0, 0, 0); sload(0)", 22_136, 24_832)]
    [InlineData("staticcall(gas, 0xaa, 0, 0, 0, 0)", 0, 98_492)]
    [InlineData("delegatecall(gas, 0xbb, 0, 0, 0, 0); add(sload(0), returndatasize)", 3, 26_846)]
    [InlineData("delegatecall(gas, 0xcc, 0, 0, 0, 0); balance(99)", 10, 35_332)]
    [InlineData("shr(136, create(1, 0, 0))", 16_387_845, 32_026)]
    [InlineData("shr(136, create2(0, 0, 1, 7))", 10_950_054, 32_037)]
    [InlineData("mstore(0, 0x60035ff3); extcodesize(create(0, 28, 4))", 3, 32_739)]
    [InlineData("staticcall(gas, 1, 0, 128, 0, 32); returndatasize", 0, 3_139)]
    [InlineData(
        "mstore(32, 27); mstore(64, 1); mstore(96, 1); staticcall(gas, 1, 0, 128, 17, 15); mload(0)", 3_359_942, 3_170)]
    [InlineData("staticcall(gas, 2, 0, 5, 29, 3); mload(0)", 8_934_736, 206)]
    [InlineData("staticcall(gas, 3, 0, 5, 17, 15); mload(0)", 5_790_679, 854)]
    [InlineData("mstore(0, 9); staticcall(gas, 4, 0, 32, 0, 0); returndatacopy(32, 0, 32); mload(32)", 9, 176)]
    [InlineData(
        "mstore(0, 1); mstore(32, 1); mstore(67, 0x01030564); staticcall(gas, 5, 0, 99, 31, 1); mload(0)", 43, 369)]
    [InlineData("mstore8(3, 12); staticcall(gas, 9, 0, 213, 29, 3); and(mload(0), 0xffffff)", 13_064_721, 179)]
    public void A_program_has_the_same_answer_and_gas_as_in_another_client(string program, ulong answer, long gas)
    {
        var state = new WorldState()
            .SetAccount(Self, 10, code: Compile($"{program}; 0; mstore; return(0, 32)"))
            .SetAccount(new(0xaa), 0, code: Compile("sstore(0, caller)"))
            .SetAccount(new(0xbb), 0, code: Compile("sstore(0, 9); revert(0, 3)"))
            .SetAccount(new(0xcc), 0, code: Compile("selfdestruct(99)"));

        var receipt = new TransactionRun(state, new BlockContext())
            .Run(new Transaction { To = Self, GasLimit = BaseGas + 100_000 }, Caller);

        Assert.Equal((new UInt256(answer), gas), (UInt256.Read(receipt.Output), receipt.GasUsed - BaseGas));
    }

    /// <summary>The prices are those of EIP-1559, 2930 and 3529.</summary>
    [Fact]
    public void A_sender_pays_for_data_and_an_access_list_and_gets_a_refund_for_freed_storage()
    {
        var state = new WorldState().SetAccount(Caller, 1_000_000)
            .SetAccount(Self, 0, 0, Compile("sstore(0, 0)"), [(0, 1)]);
        var block = new BlockContext { BaseFee = 7, Coinbase = new(99) };
        var call = new Transaction { Type = 2, To = Self, GasLimit = 50_000, MaxFee = 10, MaxTip = 2, Data = [0, 1] };

        new TransactionRun(state, block).Run(call with { AccessList = [new(Self, [0])] }, Caller);

        const int Gas = BaseGas + (4 + 16) + (2_400 + 1_900) + (2 + 2 + 2_900) - 4_800;
        Assert.Equal(1_000_000 - (9 * Gas), state.BalanceOf(Caller));
        Assert.Equal(2 * Gas, state.BalanceOf(block.Coinbase));
    }

    private static Code Compile(string program) => Assembly.Parse("test", program).Code;
}
