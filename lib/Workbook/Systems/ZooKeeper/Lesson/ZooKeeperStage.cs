using System.Globalization;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Lecture 9's stage: a lock that ends with its session, and local reads (§2).</summary>
public sealed class ZooKeeperStage() : SystemStage<ZooKeeperCluster, ZooKeeperRules>(ZooKeeperRules.Table)
{
    /// <summary>The stage's two znodes.</summary>
    internal const string X = "/x", Lock = "/lock";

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

    /// <summary>The session in which each client was told that it has the lock.</summary>
    private readonly Dictionary<ZooKeeperClient, long> _holders = [];
    private readonly HashSet<ZooKeeperClient> _busy = [];
    private ZooKeeperStageExplanation _explanation = null!;
    private int _lastSent = 1;
    private int _lastDone = 1;
    private bool _hasReadStale;

    protected internal override string Title => "Who holds the lock?";

    protected internal override string Invitation =>
        "Take the lock and crash its holder. Or cut a cable, write x at one server, and read it at another.";

    protected internal override string Introduction =>
        "Three servers keep copies of tiny files, called znodes. The client that creates the znode /lock has the lock.";

    protected internal override string Opening => """
        seed 1 until 1.7s
        1ms c1 lock/unlock
        80ms c2 lock/unlock — c2 wants the lock, too, and it asks another server.
        190ms crash c1 — A dead client can't unlock. Must c2 wait for ever?
        """;

    protected internal override string Layout => "c1 c2 / s2 . s3 / s1";

    protected internal override string Cables => "s1 s2 s3, c1 s2, c2 s3";

    protected internal override TimeSpan Pace => 200.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(ZooKeeperRules.ReadsWaitForOwnWrites),
        nameof(ZooKeeperRules.CheckAgainstPending));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        Button("c1", "write x", Write),
        Button("c1", "read x", Read),
        Button("c1", "lock/unlock", LockOrUnlock),
        Button("c2", "read x", Read),
        Button("c2", "sync, read", SyncAndRead),
        Button("c2", "lock/unlock", LockOrUnlock),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read an old x after a write is done", () => _hasReadStale)
        {
            Hint = "c2 reads from s3. Cut the cable between s1 and s3, let c1 write, and then let c2 read.",
            Lesson = "ZooKeeper allows this stale read. Each server answers reads alone, so more servers answer more "
                + "reads. A client that needs the latest value first asks its server to catch up, with a sync.",
            Solution = """
                seed 1 until 0.2s
                1ms cut s1 s3 — Keep the next write away from c2's server.
                10ms c1 write x — s1 and s2 are a majority without it.
                100ms c2 read x — The write is done. Does c2 see it?
                """,
        },
        new("make both clients believe that they have the lock", () => _holders.Keys.Count(Holds) > 1)
        {
            Hint = "Let both ask for the lock. Then cut the holder off with the scissors, and wait.",
            Lesson = "ZooKeeper can't tell a silent client from a dead one. It refuses the old holder's writes, "
                + "because that session is over. Any other store that the lock protects must refuse them, too. "
                + "This is called fencing.",
            Solution = """
                seed 1 until 1.8s
                1ms c1 lock/unlock — c1 takes the lock.
                80ms c2 lock/unlock — c2 waits for it.
                190ms isolate c1 — c1 stays alive, but nobody hears it.
                """,
        },
        new("make c1 miss its own write", () => Broken?.Property == ZooKeeperProperties.OwnWrites)
        {
            Hint = "A write takes longer than a read. Press “write x”, and then “read x” before the write is done.",
            Lesson = "The read overtook the write. Real ZooKeeper runs each client's requests in the order in which "
                + "they were sent: FIFO client order. You may miss the writes of others, but never your own.",
            Solution = """
                seed 1 until 0.15s; without ReadsWaitForOwnWrites
                1ms c1 write x — The write must travel to the leader and back.
                8ms c1 read x — The read goes only as far as s2.
                """,
            Stopped = record => _explanation.IsReadQueued(record) && record.Peer.Name == "c1"
                ? $"{record.Node} holds the read back until c1's earlier request is done."
                : null,
        },
        new("make two creates of /lock succeed at once", () => IsLockCreatedTwice)
        {
            Hint = "While time stands still, let both clients ask for the lock.",
            Lesson = "The first create was not committed yet, so the leader saw no /lock and allowed the second. "
                + "A real leader checks each write against the state that all earlier writes will produce.",
            Solution = """
                seed 1 until 0.15s; without CheckAgainstPending
                1ms c1 lock/unlock — c1 asks through s2.
                5ms c2 lock/unlock — c2 asks through s3, before c1's create is committed.
                """,
            Stopped = record => _explanation.Decision(record) is ErrorTxn { Error: ErrorCode.NodeExists }
                && Cluster.Server(record.Node).Tree[Lock] is null
                    ? $"{record.Node} has no /lock yet, but knows that a create is under way, and refuses the second."
                    : null,
        },
    ];

    private bool IsLockCreatedTwice => Cluster.Checker.Misfit is CreateTxn { Path: Lock };

    protected override ZooKeeperCluster Boot(Schedule schedule, ZooKeeperRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        var cluster = new ZooKeeperCluster(3, 2, schedule, rules, Timing, network);
        _explanation = new ZooKeeperStageExplanation(cluster, Holds, name => _busy.Any(client => client.Self == name));
        return cluster.Create(X, "1").RunFor(5.Milliseconds());
    }

    protected internal override MachineLook Look(Process process)
    {
        if (process is ZooKeeperClient client)
        {
            var status = client.State switch
            {
                SessionState.Connected => $"client of {client.Server}",
                SessionState.Expired => "session expired",
                _ => "seeks a server",
            };
            return new MachineLook(status, Holds(client) ? Emphasis.Active : Emphasis.None, 1)
                .With("has", Holds(client) ? [new("the lock", 1)] : []);
        }

        var tree = Cluster.Server(process.Self).Tree;
        MachineLook look = Cluster.Raft[process.Self].Role switch
        {
            Role.Leader => new("leader", Emphasis.Leader),
            Role.Candidate => new("has no leader"),
            _ => new("follower"),
        };
        return look.With(X, tree[X] is { } value ? [new(value.Data, 0)] : [])
            .With(Lock, tree[Lock] is { } held ? [new(held.Data, 1)] : []);
    }

    protected internal override string? Label(Message message) => message switch
    {
        Packet packet => Label(packet.Content),
        Forward forward => Label(forward.Request),
        Create => "create /lock",
        Delete => "delete /lock",
        Exists exists => exists.Watch ? "watch /lock" : "",
        SetData write => $"write x = {write.Data}",
        GetData => "read x",
        Sync => "sync",
        Synced => "catch up to here",
        Notification => "/lock has changed",
        Expired => "session expired",
        ZooKeeperReply { Error: ErrorCode.NodeExists } => "it exists",
        ZooKeeperReply { Data: { } value } => $"x = {value}",
        ZooKeeperReply { Path: not null } => "created",
        ZooKeeperReply { Stat.Owner: 0 } => "done",
        AppendEntries { Entries: [_, ..] } => "copy",
        AppendEntriesReply reply => reply.MatchIndex > reply.PrevLogIndex ? "" : null,
        Heard => null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (Broken is not null) Broken = Broken with { Sentence = Harm() ?? Broken.Sentence };
        return _explanation.Explain(record);
    }

    /// <summary>The properties are checked after every event, so answers need no judge.</summary>
    protected internal override Violation? Judge() => null;

    private static ClientOperation Button(NodeId name, string text, Func<ZooKeeperClient, Task<string>> request) =>
        new(name, text, process =>
        {
            var client = (ZooKeeperClient)process;
            client.BeginSession();
            return request(client);
        });

    private static string Failure(ZooKeeperReply reply) =>
        reply.Error == ErrorCode.SessionExpired ? "session expired" : "connection lost";

    /// <summary>A delete is not repeated blindly: by then the lock may have a new holder.</summary>
    private static async Task Unlock(ZooKeeperClient client)
    {
        while ((await client.Delete(Lock)).Error == ErrorCode.ConnectionLoss)
        {
            await Recipes.Surely(() => client.Sync());
            if ((await Recipes.Surely(() => client.Exists(Lock))).Stat?.Owner != client.Session) return;
        }
    }

    /// <summary>The checker speaks of zxids, which the stage does not show.</summary>
    private string? Harm() => Without switch
    {
        nameof(ZooKeeperRules.ReadsWaitForOwnWrites) =>
            "A client sent a write and then a read, but the read shows the state from before that write.",
        nameof(ZooKeeperRules.CheckAgainstPending) => IsLockCreatedTwice
            ? "Both creates of /lock succeed, so both clients will be told that they have the lock."
            : "The leader has based two writes on the same old state: the second ignores the first.",
        _ => null,
    };

    private async Task<string> Write(ZooKeeperClient client)
    {
        var value = ++_lastSent;
        var reply = await client.SetData(X, $"{value}");
        if (!reply.IsOk) return Failure(reply);
        _lastDone = value;
        return $"x is now {value}";
    }

    private async Task<string> Read(ZooKeeperClient client)
    {
        var done = _lastDone;
        var reply = await client.GetData(X);
        if (reply.Data is not { } value) return Failure(reply);
        _hasReadStale |= int.Parse(value, CultureInfo.InvariantCulture) < done;
        return value;
    }

    private async Task<string> SyncAndRead(ZooKeeperClient client) =>
        await client.Sync() is { IsOk: false } reply ? Failure(reply) : await Read(client);

    /// <summary>
    /// The click is over when the client has the lock, or waits for another client that has it.
    /// Only the reader can end that wait.
    /// </summary>
    private async Task<string> LockOrUnlock(ZooKeeperClient client)
    {
        if (!_busy.Add(client)) return "";
        client.Do(ToggleLock);
        while (_busy.Contains(client) && !_holders.Keys.Any(Holds)) await client.Pause(Pace / 4);
        return "";
    }

    private async Task ToggleLock(ZooKeeperClient client)
    {
        if (Holds(client) && _holders.Remove(client)) await Unlock(client);
        else if (await client.Win(Lock) > 0) _holders[client] = client.Session;
        _busy.Remove(client);
    }

    private bool Holds(ZooKeeperClient client) => Run[client.Self].Process == client
        && client.State != SessionState.Expired
        && _holders.TryGetValue(client, out var session) && session == client.Session;
}
