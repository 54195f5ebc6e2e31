using System.Text;
using Workbook.Labs;
using Workbook.Sim;

namespace Workbook.GoLab;

/// <summary>One life of a Go server. A crash throws away all but its Persister.</summary>
internal sealed partial class GoPeer(GoRun run) : ForeignPeer
{
    // Go's clock counts nanoseconds.
    private const long Microsecond = 1000;
    private const long Second = 1_000_000_000;

    private GoMachine _go = null!;
    private GoValues _values = null!;
    private TimerHandle _timer = null!;
    private Fields? _fields;
    private GoAddresses? _addresses;
    private (long Term, bool IsLeader) _state;
    private (long Index, long Term, bool IsLeader)? _startResult;

    /// <summary>The time of a call of GetState that has not returned.</summary>
    private Instant? _getStateCalledAt;

    /// <summary>The nanoseconds by which Go's clock is ahead of the run's.</summary>
    private long _skew;
    private bool _isRunning;
    private bool _hasCrashed;
    private bool _wantsSnapshot;

    public override IReadOnlyList<(string Name, object? Value)> Fields =>
        _fields ??= _addresses is null ? [] : _values.Read(_addresses.Raft);

    public override long LogBytes => _addresses is null ? 0 : _values.ReadBytes(_addresses.State).Length;

    private long GoNow => Now.SinceStart.Ticks * TimeSpan.NanosecondsPerTick + _skew;

    public override (long Term, bool IsLeader) GetState() => _state;

    public override (long Index, long Term, bool IsLeader) Start(string command)
    {
        _startResult = null;
        RunEvent(() =>
        {
            _go.Inputs.Enqueue(Encoding.UTF8.GetBytes(command));
            _go.Step(GoEvent.Start);
            RunAhead("Start", () => _startResult is not null);
        });

        // Commands in a row are one batch, as on a real machine. The goroutines go on after it.
        if (_startResult is { IsLeader: true }) _timer.Restart(TimeSpan.Zero);
        return _startResult ?? default;
    }

    public override void Snapshot(long index, string state)
    {
        run.Snapshots[index] = state;
        _wantsSnapshot = true;

        // During an apply, the service's own goroutine calls Snapshot.
        if (!_isRunning) RunEvent(() => _go.Step(GoEvent.Snapshot, (int)index));
    }

    public override void Shutdown()
    {
        if (_addresses is not null)
        {
            var state = _values.ReadBytes(_addresses.State).ToArray();
            var snapshot = _values.ReadBytes(_addresses.Snapshot).ToArray();
            run.Disks[Self] = (state, snapshot);
        }

        _fields = [.. Fields];
        _addresses = null;
        Harness.Run.Network.Dropped -= OnDropped;
        _go.Dispose();
    }

    protected override void Start()
    {
        // Servers that seed a generator from the date must not all get the same seed.
        var serverRandom = new Rng(run.Seed).Fork(Self.Name);
        var offset = (long)(serverRandom.NextUInt64() >> 20);
        _go = new GoMachine(run.Program, Random.Fork("go")) { Epoch = 1_700_000_000 * Second + offset };
        _go.Printed += text => run.GobWarnings.ReadOutput(text, Now);
        _values = new GoValues(_go);
        _timer = After(TimeSpan.Zero, () => RunEvent(() =>
        {
            _go.Clock = Math.Max(_go.Clock, GoNow);
            _go.Step(GoEvent.Timer);
        }));
        DefineService();
        DefineNetwork();

        _go.Clock = GoNow;
        RunEvent(() =>
        {
            var (state, snapshot) = run.Disks.GetValueOrDefault(Self, ([], []));
            _go.Boot();
            _go.Inputs.Enqueue(state);
            _go.Inputs.Enqueue(snapshot);
            var serverIndex = Harness.Servers.ToList().IndexOf(Self);
            _go.Step(GoEvent.Boot, serverIndex, Harness.Servers.Count, run.HasStalls ? 1 : 0);
            RunAhead("Make", () => _addresses is not null);
        });
    }

    /// <summary>Runs one event in Go, asks for the new state, and sends the messages.</summary>
    private void RunEvent(Action step)
    {
        if (_hasCrashed) return;

        // A timer gets an event of its own, or the monitor would blame a message for its effects.
        var justBeforeTimer = _go.NextTimer - 10 * Microsecond;
        _go.Clock = Math.Max(_go.Clock, Math.Min(GoNow, justBeforeTimer));
        _isRunning = true;
        try
        {
            step();
            RefreshState();
        }
        catch (GoCrashException crash)
        {
            _hasCrashed = true;
            if (Harness.Failure is null) run.HasCrashed = true;
            Harness.Monitor?.GiveUp();
            Harness.ReportFailure(crash.Kind, $"{Self} {crash.Message}.", isCertain: crash.Kind != GoFailures.Blocked);
        }
        catch (BadInputException refusal)
        {
            _hasCrashed = true;
            run.Refusal = refusal;
            Harness.ReportFailure(GoFailures.Refused, refusal.Message);
        }

        _isRunning = false;
        _fields = null;
        if (_hasCrashed) return;
        SendMessages();

        var delay = TimeSpan.FromTicks(Math.Max(0, _go.NextTimer - GoNow) / TimeSpan.NanosecondsPerTick);
        if (_getStateCalledAt is not null && delay > 1.Seconds()) delay = 1.Seconds();

        // Real timers are a little late. Exact ones would keep polling servers in lockstep.
        var jitter = Random.Next(0.05.Milliseconds(), 0.5.Milliseconds());
        _timer.Restart(delay + jitter);
    }

    /// <summary>GetState may wait for a lock. Until it returns, its last answer stands.</summary>
    private void RefreshState()
    {
        if (Now - _getStateCalledAt > 1.Seconds()) RunAhead("GetState", HasReturned);
        if (!HasReturned()) return;

        _getStateCalledAt = Now;
        _go.Step(GoEvent.GetState);
        if (HasReturned()) return;

        run.HasStaleState = true;
        Harness.Monitor?.GiveUp("GetState sometimes has to wait");

        bool HasReturned() => _getStateCalledAt is null;
    }

    /// <summary>
    /// The harness can't wait for a method. So this server's clock runs ahead until the method
    /// returns, and after a second, its RPCs fail. Raft must stay safe then, but it may be slow.
    /// </summary>
    private void RunAhead(string method, Func<bool> hasReturned)
    {
        var startTime = _go.Clock;
        var lastRpcTime = _go.Clock;
        while (!hasReturned())
        {
            run.ReasonForDoubt ??= $"{method} had to wait, so the clock of {Self} ran ahead";
            Harness.Monitor?.GiveUp($"{method} sometimes has to wait");
            if (_go.Clock - startTime > 10 * Second)
            {
                var (goroutines, isAnyLooping) = _go.InspectGoroutines();
                var kind = isAnyLooping ? LabFailures.Standstill : GoFailures.Deadlock;

                // The method may wait for an RPC that is retried, and that would succeed.
                if (_go.Clock - lastRpcTime < 2 * Second) kind = GoFailures.Blocked;
                throw new GoCrashException(kind, $"does not return from {method}. {goroutines}");
            }

            _go.Clock = Math.Clamp(_go.NextTimer, _go.Clock + 100 * Microsecond, _go.Clock + Second / 10);
            _skew += Math.Max(0, _go.Clock - GoNow);
            _go.Step(GoEvent.Timer);
            if (_go.Clock - startTime < Second || _outgoingById.Count == 0) continue;

            lastRpcTime = _go.Clock;
            foreach (var call in _outgoingById.Values.ToList()) FinishCall(call, reply: []);
        }
    }

    private void DefineService()
    {
        var imports = _go.Imports;
        imports.DefineFunction("lab", "layout", (int address, int size) =>
            _values.AddType(_go.ReadText(address, size).Split(' ')));
        imports.DefineFunction("lab", "refuse", void (int address, int size) =>
            throw new BadInputException(_go.ReadText(address, size)));
        imports.DefineFunction("lab", "made", (long raft, int state, int snapshot, int hasSnapshots) =>
        {
            _addresses = new GoAddresses(raft, state, snapshot);
            run.HasSnapshots = IsTrue(hasSnapshots);
        });
        imports.DefineFunction("lab", "state", (long term, int isLeader) =>
        {
            _state = (term, IsTrue(isLeader));
            _getStateCalledAt = null;
        });
        imports.DefineFunction("lab", "started", void (long index, long term, int isLeader) =>
            _startResult = (index, term, IsTrue(isLeader)));
        imports.DefineFunction("lab", "applied", (long index, int address, int size) =>
        {
            _wantsSnapshot = false;
            Apply(index, _go.ReadText(address, size));
            return _wantsSnapshot ? 1 : 0;
        });
        imports.DefineFunction("lab", "restored", (long index, long takenAt) =>
            ApplySnapshot(index, run.Snapshots.GetValueOrDefault(takenAt, "")));
    }

    /// <summary>Only the lowest byte of a Go bool counts.</summary>
    private static bool IsTrue(int goBool) => (byte)goBool != 0;

    /// <summary>The places of the Raft and of its Persister's two slices in Go's memory.</summary>
    private sealed record GoAddresses(long Raft, int State, int Snapshot);
}
