using System.Collections.Immutable;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>
/// Predicts a block's effect without the virtual machine. It knows payments, failed transactions
/// and the workload's contract. It has no opinion on a block that runs other code.
/// </summary>
internal sealed class BlockModel(KnownBlock knownBlock, IReadOnlyDictionary<UInt256, RelayCall> callByHash)
{
    private readonly WorldState _parentState = knownBlock.Parent!.State;

    // The predicted changes. They are immutable, so a call that reverts just restores the old ones.
    private ImmutableDictionary<Address, UInt256> _balances = ImmutableDictionary<Address, UInt256>.Empty;
    private ImmutableList<(Address Account, UInt256 Slot, UInt256 Value)> _writes = [];

    /// <summary>The contracts that have run in this transaction, and have not reverted.</summary>
    private ImmutableList<Address> _enteredContracts = [];

    /// <summary>The rewards that a block may pay, computed without the node's code.</summary>
    public static IEnumerable<(Address Miner, UInt256 Amount)> ComputeRewards(
        BlockHeader header, IReadOnlyList<BlockHeader> uncles)
    {
        foreach (var uncle in uncles)
        {
            // An uncle's reward shrinks by an eighth of an ether per block of age.
            var age = header.Number - uncle.Number;
            yield return (uncle.Coinbase, 1.Ethers() / 8 * (8 - age));
        }

        var uncleBonus = 1.Ethers() / 32 * (ulong)uncles.Count;
        yield return (header.Coinbase, 1.Ethers() + uncleBonus);
    }

    public Violation? Check()
    {
        foreach (var (transaction, receipt) in knownBlock.Block.Transactions.Zip(knownBlock.Receipts))
        {
            if (!CanPredict(transaction, receipt)) return null;

            var sender = transaction.RecoverSender() ?? default;
            var isCappedByTip = transaction.Type >= Transaction.DynamicFeeType
                && transaction.MaxTip < transaction.MaxFee;
            var price = isCappedByTip ? transaction.MaxTip : transaction.MaxFee;
            if (!TryTransfer(sender, knownBlock.Block.Header.Coinbase, price * (ulong)receipt.GasUsed))
                return new(PaidWork, $"In block {knownBlock.Number}, a sender can't pay for its gas.");

            var isReceiptCorrect = ApplyTransaction(sender, transaction, receipt);
            if (!isReceiptCorrect)
                return new(
                    CorrectExecution,
                    $"In block {knownBlock.Number}, the receipt “{receipt}” does not fit its transaction.");
        }

        foreach (var (miner, reward) in ComputeRewards(knownBlock.Block.Header, knownBlock.Block.Uncles))
            _balances = _balances.SetItem(miner, BalanceOf(miner) + reward);

        var accounts = _parentState.Accounts.Union(knownBlock.State.Accounts).Union(_balances.Keys.Order());
        return accounts.Select(CompareAccount).FirstOrDefault(violation => violation is not null);
    }

    private bool CanPredict(Transaction transaction, Receipt receipt)
    {
        if (transaction.BlobHashes.Count > 0) return false;
        if (!receipt.Succeeded || callByHash.ContainsKey(transaction.Hash)) return true;
        if (transaction.To is null) return transaction.Data.SequenceEqual(RelayCall.Contract.InitCode);
        return IsPayment(transaction);
    }

    private bool IsPayment(Transaction transaction) =>
        transaction.To is { } to && knownBlock.State.CodeOf(to).Length == 0 && Precompiles.Find(to) is null;

    /// <summary>Applies a transaction, and returns whether its receipt is right.</summary>
    private bool ApplyTransaction(Address sender, Transaction transaction, Receipt receipt)
    {
        _enteredContracts = [];
        // The model does not count gas, so it accepts any failure of a call with a low gas limit.
        var mayLackGas = !receipt.Succeeded && transaction.GasLimit < Wallet.DefaultGas;
        if (callByHash.TryGetValue(transaction.Hash, out var call) && !mayLackGas)
        {
            if (!TryCall(sender, call)) return !receipt.Succeeded;
            return receipt.Succeeded
                && receipt.Output.SequenceEqual(LoadSlot(call.To, call.Slot).ToBytes())
                && receipt.Logs.Select(log => log.Address).SequenceEqual(_enteredContracts);
        }

        // A plain payment may fail only for lack of money.
        if (!receipt.Succeeded) return !IsPayment(transaction) || transaction.Value > BalanceOf(sender);
        if (transaction.To is { } to) return TryTransfer(sender, to, transaction.Value);
        if (receipt.Created is not { } newContract) return false;
        if (knownBlock.State.CodeOf(newContract).Hash != RelayCall.Contract.Code.Hash) return false;
        return TryTransfer(sender, newContract, transaction.Value);
    }

    /// <summary>
    /// Does what <see cref="RelayCall.Contract"/> does, and returns whether the call succeeds.
    /// </summary>
    private bool TryCall(Address caller, RelayCall call, bool isDelegated = false)
    {
        var savedBalances = _balances;
        var savedWrites = _writes;
        var savedContracts = _enteredContracts;
        if (!isDelegated && !TryTransfer(caller, call.To, call.Amount)) return false;

        _enteredContracts = _enteredContracts.Add(call.To);
        StoreSlot(call.Slot, call.Value);
        var timesEntered = _enteredContracts.Count(contract => contract == call.To);
        StoreSlot(RelayCall.ContextSlot, caller.Word + call.Amount + timesEntered);

        if (call.Next is { } next)
        {
            var hasSucceeded = call.Kind switch
            {
                Opcode.CALL => TryCall(call.To, next),
                Opcode.DELEGATECALL =>
                    TryCall(caller, next with { To = call.To, Amount = call.Amount }, isDelegated: true),
                // A STATICCALL fails, because the contract always writes to its storage.
                _ => false,
            };
            StoreSlot(RelayCall.ResultSlot, hasSucceeded ? 1 : 0);
        }

        if (call.Succeeds) return true;

        _balances = savedBalances;
        _writes = savedWrites;
        _enteredContracts = savedContracts;
        return false;

        void StoreSlot(UInt256 slot, UInt256 value) => _writes = _writes.Add((call.To, slot, value));
    }

    private bool TryTransfer(Address from, Address to, UInt256 amount)
    {
        if (BalanceOf(from) < amount) return false;
        _balances = _balances.SetItem(from, BalanceOf(from) - amount);
        _balances = _balances.SetItem(to, BalanceOf(to) + amount);
        return true;
    }

    private Violation? CompareAccount(Address account)
    {
        var balance = knownBlock.State.BalanceOf(account);
        if (balance != BalanceOf(account))
            return new(
                CorrectExecution,
                $"After block {knownBlock.Number}, {account} has {balance} wei, not {BalanceOf(account)}.");

        var slots = _writes.Select(write => write.Slot)
            .Union(_parentState.StorageOf(account).Keys).Union(knownBlock.State.StorageOf(account).Keys);
        if (slots.All(slot => knownBlock.State.Load(account, slot) == LoadSlot(account, slot))) return null;
        return new(
            CorrectExecution, $"After block {knownBlock.Number}, the contract at {account} stores a wrong value.");
    }

    private UInt256 BalanceOf(Address account) => _balances.GetValueOrDefault(account, _parentState.BalanceOf(account));

    private UInt256 LoadSlot(Address account, UInt256 slot) => _writes
        .Where(write => write.Account == account && write.Slot == slot)
        .Select(write => write.Value).LastOrDefault(_parentState.Load(account, slot));
}
