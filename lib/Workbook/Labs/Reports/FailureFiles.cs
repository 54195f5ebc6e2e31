namespace Workbook.Labs;

/// <summary>
/// The seed and the replay of a test's last failure. The files keep their names, so a browser can
/// reload the replay.
/// </summary>
internal sealed class FailureFiles(string folder, string test)
{
    private readonly string _seedPath = Path.GetFullPath(Path.Join(folder, $"{test}.seed"));
    private readonly string _replayPath = Path.GetFullPath(Path.Join(folder, $"{test}.html"));

    public ulong? ReadSeed() =>
        File.Exists(_seedPath) && ulong.TryParse(File.ReadAllText(_seedPath), out var seed) ? seed : null;

    public void WriteSeed(ulong seed)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(_seedPath, $"{seed}");
    }

    public Uri WriteReplay(string page)
    {
        File.WriteAllText(_replayPath, page);
        return new Uri(_replayPath);
    }

    public void Delete()
    {
        if (!Directory.Exists(folder)) return;
        File.Delete(_seedPath);
        File.Delete(_replayPath);
    }
}
