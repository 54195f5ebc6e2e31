using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>Lecture 4's stage: a counter runs on a primary and on its backup (§2).</summary>
public sealed class VirtualMachineStage() : SystemStage<FtCluster, FtRules>(FtRules.Table)
{
    /// <summary>The log has an entry for each request, and one for its answer.</summary>
    private const int EntriesPerInput = 2;

    private static readonly FtOptions Options = new()
    {
        Heartbeat = 200.Milliseconds(),
        ResendAfter = 500.Milliseconds(),
        RetryAfter = 1.3.Seconds(),
    };

    /// <summary>The computers that held an answer back when they were last seen alive.</summary>
    private readonly HashSet<NodeId> _holding = [];
    private readonly HashSet<NodeId> _crashed = [];
    private readonly Dictionary<Process, int> _repeated = [];

    protected internal override string Title => "Can the backup take over?";

    protected internal override string Invitation =>
        "Add 1 a few times, then click the primary to crash it. Do the clients notice?";

    protected internal override string Introduction =>
        "The same virtual machine, a counter, runs on two computers. Clients talk only to s1, the primary.";

    protected internal override string Opening => """
        seed 1 until 1.6s
        0ms c1 add 1
        150ms crash s1 — Both have counted to 11. Each ring shows how long one waits for the other. Pull s1's plug.
        1400ms c2 add 1 — Has the count survived?
        """;

    protected internal override string Layout => "c1 . c2 / s1 . s2 / disk";

    protected internal override string Cables => "s1 s2 disk, c1 s1, c2 s1";

    protected internal override TimeSpan Pace => 170.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(FtRules.HoldOutput), nameof(FtRules.TestAndSet));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        from client in (NodeId[])["c1", "c2"]
        select new ClientOperation(client, "add 1", async process => (await ((FtClient)process).Request()).ToString());

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("keep a healthy backup from replacing a dead primary",
            () => Up.Any(IsStuck) && !Up.Any(server => server.Serves))
        {
            Hint = "The backup needs permission to take over. Crash the machine that gives it, and the primary.",
            Lesson = "The backup can't tell a dead primary from a broken cable, so it must wait for the disk. "
                + "That makes the disk a single point of failure. Raft, in the next lecture, has none.",
            Solution = """
                seed 1 until 1.5s
                50ms crash disk — The disk decides who may take over.
                100ms crash s1 — What can s2 do now?
                """,
        },
        new("crash each computer once, and keep the counter alive",
            () => Cluster.Servers.All(_crashed.Contains) && Up.Any(server => server.Role == FtRole.Live))
        {
            Hint = "Crash s1 and restart it. Wait until it has become the backup, and only then crash s2.",
            Lesson = "The survivor copies its whole virtual machine to a new backup. "
                + "So the pair survives any number of crashes, as long as each is repaired before the next.",
            Solution = """
                seed 1 until 2.9s
                0ms c1 add 1
                100ms crash s1 — Begin with the primary.
                1300ms restart s1 — s2 has the only copy of the counter. Give it a backup.
                1600ms crash s2 — Now there are two copies again.
                """,
        },
        new("make both computers go live at once", () => IsSplit)
        {
            Hint = "Make each computer believe that the other is dead, without crashing either. One cable is enough.",
            Lesson = "That is split brain: two counters that can drift apart. The real system lets a computer go live "
                + "only if it is the first to set a flag on the shared disk, with an atomic test-and-set.",
            Solution = """
                seed 1 until 1.5s; without TestAndSet
                50ms cut s1 s2 — To each of them, a cut cable looks like the other's crash.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: TestAndSetReply { Won: false } }
                ? $"The disk says yes only to the first computer that asks. {record.Node} was second, so it shuts down."
                : null,
        },
        new("make the counter give out the same number twice", () => Broken?.Property == FtJudge.OneCounter)
        {
            Hint = "Cut the cable between s1 and s2, and add 1 at c1. Crash s1 as soon as it has counted. "
                + "When s2 has taken over, add 1 at c2.",
            Lesson = "A client saw a count that the other computer never heard of. The Output Rule prevents that: "
                + "the primary holds each answer until the backup has acknowledged the input that led to it.",
            Solution = """
                seed 1 until 1.5s; without HoldOutput
                20ms cut s1 s2 — Keep the backup from hearing of the next request.
                30ms c1 add 1 — Only s1 will count this.
                100ms crash s1 — c1 has seen 11, but s2 is still at 10.
                1150ms c2 add 1 — Which number comes next?
                """,
            Stopped = record => record.Event is NodeCrashed && _holding.Contains(record.Node)
                ? $"{record.Node} was still holding its answer, because the backup had not acknowledged the input. "
                    + "So no client has seen a count that the backup lacks."
                : null,
        },
    ];

    private IEnumerable<Hypervisor> Up => Cluster.Servers.Select(server => Run[server].Process).OfType<Hypervisor>();

    private bool IsSplit => Up.Count(server => server.Role == FtRole.Live) > 1;

    protected override FtCluster Boot(Schedule schedule, FtRules rules) => new(
        Programs.Counter,
        schedule,
        rules,
        Options,
        network: new NetworkOptions { InOrder = true, Delay = Delay.Constant(10.Milliseconds()) });

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "disk" ? Shape.Disk : base.ShapeOf(machine);

    protected internal override MachineLook Look(Process process) => process switch
    {
        Hypervisor { Guest: null } => new("empty spare"),
        Hypervisor server => Role(server)
            .With("counter", new Chip($"{Count(server)}", Count(server) % 4))
            .With("holds", Enumerable.Repeat(new Chip("answer", IsTentative: true), server.Held)),
        SharedDisk disk => new MachineLook("shared disk")
            .With("flag won by", disk.Flags.OrderBy(flag => flag.Key).Select(flag => new Chip(flag.Value.Name))),
        _ => new("client", process is FtClient { IsWaiting: true } ? Emphasis.Active : Emphasis.None),
    };

    protected internal override string? Label(Message message) => message switch
    {
        Packet { Words: [_, _, var answer, ..] } => $"{answer}",
        Packet => "add 1",
        LogEntries { Entries: [{ Kind: EntryKind.Output }] } => null,
        LogEntries log => $"log: input {(log.First + log.Entries.Count) / EntriesPerInput}",
        LogAck { UpTo: > 0 } ack => ack.UpTo % EntriesPerInput == 0 ? $"got input {ack.UpTo / EntriesPerInput}" : null,
        TestAndSet => "may I go live?",
        TestAndSetReply reply => reply.Won ? "yes" : "no",
        Advertise => "talk to me now",
        Clone => "the whole machine",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Node.Name is null) return null;
        if (record.Event is NodeCrashed) _crashed.Add(record.Node);
        return Run[record.Node].Process switch
        {
            Hypervisor server => OnServer(server, record),
            FtClient client => Duplicate(client),
            null when record is { Kind: TraceKind.Delivered, Message: TestAndSetReply } =>
                $"The other computer has set the disk's flag first. {record.Node} shuts down, so that only one serves.",
            _ => null,
        };
    }

    private static int Count(Hypervisor server) => server.Guest!.Words[0];

    private static MachineLook Role(Hypervisor server) => server switch
    {
        { IsAsking: true } => new("waits for the disk", Emphasis.Alarm),
        { Role: FtRole.Live } => new("live, no backup", Emphasis.Leader),
        { Role: FtRole.Primary } => new("primary", Emphasis.Leader) { Countdown = (server.Heard, Options.Silence) },
        _ => new("backup") { Countdown = (server.Heard, Options.Silence) },
    };

    private string? OnServer(Hypervisor server, TraceRecord record)
    {
        var name = server.Self;
        if (server.Held > 0) _holding.Add(name);
        else _holding.Remove(name);
        return record switch
        {
            { Kind: TraceKind.Sent, Message: LogEntries } when server.Held > 0 =>
                Once($"{name} counts, and sends the input to its backup as a log entry. It holds its answer for now."),
            { Kind: TraceKind.Delivered, Message: LogEntries } when server.Behind > 0 =>
                Once($"{name} feeds the same input to the same program, so it reaches the same state."),
            { Kind: TraceKind.Sent, Message: Packet } when server.Role == FtRole.Primary =>
                Once(Without == nameof(FtRules.HoldOutput)
                    ? $"{name} answers at once, without knowing whether its backup has the input."
                    : $"The backup has the input, so {name} may answer. Waiting for that is the Output Rule."),
            { Event: PeerFellSilent } when server.IsAsking =>
                $"{name} has waited a second for its partner. Is it dead, or only cut off? "
                + $"{name} can't tell, so it asks the shared disk.",
            { Kind: TraceKind.State } => NewRole(server),
            _ => null,
        };
    }

    private string NewRole(Hypervisor server) => server.Role switch
    {
        FtRole.Primary => $"{server.Self} finds a spare computer, and sends it a copy of the whole virtual machine.",
        FtRole.Backup => $"{server.Self} is the new backup. It starts from the copy, at {Count(server)}.",
        _ when IsSplit => $"{server.Self} goes live, too. Now each computer believes that it is the only server.",
        _ when Without == nameof(FtRules.TestAndSet) =>
            $"{server.Self} assumes that its partner is dead, and goes live without asking anybody.",
        _ => $"{server.Self} was the first to set the disk's flag, so it goes live: "
            + $"it serves alone, and counts on from {Count(server)}.",
    };

    private string? Duplicate(FtClient client)
    {
        if (_repeated.GetValueOrDefault(client) == client.Repeated) return null;
        _repeated[client] = client.Repeated;
        return $"The server can't know that {client.Self} already has its answer, so it has sent {client.Answer} "
            + $"again. {client.Self} drops the duplicate.";
    }

    private bool IsStuck(Hypervisor server) =>
        server.IsAsking && !(Run[SharedDisk.Id].IsUp && Run.Network.Connects(server.Self, SharedDisk.Id));
}
