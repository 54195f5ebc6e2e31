namespace Workbook.Sundr;

/// <summary>The paper's three designs. Each is faster than the one before.</summary>
public enum SundrDesign
{
    /// <summary>A single log of all operations, which every user must read (§3.1).</summary>
    StrawMan,

    /// <summary>
    /// Hash trees and version vectors replace the log. One user works at a time (§3.3).
    /// </summary>
    Serialized,

    /// <summary>Like <see cref="Serialized"/>, but users work concurrently (§3.4).</summary>
    Concurrent,
}

/// <summary>The rules of SUNDR. Switch one off to see what it prevents.</summary>
/// <remarks>The source “L18” is lecture 18.</remarks>
public sealed partial record SundrRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly SundrRules All = new();

    /// <summary>
    /// A signature covers all earlier lines of the log (§3.1). Without this rule, the server hides
    /// one change but shows the changes that depend on it.
    /// </summary>
    public bool SignWholeHistory { get; init; } = true;

    /// <summary>
    /// A reader adds a signed line, too (§3.1, L18). Without this rule, a reader gets one file from
    /// an old log and another from the current log.
    /// </summary>
    public bool SignFetches { get; init; } = true;

    /// <summary>
    /// Users check that their own last signature is still there (§2, §3.3.2). Without this rule,
    /// the server erases the evidence of a stale read.
    /// </summary>
    public bool RememberOwnLast { get; init; } = true;

    /// <summary>
    /// All version vectors must be compatible with each other (§3.3.2). Without this rule, the
    /// server joins two forks, and nobody notices.
    /// </summary>
    public bool RequireTotalOrder { get; init; } = true;

    /// <summary>
    /// A signature also covers what each unfinished operation is expected to sign (§3.4.2). Without
    /// this rule, the server uses an unfinished read to join two forks.
    /// </summary>
    public bool NamePendingOperations { get; init; } = true;

    /// <summary>
    /// A reader waits until the file's writer has signed (§3.4.2). Without this rule, the server
    /// passes off an old, hidden write as a new one.
    /// </summary>
    public bool WaitForPendingWrites { get; init; } = true;

    /// <summary>
    /// Users check each block against its hash (§3.3.1). Without this rule, the store replaces a
    /// file's contents.
    /// </summary>
    public bool CheckBlockHashes { get; init; } = true;

    /// <summary>
    /// Only members may change a group's directory (§2, §3.1). Without this rule, any user with a
    /// key can change any group's files.
    /// </summary>
    public bool CheckGroupMembership { get; init; } = true;

    /// <summary>
    /// The server writes to its disk before it answers (§5.3). Without this rule, an honest server
    /// looks like a liar after a power failure.
    /// </summary>
    public bool FlushBeforeReplying { get; init; } = true;

    /// <summary>
    /// A trusted machine rewrites a file every 5 s, and users check it (§3.2). Without this rule,
    /// nobody ever learns of a fork.
    /// </summary>
    public bool TimestampBox { get; init; } = true;

    /// <summary>
    /// Users declare their operations first, and then work concurrently (§3.4). Without this rule,
    /// one slow user holds up all others.
    /// </summary>
    public bool DeclareOperations { get; init; } = true;
}
