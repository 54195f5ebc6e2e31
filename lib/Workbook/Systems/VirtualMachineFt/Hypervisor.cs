using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// A computer's current role. A computer that loses the test-and-set has no role, because it halts.
/// </summary>
public enum FtRole
{
    /// <summary>It has no virtual machine, and offers itself as a backup.</summary>
    Spare,

    /// <summary>It serves clients, and sends every input to its backup.</summary>
    Primary,

    /// <summary>It replays the log, and its output is discarded.</summary>
    Backup,

    /// <summary>It serves alone.</summary>
    Live,
}

/// <summary>
/// Runs an unmodified guest, and keeps a copy on another computer identical to it (§2). This file
/// has the code that all roles share: the guest's time, its devices, and failure detection. The
/// primary and the backup each have their own file.
/// </summary>
/// <param name="program">The guest's program.</param>
/// <param name="bootRole">The role at boot: the first pair's primary or backup, or a spare.</param>
/// <param name="servers">All computers; the first two are the first pair.</param>
/// <param name="clients">The clients by their numbers, from 1.</param>
/// <param name="options">The timeouts and speeds.</param>
public sealed partial class Hypervisor(
    GuestProgram program,
    FtRole bootRole,
    IReadOnlyList<NodeId> servers,
    IReadOnlyList<NodeId> clients,
    FtRules rules,
    FtOptions options) : Process
{
    // Bounce buffers (§3.4): input waits here until the guest takes its interrupt.
    private readonly Queue<IReadOnlyList<int>> _packets = [];
    private IReadOnlyList<int>? _diskResult;

    private NodeId _peer;
    private Instant _lastHeardAt;
    private bool _isExecuting;
    private bool _isAskingToGoLive;

    /// <summary>
    /// The guest's instruction count after its last run. Each later instruction has yet to be paid
    /// for with virtual time.
    /// </summary>
    private long _chargedInstructions;

    /// <summary>A random number that identifies this boot when a spare offers itself.</summary>
    private int _offerId;

    /// <summary>The current role.</summary>
    public FtRole Role { get; private set; } = bootRole;

    /// <summary>The number of the computer's current or last pair.</summary>
    public int PairNumber { get; private set; }

    /// <summary>The guest; null in a spare.</summary>
    public Cpu? Guest { get; private set; }

    /// <summary>Whether this computer answers clients.</summary>
    public bool IsServing => Role is FtRole.Primary or FtRole.Live;

    /// <summary>When it last heard from the other side of its pair.</summary>
    internal Instant LastHeardAt => _lastHeardAt;

    /// <summary>Whether it waits for the shared disk's permission to go live.</summary>
    internal bool IsAskingToGoLive => _isAskingToGoLive;

    private bool IsReplaying => Role == FtRole.Backup && rules.ReplayAtInstruction;

    protected override bool AreAllRulesOn { get; } = rules == FtRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        _offerId = Random.Next(int.MaxValue);
        if (Role != FtRole.Spare)
        {
            var peer = Role == FtRole.Primary ? servers[1] : servers[0];
            JoinPair(Role, pair: 1, peer, new Cpu(program));
        }

        After(TimeSpan.Zero, RunGuest);
        After(options.HeartbeatInterval, OnHeartbeatTimer);
        if (program.TimerHandler is not null) ScheduleTick();
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Heartbeat heartbeat && heartbeat.Pair == PairNumber) _lastHeardAt = Now;
        if (message is Spare spare && Role == FtRole.Live) CloneTo(from, spare.Offer);
        if (message is Clone clone) OnClone(clone, from);
        if (message is LogEntries entries && entries.Pair == PairNumber && Role == FtRole.Backup) OnLogEntries(entries);
        if (message is LogAck ack && ack.Pair == PairNumber && Role == FtRole.Primary) OnLogAck(ack);
        if (message is Packet packet && IsServing) OnPacket(packet);
    }

    private void JoinPair(FtRole role, int pair, NodeId peer, Cpu guest)
    {
        // Each pair has its own flag on the disk, so a pair's number is never used again.
        AssertInvariant(pair > PairNumber);
        Role = role;
        PairNumber = pair;
        _peer = peer;
        Guest = guest;
        _lastHeardAt = Now;
        _chargedInstructions = guest.Executed;
        RecordEvent(new PairJoined(role, pair));
    }

    /// <summary>
    /// Runs the guest, unless it is already running. The guest takes any input that is due,
    /// executes some instructions, and continues when their virtual time has passed. Every event
    /// that a guest may wait for calls this method.
    /// </summary>
    private void RunGuest()
    {
        if (_isExecuting || Guest is not { } guest) return;

        var until = IsReplaying ? ReplayLog(guest) : DeliverInput(guest);
        if (IsReplaying) guest.RunWithoutOutput(until);
        else guest.Run(until);

        var newInstructions = guest.Executed - _chargedInstructions;
        if (newInstructions == 0) return;
        _chargedInstructions = guest.Executed;
        _isExecuting = true;
        After((newInstructions / Speed).Microseconds(), () =>
        {
            _isExecuting = false;
            RunGuest();
        });
    }

    /// <summary>The guest's instructions per microsecond.</summary>
    private double Speed => Role == FtRole.Backup ? options.BackupSpeed : _speed;

    /// <summary>Gives the guest an entry's input at its current instruction.</summary>
    private void DeliverToGuest(LogEntry entry)
    {
        var deliveredEntry = entry with { At = Guest!.Executed };
        Announce(new InputDelivered(deliveredEntry));
        Guest.Take(deliveredEntry);
    }

    private void OnPacket(Packet packet)
    {
        if (program.PacketHandler is null) return;
        if (rules.UseBounceBuffer) EnqueuePacket();
        else Spawn(CopyWordByWord);

        void EnqueuePacket()
        {
            _packets.Enqueue(packet.Words);
            RunGuest();
        }

        // Each entry holds an address and a value. DeliverToGuest fills in the instruction count.
        async Task CopyWordByWord()
        {
            for (var word = 0; word < packet.Words.Count; word++)
            {
                DeliverToGuest(new LogEntry(EntryKind.Word, At: 0, [Cpu.PacketIn + word, packet.Words[word]]));
                await Sleep(20.Microseconds());
            }

            EnqueuePacket();
        }
    }

    /// <summary>Carries out a disk operation, and retries until the disk answers.</summary>
    private void StartDiskOperation(DiskOperation operation) => Spawn(async () =>
    {
        Message request = operation.Words is { } words
            ? new WriteBlock(operation.At, operation.Block, words)
            : new ReadBlock(operation.Block);
        var reply = await AskDisk(request);
        if (reply is TooOld) Halt("the disk has newer data: somebody else serves");
        _diskResult = ((DiskReply)reply).Words;
        RunGuest();
    });

    private async Task<Message> AskDisk(Message request)
    {
        var timeout = options.ResendAfter;
        var attempts = new AttemptGroup();
        while (true)
        {
            var reply = await Call<Message>(SharedDisk.Id, request, timeout, attempts);
            if (reply is not null) return reply;
            if (timeout < options.FailureTimeout) timeout *= 2;
        }
    }

    private void ScheduleTick()
    {
        var sinceLastTick = new TimeSpan(Now.Ticks % options.Tick.Ticks);
        After(options.Tick - sinceLastTick, () =>
        {
            if (!IsReplaying) RunGuest();
            ScheduleTick();
        });
    }

    /// <summary>
    /// Sends a heartbeat, and checks whether the other side has timed out. A spare offers itself
    /// instead.
    /// </summary>
    private void OnHeartbeatTimer()
    {
        if (Role == FtRole.Spare)
        {
            foreach (var server in servers.Where(server => server != Self)) Send(server, new Spare(_offerId));
        }
        else if (Role != FtRole.Live)
        {
            Send(_peer, new Heartbeat(PairNumber));

            // A backup that has won the test-and-set must not ask again while it replays its log.
            // The late reply could arrive when it is the primary of a new pair, and cause split
            // brain.
            var hasTimedOut = Now - _lastHeardAt >= options.FailureTimeout || IsAckOverdue;
            if (hasTimedOut && !_isAskingToGoLive && !_isTakingOver) Spawn(AskToGoLive);
        }

        After(options.HeartbeatInterval, OnHeartbeatTimer);
    }

    /// <summary>
    /// The other side is silent, so it is dead or cut off. The shared disk lets only one of the two
    /// go live (§2.3).
    /// </summary>
    private async Task AskToGoLive()
    {
        _isAskingToGoLive = true;
        Note(new PeerFellSilent(_peer));
        if (rules.TestAndSet && await AskDisk(new TestAndSet(PairNumber)) is TestAndSetReply { Won: false })
            Halt($"{_peer} was first");
        _isAskingToGoLive = false;
        if (Role == FtRole.Backup) TakeOver();
        else GoLive();
        RunGuest();
    }

    private void GoLive()
    {
        AssertInvariant(Role is FtRole.Primary or FtRole.Backup);
        if (Role == FtRole.Backup)
        {
            AssertInvariant(HasReplayedAllInput);
            foreach (var client in clients) Send(client, new Advertise());
            if (Guest!.Busy is { } operation && rules.ReissueDisk) StartDiskOperation(operation);
        }

        Role = FtRole.Live;
        _isTakingOver = false;
        RecordEvent(new WentLive());
        StopReplicating();
    }

    /// <summary><c>s1, primary: 68 instructions, next: wait</c></summary>
    public override string ToString()
    {
        var role = Role.ToString().ToLowerInvariant();
        return Guest is null ? $"{Self}, {role}" : $"{Self}, {role}: {Guest}";
    }
}
