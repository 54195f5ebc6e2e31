using System.Collections.Immutable;
using Workbook.Sim;
using static Workbook.Ethereum.EthereumProperties;

namespace Workbook.Ethereum;

/// <summary>
/// Predicts a block's effect without the virtual machine. It knows payments, failed transactions
/// and the workload's contract. It has no opinion on a block that runs other code.
/// </summary>
internal sealed class BlockModel(KnownBlock known, IReadOnlyDictionary<UInt256, RelayCall> calls)
{
    private readonly WorldState _before = known.Parent!.State;
    private ImmutableDictionary<Address, UInt256> _balances = ImmutableDictionary<Address, UInt256>.Empty;
    private ImmutableList<(Address Account, UInt256 Slot, UInt256 Value)> _writes = [];

    /// <summary>The contracts that have run in this transaction, and have not reverted.</summary>
    private ImmutableList<Address> _entered = [];

    /// <summary>The rewards that a block may pay, computed without the node's code.</summary>
    public static IEnumerable<(Address Miner, UInt256 Amount)> Rewards(
        BlockHeader header, IReadOnlyList<BlockHeader> uncles) => uncles
        .Select(uncle => (uncle.Coinbase, 1.Ethers() / 8 * (8 + uncle.Number - header.Number)))
        .Append((header.Coinbase, 1.Ethers() / 32 * (32 + (ulong)uncles.Count)));

    public Violation? Check()
    {
        foreach (var (sent, receipt) in known.Block.Transactions.Zip(known.Receipts))
        {
            if (!CanPredict(sent, receipt)) return null;
            var sender = sent.Sender() ?? default;
            var price = sent.Type >= 2 && sent.MaxTip < sent.MaxFee ? sent.MaxTip : sent.MaxFee;
            if (!TryMove(sender, known.Block.Header.Coinbase, price * (ulong)receipt.GasUsed))
                return new(PaidFor, $"In block {known.Number}, a sender can't pay for its gas.");
            if (!Apply(sender, sent, receipt))
                return new(Executed, $"In block {known.Number}, the receipt “{receipt}” does not fit its transaction.");
        }

        foreach (var (miner, reward) in Rewards(known.Block.Header, known.Block.Uncles))
            _balances = _balances.SetItem(miner, BalanceOf(miner) + reward);
        return _before.Accounts.Union(known.State.Accounts).Union(_balances.Keys.Order())
            .Select(CompareAccount).FirstOrDefault(found => found is not null);
    }

    private bool CanPredict(Transaction sent, Receipt receipt)
    {
        if (sent.BlobHashes.Count > 0) return false;
        if (!receipt.Succeeded || calls.ContainsKey(sent.Hash)) return true;
        return sent.To is null ? sent.Data.SequenceEqual(RelayCall.Contract.InitCode) : IsPayment(sent);
    }

    private bool IsPayment(Transaction sent) =>
        sent.To is { } to && known.State.CodeOf(to).Length == 0 && Precompiles.Find(to) is null;

    /// <summary>Applies a transaction, and returns whether its receipt is right.</summary>
    private bool Apply(Address sender, Transaction sent, Receipt receipt)
    {
        _entered = [];
        var mayLackGas = !receipt.Succeeded && sent.GasLimit < Wallet.DefaultGas;
        if (calls.TryGetValue(sent.Hash, out var call) && !mayLackGas)
        {
            if (!TryCall(sender, call)) return !receipt.Succeeded;
            return receipt.Succeeded
                && receipt.Output.SequenceEqual(Load(call.To, call.Slot).ToBytes())
                && receipt.Logs.Select(log => log.Address).SequenceEqual(_entered);
        }

        if (!receipt.Succeeded) return !IsPayment(sent) || sent.Value > BalanceOf(sender);
        if (sent.To is { } to) return TryMove(sender, to, sent.Value);
        return receipt.Created is { } created
            && known.State.CodeOf(created).Hash == RelayCall.Contract.Code.Hash
            && TryMove(sender, created, sent.Value);
    }

    private bool TryCall(Address caller, RelayCall call, bool isDelegated = false)
    {
        var saved = (_balances, _writes, _entered);
        if (!isDelegated && !TryMove(caller, call.To, call.Pay)) return false;
        _entered = _entered.Add(call.To);
        Store(call.Slot, call.Value);
        Store(RelayCall.ContextSlot, caller.Word + call.Pay + _entered.Count(contract => contract == call.To));
        if (call.Next is { } next)
        {
            var hasSucceeded = call.Kind switch
            {
                Opcode.CALL => TryCall(call.To, next),
                Opcode.DELEGATECALL => TryCall(caller, next with { To = call.To, Pay = call.Pay }, isDelegated: true),
                _ => false,
            };
            Store(RelayCall.ResultSlot, hasSucceeded ? 1 : 0);
        }

        if (!call.Succeeds) (_balances, _writes, _entered) = saved;
        return call.Succeeds;

        void Store(UInt256 slot, UInt256 value) => _writes = _writes.Add((call.To, slot, value));
    }

    private bool TryMove(Address from, Address to, UInt256 amount)
    {
        if (BalanceOf(from) < amount) return false;
        _balances = _balances.SetItem(from, BalanceOf(from) - amount);
        _balances = _balances.SetItem(to, BalanceOf(to) + amount);
        return true;
    }

    private Violation? CompareAccount(Address account)
    {
        var balance = known.State.BalanceOf(account);
        if (balance != BalanceOf(account))
            return new(Executed, $"After block {known.Number}, {account} has {balance} wei, not {BalanceOf(account)}.");
        var slots = _writes.Select(write => write.Slot)
            .Union(_before.StorageOf(account).Keys).Union(known.State.StorageOf(account).Keys);
        return slots.All(slot => known.State.Load(account, slot) == Load(account, slot))
            ? null
            : new(Executed, $"After block {known.Number}, the contract at {account} stores a wrong value.");
    }

    private UInt256 BalanceOf(Address account) => _balances.GetValueOrDefault(account, _before.BalanceOf(account));

    private UInt256 Load(Address account, UInt256 slot) => _writes
        .Where(write => write.Account == account && write.Slot == slot)
        .Select(write => write.Value).LastOrDefault(_before.Load(account, slot));
}
