using Workbook.Data;

namespace Workbook.MapReduce.Cluster;

/// <summary>
/// The reliable file system that all workers share, with a job's input and output. The paper uses
/// GFS. Ours is in memory, and never fails.
/// </summary>
public sealed class GlobalFiles
{
    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);

    /// <summary>A file system that holds the files given.</summary>
    public GlobalFiles(IEnumerable<InputFile> files)
    {
        foreach (var file in files) _files[file.Name] = file.Bytes;
    }

    /// <summary>The names of all files.</summary>
    public IReadOnlyCollection<string> Names => _files.Keys;

    /// <summary>A file's bytes; null when there is no such file.</summary>
    public byte[]? this[string file] => _files.GetValueOrDefault(file);

    /// <summary>The bytes of a split.</summary>
    public ReadOnlyMemory<byte> Read(Split split) => _files[split.File].AsMemory((int)split.Offset, (int)split.Length);

    /// <summary>Creates an empty file, or empties an existing one.</summary>
    public void Create(string file) => _files[file] = [];

    /// <summary>Adds to the end of the file.</summary>
    public void Append(string file, ReadOnlySpan<byte> bytes) =>
        _files[file] = [.. _files.GetValueOrDefault(file, []), .. bytes];

    /// <summary>Renames the file atomically, and replaces any file with the new name.</summary>
    public void Rename(string file, string newName)
    {
        _files[newName] = _files[file];
        _files.Remove(file);
    }

    internal void Delete(string file) => _files.Remove(file);
}
