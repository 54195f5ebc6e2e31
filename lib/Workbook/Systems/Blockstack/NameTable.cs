using System.Collections.Immutable;
using Workbook.Bitcoin;
using Workbook.Crypto;

namespace Workbook.Blockstack;

/// <summary>A registered name.</summary>
/// <param name="Owner">The output script whose key controls the name.</param>
/// <param name="ZoneFileHash">The hash of its zone file, or empty if it has none.</param>
/// <param name="Height">The block that registered or renewed it.</param>
/// <param name="IsRevoked">
/// Whether the owner has revoked it. Nobody can register it again before it expires.
/// </param>
public sealed record NameRecord(
    string Name, BitcoinScript Owner, string ZoneFileHash, int Height, bool IsRevoked = false)
{
    /// <summary>
    /// The number of blocks, about a year, after which a name expires unless it is renewed.
    /// </summary>
    public const int LifetimeBlocks = 52_595;

    /// <summary>Whether it has expired at a height.</summary>
    public bool IsExpired(int height, BlockstackRules rules) => rules.ExpireNames && height >= Height + LifetimeBlocks;
}

/// <summary>An operation as it appears in the chain.</summary>
/// <param name="Txid">Its transaction.</param>
/// <param name="Bytes">The contents of the data output.</param>
/// <param name="Sender">
/// The output that the first input spends. Its key identifies the sender.
/// </param>
/// <param name="Receiver">The second output, which owns the name from then on.</param>
/// <param name="Burned">The amount paid to the burn address, in satoshis.</param>
public sealed record SentOperation(
    Hash256 Txid, ReadOnlyMemory<byte> Bytes, BitcoinScript Sender, BitcoinScript Receiver, long Burned);

/// <summary>An operation that was ignored.</summary>
/// <param name="Height">The height of its block.</param>
/// <param name="Txid">Its transaction.</param>
/// <param name="Reason">The reason why it was ignored.</param>
public sealed record Rejection(int Height, Hash256 Txid, string Reason)
{
    /// <summary>Whether it registers a name that its sender has not preordered in time.</summary>
    internal bool LacksPreorder { get; init; }
}

/// <summary>The effect of one block on the names.</summary>
/// <param name="Accepted">The transactions whose operations were accepted, in order.</param>
/// <param name="Operations">The Merkle root over them.</param>
/// <param name="ConsensusHash">
/// A hash over all operations accepted so far. Two servers with the same hash agree on every name.
/// </param>
public sealed record NameBlock(int Height, IReadOnlyList<Hash256> Accepted, Hash256 Operations, string ConsensusHash);

/// <summary>
/// The state of all names after a block, which every server computes from the chain (§4.4). A table
/// is immutable: <see cref="Next"/> returns a new one. So a server can return to an earlier table
/// when the chain switches branches.
/// </summary>
public sealed class NameTable
{
    /// <summary>
    /// An operation must name the consensus hash of one of this many latest blocks.
    /// </summary>
    public const int RecentBlocks = 24;

    /// <summary>
    /// The number of blocks after which a preorder expires. Its price is then lost.
    /// </summary>
    public const int PreorderLifetimeBlocks = 144;

    /// <summary>The burn address: nobody has a key for this output.</summary>
    public static readonly BitcoinScript BurnAddress = StandardOutput.ToKeyHash(new byte[Ripemd160.Size]);

    private readonly BlockstackRules _rules;
    private ImmutableSortedDictionary<string, NameRecord> _names =
        ImmutableSortedDictionary.Create<string, NameRecord>(StringComparer.Ordinal);
    private ImmutableList<OpenPreorder> _preorders = [];
    private ImmutableList<NameBlock> _blocks = [];
    private ImmutableList<Rejection> _rejected = [];

    /// <summary>Creates a table without names.</summary>
    /// <param name="height">The block after which names begin.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public NameTable(int height, BlockstackRules? rules = null)
    {
        _rules = rules ?? BlockstackRules.All;
        Height = height;
        FinishBlock(accepted: []);
    }

    private NameTable(NameTable previous)
    {
        _rules = previous._rules;
        Height = previous.Height + 1;
        _names = previous._names;
        _preorders = previous._preorders;
        _blocks = previous._blocks;
        _rejected = previous._rejected;
    }

    private sealed record OpenPreorder(string Hash, BitcoinScript Sender, long Price, int Height);

    /// <summary>The height of the last block that the table covers.</summary>
    public int Height { get; }

    /// <summary>The effect of each block, oldest first.</summary>
    public IReadOnlyList<NameBlock> Blocks => _blocks;

    /// <summary>The hash that summarizes the whole table (§4.5).</summary>
    public string ConsensusHash => _blocks[^1].ConsensusHash;

    /// <summary>The ignored operations, with the reasons.</summary>
    public IReadOnlyList<Rejection> Rejected => _rejected;

    /// <summary>All names that are taken.</summary>
    public IEnumerable<NameRecord> Names => _names.Values.Where(record => !record.IsExpired(Height, _rules));

    /// <summary>Returns a name's record, or null if the name is free.</summary>
    public NameRecord? Find(string name) =>
        _names.TryGetValue(name, out var current) && !current.IsExpired(Height, _rules) ? current : null;

    /// <summary>Returns the table after the next block.</summary>
    /// <param name="operations">
    /// The block's operations, in order. An operation that breaks a rule changes nothing.
    /// </param>
    public NameTable Next(IReadOnlyList<SentOperation> operations)
    {
        var next = new NameTable(this);
        var accepted = new List<Hash256>();
        next._preorders = _preorders.RemoveAll(preorder => next.Height > preorder.Height + PreorderLifetimeBlocks);
        foreach (var sent in operations)
        {
            var rejection = next.ApplyOperation(sent);
            if (rejection is not null) next._rejected = next._rejected.Add(rejection);
            else accepted.Add(sent.Txid);
        }

        next.FinishBlock(accepted);
        return next;
    }

    /// <summary>
    /// Applies an operation and returns null, or changes nothing and returns the reason.
    /// </summary>
    private Rejection? ApplyOperation(SentOperation sent)
    {
        var parseError = NameOperation.Read(sent.Bytes.Span, out var operation);
        if (parseError is not null) return Reject(sent, parseError);

        var current = Find(operation.Name);
        switch (operation.Kind)
        {
            case NameOperationKind.Preorder:
                if (!IsRecent(operation.ConsensusHash)) return RejectUnknownHash(operation, sent);
                _preorders = _preorders.Add(new OpenPreorder(operation.NameHash, sent.Sender, sent.Burned, Height));
                return null;
            case NameOperationKind.Register:
                return current is null ? RegisterName(operation, sent) : RenewName(current, operation, sent);
            case NameOperationKind.Revoke:
                if (current is null) return Reject(sent, "nobody has this name");
                return ChangeRecord(current, sent, current with { IsRevoked = true });
            case NameOperationKind.Update:
                return UpdateZoneFile(operation, sent);
            default:
                return TransferName(operation, sent);
        }
    }

    /// <summary>An update hashes its name together with a recent consensus hash.</summary>
    private Rejection? UpdateZoneFile(NameOperation operation, SentOperation sent)
    {
        var record = FindOwnedName(sent, IsTarget);
        if (record is null) return Reject(sent, "its sender has no such name, or has seen other names");
        return ChangeRecord(record, sent, record with { ZoneFileHash = operation.ZoneFileHash });

        bool IsTarget(string name) =>
            BlocksInWindow.Any(block => NameOperation.ShortHashOf(name + block.ConsensusHash) == operation.NameHash);
    }

    private Rejection? TransferName(NameOperation operation, SentOperation sent)
    {
        if (!IsRecent(operation.ConsensusHash)) return RejectUnknownHash(operation, sent);
        var record = FindOwnedName(sent, name => NameOperation.ShortHashOf(name) == operation.NameHash);
        if (record is null) return Reject(sent, "its sender has no such name");

        var zoneFileHash = operation.KeepsZoneFile ? record.ZoneFileHash : "";
        return ChangeRecord(record, sent, record with { Owner = sent.Receiver, ZoneFileHash = zoneFileHash });
    }

    /// <summary>
    /// The first complete pair of preorder and registration in the chain wins the name.
    /// </summary>
    private Rejection? RegisterName(NameOperation operation, SentOperation sent)
    {
        var paid = sent.Burned;
        if (_rules.PreorderFirst)
        {
            var claim = NameOperation.HashClaim(operation.Name, sent.Sender, sent.Receiver);
            var maxHeight = _rules.PreorderInEarlierBlock ? Height - 1 : Height;
            var preorder = _preorders.Find(
                open => open.Hash == claim && open.Sender.Equals(sent.Sender) && open.Height <= maxHeight);
            if (preorder is null)
                return Reject(sent, "not preordered in an earlier block, or expired") with { LacksPreorder = true };
            paid = preorder.Price;
        }

        if (CheckPayment(sent, operation.Name, paid) is { } rejection) return rejection;
        var record = new NameRecord(operation.Name, sent.Receiver, operation.ZoneFileHash, Height);
        _names = _names.SetItem(operation.Name, record);
        return null;
    }

    private Rejection? RenewName(NameRecord current, NameOperation operation, SentOperation sent)
    {
        if (!current.Owner.Equals(sent.Sender)) return Reject(sent, $"taken since block {current.Height}");
        if (CheckPayment(sent, current.Name, sent.Burned) is { } rejection) return rejection;

        return ChangeRecord(current, sent, current with
        {
            Owner = sent.Receiver,
            Height = Height,
            ZoneFileHash = operation.ZoneFileHash.Length > 0 ? operation.ZoneFileHash : current.ZoneFileHash,
        });
    }

    /// <summary>Only the owner's key can change a name.</summary>
    private Rejection? ChangeRecord(NameRecord current, SentOperation sent, NameRecord newRecord)
    {
        if (!current.Owner.Equals(sent.Sender)) return Reject(sent, "not its sender's name");
        if (current.IsRevoked) return Reject(sent, "the name was revoked");
        _names = _names.SetItem(current.Name, newRecord);
        return null;
    }

    private NameRecord? FindOwnedName(SentOperation sent, Func<string, bool> isTarget) =>
        Names.FirstOrDefault(record => record.Owner.Equals(sent.Sender) && isTarget(record.Name));

    private Rejection? CheckPayment(SentOperation sent, string name, long paid)
    {
        if (!_rules.BurnPrice || paid >= NameOperation.PriceOf(name)) return null;

        var price = Satoshis.Format(NameOperation.PriceOf(name));
        return Reject(sent, $"costs {price}, and {Satoshis.Format(paid)} were burned");
    }

    private Rejection Reject(SentOperation sent, string reason) => new(Height, sent.Txid, reason);

    /// <summary>The blocks whose consensus hash an operation may name.</summary>
    private IEnumerable<NameBlock> BlocksInWindow =>
        _rules.CheckConsensusHash ? _blocks.Skip(_blocks.Count - RecentBlocks) : _blocks;

    private bool IsRecent(string hash) =>
        !_rules.CheckConsensusHash || BlocksInWindow.Any(block => block.ConsensusHash == hash);

    private Rejection RejectUnknownHash(NameOperation operation, SentOperation sent) =>
        Reject(sent, $"the consensus hash {operation.ConsensusHash[..8]}… is not known here");

    /// <summary>
    /// Computes the consensus hash (§4.5) from the accepted operations and the hashes 1, 2, 4, 8…
    /// blocks earlier.
    /// </summary>
    private void FinishBlock(IReadOnlyList<Hash256> accepted)
    {
        var operations = NameProof.RootOf(accepted);
        var consensusHash = NameProof.ComputeConsensusHash(operations, NameProof.GetEarlierHashes(_blocks));
        _blocks = _blocks.Add(new NameBlock(Height, accepted, operations, consensusHash));
    }
}
