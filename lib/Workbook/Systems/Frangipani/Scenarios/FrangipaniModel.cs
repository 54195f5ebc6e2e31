namespace Workbook.Frangipani;

/// <summary>
/// The files as one computer would keep them. The cluster's commands run one at a time, so each has
/// one right answer, until another program runs or a workstation loses its unsaved changes.
/// </summary>
internal sealed class FrangipaniModel
{
    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    public bool Create(string path) => _files.TryAdd(path, "");

    public bool Remove(string path) => _files.Remove(path);

    public string? Read(string path) => _files.GetValueOrDefault(path);

    public bool Write(string path, string text)
    {
        if (!_files.ContainsKey(path)) return false;
        _files[path] = text;
        return true;
    }

    public bool Move(string from, string to)
    {
        if (!_files.Remove(from, out var text)) return false;
        _files[to] = text;
        return true;
    }

    public string List(string directory)
    {
        var names = _files.Keys
            .Select(path => path.Split('/'))
            .Where(parts => parts[0] == directory)
            .Select(parts => parts[1]);
        return string.Join(' ', names);
    }
}
