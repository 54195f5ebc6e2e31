namespace Workbook.Ethereum;

/// <summary>
/// A program, analyzed once for its jump targets. It is padded with zeros, so that no instruction
/// reads past the end.
/// </summary>
public sealed class Code
{
    /// <summary>The empty code of an account that belongs to a key.</summary>
    public static readonly Code None = new([]);

    /// <summary>The padding has room for the operand of a last PUSH32, and for a STOP.</summary>
    private const int PaddingSize = 33;

    /// <summary>One bit per byte of the program. It is set for each JUMPDEST instruction.</summary>
    private readonly ulong[] _jumpTargetBits;
    private UInt256? _hash;

    /// <param name="bytes">The program; it is copied.</param>
    public Code(ReadOnlySpan<byte> bytes)
    {
        Length = bytes.Length;
        PaddedBytes = new byte[Length + PaddingSize];
        bytes.CopyTo(PaddedBytes);
        _jumpTargetBits = new ulong[(Length / 64) + 1];
        for (var offset = 0; offset < Length; offset++)
        {
            if (PaddedBytes[offset] == (byte)Opcode.JUMPDEST) _jumpTargetBits[offset / 64] |= 1UL << (offset % 64);

            // The bytes after a PUSH are data, even if they look like instructions.
            offset += OperandSizeOf(PaddedBytes[offset]);
        }
    }

    /// <summary>The length in bytes.</summary>
    public int Length { get; }

    /// <summary>The bytes.</summary>
    public ReadOnlySpan<byte> Bytes => PaddedBytes.AsSpan(0, Length);

    /// <summary>The Keccak-256 hash of the bytes.</summary>
    public UInt256 Hash => _hash ??= Keccak256.Hash(Bytes);

    internal byte[] PaddedBytes { get; }

    /// <summary>Whether an offset is a valid jump target.</summary>
    internal bool IsJumpTarget(in UInt256 offset)
    {
        if (offset >= Length) return false;

        var index = (ulong)offset;
        var mask = 1UL << (int)(index % 64);
        return (_jumpTargetBits[index / 64] & mask) != 0;
    }

    /// <summary>The data after a PUSH instruction. Other instructions have none.</summary>
    internal ReadOnlySpan<byte> OperandAt(int offset) =>
        PaddedBytes.AsSpan(offset + 1, OperandSizeOf(PaddedBytes[offset]));

    private static int OperandSizeOf(byte opcode)
    {
        var isPush = opcode is >= (byte)Opcode.PUSH1 and < (byte)Opcode.DUP1;
        return isPush ? opcode - (byte)Opcode.PUSH0 : 0;
    }

    public override string ToString() => Convert.ToHexStringLower(Bytes);
}
