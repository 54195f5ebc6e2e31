using System.Text;
using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// The secret that the library writes into live stages. Editors save it with the notebook,
/// so it has a form that can be found again in any file.
/// </summary>
internal static partial class KernelSecret
{
    private const string Prefix = "workbook-secret-";

    /// <summary>
    /// A file's bytes without any secret. Latin-1 maps each byte to one character and back, so the
    /// rest of the file stays intact in any encoding.
    /// </summary>
    internal static byte[] RemoveFrom(byte[] file)
    {
        if (file.AsSpan().IndexOf(Encoding.Latin1.GetBytes(Prefix)) < 0) return file;
        var text = Encoding.Latin1.GetString(file);
        return Encoding.Latin1.GetBytes(SecretPattern().Replace(text, "removed"));
    }

    [GeneratedRegex(Prefix + "[0-9A-F]{64}")]
    private static partial Regex SecretPattern();
}
