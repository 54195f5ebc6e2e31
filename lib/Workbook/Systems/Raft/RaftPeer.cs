using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The interface between a Raft server and the layer above it, as in lab 2 (lecture 5).
/// <see cref="RaftServer"/> implements it. Your own class can too, and then runs anywhere that the
/// library's does.
/// </summary>
/// <remarks>
/// A peer is a <see cref="Process"/>: <c>Start()</c> without arguments is its boot, messages
/// derived from <see cref="RaftMessage"/> come to <c>Receive</c>, and it may write handlers or
/// <c>async</c> code.
/// </remarks>
public abstract class RaftPeer : Process
{
    private ReplicatedService? _service;
    private StateFile? _file;

    /// <summary>
    /// Returns the current term, and whether this server believes that it leads: lab 2's
    /// <c>GetState()</c>.
    /// </summary>
    public abstract (long Term, bool IsLeader) GetState();

    /// <summary>
    /// Starts agreement on a command, and returns at once. The command counts as agreed only once
    /// it is applied, which may never happen.
    /// </summary>
    /// <returns>
    /// The index that the command will have if it is ever committed, the term, and whether this
    /// server leads. A server that does not lead ignores the command.
    /// </returns>
    public abstract (long Index, long Term, bool IsLeader) Start(string command);

    /// <summary>
    /// Tells Raft that <paramref name="state"/> covers all commands up to <paramref name="index"/>,
    /// so that Raft may discard its log up to there (lab 2D).
    /// </summary>
    public virtual void Snapshot(long index, string state) =>
        throw new NotSupportedException(
            $"{GetType().Name} takes no snapshots: override Snapshot(index, state), lab 2D.");

    /// <summary>
    /// The size of the log on disk in bytes, for services that take snapshots by size (lab 3B). By
    /// default, it is the size of the persisted state.
    /// </summary>
    public virtual long LogBytes => File.StateBytes;

    /// <summary>
    /// The size of the snapshot on disk in bytes (lab 3B); 0 without one. By default, it is the
    /// size of the persisted snapshot.
    /// </summary>
    public virtual long SnapshotBytes => File.SnapshotBytes;

    /// <summary>
    /// Tells the service above that the command at that index is committed. Call it once per
    /// command, in log order.
    /// </summary>
    protected void Apply(long index, string command)
    {
        if (!MayAct()) return;
        LastDeliveredIndex = index;
        BeforeApply?.Invoke(index, command);
        RunningServiceMethod = nameof(ReplicatedService.Applied);
        _service?.Applied(index, command);
        RunningServiceMethod = null;
    }

    /// <summary>
    /// Gives the service above a state that covers all commands up to that index. Call it after a
    /// boot, and for InstallSnapshot.
    /// </summary>
    protected void ApplySnapshot(long index, string state)
    {
        if (!MayAct()) return;
        LastDeliveredIndex = index;
        BeforeRestore?.Invoke(index);
        RunningServiceMethod = nameof(ReplicatedService.Restored);
        _service?.Restored(index, state);
        RunningServiceMethod = null;
    }

    /// <summary>
    /// Writes a copy of the state to disk atomically. Once this returns, the state survives a
    /// crash. An earlier snapshot is kept (lab 2C).
    /// </summary>
    /// <typeparam name="T">A record of public members, which is written as JSON.</typeparam>
    /// <exception cref="ArgumentException">
    /// A member would not survive the trip through JSON.
    /// </exception>
    protected void Persist<T>(T state) => WriteState(state, snapshot: null);

    /// <summary>Writes the state and the snapshot to disk in one atomic step (lab 2D).</summary>
    /// <typeparam name="T">A record of public members, which is written as JSON.</typeparam>
    /// <exception cref="ArgumentException">
    /// A member would not survive the trip through JSON.
    /// </exception>
    protected void Persist<T>(T state, string snapshot) =>
        WriteState(state, snapshot ?? throw new ArgumentNullException(nameof(snapshot)));

    /// <summary>
    /// The state persisted last, as it was then; null (0 for numbers) when there is none yet.
    /// </summary>
    protected T? ReadPersisted<T>()
    {
        var state = File.ReadState<T>();
        AfterRead?.Invoke(state);
        return state;
    }

    /// <summary>The snapshot persisted last; null when there is none yet.</summary>
    protected string? ReadSnapshot() => File.ReadSnapshot();

    /// <summary>The last index that the service has got since this boot.</summary>
    internal long LastDeliveredIndex { get; private set; }

    /// <summary>The service's method that the peer is calling, for the report of a hang.</summary>
    internal string? RunningServiceMethod { get; private set; }

    /// <summary>Lets a lab see each command before the service does.</summary>
    internal Action<long, string>? BeforeApply { get; set; }

    /// <summary>Lets a lab see the index of each snapshot that the service gets.</summary>
    internal Action<long>? BeforeRestore { get; set; }

    /// <summary>
    /// Lets a lab see each state that is persisted, and whether its snapshot is new.
    /// </summary>
    internal Action<object?, bool>? BeforePersist { get; set; }

    /// <summary>Lets a lab see each state that is read back.</summary>
    internal Action<object?>? AfterRead { get; set; }

    private StateFile File => _file ??= new StateFile(Disk);

    internal void AttachService(ReplicatedService service) => _service = service;

    private void WriteState<T>(T state, string? snapshot)
    {
        if (!MayAct()) return;
        BeforePersist?.Invoke(state, snapshot is not null && snapshot != File.ReadSnapshot());
        File.Write(state, snapshot);
    }
}

/// <summary>
/// The layer above Raft on each server: it executes committed commands, and talks to clients. Raft
/// treats a command as a line of text; <see cref="ReplicatedService{TCommand, TState}"/> turns
/// those lines into records.
/// </summary>
public abstract class ReplicatedService : Process
{
    /// <summary>The Raft server underneath this service.</summary>
    protected RaftPeer Raft { get; private set; } = null!;

    /// <summary>
    /// Whether the Raft underneath is the library's own, with all rules. Only then may a service
    /// assert that the log behaves correctly. A reader's Raft is judged by the lab's tests instead.
    /// </summary>
    private protected bool HasSoundLog => Raft is OneDisk || (Raft is RaftServer raft && raft.Rules.IsPaperOrAll());

    /// <summary>Executes a committed command.</summary>
    protected internal abstract void Applied(long index, string command);

    /// <summary>
    /// Replaces the service's state with a snapshot that covers all commands up to that index.
    /// </summary>
    protected internal virtual void Restored(long index, string state) =>
        throw new NotSupportedException($"{GetType().Name} takes no snapshots: override Restored(index, state).");

    /// <summary>A command as pictures of the log show it.</summary>
    protected internal virtual string Label(string command) => command;

    internal void AttachRaft(RaftPeer raft) => Raft = raft;
}

/// <summary>
/// A server of a replicated service: the service, and Raft below it, on one node (lecture 5's
/// picture).
/// </summary>
public sealed class Replica(RaftPeer raft, ReplicatedService service) : LayeredProcess
{
    /// <summary>The lower layer.</summary>
    public RaftPeer Raft => raft;

    /// <summary>The upper layer.</summary>
    public ReplicatedService Service => service;

    /// <inheritdoc/>
    protected override void Start()
    {
        raft.AttachService(service);
        service.AttachRaft(raft);
        StartLayers(service, raft);
    }

    /// <inheritdoc/>
    protected override Process LayerFor(Message message) => message is RaftMessage ? raft : service;
}
