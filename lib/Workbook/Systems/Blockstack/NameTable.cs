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
    public bool IsOver(int height, BlockstackRules rules) => rules.ExpireNames && height >= Height + LifetimeBlocks;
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
    public static readonly BitcoinScript Burn = StandardOutput.ToKeyHash(new byte[Ripemd160.Size]);

    private readonly BlockstackRules _rules;
    private ImmutableSortedDictionary<string, NameRecord> _names = ImmutableSortedDictionary.Create<string, NameRecord>(
        StringComparer.Ordinal);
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
        Close([]);
    }

    private NameTable(NameTable before)
    {
        (_rules, Height) = (before._rules, before.Height + 1);
        (_names, _preorders, _blocks, _rejected) = (before._names, before._preorders, before._blocks, before._rejected);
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
    public IEnumerable<NameRecord> Names => _names.Values.Where(record => !record.IsOver(Height, _rules));

    /// <summary>Returns a name's record, or null if the name is free.</summary>
    public NameRecord? Find(string name) =>
        _names.TryGetValue(name, out var known) && !known.IsOver(Height, _rules) ? known : null;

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
            if (next.Take(sent) is { } rejection) next._rejected = next._rejected.Add(rejection);
            else accepted.Add(sent.Txid);
        }

        next.Close(accepted);
        return next;
    }

    /// <summary>
    /// Applies an operation and returns null, or changes nothing and returns the reason.
    /// </summary>
    private Rejection? Take(SentOperation sent)
    {
        if (NameOperation.Read(sent.Bytes.Span, out var operation) is { } unread) return Reject(sent, unread);
        var known = Find(operation.Name);
        switch (operation.Kind)
        {
            case NameOperationKind.Preorder:
                if (!IsRecent(operation.ConsensusHash)) return Unknown(operation, sent);
                _preorders = _preorders.Add(new OpenPreorder(operation.NameHash, sent.Sender, sent.Burned, Height));
                return null;
            case NameOperationKind.Register:
                return known is null ? Register(operation, sent) : Renew(known, operation, sent);
            case NameOperationKind.Revoke:
                if (known is null) return Reject(sent, "nobody has this name");
                return Change(known, sent, known with { IsRevoked = true });
            case NameOperationKind.Update:
                return Owned(sent, name => Recent.Any(
                    block => NameOperation.Short16(name + block.ConsensusHash) == operation.NameHash)) is { } updated
                    ? Change(updated, sent, updated with { ZoneFileHash = operation.ZoneFileHash })
                    : Reject(sent, "its sender has no such name, or has seen other names");
            default:
                if (!IsRecent(operation.ConsensusHash)) return Unknown(operation, sent);
                return Owned(sent, name => NameOperation.Short16(name) == operation.NameHash) is { } given
                    ? Change(given, sent, given with
                    {
                        Owner = sent.Receiver,
                        ZoneFileHash = operation.KeepsZoneFile ? given.ZoneFileHash : "",
                    })
                    : Reject(sent, "its sender has no such name");
        }
    }

    /// <summary>
    /// The first complete pair of preorder and registration in the chain wins the name.
    /// </summary>
    private Rejection? Register(NameOperation operation, SentOperation sent)
    {
        var paid = sent.Burned;
        if (_rules.PreorderFirst)
        {
            var claim = NameOperation.Claim(operation.Name, sent.Sender, sent.Receiver);
            var last = _rules.PreorderInEarlierBlock ? Height - 1 : Height;
            var preorder =
                _preorders.Find(open => open.Hash == claim && open.Sender.Equals(sent.Sender) && open.Height <= last);
            if (preorder is null)
                return Reject(sent, "not preordered in an earlier block") with { LacksPreorder = true };
            paid = preorder.Price;
        }

        if (Unpaid(sent, operation.Name, paid) is { } fault) return fault;
        _names = _names.SetItem(
            operation.Name, new NameRecord(operation.Name, sent.Receiver, operation.ZoneFileHash, Height));
        return null;
    }

    private Rejection? Renew(NameRecord known, NameOperation operation, SentOperation sent)
    {
        if (!known.Owner.Equals(sent.Sender)) return Reject(sent, $"taken since block {known.Height}");
        return Unpaid(sent, known.Name, sent.Burned) ?? Change(known, sent, known with
        {
            Owner = sent.Receiver,
            Height = Height,
            ZoneFileHash = operation.ZoneFileHash.Length > 0 ? operation.ZoneFileHash : known.ZoneFileHash,
        });
    }

    /// <summary>Only the owner's key can change a name.</summary>
    private Rejection? Change(NameRecord known, SentOperation sent, NameRecord changed)
    {
        if (!known.Owner.Equals(sent.Sender)) return Reject(sent, "not its sender's name");
        if (known.IsRevoked) return Reject(sent, "the name was revoked");
        _names = _names.SetItem(known.Name, changed);
        return null;
    }

    private NameRecord? Owned(SentOperation sent, Func<string, bool> isMeant) =>
        Names.FirstOrDefault(record => record.Owner.Equals(sent.Sender) && isMeant(record.Name));

    private Rejection? Unpaid(SentOperation sent, string name, long paid) =>
        !_rules.BurnPrice || paid >= NameOperation.PriceOf(name) ? null
            : Reject(sent,
                $"costs {Satoshis.Text(NameOperation.PriceOf(name))}, and {Satoshis.Text(paid)} were burned");

    private Rejection Reject(SentOperation sent, string reason) => new(Height, sent.Txid, reason);

    private IEnumerable<NameBlock> Recent =>
        _rules.CheckConsensusHash ? _blocks.Skip(_blocks.Count - RecentBlocks) : _blocks;

    private bool IsRecent(string hash) =>
        !_rules.CheckConsensusHash || Recent.Any(block => block.ConsensusHash == hash);

    private Rejection Unknown(NameOperation operation, SentOperation sent) =>
        Reject(sent, $"the consensus hash {operation.ConsensusHash[..8]}… is not known here");

    /// <summary>
    /// Computes the consensus hash (§4.5) from the accepted operations and the hashes 1, 2, 4, 8…
    /// blocks earlier.
    /// </summary>
    private void Close(IReadOnlyList<Hash256> accepted)
    {
        var operations = NameProof.RootOf(accepted);
        _blocks = _blocks.Add(
            new NameBlock(Height, accepted, operations, NameProof.Hash(operations, NameProof.Before(_blocks))));
    }
}
