using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Records the web servers' answers, and compares them with the databases.</summary>
internal sealed class AnswerLedger
{
    public static readonly Property Durability = new(
        "Durability", "The databases execute each acknowledged write once, and keep it.", "The database is wrong");

    public static readonly Property Validity = new(
        "Validity", "A read returns a value that its key has had.", "A read returns a value from nowhere");

    private readonly Dictionary<string, long> _acknowledged = [];
    private readonly HashSet<(string Key, string Value)> _read = [];
    private Violation? _ignoredWrite;

    public void RecordRead(string key, Row row) => _read.Add((key, row.Value));

    public Action<Row> BeginWrite(string key, string value)
    {
        var before = _acknowledged.GetValueOrDefault(key);
        return row =>
        {
            if (row.Value != value || row.Version < before)
                _ignoredWrite ??= new(Durability, $"The database acknowledges {key} = {value} with another row.");
            _acknowledged[key] = Math.Max(_acknowledged.GetValueOrDefault(key), row.Version);
        };
    }

    /// <summary>Finds harm that no delay explains. A database that is down is null.</summary>
    public Violation? FindDamage(Database? master, Database? follower)
    {
        if (_ignoredWrite is not null || master is null) return _ignoredWrite;
        foreach (var (key, version) in _acknowledged)
        {
            if (master[key].Version < version) return new(Durability, $"The database has forgotten a write to {key}.");
        }

        if (master.Log.CountBy(change => change.Write).Any(write => write.Value > 1))
            return new(Durability, "The database has executed a write twice.");
        if (follower is not null && !follower.Log.SequenceEqual(master.Log.Take(follower.Log.Count)))
            return new(Durability, "The two databases have different logs.");
        return _read.Except(master.Log.Select(change => (change.Write.Key, change.Write.Value)))
            .Where(read => read.Value != Database.Nothing.Value)
            .Select(read => new Violation(Validity, $"A user reads {read.Key} = {read.Value}, which nobody wrote."))
            .FirstOrDefault();
    }
}
