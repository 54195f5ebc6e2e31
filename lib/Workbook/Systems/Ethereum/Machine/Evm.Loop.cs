using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Workbook.Ethereum;

/// <summary>
/// The interpreter loop. It handles the most frequent instructions without allocating, and calls
/// other methods for the rest.
/// </summary>
internal sealed partial class Evm
{
    /// <summary>Runs a frame until it ends or calls.</summary>
    /// <typeparam name="TTracing">
    /// Makes .NET compile the loop twice, so that tracing costs nothing when it is off.
    /// </typeparam>
    /// <remarks>
    /// The unchecked stack accesses are safe, because the loop checks the stack's height before
    /// each instruction.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private ExitReason RunFrame<TTracing>(Frame frame) where TTracing : struct
    {
        ref var code = ref MemoryMarshal.GetArrayDataReference(frame.Call.Code.PaddedBytes);
        ref var rules = ref MemoryMarshal.GetArrayDataReference(fork.Rules);
        ref var bottom = ref MemoryMarshal.GetArrayDataReference(frame.Stack);
        var programCounter = frame.ProgramCounter;
        var height = frame.StackHeight;
        var gas = frame.Gas;
        while (true)
        {
            if (typeof(TTracing) == typeof(TracingOn)) TraceStep(frame, programCounter, height, gas);
            var opcode = Unsafe.Add(ref code, programCounter);
            var rule = Unsafe.Add(ref rules, (nint)opcode);
            gas -= rule.FixedGas;
            if (gas < 0) return frame.RunOutOfGas();

            // One unsigned comparison catches both an underflow and an overflow of the stack.
            if ((uint)(height - rule.Pops) > (uint)rule.MaxHeightAfterPops) return ExitReason.Halted;

            ref var top = ref Unsafe.Add(ref bottom, height - 1);
            ref var second = ref Unsafe.Add(ref bottom, height - 2);
            programCounter++;
            switch (rule.Family)
            {
                case Opcode.ADD:
                    WriteWord(ref second, top + second);
                    height--;
                    break;
                case Opcode.MUL:
                    WriteWord(ref second, top * second);
                    height--;
                    break;
                case Opcode.SUB:
                    WriteWord(ref second, top - second);
                    height--;
                    break;
                case Opcode.DIV:
                    WriteWord(ref second, top / second);
                    height--;
                    break;
                case Opcode.MOD:
                    WriteWord(ref second, top % second);
                    height--;
                    break;
                case Opcode.LT:
                    WriteWord(ref second, new(top < second ? 1UL : 0));
                    height--;
                    break;
                case Opcode.GT:
                    WriteWord(ref second, new(second < top ? 1UL : 0));
                    height--;
                    break;
                case Opcode.SLT:
                    WriteWord(ref second, new(UInt256.IsLessSigned(top, second) ? 1UL : 0));
                    height--;
                    break;
                case Opcode.SGT:
                    WriteWord(ref second, new(UInt256.IsLessSigned(second, top) ? 1UL : 0));
                    height--;
                    break;
                case Opcode.EQ:
                    WriteWord(ref second, new(top == second ? 1UL : 0));
                    height--;
                    break;
                case Opcode.ISZERO:
                    WriteWord(ref top, new(top.IsZero ? 1UL : 0));
                    break;
                case Opcode.AND:
                    WriteWord(ref second, top & second);
                    height--;
                    break;
                case Opcode.OR:
                    WriteWord(ref second, top | second);
                    height--;
                    break;
                case Opcode.XOR:
                    WriteWord(ref second, top ^ second);
                    height--;
                    break;
                case Opcode.NOT:
                    WriteWord(ref top, ~top);
                    break;
                case Opcode.SHL:
                    WriteWord(ref second, top < 256 ? second << (int)top.W0 : default);
                    height--;
                    break;
                case Opcode.SHR:
                    WriteWord(ref second, top < 256 ? second >> (int)top.W0 : default);
                    height--;
                    break;
                case Opcode.POP: height--; break;
                case Opcode.JUMPDEST: break;
                case Opcode.PUSH0:
                    WriteWord(ref Unsafe.Add(ref top, 1), default);
                    height++;
                    break;
                case Opcode.PUSH1:
                    WriteWord(ref Unsafe.Add(ref top, 1), new(Unsafe.Add(ref code, programCounter)));
                    height++;
                    programCounter++;
                    break;
                case Opcode.PUSH2:
                    // This family also has all longer pushes, up to PUSH32.
                    ref var operandStart = ref Unsafe.Add(ref code, programCounter);
                    WriteWord(ref Unsafe.Add(ref top, 1), ReadOperand(ref operandStart, rule.NumberInFamily));
                    height++;
                    programCounter += rule.NumberInFamily;
                    break;
                case Opcode.DUP1:
                    WriteWord(ref Unsafe.Add(ref top, 1), Unsafe.Add(ref top, 1 - rule.NumberInFamily));
                    height++;
                    break;
                case Opcode.SWAP1:
                    ref var other = ref Unsafe.Add(ref top, -rule.NumberInFamily);
                    var w0 = top.W0;
                    var w1 = top.W1;
                    var w2 = top.W2;
                    var w3 = top.W3;
                    WriteWord(ref top, other);
                    WriteWord(ref other, new(w0, w1, w2, w3));
                    break;
                case Opcode.JUMP:
                    if (!frame.Call.Code.IsJumpTarget(top)) return ExitReason.Halted;
                    programCounter = (int)top.W0;
                    height--;
                    break;
                case Opcode.JUMPI:
                    height -= 2;
                    if (second.IsZero) break;
                    if (!frame.Call.Code.IsJumpTarget(top)) return ExitReason.Halted;
                    programCounter = (int)top.W0;
                    break;
                case Opcode.MLOAD when IsInMemory(frame, top):
                    top = UInt256.ReadWord(frame.Memory.AsSpan((int)top.W0));
                    break;
                case Opcode.MSTORE when IsInMemory(frame, top):
                    second.Write(frame.Memory.AsSpan((int)top.W0));
                    height -= 2;
                    break;
                default:
                    frame.ProgramCounter = programCounter;
                    frame.StackHeight = height;
                    frame.Gas = gas;
                    var exitReason = RunSlowInstruction(frame, rule.Family, rule.NumberInFamily);
                    if (frame.Gas < 0) return ExitReason.Halted;
                    if (exitReason != ExitReason.None) return exitReason;
                    height = frame.StackHeight;
                    gas = frame.Gas;
                    break;
            }
        }
    }

    /// <summary>
    /// Writes a word part by part. A single 32-byte copy would stall until the four parts had
    /// reached memory.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void WriteWord(ref UInt256 destination, in UInt256 word)
    {
        var w0 = word.W0;
        var w1 = word.W1;
        var w2 = word.W2;
        var w3 = word.W3;
        ref var first = ref Unsafe.As<UInt256, ulong>(ref destination);
        first = w0;
        Unsafe.Add(ref first, 1) = w1;
        Unsafe.Add(ref first, 2) = w2;
        Unsafe.Add(ref first, 3) = w3;
    }

    private static bool IsInMemory(Frame frame, in UInt256 offset)
    {
        var fitsInInt = (offset.W1 | offset.W2 | offset.W3) == 0 && offset.W0 < int.MaxValue;
        return fitsInInt && (long)offset.W0 + 32 <= frame.MemorySize;
    }

    /// <summary>
    /// The operand of a PUSH. Reading up to 32 bytes is always safe, because the code is padded
    /// with zeros.
    /// </summary>
    private static UInt256 ReadOperand(ref byte first, int size)
    {
        var bits = 8 * size;
        if (size <= 8)
        {
            var eightBytes = BinaryPrimitives.ReverseEndianness(Unsafe.ReadUnaligned<ulong>(ref first));
            return new(eightBytes >> (64 - bits));
        }

        var word = UInt256.ReadWord(MemoryMarshal.CreateReadOnlySpan(ref first, 32));
        return word >> (256 - bits);
    }

    private void TraceStep(Frame frame, int programCounter, int height, long gas)
    {
        frame.ProgramCounter = programCounter;
        frame.StackHeight = height;
        frame.Gas = gas;
        OnStep!(frame, _frames.Count);
    }

    private readonly struct TracingOn;

    private readonly struct TracingOff;

    // Instructions that are slow or rare. Each leaves the frame out of gas if it can't pay.

    private ExitReason RunSlowInstruction(Frame frame, Opcode opcode, int numberInFamily)
    {
        var call = frame.Call;
        switch (opcode)
        {
            case Opcode.ADDRESS: frame.Push(call.Self.Word); break;
            case Opcode.ORIGIN: frame.Push(Origin.Word); break;
            case Opcode.CALLER: frame.Push(call.Caller.Word); break;
            case Opcode.CALLVALUE: frame.Push(call.Value); break;
            case Opcode.CALLDATASIZE: frame.Push(call.Input.Length); break;
            case Opcode.CODESIZE: frame.Push(call.Code.Length); break;
            case Opcode.GASPRICE: frame.Push(GasPrice); break;
            case Opcode.RETURNDATASIZE: frame.Push(frame.ReturnData.Length); break;
            case Opcode.COINBASE: frame.Push(block.Coinbase.Word); break;
            case Opcode.TIMESTAMP: frame.Push(block.Time); break;
            case Opcode.NUMBER: frame.Push(block.Number); break;
            case Opcode.PREVRANDAO: frame.Push(block.PrevRandao); break;
            case Opcode.GASLIMIT: frame.Push((ulong)block.GasLimit); break;
            case Opcode.CHAINID: frame.Push(block.ChainId); break;
            case Opcode.SELFBALANCE: frame.Push(state.BalanceOf(call.Self)); break;
            case Opcode.BASEFEE: frame.Push(block.BaseFee); break;
            case Opcode.BLOBBASEFEE: frame.Push(block.BlobBaseFee); break;
            // The counter has already moved past this instruction.
            case Opcode.PC: frame.Push(frame.ProgramCounter - 1); break;
            case Opcode.MSIZE: frame.Push(frame.MemorySize); break;
            case Opcode.GAS: frame.Push((ulong)frame.Gas); break;
            case Opcode.BLOCKHASH:
                var blockNumber = frame.Pop();
                var isRecent = blockNumber < block.Number && blockNumber + 256 >= block.Number;
                frame.Push(isRecent ? block.HashOf(blockNumber.W0) : default);
                break;
            case Opcode.BLOBHASH:
                var index = frame.Pop();
                frame.Push(index < BlobHashes.Count ? BlobHashes[(int)index.W0] : default);
                break;
            case Opcode.BALANCE: frame.Push(state.BalanceOf(PopAddress(frame))); break;
            case Opcode.EXTCODESIZE: frame.Push(state.CodeOf(PopAddress(frame)).Length); break;
            case Opcode.EXTCODEHASH:
                var account = PopAddress(frame);
                frame.Push(state.Exists(account) ? state.CodeOf(account).Hash : default);
                break;
            case Opcode.SDIV: frame.Push(UInt256.DivideSigned(frame.Pop(), frame.Pop())); break;
            case Opcode.SMOD: frame.Push(UInt256.RemainderSigned(frame.Pop(), frame.Pop())); break;
            case Opcode.ADDMOD: frame.Push(UInt256.AddMod(frame.Pop(), frame.Pop(), frame.Pop())); break;
            case Opcode.MULMOD: frame.Push(UInt256.MultiplyMod(frame.Pop(), frame.Pop(), frame.Pop())); break;
            case Opcode.EXP: RaiseToPower(frame); break;
            case Opcode.SIGNEXTEND: ExtendSign(frame); break;
            case Opcode.BYTE:
                var byteIndex = frame.Pop();
                var word = frame.Pop();
                frame.Push(byteIndex < 32 ? ByteAt(word, (int)byteIndex.W0) : default);
                break;
            case Opcode.SAR:
                var bits = frame.Pop();
                var operand = frame.Pop();
                frame.Push(UInt256.ShiftSigned(operand, bits < 256 ? (int)bits.W0 : 256));
                break;
            case Opcode.SLOAD: LoadSlot(frame); break;
            case Opcode.SSTORE: return StoreSlot(frame);
            case Opcode.TLOAD: frame.Push(state.LoadTransient(call.Self, frame.Pop())); break;
            case Opcode.TSTORE:
                if (call.IsStatic) return ExitReason.Halted;
                state.StoreTransient(call.Self, frame.Pop(), frame.Pop());
                break;
            case Opcode.CREATE or Opcode.CREATE2: return PrepareCreation(frame, opcode);
            case Opcode.CALL or Opcode.CALLCODE or Opcode.DELEGATECALL or Opcode.STATICCALL:
                return PrepareCall(frame, opcode);
            case Opcode.SELFDESTRUCT: return SelfDestruct(frame);
            case Opcode.STOP: return ReturnOutput(frame, offset: default, size: default, ExitReason.Stopped);
            case Opcode.RETURN: return ReturnOutput(frame, frame.Pop(), frame.Pop(), ExitReason.Stopped);
            case Opcode.REVERT: return ReturnOutput(frame, frame.Pop(), frame.Pop(), ExitReason.Reverted);
            default: return RunMemoryInstruction(frame, opcode, numberInFamily);
        }

        return ExitReason.None;
    }

    /// <summary>Instructions that work on memory.</summary>
    private ExitReason RunMemoryInstruction(Frame frame, Opcode opcode, int numberInFamily)
    {
        var call = frame.Call;
        switch (opcode)
        {
            case Opcode.CALLDATALOAD:
                Span<byte> word = stackalloc byte[32];
                CopyWithPadding(word, call.Input, frame.Pop());
                frame.Push(UInt256.ReadWord(word));
                break;
            case Opcode.CALLDATACOPY: CopyToMemory(frame, call.Input); break;
            case Opcode.CODECOPY: CopyToMemory(frame, call.Code.Bytes); break;
            case Opcode.EXTCODECOPY: CopyToMemory(frame, state.CodeOf(PopAddress(frame)).Bytes); break;
            case Opcode.RETURNDATACOPY:
                var sourceOffset = frame.Stack[frame.StackHeight - 2];
                var length = frame.Stack[frame.StackHeight - 3];
                if (sourceOffset > frame.ReturnData.Length) return ExitReason.Halted;
                if (length > frame.ReturnData.Length - (int)sourceOffset.W0) return ExitReason.Halted;
                CopyToMemory(frame, frame.ReturnData);
                break;
            case Opcode.MCOPY:
                var target = frame.Pop();
                var source = frame.Pop();
                var count = frame.Pop();
                var higherOffset = target > source ? target : source;
                if (!frame.TryExpandMemory(higherOffset, count)) return ExitReason.Halted;
                if (!frame.ChargeGas(GasCosts.CopyWord * CountWords(count))) return ExitReason.Halted;
                frame.MemoryAt(source, count).CopyTo(frame.MemoryAt(target, count));
                break;
            case Opcode.KECCAK256:
                var start = frame.Pop();
                var size = frame.Pop();
                if (!frame.TryExpandMemory(start, size)) return ExitReason.Halted;
                if (!frame.ChargeGas(GasCosts.HashWord * CountWords(size))) return ExitReason.Halted;
                frame.Push(Keccak256.Hash(frame.MemoryAt(start, size)));
                break;
            case Opcode.MLOAD or Opcode.MSTORE or Opcode.MSTORE8:
                // The loop handles MLOAD and MSTORE itself, unless the memory has to grow.
                var offset = frame.Pop();
                if (!frame.TryExpandMemory(offset, opcode == Opcode.MSTORE8 ? 1 : 32)) return ExitReason.Halted;
                var memory = frame.Memory.AsSpan((int)offset.W0);
                if (opcode == Opcode.MSTORE8) memory[0] = (byte)frame.Pop().W0;
                else if (opcode == Opcode.MSTORE) frame.Pop().Write(memory);
                else frame.Push(UInt256.ReadWord(memory));
                break;
            case Opcode.LOG0: return WriteLog(frame, numberInFamily);
            default: return ExitReason.Halted;
        }

        return ExitReason.None;
    }

    /// <summary>One byte of a word. The highest byte has index 0.</summary>
    private static UInt256 ByteAt(in UInt256 word, int index) => (word >> (8 * (31 - index))) & 0xff;

    private void RaiseToPower(Frame frame)
    {
        var number = frame.Pop();
        var exponent = frame.Pop();
        frame.ChargeGas(fork.GasPerExponentByte * exponent.ByteLength);
        frame.Push(UInt256.Pow(number, exponent));
    }

    /// <summary>Copies the sign bit of a shorter number into all bits above it.</summary>
    private static void ExtendSign(Frame frame)
    {
        var signByteIndex = frame.Pop();
        var word = frame.Pop();
        var bitsAboveSign = signByteIndex < 31 ? 8 * (31 - (int)signByteIndex.W0) : 0;
        frame.Push(UInt256.ShiftSigned(word << bitsAboveSign, bitsAboveSign));
    }

    private ExitReason WriteLog(Frame frame, int topicCount)
    {
        var offset = frame.Pop();
        var size = frame.Pop();
        if (frame.Call.IsStatic) return ExitReason.Halted;
        if (!frame.TryExpandMemory(offset, size)) return ExitReason.Halted;
        if (!frame.ChargeGas(GasCosts.LogByte * (long)size.W0)) return ExitReason.Halted;

        var words = new UInt256[topicCount];
        for (var topic = 0; topic < topicCount; topic++) words[topic] = frame.Pop();
        state.AddLog(new Log(frame.Call.Self, words, frame.MemoryAt(offset, size).ToArray()));
        return ExitReason.None;
    }

    private static ExitReason ReturnOutput(Frame frame, in UInt256 offset, in UInt256 size, ExitReason exitReason)
    {
        if (!frame.TryExpandMemory(offset, size)) return ExitReason.Halted;
        frame.ReturnData = frame.MemoryAt(offset, size).ToArray();
        return exitReason;
    }

    private static void CopyToMemory(Frame frame, ReadOnlySpan<byte> source)
    {
        var targetOffset = frame.Pop();
        var sourceOffset = frame.Pop();
        var size = frame.Pop();
        var isPaid = frame.TryExpandMemory(targetOffset, size) && frame.ChargeGas(GasCosts.CopyWord * CountWords(size));
        if (isPaid) CopyWithPadding(frame.MemoryAt(targetOffset, size), source, sourceOffset);
        // Negative gas makes the interpreter loop halt the call.
        else frame.Gas = -1;
    }

    /// <summary>Copies bytes from an offset, with zeros past the end of the source.</summary>
    private static void CopyWithPadding(Span<byte> target, ReadOnlySpan<byte> source, in UInt256 sourceOffset)
    {
        var rest = sourceOffset < source.Length ? source[(int)sourceOffset.W0..] : [];
        if (rest.Length > target.Length) rest = rest[..target.Length];
        rest.CopyTo(target);
        target[rest.Length..].Clear();
    }

    private static long CountWords(in UInt256 size) => ((long)size.W0 + 31) / 32;
}
