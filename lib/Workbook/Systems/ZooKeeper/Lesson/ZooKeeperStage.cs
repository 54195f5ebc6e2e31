using System.Globalization;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ZooKeeper;

/// <summary>Lecture 9's stage: a lock that ends with its session, and local reads (§2).</summary>
public sealed class ZooKeeperStage() : SystemStage<ZooKeeperCluster, ZooKeeperRules>(ZooKeeperRules.Table)
{
    /// <summary>The znode that clients write and read.</summary>
    internal const string PathOfX = "/x";

    private const int InitialValue = 1;

    private static readonly ZooKeeperOptions Timing = new()
    {
        SessionTimeout = 1200.Milliseconds(),
        Tick = 200.Milliseconds(),
        Raft = new()
        {
            HeartbeatInterval = 300.Milliseconds(),
            ElectionTimeoutMin = 800.Milliseconds(),
            ElectionTimeoutMax = 1200.Milliseconds(),
            TellCommitsAtOnce = true,
        },
    };

    private LockQueue _queue = null!;
    private ZooKeeperStagePicture _picture = null!;
    private ZooKeeperCaptions _captions = null!;
    private int _lastSentValue = InitialValue;
    private int _lastWrittenValue = InitialValue;
    private bool _hasReadStale;

    protected internal override string Title => "Who is in charge?";

    protected internal override string FreePlayPrompt =>
        "Take the lock and crash its holder. Or cut a link, write x at one server, and read it at another.";

    protected internal override string Introduction =>
        "Three servers keep copies of the queue, and of a value x. The client with the lowest znode has the lock.";

    protected internal override IEnumerable<StageScenario> Scenarios => [ZooKeeperStageScenarios.WaiterDies];

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw(Violation);

    protected internal override string VisibleMachines => "c1 c2 c3 s2 s3 s1";

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob, c3 Carol";

    protected internal override string LinkedGroups => "s1 s2 s3, c1 s2, c2 s3, c3 s1";

    protected internal override TimeSpan VirtualTimePerSecond => 200.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(ZooKeeperRules.LookAgainAfterEvent),
        nameof(ZooKeeperRules.ReadsWaitForOwnWrites),
        nameof(ZooKeeperRules.CheckAgainstPending));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateButton("c1", "write x", WriteX),
        CreateButton("c1", "read x", ReadX),
        CreateButton("c1", "lock/unlock", _queue.LockOrUnlock),
        CreateButton("c2", "read x", ReadX),
        CreateButton("c2", "sync, read", SyncAndRead),
        CreateButton("c2", "lock/unlock", _queue.LockOrUnlock),
        CreateButton("c3", "lock/unlock", _queue.LockOrUnlock),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read an old x after a write is done", () => _hasReadStale)
        {
            Hint = "A server answers reads from its own copy. Does a write have to reach every copy before it is done?",
            Lesson = "ZooKeeper allows this stale read. Each server answers reads alone, so more servers answer more "
                + "reads. A client that needs the latest value first asks its server to catch up, with a sync.",
            SolutionScript = """
                seed 1 until 0.2s
                1ms cut s1 s3 — Keep the next write away from c2's server.
                10ms c1 write x — s1 and s2 are a majority without it.
                100ms c2 read x — The write is done. Does c2 see it?
                """,
        },
        new("get two holders of the lock, with all rules on", () => DisabledRule == "" && _queue.Holders.Count > 1)
        {
            Hint = "How does ZooKeeper know that a holder is dead? Could it be wrong?",
            Lesson = "ZooKeeper can't tell a silent client from a dead one. It refuses the old holder's writes, "
                + "because that session is over. Any other store that the lock protects must refuse them, too. "
                + "This is called fencing.",
            SolutionScript = """
                seed 1 until 1.8s
                1ms c1 lock/unlock — c1 takes the lock.
                100ms c2 lock/unlock — c2 waits for it.
                220ms isolate c1 — c1 stays alive, but nobody hears her.
                """,
        },
        new("make c1 miss her own write", () => Violation?.Property == ZooKeeperProperties.OwnWrites)
        {
            Hint = "Compare how far a write and a read must travel. A client need not wait for an answer.",
            Lesson = "The read overtook the write. Real ZooKeeper runs each client's requests in the order in which "
                + "they were sent: FIFO client order. You may miss the writes of others, but never your own.",
            SolutionScript = """
                seed 1 until 0.15s; without ReadsWaitForOwnWrites
                1ms c1 write x — The write must travel to the leader and back.
                8ms c1 read x — The read goes only as far as s2.
                """,
            HowRulePrevents = record => _captions.IsReadQueued(record) && record.Peer.Name == "c1"
                ? $"{record.Node} holds the read back until c1's earlier request is done."
                : null,
            WhyTooLate = ExplainFinishedWrite,
        },
        new("give two clients the same number", () => _picture.DuplicateNumber is not null)
        {
            Hint = "The leader takes the next number from its tree. When does a new znode appear in that tree?",
            Lesson = "The first create was not committed yet, so the leader gave out its number again. "
                + "A real leader checks each write against the state that all earlier writes will produce.",
            SolutionScript = """
                seed 1 until 0.15s; without CheckAgainstPending
                1ms c1 lock/unlock — c1 asks through s2.
                5ms c2 lock/unlock — c2 asks through s3, before c1's create is committed.
                """,
            HowRulePrevents = ExplainPendingCreate,
            WhyTooLate = ExplainCommittedCreate,
        },
    ];

    /// <summary>The number in the data of <see cref="PathOfX"/>.</summary>
    internal static int ValueOf(string data) => int.Parse(data, CultureInfo.InvariantCulture);

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(ZooKeeperRules.LookAgainAfterEvent) => "Look again after waking up",
        nameof(ZooKeeperRules.ReadsWaitForOwnWrites) => "A read waits for its client’s writes",
        _ => "Check against pending writes",
    };

    protected override ZooKeeperCluster Boot(Schedule schedule, ZooKeeperRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new ZooKeeperCluster(servers: 3, clients: 3, schedule, rules, Timing, network);
        _queue = new(cluster);
        _picture = new(cluster, _queue);
        _captions = new(cluster, _queue, _picture.OwnerOf);
        return cluster.Create(PathOfX, $"{InitialValue}").Create(LockQueue.Root).RunFor(5.Milliseconds());
    }

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is not ZooKeeperClient client)
        {
            return Cluster.Raft[process.Self].Role switch
            {
                Role.Leader => new("leader", Emphasis.Leader),
                Role.Candidate => new("has no leader"),
                _ => new("follower"),
            };
        }

        return new(client.State switch
        {
            SessionState.Connected => $"uses {client.Server}",
            SessionState.Expired => "session expired",
            _ => "seeks a server",
        });
    }

    protected internal override string? LabelOf(Message message) => message switch
    {
        Packet packet => LabelOf(packet.Content),
        Forward forward => LabelOf(forward.Request),
        Create => "create a znode",
        Delete => "delete my znode",
        GetChildren => "list the queue",
        Exists exists => $"watch znode {Recipes.SequenceOf(exists.Path)}",
        SetData write => $"write x = {write.Data}",
        GetData { Path: PathOfX } => "read x",
        GetData => "check my znode",
        Sync => "sync",
        Synced => "catch up to here",
        Notification deletion => $"znode {Recipes.SequenceOf(deletion.Path)} is gone",
        Expired => "session expired",
        ZooKeeperReply { Data: { } value, Stat: null or { Owner: 0 } } => $"x = {value}",
        ZooKeeperReply { Path: { } path } => $"znode {Recipes.SequenceOf(path)}",
        ZooKeeperReply { Children: not null } => "the queue",
        // Unlike the queue's znodes, x has no owner. So this answers a write of x.
        ZooKeeperReply { Stat.Owner: 0 } => "done",
        AppendEntries { Entries: [_, ..] } => "copy",
        // A reply that confirms new entries is drawn without words, and any other is hidden.
        AppendEntriesReply reply => reply.MatchIndex > reply.PrevLogIndex ? "" : null,
        ActiveSessions => null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Node.Name is null) return null;
        var process = Run[record.Node].Process;
        _picture.TrackProcess(process);
        if (process is ZooKeeperClient client) _queue.TrackWatch(client, record);

        if (Violation is null) Violation = FindLockViolation();
        else Violation = Violation with { Message = DescribeHarm() ?? Violation.Message };
        return _captions.Explain(record);
    }

    /// <summary>The properties are checked after every event, so answers need no judge.</summary>
    protected internal override Violation? Judge() => null;

    private static ClientOperation CreateButton(
        NodeId name, string text, Func<ZooKeeperClient, Task<string>> request) =>
        new(name, text, process =>
        {
            var client = (ZooKeeperClient)process;
            client.BeginSession();
            return request(client);
        });

    private static string DescribeFailure(ZooKeeperReply reply) =>
        reply.Error == ErrorCode.SessionExpired ? "session expired" : "connection lost";

    private string? ExplainFinishedWrite()
    {
        if (DisabledRule != nameof(ZooKeeperRules.ReadsWaitForOwnWrites) || Violation is not null) return null;

        var isLastWriteDone = _lastWrittenValue > InitialValue && _lastWrittenValue == _lastSentValue;
        return isLastWriteDone ? "c1's write is done, so every read of c1 will see it." : null;
    }

    private string? ExplainPendingCreate(TraceRecord record)
    {
        if (_captions.FindLoggedWrite(record) is not CreateTxn create) return null;

        var committedRoot = Cluster.Server(record.Node).Tree[LockQueue.Root]!;
        if (Recipes.SequenceOf(create.Path) <= committedRoot.NextSequence) return null;
        return $"{record.Node} knows that another create is under way, and gives this one the next number.";
    }

    private string? ExplainCommittedCreate()
    {
        if (DisabledRule != nameof(ZooKeeperRules.CheckAgainstPending)) return null;
        if (_queue.Holders.Count == 0 || LockQueue.ListPaths(_picture.Tree).Count() != 1) return null;
        return "The first znode is committed, so the leader will not give out its number again.";
    }

    private Violation? FindLockViolation() => _picture.DuplicateNumber is { } number
        ? new(ZooKeeperProperties.LinearizableWrites, $"Two clients have the number {number}.")
        : _queue.FindTwoHolders(_picture.Tree);

    /// <summary>
    /// Words the violation anew, because the checker's message names zxids, which the stage does
    /// not show. Null keeps the message.
    /// </summary>
    private string? DescribeHarm() => DisabledRule switch
    {
        nameof(ZooKeeperRules.ReadsWaitForOwnWrites) =>
            "A client sent a write and then a read, but the read shows the state from before that write.",
        nameof(ZooKeeperRules.CheckAgainstPending) when _picture.DuplicateNumber is null =>
            "The leader has based two writes on the same old state: the second ignores the first.",
        _ => null,
    };

    private async Task<string> WriteX(ZooKeeperClient client)
    {
        _lastSentValue++;
        var value = _lastSentValue;
        _picture.ShowWrite(client.Self, value, isDone: false);
        var reply = await client.SetData(PathOfX, $"{value}");
        if (!reply.IsOk) return DescribeFailure(reply);
        _lastWrittenValue = value;
        _picture.ShowWrite(client.Self, value, isDone: true);
        return $"x is now {value}";
    }

    private async Task<string> ReadX(ZooKeeperClient client)
    {
        var valueBeforeRead = _lastWrittenValue;
        var reply = await client.GetData(PathOfX);
        if (reply.Data is not { } data) return DescribeFailure(reply);

        var value = ValueOf(data);
        var isStale = value < valueBeforeRead;
        _hasReadStale |= isStale;
        _picture.ShowRead(client.Self, value, isStale);
        return data;
    }

    private async Task<string> SyncAndRead(ZooKeeperClient client)
    {
        var reply = await client.Sync();
        if (!reply.IsOk) return DescribeFailure(reply);
        return await ReadX(client);
    }
}
