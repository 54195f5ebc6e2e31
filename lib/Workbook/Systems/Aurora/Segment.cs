namespace Workbook.Aurora;

/// <summary>
/// One of the six copies of a protection group (§2.2). It holds log records, and the pages built
/// from them.
/// </summary>
/// <param name="group">The protection group.</param>
public sealed class Segment(int group, AuroraRules rules)
{
    private readonly SortedDictionary<long, LogRecord> _recordsByLsn = [];
    private readonly Dictionary<int, Page> _pages = [];
    private readonly List<LogRecord> _foldedRecords = [];

    /// <summary>The last folded record. The chain of the later records begins there.</summary>
    private long _tail;

    /// <summary>
    /// The segment complete LSN (SCL). This copy has all of its group's records up to here.
    /// </summary>
    public long CompleteLsn { get; private set; }

    /// <summary>
    /// The records up to this LSN are folded, that is, applied to their pages for good. Older
    /// versions of the pages are gone.
    /// </summary>
    public long FoldedLsn { get; private set; }

    /// <summary>The records that are not yet folded into pages.</summary>
    public IEnumerable<LogRecord> Records => _recordsByLsn.Values;

    /// <summary>The state that a new writer needs for recovery.</summary>
    public CopyState State => new(FoldedLsn, _tail, [.. Records]);

    /// <summary>Adds the records that this copy does not have yet, and returns them.</summary>
    public IReadOnlyList<LogRecord> Add(IEnumerable<LogRecord> records)
    {
        List<LogRecord> newRecords = [.. records.Where(IsNew)];
        foreach (var record in newRecords) _recordsByLsn[record.Lsn] = record;
        if (newRecords.Count > 0) UpdateCompleteLsn();
        return newRecords;
    }

    /// <summary>
    /// The records after a number. Folded ones are included, because a copy that was down for long
    /// needs them.
    /// </summary>
    internal List<LogRecord> GetRecordsAfter(long lsn)
    {
        var olderCount = _foldedRecords.FindLastIndex(record => record.Lsn <= lsn) + 1;
        return [.. _foldedRecords.Skip(olderCount), .. Records.Where(record => record.Lsn > lsn)];
    }

    private bool IsNew(LogRecord record)
    {
        if (record.Lsn <= FoldedLsn) return false;
        if (!_recordsByLsn.TryGetValue(record.Lsn, out var storedRecord)) return true;
        return rules.AnnulLateRecords && storedRecord.Epoch < record.Epoch;
    }

    /// <summary>Drops the annulled records.</summary>
    public void Annul(IReadOnlyList<LsnRange> annulled)
    {
        var annulledRecords = Records.Where(record => annulled.Any(range => range.Annuls(record))).ToList();
        foreach (var record in annulledRecords) _recordsByLsn.Remove(record.Lsn);
        if (annulledRecords.Count > 0) UpdateCompleteLsn();
    }

    /// <summary>
    /// Builds the page as of a point. Returns null if this copy lacks a record, or no longer has
    /// that version.
    /// </summary>
    public Page? Read(int page, ReadPoint point)
    {
        if (rules.ReadWhereComplete && CompleteLsn < point.Tails[group]) return null;
        if (rules.KeepVersionsInUse && point.Lsn < FoldedLsn) return null;

        // Stop at the group's tail: a copy that missed a recovery may hold annulled records after
        // it. If a rule is off, the point may lie beyond all tails, and is then taken as it is.
        var lastLsn = point.Lsn > point.Tails.Max() ? point.Lsn : point.Tails[group];
        return Records.Where(record => record.Page == page && record.Lsn <= lastLsn)
            .Aggregate(GetFoldedPage(page), (version, record) => version.Apply(record));
    }

    /// <summary>
    /// Applies all records up to a point to their pages, unless a record is missing.
    /// </summary>
    public void Fold(ReadPoint point)
    {
        if (point.Lsn <= FoldedLsn || CompleteLsn < point.Tails[group]) return;
        foreach (var record in Records.TakeWhile(record => record.Lsn <= point.Lsn).ToList())
        {
            _pages[record.Page] = GetFoldedPage(record.Page).Apply(record);
            _tail = record.Lsn;
            _foldedRecords.Add(record);
            _recordsByLsn.Remove(record.Lsn);
        }

        FoldedLsn = point.Lsn;
    }

    private Page GetFoldedPage(int page) => _pages.GetValueOrDefault(page) ?? Page.CreateInitial(page);

    /// <summary>Follows the links between the group's records up to the first gap.</summary>
    private void UpdateCompleteLsn()
    {
        CompleteLsn = _tail;
        foreach (var record in Records)
        {
            if (record.Previous == CompleteLsn) CompleteLsn = record.Lsn;
        }
    }
}
