using System.Buffers;

namespace Workbook.Ethereum;

/// <summary>The parameters of a call.</summary>
/// <param name="Caller">The account that makes the call, and pays the value.</param>
/// <param name="Self">
/// The account whose storage and balance the code uses, or the address of a new contract.
/// </param>
/// <param name="Code">The code to run. For a new contract, this is its init code.</param>
/// <param name="Input">The input, copied from the caller.</param>
/// <param name="Value">The value that the code sees as sent, in wei.</param>
/// <param name="Gas">The gas that the call may use.</param>
internal sealed record Call(Address Caller, Address Self, Code Code, byte[] Input, UInt256 Value, long Gas)
{
    /// <summary>The address that the code comes from. It also identifies a precompile.</summary>
    public Address CodeAddress { get; init; } = Self;

    /// <summary>False for DELEGATECALL, whose code sees a value that is not sent again.</summary>
    public bool MovesValue { get; init; } = true;

    /// <summary>Whether the call is forbidden to change the state, as under STATICCALL.</summary>
    public bool IsStatic { get; init; }

    public bool IsCreation { get; init; }
}

/// <summary>The result of a call.</summary>
/// <param name="ExitReason">Stopped, reverted, or halted.</param>
/// <param name="GasLeft">The remaining gas.</param>
/// <param name="Output">The bytes that the call returned.</param>
/// <param name="CreatedAddress">The new contract.</param>
internal readonly record struct CallResult(
    ExitReason ExitReason, long GasLeft, byte[] Output, Address? CreatedAddress = null)
{
    /// <summary>The result of an exceptional halt.</summary>
    public static CallResult Halted => new(ExitReason.Halted, GasLeft: 0, Output: []);

    /// <summary>Whether it halted for lack of gas, and not at an invalid instruction.</summary>
    public bool IsOutOfGas { get; init; }
}

/// <summary>The reason why the interpreter loop returned.</summary>
internal enum ExitReason
{
    /// <summary>Execution continues. Only the machine's own methods see this value.</summary>
    None,

    /// <summary>STOP or RETURN.</summary>
    Stopped,

    /// <summary>REVERT: the changes are rolled back, and the remaining gas is returned.</summary>
    Reverted,

    /// <summary>
    /// An exceptional halt: the changes are rolled back, and all gas is consumed.
    /// </summary>
    Halted,

    /// <summary>The frame is suspended until a nested call ends.</summary>
    Suspended,
}

/// <summary>
/// A running call, with its stack, memory and gas. The machine keeps frames in a list, because
/// 1,024 nested C# calls could overflow a small thread's stack and kill the process.
/// </summary>
internal sealed class Frame(Call call, int checkpoint)
{
    /// <summary>More memory than any block's gas could pay for.</summary>
    private const ulong MaxMemory = 1 << 30;

    public Call Call => call;

    /// <summary>The position in the journal where this call's changes begin.</summary>
    public int Checkpoint => checkpoint;

    public long Gas { get; set; } = call.Gas;

    public int ProgramCounter { get; set; }

    public UInt256[] Stack { get; } = ArrayPool<UInt256>.Shared.Rent(Fork.StackLimit);

    /// <summary>The number of words on the stack.</summary>
    public int StackHeight { get; set; }

    public byte[] Memory { get; private set; } = [];

    /// <summary>The size of the memory that is paid for, in bytes: a multiple of 32.</summary>
    public int MemorySize { get; private set; }

    /// <summary>The output of the last nested call. When this call ends, its own output.</summary>
    public byte[] ReturnData { get; set; } = [];

    /// <summary>The range of memory that receives the output of the nested call.</summary>
    public (int Offset, int Size) OutputRange { get; set; }

    public UInt256 Pop() => Stack[--StackHeight];

    public void Push(in UInt256 word) => Stack[StackHeight++] = word;

    /// <summary>Subtracts gas. If there is too little, the frame's gas becomes negative.</summary>
    /// <returns>Whether there was enough.</returns>
    public bool ChargeGas(long gas)
    {
        Gas -= gas;
        return Gas >= 0;
    }

    /// <summary>Halts for lack of gas. Negative gas tells this from other halts.</summary>
    public ExitReason RunOutOfGas()
    {
        Gas = -1;
        return ExitReason.Halted;
    }

    /// <summary>No block has enough gas for so much memory.</summary>
    private bool RefuseHugeMemory()
    {
        RunOutOfGas();
        return false;
    }

    /// <summary>
    /// Pays to grow the memory to the end of a range, and returns false if the gas runs out. An
    /// empty range costs nothing, at any offset.
    /// </summary>
    public bool TryExpandMemory(in UInt256 offset, in UInt256 size)
    {
        if (size.IsZero) return true;
        if (offset > MaxMemory || size > MaxMemory) return RefuseHugeMemory();

        var wordCount = (long)(offset.W0 + size.W0 + 31) / 32;
        var end = 32 * wordCount;
        if (end <= MemorySize) return true;
        if (end > (long)MaxMemory) return RefuseHugeMemory();

        var growthCost = ComputeMemoryCost(wordCount) - ComputeMemoryCost(MemorySize / 32);
        if (!ChargeGas(growthCost)) return false;

        if (end > Memory.Length)
        {
            var doubledSize = Math.Min(2L * MemorySize, (long)MaxMemory);
            var newMemory = ArrayPool<byte>.Shared.Rent((int)Math.Max(end, doubledSize));
            Memory.AsSpan(0, MemorySize).CopyTo(newMemory);
            newMemory.AsSpan(MemorySize).Clear();
            ReturnToPool(Memory);
            Memory = newMemory;
        }

        MemorySize = (int)end;
        return true;
    }

    /// <summary>A range of memory that <see cref="TryExpandMemory"/> has paid for.</summary>
    public Span<byte> MemoryAt(in UInt256 offset, in UInt256 size) =>
        size.IsZero ? [] : Memory.AsSpan((int)offset.W0, (int)size.W0);

    public void ReleaseBuffers()
    {
        ArrayPool<UInt256>.Shared.Return(Stack);
        ReturnToPool(Memory);
    }

    private static void ReturnToPool(byte[] memory)
    {
        if (memory.Length > 0) ArrayPool<byte>.Shared.Return(memory);
    }

    /// <summary>The total gas for a memory of this size (yellow paper, appendix H).</summary>
    private static long ComputeMemoryCost(long words) => (3 * words) + (words * words / 512);
}
