using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Searches every byte of a site, also inside packs, Base64 and gzip.</summary>
internal static partial class SiteBytes
{
    /// <summary>The names of the files and the packs that hold a text.</summary>
    public static List<string> FindFiles(string site, string text)
    {
        return [.. Read(site).Where(file => Holds(file.Bytes)).Select(file => file.Name)];

        // An assembly has its strings in UTF-16.
        bool Holds(byte[] bytes) => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0
            || bytes.AsSpan().IndexOf(Encoding.Unicode.GetBytes(text)) >= 0
            || Decode(bytes).Any(Holds);
    }

    private static IEnumerable<byte[]> Decode(byte[] bytes) => bytes is [0x1f, 0x8b, 0x08, ..]
        ? [Unzip(bytes)]
        : from match in Base64Regex().Matches(Encoding.Latin1.GetString(bytes))
          where Base64.IsValid(match.ValueSpan)
          select Convert.FromBase64String(match.Value);

    private static byte[] Unzip(byte[] bytes)
    {
        using var zip = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        using var unpacked = new MemoryStream();
        zip.CopyTo(unpacked);
        return unpacked.ToArray();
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
            yield return ($"pack {pack.Key}", Unzip([.. packed]));
        }
    }

    [GeneratedRegex("""(?<=[,"'>])[A-Za-z0-9+/]{7,}=*""")]
    private static partial Regex Base64Regex();

    [GeneratedRegex("""^workbookFiles\("(?<pack>[^"]*)", (?<number>\d+), "(?<bytes>[^"]*)"\)""")]
    private static partial Regex PartRegex();
}
