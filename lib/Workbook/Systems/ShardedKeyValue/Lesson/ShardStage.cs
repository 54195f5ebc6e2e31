using Workbook.Clusters;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// Lab 4's stage: a shard moves while a client uses it. Each group is one server, and only two of
/// the ten shards hold a key.
/// </summary>
public sealed class ShardStage()
    : SystemStage<ShardedKeyValueCluster, ShardedKeyValueRules>(ShardedKeyValueRules.Table)
{
    internal const string X = AppendedLetters.Key;
    internal const string Y = "y";

    internal static readonly Property NeverLost =
        new("Durability", "Some group always has a copy of each shard.", "A shard is lost");

    internal static readonly int ShardOfX = Configuration.ShardOf(X);

    private readonly AppendedLetters _letters = new();
    private ShardCaptions _captions = null!;
    private ShardStagePicture _picture = null!;

    protected internal override string Title => "Which group has the key?";

    protected internal override string FreePlayPrompt =>
        "Move x from one group to the other while c1 appends letters to it. Can you lose a letter, or double one?";

    protected internal override string Introduction =>
        "Keys are divided into shards. Group 1 serves x's shard, and group 2 serves y's. Here a group is one server.";

    protected internal override IEnumerable<StageScenario> Scenarios => ShardStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw(Violation);

    protected internal override string VisibleMachines => "c1 s1 admin 1a 2a";

    protected internal override string PeopleAtMachines => "c1 Alice";

    /// <summary>Commas separate groups. Within a group, every two machines have a link.</summary>
    protected internal override string LinkedGroups => "c1 s1 1a 2a, admin s1";

    protected internal override TimeSpan VirtualTimePerSecond => 100.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(ShardedKeyValueRules.ServeOnlyArrivedShards),
        nameof(ShardedKeyValueRules.KeepUntilInstalled),
        nameof(ShardedKeyValueRules.MoveDuplicateTable),
        nameof(ShardedKeyValueRules.ServeOtherShardsMeanwhile));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        .. _letters.CreateButtons("c1"),
        new("c1", "get y", GetY) { IsRead = true },
        .. Cluster.Groups.Select(CreateMoveButton),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read y while x is stuck between the groups", () => _captions.HasServedYDuringMove)
        {
            Hint = "A move needs both groups. Which of them can you do without, if you want y?",
            Lesson = "Each shard has a state of its own. A group that waits for one shard keeps serving the others, "
                + "so a dead group does not stop the whole store.",
            SolutionScript = """
                seed 1 until 0.35s
                1ms crash 1a — Only group 1 has x.
                10ms admin x to 2a — The controller can assign x, but it has no data.
                270ms c1 get y — 2a is waiting for x. Does it still answer for y?
                """,
            WhyTooLate = () => HasMoved ? "x has arrived at 2a, so it is no longer stuck." : null,
        },
        new("make both groups wait for x at the same time", () => _picture.AreBothWaiting)
        {
            Hint = "The controller does not wait for one move to finish before it accepts the next.",
            Lesson = "This is no deadlock. Group 1 keeps its frozen copy, and group 2 finishes one configuration "
                + "before it starts the next. When the groups can talk again, x goes there and comes back.",
            SolutionScript = """
                seed 1 until 0.7s
                1ms cut 1a 2a — Now x can't travel.
                10ms admin x to 2a — Group 2 will wait for x.
                270ms admin x to 1a — Change your mind.
                """,
            WhyTooLate = () => HasMoved ? "x has arrived at 2a, so group 2 no longer waits." : null,
        },
        new("lose x forever by losing one message", () => Violation?.Property == NeverLost)
        {
            Hint = "Watch a move slowly. Is there a moment when neither group has x?",
            Lesson = "A message that is sent may never arrive. A real group keeps its frozen copy until the new owner "
                + "says that the shard is safe in its own log.",
            SolutionScript = """
                seed 1 until 0.4s; without KeepUntilInstalled
                1ms admin x to 2a — Start the move.
                110ms lose message 1 from 1a to 2a — This message holds the only copy of x.
                """,
            WhyTooLate = () => HasMoved ? "The message with x has arrived, and 2a has stored it." : null,
            HowRulePrevents = record => record is { Kind: TraceKind.Dropped, Message: ShardContents }
                ? $"{record.Peer} keeps a frozen copy until {record.Node} confirms, so {record.Node} can ask again."
                : null,
        },
        new("make one append happen in both groups", () => Violation?.Property == StoreJudge.ExactlyOnce)
        {
            Hint = "When does c1 send the same append twice? And who must get the second one?",
            Lesson = "The new owner did not know that the old one had executed this request. "
                + "So a shard must travel together with its duplicate table: each client's last request and answer.",
            SolutionScript = """
                seed 1 until 0.7s; without MoveDuplicateTable
                1ms c1 append — Append one B.
                16ms lose message 2 from 1a to c1 — The append is done, but c1 will not hear that.
                30ms admin x to 2a — Move x before c1 asks again.
                """,
            WhyTooLate = ExplainAnsweredAppend,
            HowRulePrevents = ExplainDetectedDuplicate,
        },
    ];

    /// <summary>Whether x, which starts in group 1, is served by group 2.</summary>
    private bool HasMoved => _picture.IsServingX("2a");

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(ShardedKeyValueRules.ServeOnlyArrivedShards) => "Serve a shard only after it has arrived",
        nameof(ShardedKeyValueRules.KeepUntilInstalled) => "Keep a copy until the new owner has it",
        nameof(ShardedKeyValueRules.MoveDuplicateTable) => "Move the duplicate table, too",
        _ => "Serve other shards during a move",
    };

    protected override ShardedKeyValueCluster Boot(Schedule schedule, ShardedKeyValueRules rules)
    {
        var options = new ShardedKeyValueOptions
        {
            ConfigurationPollInterval = 200.Milliseconds(),
            RetryAfter = 600.Milliseconds(),
            Backoff = 50.Milliseconds(),
        };
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new ShardedKeyValueCluster(
            groups: 2, clients: 1, schedule, rules, options, network, replicas: 1);
        cluster.Join(1, 2).RunFor(250.Milliseconds()).Put(Y, "hi").Put(X, AppendedLetters.FirstLetter);
        _captions = new(this, cluster);
        _picture = new(cluster, _letters);
        return cluster;
    }

    protected internal override Violation? Judge() => _letters.StaleRead ?? base.Judge();

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "admin" ? Shape.Person : base.ShapeOf(machine);

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        Replica { Service: ShardServer server } => new($"knows config {server.CurrentConfiguration.Num}",
            server.Shards[ShardOfX].State == ShardState.Awaited ? Emphasis.Active : Emphasis.None),
        Replica => new("controller"),
        StoreClient client => client.IsWaiting ? new("waits", Emphasis.Active) : new("client"),
        _ => new(""),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        KeyValueRequest or KeyValueReply => AppendedLetters.LabelOf(message),

        // Group 2's only server is 2a. A query with a negative number asks for the latest
        // configuration.
        Move move => $"x to {move.Group}a",
        Query { Num: < 0 } => "who has what?",
        Configuration answer when !IsOldNews(answer) => $"{OwnerOf(answer, X)} owns x",
        FetchShard => "send me x",
        ShardContents contents => $"x = {contents.Data.GetValueOrDefault(X)}",
        ReleaseShard => "x has arrived",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Observe(record);
        if (record is { Kind: TraceKind.Dropped, Message: ShardContents }
            && DisabledRule == nameof(ShardedKeyValueRules.KeepUntilInstalled))
        {
            Violation ??= new(
                NeverLost, $"x is gone forever: {record.Peer} deleted it, and {record.Node} never got it.");
        }

        // A record that belongs to no machine has no node name.
        if (record.Node.Name is null || Run[record.Node].Process is not Replica replica) return null;
        if (replica.Service is ShardServer server)
        {
            if (record is { Kind: TraceKind.Delivered, Message: KeyValueRequest { Key: X } })
            {
                var value = server.Shards[ShardOfX].Contents.Data.GetValueOrDefault(X);
                Violation ??= _letters.FindDoubledLetter(server.Self, value);
            }

            return _captions.Explain(server, record);
        }

        if (record is not { Kind: TraceKind.Delivered, Message: Move }) return null;
        var owner = OwnerOf(Cluster.LatestConfiguration, X);
        var sentence = $"The controller writes configuration {Cluster.LatestConfiguration.Num}: {owner} owns x. "
            + "The groups will find out when they next ask.";
        return OnlyFirstTime(sentence);
    }

    private static async Task<string> GetY(Process client)
    {
        var reply = await ((StoreClient)client).Get(Y);
        return StoreWords.Of(reply);
    }

    private static ClientOperation CreateMoveButton(Group group) =>
        new(ShardedKeyValueCluster.Admin, $"x to {group.Servers[0]}", async process =>
        {
            await ((Administrator)process).Move(ShardOfX, group.Id);
            return "";
        });

    private string? ExplainAnsweredAppend()
    {
        if (Violation is not null) return null;
        var lastAppend = Run.Requests.LastOrDefault(request => request.Operation.Name == "append");
        return lastAppend?.Answer is null ? null : "c1 has the answer, and will not send that append again.";
    }

    private string? ExplainDetectedDuplicate(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: Append append }) return null;
        if (StateOfXAt(record.Node) != ShardState.Served) return null;
        if (_captions.ExecutorOf(append) == record.Node) return null;
        return $"The duplicate table moved with x, so {record.Node} knows that #{append.Sequence} is done.";
    }

    private static NodeId OwnerOf(Configuration configuration, string key) => configuration.ServersOf(key)[0];

    /// <summary>
    /// Whether the controller's answer tells nothing new, and so needs no label. That is so before
    /// the student's first request, and if the query just received asks for a configuration that
    /// does not exist yet.
    /// </summary>
    private bool IsOldNews(Configuration answer)
    {
        if (Run.Requests.Count == 0) return true;
        var latestRecords = Run.Trace.Since(Run.Trace.Total - 1);
        return latestRecords.Any(record => record.Message is Query query && query.Num > answer.Num);
    }

    private ShardState StateOfXAt(NodeId server) => Cluster[server].Shards[ShardOfX].State;
}
