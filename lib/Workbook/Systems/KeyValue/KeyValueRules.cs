namespace Workbook.KeyValue;

/// <summary>
/// The rules of a key/value store on Raft (lecture 7, lab 3), all on. Switch one off and look
/// for a run that goes wrong. The rules for reads that bypass the log belong to Raft:
/// <see cref="Raft.RaftRules.ConfirmBeforeRead"/>, <see cref="Raft.RaftRules.NoOpAtTermStart"/>,
/// <see cref="Raft.RaftRules.DenyVotesWhileLeaderIsHeard"/>.
/// </summary>
public sealed partial record KeyValueRules
{
    /// <summary>All rules.</summary>
    public static readonly KeyValueRules All = new();

    /// <summary>
    /// A server answers only after the command is committed and applied. Otherwise an acknowledged
    /// write is lost with the leader.
    /// </summary>
    public bool ReplyAfterCommit { get; init; } = true;

    /// <summary>
    /// A server that waits for an index checks that the entry applied there is the one that it
    /// logged. Otherwise a client whose command was overwritten by the next leader gets another
    /// client's answer.
    /// </summary>
    public bool CheckEntryIsMine { get; init; } = true;

    /// <summary>
    /// A retry keeps the request's number. Otherwise the servers see a new request, and execute it
    /// twice.
    /// </summary>
    public bool SameSequenceOnRetry { get; init; } = true;

    /// <summary>
    /// Servers remember each client's last request. Otherwise a resent request is executed twice.
    /// </summary>
    public bool DuplicateTable { get; init; } = true;

    /// <summary>
    /// A server checks the duplicate table when it applies a command, not only when a request
    /// arrives. Otherwise a retry that arrives before the first copy is applied enters the log too,
    /// and both are executed.
    /// </summary>
    public bool CheckWhenApplied { get; init; } = true;

    /// <summary>
    /// The duplicate table holds the reply, too. Otherwise a retry learns that its request was
    /// executed, but not the result.
    /// </summary>
    public bool RememberReply { get; init; } = true;

    /// <summary>
    /// A snapshot holds the duplicate table as well as the data. Otherwise a server that starts
    /// from a snapshot executes retries again.
    /// </summary>
    public bool DuplicateTableInSnapshot { get; init; } = true;

    /// <summary>
    /// A get goes through the log, or the leader first confirms that it is still the leader (§8).
    /// Otherwise a deposed leader answers with a stale value.
    /// </summary>
    public bool ConfirmGets { get; init; } = true;
}
