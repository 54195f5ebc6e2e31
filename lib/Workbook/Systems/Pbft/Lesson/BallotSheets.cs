using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// The picture of a <see cref="PbftStage"/>. Each honest replica has a ballot sheet for number 1,
/// with the votes that have reached it. The reader's buttons are below the sheets.
/// </summary>
/// <param name="pbft">The stage's cluster.</param>
/// <param name="requests">Alice's and Bob's requests.</param>
/// <param name="proposalByBackup">The reader's latest proposal to each backup.</param>
internal sealed class BallotSheets(
    PbftCluster pbft, IReadOnlyList<Request> requests, IReadOnlyDictionary<NodeId, Request> proposalByBackup)
{
    /// <param name="isSoldTwice">Whether to draw a ring around each sale.</param>
    public StageView Draw(bool isSoldTwice)
    {
        NodeId[] topMachines = [SeatSale.Alice, .. pbft.Liars, SeatSale.Bob];
        var columns = pbft.Servers.Except(pbft.Liars).Select(name => DrawColumn(name, isSoldTwice));
        return StackView.Column(
            StackView.Row(topMachines.Select(name => DrawMachine(name, Side.Above))),
            new GapView(),
            StackView.Row(columns) with { Weight = 1 });
    }

    private static MachineView DrawMachine(NodeId name, Side captionSide) =>
        new(name.Name, captionSide) { Size = 46, IsQuiet = true };

    private StackView DrawColumn(NodeId name, bool isSoldTwice) => StackView.Column(
        DrawMachine(name, Side.Below),
        DrawSheet(name, isSoldTwice) with { Weight = 1 },
        DrawButtons(name));

    private StackView DrawButtons(NodeId name)
    {
        var proposeButtons = requests.Select(request => new ButtonView($"“{request.Signer}”")
        {
            Move = $"r0 tell {name} {request.Signer}",
            Description = $"Tell {name} that {request.Signer} is first",
            IsSmall = true,
        });
        var commitButton = new ButtonView("send commit")
        {
            Move = proposalByBackup.ContainsKey(name) ? $"r0 commit to {name}" : null,
            Description = $"Send commit to {name}",
            IsSmall = true,
        };
        return StackView.Row([.. proposeButtons, commitButton]) with { Wraps = true };
    }

    private PanelView DrawSheet(NodeId name, bool isSoldTwice)
    {
        var replica = pbft.Run[name].Process as PbftReplica;
        var slot = replica?.Log.GetValueOrDefault(SeatSale.WinningNumber) ?? new Slot();
        var view = slot.PrePrepare?.View ?? replica?.View;
        Vote?[] prepares = [slot.PrePrepare, .. slot.Prepares.Values];
        var commits = slot.Commits.Values.Concat(slot.CommitCertificate?.Commits ?? []).Distinct();

        var contents = StackView.Column(
        [
            new TextView("Prepares"),
            .. DrawTallies(prepares.OfType<Vote>().Where(vote => vote.View == view)),
            new TextView("Commits"),
            .. DrawTallies(commits.Where(vote => vote.View == view)),
            DrawOutcome(name, slot, isSoldTwice),
        ]);
        return new PanelView("", contents) { Finality = replica is null ? Finality.Lost : Finality.Plain };
    }

    private TileView DrawOutcome(NodeId name, Slot slot, bool isSoldTwice)
    {
        if (pbft.Monitor.GetExecutedRequest(name, SeatSale.WinningNumber) is { } sale)
            return new($"Sold to {sale.Signer}", Finality.Final) { Hue = SeatSale.HueOf(sale), IsRinged = isSoldTwice };
        if (slot.PreparedCertificate?.PrePrepare.Request is { } request)
            return new($"{request.Signer}", Finality.Tentative) { Hue = SeatSale.HueOf(request), Note = "certificate" };
        return new("not sold") { Hue = Hue.Gray };
    }

    /// <summary>
    /// One line per request. The primary's pre-prepare counts among the prepares.
    /// </summary>
    private IEnumerable<QuorumView> DrawTallies(IEnumerable<Vote> votes)
    {
        var quorum = pbft.Group.Quorum;
        foreach (var request in requests)
        {
            var matchingVotes = votes.Where(vote => vote.Request == request).ToList();
            var finality = matchingVotes.Count >= quorum ? Finality.Final : Finality.Tentative;
            var tiles = matchingVotes.Select(vote => new TileView(vote.Signer.Name, finality));
            yield return new QuorumView(request.Signer.Name, [.. tiles], quorum) { Hue = SeatSale.HueOf(request) };
        }
    }
}
