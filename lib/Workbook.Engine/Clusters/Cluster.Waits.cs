using System.Runtime.ExceptionServices;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Clusters;

// The ways to wait, which mean the same in every system. RunFor lets time pass. RunUntil… waits for
// a condition, and RunUntilDone for all begun work; both throw if that can't happen. Quiesce, the
// fourth, also repairs and judges. All of them count with WaitLimit, but Quiesce gives a reader's
// scripts a longer limit of its own.
public abstract partial class Cluster<TSelf>
{
    /// <summary>A wait outlasts this many of the system's own timeouts.</summary>
    private const int TimeoutsPerWait = 20;

    /// <summary>
    /// A wait outlasts this many messages on the slowest link, one after the other.
    /// </summary>
    private const int MessagesPerWait = 50;

    /// <summary>
    /// A wait beyond its first 10 s ends after this many more messages and answers, unless the
    /// system's own work gets on.
    /// </summary>
    private const int MaxExtraTraffic = 100_000;

    private const string RaiseAtMost = "If it needs more time, raise atMost.";

    private static readonly TimeSpan ShortestWait = 10.Seconds();

    private TimeSpan _livenessTimeout = ShortestWait;

    /// <summary>
    /// The time in which the system answers if no fault holds, and its links are quick. It is 10 s,
    /// unless <see cref="AllowFor"/> has raised it. An override replaces that.
    /// </summary>
    protected virtual TimeSpan LivenessTimeout => _livenessTimeout;

    /// <summary>
    /// The longest wait without progress, once the planned faults are over. It is
    /// <see cref="LivenessTimeout"/>, or more while a link is slow.
    /// </summary>
    protected TimeSpan WaitLimit =>
        new[] { LivenessTimeout, MessagesPerWait * Run.Network.FindLongestDelay() }.Max();

    /// <summary>
    /// One sentence that says what progress needs, such as a majority of the servers. Every
    /// <see cref="BlockedException"/> ends with it.
    /// </summary>
    protected virtual string ProgressRequirement => "";

    /// <summary>A sentence for a call that is blocked although the network is only slow.</summary>
    protected virtual string SlowNetworkAdvice => "";

    /// <summary>
    /// The time at which the system's own work last got on. A wait counts from then.
    /// </summary>
    protected virtual Instant ProgressTime => Instant.Start;

    /// <summary>
    /// Runs for the given amount of virtual time. Work may be unfinished afterwards: the cluster's
    /// pictures and verdicts then say so.
    /// </summary>
    /// <exception cref="ArgumentException">The time is negative.</exception>
    /// <exception cref="SimulationException">A process threw, or a property did not
    /// hold.</exception>
    public TSelf RunFor(TimeSpan length) => ReturnSelf(BootedRun.RunFor(length));

    /// <summary>Runs until the condition holds. It is checked after every event.</summary>
    /// <param name="condition">For example, <c>() => raft.Leader is not null</c>.</param>
    /// <param name="atMost">
    /// The limit in virtual time. By default, the wait outlasts the planned faults, the system's
    /// timeouts and its slow links, and goes on while clients get answers.
    /// </param>
    /// <exception cref="BlockedException">The condition did not hold in time.</exception>
    public TSelf RunUntil(Func<bool> condition, TimeSpan? atMost = null) =>
        RunUntil(condition, () => "The condition is still false", atMost, RaiseAtMost);

    /// <summary>
    /// Runs until a machine sends a message of this type, and stops before it arrives. A message
    /// that the last move has just sent counts, too. A second call waits for a later one.
    /// </summary>
    /// <example><c>bank.RunUntilSent&lt;Prepared&gt;().Crash("A1")</c></example>
    /// <param name="matches">A condition on the message's data; none by default.</param>
    /// <param name="from">The sender; any machine by default.</param>
    /// <param name="to">The receiver; any machine by default.</param>
    /// <param name="atMost">The limit in virtual time, as in <c>RunUntil</c>.</param>
    /// <exception cref="ArgumentException">There is no such node.</exception>
    /// <exception cref="BlockedException">No such message was sent in time.</exception>
    public TSelf RunUntilSent<T>(
        Func<T, bool>? matches = null, NodeId? from = null, NodeId? to = null, TimeSpan? atMost = null)
        where T : Message
    {
        var sender = from is null ? null : BootedRun[from.Value];
        var receiver = to is null ? null : BootedRun[to.Value];
        RunUntil(
            () => Run.JustSent.Exists(IsWanted), () => $"No such {typeof(T).Name} was sent", atMost,
            "Start the request with Do, which does not wait for the answer.");
        Run.JustSent.RemoveAll(IsWanted);
        return Self;

        bool IsWanted(Delivery delivery) => delivery.Message is T message
            && (sender is null || delivery.From == sender)
            && (receiver is null || delivery.To == receiver)
            && (matches is null || matches(message));
    }

    /// <summary>
    /// Runs until all begun work has ended: the clients' scripts and requests, and the system's own
    /// work, such as a job. A single attempt that has lost a race counts as ended.
    /// </summary>
    /// <param name="atMost">The limit in virtual time, as in <c>RunUntil</c>.</param>
    /// <exception cref="BlockedException">Work can't end, or a client has given up.</exception>
    /// <exception cref="InvalidOperationException">A script's request was refused.</exception>
    public TSelf RunUntilDone(TimeSpan? atMost = null)
    {
        RunUntil(
            () => CountOpenWork() == 0 && !HasSystemWork, () => Run.DescribeOpenWork()!, atMost,
            atMost is null ? "" : RaiseAtMost);
        ThrowErrors(Run.Failures);
        return Self;
    }

    /// <summary>
    /// Names begun work that belongs to no client, in a clause such as <c>the job is still
    /// running</c>; null if there is none.
    /// </summary>
    protected virtual string? DescribeSystemWork() => null;

    /// <summary>
    /// Whether <see cref="DescribeSystemWork"/> would name something. A wait asks after every
    /// event, so override this if the sentence takes time to build.
    /// </summary>
    protected virtual bool HasSystemWork => DescribeSystemWork() is not null;

    /// <summary>Sentences about waits that no message shows, such as those for a lock.</summary>
    /// <param name="clients">The clients that are blocked; it may be empty.</param>
    protected virtual IEnumerable<string> DescribeWaits(IReadOnlyList<NodeId> clients) => [];

    /// <summary>
    /// Lets <see cref="LivenessTimeout"/> outlast 20 of each timeout, if that is at most a year.
    /// </summary>
    protected void AllowFor(params IEnumerable<TimeSpan> timeouts) =>
        _livenessTimeout = timeouts.Where(timeout => timeout <= TimeSpan.FromDays(365))
            .Select(timeout => TimeoutsPerWait * timeout).Append(_livenessTimeout).Max();

    /// <summary>
    /// Lets all waits outlast a move that takes this long from now, as they outlast a planned
    /// fault.
    /// </summary>
    protected void AllowForMove(TimeSpan length) => Run.FaultLog.Announce(FaultSource.Script, Run.Now + length);

    /// <summary>
    /// Runs until the condition holds. Every method that waits is built on this one.
    /// </summary>
    /// <param name="condition">It is checked after every event.</param>
    /// <param name="describeProblem">Is called if time runs out: <c>x is still locked</c>.</param>
    /// <param name="atMost">The limit in virtual time, as in the public method.</param>
    /// <param name="advice">A sentence that is added only if no fault holds.</param>
    /// <param name="client">The client that waits; by default, all that are busy.</param>
    /// <exception cref="BlockedException">The condition did not hold in time.</exception>
    protected TSelf RunUntil(
        Func<bool> condition, Func<string> describeProblem, TimeSpan? atMost = null, string advice = "",
        NodeId? client = null)
    {
        var start = Run.Now;
        var isTooBusy = false;
        var isMet = atMost is { } limit
            ? BootedRun.RunUntil(condition, limit)
            : TryWait(condition, client, out isTooBusy);
        if (isMet) return Self;

        var headline = $"{describeProblem()} after {Words.RoundTime(Run.Now - start)}";
        if (isTooBusy) headline += ", and the wait has had too many messages: if the run is only slow, use RunFor";
        throw CreateBlocked(headline, client is { } name ? [name] : [.. Run.BusyClients], start, advice);
    }

    /// <summary>
    /// Waits as <c>RunUntil</c> does, but returns false instead of throwing. A scenario with random
    /// faults needs that, because its run may be blocked, and must still be judged.
    /// </summary>
    protected bool TryRunUntil(Func<bool> condition) => TryWait(condition, client: null, out _);

    /// <param name="client">The only client whose answers extend the wait; null for all.</param>
    private bool TryWait(Func<bool> condition, NodeId? client, out bool isTooBusy)
    {
        isTooBusy = false;
        var start = Run.Now;
        var firstWait = new[] { LivenessTimeout, ShortestWait }.Min();
        if (BootedRun.RunUntil(condition, FindPlanEnd() + firstWait - start)) return true;

        // Nobody can tell a long script from an endless one, so the traffic has a limit, too.
        var maxTraffic = CountTraffic() + MaxExtraTraffic;

        // The wait outlasts the repeated faults that have begun by now, but no later ones.
        var repetitionEnd = Run.FaultLog.EndOf(FaultSource.Repetition);
        while (!Run.IsTruncated && !Run.IsAbandoned && !isTooBusy)
        {
            var answerTimes = Run.Nodes.Where(node => node.Id == (client ?? node.Id)).Select(node => node.ProgressTime);
            var progressTime = ProgressTime;
            var end = answerTimes.Concat([progressTime, FindPlanEnd(), repetitionEnd]).Max() + WaitLimit;
            if (Run.Now >= end) return false;

            Run.RunUntil(() => condition() || CountTraffic() >= maxTraffic, end - Run.Now);
            if (condition()) return true;

            // The system's own work, such as a job, is finite. So it may go on while it gets on.
            if (ProgressTime > progressTime) maxTraffic = CountTraffic() + MaxExtraTraffic;
            isTooBusy = CountTraffic() >= maxTraffic;
        }

        return false;

        Instant FindPlanEnd() => new[] { Run.FaultsEnd, Run.FaultLog.EndOf(FaultSource.Script), start }.Max();

        long CountTraffic() => Run.Network.Sent + Run.AnswerCount;
    }

    /// <summary>The exception for a call that can't finish.</summary>
    /// <param name="headline">A sentence without its full stop.</param>
    /// <param name="clients">The nodes whose story the report tells first.</param>
    /// <param name="start">The time at which the call began.</param>
    /// <param name="advice">A sentence that is added only if no fault holds.</param>
    protected BlockedException CreateBlocked(
        string headline, IReadOnlyList<NodeId> clients, Instant start, string advice = "")
    {
        // A machine's name keeps its case.
        var beginsWithName = Run.Nodes.Any(node => node.Id.Name == headline.Split(' ', '\'')[0]);
        var call = new BlockedCall(Run, beginsWithName ? headline : Words.Capitalize(headline), clients, start)
        {
            SystemWaits = [.. DescribeWaits(clients)],
            Requirement = ProgressRequirement,
            Advice = advice,
            SlowNetworkAdvice = SlowNetworkAdvice,
        };
        return call.ToException();
    }

    /// <summary>
    /// Reports that work of the system has failed for good, such as a lost command. Pictures and
    /// verdicts name it, and <see cref="RunUntilDone"/> throws.
    /// </summary>
    /// <param name="node">The machine that had the work.</param>
    /// <param name="clause">A sentence without its full stop.</param>
    /// <param name="start">The time at which the work began.</param>
    protected void ReportFailure(NodeId node, string clause, Instant start) =>
        Run.Failures.Add(new(node, FailureKind.GaveUp, clause, start, Run.Now));

    /// <summary>
    /// Starts a script on a node, and does not wait: the script goes on as time passes. It is lost
    /// if a random fault has crashed that node.
    /// </summary>
    /// <exception cref="InvalidOperationException">The caller has crashed the node.</exception>
    protected TSelf StartScript<T>(NodeId node, Func<T, Task> script) where T : ScriptedProcess<T>
    {
        if (Run[node].IsUp || Run[node].IsCrashedByScript) Run.Process<T>(node).Do(script);
        Run.ThrowIfFailed();
        return Self;
    }

    /// <summary>Starts a script on a node that is up, and runs until the script ends.</summary>
    /// <remarks>The script's exception is rethrown here, and the run can go on.</remarks>
    /// <exception cref="BlockedException">The script can't end, or has given up.</exception>
    /// <exception cref="InvalidOperationException">The script's request was refused.</exception>
    protected TSelf RunScript<T>(NodeId node, Func<T, Task> script) where T : ScriptedProcess<T>
    {
        var failures = AwaitScript(node, script, original: script);
        ThrowErrors(failures);
        return Self;
    }

    /// <summary>
    /// Runs a script as <see cref="RunScript"/> does, and returns its result, even if that is a
    /// refusal.
    /// </summary>
    /// <exception cref="BlockedException">The script can't end, or has given up.</exception>
    protected TResult RunForResult<T, TResult>(NodeId node, Func<T, Task<TResult>> script) where T : ScriptedProcess<T>
    {
        TResult result = default!;
        var failures = AwaitScript<T>(node, async process => result = await script(process), original: script);

        // The caller gets a refusal or an abort as its result.
        Run.Failures.RemoveAll(failures.Contains);
        ThrowErrors(failures.FindAll(failure => failure.Kind == FailureKind.GaveUp));
        return result;
    }

    /// <returns>The failures of the script's requests.</returns>
    private List<FailedWork> AwaitScript<T>(NodeId node, Func<T, Task> script, Delegate original)
        where T : ScriptedProcess<T>
    {
        var process = Run.Process<T>(node);
        var start = Run.Now;
        var isOver = false;
        var isWaiting = true;
        List<FailedWork> failures = [];
        ExceptionDispatchInfo? error = null;
        try
        {
            process.Do(RunAndCatch, original, failures.Add);
            Run.ThrowIfFailed();
            RunUntil(() => isOver || HasCrashed(), () => $"{node} has not finished", client: node);
        }
        finally
        {
            isWaiting = false;
        }

        error?.Throw();
        if (isOver) return failures;

        Run.Failures.RemoveAll(halt => halt.Client == node && halt.End >= start);
        throw CreateBlocked($"{node} has stopped before it finished", [node], start);

        bool HasCrashed() => Run[node].Process != process;

        // Once nobody waits for the script, its exception fails the run.
        async Task RunAndCatch(T client)
        {
            try
            {
                await script(client);
            }
            catch (Exception exception) when (isWaiting && IsScriptsOwn(exception))
            {
                error = ExceptionDispatchInfo.Capture(exception);
            }
            finally
            {
                isOver = !HasCrashed();
            }
        }

        static bool IsScriptsOwn(Exception exception) =>
            exception is not (SimulationException or ProcessCrashedException)
            && !ScriptedProcess<T>.IsGiveUp(exception);
    }

    /// <summary>Throws for all these failures but the aborts. The run then forgets them.</summary>
    private void ThrowErrors(List<FailedWork> failures)
    {
        var errors = failures.FindAll(failure => failure.Kind != FailureKind.Aborted);
        if (errors.Count == 0) return;
        Run.Failures.RemoveAll(errors.Contains);

        var headline = FailedWork.Describe(errors);
        var giveUps = errors.FindAll(failure => failure.Kind == FailureKind.GaveUp);
        if (giveUps is not [var first, ..]) throw new InvalidOperationException($"{headline}.");

        var haveFaultsChanged = Run.FaultLog.Entries.Any(entry => entry.At > first.End);
        if (haveFaultsChanged)
            headline += $". That was at {Words.RoundTime(first.End.SinceStart)}, and the faults have changed since";
        throw CreateBlocked(headline, [.. giveUps.Select(failure => failure.Client).Distinct()], first.Start);
    }
}
