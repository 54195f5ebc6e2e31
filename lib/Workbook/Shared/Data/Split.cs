namespace Workbook.Data;

/// <summary>
/// A part of an input file: the input of one task (MapReduce §3.1). A line belongs to the split in
/// which it begins.
/// </summary>
/// <param name="File">The file's name, as map functions and error messages see it.</param>
/// <param name="Offset">The offset of its first byte in the file.</param>
/// <param name="Length">The number of bytes.</param>
public sealed record Split(string File, long Offset, long Length)
{
    /// <summary>All of a file.</summary>
    public static Split Whole(string file, long length) => new(file, 0, length);

    /// <summary>All of a file or stream whose length is unknown.</summary>
    internal static Split ToEnd(string file) => Whole(file, long.MaxValue);

    /// <summary>
    /// Cuts a file in memory at line ends. Each split but the last has at least
    /// <paramref name="size"/> bytes. An empty file has no splits.
    /// </summary>
    /// <exception cref="ArgumentException"><paramref name="size"/> is less than 1.</exception>
    public static IReadOnlyList<Split> Cut(string file, ReadOnlyMemory<byte> bytes, long size) =>
        Cut(file, bytes.Length, size, from => FindLineStart(bytes.Span, from));

    /// <summary>
    /// Cuts any file, given a function that finds the first start of a line at or after an offset.
    /// </summary>
    internal static IReadOnlyList<Split> Cut(string file, long length, long size, Func<long, long> findLineStart)
    {
        if (size < 1) throw new ArgumentException(DescribeInvalidSize(size));
        var splits = new List<Split>();
        var start = 0L;
        while (start < length)
        {
            var isLast = length - start <= size;
            var end = isLast ? length : Math.Min(length, findLineStart(start + size));
            splits.Add(new Split(file, start, end - start));
            start = end;
        }

        return splits;
    }

    internal static string DescribeInvalidSize(long size) =>
        $"A split of {size} bytes can hold nothing: choose a split size of 1 byte or more.";

    private static long FindLineStart(ReadOnlySpan<byte> bytes, long from)
    {
        // A line starts just after a line break, so the search begins one byte before `from`.
        var breakIndex = bytes[(int)(from - 1)..].IndexOf((byte)'\n');
        return breakIndex < 0 ? bytes.Length : from + breakIndex;
    }
}
