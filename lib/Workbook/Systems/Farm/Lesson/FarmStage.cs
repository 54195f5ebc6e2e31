using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>Lecture 14's stage: transactions read without locks, and check later (§4).</summary>
public sealed class FarmStage() : SystemStage<FarmCluster, FarmRules>(FarmRules.Table)
{
    private static readonly Guarantee LostUpdate = new(
        "No lost update", "Only one transaction may replace each version of an object.", "An update is lost");

    private static readonly Guarantee WriteSkew = new(
        "No write skew",
        "Two transactions never both miss each other's write.",
        "Each client misses the other's write");

    /// <summary>Network cards repeat themselves hundreds of times. The stage shows two.</summary>
    private const int MostShown = 2;

    private readonly Dictionary<Message, int> _sends = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, int> _lockedReads = [];
    private readonly Dictionary<Process, FarmTransaction> _latest = [];
    private readonly List<FarmTransaction> _committed = [];
    private Violation? _anomaly;
    private bool _hasReadBackup;
    private bool _hasCommittedOrphan;

    protected internal override string Invitation =>
        "Start transactions on C1 and C2 at once. Nobody locks while reading: can you slip a conflict through?";

    protected internal override string Introduction =>
        "P1 keeps x in memory, P2 keeps y, and each has a backup. Every change raises a version: v0, v1, and so on. "
        + "This network is slower than FaRM's.";

    protected internal override string Opening => """
        seed 1 until 0.004s
        0ms C1 x = x+1
        0.06ms C2 x = x+1 — C1 wants to add 1 to x, and has locked nothing. What if C2 does the same?
        2ms C1 y = x+1 — This transaction only reads x, so it will never lock x. How can it notice a conflict?
        """;

    protected internal override string Layout => "C1 cm C2 / shard 1: B1 P1 | shard 2: P2 B2";

    protected internal override string Cables => "C1 P1, C1 P2, C2 P1, C2 P2";

    protected internal override TimeSpan Pace => 2.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Switches => Only(
        nameof(FarmRules.LockAtVersion), nameof(FarmRules.ValidateReads), nameof(FarmRules.ValidateSeesLocks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        [Button("C1", "x", "x"), Button("C1", "y", "x"), Button("C2", "x", "x"), Button("C2", "x", "y")];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a client read from a backup", () => _hasReadBackup)
        {
            Hint = "Clients read only from primaries. Crash P1, start a transaction, and give cm time to notice.",
            Lesson = "The manager made the backup a primary. Every commit goes to all copies, so one survivor "
                + "is enough: FaRM needs two copies to survive one failure, where Raft needs three.",
            Solution = """
                seed 1 until 0.023s
                0.5ms crash P1 — Take the primary of x away.
                1ms C1 x = x+1 — C1 will ask until somebody answers.
                """,
        },
        new("commit a transaction whose client has crashed", () => _hasCommittedOrphan)
        {
            Hint = "Start a transaction. Pause while “keep” travels to the backup, crash the client, and wait.",
            Lesson = "A client writes to a backup only after all its locks and checks have succeeded. "
                + "So the backup's record proves that the transaction may commit, and recovery finishes it.",
            Solution = """
                seed 1 until 0.023s
                0.1ms C1 x = x+1 — Start a transaction, and watch for its message to B1.
                0.28ms crash C1 — x is locked, and C1 will never say “commit”.
                """,
        },
        new("make two additions count as one", () => Broken?.Guarantee == LostUpdate)
        {
            Hint = "Add 1 on C1, and hold its “lock”. Add 1 on C2, wait until that is done, and release the message.",
            Lesson = "The lock was free again, so only the version could reveal that x had changed. "
                + "A real primary locks an object only if it still has the version that the client read.",
            Solution = """
                seed 1 until 0.003s; without LockAtVersion
                0.1ms C1 x = x+1 — C1 will read x = 0.
                0.2ms hold message 2 from C1 to P1 — Keep C1 from locking x.
                0.4ms C2 x = x+1 — Let C2 run a whole transaction meanwhile.
                1.5ms release message 2 from C1 to P1 — x is 1 and unlocked. C1 still believes that it is 0.
                """,
            Stopped = record => record is { Kind: TraceKind.Sent, Message: LockReply { IsLocked: false } }
                && Stored(record.Node) is { LockedBy: null }
                    ? $"{record.Node} refuses: the lock is free, but {record.Peer} read an older version."
                    : null,
        },
        new("make two transactions overlook each other", () => Broken?.Guarantee == WriteSkew)
        {
            Hint = "Let each write what the other only reads. While time stands still, press “y = x+1” and “x = y+1”.",
            Lesson = "This is write skew. The two lock different objects, so locks can't catch it. Real FaRM "
                + "validates: it looks again at what it only read, and aborts if that is changed or locked.",
            Solution = """
                seed 1 until 0.002s; without ValidateReads
                0.1ms C1 y = x+1 — C1 will lock only y.
                0.11ms C2 x = y+1 — C2 will lock only x. One after the other, they would write 1 and 2.
                """,
            Stopped = FailedValidation,
        },
    ];

    /// <summary>The network is slower than the paper's, or rereading would flood the run.</summary>
    protected override FarmCluster Boot(Schedule schedule, FarmRules rules)
    {
        var farm = new FarmCluster(seed: schedule, rules: rules, objects: ["x", "y"]);
        farm.Run.Network.Options = farm.Run.Network.Options with { Delay = Delay.Constant(40.Microseconds()) };
        return farm;
    }

    protected internal override Violation? Judge() => _anomaly ?? base.Judge();

    protected internal override MachineLook Look(Process process)
    {
        if (process is not FarmMachine machine) return new("manager");
        if (machine.Objects.Count == 0)
        {
            var seen = machine.IsWorking ? _latest.GetValueOrDefault(machine)?.Seen ?? [] : [];
            var emphasis = machine.IsWorking ? Emphasis.Active : Emphasis.None;
            return new MachineLook("client", emphasis, Hue(machine.Self.Name))
                .With("read", seen.Select(read => new Chip($"{read.Key} v{read.Value.Version}")));
        }

        var (key, stored) = machine.Objects.First();
        var kept = from known in machine.KnownTransactions
                   where known.IsBackedUp
                   select new Chip($"{known.Changes[0].Value}", Hue(known.Transaction), IsTentative: true);
        return (machine.IsPrimaryOf(key) ? new MachineLook("primary", Emphasis.Leader) : new("backup"))
            .With(key, new Chip($"{stored.Value}", 0), $"v{stored.Version}")
            .With("lock", stored.LockedBy is { } holder ? [new(Client(holder), Hue(holder))] : [])
            .With("keeps", kept);
    }

    protected internal override string? Label(Message message) => message switch
    {
        _ when _sends.GetValueOrDefault(message) >= MostShown => null,
        ReadObject read => Run.Nodes.Any(node => IsReadOften(Stored(node.Id, read.Key))) ? null : $"read {read.Key}",
        ObjectRead { Object.LockedBy: not null } read => IsReadOften(read.Object) ? null : "locked",
        ObjectRead read => $"{read.Object.Value} (v{read.Object.Version})",
        WriteRecord { Record: LockObjects { Changes: [var change] } } => $"lock {change.Key} at v{change.Version}",
        LockReply reply => reply.IsLocked ? "yes" : "no",
        WriteRecord { Record: CommitBackup { Changes: [var change] } } => $"keep {change.Key} = {change.Value}",
        WriteRecord { Record: CommitPrimary } => "commit",
        WriteRecord { Record: Abort } => "abort",
        WriteRecord or NewConfiguration or Drain or Known or Decisions => "",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Kind == TraceKind.Note && record.Text!.Split(' ')[0] is "expels" or "sees")
            return $"cm watches everybody's heartbeats, and {record.Text}. It starts a recovery.";
        if (record is { Kind: TraceKind.Fault, Node.Name: not null }) return Failure(record.Node, record.Text);
        if (record is { Kind: TraceKind.Delivered, Message: Decisions decisions })
            return Recovered(record.Node, decisions);
        if (record is not { Kind: TraceKind.Sent, Message: { } message } || message is StillHere or Lease) return null;
        if ((_sends[message] = _sends.GetValueOrDefault(message) + 1) > 1) return null;
        return message switch
        {
            ObjectRead read => Reading(record, read.Object),
            LockReply reply => Locking(record, reply),
            ReadObject read when Latest(record.Node)?.Seen.ContainsKey(read.Key) == true =>
                $"{record.Node} looks at {read.Key} again, to see if anybody has touched it. This is validation.",
            WriteRecord { Record: CommitPrimary } =>
                Once("The client says “commit” only after every backup has the new value."),
            _ => FailedValidation(record),
        };
    }

    private static string Client(string transaction) => transaction.Split('.')[0];

    private static int Hue(string transaction) => Client(transaction) == "C1" ? 1 : 2;

    /// <summary>Whether a transaction read a version that another one replaced.</summary>
    private static bool Misses(FarmTransaction reader, FarmTransaction writer) =>
        writer.Writes.Keys.Any(key => reader.Seen.GetValueOrDefault(key)?.Version == writer.Seen[key].Version);

    private ClientOperation Button(NodeId client, string to, string from) =>
        new(client, $"{to} = {from}+1", machine => Assign((FarmMachine)machine, to, from));

    private async Task<string> Assign(FarmMachine machine, string to, string from)
    {
        if (machine.IsWorking) return "still busy";
        var isDone = await machine.Run(async transaction =>
        {
            _latest[machine] = transaction;
            await transaction.Write(to, await transaction.Read(from) + 1);
        });
        if (isDone) Compare(_latest[machine], to);
        return isDone ? "done" : "aborted";
    }

    private void Compare(FarmTransaction done, string key)
    {
        if (_committed.Find(other => Misses(done, other) && Misses(other, done)) is { } rival)
        {
            _anomaly = rival.Writes.ContainsKey(key)
                ? new(LostUpdate, $"Both clients read {key} = {done.Seen[key].Value} and commit. One write is lost.")
                : new(WriteSkew, "Both commit, and each missed the other's write. No serial order explains that.");
        }

        _committed.Add(done);
    }

    private static string? Failure(NodeId node, string? fault) => (node.Name[0], fault?.Split(':')[0]) switch
    {
        ('P' or 'B', "crash") => $"{node} crashes. A battery saves its memory, but nobody can reach that now.",
        ('P' or 'B', "restart") => $"{node} boots with its saved memory, and waits for cm to let it join.",
        (_, "halts") => $"{node} learns that cm has expelled it, and stops. Restart it, and it joins again.",
        _ => null,
    };

    private string? Reading(TraceRecord record, FarmObject read)
    {
        _hasReadBackup |= record.Node.Name is "B1" or "B2";
        if (read.LockedBy is not { } holder)
            return Once("The network card answers by itself, with no processor and no lock: one-sided RDMA.");
        var count = _lockedReads[holder] = _lockedReads.GetValueOrDefault(holder) + 1;
        return count == MostShown && Latest(record.Peer)?.Writes.Count == 0
            ? $"{record.Peer} finds {Client(holder)}'s lock, so it reads again and again until the lock is gone."
            : null;
    }

    private string? Locking(TraceRecord record, LockReply reply)
    {
        var (primary, client, (key, now)) = (record.Node, record.Peer, Cluster[record.Node].Objects.First());
        if (!reply.IsLocked)
        {
            if (!Cluster[primary].MayServe(key)) return $"{primary} waits for a recovery, so {client} must abort.";
            var reason = now.LockedBy is { } holder ? $"{Client(holder)} has locked {key}" : $"{key} has a new version";
            return $"{reason}, so {client} must abort. Work first, check later: optimistic concurrency control.";
        }

        if (Latest(client) is not { } transaction || transaction.Name != reply.Transaction) return null;
        return transaction.Seen[key].Version == now.Version
            ? $"{key} still has the version that {client} read, v{now.Version}, so {primary} locks it."
            : $"{primary} locks {key}, although it has changed since {client} read it.";
    }

    /// <summary>A client that aborts although it got its lock has failed to validate.</summary>
    private string? FailedValidation(TraceRecord record) =>
        record is { Kind: TraceKind.Sent, Message: WriteRecord { Record: Abort abort } }
        && Stored(record.Peer)?.LockedBy == abort.Transaction
            ? $"{record.Node} aborts: its second look shows that the object it only read is now locked or changed."
            : null;

    private string? Recovered(NodeId node, Decisions decisions)
    {
        if (Cluster[node].Objects.Keys.FirstOrDefault(Cluster[node].IsPrimaryOf) is not { } key) return null;
        var before = decisions.Objects[key];
        if (Stored(node) is { Writer: { } writer } now && now.Version > before.Version)
        {
            _hasCommittedOrphan |= Latest(Client(writer)) is null;
            return Once($"Recovery finds {Client(writer)}'s {key} = {now.Value} in a log, so {node} commits it.");
        }

        if (before.LockedBy is { } holder && Stored(node)?.LockedBy != holder)
            return $"Recovery finds only {Client(holder)}'s lock, so it aborts that transaction and unlocks {key}.";
        return node.Name is "B1" or "B2" ? Once($"Recovery is over, and {node} is now the primary of {key}.") : null;
    }

    private bool IsReadOften(FarmObject? stored) =>
        stored?.LockedBy is { } holder && _lockedReads.GetValueOrDefault(holder) >= MostShown;

    private FarmTransaction? Latest(NodeId client) =>
        Run[client].Process is { } process ? _latest.GetValueOrDefault(process) : null;

    private FarmObject? Stored(NodeId node, string? key = null) =>
        (Run[node].Process as FarmMachine)?.Objects.FirstOrDefault(stored => key is null || stored.Key == key).Value;
}
