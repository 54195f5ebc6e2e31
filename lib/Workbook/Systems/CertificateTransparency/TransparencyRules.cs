namespace Workbook.CertificateTransparency;

/// <summary>
/// The rules of Certificate Transparency. Switch one off to see what it prevents.
/// </summary>
public sealed partial record TransparencyRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly TransparencyRules All = new();

    /// <summary>
    /// A browser demands a log's promise (SCT) with every certificate (§5.2). Without this rule,
    /// the browser accepts a forgery that is in no log.
    /// </summary>
    public bool RequirePromise { get; init; } = true;

    /// <summary>
    /// A browser later asks for an inclusion proof (§5.4). Without this rule, the log promises to
    /// add the forgery, but never does.
    /// </summary>
    public bool AuditPromises { get; init; } = true;

    /// <summary>
    /// Each new tree must extend the last one (§2.1.2). Without this rule, the log deletes the
    /// forgery before the owner looks.
    /// </summary>
    public bool CheckConsistency { get; init; } = true;

    /// <summary>
    /// The owner computes the root from the entries (§5.3). Without this rule, the log sends the
    /// owner a harmless entry in place of the forgery.
    /// </summary>
    public bool RebuildRoot { get; init; } = true;

    /// <summary>
    /// The browser and the owner compare their tree heads (§5). Without this rule, the log shows
    /// one tree to the browser and another to the owner.
    /// </summary>
    public bool Gossip { get; init; } = true;

    /// <summary>
    /// A tree head may be at most a day old (§3.5). Without this rule, the log keeps showing the
    /// owner a tree from before the forgery.
    /// </summary>
    public bool RefuseStaleTreeHeads { get; init; } = true;

    /// <summary>
    /// A newer tree head never has fewer entries (§3). Without this rule, the log shows the owner
    /// an old tree with a new date.
    /// </summary>
    public bool RefuseSmallerTrees { get; init; } = true;

    /// <summary>
    /// The owner searches the log for the site's name (§5.3). Without this rule, the forgery is
    /// public, but nobody looks for it.
    /// </summary>
    public bool WatchNames { get; init; } = true;
}
