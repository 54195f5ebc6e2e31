using System.Text;
using System.Text.RegularExpressions;

namespace Workbook.Site.Notebooks;

/// <summary>
/// The secret that the library writes into live stages. Editors save it with the notebook,
/// so it has a form that can be found again in any file.
/// </summary>
internal static partial class KernelSecret
{
    private const string Start = "workbook-secret-";

    /// <summary>A file's bytes as they may be published. Latin-1 keeps every other byte.</summary>
    internal static byte[] RemoveFrom(byte[] file) => file.AsSpan().IndexOf(Encoding.Latin1.GetBytes(Start)) < 0
        ? file
        : Encoding.Latin1.GetBytes(Secret().Replace(Encoding.Latin1.GetString(file), "removed"));

    [GeneratedRegex(Start + "[0-9A-F]{64}")]
    private static partial Regex Secret();
}
