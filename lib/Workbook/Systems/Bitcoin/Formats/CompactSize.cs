namespace Workbook.Bitcoin;

/// <summary>
/// The encoding of sizes and counts: one byte up to 252. Otherwise the byte 253, 254 or 255,
/// followed by 2, 4 or 8 bytes, lowest first.
/// </summary>
public static class CompactSize
{
    internal const byte UInt16Prefix = 253;
    internal const byte UInt32Prefix = 254;

    /// <summary>The size of an encoded number: 1, 3, 5 or 9 bytes.</summary>
    public static int LengthOf(ulong value) => value switch
    {
        < UInt16Prefix => 1,
        <= ushort.MaxValue => 1 + sizeof(ushort),
        <= uint.MaxValue => 1 + sizeof(uint),
        _ => 1 + sizeof(ulong),
    };

    /// <summary>The size of an encoded length plus that many bytes.</summary>
    internal static int SizeWithLengthPrefix(int length) => LengthOf((ulong)length) + length;
}
