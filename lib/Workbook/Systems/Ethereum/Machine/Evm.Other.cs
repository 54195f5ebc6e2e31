namespace Workbook.Ethereum;

/// <summary>
/// Instructions that are slow or rare. Each leaves the frame out of gas if it can't pay.
/// </summary>
internal sealed partial class Evm
{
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
