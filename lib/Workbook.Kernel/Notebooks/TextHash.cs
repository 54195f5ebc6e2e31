using System.Security.Cryptography;
using System.Text.Unicode;

namespace Workbook.Kernel.Notebooks;

/// <summary>The hash behind cache keys, file names and version numbers.</summary>
internal static class TextHash
{
    /// <summary>The SHA-256 hash of a text's UTF-8, as lower-case hexadecimal.</summary>
    public static string Of(string text)
    {
        // A page may have many megabytes, so it is encoded piece by piece.
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> piece = stackalloc byte[4096];
        var rest = text.AsSpan();
        while (!rest.IsEmpty)
        {
            Utf8.FromUtf16(rest, piece, out var characterCount, out var byteCount);
            hash.AppendData(piece[..byteCount]);
            rest = rest[characterCount..];
        }

        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    /// <summary>The same hash, of a text that is encoded already.</summary>
    public static string OfUtf8(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text));

    /// <summary>The same hash, of a file's content.</summary>
    public static string OfFile(string file)
    {
        using var stream = File.OpenRead(file);
        return OfStream(stream);
    }

    /// <summary>The same hash, of the rest of a stream.</summary>
    public static string OfStream(Stream stream) => Convert.ToHexStringLower(SHA256.HashData(stream));
}
