using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>Lecture 11's stage: a dollar moves between two servers (§9.5.3, §9.6.3).</summary>
public sealed class TransactionStage() : SystemStage<TransactionCluster, TransactionRules>(TransactionRules.Table)
{
    private const int Total = 2 * TransactionCluster.Initially;
    private const string Coordinator = TransactionCluster.Coordinator;

    private static readonly Property Atomic = TransactionProperties.Atomicity;
    private static readonly Property Isolated =
        Property.StrictSerializability with { Headline = "The audit sees half a transfer" };

    private TransactionStageExplanation _explanation = null!;
    private Violation? _wrongAudit;

    protected internal override string Title => "Both accounts, or neither?";

    protected internal override string Invitation =>
        "Start a transfer, then crash a machine or lose a message at the worst moment. Do x and y still add up to 20?";

    protected internal override string Introduction =>
        "Server A keeps account x, and B keeps y. A transfer moves a dollar: both must change, or neither.";

    protected internal override string Opening => """
        seed 1 until 0.07s
        0ms c1 transfer
        8.5ms crash B — B has promised to do its half. Will that promise survive a crash?
        25ms restart B — x has gained a dollar, but y has not lost it yet. Bring B back.
        """;

    protected internal override string Layout => "c1 tc c2 / A B";

    protected internal override string Cables => "tc A, tc B, c1 tc, c2 tc";

    protected internal override TimeSpan Pace => 10.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(TransactionRules.HoldLocksToEnd),
        nameof(TransactionRules.BlockAfterYes),
        nameof(TransactionRules.ForcePrepared),
        nameof(TransactionRules.ForceDecision),
        nameof(TransactionRules.BreakDeadlocks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "transfer", client => Transfer((TransactionClient)client, "y", "x")),
        new("c2", "audit", client => Audit((TransactionClient)client)),
        new("c2", "transfer back", client => Transfer((TransactionClient)client, "x", "y")),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make two transactions wait for each other", () => _explanation.HasDeadlocked)
        {
            Hint = "“transfer” locks x first, and “transfer back” locks y first. Press both while time stands still.",
            Lesson = "Locks can deadlock. Here a transaction that has waited too long is aborted. "
                + "That frees its locks and does no harm, because it has changed only copies.",
            Solution = """
                seed 1 until 0.11s
                1ms c1 transfer — c1 will lock x, and then y.
                1.2ms c2 transfer back — c2 will lock y, and then x.
                """,
        },
        new("block both servers", () => IsBlocked("A") && IsBlocked("B"))
        {
            Hint = "Start a transfer. Pause while the two votes travel, and crash the machine that they go to.",
            Lesson = "For all that A and B know, tc may have decided either way. So both accounts stay locked until "
                + "tc is back. This is the weak spot of two-phase commit, and why Spanner replicates the coordinator.",
            Solution = """
                seed 1
                1ms c1 transfer — Start a transfer, and watch for the votes.
                9.5ms crash tc — Both servers have promised to obey tc.
                """,
        },
        new("make an audit see half a transfer", () => Broken?.Property == Isolated)
        {
            Hint = "Start a transfer. Hold tc's “commit” on its way to B, and press “audit” at once.",
            Lesson = "The audit read one account after the transfer, and the other before it. With two-phase locking, "
                + "a transaction keeps all its locks until it ends, so others see all of it or nothing.",
            Solution = """
                seed 1; without HoldLocksToEnd
                1ms c1 transfer — Start a transfer.
                10.5ms hold message 2 from tc to B — Let A commit, but keep B waiting.
                13ms c2 audit — x has changed, and y has not. Count the money now.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: Execute read }
                && _explanation.Audits.Contains(read.Transaction)
                && Cluster.ServerOn(record.Node) is { } server && server.Copies.Any()
                && server.Waiting.Contains(read.Transaction)
                    ? $"The audit must wait: the transfer keeps {read.Step.Key} locked until it has ended there."
                    : null,
        },
        new("make only one server commit", () => Broken?.Property == Atomic)
        {
            Hint = "Start a transfer. Cut B off while its “yes” is on its way, and see if B loses patience.",
            Lesson = "A server that has voted yes must keep its promise, because the other server may have committed "
                + "already. So it waits for the decision, however long that takes.",
            Solution = """
                seed 1 until 0.12s; without BlockAfterYes
                1ms c1 transfer — Start a transfer.
                9.5ms isolate B — tc will get both votes. Make sure that only A hears the decision.
                """,
            Stopped = record => record is { Kind: TraceKind.Sent, Message: Inquire inquire }
                && _explanation.Inquiries[(record.Node, inquire.Transaction)] > 1
                    ? $"{record.Node} hears nothing, but it has voted yes. So it never gives up: it keeps asking."
                    : null,
        },
    ];

    protected override TransactionCluster Boot(Schedule schedule, TransactionRules rules)
    {
        var options = new TransactionOptions
        {
            RetryAfter = 5 * Pace,
            InquireEvery = 5 * Pace,
            LockTimeout = 5 * Pace,
            IdleTimeout = 10 * Pace,
            Patience = 25 * Pace,
        };
        var bank = new TransactionCluster(
            seed: schedule, rules: rules, options: options, network: new() { Delay = Delay.Constant(Pace / 10) });
        bank.Run.Always(HalfTransfer);
        _explanation = new(bank, rules);
        return bank;
    }

    protected internal override Violation? Judge() => _wrongAudit ?? base.Judge();

    protected internal override MachineLook Look(Process process) => (process as Replica)?.Service switch
    {
        TransactionServer server => Status(server)
            .With(server.Records.Keys.First(), [$"{Balance(server)}", .. server.Copies.Select(CopyOf)])
            .With("locked by", server.Held.Select(held => Owner(held.Holder)))
            .With("waiting", server.Waiting.Select(Owner)),
        TransactionCoordinator coordinator => new MachineLook("coordinator")
            .With("votes", coordinator.IsCollecting ? Cluster.Servers.Select(VoteOf) : [])
            .With("decided", coordinator.Unfinished.Select(name => Owner(name) with { Text = "commit" })),
        _ => new("client"),
    };

    protected internal override string? Label(Message message) => TransactionStageExplanation.Label(message);

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    private static long Balance(TransactionServer server) => server.Records.Values.First().Number;

    private static async Task<string> Transfer(TransactionClient client, string from, string to) =>
        TransactionStageExplanation.Outcome(await client.Try("transfer", async transaction =>
        {
            await transaction.Add(to, 1);
            await transaction.Add(from, -1);
        }));

    private async Task<string> Audit(TransactionClient client)
    {
        var (x, y) = (0L, 0L);
        var outcome = await client.Try("audit", async transaction =>
        {
            _explanation.Audits.Add(transaction.Name);
            (x, y) = (await transaction.Get("x"), await transaction.Get("y"));
        });
        if (outcome != true) return TransactionStageExplanation.Outcome(outcome);
        if (x + y != Total) _wrongAudit = new(Isolated, $"The audit counts {x + y} dollars, but the bank has {Total}.");
        return $"{x} + {y} = {x + y}";
    }

    private Violation? HalfTransfer() =>
        (Cluster.ServerOn("A"), Cluster.ServerOn("B")) is ({ } a, { } b)
        && !a.Promises.Any() && !b.Promises.Any() && Balance(a) + Balance(b) != Total
            ? new(Atomic, $"One server has dropped its half of a transfer: x = {Balance(a)} and y = {Balance(b)} "
                + $"no longer add up to {Total}.")
            : null;

    private MachineLook Status(TransactionServer server) =>
        IsBlocked(server.Self) ? new("blocked", Emphasis.Alarm)
        : server.Promises.Any() ? new("has voted yes", Emphasis.Active)
        : new("server");

    private Chip Owner(string transaction) =>
        new(_explanation.Clients[transaction].Name, _explanation.Clients[transaction] == "c1" ? 1 : 2);

    private Chip CopyOf(Cell copy) => Owner(copy.Writer!) with { Text = $"{copy.Number}", IsTentative = true };

    private Chip VoteOf(string server) => _explanation.Votes.TryGetValue(server, out var isYes)
        ? new Chip(isYes ? "yes" : "no")
        : new("?", IsTentative: true);

    private bool IsBlocked(NodeId server) => _explanation.Inquiries.Count > 0
        && Without != nameof(TransactionRules.BlockAfterYes)
        && !(Run[Coordinator].IsUp && Run.Network.Connects(server, Coordinator))
        && Cluster.ServerOn(server)?.Promises.Any(name => _explanation.Inquiries.ContainsKey((server, name))) == true;
}
