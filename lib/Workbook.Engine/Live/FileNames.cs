using System.Globalization;
using System.Text;

namespace Workbook.Live;

/// <summary>
/// Encodes a node's file names, which may be any text, so that every file system accepts them and
/// keeps them apart.
/// </summary>
/// <remarks>
/// Small letters, digits, <c>-</c>, <c>_</c> and inner dots are kept. Every other UTF-8 byte is
/// written like <c>%4f</c>, including capitals, because some file systems ignore case. So no node's
/// file begins with a dot.
/// </remarks>
internal static class FileNames
{
    /// <summary>Held by the node that uses the folder.</summary>
    public const string LockFile = ".lock";

    /// <summary>The temporary file that is written before it replaces an older one.</summary>
    public const string TemporaryFile = ".unfinished";

    private const string EncodedEmptyName = "%";

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static string Encode(string file)
    {
        ArgumentNullException.ThrowIfNull(file);
        if (file.Length == 0) return EncodedEmptyName;

        var name = new StringBuilder(file.Length);
        var bytes = Utf8.GetBytes(file);
        for (var index = 0; index < bytes.Length; index++)
        {
            var isInner = index > 0 && index < bytes.Length - 1;
            if (IsSafeCharacter(bytes[index]) || (bytes[index] == '.' && isInner)) name.Append((char)bytes[index]);
            else name.Append(CultureInfo.InvariantCulture, $"%{bytes[index]:x2}");
        }

        return name.ToString();
    }

    /// <summary>
    /// The node's name for a file of the folder; null if the node did not write that file.
    /// </summary>
    public static string? Decode(string name)
    {
        if (name == EncodedEmptyName) return "";

        var bytes = new List<byte>(name.Length);
        for (var index = 0; index < name.Length; index++)
        {
            var value = (byte)name[index];
            if (name[index] == '%')
            {
                if (!TryParseEscape(name, index, out value)) return null;
                index += 2;
            }

            bytes.Add(value);
        }

        try
        {
            var file = Utf8.GetString([.. bytes]);

            // If encoding the result gives another spelling, then we did not create this file.
            return file.Length > 0 && Encode(file) == name ? file : null;
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    private static bool TryParseEscape(string name, int percentIndex, out byte value)
    {
        value = 0;
        if (percentIndex + 2 >= name.Length) return false;

        var digits = name.AsSpan(percentIndex + 1, 2);
        return byte.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
    }

    private static bool IsSafeCharacter(byte letter) =>
        (char)letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_';
}
