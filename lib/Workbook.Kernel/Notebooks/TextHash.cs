using System.Security.Cryptography;
using System.Text;

namespace Workbook.Kernel.Notebooks;

/// <summary>The hash behind cache keys, file names and version numbers.</summary>
internal static class TextHash
{
    /// <summary>The SHA-256 hash of a text, as lower-case hexadecimal.</summary>
    public static string Of(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
