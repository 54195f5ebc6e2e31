using System.Text.Json;

namespace Workbook.Cli.Grading;

/// <summary>
/// Reports as lines of JSON, on the standard output of a submission's process. They are not signed,
/// because the key would have to be in that process. <see cref="AllowedCode"/> and
/// <see cref="Sandbox"/> keep the submission away from the pipe instead.
/// </summary>
internal static class ReportLines
{
    private const int LongestLine = 16 << 20;

    internal static void Write(Stream stream, GradeReport report)
    {
        stream.Write([.. JsonSerializer.SerializeToUtf8Bytes(report, GradeJson.Default.GradeReport), (byte)'\n']);
        stream.Flush();
    }

    /// <summary>The next report; null at the end of the stream.</summary>
    /// <exception cref="InvalidDataException">The line is too long, or is no report.</exception>
    internal static GradeReport? Read(Stream stream)
    {
        var line = new MemoryStream();
        for (int next; (next = stream.ReadByte()) != '\n'; line.WriteByte((byte)next))
        {
            if (next < 0) return null;
            if (line.Length > LongestLine) throw new InvalidDataException();
        }

        try
        {
            return JsonSerializer.Deserialize(line.ToArray(), GradeJson.Default.GradeReport);
        }
        catch (JsonException)
        {
            throw new InvalidDataException();
        }
    }
}
