using Workbook.Check;

namespace Workbook.Blockstack;

public sealed partial record BlockstackRules
{
    /// <summary>
    /// Each rule, with its source, its harm, and a scenario or a measurement that shows the harm.
    /// "L20" is lecture 20, and "wire format" is Blockstack's specification of its operations.
    /// </summary>
    public static RuleTable<BlockstackRules> Table { get; } = new("Blockstack", isShrunk: false)
    {
        { nameof(PreorderFirst), "§4.4",
            "a thief sees the waiting claim, and takes the name with a higher fee",
            BlockstackScenarios.FrontRunner },
        { nameof(PreorderInEarlierBlock), "wire format",
            "a thief preorders and registers at the last minute, and wins",
            BlockstackScenarios.FrontRunner },
        { nameof(FreshOwnerAddress), "wire format",
            "a thief guesses the name behind a preorder's hash",
            BlockstackScenarios.Dictionary },
        { nameof(WaitForConfirmations), "white paper, §4.1",
            "an owner loses a name when a fork ends",
            BlockstackScenarios.Reorganization },
        { nameof(CheckConsensusHash), "§4.5",
            "a user gives a name away and gets nothing in return",
            BlockstackScenarios.HalfSwap },
        { nameof(CheckZoneFileHash), "§4.3.3",
            "an old zone file sends readers to storage that a thief controls",
            BlockstackScenarios.LostPhone },
        { nameof(CheckSignatures), "§4.3.4",
            "the storage provider forges a user's file",
            BlockstackScenarios.ForgedFile },
        { nameof(RememberVersions), "§4.3.4",
            "the storage provider rolls a file back to an old version",
            BlockstackScenarios.OldFile },
        { nameof(KeyPerApplication), "L20",
            "a game overwrites the to-do list",
            BlockstackScenarios.GreedyGame },
        { nameof(BurnPrice), "§4.4.1", "one user grabs every three-letter name", BlockstackCosts.PriceAllShortNames },
        { nameof(ExpireNames), "§4.4", "a lost key blocks its name forever", BlockstackCosts.MeasureLostNames },
        { nameof(OnlyAnnouncedZoneFiles), "§4.3.3",
            "every Atlas peer stores everybody's rubbish",
            BlockstackCosts.MeasureRubbish },
        new RuleExplanation(nameof(CheckZoneFileHash), "ann compares the hashes, and rejects this zone file")
        {
            When = BlockstackScenarios.IsOldZoneFileReply,
        },
        new RuleExplanation(nameof(KeyPerApplication), "the game's key does not open the list's locker")
        {
            When = BlockstackScenarios.IsWriteOfGame,
        },
    };
}
