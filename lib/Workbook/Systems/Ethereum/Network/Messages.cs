using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>Transactions that wait for a block.</summary>
[InProcess]
public sealed record NewTransactions(IReadOnlyList<Transaction> Transactions) : Message;

/// <summary>A block, sent by its miner or in reply to a request.</summary>
[InProcess]
public sealed record NewBlock(Block Block) : Message;

/// <summary>
/// Asks for the block with this hash, or for the newest block if the hash is null.
/// </summary>
[InProcess]
public sealed record GetBlock(UInt256? Hash) : Message;
