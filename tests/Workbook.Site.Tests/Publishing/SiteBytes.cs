using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Searches every byte of a site, with its packs unpacked.</summary>
internal static partial class SiteBytes
{
    /// <summary>The names of the files and the packs that hold a text.</summary>
    public static List<string> FindFiles(string site, string text)
    {
        var wanted = Encoding.UTF8.GetBytes(text);
        return [.. Read(site).Where(file => file.Bytes.AsSpan().IndexOf(wanted) >= 0).Select(file => file.Name)];
    }

    private static IEnumerable<(string Name, byte[] Bytes)> Read(string site)
    {
        List<Match> parts = [];
        foreach (var file in Directory.EnumerateFiles(site, "*", SearchOption.AllDirectories))
        {
            var bytes = File.ReadAllBytes(file);
            if (bytes.AsSpan().StartsWith("workbookFiles("u8)) parts.Add(PartRegex().Match(File.ReadAllText(file)));
            else yield return (Path.GetFileName(file), bytes);
        }

        foreach (var pack in parts.GroupBy(part => part.Groups["pack"].Value))
        {
            var packed = pack.OrderBy(part => int.Parse(part.Groups["number"].Value, provider: null))
                .SelectMany(part => Convert.FromBase64String(part.Groups["bytes"].Value));
            using var zip = new GZipStream(new MemoryStream([.. packed]), CompressionMode.Decompress);
            using var unpacked = new MemoryStream();
            zip.CopyTo(unpacked);
            yield return ($"pack {pack.Key}", unpacked.ToArray());
        }
    }

    [GeneratedRegex("""^workbookFiles\("(?<pack>[^"]*)", (?<number>\d+), "(?<bytes>[^"]*)"\)""")]
    private static partial Regex PartRegex();
}
