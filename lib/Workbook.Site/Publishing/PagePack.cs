using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Workbook.Site.Publishing;

/// <summary>
/// Packs files into scripts, because a page opened from a file can load nothing else. A pack holds
/// the length of its index, the index (a line with length and name per file), and the files' bytes.
/// It is compressed and cut into parts, so that a broken download keeps the parts that are whole.
/// </summary>
internal static class PagePack
{
    private const int PartBytes = 1 << 20;

    /// <summary>The scripts, each in one line.</summary>
    /// <param name="name">The pack's name.</param>
    /// <param name="files">Each file's name in the pack, and its path.</param>
    /// <param name="level">The level of compression.</param>
    /// <param name="cancellationToken">Ends the packing.</param>
    public static async Task<IReadOnlyList<string>> PackAsync(
        string name,
        IReadOnlyList<(string Name, string File)> files,
        CompressionLevel level,
        CancellationToken cancellationToken)
    {
        var contents = await Task.WhenAll(files.Select(file => ReadAsync(file.File, cancellationToken)));
        var head = Encoding.UTF8.GetBytes(
            string.Join('\n', files.Zip(contents, (file, content) => $"{content.Length} {file.Name}")));
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, head.Length);
        using var packed = new MemoryStream();
        await using (var zip = new GZipStream(packed, level, leaveOpen: true))
        {
            foreach (var piece in new[] { length, head }.Concat(contents))
                await zip.WriteAsync(piece, cancellationToken);
        }

        return [.. packed.ToArray()
            .Chunk(PartBytes)
            .Select((part, place) => $"workbookFiles(\"{name}\", {place}, \"{Convert.ToBase64String(part)}\");")];
    }

    /// <summary>Names each script after its pack: <c>name-1</c>, <c>name-2</c>, …</summary>
    public static IEnumerable<(string Name, string Text)> Named(IReadOnlyList<string> scripts) =>
        from pack in scripts.GroupBy(script => script[..script.IndexOf(',')].Split('"')[1])
        from part in pack.Index()
        select ($"{pack.Key}-{part.Index + 1}", part.Item + "\n");

    /// <summary>Writes each script into a folder, under its name.</summary>
    public static async Task WriteAsync(
        string folder, IReadOnlyList<string> scripts, CancellationToken cancellationToken)
    {
        foreach (var (name, text) in Named(scripts))
            await File.WriteAllTextAsync(Path.Combine(folder, name + ".js"), text, cancellationToken);
    }

    private static async Task<byte[]> ReadAsync(string file, CancellationToken cancellationToken)
    {
        var content = await File.ReadAllBytesAsync(file, cancellationToken);
        return Path.GetExtension(file) is ".dll" or ".wasm" ? BuildFolder.Hide(content) : content;
    }
}
