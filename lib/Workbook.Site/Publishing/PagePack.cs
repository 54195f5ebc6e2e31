using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using Workbook.Kernel.Notebooks;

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
        LargeBuffers.MakeRoomFor(contents.Sum(content => (long)content.Length));
        var index = Encoding.UTF8.GetBytes(
            string.Join('\n', files.Zip(contents, (file, content) => $"{content.Length} {file.Name}")));
        var indexLength = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(indexLength, index.Length);

        using var buffer = new MemoryStream();
        await using (var zip = new GZipStream(buffer, level, leaveOpen: true))
        {
            await zip.WriteAsync(indexLength, cancellationToken);
            await zip.WriteAsync(index, cancellationToken);
            foreach (var content in contents) await zip.WriteAsync(content, cancellationToken);
        }

        return [.. buffer.ToArray()
            .Chunk(PartBytes)
            .Select((part, number) => $"workbookFiles(\"{name}\", {number}, \"{Convert.ToBase64String(part)}\");")];
    }

    /// <summary>Names each script after its pack: <c>name-1</c>, <c>name-2</c>, …</summary>
    public static IEnumerable<(string Name, string Text)> NameScripts(IReadOnlyList<string> scripts) =>
        from pack in scripts.GroupBy(PackNameOf)
        from part in pack.Index()
        select ($"{pack.Key}-{part.Index + 1}", part.Item + "\n");

    /// <summary>Writes each script into a folder, under its name.</summary>
    public static async Task WriteAsync(
        string folder, IReadOnlyList<string> scripts, CancellationToken cancellationToken)
    {
        foreach (var (name, text) in NameScripts(scripts))
            await File.WriteAllTextAsync(Path.Combine(folder, name + ".js"), text, cancellationToken);
    }

    /// <summary>The pack's name is the first argument in the script, in quotes.</summary>
    private static string PackNameOf(string script)
    {
        var callUpToComma = script[..script.IndexOf(',')];
        return callUpToComma.Split('"')[1];
    }

    private static async Task<byte[]> ReadAsync(string file, CancellationToken cancellationToken)
    {
        // A pipe has the length 0, and might be read forever.
        if (new FileInfo(file).Length == 0) return [];

        var content = await File.ReadAllBytesAsync(file, cancellationToken);
        return Path.GetExtension(file) is ".dll" or ".wasm" ? BuildFolder.Hide(content) : content;
    }
}
