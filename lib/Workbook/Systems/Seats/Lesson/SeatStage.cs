using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Seats;

/// <summary>The course's first stage: a shop on two shores has one concert seat left.</summary>
public sealed class SeatStage() : SystemStage<SeatCluster, SeatRules>(SeatRules.Table)
{
    internal const string DropAnchor = "ship drops its anchor";
    internal const string LiftAnchor = "ship lifts its anchor";
    internal const string BothBuy = "Alice and Bob buy";

    /// <summary>A phone has no room for more.</summary>
    private const int MaxServers = 5;

    private bool _wasCableCut;

    protected internal override string Title => "Who gets the last seat?";

    protected internal override string FreePlayPrompt =>
        "Click the ship to cut or repair the cable, a server to crash it, or a person to buy. "
        + "The name under a server is the buyer that it has voted for.";

    protected internal override string Introduction =>
        "The seat is for sale, and s1 leads. "
        + $"A server needs {FormatVotes(Cluster.VotesNeeded)} votes to lead or to sell.";

    protected internal override IEnumerable<StageScenario> Scenarios => [SeatStory.Scenario];

    protected internal override string VisibleMachines => string.Join(' ', Cluster.West.Concat(Cluster.East));

    protected internal override TimeSpan VirtualTimePerSecond => 110.Milliseconds();

    protected internal override Scoreboard Score =>
        new(SeatCluster.SoldOnce.Definition, !IsSoldTwice, ("1", "seat"), ($"{Cluster.TicketHolders.Count}", "sold"));

    protected internal override StageView Picture
    {
        get
        {
            // Each shore lists its residents from inland to the coast.
            var west = DrawShore(SeatCluster.Alice, [.. Cluster.West.Intersect(Cluster.Servers).Reverse()]);
            var east = DrawShore(SeatCluster.Bob, [.. Cluster.East.Intersect(Cluster.Servers).Reverse()]);
            return new ShoresView(west, east, DrawShip());
        }
    }

    protected internal override StageView Controls => field ??= DrawControls();

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        .. Run.Operations,
        CreateMove(
            BothBuy, "Alice and Bob ask for the seat.", () => Cluster.Buy(SeatCluster.Alice).Buy(SeatCluster.Bob)),
        CreateMove(DropAnchor, "The anchor cuts the cable. No server is told.", Cluster.PartitionShores),
        CreateMove(LiftAnchor, "The cable is repaired.", Cluster.HealShores),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make five servers sell it twice", () => IsSoldTwice && ServerCount == 5 && DisabledRule == "")
        {
            Hint = "Count the servers on each shore. Then think about the votes that a sale needs.",
            Lesson = "Two groups can each find two votes among five servers. "
                + "Three is the smallest number that they can't both reach.",
            StartingScript = "seed 2",
            SolutionScript = $"""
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
            SolutionScript = $"""
                seed 2
                50ms {DropAnchor} — The east shore alone still has three votes.
                60ms crash s5 — Take one of them away.
                100ms {BothBuy} — Each shore has two servers left.
                """,
        },
        new("sell it twice, but cut no cable", () => IsSoldTwice && !_wasCableCut && DisabledRule == "")
        {
            Hint = "Two votes are enough here. Which servers know about a sale, and which could miss it?",
            Lesson = "The cable was never the point. If two groups with no server in common can each decide, "
                + "the second may never hear of the first.",
            SolutionScript = """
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
            SolutionScript = $"""
                seed 2; without WriteVotesToDisk
                50ms {DropAnchor} — Keep the news of the sale away from the west.
                650ms {BothBuy} — Only the east has three votes.
                800ms crash s3 — Three servers know that the seat is Bob's.
                810ms crash s4 — Two servers know.
                820ms crash s5 — One server knows.
                900ms restart s3 — The west needs just one more vote.
                910ms {LiftAnchor} — Let the old leader ask for it.
                """,
            HowRulePrevents = record => record.Event is NodeRestarted && FindServer(record.Node)?.Sale is { } sale
                ? $"{record.Node} restarts, and reads on its disk that it has voted for {sale.Buyer}."
                : null,
        },
    ];

    internal override string WhyPartitioned => "The anchor is still down";

    private int ServerCount => Cluster.Servers.Count;

    private bool NeedsOtherVotes => Cluster.VotesNeeded > 1;

    private bool IsSoldTwice => Cluster.TicketHolders.Count > 1;

    protected override SeatCluster Boot(Schedule schedule, SeatRules rules)
    {
        // After an input's name come its default, its minimum and its maximum.
        var servers = ReadInput("servers", 5, 1, MaxServers);
        var votes = ReadInput("votes", 3, 1, MaxServers);
        var shop = new SeatCluster(servers, Math.Min(votes, servers), schedule, rules);
        shop.Run.Add("ship", () => new Ship());
        return shop;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        SeatCluster.Customers.Contains(machine) ? Shape.Person : Shape.Server;

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is not SeatServer server) return new("");
        MachineAppearance appearance = server.Role switch
        {
            SeatRole.Leader when ServerCount > 1 => new("leader", Emphasis.Leader),
            SeatRole.Leader => new("", Emphasis.Active),
            SeatRole.Candidate => new("asks", Emphasis.Candidate),
            _ => new("spare") { Countdown = server.ElectionTimer },
        };
        if (server.Sale is not { Buyer: var buyer }) return appearance;

        var isTentative = !Cluster.TicketHolders.Contains(buyer);
        return appearance.With("", new Chip(buyer.Name, SeatDiagrams.HueOf(buyer), isTentative));
    }

    protected internal override string? LabelOf(Message message) => message switch
    {
        Heartbeat when ServerCount == 2 => "heartbeat",
        Heartbeat { Sale: { } sale } when IsSalePending(sale.Term) => "sell?",
        Agree agree when ServerCount > 2 && IsSalePending(agree.Term) => "yes",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _wasCableCut |= record.Event is LinkCut or NetworkPartitioned;
        return record switch
        {
            { Event: TimedOut } when NeedsOtherVotes => $"{record.Node} hears no leader, and asks for votes.",
            { Event: TimedOut } => $"{record.Node} hears no leader.",
            { Event: TookOver } => ExplainTakeover(record.Node),
            { Event: SteppedDown } => $"{record.Node} hears of a newer election, and gives up its crown.",
            { Kind: TraceKind.Delivered, Message: Buy } when IsStuckLeader(record.Node) =>
                OnlyFirstTime($"{record.Node} can't reach enough servers, so {record.Peer} must wait."),
            { Kind: TraceKind.Delivered, Message: SoldTo sold } => ExplainAnswer(record.Node, sold.Buyer),
            _ => null,
        };
    }

    private string ExplainTakeover(NodeId newLeader)
    {
        var oldLeader = Cluster.Leaders.FirstOrDefault(leader => leader.Self != newLeader);
        if (oldLeader is null) return $"{newLeader} takes over.";
        return $"{newLeader} takes over. {oldLeader.Self} has not heard yet.";
    }

    private string ExplainAnswer(NodeId customer, NodeId buyer)
    {
        if (customer != buyer) return $"{customer} is told that the seat is sold.";
        if (!IsSoldTwice) return $"{customer} has the ticket.";

        var needsMajority = 2 * Cluster.VotesNeeded > ServerCount;
        if (needsMajority) return $"{customer} gets a ticket, too.";
        return $"{customer} gets a ticket, too. Two groups with no server in common can each find "
            + $"{FormatVotes(Cluster.VotesNeeded)} votes. Only a majority prevents that.";
    }

    private StackView DrawControls()
    {
        var counts = Enumerable.Range(1, MaxServers).ToList();
        string[] voteLabels = [.. counts.Select(votes => FormatVotes(Math.Min(votes, ServerCount)))];
        string[] serverLabels = [.. counts.Select(servers => $"{servers}")];

        var voteSlider = new SliderView("votes", "Votes", Cluster.VotesNeeded, 1, voteLabels) { KeepsMoves = true };
        var serverSlider = new SliderView("servers", "Servers", ServerCount, 1, serverLabels);
        var buyButton = new ButtonView("Let both try to buy") { Move = BothBuy, IsPrimary = true };
        return StackView.Column(StackView.Row(voteSlider, serverSlider), buyButton);
    }

    private ShipView DrawShip()
    {
        var isAnchorDown = Cluster.AreShoresPartitioned;
        return new(isAnchorDown)
        {
            Move = isAnchorDown ? LiftAnchor : DropAnchor,
            Description = isAnchorDown ? "Lift the anchor, and repair the cable" : "Drop the anchor, and cut the cable",
        };
    }

    private ShoreView DrawShore(NodeId customer, NodeId[] servers)
    {
        IReadOnlyList<ResidentView> residents = [DrawCustomer(customer), .. servers.Select(DrawServer)];
        var showsBallots = ServerCount > 2 || NeedsOtherVotes;

        // A proposer is a server that collects votes: a candidate, or a leader with a sale.
        var newestProposer = Cluster.RunningServers
            .Where(server => servers.Contains(server.Self) && server.Votes.Count > 0)
            .MaxBy(server => server.Term);
        if (!showsBallots || newestProposer is null) return new(residents);
        return new(residents, DrawBallot(newestProposer));
    }

    private ResidentView DrawCustomer(NodeId customer)
    {
        var person = new ResidentView(customer.Name) { Move = $"{customer} buy" };
        if (Cluster.TicketHolders.Contains(customer))
        {
            var seller = Cluster.Leaders.FirstOrDefault(leader => leader.Sale?.Buyer == customer);
            var ticket = DrawTicket(customer) with { From = $"ticket of {seller?.Self}", IsRinged = IsSoldTwice };
            return person with { Says = "My seat!", Holds = ticket, Hue = IsSoldTwice ? Hue.Bad : (Hue?)null };
        }

        var speech = Cluster.LastRequestOf(customer) switch
        {
            { IsOpen: true } => Run.Process<Customer>(customer).IsKeptWaiting ? "No answer…" : "One, please.",
            { Answer: not null } => "Sold out.",
            _ => Cluster.TicketHolders is [] ? "I want it." : null,
        };
        return person with { Says = speech };
    }

    private ResidentView DrawServer(NodeId name) =>
        new(name.Name) { Holds = IsOfferingTicket(name) ? DrawTicket(name) : null };

    /// <summary>A leader holds the ticket until its buyer has it, or its sale gets stuck.</summary>
    private bool IsOfferingTicket(NodeId name)
    {
        if (FindServer(name) is not { Role: SeatRole.Leader } leader) return false;
        if (leader.Sale is not { } sale) return true;
        return !Cluster.TicketHolders.Contains(sale.Buyer) && !IsStuck(leader);
    }

    /// <summary>Draws the ticket, which shows the seat's number.</summary>
    private static TicketView DrawTicket(NodeId holder) => new("14 A") { Key = $"ticket of {holder}" };

    private BallotView DrawBallot(SeatServer proposer)
    {
        var (result, hue) = DescribeTally(proposer);
        var question = proposer.Role == SeatRole.Leader
            ? $"Sell to {proposer.Sale!.Buyer}?"
            : $"May {proposer.Self} lead?";
        var votes = proposer.Votes.Count;
        return new(question, votes, ServerCount, FormatVotes(votes) + result) { Hue = hue };
    }

    private (string Result, Hue Hue) DescribeTally(SeatServer proposer)
    {
        if (proposer.HasSold) return (": enough", Hue.Good);
        if (IsStuck(proposer)) return (": too few", Hue.Bad);
        return (" so far", Hue.Gray);
    }

    /// <summary>
    /// Whether a server can reach too few others to get its votes. The stage sees this, but the
    /// server itself cannot.
    /// </summary>
    private bool IsStuck(SeatServer proposer)
    {
        var reachableServers = Cluster.RunningServers
            .Select(server => server.Self)
            .Where(server => server == proposer.Self || Run.Network.Connects(proposer.Self, server));
        var possibleVoters = proposer.Votes.Union(reachableServers);
        return possibleVoters.Count() < Cluster.VotesNeeded;
    }

    private bool IsStuckLeader(NodeId name) =>
        FindServer(name) is { Role: SeatRole.Leader, HasSold: false } leader && IsStuck(leader);

    private bool IsShutWithFourServers()
    {
        if (Cluster.VotesNeeded != 3 || Cluster.TicketHolders.Count > 0) return false;
        if (Cluster.RunningServers.Count() < 4 || !Cluster.RunningServers.All(IsStuck)) return false;
        return SeatCluster.Customers.Any(customer => Run[customer].Process is Customer { IsKeptWaiting: true });
    }

    /// <summary>Whether the leader of this term still collects votes for its sale.</summary>
    private bool IsSalePending(long term) => Cluster.Leaders.Any(leader => leader.Term == term && !leader.HasSold);

    private string FormatVotes(int votes) => $"{votes} of {ServerCount}";

    private SeatServer? FindServer(NodeId name) => Run[name].Process as SeatServer;

    /// <summary>A move whose first word names the machine that makes it.</summary>
    private ClientOperation CreateMove(string move, string sentence, Func<SeatCluster> act)
    {
        var machineAndAction = move.Split(' ', 2);
        return CreateButton<Process>(machineAndAction[0], machineAndAction[1], _ =>
        {
            act();
            return sentence;
        });
    }

    /// <summary>
    /// A process that does nothing. Every move must belong to a machine, so the anchor's moves
    /// belong to this one.
    /// </summary>
    private sealed class Ship : ScriptedProcess<Ship>;
}
