using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>
/// The users: a person at any peer can claim a name, and other users have their own machines.
/// </summary>
public sealed partial class BlockstackCluster
{
    private readonly List<(string Name, Script Owner)> _told = [];

    /// <summary>
    /// All name operations in p1's chain, and whether its name server accepted them.
    /// </summary>
    public Table Operations
    {
        get
        {
            var (chain, names) = (this["p1"].Chain, Server("p1").Names);
            var ignored = names.Rejected.ToDictionary(rejection => rejection.Txid, rejection => rejection.Reason);
            var sent = names.Blocks.Skip(1).SelectMany(
                block => BnsServer.OperationsIn(chain, chain[block.Height].Block!)
                    .Select(operation => (block.Height, Operation: operation)));
            return Table.Of(
                "Operations in the chain",
                sent,
                ("operation", row => TextOf(row.Operation)),
                ("block", row => row.Height),
                ("result", row => ignored.TryGetValue(row.Operation.Txid, out var reason) ? $"✗ {reason}" : "✓"));
        }
    }

    /// <summary>
    /// Ends the faults, and checks that every server agrees with each owner whose claim was
    /// confirmed.
    /// </summary>
    public override BlockstackCluster EndInPeace()
    {
        _bitcoin.EndInPeace();
        if (Run.IsCutOff) return this;
        var lost = _told.FirstOrDefault(
            told => _bitcoin.Names.Any(peer => Server(peer).Lookup(told.Name)?.Owner.Equals(told.Owner) != true));
        Run.Judge(
            BlockstackGuarantees.Stable,
            lost.Name is null ? null : $"{OwnerOf(lost.Owner)} was told that it owns {lost.Name}, but has lost it");
        return this;
    }

    /// <summary>Adds a user's own machine, which uses the name server of the given peer.</summary>
    internal BlockstackUser AddUser(NodeId name, NodeId peer)
    {
        var account = new Account();
        Run.Add(name, () => new BlockstackUser(new UserPlace(ServerOf(peer), Atlas, Rules), account));
        return Run.Process<BlockstackUser>(name);
    }

    /// <summary>Runs an action on a user's machine, and waits for its result.</summary>
    internal T Ask<T>(NodeId user, Func<BlockstackUser, Task<T>> action)
    {
        T? result = default;
        return Finish<BlockstackUser>(user, async machine => result = await action(machine), Longest) ? result!
            : throw new TimeoutException($"{user} has got no answer.");
    }

    private string TextOf(SentOperation sent)
    {
        NameOperation.Read(sent.Bytes.Span, out var operation);
        var known = Server("p1").Names.Names
            .FirstOrDefault(record => NameOperation.Short16(record.Name) == operation.NameHash)?.Name;
        return $"{OwnerOf(sent.Sender)}: {operation.Kind} {(operation.Name.Length > 0 ? operation.Name : known ?? $"{operation.NameHash[..8]}…")}";
    }

    private IEnumerable<ClientOperation> OperationsOf(NodeId peer) =>
    [
        new(peer, "claim ann.id", process => Claim((BitcoinPeer)process, "ann.id")),
        new(peer, "who has ann.id?", process => WhoHas((BitcoinPeer)process, "ann.id")) { IsRead = true },
    ];

    /// <summary>Preorders and registers, and retries until somebody owns the name.</summary>
    private async Task<string> Claim(BitcoinPeer peer, string name)
    {
        while (true)
        {
            await peer.Until(IsReady);
            if (Server(peer.Self).Lookup(name) is not null) return await WhoHas(peer, name);
            var claim = Preorder(peer.Self, name);
            await peer.Until(() => IsReady() && IsSettled(claim));
            if (peer.IsLost(claim.Txid)) continue;
            claim = Register(claim);
            await peer.Until(() => IsReady() && IsSettled(claim));
            if (Server(peer.Self).Lookup(name)?.Owner.Equals(claim.OwnerScript) == true)
                _told.Add((name, claim.OwnerScript));
        }

        bool IsReady() => Run[ServerOf(peer.Self)].IsUp && peer.Wallet.Coins.Count > 0;

        bool IsSettled(NameClaim claim) =>
            peer.Chain.Confirmations(claim.Txid) >= Confirmations || peer.IsLost(claim.Txid);
    }

    private async Task<string> WhoHas(BitcoinPeer peer, string name)
    {
        await peer.Until(() => Run[ServerOf(peer.Self)].IsUp);
        return Server(peer.Self).Lookup(name) is { } known ? $"{OwnerOf(known.Owner)} has it" : "nobody";
    }
}
