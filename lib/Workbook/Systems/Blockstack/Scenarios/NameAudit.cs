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
    private readonly List<(string Hash, long Burned, int Height)> _preorders = [];

    public Violation? Check()
    {
        if (server.Applied is not [.., var (last, _)]) return null;
        var mined = last.After(last.At(0)).SelectMany(known => known.Block!.Transactions).ToLookup(sent => sent.Txid);
        foreach (var (block, table) in server.Applied)
        {
            foreach (var sent in block.Block!.Transactions.IntersectBy(table.Blocks[^1].Accepted, sent => sent.Txid))
            {
                var (txid, index) = sent.Inputs[0].Previous;
                if (mined[txid].FirstOrDefault() is not { } source) return Blame(block, "mixes two branches");
                if (Apply(sent, source.Outputs[(int)index].ScriptPubKey, table) is { } flaw) return Blame(block, flaw);
            }

            if (!table.Names.ToHashSet().SetEquals(_names.Values.Where(name => !name.IsOver(block.Height, rules))))
                return Blame(block, "has names that do not follow from the accepted operations");
        }

        return null;
    }

    /// <summary>Applies an operation, or says why the server should have ignored it.</summary>
    private string? Apply(BitcoinTransaction sent, BitcoinScript sender, NameTable table)
    {
        if (NameOperation.Read(StandardOutput.DataIn(sent.Outputs[0].ScriptPubKey), out var operation) is not null)
            return "accepts a malformed operation";
        var burned = sent.Outputs.Where(output => output.ScriptPubKey.Equals(NameTable.Burn))
            .Sum(output => output.Amount);
        if (operation.Kind == NameOperationKind.Preorder)
        {
            _preorders.Add((operation.NameHash, burned, table.Height));
            return null;
        }

        var wanted = new NameRecord(operation.Name, sent.Outputs[1].ScriptPubKey, operation.ZoneFileHash, table.Height);
        var isClaim = operation.Kind == NameOperationKind.Register;
        if (FindTarget(operation, table) is not { } known) return isClaim ? Register(wanted, sender, burned) : null;
        if (!known.Owner.Equals(sender)) return $"lets a stranger change {known.Name}";
        if (isClaim && !IsPaid(known.Name, burned)) return $"renews {known.Name} for less than its price";
        if (known.IsRevoked) return null;
        _names[known.Name] = operation switch
        {
            { Kind: NameOperationKind.Revoke } => known with { IsRevoked = true },
            { Kind: NameOperationKind.Update } => known with { ZoneFileHash = wanted.ZoneFileHash },
            { Kind: NameOperationKind.Transfer, KeepsZoneFile: true } => known with { Owner = wanted.Owner },
            { Kind: NameOperationKind.Transfer } => known with { Owner = wanted.Owner, ZoneFileHash = "" },
            { ZoneFileHash: "" } => wanted with { ZoneFileHash = known.ZoneFileHash },
            _ => wanted,
        };
        return null;
    }

    private string? Register(NameRecord wanted, BitcoinScript sender, long burned)
    {
        var hash = NameOperation.Claim(wanted.Name, sender, wanted.Owner);
        var prices = _preorders.Where(preorder => preorder.Hash == hash)
            .Where(preorder => preorder.Height < wanted.Height || !rules.PreorderInEarlierBlock)
            .Select(preorder => preorder.Burned);
        if (!(rules.PreorderFirst ? prices : [burned]).Any(price => IsPaid(wanted.Name, price)))
            return $"registers {wanted.Name} without a paid preorder";
        _names[wanted.Name] = wanted;
        return null;
    }

    private NameRecord? FindTarget(NameOperation operation, NameTable table)
    {
        var taken = _names.Values.Where(known => !known.IsOver(table.Height, rules));
        if (operation.Name.Length > 0) return taken.FirstOrDefault(known => known.Name == operation.Name);

        // A transfer hashes the name alone, and an update adds a consensus hash.
        return table.Blocks.Reverse().Select(block => block.ConsensusHash).Prepend("")
            .SelectMany(hash => taken.Where(known => NameOperation.Short16(known.Name + hash) == operation.NameHash))
            .FirstOrDefault();
    }

    private bool IsPaid(string name, long burned) => !rules.BurnPrice || burned >= NameOperation.PriceOf(name);

    private Violation Blame(KnownBlock block, string flaw) =>
        new(BlockstackProperties.OwnerDecides, $"At block {block.Height}, {server.Self} {flaw}.");
}
