using System.IO.Compression;
using System.Text;

namespace Workbook.Site.Standalone;

/// <summary>A script that a page holds as gzip, until <c>downloads.js</c> asks for it.</summary>
internal static class PackedScript
{
    /// <summary>The element for the script that has this address in a site.</summary>
    public static string ToHtml(string address, string script)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
            zip.Write(Encoding.UTF8.GetBytes(script));

        var text = Convert.ToBase64String(packed.GetBuffer(), 0, (int)packed.Length);
        return $"<script type=\"application/gzip\" data-file=\"{address}\">{text}</script>\n";
    }
}
