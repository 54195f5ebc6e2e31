namespace Workbook.Bitcoin;

/// <summary>
/// The encoding of sizes and counts: one byte up to 252. Otherwise the byte 253, 254 or 255,
/// followed by 2, 4 or 8 bytes, lowest first.
/// </summary>
public static class CompactSize
{
    /// <summary>The size of an encoded number: 1, 3, 5 or 9 bytes.</summary>
    public static int Length(ulong value) =>
        value < 0xfd ? 1 : value <= ushort.MaxValue ? 3 : value <= uint.MaxValue ? 5 : 9;

    /// <summary>The size of an encoded length plus that many bytes.</summary>
    internal static int Sized(int length) => Length((ulong)length) + length;
}
