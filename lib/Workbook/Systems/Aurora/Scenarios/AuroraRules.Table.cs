using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Aurora;

public sealed partial record AuroraRules
{
    /// <summary>
    /// Each rule, with its source, its harm, and a scenario that goes wrong without it. A source is
    /// a section of the 2017 paper, "2018" for the second Aurora paper, or "ours" for a rule that
    /// we have added.
    /// </summary>
    public static RuleTable<AuroraRules> Table { get; } = new("Aurora", scripted: FindScriptedStory)
    {
        { nameof(WriteQuorumOfFour), "§2.1",
            "recovery asks the three nodes that lack a record, and a commit is lost",
            AuroraScenarios.ThreeCopies },
        { nameof(WaitForVdl), "§4.2.2",
            "recovery ends the log at a gap, and a later commit is lost",
            AuroraScenarios.Gap },
        { nameof(TruncateAtConsistencyPoint), "§4.1",
            "half of a mini-transaction survives a crash",
            AuroraScenarios.HalfATransfer },
        { nameof(AnnulLateRecords), "§4.3",
            "an old record and a new one have the same number",
            AuroraScenarios.LateRecord },
        { nameof(RefuseOldEpoch), "2018",
            "a replaced writer says “done” for a write that nobody will see",
            AuroraScenarios.OldWriter },
        { nameof(RepairBeforeServing), "ours",
            "a value is read after one crash and is gone after the next",
            AuroraScenarios.CrashAfterCrash },
        { nameof(ReadWhereComplete), "§4.2.3", "a node that missed a record serves an old page",
            AuroraScenarios.Losses },
        { nameof(EvictOnlyDurablePages), "§4.2.3",
            "the writer reads a page back without its own latest change",
            AuroraScenarios.Losses },
        { nameof(KeepVersionsInUse), "§4.2.3", "a long read mixes pages from two moments", AuroraScenarios.Losses },
        { nameof(ReplicaStopsAtVdl), "§4.2.4",
            "a replica shows a change that the next crash takes back",
            AuroraScenarios.HalfATransfer },
        { nameof(WholeMiniTransactions), "§4.2.4", "a replica shows half of a mini-transaction",
            AuroraScenarios.Losses },
        { nameof(LeaseForReads), "ours", "a replaced writer serves old values from its cache",
            AuroraScenarios.OldWriter },
        { nameof(FourAreEnough), "§2.1, §3.1", "every commit waits for the slowest disk",
            () => "99 of 100 commits take at most 1.8 ms; when all six copies must answer it is 42.7 ms." },
        new RuleExplanation(nameof(RefuseOldEpoch), "the nodes ignore db1's old epoch, so db1 gets no quorum")
        {
            When = record => record.Message is WriteRecordsReply,
        },
        new RuleExplanation(nameof(WaitForVdl), "c2 hears nothing until the gap is filled"),
        new RuleExplanation(nameof(WriteQuorumOfFour), "a write waits for four copies, so any three nodes include one")
        {
            When = record => record.Event is QuorumTooSmall,
        },
        new RuleExplanation(nameof(ReadWhereComplete), "the page comes from a node that has all its records")
        {
            When = record => record.Event is ServedIncompletePage,
        },
        new RuleExplanation(nameof(KeepVersionsInUse), "a reader never gets a newer page than it asked for")
        {
            When = record => record.Event is ServedNewerPage,
        },
    };

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(RefuseOldEpoch) => Table.TellStory(rule, AuroraStories.OldWriter),
        nameof(WaitForVdl) => AuroraStories.TellGapStory(Table[rule].Without),
        _ => null,
    };
}
