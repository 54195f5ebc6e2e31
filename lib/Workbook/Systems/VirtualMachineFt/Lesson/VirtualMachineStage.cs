using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.VirtualMachineFt.VirtualMachineStagePicture;

namespace Workbook.VirtualMachineFt;

/// <summary>Lecture 4's stage: a counter runs on a primary and on its backup (§2).</summary>
public sealed class VirtualMachineStage() : SystemStage<FtCluster, FtRules>(FtRules.Table)
{
    /// <summary>The log has an entry for each request, and one for its answer.</summary>
    private const int EntriesPerInput = 2;

    private static readonly FtOptions Options = new()
    {
        HeartbeatInterval = 200.Milliseconds(),
        ResendAfter = 500.Milliseconds(),
        RetryAfter = 1.3.Seconds(),
    };

    private readonly HashSet<NodeId> _crashedNodes = [];
    private readonly Dictionary<Process, int> _duplicatesByClient = [];
    private VirtualMachineStagePicture _picture = null!;
    private bool _hasPrimaryShutDown;

    protected internal override string Title => "Can the backup take over?";

    protected internal override string FreePlayPrompt =>
        "Add 1 a few times, then click the primary to crash it. Do the clients notice?";

    protected internal override string Introduction =>
        "The same virtual machine, a ticket counter, runs on two computers. Clients talk only to s1, the primary.";

    protected internal override IEnumerable<StageScenario> Scenarios => [VirtualMachineStageScenarios.Failover];

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw();

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "c1 c2 s1 s2 disk";

    protected internal override string LinkedGroups => "s1 s2 disk, c1 s1, c2 s1";

    protected internal override TimeSpan VirtualTimePerSecond => 170.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(FtRules.HoldOutput), nameof(FtRules.TestAndSet));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        [new("c1", "add 1", _picture.RequestTicket), new("c2", "add 1", _picture.RequestTicket)];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("keep a healthy backup from replacing a dead primary",
            () => RunningServers.Any(IsStuck) && !RunningServers.Any(server => server.IsServing))
        {
            Hint = "Crash s1, and watch closely what s2 does before it takes over.",
            Lesson = "The backup can't tell a dead primary from a broken link, so it must wait for the disk. "
                + "That makes the disk a single point of failure. Raft, in the next lecture, has none.",
            SolutionScript = """
                seed 1 until 1.5s
                50ms crash disk — The disk decides who may take over.
                100ms crash s1 — What can s2 do now?
                """,
        },
        new("crash each computer once, and keep the counter alive",
            () => Cluster.Servers.All(_crashedNodes.Contains)
                && RunningServers.Any(server => server.Role == FtRole.Live))
        {
            Hint = "A computer that restarts is empty. Where can it get the counter from?",
            Lesson = "The survivor copies its whole virtual machine to a new backup. "
                + "So the pair survives any number of crashes, as long as each is repaired before the next.",
            SolutionScript = """
                seed 1 until 2.9s
                0ms c1 add 1
                100ms crash s1 — Begin with the primary.
                1300ms restart s1 — s2 has the only copy of the counter. Give it a backup.
                1600ms crash s2 — Now there are two copies again.
                """,
        },
        new("make both computers go live at once", () => _picture.IsSplitBrain)
        {
            Hint = "How does a computer decide that its partner is dead? Could both be wrong?",
            Lesson = "That is split brain: two counters that can drift apart. The real system lets a computer go live "
                + "only if it is the first to set a flag on the shared disk, with an atomic test-and-set.",
            SolutionScript = """
                seed 1 until 1.5s; without TestAndSet
                50ms cut s1 s2 — To each of them, a cut link looks like the other's crash.
                """,
            HowRulePrevents = record => IsLostTestAndSet(record)
                ? $"The disk says yes only to the first computer that asks. {record.Node} was second, so it shuts down."
                : null,
        },
        new("make a healthy primary shut itself down", () => _hasPrimaryShutDown)
        {
            Hint = "The disk says yes to the first computer that asks. Make sure that the primary is second.",
            Lesson = "The disk doesn't care who was the primary. The loser can't know what the winner has told the "
                + "clients since, so it must stop. It can only come back as an empty spare.",
            SolutionScript = """
                seed 1 until 1.7s
                50ms isolate s1 — s1 keeps running, but reaches neither s2 nor the disk.
                1300ms reconnect s1 — s2 has taken over. Let s1 find out.
                """,
        },
    ];

    private IEnumerable<Hypervisor> RunningServers =>
        Cluster.Servers.Select(server => Run[server].Process).OfType<Hypervisor>();

    protected internal override string NameOfRule(string rule) =>
        rule == nameof(FtRules.HoldOutput) ? "The Output Rule" : "Ask the disk before going live";

    protected override FtCluster Boot(Schedule schedule, FtRules rules)
    {
        var network = new NetworkOptions { InOrder = true, Delay = Delay.Constant(10.Milliseconds()) };
        var pair = new FtCluster(Programs.Counter, schedule, rules, Options, network: network);
        _picture = new(pair);
        return pair;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "disk" ? Shape.Disk : base.ShapeOf(machine);

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        Hypervisor { Guest: null } => new("empty spare"),
        Hypervisor server => DescribeServer(server),
        SharedDisk { WinnerByPair.Count: > 0 } disk => new($"flag: {LatestWinnerOf(disk)}"),
        _ => new(""),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        // Only an answer has a third word. The first two number the client and its request.
        Packet { Words: [_, _, var answer, ..] } => $"{answer}",
        Packet => "add 1",
        LogEntries { Entries: [{ Kind: EntryKind.Output }] } => null,
        LogEntries log => $"log: input {CountInputs(log.First + log.Entries.Count)}",
        LogAck { UpTo: > 0 } ack => IsLastEntryOfInput(ack.UpTo) ? $"got input {CountInputs(ack.UpTo)}" : null,
        TestAndSet => "may I go live?",
        TestAndSetReply reply => reply.Won ? "yes" : "no",
        Advertise => "talk to me now",
        Clone => "the whole machine",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Node.Name is null) return null;
        if (record.Event is NodeCrashed) _crashedNodes.Add(record.Node);

        var hasShutDown = IsLostTestAndSet(record) && !Run[record.Node].IsUp;
        if (hasShutDown && _picture.WasPrimary(record.Node)) _hasPrimaryShutDown = true;

        return Run[record.Node].Process switch
        {
            Hypervisor server => ExplainServerEvent(server, record),
            FtClient client => ExplainDuplicate(client),
            null when record is { Kind: TraceKind.Delivered, Message: TestAndSetReply } =>
                $"The other computer has set the disk's flag first. {record.Node} shuts down, so that only one serves.",
            _ => null,
        };
    }

    private static bool IsLostTestAndSet(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: TestAndSetReply { Won: false } };

    private static NodeId LatestWinnerOf(SharedDisk disk) => disk.WinnerByPair.MaxBy(flag => flag.Key).Value;

    private static long CountInputs(long entryCount) => entryCount / EntriesPerInput;

    private static bool IsLastEntryOfInput(long entryNumber) => entryNumber % EntriesPerInput == 0;

    private static MachineAppearance DescribeServer(Hypervisor server) => server switch
    {
        { IsAskingToGoLive: true } => new("waits for the disk", Emphasis.Alarm),
        { Role: FtRole.Live } => new("live, no backup", Emphasis.Leader),
        { Role: FtRole.Primary } =>
            new("primary", Emphasis.Leader) { Countdown = (server.LastHeardAt, Options.FailureTimeout) },
        _ => new("backup") { Countdown = (server.LastHeardAt, Options.FailureTimeout) },
    };

    private string? ExplainServerEvent(Hypervisor server, TraceRecord record)
    {
        var name = server.Self;
        _picture.ObserveServer(server);
        return record switch
        {
            { Kind: TraceKind.Sent, Message: LogEntries } when server.HeldOutputs > 0 =>
                OnlyFirstTime(
                    $"{name} counts, and sends the input to its backup as a log entry. It holds its answer for now."),
            { Kind: TraceKind.Delivered, Message: LogEntries } when server.EntriesToReplay > 0 =>
                OnlyFirstTime($"{name} feeds the same input to the same program, so it reaches the same state."),
            { Kind: TraceKind.Sent, Message: Packet } when server.Role == FtRole.Primary =>
                OnlyFirstTime(DisabledRule == nameof(FtRules.HoldOutput)
                    ? $"{name} answers at once, without knowing whether its backup has the input."
                    : $"The backup has the input, so {name} may answer. Waiting for that is the Output Rule."),
            { Event: PeerFellSilent } when server.IsAskingToGoLive =>
                $"{name} has waited a second for its partner. Is it dead, or only cut off? "
                + $"{name} can't tell, so it asks the shared disk.",
            { Kind: TraceKind.State } => ExplainNewRole(server),
            _ => null,
        };
    }

    private string ExplainNewRole(Hypervisor server) => server.Role switch
    {
        FtRole.Primary => $"{server.Self} finds a spare computer, and sends it a copy of the whole virtual machine.",
        FtRole.Backup => $"{server.Self} is the new backup. It starts from the copy, at {CounterOf(server)}.",
        _ when _picture.IsSplitBrain =>
            $"{server.Self} goes live, too. Now each computer believes that it is the only server.",
        _ when DisabledRule == nameof(FtRules.TestAndSet) =>
            $"{server.Self} assumes that its partner is dead, and goes live without asking anybody.",
        _ => $"{server.Self} was the first to set the disk's flag, so it goes live: "
            + $"it serves alone, and counts on from {CounterOf(server)}.",
    };

    private string? ExplainDuplicate(FtClient client)
    {
        if (_duplicatesByClient.GetValueOrDefault(client) == client.DuplicateAnswers) return null;
        _duplicatesByClient[client] = client.DuplicateAnswers;
        return $"The server can't know that {client.Self} already has its answer, so it has sent {client.Answer} "
            + $"again. {client.Self} drops the duplicate.";
    }

    private bool IsStuck(Hypervisor server) => server.IsAskingToGoLive && !CanReachDisk(server.Self);

    private bool CanReachDisk(NodeId server) => Run[SharedDisk.Id].IsUp && Run.Network.Connects(server, SharedDisk.Id);
}
