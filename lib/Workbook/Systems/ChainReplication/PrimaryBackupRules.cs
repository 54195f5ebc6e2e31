namespace Workbook.ChainReplication;

/// <summary>
/// The rules of primary/backup, all switched on. Lecture 10 asks for three things: show
/// nothing uncommitted, agree after recovery, and avoid split brain.
/// </summary>
public sealed partial record PrimaryBackupRules
{
    /// <summary>All rules.</summary>
    public static readonly PrimaryBackupRules All = new();

    /// <summary>
    /// The primary replies only when every backup has the update. Without this rule, an
    /// acknowledged write is lost with the primary.
    /// </summary>
    public bool WaitForAllBackups { get; init; } = true;

    /// <summary>
    /// The primary shows a value only once every backup has it. Without it, a client reads a value
    /// that a crash then wipes out.
    /// </summary>
    public bool HideUncommitted { get; init; } = true;

    /// <summary>
    /// A new primary first sends the backups the updates that they lack. Without this rule, a value
    /// that was read vanishes with the next crash.
    /// </summary>
    public bool BringBackupsLevel { get; init; } = true;

    /// <summary>
    /// The backup with the most updates becomes the primary. Without this rule, the others mistake
    /// a new update for one that they already have, and it is lost.
    /// </summary>
    public bool MostUpToDateLeads { get; init; } = true;

    /// <summary>
    /// Backups accept updates only from the newest primary. Without this rule, a deposed primary
    /// confirms a write that the others have dropped.
    /// </summary>
    public bool IgnoreOldPrimary { get; init; } = true;

    /// <summary>
    /// A primary answers queries only while its lease lasts. Without this rule, a primary that was
    /// cut off answers with stale values.
    /// </summary>
    public bool PrimaryLease { get; init; } = true;
}
