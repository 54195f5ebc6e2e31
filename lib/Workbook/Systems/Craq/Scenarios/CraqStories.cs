using Workbook.ChainReplication;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>Short runs, scripted by hand. In each one, x is “old” and c1 writes “new”.</summary>
public static class CraqStories
{
    /// <summary>The link to the tail is slow. c2 reads at s2, and then at the tail.</summary>
    public static ScenarioRun SlowUpdate(CraqRules? rules = null) =>
        CreateCluster(rules).Play(ChainStories.ReadAheadOfTheTail);

    /// <summary>The acknowledgment is slow. c2 reads at the tail, and then at the head.</summary>
    public static ScenarioRun SlowAck(CraqRules? rules = null) => CreateCluster(rules).Play(craq =>
    {
        craq.BeginStory().SlowOneWay("s3", "s2", 6.Milliseconds());
        craq.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Ack) when record.Node == "s1" => "Only now does s1 learn that “new” is clean.",
            (TraceKind.Delivered, KeyValueReply { Value: "old" }) => "c2 reads “old” at s1. “new” is still dirty "
                + "there, and s1 returns its clean value without asking the tail.",
            _ => ChainStories.CaptionOf(record),
        });
        craq.StartWrite().ReadAt("s3").ReadAt("s1").RunFor(4.5.Milliseconds());
    });

    /// <summary>c2 reads at the tail, whose acknowledgment is lost. The tail dies.</summary>
    public static ScenarioRun TailDies(CraqRules? rules = null) => CreateCluster(rules).Play(craq =>
    {
        craq.BeginStory().CutOneWay("s3", "s2");
        craq.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, StateChange) => null,
            (TraceKind.Dropped, Ack) => "The tail's acknowledgment never reaches s2, so “new” stays dirty there.",
            _ when record.Event is ServersTakenOut => "The master removes the dead s3, and makes s2 the tail.",
            (TraceKind.Delivered, KeyValueReply { Value: "old" }) =>
                "s2 did not mark “new” clean when it became the tail, so it answers with “old”.",
            _ => ChainStories.CaptionOf(record),
        });
        craq.StartWrite().ReadAt("s3").Crash("s3").RunFor(70.Milliseconds()).ReadAt("s2");
    });

    /// <summary>s2 and c2 are cut off from all others. c1 writes, and c2 reads at s2.</summary>
    public static ScenarioRun OldMiddle(CraqRules? rules = null) =>
        CreateCluster(rules).Play(craq => craq.ReadAtIsolatedServer("s2"));

    /// <summary>The story of a rule, or null if the rule has no scripted scenario.</summary>
    internal static Story? Of(string rule) =>
        FindScenario(rule) is { } scenario ? CraqRules.Table.TellStory(rule, scenario) : null;

    internal static Func<CraqRules?, ScenarioRun>? FindScenario(string rule) => rule switch
    {
        nameof(CraqRules.HideDirtyVersions) => SlowUpdate,
        nameof(CraqRules.KeepOldVersions) => PlayOverwrittenVersion,
        nameof(CraqRules.AskTailWhenDirty) => SlowAck,
        nameof(CraqRules.CommitOnTakeover) => TailDies,
        nameof(CraqRules.LeaseForEveryServer) => OldMiddle,
        _ => null,
    };

    private static ScenarioRun PlayOverwrittenVersion(CraqRules? rules) => CreateCluster(rules).Play(craq =>
    {
        craq.BeginStory().SlowOneWay("s1", "s2", 8.Milliseconds());
        craq.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Put) => "s1 stores “new” as version 2, which is dirty.",
            (TraceKind.Sent, VersionQuery) => "c2 asks s1 for x, so s1 asks the tail which version is committed.",
            (TraceKind.Delivered, VersionReply reply) => $"The tail names version {reply.Committed}.",
            _ => ChainStories.CaptionOf(record),
        });
        craq.StartWrite().ReadAt("s1");
    });

    private static CraqCluster CreateCluster(CraqRules? rules) =>
        new(rules: rules, network: ChainStories.ConstantDelayNetwork);
}
