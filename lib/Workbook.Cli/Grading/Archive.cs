using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Workbook.Kernel.Running;

namespace Workbook.Cli.Grading;

/// <summary>
/// Reads zip and tar files. No name in an archive ever becomes a path on the disk, and no size that
/// an archive states is believed.
/// </summary>
internal static class Archive
{
    private const int MaxEntries = 200_000;
    private const int CopyBufferBytes = 16 * 1024;

    /// <summary>Without a limit, a huge name that compresses well could fill the memory.</summary>
    private const int MaxPathLength = 1000;

    /// <summary>Visits the entries. An entry can be opened only during its visit.</summary>
    /// <param name="name">The archive's name, for a message.</param>
    /// <param name="stream">The archive. It must be able to seek.</param>
    /// <param name="maxBytes">Limits a tar.gz file, which must be unpacked whole.</param>
    /// <param name="decoder">Decodes the entries' names.</param>
    /// <param name="visitEntry">Is called for each entry that isn't hidden.</param>
    /// <exception cref="SubmissionException">The archive can't be read.</exception>
    internal static void Read(
        string name, Stream stream, long maxBytes, TextDecoder decoder, Action<FileEntry> visitEntry)
    {
        try
        {
            foreach (var (index, entry) in ReadEntries(name, stream, maxBytes, decoder).Index())
            {
                if (index == MaxEntries) throw CreateSizeError(name, $"{MaxEntries} files");
                if (NormalizeEntry(name, entry) is { } file) visitEntry(file);
            }
        }
        catch (Exception error) when (IsDamageError(error))
        {
            throw CreateDamageError(name);
        }
    }

    /// <summary>Copies a file, and gives its size. Past the limit, it throws the error.</summary>
    internal static long CopyWithLimit(Stream from, Stream to, long maxBytes, Func<Exception> createSizeError)
    {
        var buffer = new byte[CopyBufferBytes];
        var size = 0L;
        while (true)
        {
            var bytesRead = from.Read(buffer);
            if (bytesRead == 0) return size;

            size += bytesRead;
            if (size > maxBytes) throw createSizeError();
            to.Write(buffer, 0, bytesRead);
        }
    }

    /// <summary>.NET's readers report a damaged archive in all these ways.</summary>
    internal static bool IsDamageError(Exception error) => error is InvalidDataException or EndOfStreamException
        or FormatException or OverflowException or NotSupportedException or ArgumentException
        or InvalidOperationException or OutOfMemoryException;

    internal static SubmissionException CreateDamageError(string name) =>
        new($"{name} is damaged or has a password; pack the files again.");

    internal static SubmissionException CreateSizeError(string name, string limit) =>
        new($"{name} holds more than {limit}; hand in only the lab's code.");

    private static IEnumerable<FileEntry> ReadEntries(string name, Stream stream, long maxBytes, TextDecoder decoder)
    {
        var signature = new byte[4];
        stream.ReadAtLeast(signature, signature.Length, throwOnEndOfStream: false);
        stream.Position = 0;

        switch (signature)
        {
            case [0x50, 0x4b, ..]: // zip
                return ReadZipEntries(stream, decoder);
            case [0x1f, 0x8b, ..]: // gzip
                return ReadTarEntries(new TarGzipStream(name, stream, maxBytes), decoder);
            case [0x52, 0x61, 0x72, 0x21]: // RAR
            case [0x37, 0x7a, 0xbc, 0xaf]: // 7z
            case [0xfd, 0x37, ..]: // xz
            case [0x42, 0x5a, 0x68, ..]: // bzip2
                throw new SubmissionException($"{name} is no zip or tar.gz file; hand in one of those.");
        }

        if (!name.EndsWith(".tar", StringComparison.OrdinalIgnoreCase)) throw new InvalidDataException();
        return ReadTarEntries(stream, decoder);
    }

    /// <summary>Checks and normalizes an entry's path. Null for folders and hidden files.</summary>
    private static FileEntry? NormalizeEntry(string name, FileEntry entry)
    {
        if (entry.Path.Length > MaxPathLength)
        {
            var error = CreateSizeError(name, $"{MaxPathLength} characters in a path");
            return FileEntry.ForProblem(entry.Path[..MaxPathLength], error.Message);
        }

        var path = entry.Path.Replace('\\', '/');
        var segments = path.Split('/', StringSplitOptions.RemoveEmptyEntries).ToList();
        segments.RemoveAll(segment => segment == ".");
        if (segments.Count == 0) return null;

        var hasDriveLetter = path is [_, ':', '/', ..];
        if (segments.Contains("..") || path.StartsWith('/') || hasDriveLetter)
        {
            var problem = $"{name} has a path that leaves its folder ({entry.Path}); pack the files again.";
            return FileEntry.ForProblem(ChooseFolderToBlame(segments), problem);
        }

        if (path.EndsWith('/') || segments.Any(FileEntry.IsSkipped)) return null;
        return entry with { Path = string.Join('/', segments) };
    }

    /// <summary>
    /// The folder in which an escaping path starts. A path that leaves the archive at once gets a
    /// folder with the name of its file.
    /// </summary>
    private static string ChooseFolderToBlame(List<string> segments)
    {
        if (segments[0] == "..") return segments[^1].Trim('.') + "/";
        return string.Join('/', segments.TakeWhile(segment => segment != "..")) + "/";
    }

    private static IEnumerable<FileEntry> ReadZipEntries(Stream stream, TextDecoder decoder)
    {
        // The upper half of an entry's attributes holds its Unix file mode.
        const int FileTypeMask = 0xf000 << 16;
        const int SymbolicLinkType = 0xa000 << 16;

        using var zip = new ZipArchive(stream, ZipArchiveMode.Read, leaveOpen: true, Encoding.UTF8);
        // .NET doesn't show the bytes of a name, but Latin-1 turns each byte into one character.
        using var rawZip = new ZipArchive(stream, ZipArchiveMode.Read, leaveOpen: true, Encoding.Latin1);
        foreach (var (index, entry) in zip.Entries.Index())
        {
            var isLink = (entry.ExternalAttributes & FileTypeMask) == SymbolicLinkType;
            if (isLink) continue;

            var path = DecodePath(
                entry.FullName, () => Encoding.Latin1.GetBytes(rawZip.Entries[index].FullName), decoder);
            yield return new(path, () => VerifyAndOpen(entry));
        }
    }

    /// <summary>
    /// Decodes a path again if .NET could not read it as UTF-8. It stays garbled if the bytes are
    /// not those of the whole path, as in a tar header that was too short for it.
    /// </summary>
    private static string DecodePath(string path, Func<byte[]> getBytes, TextDecoder decoder)
    {
        if (!path.Contains(TextDecoder.Replacement)) return path;

        var bytes = getBytes();
        return Encoding.UTF8.GetString(bytes) == path ? decoder.DecodePath(bytes) : path;
    }

    /// <summary>
    /// Opens an entry after checking its length. .NET checks the CRC only of an entry that reaches
    /// its stated length, and code that is cut off must not be graded.
    /// </summary>
    private static Stream VerifyAndOpen(ZipArchiveEntry entry)
    {
        // The caller will refuse so large an entry anyway.
        if (entry.Length > Submission.MaxNestedBytes) return entry.Open();

        using var content = entry.Open();
        var length = CopyWithLimit(content, Stream.Null, entry.Length, () => new InvalidDataException());
        if (length < entry.Length) throw new InvalidDataException();
        return entry.Open();
    }

    private static IEnumerable<FileEntry> ReadTarEntries(Stream stream, TextDecoder decoder)
    {
        using var gzip = stream as TarGzipStream;
        using var tar = new TarReader(stream, leaveOpen: true);
        while (tar.GetNextEntry() is { } entry)
        {
            gzip?.BeginEntryData(entry.Length);
            if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile)) continue;

            var path = DecodePath(entry.Name, () => gzip?.GetNameInHeader() ?? [], decoder);
            yield return new(path, () => entry.DataStream ?? Stream.Null);
        }
    }

    /// <summary>
    /// Counts the unpacked bytes. It also keeps the last header, because .NET reads the names in a
    /// tar file as UTF-8 only.
    /// </summary>
    private sealed class TarGzipStream(string name, Stream compressedStream, long maxBytes)
        : GZipStream(compressedStream, CompressionMode.Decompress, leaveOpen: true)
    {
        private const int NameFieldBytes = 100;

        /// <summary>.NET keeps a header in memory, however long it is.</summary>
        private const int MaxHeaderBytes = 16 << 20;

        private const int BlockBytes = 512;

        /// <summary>A ring buffer of the last bytes. After a header, it holds the header.</summary>
        private readonly byte[] _header = new byte[BlockBytes];

        private long _position;
        private long _nextHeaderPosition;

        public override int Read(byte[] buffer, int offset, int count)
        {
            var bytesRead = base.Read(buffer, offset, count);
            for (var index = Math.Max(0, bytesRead - BlockBytes); index < bytesRead; index++)
                _header[(_position + index) % BlockBytes] = buffer[offset + index];

            _position += bytesRead;
            if (_position > maxBytes) throw CreateSizeError(name, ByteSize.Format(maxBytes));
            if (_position - _nextHeaderPosition > MaxHeaderBytes) throw new InvalidDataException();
            return bytesRead;
        }

        /// <summary>Notes that a header has ended, and that so many bytes of data follow.</summary>
        internal void BeginEntryData(long length) => _nextHeaderPosition = _position + length;

        internal byte[] GetNameInHeader() => [.. _header.Take(NameFieldBytes).TakeWhile(value => value != 0)];
    }
}
