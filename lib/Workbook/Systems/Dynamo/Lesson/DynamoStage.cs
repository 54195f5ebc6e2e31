using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Dynamo.DynamoClient;

namespace Workbook.Dynamo;

/// <summary>
/// Dynamo's stage: two users share a cart on a ring of five nodes (§4.4 to §4.6).
/// </summary>
public sealed class DynamoStage() : SystemStage<DynamoCluster, DynamoRules>(DynamoRules.Table)
{
    private const string SplitMove = "split the network";
    private const string HealMove = "heal the network";
    private const int NodeCount = 5;
    private const int MinQuorumSize = 1;
    private const int MaxLabelLength = 26;

    private static readonly string[] OneToFive = ["1", "2", "3", "4", "5"];

    private DynamoStagePicture _picture = null!;
    private DynamoCaptions _captions = null!;
    private bool _hasAddedWithoutReplicas;
    private bool _hasReadOldCart;

    protected internal override string Title => "Can both sides say yes?";

    protected internal override string FreePlayPrompt =>
        "Let c1 and c2 change their cart. Split the network, or click a node to crash it.";

    protected internal override string Introduction =>
        $"c1 and c2 share a cart, which lives on {Words.List(Replicas.Select(replica => replica.Name))}. "
        + $"A put waits for {Words.Count(Cluster.Options.W, "node")}, and a get for {Cluster.Options.R}.";

    protected internal override IEnumerable<StageScenario> Scenarios => DynamoStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw(IsSplit, Violation);

    protected internal override StageView Controls => StackView.Column(DrawNetworkButton(), DrawQuorumSliders());

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "A B C D E c1 c2";

    /// <summary>Commas separate groups. Within a group, every two machines have a link.</summary>
    protected internal override string LinkedGroups => "A B C D E, c1 A, c2 C";

    protected internal override TimeSpan VirtualTimePerSecond => 25.Milliseconds();

    protected internal override bool PlaysAfterMove => true;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(DynamoRules.KeepSiblings), nameof(DynamoRules.ObservedRemove), nameof(DynamoRules.DotPerWrite),
        nameof(DynamoRules.SloppyQuorum), nameof(DynamoRules.HandOffHints));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        MakeAddButton("c1", "milk"), MakeAddButton("c1", "tea"),
        MakeRemoveButton("c1", "milk"), MakeViewButton("c1"),
        MakeAddButton("c2", "eggs"), MakeRemoveButton("c2", "milk"), MakeViewButton("c2"),
    ];

    protected internal override IEnumerable<ClientOperation> PictureMoves => Cluster.Clients.SelectMany(client => new[]
    {
        CreateButton<DynamoClient>(client, SplitMove, _ =>
        {
            Cluster.Partition("A", "B", "c1");
            return "The network splits. A, B and c1 are on one side, and C, D, E and c2 on the other.";
        }),
        CreateButton<DynamoClient>(client, HealMove, _ =>
        {
            Cluster.Heal();
            return "The network is whole again.";
        }),
    });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("add an item while all replicas are down", () => _hasAddedWithoutReplicas)
        {
            Hint = "Click A, B and C to crash them. Who could take their places?",
            Lesson = "The put needs any W nodes, replicas or not. D and E keep the cart with hints, and hand it "
                + "over when the replicas are back. This is a sloppy quorum.",
            SolutionScript = """
                seed 1 until 0.25s
                1ms crash A — The first replica is down.
                2ms crash B — So is the second.
                3ms crash C — Now no replica is left.
                4ms c2 add eggs — c2 gets no answer from C, and will try the next node.
                """,
        },
        new("miss an add that has finished", () => _hasReadOldCart)
        {
            Hint = "A get sees a put only if they share a node. Can two groups of two nodes avoid each other?",
            Lesson = "R + W > N makes two quorums overlap only if both come from the same N nodes. With fallback nodes "
                + "they need not, so Dynamo is not linearizable.",
            SolutionScript = $"""
                seed 1
                1ms c1 {SplitMove} — Each side has at least two nodes.
                2ms c1 add milk — A and B store the milk.
                50ms c2 view cart — C can ask only D and E.
                """,
        },
        new("give one node three siblings", () => _captions.MaxSiblings >= 3)
        {
            Hint = "You need three puts whose writers have not seen each other's. One user can press two buttons.",
            Lesson = "Each put came from the same empty cart, so none replaces another. The next get returns all "
                + "three, and the next put replaces them with one.",
            SolutionScript = """
                seed 1
                1ms c1 add milk — c1 starts to read the empty cart.
                2ms c1 add tea — So does a second window of c1.
                3ms c2 add eggs — And so does c2.
                """,
        },
        new("lose an item although siblings are kept", () => BreaksWithout(nameof(DynamoRules.DotPerWrite)))
        {
            Hint = "Which clocks do two puts get, if both have read the same cart and both go to A?",
            Lesson = "The puts got [A:1] and [A:2], so the second seemed to know the first. The paper's clocks can't "
                + "tell two writers at one node apart. A dot for each write can.",
            SolutionScript = """
                seed 1; without DotPerWrite
                1ms c1 add milk — c1 starts to read the empty cart.
                2ms c1 add tea — So does a second window of c1.
                """,
            HowRulePrevents = ExplainKeptSibling,
        },
    ];

    private IReadOnlyList<NodeId> Replicas => _picture.Replicas;

    /// <summary>Whether A and B have no working link to any other node.</summary>
    private bool IsSplit
    {
        get
        {
            var leftSide = Cluster.Servers.Take(2);
            var rightSide = Cluster.Servers.Skip(2);
            return leftSide.All(left => rightSide.All(right => !Run.Network.Connects(left, right)));
        }
    }

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(DynamoRules.KeepSiblings) => "Replace only the versions that the writer had seen",
        nameof(DynamoRules.ObservedRemove) => "Remember which adds were removed",
        nameof(DynamoRules.DotPerWrite) => "Give each write a dot of its own",
        nameof(DynamoRules.SloppyQuorum) => "Let other nodes stand in for replicas",
        _ => "Hand hinted copies over to their replicas",
    };

    protected override DynamoCluster Boot(Schedule schedule, DynamoRules rules)
    {
        var options = new DynamoOptions
        {
            N = ReadSlider("N", defaultValue: 3),
            R = ReadSlider("R", defaultValue: 2),
            W = ReadSlider("W", defaultValue: 2),
            Timeout = 15.Milliseconds(),
            HandOffEvery = 3 * VirtualTimePerSecond,
            CompareEvery = 12 * VirtualTimePerSecond,
            GossipEvery = 1.Hours(),
        };
        if (options.FindMistake(NodeCount) is { } mistake) throw new FormatException(mistake);
        var network = new NetworkOptions { Delay = Delay.Constant(4.Milliseconds()) };
        var dynamo = new DynamoCluster(NodeCount, clients: 2, schedule, rules, options, network);
        _picture = new(dynamo);
        _captions = new(dynamo, rules);
        dynamo.Run.Always(dynamo.FindViolation);
        return dynamo;
    }

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is not DynamoServer server) return new("");
        if (Replicas.Contains(server.Self)) return new("replica");
        if (server.Copies.Any(copy => copy.Hints.Count > 0)) return new("fallback", Emphasis.Active);
        return new("");
    }

    /// <summary>
    /// Gossip is not drawn. A message with an empty label is drawn without words.
    /// </summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        Gossip or GossipReply => null,
        ClientPut or Forward or Store or Versions or FetchReply or Written or Unavailable =>
            Words.Cut(Run.View.Label(message), MaxLabelLength),
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Update();
        return _captions.Explain(record);
    }

    private static string? ExplainKeptSibling(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Sent, Message: Store store }) return null;
        if (!store.Siblings.Versions.Any(version => version.HasGap)) return null;
        return $"The new version's context lacks {record.Node}'s last dot, so both versions stay.";
    }

    private int ReadSlider(string name, int defaultValue) => ReadInput(name, defaultValue, MinQuorumSize, NodeCount);

    /// <summary>Splits or heals the network, as a move of the first client that is up.</summary>
    private ButtonView DrawNetworkButton()
    {
        var action = IsSplit ? HealMove : SplitMove;
        var moves = Cluster.Clients.Where(client => Run[client].IsUp).Select(client => $"{client} {action}");
        return new(Words.Capitalize(action)) { Move = moves.FirstOrDefault() };
    }

    private StackView DrawQuorumSliders()
    {
        var options = Cluster.Options;
        return StackView.Row(DrawSlider("N", options.N), DrawSlider("R", options.R), DrawSlider("W", options.W));
    }

    /// <summary>The name serves both as the script's input and as the label.</summary>
    private static SliderView DrawSlider(string name, int value) => new(name, name, value, MinQuorumSize, OneToFive);

    private static ClientOperation MakeRemoveButton(NodeId name, string item) =>
        DynamoCluster.MakeOperation(name, $"remove {item}", client => client.RemoveFromCart(item));

    private ClientOperation MakeAddButton(NodeId name, string item) => new(name, $"add {item}", async process =>
    {
        var client = (DynamoClient)process;
        await client.AddToCart(item);

        var versions = client.SeenVersionsOf(CartKey).Versions;
        var areAllReplicasDown = !Replicas.Any(replica => Run[replica].IsUp);
        var isCoordinatedByFallback = versions.Count == 1 && !Replicas.Contains(versions[0].Dot.Node);
        if (areAllReplicasDown && isCoordinatedByFallback) _hasAddedWithoutReplicas = true;
        return "done";
    });

    private ClientOperation MakeViewButton(NodeId name) => new(name, "view cart", async process =>
    {
        var client = (DynamoClient)process;
        var finishedAdds = Cluster.Ledger.Entries.Where(put => put.IsAcknowledged && put.Change!.IsAdd).ToList();
        var items = await client.ViewCart();

        var missedPuts = Cluster.Ledger.FindMissingPuts(client.SeenVersionsOf(CartKey).Versions);
        if (missedPuts.Any(finishedAdds.Contains)) _hasReadOldCart = true;
        return DynamoDiagrams.FormatItems(items);
    })
    {
        IsRead = true,
    };
}
