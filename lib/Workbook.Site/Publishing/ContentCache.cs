using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Workbook.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Keeps texts under a key from one render to the next. An entry carries the hash of its text, so a
/// truncated or changed entry counts as missing. A cache that can't be written only makes the next
/// render slower.
/// </summary>
internal sealed class ContentCache(string folder, bool ignoresOldEntries)
{
    private static readonly TimeSpan MaxUnusedAge = TimeSpan.FromDays(30);

    /// <summary>The text kept under a key, or null.</summary>
    public string? Read(string kind, string key) => Find(kind, key)?.Invoke();

    /// <summary>
    /// The same for a text that may not be needed: the entry is checked now, and decoded on demand.
    /// </summary>
    public Func<string>? Find(string kind, string key)
    {
        if (ignoresOldEntries) return null;
        try
        {
            var entry = File.ReadAllBytes(FileOf(kind, key));
            var hashEnd = Array.IndexOf(entry, (byte)'\n');
            if (hashEnd < 0) return null;

            var storedHash = Encoding.UTF8.GetString(entry, 0, hashEnd);
            if (storedHash != Hash(entry.AsSpan(hashEnd + 1))) return null;

            File.SetLastWriteTimeUtc(FileOf(kind, key), DateTime.UtcNow);
            return () => Encoding.UTF8.GetString(entry.AsSpan(hashEnd + 1));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Keeps a text.</summary>
    public void Write(string kind, string key, string text)
    {
        var file = FileOf(kind, key);
        var temporaryFile = $"{file}.{Guid.NewGuid():n}.new";
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(temporaryFile, Hash(Encoding.UTF8.GetBytes(text)) + "\n" + text);
            BusyFiles.MoveFile(temporaryFile, file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            TryDelete(temporaryFile);
        }
    }

    /// <summary>Deletes what no render has asked for in a month.</summary>
    public void DeleteUnused()
    {
        if (!Directory.Exists(folder)) return;
        var cutoff = DateTime.UtcNow - MaxUnusedAge;
        var options = new EnumerationOptions { RecurseSubdirectories = true };
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles("*", options))
        {
            if (file.LastWriteTimeUtc < cutoff) TryDelete(file.FullName);
        }
    }

    private string FileOf(string kind, string key) => Path.Combine(folder, kind, key);

    private static string Hash(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text));

    private static void TryDelete(string file)
    {
        try
        {
            File.Delete(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is deleted another time.
        }
    }
}

/// <summary>
/// The JSON of the cache. Generated, because a render with nothing to do has no time for
/// reflection.
/// </summary>
[JsonSerializable(typeof(LaidOutPage))]
[JsonSerializable(typeof(LectureCard))]
[JsonSerializable(typeof(LectureFacts))]
[JsonSerializable(typeof(string[][]))]
[JsonSerializable(typeof(NotebookRun))]
internal sealed partial class CacheJson : JsonSerializerContext;
