using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Seats;

/// <summary>
/// A shop with one seat left, on two shores that one cable joins. Alice and the first half of the
/// servers are in the west. Bob and the other servers are in the east. At first, s1 leads.
/// </summary>
public sealed class SeatCluster : Cluster<SeatCluster>
{
    private const string PartitionName = "Cable";

    private const int MaxServers = 9;

    private const string BuyOperation = "buy";

    private static readonly Delay LandDelay = Delay.Uniform(24.Milliseconds(), 26.Milliseconds());
    private static readonly Delay SeaDelay = Delay.Uniform(79.Milliseconds(), 81.Milliseconds());
    private static readonly TimeSpan FirstElectionDuration = 190.Milliseconds();

    private static readonly Property OneBuyer = new(
        "One buyer", "All answers name the same buyer, who has asked for the seat.", "The shop names a wrong buyer");

    private readonly List<NodeId> _ticketHolders = [];

    /// <summary>Each buyer that an answer has named, listed once.</summary>
    private readonly List<NodeId> _namedBuyers = [];
    private readonly HashSet<NodeId> _askers = [];

    /// <summary>Boots the shop, and gives it the time to elect s1.</summary>
    /// <param name="servers">The number of servers, from 1 to 9.</param>
    /// <param name="votes">The votes needed to lead or to sell; by default a majority.</param>
    /// <param name="seed">Decides every random choice; 1 by default.</param>
    /// <param name="rules">The rules; all by default.</param>
    /// <param name="network">
    /// The network on land and across the sea. By default, a message takes about 25 ms on land and
    /// 80 ms across the sea.
    /// </param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public SeatCluster(
        int servers = 5,
        int? votes = null,
        Schedule? seed = null,
        SeatRules? rules = null,
        NetworkOptions? network = null)
        : base(new Simulation(seed ?? 1UL, new NetworkOptions { Delay = LandDelay }.OverrideWith(network)))
    {
        VotesNeeded = votes ?? servers / 2 + 1;
        if (servers is < 1 or > MaxServers || VotesNeeded < 1 || VotesNeeded > servers)
            throw new ArgumentException($"Give 1 to {MaxServers} servers, and from 1 vote to one per server.");

        Servers = [.. Enumerable.Range(1, servers).Select(number => new NodeId($"s{number}"))];
        West = [Alice, .. Servers.Take(Math.Max(1, servers / 2))];
        East = [.. Servers.Except(West), Bob];

        Run.View = SeatDiagrams.View;
        foreach (var node in West.Concat(East))
        {
            if (Servers.Contains(node))
                Run.Add(node, () => new SeatServer(Servers, VotesNeeded, rules ?? SeatRules.All));
            else
                Run.Add(node, () => new Customer(Servers));
        }

        if (network is null)
        {
            foreach (var (from, to) in SeaLinks) Run.Network.SetDelay(from, to, SeaDelay);
        }

        Run.Operations = [.. Customers.Select(customer => new ClientOperation(customer, BuyOperation, BuySeat))];

        Run.RunFor(FirstElectionDuration);
        DrawFromNow();
    }

    /// <summary>The property that the shop must keep.</summary>
    public static Property SoldOnce { get; } =
        new("One seat, one ticket", "A seat is sold only once.", "One seat is sold twice");

    /// <summary>The servers: s1, s2 and so on.</summary>
    public IReadOnlyList<NodeId> Servers { get; }

    /// <summary>The votes that a server needs to lead or to sell.</summary>
    public int VotesNeeded { get; }

    /// <summary>The customers who have been told that the seat is theirs.</summary>
    public IReadOnlyList<NodeId> TicketHolders => _ticketHolders;

    /// <summary>The servers that run, and believe that they lead.</summary>
    public IEnumerable<SeatServer> Leaders => RunningServers.Where(server => server.Role == SeatRole.Leader);

    /// <summary>A deaf leader never steps down, so it is not tolerated.</summary>
    protected override IEnumerable<Tolerance> ListTolerances() =>
        [new(Servers, Servers.Count - VotesNeeded, MachineFaults.Dead | MachineFaults.CutOff)];

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        $"A sale needs the votes of {VotesNeeded} of the {Servers.Count} servers.";

    internal static NodeId Alice => "Alice";

    internal static NodeId Bob => "Bob";

    internal static IReadOnlyList<NodeId> Customers => [Alice, Bob];

    internal IReadOnlyList<NodeId> West { get; }

    internal IReadOnlyList<NodeId> East { get; }

    internal IEnumerable<SeatServer> RunningServers =>
        Servers.Select(server => Run[server].Process).OfType<SeatServer>();

    internal bool AreShoresPartitioned => SeaLinks.All(link => !Run.Network.Connects(link.From, link.To));

    /// <summary>The links between the shores, in both directions.</summary>
    private IEnumerable<(NodeId From, NodeId To)> SeaLinks =>
        West.SelectMany(west => East.SelectMany(east => new[] { (west, east), (east, west) }));

    /// <summary>
    /// Lets Alice or Bob ask for the seat, and does not wait for the answer. A customer whose
    /// machine is down does nothing.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such customer.</exception>
    public SeatCluster Buy(NodeId customer) => Ask(customer, BuyOperation);

    /// <summary>Cuts all links between the two shores. Nobody is told.</summary>
    public SeatCluster PartitionShores()
    {
        Run.Network.Partition(PartitionName, [.. West]);
        return this;
    }

    /// <summary>Heals the links between the shores, and no others.</summary>
    internal SeatCluster HealShores()
    {
        Run.Network.Heal(PartitionName);
        foreach (var (from, to) in SeaLinks) Run.HealOneWay(from, to);
        return this;
    }

    /// <summary>
    /// Heals all faults, and waits for the answers. Then the customers without a ticket try again,
    /// to reveal a sale that the servers have forgotten.
    /// </summary>
    /// <inheritdoc/>
    public override SeatCluster Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;

        foreach (var customer in Customers.Except(_ticketHolders).ToList()) Buy(customer);
        return base.Quiesce();
    }

    /// <summary><c>Alice has no answer. Bob has a ticket.</c></summary>
    public override string ToString() => string.Join(' ', Customers.Select(DescribeCustomer));

    internal ClientRequest? LastRequestOf(NodeId customer) =>
        Run.Requests.LastOrDefault(
            request => request.Operation.Name == BuyOperation && request.Operation.Client == customer);

    internal Violation? FindDoubleSale() => _ticketHolders is [var first, var second]
        ? new(SoldOnce, $"{first} and {second} both have a ticket for the same seat.")
        : null;

    /// <summary>Checks the sales, unless the run already has a failure's message.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) =>
        played.OrViolation(() => FindDoubleSale() ?? FindWrongBuyer());

    private string DescribeCustomer(NodeId customer)
    {
        if (_ticketHolders.Contains(customer)) return $"{customer} has a ticket.";
        if (LastRequestOf(customer) is { Answer: null }) return $"{customer} has no answer.";
        return $"{customer} has no ticket.";
    }

    private Violation? FindWrongBuyer() => _namedBuyers switch
    {
        [var first, var second, ..] => new(OneBuyer, $"One answer gives the seat to {first}, and one to {second}."),
        [var buyer] when !_askers.Contains(buyer) => new(OneBuyer, $"The seat goes to {buyer}, who never asked."),
        _ => null,
    };

    private async Task<string> BuySeat(Process customer)
    {
        _askers.Add(customer.Self);
        var buyer = await ((Customer)customer).Buy();
        if (!_namedBuyers.Contains(buyer)) _namedBuyers.Add(buyer);
        if (buyer != customer.Self) return "sold out";
        if (!_ticketHolders.Contains(customer.Self)) _ticketHolders.Add(customer.Self);
        return "a ticket";
    }
}
