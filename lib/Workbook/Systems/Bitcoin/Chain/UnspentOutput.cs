namespace Workbook.Bitcoin;

/// <summary>An output that nobody has spent on a branch, and where it comes from.</summary>
/// <param name="Output">Its amount and script.</param>
/// <param name="Height">The height of the block that made it; in the memory pool, that of the block
/// that would.</param>
/// <param name="IsCoinbase">Whether a coinbase made it, so that it must mature.</param>
public readonly record struct UnspentOutput(TxOutput Output, int Height, bool IsCoinbase);

/// <summary>An undo record for one change to the unspent outputs.</summary>
/// <param name="OutPoint">The output that has changed.</param>
/// <param name="Before">The output before the change, or null if there was none.</param>
internal readonly record struct UtxoChange(TxOutPoint OutPoint, UnspentOutput? Before);
