using System.Text;
using Workbook.Draw;

namespace Workbook.MapReduce;

/// <summary>
/// The sequential program's output: the right answer, against which an engine's answer is checked.
/// </summary>
/// <param name="Files">The bytes of <c>mr-out-0</c>, <c>mr-out-1</c> and so on.</param>
[TypeFormatterSource]
public sealed record SequentialResult(IReadOnlyList<byte[]> Files) : IDisplay
{
    /// <summary>All output lines, file after file.</summary>
    public IEnumerable<string> Lines() => Files.SelectMany(file => Encoding.UTF8.GetString(file).Split('\n')[..^1]);

    /// <summary>
    /// Describes the first difference between other output files and these in one sentence; null if
    /// there is none. If the number of files differs, it compares the sorted lines of all files, as
    /// the lab's tests do.
    /// </summary>
    public string? DifferenceFrom(IReadOnlyList<byte[]> others)
    {
        if (others.Count != Files.Count)
            return CompareLines(SortLines(Files), SortLines(others), "In the sorted output");
        for (var reduce = 0; reduce < Files.Count; reduce++)
        {
            if (!Files[reduce].AsSpan().SequenceEqual(others[reduce]))
                return CompareLines([.. LinesOf(Files[reduce])], [.. LinesOf(others[reduce])], $"In mr-out-{reduce}");
        }

        return null;
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() =>
        Table.Of("Output", Lines(), ("line", line => line)).WithMaxRows(10).ToMimeBundle();

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Words.Count(Files.Count, "file")}, {Files.Sum(file => file.LongLength):N0} bytes";

    private static string? CompareLines(IReadOnlyList<byte[]> expected, IReadOnlyList<byte[]> actual, string place)
    {
        for (var i = 0; i < Math.Max(expected.Count, actual.Count); i++)
        {
            var isSame = i < expected.Count && i < actual.Count && expected[i].AsSpan().SequenceEqual(actual[i]);
            if (!isSame)
                return $"{place}, line {i + 1} should be {QuoteLine(expected, i)}, and is {QuoteLine(actual, i)}.";
        }

        return null;
    }

    private static string QuoteLine(IReadOnlyList<byte[]> lines, int i) =>
        i < lines.Count ? MapReduceException.Quote(lines[i]) : "the end";

    private static IReadOnlyList<byte[]> SortLines(IEnumerable<byte[]> files)
    {
        var byteOrder = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));
        return [.. files.SelectMany(LinesOf).Order(byteOrder)];
    }

    /// <summary>
    /// The lines of a file. They keep their line breaks, so that a missing last line break counts
    /// as a difference.
    /// </summary>
    private static IEnumerable<byte[]> LinesOf(byte[] file)
    {
        var start = 0;
        while (start < file.Length)
        {
            var lineBreak = Array.IndexOf(file, (byte)'\n', start);
            var end = lineBreak < 0 ? file.Length : lineBreak + 1;
            yield return file[start..end];
            start = end;
        }
    }
}
