using Workbook.Check;

namespace Workbook.CertificateTransparency;

public sealed partial record TransparencyRules
{
    /// <summary>Each rule, with a scenario that goes wrong without it.</summary>
    public static RuleTable<TransparencyRules> Table { get; } = new("Certificate Transparency", isShrunk: false)
    {
        { nameof(RequirePromise), "§5.2",
            "the browser accepts a forgery that is in no log",
            TransparencyScenarios.NotLogged },
        { nameof(AuditPromises), "§5.4",
            "the log promises to add the forgery, but never does",
            TransparencyScenarios.NeverMerged },
        { nameof(CheckConsistency), "§2.1.2",
            "the log deletes the forgery before the owner looks",
            TransparencyScenarios.TakenOut },
        { nameof(RebuildRoot), "§5.3",
            "the log sends the owner a harmless entry in place of the forgery",
            TransparencyScenarios.OtherEntries },
        { nameof(Gossip), "§5",
            "the log shows one tree to the browser and another to the owner",
            TransparencyScenarios.TwoTrees },
        { nameof(RefuseStaleTreeHeads), "§3.5",
            "the log keeps showing the owner a tree from before the forgery",
            TransparencyScenarios.Yesterday },
        { nameof(RefuseSmallerTrees), "§3",
            "the log shows the owner an old tree with a new date",
            TransparencyScenarios.SignedAnew },
        { nameof(WatchNames), "§5.3",
            "the forgery is public, but nobody looks for it",
            TransparencyScenarios.Honest },
    };
}
