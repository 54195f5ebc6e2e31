using Workbook.KeyValue;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// Lab 4's stage: a shard moves while a client uses it. Each group is one server, and only the two
/// shards that hold a key are shown.
/// </summary>
public sealed class ShardStage()
    : SystemStage<ShardedKeyValueCluster, ShardedKeyValueRules>(ShardedKeyValueRules.Table)
{
    internal const string X = AppendedLetters.Key, Y = "y";

    private static readonly Property NeverLost =
        new("Durability", "Some group always has a copy of each shard.", "A shard is lost");

    internal static readonly int ShardOfX = Configuration.ShardOf(X);

    private readonly AppendedLetters _letters = new();
    private ShardStageExplanation _explanation = null!;

    protected internal override string Title => "Which group has the key?";

    protected internal override string Invitation =>
        "Move x from one group to the other while c1 appends letters to it. Can you lose a letter, or double one?";

    protected internal override string Introduction =>
        "Keys are divided into shards. Group 1 serves x's shard, and group 2 serves y's. Here a group is one server.";

    protected internal override string Opening => """
        seed 1 until 0.55s
        1ms c1 append
        50ms admin x to 2a — Suppose that group 1 is too busy. Give x's shard to group 2.
        400ms c1 get x — Nobody has told c1 about the move. Will it find x?
        """;

    protected internal override string Layout => "c1 s1 admin / Group 1: 1a | Group 2: 2a";

    protected internal override string Cables => "c1 s1 1a 2a, admin s1";

    protected internal override TimeSpan Pace => 100.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(ShardedKeyValueRules.ServeOnlyArrivedShards),
        nameof(ShardedKeyValueRules.KeepUntilInstalled),
        nameof(ShardedKeyValueRules.MoveDuplicateTable),
        nameof(ShardedKeyValueRules.ServeOtherShardsMeanwhile));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        .. _letters.Buttons("c1"),
        new("c1", "get y", async process => StoreWords.Of(await ((StoreClient)process).Get(Y))) { IsRead = true },
        .. Cluster.Groups.Select(group =>
            new ClientOperation(ShardedKeyValueCluster.Admin, $"x to {group.Servers[0]}", async process =>
            {
                await ((Administrator)process).Move(ShardOfX, group.Id);
                return "";
            })),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read y while x is stuck between the groups", () => _explanation.IsServedMeanwhile)
        {
            Hint = "Crash 1a, and move x to 2a. When 2a waits for x, get y.",
            Lesson = "Each shard has a state of its own. A group that waits for one shard keeps serving the others, "
                + "so a dead group does not stop the whole store.",
            Solution = """
                seed 1 until 0.35s
                1ms crash 1a — Only group 1 has x.
                10ms admin x to 2a — The controller can assign x, but it has no data.
                270ms c1 get y — 2a is waiting for x. Does it still answer for y?
                """,
        },
        new("make c1 read an x that has lost its letters", () => _letters.Missed is not null)
        {
            Hint = "Crash 1a, and move x to 2a. Then get x, and wait until c1 tries the new owner.",
            Lesson = "Owning a shard is not the same as having it. A real group refuses requests until the data has "
                + "arrived, even if the client must wait for a long time.",
            Solution = """
                seed 1 until 0.75s; without ServeOnlyArrivedShards
                1ms crash 1a — Now x can't leave group 1.
                10ms admin x to 2a — 2a will own x without having it.
                50ms c1 get x — c1 will give up on 1a, and try the new owner.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: Get { Key: X } }
                && StateAt(record.Node) == ShardState.Awaited
                    ? $"{record.Node} owns x, but it sends c1 away until the data has arrived."
                    : null,
        },
        new("lose x for ever by losing one message", () => Broken?.Property == NeverLost)
        {
            Hint = "Move x to 2a. Catch the message that carries x from 1a to 2a, and lose it.",
            Lesson = "A message that is sent may never arrive. A real group keeps its frozen copy until the new owner "
                + "says that the shard is safe in its own log.",
            Solution = """
                seed 1 until 0.4s; without KeepUntilInstalled
                1ms admin x to 2a — Start the move.
                74ms lose message 1 from 1a to 2a — This message holds the only copy of x.
                """,
            Stopped = record => record is { Kind: TraceKind.Dropped, Message: ShardContents }
                ? $"{record.Peer} keeps a frozen copy until {record.Node} confirms, so {record.Node} can ask again."
                : null,
        },
        new("make one append happen in both groups", () => Broken?.Property == StoreJudge.ExactlyOnce)
        {
            Hint = "Append, and lose the answer “done”. Move x to 2a before c1 asks again: pause if you need time.",
            Lesson = "The new owner did not know that the old one had executed this request. "
                + "So a shard must travel together with its duplicate table: each client's last request and answer.",
            Solution = """
                seed 1 until 0.7s; without MoveDuplicateTable
                1ms c1 append — Append one B.
                16ms lose message 2 from 1a to c1 — The append is done, but c1 will not hear that.
                30ms admin x to 2a — Move x before c1 asks again.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: Append append }
                && StateAt(record.Node) == ShardState.Served && _explanation.ExecutedBy(append) != record.Node
                    ? $"The duplicate table moved with x, so {record.Node} knows that #{append.Sequence} is done."
                    : null,
        },
    ];

    protected override ShardedKeyValueCluster Boot(Schedule schedule, ShardedKeyValueRules rules)
    {
        var options = new ShardedKeyValueOptions
        {
            LookForConfigurationEvery = 200.Milliseconds(),
            RetryAfter = 600.Milliseconds(),
            Rest = 50.Milliseconds(),
        };
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new ShardedKeyValueCluster(2, 1, schedule, rules, options, network, replicas: 1);
        cluster.Join(1, 2).RunFor(250.Milliseconds()).Put(Y, "hi").Put(X, AppendedLetters.First);
        _explanation = new(this, cluster);
        return cluster;
    }

    protected internal override Violation? Judge() => _letters.Missed ?? base.Judge();

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "admin" ? Shape.Person : base.ShapeOf(machine);

    protected internal override MachineLook Look(Process process) => process switch
    {
        Replica { Service: ShardServer server } => LookOf(server),
        Replica { Service: ShardController { Configurations: [.., var latest] } } =>
            new MachineLook("controller")
                .With($"config {latest.Num}", [new($"x: {Owner(latest, X)}", 0), new($"y: {Owner(latest, Y)}", 1)]),
        StoreClient client => new("client", client.IsWaiting ? Emphasis.Active : Emphasis.None),
        _ => new("moves shards"),
    };

    protected internal override string? Label(Message message) => message switch
    {
        KeyValueRequest or KeyValueReply => AppendedLetters.Label(message),
        Move move => $"x to {move.Group}a",
        Query { Num: < 0 } => "who has what?",
        Configuration answer when !IsOldNews(answer) => $"{Owner(answer, X)} owns x",
        FetchShard => "send me x",
        ShardContents contents => $"x = {contents.Data.GetValueOrDefault(X)}",
        ReleaseShard => "x has arrived",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Dropped, Message: ShardContents }
            && Without == nameof(ShardedKeyValueRules.KeepUntilInstalled))
        {
            Broken ??= new(NeverLost, $"x is gone for ever: {record.Peer} deleted it, and {record.Node} never got it.");
        }

        if (record.Node.Name is null || Run[record.Node].Process is not Replica replica) return null;
        if (replica.Service is ShardServer server)
        {
            if (record is { Kind: TraceKind.Delivered, Message: KeyValueRequest { Key: X } })
                Broken ??= _letters.Doubled(server.Self, server.Shards[ShardOfX].Contents.Data.GetValueOrDefault(X));
            return _explanation.Explain(server, record);
        }

        if (record is not { Kind: TraceKind.Delivered, Message: Move }) return null;
        var sentence = $"The controller writes configuration {Cluster.Latest.Num}: {Owner(Cluster.Latest, X)} owns x. "
            + "The groups will find out when they next ask.";
        return Once(sentence);
    }

    private static NodeId Owner(Configuration configuration, string key) => configuration.ServersOf(key)[0];

    private static IEnumerable<Chip> Chips(ShardContents contents) =>
        contents.Data.Select(pair => new Chip($"{pair.Key} = {pair.Value}", pair.Key == X ? 0 : 1));

    private static MachineLook LookOf(ShardServer server)
    {
        var isWaiting = server.Shards[ShardOfX].State == ShardState.Awaited;
        return new MachineLook($"config {server.Current.Num}", isWaiting ? Emphasis.Active : Emphasis.None)
            .With("has", server.Shards.SelectMany(shard => Chips(shard.Contents)))
            .With("waits for", isWaiting ? [new(X, 0, IsTentative: true)] : [])
            .With("frozen", server.Kept.SelectMany(kept => Chips(kept.Contents)).Select(chip => new Chip(chip.Text)))
            .With("done on x", AppendedLetters.Chips(server.Shards[ShardOfX].Contents.Sessions));
    }

    /// <summary>Whether a group has asked for a configuration that does not exist yet.</summary>
    private bool IsOldNews(Configuration answer) => Run.Requests.Count == 0
        || Run.Trace.Since(Run.Trace.Total - 1).Any(last => last.Message is Query query && query.Num > answer.Num);

    private ShardState StateAt(NodeId server) => Cluster[server].Shards[ShardOfX].State;
}
