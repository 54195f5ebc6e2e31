using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Workbook.Site.Grading;

/// <summary>
/// Reports as lines of signed JSON. A submission can write to the same pipe, but it can't sign
/// without the key, which never appears in a file, an argument or the environment.
/// </summary>
internal static class SignedLines
{
    private const int LongestLine = 16 << 20;
    private const int SignatureLength = 2 * HMACSHA256.HashSizeInBytes;

    internal static void Write(Stream stream, byte[] key, GradeReport report)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(report, GradeJson.Default.GradeReport);
        stream.Write([.. Signature(key, json), .. json, (byte)'\n']);
        stream.Flush();
    }

    /// <summary>The next report; null at the end of the stream.</summary>
    /// <exception cref="InvalidDataException">The line is too long, or is not signed.</exception>
    internal static GradeReport? Read(Stream stream, byte[] key)
    {
        var line = new MemoryStream();
        for (int next; (next = stream.ReadByte()) != '\n'; line.WriteByte((byte)next))
        {
            if (next < 0) return null;
            if (line.Length > LongestLine) throw new InvalidDataException();
        }

        var bytes = line.ToArray().AsSpan();
        if (bytes.Length < SignatureLength || !bytes.StartsWith(Signature(key, bytes[SignatureLength..])))
            throw new InvalidDataException();
        try
        {
            return JsonSerializer.Deserialize(bytes[SignatureLength..], GradeJson.Default.GradeReport);
        }
        catch (JsonException)
        {
            throw new InvalidDataException();
        }
    }

    private static byte[] Signature(byte[] key, ReadOnlySpan<byte> json) =>
        Encoding.ASCII.GetBytes(Convert.ToHexString(HMACSHA256.HashData(key, json)));
}
