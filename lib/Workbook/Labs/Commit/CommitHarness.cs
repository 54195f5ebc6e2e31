using Workbook.Check;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Labs;

/// <summary>
/// The harness of the commit lab: a coordinator, three participants, and clients. Every test ends
/// with all faults repaired, and with an audit of the records that it has used.
/// </summary>
internal sealed class CommitHarness : PacketHarness
{
    /// <summary>The coordinator's node, <c>tc</c>. Here its group is a single machine.</summary>
    public static readonly NodeId Coordinator = TransactionCoordinator.Group;

    /// <summary>Every record before the first transaction.</summary>
    public static readonly Cell InitialCell = new(10);

    /// <summary>Without faults, a transaction must commit after this long at the latest.</summary>
    private static readonly TimeSpan RecoveryTimeout = 8.Seconds();

    private readonly LabBank _bank;
    private readonly Func<CommitHarness, Task> _script;
    private readonly TransactionRecorder _history;

    /// <summary>Says how long a packet's sender crashes for; null if it does not crash.</summary>
    private Func<Packet, TimeSpan?>? _crashRule;

    public CommitHarness(HarnessOptions options, LabBank bank, Func<CommitHarness, Task> script)
        : base(options, TransactionDiagrams.View with { Shows = _ => true, Label = CommitLog.LabelOf })
    {
        _bank = bank;
        _script = script;
        _history = new TransactionRecorder(Run);
        foreach (var key in Keys) _history.Initially(key, $"{InitialCell.Number}");
        Judge = new CommitJudge(this, _history);
    }

    /// <summary>The records: x and u are on A, y is on B, and z is on C.</summary>
    public static IReadOnlyList<string> Keys { get; } = ["x", "y", "z", "u"];

    public static IReadOnlyList<NodeId> Machines { get; } = [Coordinator, "A", "B", "C"];

    public override IReadOnlyList<NodeId> Servers => Machines;

    /// <summary>Whether server C is the test's own, and always votes no.</summary>
    public bool HasRefuser { get; init; }

    /// <summary>Whether a client sends a request again while it has no reply.</summary>
    public bool ClientsResend { get; init; }

    public CommitLog Log { get; } = new();

    public CommitJudge Judge { get; }

    public static NodeId ServerOf(string key) => key switch { "y" => "B", "z" => "C", _ => "A" };

    /// <summary>Begins a transaction, and does its first steps.</summary>
    public async Task<LabTransaction> OpenTransaction(NodeId client, params Step[] steps)
    {
        var transaction = new LabTransaction(this, client, _history);
        await transaction.Open();
        await transaction.RunSteps(steps);
        return transaction;
    }

    /// <summary>Tries a whole transaction once.</summary>
    public async Task<LabTransaction> RunTransaction(NodeId client, params Step[] steps)
    {
        var transaction = await OpenTransaction(client, steps);
        await transaction.Commit();
        return transaction;
    }

    /// <summary>
    /// Tries a transaction until it commits, and fails the test if it never does.
    /// </summary>
    public async Task RunWithRetry(NodeId client, params Step[] steps)
    {
        var deadline = Run.Now + RecoveryTimeout;
        while (true)
        {
            var attempt = await RunTransaction(client, steps);
            if (attempt.IsCommitted == true) return;

            if (Run.Now > deadline)
                new CommitProgress(this).ReportStuckTransaction(
                    attempt, $"has tried for {Words.Time(RecoveryTimeout)}");
            await Sleep(Random.Next(100.Milliseconds(), 300.Milliseconds()));
        }
    }

    /// <summary>
    /// Fails the test unless the transaction has committed. Then waits until the participants have
    /// had time to release its locks.
    /// </summary>
    public async Task RequireCommit(LabTransaction transaction)
    {
        if (transaction.IsCommitted != true)
            new CommitProgress(this).ReportStuckTransaction(transaction, "has no rival");
        await Sleep(20.Milliseconds());
    }

    /// <summary>
    /// Sends a request from a client, and returns the reply; null if none is accepted in time.
    /// </summary>
    public Task<Message?> SendRequest(NodeId client, NodeId server, Message request, Func<Message, bool> isAccepted) =>
        RunOnNode(client, () => Run.Process<BankClient>(client).SendRequest(server, request, isAccepted));

    /// <summary>Crashes a server now, and restarts it later.</summary>
    public void CrashFor(NodeId server, TimeSpan downtime)
    {
        if (ShouldTakeStep($"crash {server} for {Words.Time(downtime)}")) CrashAndRestart(server, downtime);
    }

    /// <summary>
    /// Crashes the sender of the next message that the rule picks. The message still leaves, but
    /// the sender's next line of code has no effect.
    /// </summary>
    /// <param name="step">The server and the moment, in words.</param>
    /// <param name="downtime">The time until the restart.</param>
    /// <param name="filter">The rule. It sees only messages of servers.</param>
    public void CrashAfter(string step, TimeSpan downtime, Func<Packet, bool> filter)
    {
        if (!ShouldTakeStep($"crash {step}, for {Words.Time(downtime)}")) return;
        _crashRule = packet =>
        {
            if (!filter(packet)) return null;
            _crashRule = null;
            return downtime;
        };
    }

    /// <summary>Repairs all faults, and reads the records that were used.</summary>
    /// <param name="alsoWrites">
    /// Readers may share a lock, so only writing the records shows that all locks are free.
    /// </param>
    public async Task AuditRecords(bool alsoWrites)
    {
        // The last messages of a transaction are sent after its client has its answer.
        await Sleep(20.Milliseconds());
        _crashRule = null;
        StopLosing();
        UseNetwork(ReliableNetwork);
        await WaitUntil(() => Machines.All(machine => Run[machine].IsUp), TestTimeout);
        await Sleep(20.Milliseconds());

        var keys = Keys.Where(Log.UsedKeys.Contains).ToList();

        // Record z is on the refuser, so a transaction that uses it could never commit.
        if (HasRefuser) keys.Remove("z");
        await RunWithRetry("auditor", [.. keys.Select(key => new Step(Verb.Get, key))]);
        if (alsoWrites) await RunWithRetry("auditor", [.. keys.Select(key => new Step(Verb.Add, key, 1))]);
    }

    protected override void BootNodes()
    {
        foreach (var client in (NodeId[])["c1", "c2", "c3", "auditor"])
            Run.Add(client, () => new BankClient(ClientsResend));
        Run.Add(Coordinator, () => RequireInstance(_bank.Coordinator(), "coordinator"));
        foreach (var server in Machines.Skip(1)) Run.Add(server, () => CreateParticipant(server));

        // This filter holds no message back. It serves as a hook that runs just after a message is
        // traced, so that a picture shows the sender's crash after its message.
        Run.Network.Hold(sent =>
        {
            if (!Machines.Contains(sent.From)) return false;

            var downtime = _crashRule?.Invoke(Packets[^1]);
            if (downtime is not null) CrashAndRestart(sent.From, downtime.Value);
            return false;
        });
    }

    protected override async Task RunScript()
    {
        await _script(this);
        await AuditRecords(alsoWrites: true);
    }

    protected override void OnSend(Packet packet) => Log.Add(packet);

    protected override void OnArrival(Packet packet) => Judge.OnArrival(packet);

    protected override IEnumerable<(string Field, ReplayView View)> FieldsOf(Process process)
    {
        if (process is not Replica { Service: TransactionServer server }) return ProcessFields.OfStudentClass(process);

        var records = server.Records.Select(record => $"{record.Key}={record.Value.Number}");
        var locks = server.HeldLocks.Select(heldLock => $"{heldLock.Key}={heldLock.Holder}");
        return
        [
            ("records", ReplayView.List(records)),
            ("locks", ReplayView.List(locks)),
            ("promises", ReplayView.List(server.PreparedTransactions)),
        ];
    }

    private Process CreateParticipant(NodeId server)
    {
        if (HasRefuser && server == "C") return new Refuser();

        var records = Keys.Where(key => ServerOf(key) == server).ToDictionary(key => key, _ => InitialCell);
        return RequireInstance(_bank.Participant(records), "participant");
    }

    private void CrashAndRestart(NodeId server, TimeSpan downtime)
    {
        if (!Run[server].IsUp) return;
        MarkReached("a crash");
        Log.Crashes.Add((server, NextMoment()));
        Run.Crash(server);
        Run.At((Run.Now + downtime).SinceStart, () => Run.Restart(server));
    }

    /// <summary>A participant that does every step, and then votes no.</summary>
    private sealed class Refuser : Process
    {
        protected override void Receive(Message message, Sender from) => from.Reply(message switch
        {
            Execute execute =>
                new Executed(execute.Step.Apply(InitialCell, execute.Transaction), InitialCell, Session: "1", execute),
            Prepare => new Vote(IsYes: false),
            _ => new Acknowledged(),
        });
    }
}
