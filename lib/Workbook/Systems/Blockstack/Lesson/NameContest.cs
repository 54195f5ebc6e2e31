using Workbook.Bitcoin;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;
using static Workbook.Blockstack.BlockstackStage;

namespace Workbook.Blockstack;

/// <summary>
/// Follows the claims to the stage's name through the chain. It says who wins and why, and judges
/// whether the name was stolen.
/// </summary>
internal sealed class NameContest(BlockstackCluster cluster)
{
    /// <summary>The first owner that each peer has seen.</summary>
    private readonly Dictionary<NodeId, string> _firstOwnerByPeer = [];
    private readonly HashSet<Hash256> _ignoredTxids = [];
    private readonly HashSet<Hash256> _deliveredTxids = [];
    private readonly HashSet<string> _peopleWithMinedClaim = [];

    /// <summary>All preorders and claims, oldest first.</summary>
    public OrderedDictionary<Hash256, NameClaim> ClaimsByTxid { get; } = [];

    /// <summary>Each person's latest preorder.</summary>
    public Dictionary<string, NameClaim> Preorders { get; } = [];

    /// <summary>Whether somebody has paid for a preorder, and another has got the name.</summary>
    public bool HasPaidInVain { get; private set; }

    /// <summary>Whether a name server has rejected this claim.</summary>
    public bool IsIgnored(NameClaim claim) => _ignoredTxids.Contains(claim.Txid);

    /// <summary>Whether any block holds a claim by this person.</summary>
    public bool IsClaimMined(string person) => _peopleWithMinedClaim.Contains(person);

    /// <summary>The first owner that a person has seen, or null.</summary>
    public string? GetFirstOwnerSeenBy(string person) => _firstOwnerByPeer.GetValueOrDefault(person);

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        // A peer's state in the trace is the tip of its chain.
        if (record.Kind == TraceKind.State) return DescribeNameChanges(cluster[record.Node]);
        if (record is { Kind: TraceKind.Delivered, Message: TransactionMessage message })
        {
            var isFirstDelivery = _deliveredTxids.Add(message.Txid);
            if (!isFirstDelivery || !IsPreorder(ClaimsByTxid[message.Txid])) return null;

            var sender = ClaimsByTxid[message.Txid].Peer;
            return $"{sender} has sent a preorder: she pays for a name, but hides it behind a hash.";
        }

        return record.Event switch
        {
            BlockMined => DescribeNewBlock(cluster[record.Node]),
            BranchAbandoned => $"{record.Node} switches to a longer chain, and works out the names again.",
            _ => null,
        };
    }

    /// <summary>The owner of the name according to a peer, or null if it is free.</summary>
    public string? OwnerAt(BitcoinPeer peer) =>
        cluster.Server(peer.Self).Lookup(Name) is { } record ? cluster.OwnerOf(record.Owner) : null;

    private string DescribeNewBlock(BitcoinPeer miner)
    {
        // The first transaction is the miner's reward.
        var payments = miner.Chain.Tip.Block!.Transactions.Skip(1);
        var claims = payments.Select(payment => ClaimsByTxid[payment.Txid]).ToList();
        _peopleWithMinedClaim.UnionWith(claims.Where(claim => !IsPreorder(claim)).Select(claim => claim.Peer.Name));

        var texts = claims.Select(claim => IsPreorder(claim) ? $"{claim.Peer}'s preorder" : $"{claim.Peer}'s claim");
        var contents = claims.Count == 0 ? ". No new claim has reached it." : $" with {string.Join(", then ", texts)}.";
        var mustWait = cluster.Confirmations > 1 && !claims.TrueForAll(IsPreorder);
        var warning = mustWait ? " It does not count yet, because the newest block may still be replaced." : "";
        return $"{miner.Self} mines block {ToBlockNumber(miner.Chain.Height)}{contents}{warning}";
    }

    /// <summary>The news that a name server finds in its peer's chain.</summary>
    private string? DescribeNameChanges(BitcoinPeer peer)
    {
        List<string> news = [];
        if (OwnerAt(peer) is { } owner && !_firstOwnerByPeer.ContainsKey(peer.Self))
        {
            _firstOwnerByPeer[peer.Self] = owner;
            var agreeingPeers = _firstOwnerByPeer.Values.Count(other => other == owner);
            if (agreeingPeers == 1)
                news.Add($"In {peer.Self}'s chain, the first valid claim is {owner}'s, so she owns {Name}.");
            if (agreeingPeers == Users.Length)
                news.Add($"All three apply the same rules to the same blocks, so they agree that {owner} owns {Name}.");
        }

        foreach (var rejection in cluster.Server(peer.Self).Names.Rejected)
        {
            var isNewRejection = _ignoredTxids.Add(rejection.Txid);
            if (!isNewRejection) continue;

            var loser = ClaimsByTxid[rejection.Txid].Peer.Name;
            HasPaidInVain |= Preorders.ContainsKey(loser) && OwnerAt(peer) is { } winner && winner != loser;
            news.Add(DescribeRejection(rejection, loser));
        }

        return news.Count > 0 ? string.Join(' ', news) : null;
    }

    private string DescribeRejection(Rejection rejection, string loser)
    {
        if (IsPreorder(ClaimsByTxid[rejection.Txid]))
            return $"{loser}'s preorder is ignored: it refers to an old or abandoned block.";
        if (rejection.LacksPreorder) return $"{loser}'s claim is ignored: no earlier block has its preorder.";
        return $"{loser}'s claim is ignored: the name is already taken.";
    }

    /// <summary>The way in which a peer's chain has given the name to the wrong person.</summary>
    public Violation? FindTheft() => cluster.Bitcoin.Peers.Select(FindTheftAt).OfType<Violation>().FirstOrDefault();

    private Violation? FindTheftAt(BitcoinPeer peer)
    {
        var owner = OwnerAt(peer);
        if (_firstOwnerByPeer.TryGetValue(peer.Self, out var firstOwner) && firstOwner != owner)
            return new(StableOwnership,
                $"{firstOwner} has lost {Name}: {peer.Self}'s new chain gives it to {owner ?? "nobody"}.");
        if (owner != Eve) return null;

        var firstClaim = ClaimsByTxid.Values.First(claim => !IsPreorder(claim));
        if (firstClaim.Peer.Name == Eve) return null;

        var height = cluster.Server(peer.Self).Lookup(Name)!.Height;
        var hasPreordered = ClaimsByTxid.Values.Any(
            claim => claim.Peer.Name == Eve && IsPreorder(claim) && peer.Chain.BlockOf(claim.Txid)?.Height < height);
        return hasPreordered ? null : new(FirstCome, $"ann asked for {Name} first, but eve overtook her and owns it.");
    }

    /// <summary>A block's number on the stage, where the reader mines block 1.</summary>
    public int ToBlockNumber(int height) => height - cluster.Bitcoin.HistoryLength + 1;
}
