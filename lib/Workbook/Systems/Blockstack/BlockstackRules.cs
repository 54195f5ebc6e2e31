namespace Workbook.Blockstack;

/// <summary>The rules of Blockstack. Switch one off to see what it prevents.</summary>
public sealed partial record BlockstackRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly BlockstackRules All = new();

    /// <summary>
    /// A claim begins with a preorder, which hides the name (§4.4). Without this rule, a thief sees
    /// the waiting claim, and takes the name with a higher fee.
    /// </summary>
    public bool PreorderFirst { get; init; } = true;

    /// <summary>
    /// The preorder must be in an earlier block than the registration. Without this rule, a thief
    /// preorders and registers at the last minute, and wins.
    /// </summary>
    public bool PreorderInEarlierBlock { get; init; } = true;

    /// <summary>
    /// The preorder's hash includes an address that nobody has seen yet. Without this rule, a thief
    /// guesses the name behind a preorder's hash.
    /// </summary>
    public bool FreshOwnerAddress { get; init; } = true;

    /// <summary>
    /// Servers ignore a block until it has enough confirmations. Without this rule, an owner loses
    /// a name when a fork ends.
    /// </summary>
    public bool WaitForConfirmations { get; init; } = true;

    /// <summary>
    /// An operation names the history that its sender saw (§4.5). Without this rule, a user gives a
    /// name away and gets nothing in return.
    /// </summary>
    public bool CheckConsensusHash { get; init; } = true;

    /// <summary>
    /// A zone file must match the hash in the chain (§4.3.3). Without this rule, an old zone file
    /// sends readers to storage that a thief controls.
    /// </summary>
    public bool CheckZoneFileHash { get; init; } = true;

    /// <summary>
    /// Readers check each file's signature (§4.3.4). Without this rule, the storage provider forges
    /// a user's file.
    /// </summary>
    public bool CheckSignatures { get; init; } = true;

    /// <summary>
    /// Readers refuse a version that is older than one they have seen (§4.3.4). Without this rule,
    /// the storage provider rolls a file back to an old version.
    /// </summary>
    public bool RememberVersions { get; init; } = true;

    /// <summary>
    /// Each app has its own key (L20). Without this rule, a game overwrites the to-do list.
    /// </summary>
    public bool KeyPerApplication { get; init; } = true;

    /// <summary>
    /// A name costs money, which is burned (§4.4.1). Without this rule, one user takes all the
    /// short names.
    /// </summary>
    public bool BurnPrice { get; init; } = true;

    /// <summary>
    /// A name expires unless it is renewed (§4.4). Without this rule, a lost key blocks its name
    /// forever.
    /// </summary>
    public bool ExpireNames { get; init; } = true;

    /// <summary>
    /// Atlas peers keep only files whose hashes are in the chain (§4.3.3). Without this rule, they
    /// store everybody's rubbish.
    /// </summary>
    public bool OnlyAnnouncedZoneFiles { get; init; } = true;
}
