using System.Formats.Tar;
using System.IO.Compression;
using Workbook.Site.Running;

namespace Workbook.Cli.Grading;

/// <summary>
/// Reads zip and tar files. No name in an archive ever becomes a path on the disk, and no size that
/// an archive states is believed.
/// </summary>
internal static class Archive
{
    private const int MaxEntries = 200_000;

    /// <summary>A name can be a bomb, too: it may have any length, and it packs well.</summary>
    private const int LongestPath = 1000;

    /// <summary>Goes through the entries. Each can be opened only while it is taken.</summary>
    /// <param name="name">The archive's name, for a sentence.</param>
    /// <param name="stream">The archive. It must be able to seek.</param>
    /// <param name="maxBytes">Limits a tar.gz file, which must be unpacked whole.</param>
    /// <param name="take">Takes each entry that isn't hidden.</param>
    /// <exception cref="SubmissionException">The archive can't be read.</exception>
    internal static void Read(string name, Stream stream, long maxBytes, Action<HandedFile> take)
    {
        try
        {
            var start = new byte[4];
            stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
            stream.Position = 0;
            var entries = start switch
            {
                [(byte)'P', (byte)'K', ..] => InZip(stream),
                [0x1f, 0x8b, ..] => InTar(new TarBytes(name, stream, maxBytes)),
                [0x52, 0x61, 0x72, 0x21] or [0x37, 0x7a, 0xbc, 0xaf] or [0xfd, 0x37, ..] or [0x42, 0x5a, 0x68, _] =>
                    throw new SubmissionException($"{name} is no zip or tar.gz file; hand in one of those."),
                _ when name.EndsWith(".tar", StringComparison.OrdinalIgnoreCase) => InTar(stream),
                _ => throw new InvalidDataException(),
            };
            foreach (var (index, entry) in entries.Index())
            {
                if (index == MaxEntries) throw TooLarge(name, $"{MaxEntries} files");
                if (Checked(name, entry) is { } file) take(file);
            }
        }
        catch (Exception error) when (IsDamage(error))
        {
            throw Damaged(name);
        }
    }

    /// <summary>Copies a file, and gives its size.</summary>
    /// <exception cref="SubmissionException">It has more bytes than that.</exception>
    internal static long Copy(Stream from, Stream to, long maxBytes, Func<SubmissionException> tooLarge)
    {
        var buffer = new byte[1 << 14];
        var size = 0L;
        for (int count; (count = from.Read(buffer)) > 0; to.Write(buffer, 0, count))
        {
            if ((size += count) > maxBytes) throw tooLarge();
        }

        return size;
    }

    /// <summary>.NET's readers report a damaged archive in all these ways.</summary>
    internal static bool IsDamage(Exception error) => error is InvalidDataException or EndOfStreamException
        or FormatException or OverflowException or NotSupportedException or ArgumentException
        or InvalidOperationException or OutOfMemoryException;

    internal static SubmissionException Damaged(string name) =>
        new($"{name} is damaged or has a password; pack the files again.");

    internal static SubmissionException TooLarge(string name, string limit) =>
        new($"{name} holds more than {limit}; hand in only the lab's code.");

    private static HandedFile? Checked(string name, HandedFile entry)
    {
        if (entry.Path.Length > LongestPath)
        {
            return HandedFile.Spoiled(
                entry.Path[..LongestPath], TooLarge(name, $"{LongestPath} characters in a path").Message);
        }

        var path = entry.Path.Replace('\\', '/');
        var steps = path.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(step => step != ".").ToList();
        if (steps.Count == 0) return null;
        if (steps.Contains("..") || path is ['/', _, ..] or [_, ':', '/', ..])
        {
            // The problem goes to the folder in which the path starts.
            var home = steps.TakeWhile(step => step != "..").DefaultIfEmpty(steps[^1].Trim('.') + "/");
            return HandedFile.Spoiled(
                string.Join('/', home) + (steps is [not "..", ..] ? "/" : ""),
                $"{name} has a path that leaves its folder ({entry.Path}); pack the files again.");
        }

        return path.EndsWith('/') || steps.Any(HandedFile.IsSkipped)
            ? null
            : entry with { Path = string.Join('/', steps) };
    }

    private static IEnumerable<HandedFile> InZip(Stream stream)
    {
        const int UnixKind = 0xf000 << 16, UnixLink = 0xa000 << 16;
        using var zip = new ZipArchive(stream, ZipArchiveMode.Read, leaveOpen: true, AnyEncoding.OfNames);
        foreach (var entry in zip.Entries.Where(entry => (entry.ExternalAttributes & UnixKind) != UnixLink))
            yield return new(entry.FullName, () => entry.IsEncrypted ? throw new InvalidDataException() : Open(entry));
    }

    /// <summary>.NET doesn't compare the checksum, and damaged code must not be graded.</summary>
    private static Stream Open(ZipArchiveEntry entry)
    {
        // Its reader refuses such an entry anyway.
        if (entry.Length > Submission.MaxPacked) return entry.Open();
        var checksum = new System.IO.Hashing.Crc32();
        using (var content = entry.Open()) checksum.Append(content);
        return checksum.GetCurrentHashAsUInt32() == entry.Crc32 ? entry.Open() : throw new InvalidDataException();
    }

    private static IEnumerable<HandedFile> InTar(Stream stream)
    {
        using var unpacked = stream as TarBytes;
        using var tar = new TarReader(stream, leaveOpen: true);
        while (tar.GetNextEntry() is { } entry)
        {
            unpacked?.Expect(entry.Length);
            if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile)) continue;
            var path = (entry.Name.Contains('\ufffd') ? unpacked?.NameInHeader() : null) ?? entry.Name;
            yield return new(path, () => entry.DataStream ?? Stream.Null);
        }
    }

    /// <summary>
    /// Counts the unpacked bytes. It also keeps the last header, because .NET reads the names in a
    /// tar file as UTF-8 only.
    /// </summary>
    private sealed class TarBytes(string name, Stream packed, long maxBytes)
        : GZipStream(packed, CompressionMode.Decompress, leaveOpen: true)
    {
        private const int NameLength = 100;

        /// <summary>.NET keeps a header in memory, however long it is.</summary>
        private const int LongestHeader = 16 << 20;

        private readonly byte[] _header = new byte[512];
        private long _count;
        private long _nextHeader;

        public override int Read(byte[] buffer, int offset, int count)
        {
            var read = base.Read(buffer, offset, count);
            for (var at = Math.Max(0, read - _header.Length); at < read; at++)
                _header[(_count + at) % _header.Length] = buffer[offset + at];
            if ((_count += read) > maxBytes) throw TooLarge(name, ByteSize.Text(maxBytes));
            return _count - _nextHeader <= LongestHeader ? read : throw new InvalidDataException();
        }

        /// <summary>Notes that a header has ended, and that so many bytes of data follow.</summary>
        internal void Expect(long length) => _nextHeader = _count + length;

        /// <summary>Null when the name is too long for the header.</summary>
        internal string? NameInHeader() => Array.IndexOf(_header, (byte)0) is > 0 and < NameLength and var end
            ? AnyEncoding.Name(_header.AsSpan(0, end))
            : null;
    }
}
