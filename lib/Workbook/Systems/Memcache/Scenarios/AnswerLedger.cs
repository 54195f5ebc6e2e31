using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Records the web servers' answers, and compares them with the databases.</summary>
internal sealed class AnswerLedger
{
    public static readonly Property Durability = new(
        "Durability", "The databases execute each acknowledged write once, and keep it.", "The database is wrong");

    public static readonly Property Validity = new(
        "Validity", "A read returns a value that its key has had.", "A read returns a value from nowhere");

    private readonly Dictionary<string, long> _acknowledgedVersionByKey = [];
    private readonly HashSet<(string Key, string Value)> _valuesRead = [];
    private Violation? _ignoredWrite;

    public void RecordRead(string key, Row row) => _valuesRead.Add((key, row.Value));

    /// <summary>Returns an action that checks the row with which the write commits.</summary>
    public Action<Row> BeginWrite(string key, string value)
    {
        var versionAtStart = _acknowledgedVersionByKey.GetValueOrDefault(key);
        return row =>
        {
            if (row.Value != value || row.Version < versionAtStart)
                _ignoredWrite ??= new(Durability, $"The database acknowledges {key} = {value} with another row.");
            _acknowledgedVersionByKey[key] = Math.Max(_acknowledgedVersionByKey.GetValueOrDefault(key), row.Version);
        };
    }

    /// <summary>
    /// Finds a lost, repeated or invented write. Unlike a stale value, these are wrong at any
    /// moment. Pass null for a database that is down.
    /// </summary>
    public Violation? FindViolation(Database? master, Database? follower)
    {
        if (_ignoredWrite is not null) return _ignoredWrite;
        if (master is null) return null;

        foreach (var (key, version) in _acknowledgedVersionByKey)
        {
            if (master[key].Version < version) return new(Durability, $"The database has forgotten a write to {key}.");
        }

        if (master.Log.CountBy(change => change.Write).Any(count => count.Value > 1))
            return new(Durability, "The database has executed a write twice.");
        if (follower is not null && !follower.Log.SequenceEqual(master.Log.Take(follower.Log.Count)))
            return new(Durability, "The two databases have different logs.");

        var writtenValues = master.Log.Select(change => (change.Write.Key, change.Write.Value));
        foreach (var (key, value) in _valuesRead.Except(writtenValues))
        {
            if (value != Database.InitialRow.Value)
                return new(Validity, $"A user reads {key} = {value}, which nobody wrote.");
        }

        return null;
    }
}
