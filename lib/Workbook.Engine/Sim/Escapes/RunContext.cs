using System.Diagnostics;

namespace Workbook.Sim;

/// <summary>
/// The synchronization context of <c>async</c> code in a run. It keeps that code on the run's
/// thread and in virtual time, or ends the run with an error.
/// </summary>
/// <remarks>
/// An ordinary <c>await</c> comes back through <see cref="SynchronizationContext.Post"/>. After
/// <c>ConfigureAwait(false)</c>, .NET hands the rest of the method to the thread pool instead.
/// <see cref="RuntimeWatch"/> reports that just in time, and the context takes the work back.
/// </remarks>
internal abstract class RunContext : SynchronizationContext
{
    // A hand-over is one piece of work that the code gives to the thread pool. Only the first few
    // get a stack trace, because one trace takes as long as a hundred events.
    private const int MaxTracedHandOvers = 4;

    // After this many rounds, continuations go through the event queue instead of running at once.
    // The event loop can then notice code that yields forever.
    private const int MaxRoundsInPlace = 1_000;

    private PoolQueue? _pool;
    private int _pendingHandOvers;
    private int _totalHandOvers;
    private StackTrace? _lastHandOverStack;

    protected RunContext(Simulation run)
    {
        Simulation = run;
        RuntimeWatch.Start();
        SetWaitNotificationRequired();
    }

    public Simulation Simulation { get; }

    /// <summary>The node whose code this is; none for a test's own code.</summary>
    protected abstract NodeId Owner { get; }

    /// <summary>Whether none of the code may run again.</summary>
    public bool IsOver { get; protected set; }

    /// <summary>The code has started a real timer, or uses the real network.</summary>
    public void ReportEscape(string mistake) => Fail(new(mistake, new StackTrace(fNeedFileInfo: true)));

    /// <summary>The code is about to hand work to the thread pool.</summary>
    public void InterceptHandOver()
    {
        _pendingHandOvers++;
        _lastHandOverStack = _totalHandOvers < MaxTracedHandOvers ? new StackTrace(fNeedFileInfo: true) : null;
        _totalHandOvers++;

        _pool ??= new();
        _pool.BeginDiversion();
    }

    public sealed override void Post(SendOrPostCallback code, object? state)
    {
        if (!Simulation.HasEscaped(Owner)) ScheduleContinuation(() => code(state));
    }

    public sealed override void Send(SendOrPostCallback code, object? state) =>
        throw new NotSupportedException("A run has one thread; nothing can be run on it from outside.");

    /// <summary>
    /// .NET calls this before the thread blocks. Waiting for a lock is allowed, because another
    /// thread can release it. Waiting for a task is an error, because only this thread could
    /// complete it.
    /// </summary>
    public sealed override int Wait(nint[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        var stack = new StackTrace();
        var isForTask = CodePlace.ListMethods(stack)
            .TakeWhile(method => !CodePlace.IsUserCode(method))
            .Any(method => method.DeclaringType?.Name is nameof(ManualResetEventSlim) or nameof(SemaphoreSlim));
        if (!isForTask || !CodePlace.IsCalledByUser(stack) || RuntimeWatch.IsPrinting)
            return base.Wait(waitHandles, waitAll, millisecondsTimeout);

        var escape = new EscapeException(EscapeException.Blocking, new StackTrace(fNeedFileInfo: true));
        Fail(escape);
        throw escape;
    }

    /// <summary>Plans code for the current point in time.</summary>
    protected abstract void ScheduleContinuation(Action code);

    /// <summary>Ends the run.</summary>
    protected virtual void Fail(EscapeException escape) => Simulation.Fail(Owner, escape);

    /// <summary>Makes this the current context, until the result is disposed.</summary>
    protected Scope BeginScope() => new(this);

    /// <summary>
    /// Runs the continuations that were meant for the thread pool. Any other work is an escape, and
    /// so is work that went past our queue into the pool's shared one.
    /// </summary>
    private void RunDivertedWork()
    {
        for (var round = 0; _pendingHandOvers > 0; round++)
        {
            var handOverCount = _pendingHandOvers;
            var work = _pool!.TakeAll();
            var foreignWork = work.Find(item => !PoolQueue.IsContinuation(item));
            _pendingHandOvers = 0;
            var hasMissedWork = work.Count < handOverCount;
            if (foreignWork is not null || hasMissedWork)
            {
                // Only the last hand-over's stack is kept. With several, it may be the wrong one.
                var stack = handOverCount == 1 ? _lastHandOverStack : null;
                Fail(foreignWork is null
                    ? new(EscapeException.SharedPool, stack)
                    : new(EscapeException.Pool, stack, PoolQueue.MethodOf(foreignWork)));
                return;
            }

            foreach (var item in work)
            {
                if (IsOver) break;
                if (round < MaxRoundsInPlace) PoolQueue.Run(item);
                else ScheduleContinuation(() => PoolQueue.Run(item));
            }
        }
    }

    /// <summary>The time during which a context is the current one.</summary>
    protected readonly ref struct Scope
    {
        private readonly RunContext _context;
        private readonly SynchronizationContext? _outerContext = Current;
        private readonly Simulation.ThreadClaim _claim;

        public Scope(RunContext context)
        {
            _context = context;
            _claim = context.Simulation.ClaimThread();
            if (_outerContext != context) SetSynchronizationContext(context);
        }

        public void Dispose()
        {
            if (_outerContext == _context) return;
            if (_context._pendingHandOvers > 0) _context.RunDivertedWork();
            SetSynchronizationContext(_outerContext);
            _claim.Dispose();
        }
    }
}
