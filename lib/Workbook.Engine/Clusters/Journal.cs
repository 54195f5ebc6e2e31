using System.Text;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// A file of records on a node's disk, one per line, for state that a server must not forget. A
/// crash may tear the last line, which then counts as not written.
/// </summary>
/// <remarks>
/// Each record begins with a separator, as in RFC 7464. So the next record cuts off a torn one, and
/// recovery writes nothing. A crash during an append may keep only its first records.
/// </remarks>
/// <typeparam name="T">The type of the records, or their base type.</typeparam>
/// <param name="disk">The node's disk.</param>
/// <param name="file">The file's name.</param>
public sealed class Journal<T>(IDisk disk, string file = "journal") where T : class
{
    private const char Separator = '\u001E';

    /// <summary>All records, oldest first.</summary>
    /// <exception cref="FormatException">A whole line is no record of this type.</exception>
    public IReadOnlyList<T> Read()
    {
        var lines = Encoding.UTF8.GetString(disk.Read(file) ?? []).Split('\n');
        var completeLines = lines[..^1];
        return [.. completeLines.Select(ParseLine)];
    }

    /// <summary>Appends records. After a flush they survive a crash.</summary>
    /// <param name="flush">Whether they have to be on the disk before this returns.</param>
    public void Append(IEnumerable<T> records, bool flush = true)
    {
        disk.Append(file, EncodeLines(records));
        if (flush) disk.Flush();
    }

    /// <summary>Any text before the last separator is left from torn records.</summary>
    private static T ParseLine(string line)
    {
        var recordStart = line.LastIndexOf(Separator) + 1;
        return RecordText.Parse<T>(line[recordStart..]);
    }

    private static byte[] EncodeLines(IEnumerable<T> records)
    {
        var lines = records.Select(record => $"{Separator}{RecordText.FormatAs(typeof(T), record)}\n");
        return Encoding.UTF8.GetBytes(string.Concat(lines));
    }
}
