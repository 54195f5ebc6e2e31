namespace Workbook.Ethereum;

/// <summary>
/// A call to the hard scenario's contract. It stores a value, may make a second such call, and then
/// succeeds or reverts.
/// </summary>
/// <param name="To">A copy of the contract.</param>
/// <param name="Amount">The amount that comes with the call, in wei.</param>
/// <param name="Slot">The slot for the value, 0 or 1.</param>
/// <param name="Next">The second call, if any.</param>
/// <param name="Kind">The instruction for the second call.</param>
internal sealed record RelayCall(
    Address To, UInt256 Amount, int Slot, int Value, bool Succeeds, RelayCall? Next = null, Opcode Kind = Opcode.STOP)
{
    /// <summary>The slot for a checksum of the caller, the amount and the calls so far.</summary>
    public const int ContextSlot = 2;

    /// <summary>The slot that gets 1 if the second call succeeds, and otherwise 0.</summary>
    public const int ResultSlot = 3;

    /// <summary>The contract. <see cref="ToInput"/> shows the order of its arguments.</summary>
    public static Contract Contract { get; } = Assembly.Parse("Relay", $"""
        on run(uint256,uint256,uint256,uint256,address,uint256):
          sstore(arg(0), arg(1))
          tstore(0, add(tload(0), 1))
          sstore({ContextSlot}, add(add(caller, callvalue), tload(0)))
          log0(0, 0)
          calldatacopy(0, 196, 196)
          if eq(arg(3), {(int)Opcode.CALL}) goto plain
          if eq(arg(3), {(int)Opcode.DELEGATECALL}) goto delegate
          if eq(arg(3), {(int)Opcode.STATICCALL}) goto static
          goto done
        plain: sstore({ResultSlot}, call(200000, arg(4), arg(5), 0, 196, 0, 0)); goto done
        delegate: sstore({ResultSlot}, delegatecall(200000, arg(4), 0, 196, 0, 0)); goto done
        static: sstore({ResultSlot}, staticcall(200000, arg(4), 0, 196, 0, 0))
        done: require(arg(2)); answer(sload(arg(0)))
        """);

    /// <summary>The call's 196 bytes of input, followed by those of the second call.</summary>
    public byte[] ToInput()
    {
        var successFlag = Succeeds ? 1 : 0;
        var nextAddress = Next?.To ?? default;
        var nextAmount = Next?.Amount ?? default;
        var input = Contract.EncodeCall("run", Slot, Value, successFlag, (int)Kind, nextAddress, nextAmount);
        return Next is null ? input : [.. input, .. Next.ToInput()];
    }
}
