namespace Workbook.Farm;

/// <summary>The steps of a commit that write a record into a log (§4, Figure 4).</summary>
public enum CommitStep
{
    /// <summary>LOCK asks a primary to lock the written objects at the versions read.</summary>
    Lock,

    /// <summary>COMMIT-BACKUP gives a backup the new values.</summary>
    CommitBackup,

    /// <summary>COMMIT-PRIMARY tells a primary to install the new values, and to unlock.</summary>
    CommitPrimary,
}
