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
    private readonly Dictionary<NodeId, string> _owners = [];
    private readonly HashSet<Hash256> _ignored = [], _heard = [];
    private readonly HashSet<string> _mined = [];

    /// <summary>All preorders and claims, oldest first.</summary>
    public OrderedDictionary<Hash256, NameClaim> Sent { get; } = [];

    /// <summary>Each person's latest preorder.</summary>
    public Dictionary<string, NameClaim> Preorders { get; } = [];

    /// <summary>Whether somebody has paid for a preorder, and another has got the name.</summary>
    public bool HasPaidInVain { get; private set; }

    /// <summary>Whether a name server has rejected this claim.</summary>
    public bool IsIgnored(NameClaim claim) => _ignored.Contains(claim.Txid);

    /// <summary>Whether any block holds a claim by this person.</summary>
    public bool IsClaimMined(string person) => _mined.Contains(person);

    /// <summary>The first owner that a person has seen, or null.</summary>
    public string? FirstOwner(string person) => _owners.GetValueOrDefault(person);

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        if (record.Kind == TraceKind.State) return Reading(cluster[record.Node]);
        if (record is { Kind: TraceKind.Delivered, Message: TransactionMessage sent } && _heard.Add(sent.Txid))
        {
            return IsPreorder(Sent[sent.Txid])
                ? $"{Sent[sent.Txid].Peer} has sent a preorder: she pays for a name, but hides it behind a hash."
                : null;
        }

        return record.Event switch
        {
            BlockMined => Mined(cluster[record.Node]),
            BranchAbandoned => $"{record.Node} switches to a longer chain, and works out the names again.",
            _ => null,
        };
    }

    /// <summary>The owner of the name according to a peer, or null if it is free.</summary>
    public string? Owner(BitcoinPeer peer) =>
        cluster.Server(peer.Self).Lookup(Name) is { } known ? cluster.OwnerOf(known.Owner) : null;

    private string Mined(BitcoinPeer miner)
    {
        var claims = miner.Chain.Tip.Block!.Transactions.Skip(1).Select(sent => Sent[sent.Txid]).ToList();
        _mined.UnionWith(claims.Where(claim => !IsPreorder(claim)).Select(claim => claim.Peer.Name));
        var texts = claims.Select(claim => $"{claim.Peer}'s {(IsPreorder(claim) ? "preorder" : "claim")}");
        var isEarly = cluster.Confirmations > 1 && !claims.TrueForAll(IsPreorder);
        return $"{miner.Self} mines block {Number(miner.Chain.Height)}"
            + (claims.Count == 0 ? ". No new claim has reached it." : $" with {string.Join(", then ", texts)}.")
            + (isEarly ? " It does not count yet, because the newest block may still be replaced." : "");
    }

    /// <summary>The news that a name server finds in its peer's chain.</summary>
    private string? Reading(BitcoinPeer peer)
    {
        List<string> news = [];
        if (Owner(peer) is { } owner && _owners.TryAdd(peer.Self, owner))
        {
            var agreeing = _owners.Values.Count(other => other == owner);
            if (agreeing == 1)
                news.Add($"In {peer.Self}'s chain, the first valid claim is {owner}'s, so she owns {Name}.");
            if (agreeing == Users.Length)
                news.Add($"All three apply the same rules to the same blocks, so they agree that {owner} owns {Name}.");
        }

        foreach (var ignored in cluster.Server(peer.Self).Names.Rejected)
        {
            if (!_ignored.Add(ignored.Txid)) continue;
            var claim = Sent[ignored.Txid];
            var loser = Sent[ignored.Txid].Peer.Name;
            HasPaidInVain |= Preorders.ContainsKey(loser) && Owner(peer) is { } winner && winner != loser;
            news.Add(IsPreorder(claim) ? $"{loser}'s preorder is ignored: it refers to an old or abandoned block."
                : ignored.LacksPreorder ? $"{loser}'s claim is ignored: no earlier block has its preorder."
                : $"{loser}'s claim is ignored: the name is already taken.");
        }

        return news.Count > 0 ? string.Join(' ', news) : null;
    }

    /// <summary>The way in which a peer's chain has given the name to the wrong person.</summary>
    public Violation? Theft() => cluster.Bitcoin.Peers.Select(TheftAt).OfType<Violation>().FirstOrDefault();

    private Violation? TheftAt(BitcoinPeer peer)
    {
        var owner = Owner(peer);
        if (_owners.TryGetValue(peer.Self, out var before) && before != owner)
            return new(Stable, $"{before} has lost {Name}: {peer.Self}'s new chain gives it to {owner ?? "nobody"}.");
        if (owner != Eve || Sent.Values.First(claim => !IsPreorder(claim)).Peer.Name == Eve) return null;
        var height = cluster.Server(peer.Self).Lookup(Name)!.Height;
        var hasPreordered = Sent.Values.Any(
            claim => claim.Peer.Name == Eve && IsPreorder(claim) && peer.Chain.BlockOf(claim.Txid)?.Height < height);
        return hasPreordered ? null : new(FirstCome, $"ann asked for {Name} first, but eve overtook her and owns it.");
    }

    /// <summary>A block's number on the stage, where the reader mines block 1.</summary>
    public int Number(int height) => height - cluster.Bitcoin.HistoryLength + 1;
}
