using Workbook.Bitcoin;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>
/// Replays the operations that a name server has accepted, without the server's code. Each must be
/// allowed, and together they must give the server's table.
/// </summary>
internal sealed class NameAudit(BnsServer server, BlockstackRules rules)
{
    private readonly Dictionary<string, NameRecord> _names = [];
    private readonly List<Preorder> _preorders = [];

    private sealed record Preorder(string Hash, long Burned, int Height);

    public Violation? Check()
    {
        if (server.AppliedBlocks.Count == 0) return null;

        var tip = server.AppliedBlocks[^1].Block;
        var genesis = tip.AncestorAt(0);
        var transactionsById = tip.GetBlocksSince(genesis)
            .SelectMany(block => block.Block!.Transactions)
            .ToLookup(transaction => transaction.Txid);
        foreach (var (block, table) in server.AppliedBlocks)
        {
            var acceptedIds = table.Blocks[^1].Accepted;
            var transactions = block.Block!.Transactions.IntersectBy(acceptedIds, transaction => transaction.Txid);
            foreach (var transaction in transactions)
            {
                var (txid, index) = transaction.Inputs[0].Previous;
                var source = transactionsById[txid].FirstOrDefault();
                if (source is null) return BlameServer(block, "mixes two branches");

                var sender = source.Outputs[(int)index].ScriptPubKey;
                var flaw = Apply(transaction, sender, table);
                if (flaw is not null) return BlameServer(block, flaw);
            }

            var expectedNames = _names.Values.Where(name => !name.IsExpired(block.Height, rules));
            if (!table.Names.ToHashSet().SetEquals(expectedNames))
                return BlameServer(block, "has names that do not follow from the accepted operations");
        }

        return null;
    }

    /// <summary>Applies an operation, or says why the server should have ignored it.</summary>
    private string? Apply(BitcoinTransaction transaction, BitcoinScript sender, NameTable table)
    {
        var bytes = StandardOutput.ReadData(transaction.Outputs[0].ScriptPubKey);
        var parseError = NameOperation.Read(bytes, out var operation);
        if (parseError is not null) return "accepts a malformed operation";

        var burned = transaction.Outputs.Where(output => output.ScriptPubKey.Equals(NameTable.BurnAddress))
            .Sum(output => output.Amount);
        if (operation.Kind == NameOperationKind.Preorder)
        {
            _preorders.Add(new(operation.NameHash, burned, table.Height));
            return null;
        }

        var receiver = transaction.Outputs[1].ScriptPubKey;
        var requested = new NameRecord(operation.Name, receiver, operation.ZoneFileHash, table.Height);
        var isClaim = operation.Kind == NameOperationKind.Register;
        var current = FindTarget(operation, table);
        if (current is null) return isClaim ? Register(requested, sender, burned) : null;
        if (!current.Owner.Equals(sender)) return $"lets a stranger change {current.Name}";
        if (isClaim && !IsPaid(current.Name, burned)) return $"renews {current.Name} for less than its price";
        if (current.IsRevoked) return null;

        _names[current.Name] = operation switch
        {
            { Kind: NameOperationKind.Revoke } => current with { IsRevoked = true },
            { Kind: NameOperationKind.Update } => current with { ZoneFileHash = requested.ZoneFileHash },
            { Kind: NameOperationKind.Transfer, KeepsZoneFile: true } => current with { Owner = requested.Owner },
            { Kind: NameOperationKind.Transfer } => current with { Owner = requested.Owner, ZoneFileHash = "" },
            // The other cases are renewals. One without a zone file keeps the old file.
            { ZoneFileHash: "" } => requested with { ZoneFileHash = current.ZoneFileHash },
            _ => requested,
        };
        return null;
    }

    private string? Register(NameRecord requested, BitcoinScript sender, long burned)
    {
        var hash = NameOperation.HashClaim(requested.Name, sender, requested.Owner);
        var prices = _preorders.Where(preorder => preorder.Hash == hash)
            .Where(preorder => preorder.Height < requested.Height || !rules.PreorderInEarlierBlock)
            .Select(preorder => preorder.Burned);
        var payments = rules.PreorderFirst ? prices : [burned];
        if (!payments.Any(price => IsPaid(requested.Name, price)))
            return $"registers {requested.Name} without a paid preorder";
        _names[requested.Name] = requested;
        return null;
    }

    private NameRecord? FindTarget(NameOperation operation, NameTable table)
    {
        var takenNames = _names.Values.Where(current => !current.IsExpired(table.Height, rules));
        if (operation.Name.Length > 0) return takenNames.FirstOrDefault(current => current.Name == operation.Name);

        // A transfer hashes the name alone, and an update adds a consensus hash.
        var suffixes = table.Blocks.Reverse().Select(block => block.ConsensusHash).Prepend("");
        foreach (var suffix in suffixes)
        {
            foreach (var record in takenNames)
            {
                if (NameOperation.ShortHashOf(record.Name + suffix) == operation.NameHash) return record;
            }
        }

        return null;
    }

    private bool IsPaid(string name, long burned) => !rules.BurnPrice || burned >= NameOperation.PriceOf(name);

    private Violation BlameServer(KnownBlock block, string flaw) =>
        new(BlockstackProperties.OwnerDecides, $"At block {block.Height}, {server.Self} {flaw}.");
}
