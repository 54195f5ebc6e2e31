namespace Workbook.Sim;

/// <summary>An indivisible action of a simulated thread, such as a read of shared memory.</summary>
public abstract class AtomicStep
{
    /// <summary>Whether the step waits for its turn in a <see cref="StepScheduler"/>.</summary>
    public bool IsScheduled => Event is { IsPlanned: true };

    internal SimEvent? Event { get; set; }

    /// <summary>Performs the step. The run calls this when the step's turn has come.</summary>
    public abstract void Execute();

    /// <summary>
    /// Whether this step and a step of another thread give the same result in either order. A
    /// search with <see cref="Bounds.SkipEquivalent"/> then tries only one, so a wrong yes hides
    /// bugs.
    /// </summary>
    public virtual bool CommutesWith(AtomicStep other) => false;
}

/// <summary>
/// Lets a run's schedule interleave threads that share memory, as it interleaves messages. Use it
/// to model locks, channels or atomic variables. A thread is only a name here, and needs no node.
/// </summary>
/// <param name="run">The simulation whose events the steps become.</param>
/// <param name="escapeMessage">
/// The error for code that uses a real timer or thread. It continues a sentence whose subject is
/// that code: <c>waits for real time: use Sleep</c>.
/// </param>
public sealed class StepScheduler(Simulation run, string escapeMessage)
{
    private readonly Dictionary<NodeId, Lane> _laneByThread = [];
    private ThreadContext? _context;

    /// <summary>Whether a trace or a watcher reads the notes. If not, skip costly ones.</summary>
    public bool IsTraced => run.IsRecording;

    /// <summary>
    /// Whether a step's jitter has an effect. If not, don't draw one: a search of all orders would
    /// assume that the run depends on that draw.
    /// </summary>
    public bool UsesJitter => run.ChosenOrder is null;

    /// <summary>Schedules a thread's next step, or moves it if it is scheduled already.</summary>
    /// <param name="thread">The thread that takes the step.</param>
    /// <param name="step">The step. Each action needs a new object.</param>
    /// <param name="delay">The virtual time that must pass first, 0 or more.</param>
    /// <param name="jitter">
    /// A further random time, 0 or more, by which seeds give different orders. A schedule that
    /// chooses every step ignores it.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">A time is negative.</exception>
    public void Schedule(NodeId thread, AtomicStep step, TimeSpan delay = default, TimeSpan jitter = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(jitter, TimeSpan.Zero);

        if (!_laneByThread.TryGetValue(thread, out var lane))
        {
            lane = new Lane();
            _laneByThread[thread] = lane;
        }

        var due = run.Now + delay;
        if (UsesJitter) due += jitter;
        step.Event ??= new StepEvent(step, lane);
        run.Replan(due, step.Event);
    }

    /// <summary>Withdraws a step if it is scheduled. It may be scheduled again later.</summary>
    public void Cancel(AtomicStep step)
    {
        if (step.Event is { IsPlanned: true } planned) run.Cancel(planned);
    }

    /// <summary>
    /// Runs a thread's code now, and any <c>async</c> code that it resumes. The run fails if that
    /// code uses a real timer or another real thread.
    /// </summary>
    public void Run(NodeId thread, Action code)
    {
        _context ??= new(run, escapeMessage);
        _context.Run(thread, code);
    }

    /// <summary>Adds an event to the trace, under the thread's name.</summary>
    public void Note(NodeId thread, TraceEvent note) => run.Record(TraceKind.Note, thread, note);

    /// <summary>Fails the run with a thread's exception, unless it has failed already.</summary>
    public void Fail(NodeId thread, Exception exception) => run.Fail(thread, exception);

    private sealed class StepEvent(AtomicStep step, Lane lane) : SimEvent
    {
        public override Lane Lane => lane;

        public override bool CanBeLate => true;

        private AtomicStep Step => step;

        public override void Happen() => step.Execute();

        public override bool CommutesWith(SimEvent other)
        {
            if (other is not StepEvent otherEvent) return false;
            return otherEvent.Due == Due && otherEvent.Lane != lane && step.CommutesWith(otherEvent.Step);
        }
    }

    private sealed class ThreadContext(Simulation run, string escapeMessage) : RunContext(run)
    {
        private readonly Queue<Action> _continuations = new();
        private NodeId _currentThread;

        protected override NodeId Owner => _currentThread;

        public void Run(NodeId thread, Action code)
        {
            var outerThread = _currentThread;
            _currentThread = thread;

            RunInContext(code);
            while (_continuations.TryDequeue(out var continuation)) RunInContext(continuation);

            _currentThread = outerThread;
        }

        private void RunInContext(Action code)
        {
            using var scope = BeginScope();
            code();
        }

        protected override void ScheduleContinuation(Action code) => _continuations.Enqueue(code);

        protected override void Fail(EscapeException escape) =>
            Simulation.Fail(Owner, new EscapeException(escapeMessage, escape.Stack, escape.Code));
    }
}
