using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Transactions.TransactionStagePicture;

namespace Workbook.Transactions;

/// <summary>Lecture 11's stage: a dollar moves between two servers (§9.5.3, §9.6.3).</summary>
public sealed class TransactionStage() : SystemStage<TransactionCluster, TransactionRules>(TransactionRules.Table)
{
    private const string Coordinator = TransactionCluster.Coordinator;

    private static readonly Property Atomicity = TransactionProperties.Atomicity;
    private static readonly Property Isolation =
        Property.StrictSerializability with { Headline = "The audit sees half a transfer" };

    private TransactionCaptions _captions = null!;
    private TransactionStagePicture _picture = null!;

    protected internal override string Title => "Both accounts, or neither?";

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string FreePlayPrompt =>
        "Start a transfer, then crash a machine or lose a message at the worst moment. Do x and y still add up to 20?";

    protected internal override string Introduction =>
        "Server A keeps account x, and B keeps y. A transfer moves a dollar: both must change, or neither.";

    protected internal override IEnumerable<StageScenario> Scenarios => [TransactionStageScenarios.ForgottenPromise];

    protected internal override Scoreboard Score => _picture.CreateScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw(isHalfLost: Violation?.Property == Atomicity);

    protected internal override string VisibleMachines => "c1 tc c2 A B";

    protected internal override string LinkedGroups => "tc A, tc B, c1 tc, c2 tc";

    protected internal override TimeSpan VirtualTimePerSecond => 10.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(TransactionRules.HoldLocksToEnd),
        nameof(TransactionRules.BlockAfterYes),
        nameof(TransactionRules.ForcePrepared),
        nameof(TransactionRules.ForceDecision),
        nameof(TransactionRules.BreakDeadlocks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "transfer", client => RunTransfer((TransactionClient)client, "y", "x")),
        new("c2", "audit", client => RunAudit((TransactionClient)client)),
        new("c2", "transfer back", client => RunTransfer((TransactionClient)client, "x", "y")),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make two transactions wait for each other", () => _captions.HasDeadlocked)
        {
            Hint = "A transaction locks its accounts one after the other. Do all of them begin with the same account?",
            Lesson = "Locks can deadlock. Here a transaction that has waited too long is aborted. "
                + "That frees its locks and does no harm, because it has changed only copies.",
            SolutionScript = """
                seed 1 until 0.11s
                1ms c1 transfer — c1 will lock x, and then y.
                1.2ms c2 transfer back — c2 will lock y, and then x.
                """,
            WhyTooLate = () => LockHolderOn("A") is { } holder && holder == LockHolderOn("B")
                ? $"{_captions.ClientsByTransaction[holder]} has both locks, so it will not wait for anybody."
                : null,
        },
        new("block both servers", () => IsBlocked("A") && IsBlocked("B"))
        {
            Hint = "When is a server no longer allowed to give up by itself? Whose word does it need then?",
            Lesson = "For all that A and B know, tc may have decided either way. So both accounts stay locked until "
                + "tc is back. This is the weak spot of two-phase commit, and why Spanner replicates the coordinator.",
            SolutionScript = """
                seed 1
                1ms c1 transfer — Start a transfer, and watch for the votes.
                9.5ms crash tc — Both servers have promised to obey tc.
                """,
            WhyTooLate = () => _captions.InformedServers is [var first, ..]
                ? $"{first} has heard the decision, so it no longer needs tc."
                : null,
        },
        new("make an audit see half a transfer", () => Violation?.Property == Isolation)
        {
            Hint = "The two servers need not hear “commit” at the same time.",
            Lesson = "The audit read one account after the transfer, and the other before it. With two-phase locking, "
                + "a transaction keeps all its locks until it ends, so others see all of it or nothing.",
            SolutionScript = """
                seed 1; without HoldLocksToEnd
                1ms c1 transfer — Start a transfer.
                10.5ms hold message 2 from tc to B — Let A commit, but keep B waiting.
                13ms c2 audit — x has changed, and y has not. Count the money now.
                """,
            WhyTooLate = () => _captions.InformedServers.Count > 1 && !Run.Requests.Any(request => request.IsOpen)
                ? "Both accounts have changed, so an audit will now see the whole transfer."
                : null,
            HowRulePrevents = ExplainWaitingAudit,
        },
        new(
            "make an impatient server break its promise",
            () => Violation?.Property == Atomicity && DisabledRule == nameof(TransactionRules.BlockAfterYes))
        {
            Hint = "Without the rule, a server that has voted yes waits only for a while. What must it not hear?",
            Lesson = "A server that has voted yes must keep its promise, because the other server may have committed "
                + "already. So it waits for the decision, however long that takes.",
            SolutionScript = """
                seed 1 until 0.12s; without BlockAfterYes
                1ms c1 transfer — Start a transfer.
                9.5ms isolate B — tc will get both votes. Make sure that only A hears the decision.
                """,
            WhyTooLate = () =>
                _captions.InformedServers.Count > 1 ? "Both servers have heard the decision in time." : null,
            HowRulePrevents = ExplainRepeatedInquiry,
        },
    ];

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(TransactionRules.HoldLocksToEnd) => "Keep all locks until the end",
        nameof(TransactionRules.BlockAfterYes) => "After a yes, wait for the decision",
        nameof(TransactionRules.ForcePrepared) => "Save the promise, then vote yes",
        nameof(TransactionRules.ForceDecision) => "Save the decision, then announce it",
        _ => "Abort after a long wait for a lock",
    };

    protected override TransactionCluster Boot(Schedule schedule, TransactionRules rules)
    {
        var options = new TransactionOptions
        {
            RetryAfter = 5 * VirtualTimePerSecond,
            InquireEvery = 5 * VirtualTimePerSecond,
            LockTimeout = 5 * VirtualTimePerSecond,
            IdleTimeout = 10 * VirtualTimePerSecond,
            RequestTimeout = 25 * VirtualTimePerSecond,
        };
        var network = new NetworkOptions { Delay = Delay.Constant(VirtualTimePerSecond / 10) };
        var bank = new TransactionCluster(seed: schedule, rules: rules, options: options, network: network);
        bank.Run.Always(FindHalfTransfer);
        _captions = new(bank, rules);
        _picture = new(bank, rules, _captions);
        return bank;
    }

    protected internal override Violation? Judge() => _picture.WrongAudit is { } audit
        ? new(Isolation, $"The audit counts {audit.X + audit.Y} dollars, but the bank has {TotalDollars}.")
        : base.Judge();

    protected internal override MachineAppearance AppearanceOf(Process process) => (process as Replica)?.Service switch
    {
        TransactionServer server when IsBlocked(server.Self) => new("blocked", Emphasis.Alarm),
        TransactionServer server => new("server", server.PreparedTransactions.Any() ? Emphasis.Active : Emphasis.None),
        TransactionCoordinator => new("coordinator"),
        _ => new(""),
    };

    protected internal override string? LabelOf(Message message) => TransactionCaptions.LabelOf(message);

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Observe(record);
        return _captions.Explain(record);
    }

    private static async Task<string> RunTransfer(TransactionClient client, string from, string to)
    {
        var outcome = await client.RunOnce(async transaction =>
        {
            await transaction.Add(to, 1);
            await transaction.Add(from, -1);
        });
        return TransactionCaptions.DescribeOutcome(outcome);
    }

    private async Task<string> RunAudit(TransactionClient client)
    {
        var x = 0L;
        var y = 0L;
        var outcome = await client.RunOnce(async transaction =>
        {
            _captions.Audits.Add(transaction.Name);
            x = await transaction.Get("x");
            y = await transaction.Get("y");
        });
        if (outcome != true) return TransactionCaptions.DescribeOutcome(outcome);
        if (x + y != TotalDollars) _picture.WrongAudit = (x, y);
        return $"{x} + {y} = {x + y}";
    }

    private Violation? FindHalfTransfer()
    {
        if (Cluster.ServerOn("A") is not { } serverA || Cluster.ServerOn("B") is not { } serverB) return null;
        if (serverA.PreparedTransactions.Any() || serverB.PreparedTransactions.Any()) return null;

        var x = BalanceOf(serverA);
        var y = BalanceOf(serverB);
        if (x + y == TotalDollars) return null;
        return new(Atomicity, $"One server has dropped its half of a transfer: x = {x} and y = {y} "
            + $"no longer add up to {TotalDollars}.");
    }

    private string? ExplainWaitingAudit(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: Execute read }) return null;
        if (!_captions.Audits.Contains(read.Transaction)) return null;
        if (Cluster.ServerOn(record.Node) is not { } server) return null;

        var waitsForTransfer = server.UncommittedWrites.Any() && server.LockWaiters.Contains(read.Transaction);
        if (!waitsForTransfer) return null;
        return $"The audit must wait: the transfer keeps {read.Step.Key} locked until it has ended there.";
    }

    private string? ExplainRepeatedInquiry(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Sent, Message: Inquire inquire }) return null;
        if (_captions.InquiryCounts[(record.Node, inquire.Transaction)] <= 1) return null;
        return $"{record.Node} hears nothing, but it has voted yes. So it never gives up: it keeps asking.";
    }

    private string? LockHolderOn(NodeId server) => Cluster.ServerOn(server)?.HeldLocks.FirstOrDefault().Holder;

    /// <summary>Whether a server has asked for a decision that it cannot get.</summary>
    private bool IsBlocked(NodeId server)
    {
        if (_captions.InquiryCounts.Count == 0 || DisabledRule == nameof(TransactionRules.BlockAfterYes)) return false;

        var canReachCoordinator = Run[Coordinator].IsUp && Run.Network.Connects(server, Coordinator);
        if (canReachCoordinator) return false;

        var preparedTransactions = Cluster.ServerOn(server)?.PreparedTransactions ?? [];
        return preparedTransactions.Any(name => _captions.InquiryCounts.ContainsKey((server, name)));
    }
}
