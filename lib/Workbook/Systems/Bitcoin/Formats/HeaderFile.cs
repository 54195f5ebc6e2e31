using System.Globalization;
using System.Text.RegularExpressions;
using Workbook.Data;

namespace Workbook.Bitcoin;

/// <summary>
/// Reads a file of block headers. A binary file has 80 bytes per header. A text file has 160
/// hexadecimal digits per header, and a line may begin with the height of its first header.
/// Both may be compressed with gzip.
/// </summary>
/// <remarks>
/// Any 80 bytes would parse, so each header must meet its own target. <see cref="LightClient"/>
/// checks whether the headers form a chain.
/// </remarks>
public static class HeaderFile
{
    private static readonly Regex HexLinePattern =
        new(@"^(?:(?<height>[0-9]{1,9})[\s,:]+)?(?<headers>(?:[0-9a-fA-F]{160})+)$");

    private static readonly TextInput Input = new(TextFiles.CreateError, encodingOption: null);

    /// <summary>The headers, in the file's order.</summary>
    /// <exception cref="IOException">The file is missing, or holds anything else.</exception>
    public static IReadOnlyList<BitcoinHeader> Read(string path) => ReadRows(path).ConvertAll(row => row.Header);

    /// <summary>The headers of a text file whose lines begin with heights.</summary>
    /// <exception cref="IOException">The file is missing, or holds anything else.</exception>
    public static IReadOnlyList<(int Height, BitcoinHeader Header)> ReadWithHeights(string path) =>
        ReadRows(path).ConvertAll(row => row.Height is { } height
            ? (height, row.Header)
            : throw new IOException($"The file {path} has a header without a height; use HeaderFile.Read."));

    private static List<(int? Height, BitcoinHeader Header)> ReadRows(string path)
    {
        if (Directory.Exists(path)) throw CreateReadError(path, "it is a folder");
        if (!File.Exists(path)) throw CreateReadError(path, "it does not exist");

        // A binary file is recognized by the zero bytes in its hashes.
        return Input.ReadBinaryOrText(
            path,
            bytes => Parse([(Height: null, Bytes: bytes)], path),
            lines => Parse(ReadHexLines(lines, path), path));
    }

    private static List<(int? Height, BitcoinHeader Header)> Parse(
        IEnumerable<(int? Height, byte[] Bytes)> pieces, string path)
    {
        var rows = new List<(int?, BitcoinHeader)>();
        foreach (var (height, bytes) in pieces)
        {
            if (bytes.Length % BitcoinHeader.Size != 0)
                throw CreateReadError(path, $"its {bytes.Length} bytes are not a whole number of headers");
            foreach (var (index, chunk) in bytes.Chunk(BitcoinHeader.Size).Index())
            {
                var header = BitcoinHeader.Parse(chunk);
                if (!header.HasProofOfWork)
                    throw CreateReadError(path, $"header {rows.Count + 1} has no proof of work");

                // If the piece has no height, the sum is null, too.
                rows.Add((height + index, header));
            }
        }

        return rows.Count > 0 ? rows : throw CreateReadError(path, "it is empty");
    }

    private static IEnumerable<(int? Height, byte[] Bytes)> ReadHexLines(LineReader lines, string path)
    {
        while (lines.MoveNext())
        {
            var line = lines.Current.ToString().Trim();
            if (line.Length == 0 || line.StartsWith('#')) continue;

            var match = HexLinePattern.Match(line);
            if (!match.Success)
                throw CreateReadError(path, $"line {lines.GetLineNumber()} is not a header");

            var heightGroup = match.Groups["height"];
            int? height = heightGroup.Success ? int.Parse(heightGroup.Value, CultureInfo.InvariantCulture) : null;
            yield return (height, Hex.Parse(match.Groups["headers"].Value));
        }
    }

    private static IOException CreateReadError(string path, string reason) => new(
        $"Headers can't be read from {path}, because {reason}; give a plain or gzip file with 80 bytes per header, or with lines of an optional height and 160 hexadecimal digits.");
}
