using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Seats;

/// <summary>The course's first stage: a shop on two shores has one concert seat left.</summary>
public sealed class SeatStage() : SystemStage<SeatCluster, SeatRules>(SeatRules.Table)
{
    internal const string DropAnchor = "ship drops its anchor", LiftAnchor = "ship lifts its anchor";
    internal const string BothBuy = "Alice and Bob buy";

    /// <summary>A phone has no room for more.</summary>
    private const int MaxServers = 5;

    private bool _hasCut;

    protected internal override string Title => "Who gets the last seat?";

    protected internal override string FreePlayPrompt =>
        "Click the ship to cut or repair the cable, a server to crash it, or a person to buy. "
        + "The name under a server is the buyer that it has voted for.";

    protected internal override string Introduction =>
        $"The seat is for sale, and s1 leads. A server needs {Share(Cluster.VotesNeeded)} votes to lead or to sell.";

    protected internal override IEnumerable<StageScenario> Scenarios => [SeatStory.Scenario];

    protected internal override string VisibleMachines => string.Join(' ', Cluster.West.Concat(Cluster.East));

    protected internal override TimeSpan Pace => 110.Milliseconds();

    protected internal override Scoreboard Score =>
        new(SeatCluster.SoldOnce.Definition, !IsSoldTwice, ("1", "seat"), ($"{Cluster.TicketHolders.Count}", "sold"));

    protected internal override StageView Picture => new ShoresView(
        Shore([SeatCluster.Alice, .. Cluster.West.Skip(1).Reverse()]),
        Shore([.. Cluster.East.Reverse()]),
        Cluster.AreShoresPartitioned
            ? new(true) { Move = LiftAnchor, Description = "Lift the anchor, and repair the cable" }
            : new(false) { Move = DropAnchor, Description = "Drop the anchor, and cut the cable" });

    protected internal override StageView Controls => field ??= StackView.Column(
        StackView.Row(
            new SliderView("votes", "Votes", Cluster.VotesNeeded, 1, Choices(votes => Share(Math.Min(votes, Size))))
            {
                KeepsMoves = true,
            },
            new SliderView("servers", "Servers", Size, 1, Choices(servers => $"{servers}"))),
        new ButtonView("Let both try to buy") { Move = BothBuy, IsPrimary = true });

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        .. Run.Operations,
        Act(BothBuy, "Alice and Bob ask for the seat.", () => Cluster.Buy(SeatCluster.Alice).Buy(SeatCluster.Bob)),
        Act(DropAnchor, "The anchor cuts the cable. No server is told.", Cluster.PartitionShores),
        Act(LiftAnchor, "The cable is repaired.", Cluster.HealShores),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make five servers sell it twice", () => IsSoldTwice && Size == 5 && Without == "")
        {
            Hint = "Count the servers on each shore. Then think about the votes that a sale needs.",
            Lesson = "Two groups can each find two votes among five servers. "
                + "Three is the smallest number that they can't both reach.",
            Start = "seed 2",
            Solution = $"""
                seed 2; set votes 2
                50ms {DropAnchor} — A sale now needs only two votes, and each shore has that many.
                650ms {BothBuy} — Each shore has a leader.
                """,
        },
        new("shut the shop while four servers run", IsShutWithFourServers)
        {
            Hint = "A server that runs is of no use to those that can't reach it. Let somebody try to buy.",
            Lesson = "No three servers can talk, so nobody sells. That is the price of a majority: "
                + "the shop would rather wait than risk a second ticket.",
            Solution = $"""
                seed 2
                50ms {DropAnchor} — The east shore alone still has three votes.
                60ms crash s5 — Take one of them away.
                100ms {BothBuy} — Each shore has two servers left.
                """,
        },
        new("sell it twice, but cut no cable", () => IsSoldTwice && !_hasCut && Without == "")
        {
            Hint = "Two votes are enough here. Which servers know about a sale, and which could miss it?",
            Lesson = "The cable was never the point. If two groups with no server in common can each decide, "
                + "the second may never hear of the first.",
            Solution = """
                seed 2; set votes 2
                10ms crash s4 — A server that is down misses the sale.
                20ms crash s5 — Two such servers are enough for a second sale.
                30ms Alice buy — The other three sell the seat.
                250ms crash s1 — Now remove all servers that know about it.
                260ms crash s2 — This one knows, too.
                270ms crash s3 — This is the last one.
                400ms restart s4 — Bring back the two that know nothing.
                410ms restart s5 — Together they have two votes.
                900ms Bob buy — They believe that the seat is free.
                """,
        },
        new("make a majority forget a sale", () => BreaksWithout(nameof(SeatRules.WriteVotesToDisk)))
        {
            Hint = "Any two majorities share a server. What does that server know after a crash?",
            Lesson = "The server that both majorities share had forgotten its vote. "
                + "So a real server writes each vote to disk before it sends it.",
            Solution = $"""
                seed 2; without WriteVotesToDisk
                50ms {DropAnchor} — Keep the news of the sale away from the west.
                650ms {BothBuy} — Only the east has three votes.
                800ms crash s3 — Three servers know that the seat is Bob's.
                810ms crash s4 — Two servers know.
                820ms crash s5 — One server knows.
                900ms restart s3 — The west needs just one more vote.
                910ms {LiftAnchor} — Let the old leader ask for it.
                """,
            Stopped = record => record.Event is NodeRestarted && Server(record.Node)?.Sale is { } sale
                ? $"{record.Node} restarts, and reads on its disk that it has voted for {sale.Buyer}."
                : null,
        },
    ];

    internal override string WhyPartitioned => "The anchor is still down";

    private int Size => Cluster.Servers.Count;

    private bool IsVoting => Cluster.VotesNeeded > 1;

    private bool IsSoldTwice => Cluster.TicketHolders.Count > 1;

    protected override SeatCluster Boot(Schedule schedule, SeatRules rules)
    {
        var servers = Input("servers", 5, 1, MaxServers);
        var shop = new SeatCluster(servers, Math.Min(Input("votes", 3, 1, MaxServers), servers), schedule, rules);
        shop.Run.Add("ship", () => new Ship());
        return shop;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        SeatCluster.Customers.Contains(machine) ? Shape.Person : Shape.Server;

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is not SeatServer server) return new("");
        var look = server.Role switch
        {
            SeatRole.Leader =>
                new MachineAppearance(Size > 1 ? "leader" : "", Size > 1 ? Emphasis.Leader : Emphasis.Active),
            SeatRole.Candidate => new("asks", Emphasis.Candidate),
            _ => new("spare") { Countdown = server.ElectionTimer },
        };
        return server.Sale is { Buyer: var buyer }
            ? look.With("", new Chip(buyer.Name, SeatDiagrams.HueOf(buyer), !Cluster.TicketHolders.Contains(buyer)))
            : look;
    }

    protected internal override string? Label(Message message) => message switch
    {
        Heartbeat when Size == 2 => "heartbeat",
        Heartbeat { Sale: { } sale } when IsOpen(sale.Term) => "sell?",
        Agree agree when Size > 2 && IsOpen(agree.Term) => "yes",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _hasCut |= record.Event is LinkCut or NetworkPartitioned;
        return record switch
        {
            { Event: TimedOut } => $"{record.Node} hears no leader{(IsVoting ? ", and asks for votes" : "")}.",
            { Event: TookOver } => Cluster.Leaders.FirstOrDefault(leader => leader.Self != record.Node) is { } old
                ? $"{record.Node} takes over. {old.Self} has not heard yet."
                : $"{record.Node} takes over.",
            { Event: SteppedDown } => $"{record.Node} hears of a newer election, and gives up its crown.",
            { Kind: TraceKind.Delivered, Message: Buy } when Server(record.Node) is { Role: SeatRole.Leader } leader
                && !leader.HasSold && IsStuck(leader) =>
                Once($"{record.Node} can't reach enough servers, so {record.Peer} must wait."),
            { Kind: TraceKind.Delivered, Message: SoldTo sold } => Answer(record.Node, sold.Buyer),
            _ => null,
        };
    }

    private static string[] Choices(Func<int, string> words) => [.. Enumerable.Range(1, MaxServers).Select(words)];

    private string Answer(NodeId customer, NodeId buyer) =>
        customer != buyer ? $"{customer} is told that the seat is sold."
        : !IsSoldTwice ? $"{customer} has the ticket."
        : 2 * Cluster.VotesNeeded > Size ? $"{customer} gets a ticket, too."
        : $"{customer} gets a ticket, too. Two groups with no server in common can each find "
            + $"{Share(Cluster.VotesNeeded)} votes. Only a majority prevents that.";

    private ShoreView Shore(NodeId[] inlandFirst) => new(
        [Person(inlandFirst[0]), .. inlandFirst[1..].Select(Seller)],
        Cluster.Up.Where(server => inlandFirst.Contains(server.Self) && server.Votes.Count > 0)
            .MaxBy(server => server.Term) is { } asker && (Size > 2 || IsVoting) ? Ballot(asker) : null);

    private ResidentView Person(NodeId customer)
    {
        var person = new ResidentView(customer.Name) { Move = $"{customer} buy" };
        if (Cluster.TicketHolders.Contains(customer))
        {
            var seller = Cluster.Leaders.FirstOrDefault(leader => leader.Sale?.Buyer == customer);
            var ticket = Ticket(customer) with { From = $"ticket of {seller?.Self}", IsRinged = IsSoldTwice };
            return person with { Says = "My seat!", Holds = ticket, Hue = IsSoldTwice ? Hue.Bad : (Hue?)null };
        }

        var says = Cluster.LastRequest(customer) switch
        {
            { IsOpen: true } => Run.Process<Customer>(customer).IsKeptWaiting ? "No answer…" : "One, please.",
            { Answer: not null } => "Sold out.",
            _ => Cluster.TicketHolders is [] ? "I want it." : null,
        };
        return person with { Says = says };
    }

    /// <summary>A leader holds the ticket until its buyer has it, or its sale gets stuck.</summary>
    private ResidentView Seller(NodeId name) => new(name.Name)
    {
        Holds = Server(name) is { Role: SeatRole.Leader } leader
            && (leader.Sale is not { } sale || !(Cluster.TicketHolders.Contains(sale.Buyer) || IsStuck(leader)))
            ? Ticket(name)
            : null,
    };

    private static TicketView Ticket(NodeId holder) => new("14 A") { Key = $"ticket of {holder}" };

    private BallotView Ballot(SeatServer asker)
    {
        var (result, hue) = asker.HasSold ? (": enough", Hue.Good)
            : IsStuck(asker) ? (": too few", Hue.Bad)
            : (" so far", Hue.Gray);
        var question = asker.Role == SeatRole.Leader ? $"Sell to {asker.Sale!.Buyer}?" : $"May {asker.Self} lead?";
        return new(question, asker.Votes.Count, Size, Share(asker.Votes.Count) + result) { Hue = hue };
    }

    /// <summary>The stage sees what no server can: that too few others are within reach.</summary>
    private bool IsStuck(SeatServer asker) => Cluster.VotesNeeded > asker.Votes
        .Union(Cluster.Up.Select(other => other.Self)
            .Where(other => other == asker.Self || Run.Network.Connects(asker.Self, other)))
        .Count();

    private bool IsShutWithFourServers() =>
        Cluster is { VotesNeeded: 3, TicketHolders: [] } && Cluster.Up.Count() >= 4 && Cluster.Up.All(IsStuck)
        && SeatCluster.Customers.Any(customer => Run[customer].Process is Customer { IsKeptWaiting: true });

    /// <summary>Whether the leader of this term still collects votes for its sale.</summary>
    private bool IsOpen(long term) => Cluster.Leaders.Any(leader => leader.Term == term && !leader.HasSold);

    private string Share(int votes) => $"{votes} of {Size}";

    private SeatServer? Server(NodeId name) => Run[name].Process as SeatServer;

    /// <summary>A move whose first word names the machine that makes it.</summary>
    private ClientOperation Act(string move, string sentence, Func<SeatCluster> act) =>
        Button<Process>(move.Split(' ')[0], move.Split(' ', 2)[1], _ =>
        {
            act();
            return sentence;
        });

    /// <summary>Every move needs a machine that makes it.</summary>
    private sealed class Ship : ScriptedProcess<Ship>;
}
