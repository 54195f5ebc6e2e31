using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;
using static Workbook.Blockstack.BlockstackStage;

namespace Workbook.Blockstack;

/// <summary>
/// The picture of a <see cref="BlockstackStage"/>: the name between its two rivals and their fees,
/// above Bitcoin's blocks with the claims in them.
/// </summary>
/// <param name="cluster">The stage's peers and name servers.</param>
/// <param name="contest">The claims, and who has won.</param>
internal sealed class BlockstackStagePicture(BlockstackCluster cluster, NameContest contest)
{
    /// <summary>A block shows this many claims. More than two get small tiles.</summary>
    private const int MaxClaims = 4;

    private static readonly string[] LeftToRight = [Ann, "bob", Eve];

    private readonly BranchLanes _lanes = new(cluster.Bitcoin);

    /// <summary>Each person's table. It stays here while that person's machine is down.</summary>
    private readonly Dictionary<string, NameTable> _tablesByPerson =
        Users.ToDictionary(person => person, person => cluster.Server(person).Names);

    private StackView? _cachedView;

    /// <summary>Notes what an event has changed.</summary>
    public void TrackEvent(TraceRecord record)
    {
        if (!_lanes.UpdateAfterEvent(record)) return;
        foreach (var peer in cluster.Bitcoin.Peers) _tablesByPerson[peer.Self.Name] = cluster.Server(peer.Self).Names;
        _cachedView = null;
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScore(Violation? violation)
    {
        violation ??= contest.FindTheft();
        var firstClaimant = contest.ClaimsByTxid.Values.FirstOrDefault(claim => !IsPreorder(claim))?.Peer.Name;
        var owners = Users.Select(GetOwnerSeenBy).OfType<string>().Distinct().ToList();
        if (violation?.Property == StableOwnership && Users.FirstOrDefault(HasSeenLoss) is { } witness)
        {
            return new("An owner keeps the name.", Holds: false,
                (contest.GetFirstOwnerSeenBy(witness)!, "owned it"), (GetOwnerSeenBy(witness) ?? "nobody", "owns it"));
        }

        if (violation is not null && violation.Property != FirstCome)
            return new(violation.Property.Definition, Holds: false);

        var claimantFigure = (firstClaimant ?? "–", "asked first");
        var ownerFigure = owners.Count > 1 ? ("2", "owners") : (owners.FirstOrDefault("–"), "owns it");
        return new("Copying a claim gains nothing.", Holds: violation is null, claimantFigure, ownerFigure);
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView GetView(Violation? violation)
    {
        if (violation is not null) return Draw(violation.Property);
        _cachedView ??= Draw(brokenProperty: null);
        return _cachedView;
    }

    /// <summary>The color of the person's shirt.</summary>
    private static Hue HueOf(string? person) => person switch { Ann => 2, Eve => 3, _ => Hue.Gold };

    private static long CountFeeCoins(NodeId person) => FeeOf(person) / BitcoinWallet.DefaultFee;

    /// <summary>
    /// The first two bytes of a preorder's hash, which follows a header of three bytes.
    /// </summary>
    private static string HashOf(NameClaim preorder) => Hex.Of(preorder.Bytes.Span[3..5]);

    private static TileView DrawClaim(NameClaim claim, Finality finality, bool isSmall)
    {
        var text = IsPreorder(claim) ? $"#{HashOf(claim)}" : Name;
        var withoutEnding = text.Split('.')[0];
        return new(isSmall ? $"{claim.Peer} {withoutEnding}" : text, finality)
        {
            Note = isSmall ? null : $"{claim.Peer}, fee {CountFeeCoins(claim.Peer)}",
            Hue = HueOf(claim.Peer.Name),
            IsSmall = isSmall,
        };
    }

    private StackView Draw(Property? brokenProperty)
    {
        var people = StackView.Row(
            LeftToRight.Select(person => new MachineView(person) { Size = 52, IsQuiet = true, Weight = 1 }));
        var lanes = _lanes.Draw((block, finality) => DrawBlock(block, finality, brokenProperty));
        var chain = new ChainView(lanes);

        // A fork needs the room, and its lanes show the claims and their fees anyway.
        if (chain.Lanes.Count > 1) return StackView.Column(people, StackView.Row(DrawOpinions(brokenProperty)), chain);
        var rivals = StackView.Row(DrawOffer(Ann), DrawOwnership(brokenProperty) with { Weight = 1 }, DrawOffer(Eve));
        return StackView.Column(people, rivals with { Weight = 1 }, chain with { Weight = 0.8 });
    }

    private string? GetOwnerSeenBy(string person) =>
        _tablesByPerson[person].Find(Name) is { } record ? cluster.OwnerOf(record.Owner) : null;

    private bool HasSeenLoss(string person) =>
        contest.GetFirstOwnerSeenBy(person) is { } firstOwner && firstOwner != GetOwnerSeenBy(person);

    /// <summary>A person's latest transaction, beside the fee for its miner.</summary>
    private PanelView DrawOffer(string person)
    {
        var fee = StackView.Column(
            new CoinsView(CountFeeCoins(person)) { Room = CountFeeCoins(Eve) },
            new TileView($"fee {CountFeeCoins(person)}") { Hue = Hue.Gold, IsSmall = true });
        var offer = contest.ClaimsByTxid.Values.LastOrDefault(claim => claim.Peer.Name == person);
        if (offer is null) return new($"{person} can pay", fee with { Weight = 1 }) { Weight = 1 };

        var block = _lanes.TipOf(person).Chain
            .FirstOrDefault(candidate => candidate.Payments.Any(payment => payment.Txid == offer.Txid));
        var text = IsPreorder(offer) ? HashOf(offer) : "pizza";
        var tile = new TileView(text, block is null ? Finality.Tentative : default)
        {
            Thing = IsPreorder(offer) ? TileShape.Lock : TileShape.Paper,
            Note = block is null ? "waits" : $"block {block.Number}",
            IsLarge = true,
            Hue = HueOf(person),
            Key = $"{offer.Txid}",
            From = person,
        };
        var title = IsPreorder(offer) ? $"{person}’s preorder" : $"{person}’s claim";
        var contents = StackView.Row(tile, fee) with { Weight = 1 };
        return new(title, contents) { Weight = 1 };
    }

    /// <summary>One sign while the three tables agree, and otherwise a line for each.</summary>
    private PanelView DrawOwnership(Property? brokenProperty) => Users.DistinctBy(GetOwnerSeenBy).Count() > 1
        ? new("Who owns it?", StackView.Column(DrawOpinions(brokenProperty)))
        : new("All agree", DrawNameSign(Ann, brokenProperty) with { Icon = "house", Weight = 1 });

    private IEnumerable<TileView> DrawOpinions(Property? brokenProperty) =>
        LeftToRight.Select(person => DrawNameSign(person, brokenProperty) with
        {
            Text = GetOwnerSeenBy(person) is { } owner ? $"It’s {owner}’s" : "It’s free",
            Note = $"says {person}",
        });

    private TileView DrawNameSign(string person, Property? brokenProperty)
    {
        var owner = GetOwnerSeenBy(person);
        return new(Name, owner is null ? Finality.Plain : Finality.Final)
        {
            Note = owner is null ? "is free" : $"belongs to {owner}",
            Hue = HueOf(owner),
            IsRinged = HasSeenLoss(person) || (brokenProperty == FirstCome && owner == Eve),
        };
    }

    private BlockView DrawBlock(StageBlock block, Finality finality, Property? brokenProperty)
    {
        // One block stands for the chain from before the stage began.
        if (block.MinedBlock is null) return new(height: 0, [new("money") { Note = "no names", Hue = Hue.Gray }]);

        // A claim counts once the table of somebody on this branch covers its block.
        var table = Users.Where(person => _lanes.TipOf(person).Chain.Contains(block))
            .Select(person => _tablesByPerson[person]).MaxBy(names => names.Height);
        var isConfirmed = table is not null && contest.ToBlockNumber(table.Height) >= block.Number;

        List<NameClaim> claims =
            [.. block.Payments.Take(MaxClaims).Select(payment => contest.ClaimsByTxid[payment.Txid])];
        List<TileView> tiles = [.. claims.Select(DrawMinedClaim)];
        return new(block.Number, tiles) { IsMarked = tiles.Count > 0, IsRinged = tiles.Exists(tile => tile.IsRinged) };

        TileView DrawMinedClaim(NameClaim claim)
        {
            var isIgnored = isConfirmed && table!.Rejected.Any(rejection => rejection.Txid == claim.Txid);
            var state = isConfirmed ? Finality.Final : Finality.Tentative;
            if (finality == Finality.Lost || isIgnored) state = Finality.Lost;

            var showsViolation = brokenProperty == FirstCome || (brokenProperty == StableOwnership && !isIgnored);
            var tile = DrawClaim(claim, state, isSmall: claims.Count > 2);
            return tile with { IsRinged = !IsPreorder(claim) && showsViolation };
        }
    }
}
