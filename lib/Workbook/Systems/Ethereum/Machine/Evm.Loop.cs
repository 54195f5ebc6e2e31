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
    /// <typeparam name="TWatch">
    /// Makes .NET compile the loop twice, so that tracing costs nothing when it is off.
    /// </typeparam>
    /// <remarks>
    /// The unchecked stack accesses are safe, because the loop checks the stack's height before
    /// each instruction.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private Ending Loop<TWatch>(Frame frame) where TWatch : struct
    {
        ref var code = ref MemoryMarshal.GetArrayDataReference(frame.Call.Code.Padded);
        ref var rules = ref MemoryMarshal.GetArrayDataReference(fork.Rules);
        ref var bottom = ref MemoryMarshal.GetArrayDataReference(frame.Stack);
        var (at, height, gas) = (frame.ProgramCounter, frame.Height, frame.Gas);
        while (true)
        {
            if (typeof(TWatch) == typeof(Watched)) Show(frame, at, height, gas);
            var rule = Unsafe.Add(ref rules, (nint)Unsafe.Add(ref code, at));
            gas -= rule.Gas;
            if (gas < 0 || (uint)(height - rule.Takes) > (uint)rule.Room) return Ending.Halted;
            ref var top = ref Unsafe.Add(ref bottom, height - 1);
            ref var second = ref Unsafe.Add(ref bottom, height - 2);
            at++;
            switch (rule.Family)
            {
                case Opcode.ADD: Put(ref second, top + second); height--; break;
                case Opcode.MUL: Put(ref second, top * second); height--; break;
                case Opcode.SUB: Put(ref second, top - second); height--; break;
                case Opcode.DIV: Put(ref second, top / second); height--; break;
                case Opcode.MOD: Put(ref second, top % second); height--; break;
                case Opcode.LT: Put(ref second, new(top < second ? 1UL : 0)); height--; break;
                case Opcode.GT: Put(ref second, new(second < top ? 1UL : 0)); height--; break;
                case Opcode.SLT: Put(ref second, new(UInt256.IsLessSigned(top, second) ? 1UL : 0)); height--; break;
                case Opcode.SGT: Put(ref second, new(UInt256.IsLessSigned(second, top) ? 1UL : 0)); height--; break;
                case Opcode.EQ: Put(ref second, new(top == second ? 1UL : 0)); height--; break;
                case Opcode.ISZERO: Put(ref top, new(top.IsZero ? 1UL : 0)); break;
                case Opcode.AND: Put(ref second, top & second); height--; break;
                case Opcode.OR: Put(ref second, top | second); height--; break;
                case Opcode.XOR: Put(ref second, top ^ second); height--; break;
                case Opcode.NOT: Put(ref top, ~top); break;
                case Opcode.SHL: Put(ref second, top < 256 ? second << (int)top.W0 : default); height--; break;
                case Opcode.SHR: Put(ref second, top < 256 ? second >> (int)top.W0 : default); height--; break;
                case Opcode.POP: height--; break;
                case Opcode.JUMPDEST: break;
                case Opcode.PUSH0: Put(ref Unsafe.Add(ref top, 1), default); height++; break;
                case Opcode.PUSH1:
                    Put(ref Unsafe.Add(ref top, 1), new(Unsafe.Add(ref code, at)));
                    height++;
                    at++;
                    break;
                case Opcode.PUSH2:
                    Put(ref Unsafe.Add(ref top, 1), Pushed(ref Unsafe.Add(ref code, at), rule.Number));
                    height++;
                    at += rule.Number;
                    break;
                case Opcode.DUP1:
                    Put(ref Unsafe.Add(ref top, 1), Unsafe.Add(ref top, 1 - rule.Number));
                    height++;
                    break;
                case Opcode.SWAP1:
                    ref var other = ref Unsafe.Add(ref top, -rule.Number);
                    var (w0, w1, w2, w3) = (top.W0, top.W1, top.W2, top.W3);
                    Put(ref top, other);
                    Put(ref other, new(w0, w1, w2, w3));
                    break;
                case Opcode.JUMP:
                    if (!frame.Call.Code.IsTarget(top)) return Ending.Halted;
                    at = (int)top.W0;
                    height--;
                    break;
                case Opcode.JUMPI:
                    height -= 2;
                    if (second.IsZero) break;
                    if (!frame.Call.Code.IsTarget(top)) return Ending.Halted;
                    at = (int)top.W0;
                    break;
                case Opcode.MLOAD when IsInMemory(frame, top):
                    top = UInt256.ReadWord(frame.Memory.AsSpan((int)top.W0));
                    break;
                case Opcode.MSTORE when IsInMemory(frame, top):
                    second.Write(frame.Memory.AsSpan((int)top.W0));
                    height -= 2;
                    break;
                default:
                    (frame.ProgramCounter, frame.Height, frame.Gas) = (at, height, gas);
                    var ending = Other(frame, rule.Family, rule.Number);
                    if (frame.Gas < 0) return Ending.Halted;
                    if (ending != Ending.None) return ending;
                    (height, gas) = (frame.Height, frame.Gas);
                    break;
            }
        }
    }

    /// <summary>
    /// Writes a word part by part. A single 32-byte copy would stall until the four parts had
    /// reached memory.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Put(ref UInt256 place, in UInt256 word)
    {
        var (w0, w1, w2, w3) = (word.W0, word.W1, word.W2, word.W3);
        ref var first = ref Unsafe.As<UInt256, ulong>(ref place);
        first = w0;
        Unsafe.Add(ref first, 1) = w1;
        Unsafe.Add(ref first, 2) = w2;
        Unsafe.Add(ref first, 3) = w3;
    }

    private static bool IsInMemory(Frame frame, in UInt256 at) =>
        (at.W1 | at.W2 | at.W3) == 0 && at.W0 < int.MaxValue && (long)at.W0 + 32 <= frame.MemorySize;

    /// <summary>
    /// The operand of a PUSH. Reading up to 32 bytes is always safe, because the code is padded
    /// with zeros.
    /// </summary>
    private static UInt256 Pushed(ref byte first, int size)
    {
        if (size <= 8)
            return new(BinaryPrimitives.ReverseEndianness(Unsafe.ReadUnaligned<ulong>(ref first)) >> (64 - (8 * size)));
        return UInt256.ReadWord(MemoryMarshal.CreateReadOnlySpan(ref first, 32)) >> (256 - (8 * size));
    }

    private void Show(Frame frame, int at, int height, long gas)
    {
        (frame.ProgramCounter, frame.Height, frame.Gas) = (at, height, gas);
        Watch!(frame, _frames.Count);
    }

    private readonly struct Watched;

    private readonly struct Unwatched;

    // Instructions that are slow or rare. Each leaves the frame out of gas if it can't pay.

    private Ending Other(Frame frame, Opcode opcode, int number)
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
            case Opcode.RETURNDATASIZE: frame.Push(frame.Returned.Length); break;
            case Opcode.COINBASE: frame.Push(block.Coinbase.Word); break;
            case Opcode.TIMESTAMP: frame.Push(block.Time); break;
            case Opcode.NUMBER: frame.Push(block.Number); break;
            case Opcode.PREVRANDAO: frame.Push(block.PrevRandao); break;
            case Opcode.GASLIMIT: frame.Push((ulong)block.GasLimit); break;
            case Opcode.CHAINID: frame.Push(block.ChainId); break;
            case Opcode.SELFBALANCE: frame.Push(state.BalanceOf(call.Self)); break;
            case Opcode.BASEFEE: frame.Push(block.BaseFee); break;
            case Opcode.BLOBBASEFEE: frame.Push(block.BlobBaseFee); break;
            case Opcode.PC: frame.Push(frame.ProgramCounter - 1); break;
            case Opcode.MSIZE: frame.Push(frame.MemorySize); break;
            case Opcode.GAS: frame.Push((ulong)frame.Gas); break;
            case Opcode.BLOCKHASH:
                var asked = frame.Pop();
                frame.Push(asked < block.Number && asked + 256 >= block.Number ? block.HashOf(asked.W0) : default);
                break;
            case Opcode.BLOBHASH:
                var index = frame.Pop();
                frame.Push(index < BlobHashes.Count ? BlobHashes[(int)index.W0] : default);
                break;
            case Opcode.BALANCE: frame.Push(state.BalanceOf(PopAddress(frame))); break;
            case Opcode.EXTCODESIZE: frame.Push(state.CodeOf(PopAddress(frame)).Length); break;
            case Opcode.EXTCODEHASH:
                var asks = PopAddress(frame);
                frame.Push(state.Exists(asks) ? state.CodeOf(asks).Hash : default);
                break;
            case Opcode.SDIV: frame.Push(UInt256.DivideSigned(frame.Pop(), frame.Pop())); break;
            case Opcode.SMOD: frame.Push(UInt256.RemainderSigned(frame.Pop(), frame.Pop())); break;
            case Opcode.ADDMOD: frame.Push(UInt256.AddMod(frame.Pop(), frame.Pop(), frame.Pop())); break;
            case Opcode.MULMOD: frame.Push(UInt256.MultiplyMod(frame.Pop(), frame.Pop(), frame.Pop())); break;
            case Opcode.EXP: Power(frame); break;
            case Opcode.SIGNEXTEND: ExtendSign(frame); break;
            case Opcode.BYTE:
                var (place, word) = (frame.Pop(), frame.Pop());
                frame.Push(place < 32 ? (word >> (248 - (8 * (int)place.W0))) & 255 : default);
                break;
            case Opcode.SAR:
                var (bits, shifted) = (frame.Pop(), frame.Pop());
                frame.Push(UInt256.ShiftSigned(shifted, bits < 256 ? (int)bits.W0 : 256));
                break;
            case Opcode.SLOAD: Load(frame); break;
            case Opcode.SSTORE: return Store(frame);
            case Opcode.TLOAD: frame.Push(state.LoadTransient(call.Self, frame.Pop())); break;
            case Opcode.TSTORE:
                if (call.IsStatic) return Ending.Halted;
                state.StoreTransient(call.Self, frame.Pop(), frame.Pop());
                break;
            case Opcode.CREATE or Opcode.CREATE2: return Create(frame, opcode);
            case Opcode.CALL or Opcode.CALLCODE or Opcode.DELEGATECALL or Opcode.STATICCALL: return Ask(frame, opcode);
            case Opcode.SELFDESTRUCT: return Destroy(frame);
            case Opcode.STOP: return Return(frame, default, default, Ending.Stopped);
            case Opcode.RETURN: return Return(frame, frame.Pop(), frame.Pop(), Ending.Stopped);
            case Opcode.REVERT: return Return(frame, frame.Pop(), frame.Pop(), Ending.Reverted);
            default: return Remember(frame, opcode, number);
        }

        return Ending.None;
    }

    /// <summary>Instructions that work on memory.</summary>
    private Ending Remember(Frame frame, Opcode opcode, int number)
    {
        var call = frame.Call;
        switch (opcode)
        {
            case Opcode.CALLDATALOAD:
                Span<byte> read = stackalloc byte[32];
                Fill(read, call.Input, frame.Pop());
                frame.Push(UInt256.ReadWord(read));
                break;
            case Opcode.CALLDATACOPY: Copy(frame, call.Input); break;
            case Opcode.CODECOPY: Copy(frame, call.Code.Bytes); break;
            case Opcode.EXTCODECOPY: Copy(frame, state.CodeOf(PopAddress(frame)).Bytes); break;
            case Opcode.RETURNDATACOPY:
                var (from, length) = (frame.Stack[frame.Height - 2], frame.Stack[frame.Height - 3]);
                if (from > frame.Returned.Length || length > frame.Returned.Length - (int)from.W0) return Ending.Halted;
                Copy(frame, frame.Returned);
                break;
            case Opcode.MCOPY:
                var (target, source, count) = (frame.Pop(), frame.Pop(), frame.Pop());
                if (!frame.Touch(target > source ? target : source, count) || !frame.Pay(3 * Words(count)))
                    return Ending.Halted;
                frame.Range(source, count).CopyTo(frame.Range(target, count));
                break;
            case Opcode.KECCAK256:
                var (start, size) = (frame.Pop(), frame.Pop());
                if (!frame.Touch(start, size) || !frame.Pay(6 * Words(size))) return Ending.Halted;
                frame.Push(Keccak256.Hash(frame.Range(start, size)));
                break;
            case Opcode.MLOAD or Opcode.MSTORE or Opcode.MSTORE8:
                // The loop handles MLOAD and MSTORE itself, unless the memory has to grow.
                var place = frame.Pop();
                if (!frame.Touch(place, opcode == Opcode.MSTORE8 ? 1 : 32)) return Ending.Halted;
                if (opcode == Opcode.MSTORE8) frame.Memory[(int)place.W0] = (byte)frame.Pop().W0;
                else if (opcode == Opcode.MSTORE) frame.Pop().Write(frame.Memory.AsSpan((int)place.W0));
                else frame.Push(UInt256.ReadWord(frame.Memory.AsSpan((int)place.W0)));
                break;
            case Opcode.LOG0: return WriteLog(frame, number);
            default: return Ending.Halted;
        }

        return Ending.None;
    }

    private void Power(Frame frame)
    {
        var (number, exponent) = (frame.Pop(), frame.Pop());
        frame.Pay(fork.ExponentByte * exponent.ByteLength);
        frame.Push(UInt256.Pow(number, exponent));
    }

    /// <summary>Copies the sign bit of a shorter number into all bits above it.</summary>
    private static void ExtendSign(Frame frame)
    {
        var (last, word) = (frame.Pop(), frame.Pop());
        var above = last < 31 ? 248 - (8 * (int)last.W0) : 0;
        frame.Push(UInt256.ShiftSigned(word << above, above));
    }

    private Ending WriteLog(Frame frame, int topics)
    {
        var (at, size) = (frame.Pop(), frame.Pop());
        if (frame.Call.IsStatic || !frame.Touch(at, size) || !frame.Pay(8 * (long)size.W0)) return Ending.Halted;
        var words = new UInt256[topics];
        for (var topic = 0; topic < topics; topic++) words[topic] = frame.Pop();
        state.AddLog(new Log(frame.Call.Self, words, frame.Range(at, size).ToArray()));
        return Ending.None;
    }

    private static Ending Return(Frame frame, in UInt256 at, in UInt256 size, Ending ending)
    {
        if (!frame.Touch(at, size)) return Ending.Halted;
        frame.Returned = frame.Range(at, size).ToArray();
        return ending;
    }

    private static void Copy(Frame frame, ReadOnlySpan<byte> source)
    {
        var (to, from, size) = (frame.Pop(), frame.Pop(), frame.Pop());
        if (frame.Touch(to, size) && frame.Pay(3 * Words(size))) Fill(frame.Range(to, size), source, from);
        else frame.Gas = -1;
    }

    /// <summary>Copies bytes from an offset, with zeros past the end of the source.</summary>
    private static void Fill(Span<byte> target, ReadOnlySpan<byte> source, in UInt256 from)
    {
        var rest = from < source.Length ? source[(int)from.W0..] : [];
        if (rest.Length > target.Length) rest = rest[..target.Length];
        rest.CopyTo(target);
        target[rest.Length..].Clear();
    }

    private static long Words(in UInt256 size) => ((long)size.W0 + 31) / 32;
}
