using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// Alice and Bob have both asked for the last seat, and you are the lying primary r0. The request
/// that gets number 1 gets the seat. Each move runs until its messages have had their effect.
/// </summary>
/// <example><code>
/// new SeatSale(replicas: 3, quorum: 2).Propose("Alice", "r1").VoteFor("Alice", "r1")
/// </code></example>
[TypeFormatterSource]
public sealed class SeatSale : IDisplay
{
    internal const string Seat = "seat";
    internal const string Alice = "Alice";
    internal const string Bob = "Bob";

    /// <summary>The request with this sequence number gets the seat.</summary>
    internal const long WinningNumber = 1;

    /// <summary>The space on each side of a cell, as a fraction of its column.</summary>
    private const double CellMargin = 0.04;

    /// <summary>
    /// These timeouts are much longer than a script's moves, so no resent message disturbs them.
    /// </summary>
    private static readonly PbftOptions LongTimeouts = new() { RetryAfter = 1.Seconds(), StatusEvery = 1.Seconds() };

    /// <summary>Boots the replicas, and lets both requests reach r0.</summary>
    /// <param name="replicas">The number of replicas, including the one liar.</param>
    /// <param name="quorum">
    /// The votes that a replica waits for; n − 1 by default. Name a size to experiment with groups
    /// that are too small, or with quorums that are.
    /// </param>
    /// <exception cref="ArgumentException">The numbers don't fit together.</exception>
    public SeatSale(int replicas = 4, int? quorum = null, PbftRules? rules = null)
        : this(BootCluster(schedule: 1UL, PbftCluster.CreateGroup(f: 1, replicas, quorum), rules, liars: ["r0"]))
    {
        Open();
    }

    internal SeatSale(PbftCluster pbft) => Cluster = pbft;

    /// <summary>
    /// The violation of agreement that has ended the sale; null while there is none.
    /// </summary>
    public Violation? Violation => Cluster.Monitor.Violation;

    internal PbftCluster Cluster { get; }

    /// <summary>The clients to which some honest replica has sold the seat.</summary>
    internal List<string> Buyers => Cluster.Servers
        .Select(name => Cluster.Monitor.GetExecutedRequest(name, WinningNumber))
        .OfType<Request>()
        .Select(PbftDiagrams.NameOf)
        .Distinct()
        .ToList();

    /// <summary>The liar through which a script speaks.</summary>
    private Puppet Liar => Cluster.Run.Process<Puppet>(Cluster.Liars[0]);

    /// <summary>
    /// Tells these backups that this client's request has number 1 (a pre-prepare).
    /// </summary>
    /// <param name="client">Alice or Bob.</param>
    /// <param name="backups">The replicas that hear it.</param>
    /// <exception cref="ArgumentException">There is no such client or replica.</exception>
    public SeatSale Propose(string client, params IReadOnlyList<NodeId> backups) =>
        SendAsLiar(new PrePrepare(View: 0, WinningNumber, RequestOf(client)), backups);

    /// <summary>Sends these backups r0's commit for this client's request.</summary>
    /// <inheritdoc cref="Propose"/>
    public SeatSale VoteFor(string client, params IReadOnlyList<NodeId> backups) =>
        SendAsLiar(new Commit(View: 0, WinningNumber, RequestOf(client)), backups);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var sheet = DrawSheet(DescribeOutcome()) with { Note = Violation?.Message ?? "" };
        return sheet.ToMimeBundle();
    }

    /// <summary>The outcome so far, in a few words.</summary>
    public override string ToString() => DescribeOutcome();

    /// <summary>
    /// A cluster of puppets and honest replicas, in which every message takes 1 ms.
    /// </summary>
    internal static PbftCluster BootCluster(
        Schedule schedule, PbftGroup group, PbftRules? rules, NodeId[] liars, PbftOptions? options = null)
    {
        var run = new Simulation(schedule, new() { Delay = Delay.Constant(1.Milliseconds()) });
        return new PbftCluster(run, group, [Alice, Bob], rules, options ?? LongTimeouts, liars, arePuppets: true);
    }

    internal static int HueOf(Request request) => request.Signer == Alice ? 0 : 1;

    /// <summary>Both clients ask the primary, Alice first.</summary>
    internal SeatSale Open()
    {
        foreach (var name in Cluster.Clients) Cluster.Do(name, client => client.CompareAndSet(Seat, "", name.Name));
        return DeliverMessages();
    }

    /// <summary>A liar can only pass on a request that it has received.</summary>
    internal Request RequestOf(string client) =>
        Liar.GetReceived<Request>().FirstOrDefault(request => request.Signer == client)
            ?? throw new ArgumentException($"Only {Alice} and {Bob} have signed a request, so name one of them.");

    internal SeatSale SendAsLiar(PbftMessage message, params IReadOnlyList<NodeId> backups)
    {
        if (backups.Count == 0) throw new ArgumentException("Name at least one backup that hears it, such as r1.");
        NodeId[] receivers = [.. backups.Select(Cluster.RequireReplica)];
        if (Violation is null) Cluster.Invoke<Puppet>(Liar.Self, liar => liar.SignAndSend(message, receivers));
        return DeliverMessages();
    }

    /// <summary>The client sends its request to all replicas, whose timers then start.</summary>
    internal SeatSale BroadcastRequest(string client)
    {
        Cluster.Invoke<PbftClient>(client, process => process.BroadcastRequest());
        return DeliverMessages();
    }

    /// <summary>Lets time pass, but only until agreement is broken.</summary>
    internal SeatSale Wait(TimeSpan atMost, Func<bool>? isOver = null)
    {
        try
        {
            if (Violation is null) Cluster.Run.RunUntil(isOver ?? (() => false), atMost);
        }
        catch (SimulationException failure) when (failure.Violation is not null)
        {
            // The sale shows the violation as its outcome.
        }

        return this;
    }

    internal SeatSale DeliverMessages() => Wait(5.Milliseconds());

    /// <summary>A row for each honest replica, with its three steps for number 1.</summary>
    internal StripDiagram DrawSheet(string title) => new(title, Cluster.HonestReplicas.Select(DrawRow))
    {
        // One label for each column. The columns span 0 to 1, 1 to 2, and 2 to 3.
        Ticks = [(0.3, "accepted"), (1.5, "prepared"), (2.7, "executed")],
    };

    private Strip DrawRow(PbftReplica replica)
    {
        var slot = replica.Log.GetValueOrDefault(WinningNumber);
        return new(replica.Self.Name,
        [
            DrawProposal(column: 0, slot?.PrePrepare),
            DrawProposal(column: 1, slot?.PreparedCertificate?.PrePrepare),
            DrawExecution(column: 2, Cluster.Monitor.GetExecutedRequest(replica.Self, WinningNumber)),
        ]);
    }

    private StripCell DrawProposal(int column, PrePrepare? proposal)
    {
        if (proposal is null) return DrawEmptyCell(column);

        var label = PbftDiagrams.NameOf(proposal.Request);
        if (Cluster.HonestReplicas.Any(replica => replica.View > 0)) label += $", view {proposal.View}";
        return DrawCell(column, label, HueOf(proposal.Request), Accent.Normal);
    }

    private StripCell DrawExecution(int column, Request? request)
    {
        if (request is null) return DrawEmptyCell(column);

        var accent = Violation is null ? Accent.Strong : Accent.Culprit;
        return DrawCell(column, PbftDiagrams.NameOf(request), HueOf(request), accent);
    }

    private static StripCell DrawEmptyCell(int column) => DrawCell(column, "–", hue: null, Accent.Pale);

    private static StripCell DrawCell(int column, string label, int? hue, Accent accent) =>
        new(column + CellMargin, column + (1 - CellMargin), label, hue, accent);

    private string DescribeOutcome() => Buyers switch
    {
        [] => "Nobody has the seat",
        [var buyer] => $"{buyer} has the seat",
        _ => "The seat is sold twice",
    };
}
