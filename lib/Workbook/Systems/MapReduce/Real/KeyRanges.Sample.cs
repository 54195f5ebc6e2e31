using Workbook.Data;
using Workbook.MapReduce.Real;

namespace Workbook.MapReduce;

public static partial class KeyRanges
{
    /// <summary>
    /// Computes borders from a sample of the files (§5.3). It takes the line after each of many
    /// evenly spread offsets, so the same files give the same borders.
    /// </summary>
    /// <param name="files">The job's input files.</param>
    /// <param name="reducers">The number of reduce tasks, R.</param>
    /// <param name="keyLength">The key's length in bytes.</param>
    /// <param name="places">The approximate number of lines to sample.</param>
    /// <exception cref="MapReduceException">A file is missing or cannot be read, or R is less than
    /// 1.</exception>
    public static IReadOnlyList<ByteString> Sample(
        IEnumerable<string> files, int reducers, int keyLength = 10, int places = 10_000)
    {
        var names = files.ToList();
        var total = names.Sum(InputFiles.Text.LengthOf);
        var step = Math.Max(1, total / places);
        return Borders(names.SelectMany(name => KeysOf(name, step, keyLength)), reducers);
    }

    /// <summary>The keys of the lines that follow every <paramref name="step"/> bytes.</summary>
    private static IEnumerable<ByteString> KeysOf(string file, long step, int keyLength)
    {
        var length = InputFiles.Text.LengthOf(file);
        for (var offset = step / 2; offset < length; offset += step)
        {
            var start = InputFiles.Text.NextLineStart(file, offset);
            if (start == length) yield break;
            using var lines = InputFiles.Text.Lines(new Split(file, start, 1));
            lines.MoveNext();
            yield return lines.Current.Slice(0, Math.Min(keyLength, lines.Current.Length)).Copy();
        }
    }
}
