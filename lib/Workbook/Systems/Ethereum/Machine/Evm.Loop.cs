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
}
