using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
public static class GfsStories
{
    /// <summary>c1 appends a record, s3 loses power and reboots, and c2 reads from s3.</summary>
    /// <param name="seed">Decides the delays, and which unflushed bytes survive the crash.</param>
    public static ScenarioRun PowerCut(Schedule seed, GfsRules? rules = null) =>
        new GfsCluster(chunkservers: 3, seed: seed, rules: rules).Play(gfs =>
        {
            gfs.Append("/log", "old");
            gfs.RunFor(5.Seconds());

            gfs.DrawFromNow("c1", "s1", "s2", "s3", "c2");
            gfs.Append("/log", "new");
            gfs.RunFor(1.Milliseconds());
            gfs.Crash("s3").RunFor(5.Milliseconds());
            gfs.Restart("s3").RunFor(5.Milliseconds());

            gfs.SetNearest("c2", "s3");
            gfs.ReadRecords("/log", "c2");
        });

    /// <summary>The story of a rule, or null if the rule has no scripted scenario.</summary>
    internal static Story? Of(string rule) => rule == nameof(GfsRules.FlushBeforeReply)
        ? GfsRules.Table.TellStory(rule, rules => PowerCut(seed: 14, rules))
        : null;
}
