using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>
/// The users: a person at any peer can claim a name, and other users have their own machines.
/// </summary>
public sealed partial class BlockstackCluster
{
    private readonly List<Told> _told = [];

    /// <summary>A user has learned that it owns a name, by a block that was this deep.</summary>
    private sealed record Told(NodeId Peer, string Name, Script Owner, Hash256 Block, int Depth)
    {
        public required NameClaim Claim { get; set; }
    }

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
    /// Ends the faults, and checks that all servers have the table that follows from the chain, and
    /// that they agree with each owner whose claim was confirmed. A claim may be lost only with its
    /// block, to a branch that overtook all of its confirmations.
    /// </summary>
    public override BlockstackCluster EndInPeace()
    {
        _bitcoin.EndInPeace();
        if (Run.IsCutOff) return this;
        var chain = _bitcoin.Peers.First().Chain;
        var names = chain.Blocks.Skip(_bitcoin.HistoryLength).SkipLast(Confirmations - 1).Aggregate(
            new NameTable(_bitcoin.HistoryLength - 1, Rules),
            (table, block) => table.Next(BnsServer.OperationsIn(chain, block.Block!)));
        var wrong = _bitcoin.Names.FirstOrDefault(peer => Server(peer).Names.ConsensusHash != names.ConsensusHash);
        Run.Judge(
            BlockstackGuarantees.OneTable,
            wrong.Name is null ? null : $"The names at {ServerOf(wrong)} do not follow from the chain");
        var lost = _told.Find(told => !IsOvertaken(told) && names.Find(told.Name)?.Owner.Equals(told.Owner) != true);
        Run.Judge(
            BlockstackGuarantees.Stable,
            lost is null ? null : $"{lost.Peer} was told that it owns {lost.Name}, but has lost it");
        return this;

        bool IsOvertaken(Told told) => told.Depth >= _safeDepth
            && this[told.Peer].Chain.Find(told.Block) is { } block && !this[told.Peer].Chain.IsInChain(block);
    }

    /// <summary>The operations of a peer's user on one name.</summary>
    internal IEnumerable<ClientOperation> OperationsOf(NodeId peer, string name) =>
    [
        new(peer, $"claim {name}", process => Claim((BitcoinPeer)process, name)),
        new(peer, $"who has {name}?", process => WhoHas((BitcoinPeer)process, name)) { IsRead = true },
    ];

    /// <summary>Lets the user of a peer change the name that it got last, if it has one.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="name">The operation's name.</param>
    /// <param name="change">Sends the change.</param>
    internal ClientOperation Change(NodeId peer, string name, Func<NameClaim, NameClaim> change) =>
        new(peer, name, async process =>
        {
            var own = (BitcoinPeer)process;

            // An earlier operation may give the name away while this one waits for money.
            await own.Until(() => LastTold(peer) is not { } last || IsReady(own, last.Name));
            if (LastTold(peer) is not { } told) return "it has no name";
            var coin = Coin.Of(told.Claim.Transaction, 1).OutPoint;
            if (own.Pool.FindOutput(coin) is null || own.Pool.SpenderOf(coin) is not null) return "its coin is gone";
            told.Claim = change(told.Claim);
            if (!told.Claim.OwnerScript.Equals(told.Owner)) _told.RemoveAll(known => known.Owner.Equals(told.Owner));
            return "sent";
        });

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

    private Told? LastTold(NodeId peer) => _told.FindLast(told => told.Peer == peer);

    private string TextOf(SentOperation sent)
    {
        NameOperation.Read(sent.Bytes.Span, out var operation);
        var known = Server("p1").Names.Names
            .FirstOrDefault(record => NameOperation.Short16(record.Name) == operation.NameHash)?.Name;
        return $"{OwnerOf(sent.Sender)}: {operation.Kind} {(operation.Name.Length > 0 ? operation.Name : known ?? $"{operation.NameHash[..8]}…")}";
    }

    /// <summary>Preorders and registers, and retries until somebody owns the name.</summary>
    private async Task<string> Claim(BitcoinPeer peer, string name)
    {
        while (true)
        {
            await peer.Until(() => IsReady(peer, name));
            if (Server(peer.Self).Names.Find(name) is not null) return await WhoHas(peer, name);
            var claim = Preorder(peer.Self, name);
            await peer.Until(() => IsSettled(claim));
            if (peer.IsLost(claim.Txid)) continue;
            claim = Register(claim);
            await peer.Until(() => IsSettled(claim));
            if (Server(peer.Self).Lookup(name) is not { } known || !known.Owner.Equals(claim.OwnerScript)) continue;
            var depth = peer.Chain.Height - known.Height + 1;
            _told.Add(new(peer.Self, name, known.Owner, peer.Chain[known.Height].Hash, depth) { Claim = claim });
        }

        bool IsSettled(NameClaim claim) =>
            IsReady(peer, name) && (peer.Chain.Confirmations(claim.Txid) >= Confirmations || peer.IsLost(claim.Txid));
    }

    /// <summary>Whether the peer's server is up, and one coin can pay for the name.</summary>
    private bool IsReady(BitcoinPeer peer, string name) => Run[ServerOf(peer.Self)].IsUp
        && peer.Wallet.Coins.Any(coin => coin.Amount > NameOperation.PriceOf(name) + Fee + Payment.Dust);

    private async Task<string> WhoHas(BitcoinPeer peer, string name)
    {
        await peer.Until(() => Run[ServerOf(peer.Self)].IsUp);
        return Server(peer.Self).Lookup(name) is { } known ? $"{OwnerOf(known.Owner)} has it" : "nobody";
    }
}
