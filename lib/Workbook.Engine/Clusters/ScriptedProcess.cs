using System.Text;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>A process that does what scripts tell it, such as a client in a scenario.</summary>
/// <typeparam name="TSelf">The class that derives from it, which its scripts are given.</typeparam>
public abstract class ScriptedProcess<TSelf> : Process where TSelf : ScriptedProcess<TSelf>
{
    /// <summary>
    /// A script's sleep of this length extends a wait. A pause between retries is shorter.
    /// </summary>
    private static readonly TimeSpan LongSleep = 1.Seconds();

    /// <summary>
    /// The script on whose behalf the present code runs. It flows through each await.
    /// </summary>
    private static readonly AsyncLocal<RunningScript?> CurrentScript = new();

    private bool _hasUserScript;

    private sealed record RunningScript(Instant Start, bool IsUserCode, Action<FailedWork> Report)
    {
        /// <summary>The failure of its last request; null if that has succeeded.</summary>
        public FailedWork? LastFailure { get; set; }
    }

    /// <summary>Random numbers of its own, for scripts.</summary>
    public Rng ScriptRandom => Random;

    /// <summary>The time on this process's clock, for use in scripts.</summary>
    public Instant Time => Now;

    internal override bool HasUserCode => _hasUserScript || base.HasUserCode;

    /// <summary>
    /// Starts a script alongside the process's other work. <see cref="Cluster{TSelf}.Quiesce"/>
    /// waits for its end, but not for a task that it fails to await: such a task's exception
    /// fails nothing, and only gives a warning. A crash ends the script for good.
    /// </summary>
    /// <remarks>
    /// The run reports each request that gives up. It also reports the failure of the last request,
    /// but an <c>async</c> script has seen that answer itself, so its refusal is no error.
    /// </remarks>
    public void Do(Func<TSelf, Task> script) => Do(script, original: script, onFailure: null);

    /// <param name="original">The user's own script, which the first one may wrap.</param>
    /// <param name="onFailure">Hears of each failure that the run gets.</param>
    internal void Do(Func<TSelf, Task> script, Delegate original, Action<FailedWork>? onFailure)
    {
        var isUserCode = !CodePlace.IsLibraryCode(original.Method.DeclaringType);
        _hasUserScript |= isUserCode;
        var run = LiveRun;
        var markEnded = run?.OpenScripts.Add(Self, isUserCode);
        Spawn(async () =>
        {
            var running = new RunningScript(run?.Now ?? default, isUserCode, Report);
            CurrentScript.Value = running;
            try
            {
                var work = script((TSelf)this);
                await work;
                if (!Simulation.IsAsync(original)) InspectResult(work);
            }
            catch (IOException error) when (IsGiveUp(error))
            {
                // The run has that failure already.
            }

            if (SimulatedHost.HasCallerCrashed) return;
            markEnded?.Invoke();
            MarkProgress();
            if (running.LastFailure is not { Kind: not FailureKind.GaveUp } failure) return;
            Report(failure.Kind switch
            {
                FailureKind.Interrupted => failure with { Kind = FailureKind.GaveUp },
                _ when Simulation.IsAsync(original) => failure with { Kind = FailureKind.Aborted },
                _ => failure,
            });
        });

        void Report(FailedWork failure)
        {
            run?.Failures.Add(failure);
            onFailure?.Invoke(failure);
        }
    }

    /// <summary>A file system's client says with an exception that it has given up.</summary>
    internal static bool IsGiveUp(Exception error) =>
        error is IOException && CurrentScript.Value?.LastFailure is { Kind: FailureKind.GaveUp };

    /// <summary>Null if the process has crashed, or runs over real sockets.</summary>
    private Node? LiveNode => OwnHost is SimulatedHost { IsOver: false } host ? host.Node : null;

    private Simulation? LiveRun => LiveNode?.Simulation;

    /// <summary>Lets the protocol carry out a program's call, in sight of the observers.</summary>
    protected async Task<TResult> RunObserved<TResult>(ObservedCall<TResult> call, Func<Task<TResult>> protocol)
    {
        Announce(call);
        var result = await protocol();
        if (MayAct()) call.OnReturn?.Invoke(result);
        return result;
    }

    /// <summary>A client calls this when a request ends well. A wait then starts anew.</summary>
    protected void RecordAnswer()
    {
        if (CurrentScript.Value is { } script) script.LastFailure = null;
        LiveNode?.HasLastRequestFailed = false;
        MarkProgress();
    }

    /// <summary>A client calls this when a request ends without success.</summary>
    /// <param name="predicate">Follows the client's name: <c>has given up its append</c>.</param>
    protected void RecordFailure(FailureKind kind, string predicate)
    {
        LiveNode?.HasLastRequestFailed = true;
        if (kind == FailureKind.Aborted) CountAborts(1);
        if (CurrentScript.Value is not { } script || LiveRun is not { } run) return;
        script.LastFailure = new(Self, kind, $"{Self} {predicate}", script.Start, run.Now);
        if (kind == FailureKind.GaveUp) script.Report(script.LastFailure);
    }

    /// <summary>A client calls this for the aborted attempts that it has repeated by itself.</summary>
    protected void CountAborts(int count) => LiveNode?.AbortCount += count;

    /// <summary>
    /// Is called for a script that is one call, whose result nobody else sees. A client that can
    /// judge only results calls <see cref="RecordFailure"/> here.
    /// </summary>
    /// <param name="script">The finished task of that call.</param>
    protected virtual void InspectResult(Task script)
    {
    }

    private void MarkProgress(TimeSpan ahead = default) => LiveNode?.MarkProgress(ahead);

    /// <summary>
    /// Starts a script that need not ever end. <see cref="Cluster{TSelf}.Quiesce"/> does not
    /// wait for it, so it must pause long enough for the system to come to rest.
    /// </summary>
    public void DoInBackground(Func<TSelf, Task> script) => Spawn(() => script((TSelf)this));

    /// <summary>Waits for the given time, for use in scripts.</summary>
    public new Task Sleep(TimeSpan length)
    {
        var sleep = base.Sleep(length);
        if (length >= LongSleep && CurrentScript.Value is { IsUserCode: true }) MarkProgress(ahead: length);
        return sleep;
    }

    /// <summary>
    /// Refuses a key or a value that would end a server, or would come back changed from a disk.
    /// </summary>
    /// <exception cref="ArgumentException">The text is null, or has half a character.</exception>
    protected internal static string CheckText(string? text)
    {
        if (text is null) throw new ArgumentException("A key or a value can't be null: give a text.");

        if (!text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF')) return text;

        var afterRoundTrip = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));
        if (afterRoundTrip != text)
            throw new ArgumentException("A key or a value has half of a character, such as an emoji: give all of it.");
        return text;
    }

    /// <summary>
    /// Ignores messages. A client that only calls gets its replies from <c>Call</c>.
    /// </summary>
    protected override void Receive(Message message, Sender from)
    {
    }
}
