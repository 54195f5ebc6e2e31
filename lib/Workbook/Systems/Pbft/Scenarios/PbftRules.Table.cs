using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Pbft;

public sealed partial record PbftRules
{
    /// <summary>Each rule, with an attack that succeeds without it.</summary>
    public static RuleTable<PbftRules> Table { get; } = new("PBFT", scripted: CreateStory)
    {
        { nameof(WaitForVotes), "§4.2", "a lying primary makes honest replicas execute different requests",
            AgreementAttacks.TwoStories },
        { nameof(LargeQuorums), "§3", "two quorums share only the liar, and decide differently",
            AgreementAttacks.TwoQuorums },
        { nameof(OneRequestPerNumber), "§4.2", "a backup votes twice, and two requests win the same number",
            AgreementAttacks.SecondProposal },
        { nameof(CommitPhase), "§4.2", "the next view never hears of a request that was executed",
            AgreementAttacks.LoneCertificate },
        { nameof(CarryCertificates), "§4.4", "a new view starts empty, and gives a number away again",
            AgreementAttacks.ForgetfulView },
        { nameof(CheckNewView), "§4.4", "a lying new primary replaces a request that was executed",
            AgreementAttacks.FalseNewView },
        { nameof(HighestViewWins), "§4.4", "an old certificate displaces a request that was executed",
            AgreementAttacks.TwoCertificates },
        { nameof(CheckSignatures), "§4.2", "replicas execute a request that no client has sent",
            ServiceAttacks.ForgedRequest },
        { nameof(MatchingReplies), "§4.1", "a client believes the liar's answer",
            ServiceAttacks.FalseReply },
        { nameof(ExecuteOnce), "§4.2", "a liar makes an append happen twice",
            ServiceAttacks.RepeatedRequest },
        { nameof(SuspectPrimary), "§4.4", "a silent primary stops the service forever",
            ServiceAttacks.SilentPrimary },
        { nameof(JoinOnlyAfterMany), "§4.5.2", "one liar topples every primary",
            ServiceAttacks.EndlessViewChanges },
        { nameof(DoubleTimeout), "§4.5.2", "no view lasts long enough on a slow network",
            ServiceAttacks.SlowNetwork },
        { nameof(WaterMarks), "§4.2", "a liar picks a huge number, and the next view must fill the gap",
            ServiceAttacks.HugeNumber },
        { nameof(CheckState), "§4.3", "a replica installs a state that the liar made up",
            ServiceAttacks.FalseState },
        new RuleExplanation(
            nameof(CheckSignatures), "the backups see that c1 has not signed this, and drop it")
        {
            When = record => record.Message is PrePrepare,
        },
        new RuleExplanation(
            nameof(MatchingReplies), "c1 waits until a second replica says the same"),
        new RuleExplanation(
            nameof(ExecuteOnce), "the backups see that they have answered this request, and skip it"),
        new RuleExplanation(
            nameof(SuspectPrimary), "each backup starts a timer, and asks for a new primary when it expires")
        {
            When = record => record.Peer == "r1",
        },
        new RuleExplanation(
            nameof(JoinOnlyAfterMany), "one replica's wish changes nothing, and c1 is answered in view 0"),
        new RuleExplanation(
            nameof(DoubleTimeout), "each view gets twice as long as the one before, until one is long enough"),
        new RuleExplanation(
            nameof(WaterMarks), "the backups ignore every number above 8")
        {
            When = record => record.Message is PrePrepare,
        },
        new RuleExplanation(
            nameof(CheckState), "r3 hashes the state, sees that it does not fit the proof, and drops it")
        {
            When = record => record.Message is StateTransfer,
        },
    };

    private static Story CreateStory(string rule)
    {
        var runWithoutRule = RunAttack(isRuleOn: false);
        var runWithRule = RunAttack(isRuleOn: true);
        return runWithoutRule.Story(runWithRule);

        ScenarioRun RunAttack(bool isRuleOn) => Table[rule].Scenario!(Schedule.FromSeed(1), isRuleOn);
    }
}
