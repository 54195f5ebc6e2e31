using Workbook.Sim;

namespace Workbook.Verification;

/// <summary>
/// The implementation layer of the lock (§3.4). It takes the steps of
/// <see cref="RingLockProtocol"/>, and adds what that layer leaves out: a counter of limited size,
/// timers, repeated messages and a disk.
/// </summary>
public sealed class RingLockHost : Process
{
    private const string StateFile = "state";

    private readonly NodeId _successor;
    private readonly RingLockRules _rules;
    private readonly RingLockOptions _options;
    private readonly RingLockProtocol _protocol;
    private TaskCompletionSource<int>? _nextTurn;
    private Transfer? _unconfirmed;
    private TimerHandle? _timer;

    internal RingLockHost(NodeId successor, bool isFirst, RingLockRules rules, RingLockOptions options)
    {
        _successor = successor;
        _rules = rules;
        _options = options;
        _protocol = new(rules);
        State = RingLockProtocol.Init(isFirst);
    }

    /// <summary>Its state, as the protocol layer sees it.</summary>
    public HostState State { get; private set; }

    /// <summary>Whether it must keep the lock, because no higher epoch fits its counter.</summary>
    public bool IsAtLimit => _rules.StopBeforeOverflow && State.Held && State.Epoch == _options.MaxEpoch;

    /// <summary>Waits until the lock next arrives here, and returns that epoch.</summary>
    public Task<int> WaitForTurn() => (_nextTurn ??= new()).Task;

    /// <summary>Passes the lock on. Nothing happens unless this host holds it.</summary>
    public void Grant()
    {
        if (!State.Held || IsAtLimit) return;
        var (next, transfer) = _protocol.Grant(State);
        Persist(next);
        Note($"gives the lock up after epoch {State.Epoch}");
        BeginTransfer(transfer);
    }

    /// <summary><c>b: holds the lock in epoch 2</c></summary>
    public override string ToString() =>
        State.Held ? $"{Self}: holds the lock in epoch {State.Epoch}" : $"{Self}: idle since epoch {State.Epoch}";

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Disk.Read(StateFile) is { } saved) State = Parse(saved);

        if (State.Held)
        {
            Note($"starts with the lock, in epoch {State.Epoch}");
            ScheduleGrant();
        }
        else if (State.Epoch > 0)
        {
            // A crash may have come between the last grant and its message.
            BeginTransfer(_protocol.Grant(State).Message);
        }
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Transfer transfer) OnTransfer(transfer, from);
        if (message is Locked locked && locked.Epoch >= _unconfirmed?.Epoch) EndTransfer();
    }

    private static byte[] Marshal(HostState state) =>
        [.. BitConverter.GetBytes(state.Held), .. BitConverter.GetBytes(state.Epoch)];

    private static HostState Parse(byte[] bytes) =>
        new(BitConverter.ToBoolean(bytes), BitConverter.ToInt32(bytes, startIndex: sizeof(bool)));

    private void OnTransfer(Transfer transfer, NodeId predecessor)
    {
        var next = _protocol.Accept(State, transfer);
        if (next != State) BecomeHolder(next);

        // A copy gets an answer, too, because the first answer may have been lost.
        if (State.Epoch > 0) Send(predecessor, new Locked(State.Epoch));
    }

    private void BecomeHolder(HostState next)
    {
        Persist(next);
        Note($"takes the lock in epoch {State.Epoch}");
        EndTransfer();
        ScheduleGrant();

        var turn = _nextTurn;
        _nextTurn = null;
        turn?.SetResult(State.Epoch);
    }

    private void ScheduleGrant()
    {
        if (_options.HoldTime is { } holdTime) _timer = After(holdTime, Grant);
    }

    private void BeginTransfer(Transfer transfer)
    {
        EndTransfer();

        // Like a machine's integer, the counter drops the bits that don't fit.
        _unconfirmed = new Transfer(transfer.Epoch & _options.MaxEpoch);
        SendTransfer();
    }

    private void SendTransfer()
    {
        Send(_successor, _unconfirmed!);
        if (_rules.Resend) _timer = After(_options.Timeout, SendTransfer);
    }

    private void EndTransfer()
    {
        _timer?.Cancel();
        _unconfirmed = null;
    }

    private void Persist(HostState next)
    {
        State = next;
        if (!_rules.PersistState) return;
        Disk.WriteAtomically(StateFile, Marshal(next));
        Disk.Flush();
    }
}
