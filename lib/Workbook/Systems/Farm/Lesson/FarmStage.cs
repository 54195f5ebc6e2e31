using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Farm;

/// <summary>Lecture 14's stage: transactions read without locks, and check later (§4).</summary>
public sealed class FarmStage() : SystemStage<FarmCluster, FarmRules>(FarmRules.Table)
{
    private readonly FarmAnomalies _anomalies = new();
    private FarmCaptions _captions = null!;
    private FarmStagePicture _picture = null!;
    private bool _hasFailedValidation;

    protected internal override string Title => "Does every like count?";

    protected internal override string PeopleAtMachines => "C1 Alice, C2 Bob";

    protected internal override string FreePlayPrompt =>
        "Let C1 and C2 start at once. Nobody locks while reading: can you slip a conflict through?";

    protected internal override string Introduction =>
        "P1 keeps x in memory, P2 keeps y, and each has a backup. Every change raises a version: v0, v1, and so on. "
        + "This network is slower than FaRM's.";

    protected internal override IEnumerable<StageScenario> Scenarios => [FarmStageScenarios.LostUpdate];

    protected internal override Scoreboard Score => _picture.CreateScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw();

    protected internal override string VisibleMachines => "C1 cm C2 B1 P1 P2 B2";

    protected internal override string LinkedGroups => "C1 P1, C1 P2, C2 P1, C2 P2";

    protected internal override TimeSpan VirtualTimePerSecond => 2.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(FarmRules.LockAtVersion), nameof(FarmRules.ValidateReads), nameof(FarmRules.ValidateSeesLocks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateButton("C1", target: "x", source: "x"),
        CreateButton("C1", target: "y", source: "x"),
        CreateButton("C2", target: "x", source: "x"),
        CreateButton("C2", target: "x", source: "y"),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a client read from a backup", () => _captions.HasReadBackup)
        {
            Hint = "Clients read only from primaries. Can a backup become one?",
            Lesson = "The manager made the backup a primary. Every commit goes to all copies, so one survivor "
                + "is enough: FaRM needs two copies to survive one failure, where Raft needs three.",
            SolutionScript = """
                seed 1 until 0.03s
                0.5ms crash P1 — Take the primary of x away.
                1ms C1 x = x+1 — C1 will ask until somebody answers.
                """,
        },
        new("commit a transaction whose client has crashed", () => _captions.HasCommittedOrphan)
        {
            Hint = "Recovery needs proof that the client had passed all its checks. Who is the first to get that?",
            Lesson = "A client writes to a backup only after all its locks and checks have succeeded. "
                + "So the backup's record proves that the transaction may commit, and recovery finishes it.",
            SolutionScript = """
                seed 1 until 0.03s
                0.1ms C1 x = x+1 — Start a transaction, and watch for its message to B1.
                0.28ms crash C1 — x is locked, and C1 will never say “commit”.
                """,
            WhyTooLate = ExplainMissedCrash,
        },
        new("abort a transaction after it has got its lock", () => _hasFailedValidation)
        {
            Hint = "One of the buttons reads an object that it never locks.",
            Lesson = "A lock checks only the object that a transaction writes. So the client then looks again at "
                + "everything that it only read, and aborts if that has changed. This is validation.",
            SolutionScript = """
                seed 1 until 0.003s
                0.1ms C1 y = x+1 — C1 will read x, but lock only y.
                0.28ms hold message 2 from C1 to P2 — Make C1 wait for the lock.
                0.4ms C2 x = x+1 — Change x meanwhile.
                1.5ms release message 2 from C1 to P2 — Nobody has touched y, so C1 will get the lock.
                """,
            WhyTooLate = () => _picture.HaveAllEnded ? "No transaction is running, so none can abort any more." : null,
        },
        new("make two transactions overlook each other", () => Violation?.Property == FarmAnomalies.WriteSkew)
        {
            Hint = "Locks catch two writers of the same object. What if they write different objects?",
            Lesson = "This is write skew. The two lock different objects, so locks can't catch it. Real FaRM "
                + "validates: it looks again at what it only read, and aborts if that is changed or locked.",
            SolutionScript = """
                seed 1 until 0.002s; without ValidateReads
                0.1ms C1 y = x+1 — C1 will lock only y.
                0.11ms C2 x = y+1 — C2 will lock only x. One after the other, they would write 1 and 2.
                """,
            WhyTooLate = () => _picture.HaveAllEnded
                ? "No transaction is running, so the next will see every write."
                : null,
            HowRulePrevents = record => _captions.ExplainFailedValidation(record),
        },
    ];

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(FarmRules.LockAtVersion) => "Lock only the version that was read",
        nameof(FarmRules.ValidateReads) => "Check all reads again before the commit",
        _ => "When checking reads, a lock counts as a change",
    };

    /// <summary>
    /// Boots the cluster on a slower network than the paper's. On a fast one, a client that rereads
    /// a locked object would fill the run with messages.
    /// </summary>
    protected override FarmCluster Boot(Schedule schedule, FarmRules rules)
    {
        var farm = new FarmCluster(seed: schedule, rules: rules, objects: ["x", "y"]);
        farm.Run.Network.Options = farm.Run.Network.Options with { Delay = Delay.Constant(40.Microseconds()) };
        _captions = new(farm, showsVersions: rules.LockAtVersion);
        _picture = new(farm, _anomalies, showsVersions: rules.LockAtVersion);
        return farm;
    }

    protected internal override Violation? Judge() => _anomalies.LatestAnomaly ?? base.Judge();

    protected internal override Shape ShapeOf(NodeId machine) => machine.Name[0] == 'C' ? Shape.Person : Shape.Server;

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        FarmMachine { Objects.Count: 0 } => new(""),
        FarmMachine server when server.Objects.Keys.Any(server.IsPrimaryOf) => new("primary", Emphasis.Leader),
        FarmMachine => new("backup"),
        _ => new("manager"),
    };

    protected internal override string? LabelOf(Message message) => _captions.LabelOf(message);

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Observe(record);
        _hasFailedValidation |= _captions.ExplainFailedValidation(record) is not null;
        return _captions.Explain(record);
    }

    private string? ExplainMissedCrash()
    {
        if (_picture.HaveAllEnded) return "The client has finished its transaction by itself.";
        if (_picture.FindClientCrashedBeforeBackup() is not { } client) return null;
        return $"{client} has crashed before anybody knew that it may commit.";
    }

    private ClientOperation CreateButton(NodeId client, string target, string source) =>
        new(client, $"{target} = {source}+1", machine => RunAssignment((FarmMachine)machine, target, source));

    private async Task<string> RunAssignment(FarmMachine machine, string target, string source)
    {
        if (machine.IsWorking) return "still busy";
        var isCommitted = await machine.Run(async transaction =>
        {
            _captions.TransactionsByClient[machine] = transaction;
            _picture.RecordBegin(machine, transaction);
            await transaction.Write(target, await transaction.Read(source) + 1);
        });

        var endedTransaction = _captions.TransactionsByClient[machine];
        _picture.RecordEnd(endedTransaction, isCommitted);
        if (isCommitted) _anomalies.CheckCommit(endedTransaction, target);
        return isCommitted ? "done" : "aborted";
    }
}
