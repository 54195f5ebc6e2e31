using Workbook.ChainReplication;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class CraqExamples
{
    /// <summary>
    /// Shows each server's answer to a strong read and to an eventual read while a write is delayed
    /// between s2 and the tail.
    /// </summary>
    public static Table CompareConsistencyLevels()
    {
        (string Name, Consistency Level)[] levels =
            [("strong", Consistency.Strong), ("eventual", Consistency.Eventual)];
        var craq = new CraqCluster().Put("x", "old");
        craq.Run.Network.Hold(held => held.To == "s3" && held.Message is StateChange);
        craq.Do("c1", client => client.Put("x", "new")).RunFor(4.Milliseconds());
        return Table.Of(
            "x was “old”, and “new” has not reached s3 yet",
            levels,
            ("", level => level.Name),
            ("s1", level => ReadAt("s1", level.Level)),
            ("s2", level => ReadAt("s2", level.Level)),
            ("s3", level => ReadAt("s3", level.Level)));

        string ReadAt(NodeId server, Consistency level) => craq.TryGetAt("x", server, level, "c2") ?? "no answer";
    }

    /// <summary>
    /// Shows the answer that a client gets at s2 after both have been cut off for a while and x has
    /// changed.
    /// </summary>
    public static Table CompareCutOffReads()
    {
        (string Name, Consistency Level)[] levels =
        [
            ("strong", Consistency.Strong),
            ("not older than 50 ms", new(Versions: 1, Age: 50.Milliseconds())),
            ("not older than a minute", new(Versions: 1, Age: 1.Minutes())),
            ("eventual", Consistency.Eventual),
        ];
        return Table.Of(
            "x is “new”, but s2 is cut off and still has “old”",
            levels,
            ("", level => level.Name),
            ("s2", level => ReadAtCutOffServer(level.Level)));

        static string? ReadAtCutOffServer(Consistency level) =>
            new CraqCluster().Put("x", "old")
                .Partition("s2", "c2")
                .RunFor(200.Milliseconds())
                .Put("x", "new")
                .TryGetAt("x", "s2", level, "c2") ?? "no answer";
    }
}
