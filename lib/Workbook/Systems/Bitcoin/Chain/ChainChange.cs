using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>The outcome of adding a block to a chain.</summary>
public enum BlockOutcome
{
    /// <summary>
    /// The block extends the chain, possibly followed by blocks that were waiting for it.
    /// </summary>
    Extended,

    /// <summary>
    /// The block makes another branch the best, and the chain has switched to it (§5).
    /// </summary>
    Reorganized,

    /// <summary>
    /// The block is on a branch that is not the best. Its spending has not been checked.
    /// </summary>
    OnAnotherBranch,

    /// <summary>
    /// The block waits for its unknown parent. The peer should ask the sender for that parent.
    /// </summary>
    Waiting,

    /// <summary>It was known, or waiting, before.</summary>
    Known,

    /// <summary>It is not valid; the chain is as before.</summary>
    Refused,
}

/// <summary>The effect of adding a block to a chain.</summary>
/// <param name="Hash">The hash of the block that was added.</param>
/// <param name="Outcome">The outcome for that block.</param>
/// <param name="Fault">Why it was refused; null when it was not.</param>
/// <param name="Disconnected">The blocks that are no longer in the chain, the highest
/// first.</param>
/// <param name="Connected">The blocks that are in it now, the lowest first.</param>
[TypeFormatterSource]
public sealed record ChainChange(
    Hash256 Hash,
    BlockOutcome Outcome,
    BitcoinException? Fault,
    IReadOnlyList<KnownBlock> Disconnected,
    IReadOnlyList<KnownBlock> Connected) : IDisplay
{
    /// <summary>Whether the chain ends in another block than before.</summary>
    public bool IsChanged => Connected.Count > 0 || Disconnected.Count > 0;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>
    /// The outcome, and how many blocks came and went; or why the block was refused.
    /// </summary>
    public override string ToString()
    {
        if (Fault is not null) return Fault.Message;

        var text = $"{Outcome}: block {Hash}";
        if (Disconnected.Count > 0) text += $"; {Disconnected.Count} out";
        if (Connected.Count > 0) text += $"; {Connected.Count} in";
        return text;
    }
}
