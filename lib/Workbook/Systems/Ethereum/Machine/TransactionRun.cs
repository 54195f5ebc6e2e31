using System.Numerics;
using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>The outcome of a transaction.</summary>
/// <param name="Succeeded">
/// False if its changes were rolled back. The sender pays in either case.
/// </param>
/// <param name="GasUsed">The gas that it used and paid for.</param>
/// <param name="Logs">The events that contracts emitted.</param>
/// <param name="Output">The bytes that the call returned.</param>
/// <param name="Created">The new contract, if it made one.</param>
[TypeFormatterSource]
public sealed record Receipt(bool Succeeded, long GasUsed, IReadOnlyList<Log> Logs, byte[] Output, Address? Created)
    : IDisplay
{
    /// <summary>Whether the call failed because it had too little gas.</summary>
    public bool IsOutOfGas { get; init; }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    internal Rlp ToRlp(long gasBefore)
    {
        var status = Succeeded ? 1UL : 0;
        var cumulativeGas = (ulong)(gasBefore + GasUsed);
        var logs = Rlp.List([.. Logs.Select(log => log.ToRlp())]);
        return Rlp.List(status, cumulativeGas, logs);
    }

    public override string ToString()
    {
        var failure = IsOutOfGas ? "out of gas" : "failed";
        var outcome = Succeeded ? "done" : $"{failure}: the call is undone";
        var creation = Created is { } address ? $", a new contract at {address}" : "";
        return $"{outcome}, {GasUsed:N0} gas{creation}";
    }
}

/// <summary>Runs a block's transactions on a state, one after the other.</summary>
/// <param name="state">The state; it is changed.</param>
/// <param name="block">The block that they are in.</param>
/// <param name="rules">The rules in force. The default is all of them.</param>
public sealed class TransactionRun(WorldState state, BlockContext block, EthereumRules? rules = null)
{
    private const int GasPerBlob = 131_072;
    private const int MaxBlobs = 6;

    /// <summary>
    /// When gas is not charged, a program that would need more gas than this counts as endless.
    /// </summary>
    private const long EndlessGas = 5_000_000;

    private readonly EthereumRules _rules = rules ?? EthereumRules.All;

    /// <summary>The gas that the block's transactions have used so far.</summary>
    public long GasUsed { get; private set; }

    internal Action<Frame, int>? OnStep { get; init; }

    internal Action<Call, int, CallResult?>? OnCall { get; init; }

    /// <summary>
    /// The reason why a transaction can't be in this block now, or null if it can. The check costs
    /// no gas.
    /// </summary>
    public string? FindRefusal(Transaction transaction, Address sender)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var nonce = state.NonceOf(sender);
        if (_rules.ChainId && transaction.ChainId is { } chain && chain != block.ChainId)
            return $"it is for chain {chain}, and this is chain {block.ChainId}";
        if (_rules.AccountNonces && transaction.Nonce != nonce)
            return $"its nonce is {transaction.Nonce}, and the sender's next one {nonce}";
        if (nonce == ulong.MaxValue) return "the sender has no nonce left";
        if (state.CodeOf(sender).Length > 0) return "the sender has code, and contracts sign nothing";

        var intrinsicGas = IntrinsicGasOf(transaction);
        if (transaction.GasLimit < (ulong)intrinsicGas)
            return $"it needs {intrinsicGas:N0} gas before anything runs, and allows {transaction.GasLimit:N0}";
        if (transaction.GasLimit > (ulong)(block.GasLimit - GasUsed))
            return $"the block has only {block.GasLimit - GasUsed:N0} gas left";
        if (transaction.MaxFee < block.BaseFee)
            return $"it pays {transaction.MaxFee} wei for a gas, and the block asks for {block.BaseFee}";
        if (transaction.Type >= Transaction.DynamicFeeType && transaction.MaxFee < transaction.MaxTip)
            return "its tip is more than it pays in all";

        if (transaction.To is null && transaction.Data.Length > Evm.MaxInitCodeSize)
            return "code that makes a contract has at most 49,152 bytes";
        if (transaction.Type == Transaction.BlobType && FindBlobRefusal(transaction) is { } refusal) return refusal;

        var maxCost = MaxCostOf(transaction);
        if (_rules.PayFirst && maxCost > state.BalanceOf(sender))
            return $"it may cost {maxCost} wei, and the sender has {state.BalanceOf(sender)}";
        return null;
    }

    /// <summary>Runs a signed transaction.</summary>
    /// <exception cref="EthereumException">It cannot be in this block; nothing has
    /// changed.</exception>
    public Receipt Run(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var sender = transaction.RecoverSender()
            ?? throw new EthereumException("Nobody takes this transaction: its signature is none.");
        return Run(transaction, sender);
    }

    /// <summary>
    /// The sender buys the whole gas limit, the call runs, and the unused gas is paid back (yellow
    /// paper, §6). The miner gets the tip, and the base fee is burned (EIP-1559). Refunds for freed
    /// storage may cover a fifth of the gas (EIP-3529).
    /// </summary>
    internal Receipt Run(Transaction transaction, Address sender)
    {
        if (FindRefusal(transaction, sender) is { } refusal)
            throw new EthereumException($"Nobody takes this transaction: {refusal}.");

        var tip = transaction.MaxFee - block.BaseFee;
        if (transaction.Type >= Transaction.DynamicFeeType && transaction.MaxTip < tip) tip = transaction.MaxTip;
        var price = block.BaseFee + tip;

        var paysAfterwards = !_rules.PayFirst || !_rules.ChargeGas;
        if (!paysAfterwards)
        {
            var blobFee = block.BlobBaseFee * (ulong)BlobGasOf(transaction);
            Debit(sender, (price * transaction.GasLimit) + blobFee);
        }

        var evm = new Evm(state, block, Fork.Cancun)
        {
            Origin = sender,
            GasPrice = price,
            BlobHashes = transaction.BlobHashes,
            OnStep = OnStep,
            OnCall = OnCall,
            RevertsOnFailure = _rules.RevertOnFailure,
        };

        var call = PrepareCall(transaction, sender);
        var result = evm.Run(call);
        var succeeded = result.ExitReason == ExitReason.Stopped;
        var gasUsed = _rules.ChargeGas ? (long)transaction.GasLimit - result.GasLeft : 0;
        if (!_rules.ChargeGas && result is { ExitReason: ExitReason.Halted, GasLeft: 0 })
            throw new EndlessProgramException();
        if (succeeded) gasUsed -= Math.Min(gasUsed / 5, state.Refund);
        GasUsed += gasUsed;

        if (paysAfterwards)
        {
            var fee = price * (ulong)gasUsed;
            Debit(sender, fee < state.BalanceOf(sender) ? fee : state.BalanceOf(sender));
        }
        else
        {
            var unusedGas = transaction.GasLimit - (ulong)gasUsed;
            state.SetBalance(sender, state.BalanceOf(sender) + (price * unusedGas));
        }

        state.SetBalance(block.Coinbase, state.BalanceOf(block.Coinbase) + (tip * (ulong)gasUsed));
        IReadOnlyList<Log> logs = succeeded ? [.. state.Logs] : [];
        var receipt = new Receipt(succeeded, gasUsed, logs, result.Output, result.CreatedAddress)
        {
            IsOutOfGas = result.IsOutOfGas,
        };
        state.EndTransaction();
        return receipt;
    }

    private void Debit(Address from, in UInt256 amount) => state.SetBalance(from, state.BalanceOf(from) - amount);

    private static int BlobGasOf(Transaction transaction) => GasPerBlob * transaction.BlobHashes.Count;

    /// <summary>The most that a transaction can cost, in wei. It may not fit in a word.</summary>
    private static BigInteger MaxCostOf(Transaction transaction)
    {
        var maxGasFee = (BigInteger)transaction.MaxFee * transaction.GasLimit;
        var maxBlobFee = (BigInteger)transaction.MaxFeePerBlobGas * BlobGasOf(transaction);
        return maxGasFee + transaction.Value + maxBlobFee;
    }

    /// <summary>The gas that a transaction costs before any code runs.</summary>
    private static long IntrinsicGasOf(Transaction transaction)
    {
        var zeroBytes = transaction.Data.Count(value => value == 0);
        var nonZeroBytes = transaction.Data.Length - zeroBytes;
        var dataGas = (GasCosts.ZeroDataByte * zeroBytes) + (GasCosts.NonZeroDataByte * nonZeroBytes);

        var dataWords = (transaction.Data.Length + 31) / 32;
        var creationGas = transaction.To is null ? GasCosts.ContractCreation + (GasCosts.InitCodeWord * dataWords) : 0;

        var addressGas = GasCosts.AccessListAddress * transaction.AccessList.Count;
        var slotGas = GasCosts.AccessListSlot * transaction.AccessList.Sum(entry => entry.Slots.Count);
        return Transaction.BaseGas + dataGas + creationGas + addressGas + slotGas;
    }

    private string? FindBlobRefusal(Transaction transaction)
    {
        if (transaction.BlobHashes.Count is 0 or > MaxBlobs)
            return $"it has {transaction.BlobHashes.Count} blobs, and not 1 to {MaxBlobs}";
        // The first byte of a blob's hash is its version (EIP-4844).
        if (transaction.BlobHashes.Any(hash => hash.ToBytes()[0] != 1)) return "a blob's hash begins with 01";
        if (transaction.To is null) return "a transaction with blobs makes no contract";
        if (transaction.MaxFeePerBlobGas < block.BlobBaseFee) return "it pays too little for its blobs";
        return null;
    }

    /// <summary>
    /// Builds the transaction's call, and marks its declared accounts and slots as warm.
    /// </summary>
    private Call PrepareCall(Transaction transaction, Address sender)
    {
        var gas = _rules.ChargeGas ? (long)transaction.GasLimit - IntrinsicGasOf(transaction) : EndlessGas;
        foreach (var number in Enumerable.Range(1, Precompiles.Count)) state.WarmUp(new Address(number));
        state.WarmUp(sender);
        state.WarmUp(block.Coinbase);
        foreach (var (address, slots) in transaction.AccessList)
        {
            state.WarmUp(address);
            foreach (var slot in slots) state.WarmUp(address, slot);
        }

        if (transaction.To is not { } to)
        {
            // The machine itself increments the creator's nonce.
            var contractAddress = Address.OfCreation(sender, state.NonceOf(sender));
            return new Call(sender, contractAddress, new Code(transaction.Data), [], transaction.Value, gas)
            {
                IsCreation = true,
            };
        }

        state.SetNonce(sender, state.NonceOf(sender) + 1);
        state.WarmUp(to);
        return new Call(sender, to, state.CodeOf(to), [.. transaction.Data], transaction.Value, gas);
    }
}
