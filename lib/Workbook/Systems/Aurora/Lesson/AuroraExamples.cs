using Workbook.Draw;

namespace Workbook.Aurora;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class AuroraExamples
{
    /// <summary>
    /// Computes how far a log is complete, and how much of it recovery keeps (§4.1).
    /// </summary>
    /// <param name="complete">The last record up to which four copies have no gap.</param>
    /// <param name="ends">The records that end a mini-transaction.</param>
    public static Table ComputeMarks(long complete, params IReadOnlyList<long> ends)
    {
        var marks = new LogMarks(quorum: 4, new ReadPoint(Lsn: 0, Tails: [0, 0]));
        var anyChange = new SetKey("", Value: null);
        for (var lsn = 1; lsn <= ends.Max(); lsn++)
            marks.Issue(new LogRecord(lsn, Previous: lsn - 1, Page: 0, anyChange, IsCpl: ends.Contains(lsn)));
        foreach (var node in AuroraCluster.Storage.Take(4)) marks.Acknowledge(node, group: 0, complete);

        (string Mark, long Lsn)[] rows =
        [
            ("nothing is missing up to (VCL)", marks.CompleteLsn),
            ("recovery keeps up to (VDL)", marks.DurablePoint.Lsn),
        ];
        return Table.Of("Marks on the log", rows, ("", row => row.Mark), ("record", row => row.Lsn));
    }

    /// <summary>
    /// Lists the keys that a search finds if the log ends in the middle of a split.
    /// </summary>
    public static Table ShowSplit()
    {
        var db = new AuroraCluster(databases: 1, clients: 1, options: new AuroraOptions { CachedPages = 100 });
        foreach (var key in new[] { "a", "b", "c", "d" }) db.Put(key, "1");
        var pagesBefore = db["db1"].Cache.ToDictionary();
        db.Put("bb", "1");

        var splitRecords = db.Log.SkipWhile(record => record.Change is not FillLeaf).ToList();
        return Table.Of("Inserting bb into a full leaf", Enumerable.Range(0, splitRecords.Count + 1),
            ("last record in the log",
                count => count == 0 ? "nothing yet" : DescribeStep(splitRecords[count - 1].Change)),
            ("keys that are found", count => string.Join(" ", FindKeys(pagesBefore, splitRecords.Take(count)))));

        static string DescribeStep(PageChange change) => change switch
        {
            FillLeaf => "copy half to a new leaf",
            CutLeaf => "shorten the old leaf",
            AddLeaf => "point the root at the new leaf",
            _ => "insert the key",
        };

        static IEnumerable<string> FindKeys(Dictionary<int, Page> oldPages, IEnumerable<LogRecord> records)
        {
            var newPages = new Dictionary<int, Page>(oldPages);
            foreach (var record in records)
            {
                var oldPage = newPages.GetValueOrDefault(record.Page) ?? Page.CreateInitial(record.Page);
                newPages[record.Page] = oldPage.Apply(record);
            }

            var root = newPages[Page.Root];
            string[] keys = ["a", "b", "bb", "c", "d"];
            return keys.Where(key =>
                newPages.TryGetValue(root.LeafOf(key), out var leaf) && leaf.Keys.ContainsKey(key));
        }
    }
}
