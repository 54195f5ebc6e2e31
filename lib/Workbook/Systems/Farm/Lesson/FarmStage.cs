using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>Lecture 14's stage: transactions read without locks, and check later (§4).</summary>
public sealed class FarmStage() : SystemStage<FarmCluster, FarmRules>(FarmRules.Table)
{
    private readonly FarmAnomalies _anomalies = new();
    private FarmStageExplanation _explanation = null!;

    protected internal override string Title => "Did somebody change it meanwhile?";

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

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(FarmRules.LockAtVersion), nameof(FarmRules.ValidateReads), nameof(FarmRules.ValidateSeesLocks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        [Button("C1", "x", "x"), Button("C1", "y", "x"), Button("C2", "x", "x"), Button("C2", "x", "y")];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a client read from a backup", () => _explanation.HasReadBackup)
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
        new("commit a transaction whose client has crashed", () => _explanation.HasCommittedOrphan)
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
        new("make two additions count as one", () => Broken?.Property == FarmAnomalies.LostUpdate)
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
                && _explanation.Stored(record.Node) is { LockedBy: null }
                    ? $"{record.Node} refuses: the lock is free, but {record.Peer} read an older version."
                    : null,
        },
        new("make two transactions overlook each other", () => Broken?.Property == FarmAnomalies.WriteSkew)
        {
            Hint = "Let each write what the other only reads. While time stands still, press “y = x+1” and “x = y+1”.",
            Lesson = "This is write skew. The two lock different objects, so locks can't catch it. Real FaRM "
                + "validates: it looks again at what it only read, and aborts if that is changed or locked.",
            Solution = """
                seed 1 until 0.002s; without ValidateReads
                0.1ms C1 y = x+1 — C1 will lock only y.
                0.11ms C2 x = y+1 — C2 will lock only x. One after the other, they would write 1 and 2.
                """,
            Stopped = record => _explanation.FailedValidation(record),
        },
    ];

    /// <summary>The network is slower than the paper's, or rereading would flood the run.</summary>
    protected override FarmCluster Boot(Schedule schedule, FarmRules rules)
    {
        var farm = new FarmCluster(seed: schedule, rules: rules, objects: ["x", "y"]);
        farm.Run.Network.Options = farm.Run.Network.Options with { Delay = Delay.Constant(40.Microseconds()) };
        _explanation = new(farm);
        return farm;
    }

    protected internal override Violation? Judge() => _anomalies.Found ?? base.Judge();

    protected internal override MachineLook Look(Process process)
    {
        if (process is not FarmMachine machine) return new("manager");
        if (machine.Objects.Count == 0)
        {
            var seen = machine.IsWorking ? _explanation.Transactions.GetValueOrDefault(machine)?.Seen ?? [] : [];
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
            .With("lock", stored.LockedBy is { } holder ? [new(FarmStageExplanation.Client(holder), Hue(holder))] : [])
            .With("keeps", kept);
    }

    protected internal override string? Label(Message message) => _explanation.Label(message);

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    private static int Hue(string transaction) => FarmStageExplanation.Client(transaction) == "C1" ? 1 : 2;

    private ClientOperation Button(NodeId client, string to, string from) =>
        new(client, $"{to} = {from}+1", machine => Assign((FarmMachine)machine, to, from));

    private async Task<string> Assign(FarmMachine machine, string to, string from)
    {
        if (machine.IsWorking) return "still busy";
        var isDone = await machine.Run(async transaction =>
        {
            _explanation.Transactions[machine] = transaction;
            await transaction.Write(to, await transaction.Read(from) + 1);
        });
        if (isDone) _anomalies.Committed(_explanation.Transactions[machine], to);
        return isDone ? "done" : "aborted";
    }
}
