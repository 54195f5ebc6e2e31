using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// A bench of servers that keep a store, and of as many clerks as a test wants. What all clerks saw
/// is recorded, and must be linearizable in the end; a request that nobody answers for long ends
/// the test.
/// </summary>
public abstract class ClerkBench : GroupBench
{
    /// <summary>
    /// How long any one request may take; by then whatever a test has broken is mended again.
    /// </summary>
    public static readonly TimeSpan LongestRequest = 15.Seconds();

    private readonly HistoryRecorder _history;
    private readonly List<StoreClerk> _clerks = [];
    private readonly Queue<OpenRequest> _open = [];

    /// <summary>A bench whose servers have not booted yet.</summary>
    private protected ClerkBench(BenchSetting setting, IReadOnlyList<IReadOnlyList<NodeId>> groups)
        : base(setting, groups) => _history = new HistoryRecorder(Run);

    /// <summary>What the clerks did and saw so far.</summary>
    public History History => _history.ToHistory();

    private protected override History? Seen => History;

    /// <summary>A new clerk.</summary>
    public StoreClerk NewClerk()
    {
        var clerk = new StoreClerk(this, new NodeId($"c{_clerks.Count + 1}"));
        _clerks.Add(clerk);
        Run.Add(clerk.Name, () => Guarded(Made(MakeClerk(), "clerk")));
        return clerk;
    }

    /// <summary>
    /// A value as a sentence has room for it: its end, where what came last stands.
    /// </summary>
    internal static string Short(string value) => value.Length > 40 ? "…" + value[^40..] : value;

    /// <summary>
    /// Asks as code of the clerk's own node, so that what it awaits and what it throws are its own.
    /// </summary>
    internal Task<string?> Ask(
        StoreClerk clerk, string function, string key, string? argument, Func<Clerk, Task<string?>> question)
    {
        var call = _history.Invoke(clerk.Name.Name, function, key, argument);
        return Ask(clerk.Name, $"{function}({key}{(argument is null ? "" : $", “{Short(argument)}”")})", async () =>
        {
            var answer = await question((Clerk)Run[clerk.Name].Process!);
            call.Return(answer);
            return answer;
        });
    }

    /// <summary>
    /// Asks as code of a client's own node, and sees to it that the answer does not stay away for
    /// ever.
    /// </summary>
    /// <param name="client">Who asks.</param>
    /// <param name="request">What, for a sentence: <c>append(x, “1”)</c>.</param>
    /// <param name="question">Asks, and waits for the answer.</param>
    private protected Task<T> Ask<T>(NodeId client, string request, Func<Task<T>> question)
    {
        var open = new OpenRequest($"{client}'s {request}", Run.Now);
        _open.Enqueue(open);
        var answered = new TaskCompletionSource<T>();
        Run[client].Life!.Spawn(async () =>
        {
            var answer = await question();
            open.IsAnswered = true;
            answered.SetResult(answer);
        });
        return answered.Task;
    }

    /// <summary>
    /// Clerks' and servers' requests of the reader's own are looked at for changes after they were
    /// sent.
    /// </summary>
    private protected T Guarded<T>(T process)
        where T : Process
    {
        if (Setting.GuardMessages && process.GetType().Assembly != typeof(Bench).Assembly) Traffic.Guard();
        return process;
    }

    private protected abstract Clerk MakeClerk();

    /// <summary>Who leads now, as a sentence ends.</summary>
    private protected abstract string WhoLeads();

    /// <summary>The test's own code.</summary>
    private protected abstract Task Test();

    /// <inheritdoc/>
    protected sealed override async Task Script()
    {
        await Test();
        AtTheEnd();
    }

    /// <inheritdoc/>
    protected override void AfterEvent()
    {
        base.AfterEvent();
        while (_open.TryPeek(out var oldest) && oldest.IsAnswered) _open.Dequeue();
        if (!_open.TryPeek(out var waiting) || Run.Now - waiting.Since < LongestRequest) return;
        Report(
            "No answer",
            $"{waiting.What} has had no answer for {LongestRequest.TotalSeconds:0} s, and no crash or partition explains that; "
                + $"{WhoLeads()}.",
            isCertain: false);
    }

    /// <inheritdoc/>
    protected override void AtTheEnd()
    {
        if (LookAtHistory() is { } seen) Report(seen.Property, seen.ToString(), verdict: seen);
    }

    /// <summary>
    /// Whatever clerks saw must have been possible at a single machine that does one thing at a
    /// time; the labs ask Porcupine.
    /// </summary>
    private Violation? LookAtHistory()
    {
        var (violation, gaveUp) = StoreJudge.Judge(History);
        if (gaveUp) Came("the checker gave up");
        return violation;
    }

    private sealed class OpenRequest(string what, Instant since)
    {
        public string What => what;

        public Instant Since => since;

        public bool IsAnswered { get; set; }
    }
}
