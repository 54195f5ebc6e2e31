using System.Buffers;
using System.Text.Json;

namespace Workbook.Cli.Grading;

/// <summary>
/// Reports as lines of JSON, on the standard output of a submission's process. They are not signed,
/// because the key would have to be in that process. <see cref="Cells.AllowedCode"/> and
/// <see cref="Sandbox"/> keep the submission away from the pipe instead.
/// </summary>
internal static class ReportLines
{
    private const int MaxLineBytes = 16 << 20;

    private static readonly JsonSerializerOptions Options =
        new(GradeJson.Default.Options) { Converters = { new Base64TextConverter() } };

    /// <summary>
    /// Writes one report. It avoids .NET's shared array pool: a submission may have kept a
    /// reference to a pooled array, and could change the report through it.
    /// </summary>
    internal static void Write(Stream stream, GradeReport report)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line)) JsonSerializer.Serialize(json, report, Options);
        stream.Write([.. line.WrittenSpan, (byte)'\n']);
        stream.Flush();
    }

    /// <summary>The next report; null at the end of the stream.</summary>
    /// <exception cref="InvalidDataException">The line is too long, or is no report.</exception>
    internal static GradeReport? Read(Stream stream)
    {
        var line = new MemoryStream();
        while (true)
        {
            var nextByte = stream.ReadByte();
            if (nextByte == '\n') break;
            if (nextByte < 0) return null;
            if (line.Length > MaxLineBytes) throw new InvalidDataException();
            line.WriteByte((byte)nextByte);
        }

        try
        {
            return JsonSerializer.Deserialize<GradeReport>(line.ToArray(), Options);
        }
        catch (JsonException)
        {
            throw new InvalidDataException();
        }
    }
}
