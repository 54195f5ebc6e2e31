using System.Collections.Concurrent;
using System.Diagnostics;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>
/// A run of real programs on this machine, with the verbs of a <see cref="Simulation"/>: nodes
/// crash and restart, links are cut, and clients are recorded. A node is a process, a link is TCP
/// on 127.0.0.1 through a small proxy, and time is real. Nodes need Linux. A trial without nodes
/// tests a class that many callers share, on any system.
/// </summary>
/// <example><code>
/// await using var trial = new Trial();
/// trial.Add("shop", node => $"dotnet \"{shop}\" --urls http://127.0.0.1:{node.Port()}");
/// trial.Clients(3, async client => { … });
/// await trial.RunFor(answers: 50);
/// trial.Crash("shop").Restart("shop");
/// await trial.RunFor(answers: 50);
/// trial.JudgeLinearizable().AssertYes();
/// </code></example>
public sealed partial class Trial : IAsyncDisposable
{
    private static readonly TimeSpan DefaultWaitLimit = 60.Seconds();
    private static readonly TimeSpan AttemptTimeout = 2.Seconds();
    private static readonly TimeSpan PollInterval = 10.Milliseconds();

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentDictionary<NodeId, TrialNode> _nodeById = [];
    private readonly CancellationTokenSource _shutdown = new();
    private readonly TaskCompletionSource _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private TrialFolder? _folder;
    private int _clientCount;

    /// <param name="seed">The seed decides what clients try. It cannot decide what happens.</param>
    /// <exception cref="PlatformNotSupportedException">The code runs in a browser.</exception>
    public Trial(ulong seed = 1)
    {
        if (OperatingSystem.IsBrowser())
        {
            throw new PlatformNotSupportedException(
                "A browser cannot start servers: run this cell on your own machine, or judge a Recording here.");
        }

        Random = new Rng(seed);
        Network = new TrialNetwork(this);
        Recorder = new TrialRecorder(() => Now);
    }

    /// <summary>Random numbers from the seed.</summary>
    public Rng Random { get; }

    /// <summary>The links between nodes, and between clients and nodes.</summary>
    public TrialNetwork Network { get; }

    /// <summary>The real time since the trial began.</summary>
    public Instant Now => new(_clock.Elapsed.Ticks);

    /// <summary>The calls of the clients so far.</summary>
    public History History => Recorder.Calls.ToHistory();

    /// <summary>The transactions of the clients so far.</summary>
    public TransactionHistory Transactions => Recorder.Transactions.ToHistory();

    /// <summary>The faults so far, in the order in which they began.</summary>
    public IReadOnlyList<RecordedFault> Faults => [.. Recorder.Faults.Select(RecheckIdleFault)];

    /// <summary>
    /// The reasons why calls failed, the most frequent first. Look here when many calls of a
    /// history have an unknown outcome, which is printed as a question mark.
    /// </summary>
    public IEnumerable<(string Why, int Times)> Failures => Recorder.Failures;

    /// <summary>A copy of the calls, transactions and faults so far.</summary>
    public Recording Recording =>
        Recorder.ToRecording() with { Faults = Faults, HasUnstartedPlans = _unstartedPlanCount > 0 };

    internal TrialRecorder Recorder { get; }

    internal ICollection<TrialNode> Nodes => _nodeById.Values;

    /// <summary>
    /// The node of that name. Its ports are known before it is added, so the members of a group can
    /// be told about each other.
    /// </summary>
    /// <exception cref="PlatformNotSupportedException">The system is not Linux.</exception>
    public TrialNode this[NodeId id]
    {
        get
        {
            using var lockScope = _gate.EnterScope();
            if (_nodeById.TryGetValue(id, out var node)) return node;
            ObjectDisposedException.ThrowIf(_shutdown.IsCancellationRequested, this);

            _folder ??= new TrialFolder();
            node = new TrialNode(id, this, _folder);
            _nodeById[id] = node;
            return node;
        }
    }

    /// <summary>
    /// Starts a program. If it ends by itself, the next wait throws an exception with the program's
    /// last output.
    /// </summary>
    /// <param name="id">The node's name: letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="command">The line that you would type in a terminal. It runs in the node's own
    /// folder, and must stay in the foreground.</param>
    /// <exception cref="ArgumentException">The name is invalid, or was added before.</exception>
    /// <exception cref="PlatformNotSupportedException">The system is not Linux.</exception>
    public TrialNode Add(NodeId id, Func<TrialNode, string> command)
    {
        var node = this[id];
        if (node.Command is not null)
            throw new ArgumentException($"The trial has a node {id} already: choose another name, or call Restart.");
        node.Command = command(node);
        node.Boot();
        return node;
    }

    /// <summary>
    /// Adds the clients c1, c2 and so on, which begin at once. A script usually loops
    /// <c>while (client.IsRunning)</c>. If it throws, so does the next wait or judgment.
    /// </summary>
    public Trial Clients(int count, Func<TrialClient, Task> script)
    {
        for (var index = 0; index < count; index++)
        {
            var client = CreateClient();
            FailOnError(Task.Run(() => script(client)));
        }

        return this;
    }

    /// <summary>Adds one more client, and waits until its script has ended.</summary>
    public Task Client(Func<TrialClient, Task> script) => script(CreateClient());

    /// <summary>An HTTP client that is not recorded, for example to wait for a node.</summary>
    /// <exception cref="ArgumentException">The trial has no such node.</exception>
    public HttpClient Http(NodeId node) => Network.CreateHttpClient(GetKnownNode(node).Address());

    /// <summary>Waits until a condition holds. An exception from it means: not yet.</summary>
    /// <param name="condition">It is asked again and again; each attempt may take 2 s.</param>
    /// <param name="atMost">The limit; 60 s if not given.</param>
    /// <exception cref="TrialException">A node ended by itself.</exception>
    /// <exception cref="TimeoutException">The time is over. The message has the nodes' last words
    /// and the clients' failures.</exception>
    public Task RunUntil(Func<Task<bool>> condition, TimeSpan? atMost = null) =>
        PollUntil(condition, atMost, () => "The condition did not come true");

    /// <summary>Lets time pass. Clients go on meanwhile, and planned faults happen.</summary>
    /// <exception cref="TrialException">A node ended by itself.</exception>
    /// <exception cref="Exception">A client's script threw outside a recorded call.</exception>
    public async Task RunFor(TimeSpan length)
    {
        var failureOrDelay = await Task.WhenAny(_failure.Task, Task.Delay(length));

        // This throws if the trial has failed.
        await failureOrDelay;
    }

    /// <summary>
    /// Waits until the clients have that many more answers or commits. Unlike a number of seconds,
    /// this means the same on a busy machine.
    /// </summary>
    /// <exception cref="TimeoutException">They did not come within 60 s.</exception>
    /// <exception cref="TrialException">A node ended by itself.</exception>
    public Task RunFor(int answers)
    {
        var answersBefore = Recorder.AnswerCount;
        return PollUntil(
            () => Task.FromResult(Recorder.AnswerCount - answersBefore >= answers),
            atMost: null,
            () => $"Only {Recorder.AnswerCount - answersBefore} of {answers} answers came");
    }

    /// <inheritdoc cref="Recording.JudgeLinearizable"/>
    public TrialVerdict JudgeLinearizable(Model? model = null) => GetRecordingToJudge().JudgeLinearizable(model);

    /// <inheritdoc cref="Recording.JudgeSerializable"/>
    public TrialVerdict JudgeSerializable(bool strictly = false) => GetRecordingToJudge().JudgeSerializable(strictly);

    /// <inheritdoc cref="Recording.JudgeCausal"/>
    public TrialVerdict JudgeCausal() => GetRecordingToJudge().JudgeCausal();

    /// <summary>Stops the clients, kills all nodes and removes their files.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_shutdown.IsCancellationRequested) return;
            _shutdown.Cancel();
        }

        foreach (var node in Nodes) node.ShutDown();
        Network.Close();
        if (_folder is not null) await _folder.DisposeAsync();
    }

    /// <summary>Makes the current wait throw, and all later ones.</summary>
    internal void Fail(Exception error) => _failure.TrySetException(error);

    private TrialClient CreateClient() => new($"c{Interlocked.Increment(ref _clientCount)}", this, _shutdown.Token);

    /// <summary>
    /// A crash or a pause is recorded as idle, which means without effect, if nobody had talked to
    /// the node. We take that back if somebody has talked to it since.
    /// </summary>
    private RecordedFault RecheckIdleFault(RecordedFault fault) =>
        fault.IsIdle && fault.IsNodeFault ? fault with { IsIdle = IsUnused(fault.Where) } : fault;

    /// <summary>A trial with a broken script or a dead node must not pass.</summary>
    private Recording GetRecordingToJudge()
    {
        ThrowIfFailed();

        // A node without a command was never added, so its name is probably a mistake.
        var missingNode = Nodes.FirstOrDefault(
            node => node.Command is null && node.HasPorts && !node.WasReachedByProxy);
        if (missingNode is not null)
        {
            var advice = CreateNoSuchNodeError(missingNode.Id).Message;
            throw new TrialException($"Somebody was given a port of {missingNode.Id}. {advice}");
        }

        return Recording;
    }

    private void ThrowIfFailed()
    {
        if (_failure.Task.IsCompleted) _failure.Task.GetAwaiter().GetResult();
    }

    private async Task PollUntil(Func<Task<bool>> condition, TimeSpan? atMost, Func<string> describeTimeout)
    {
        var limit = atMost ?? DefaultWaitLimit;
        var startTime = Now;
        Exception? lastError = null;
        do
        {
            ThrowIfFailed();
            try
            {
                if (await condition().WaitAsync(AttemptTimeout)) return;
                lastError = null;
            }
            catch (Exception error)
            {
                lastError = error;
            }

            await RunFor(PollInterval);
        }
        while (Now - startTime < limit);

        var headline = $"{describeTimeout()} within {limit.TotalSeconds:0.###} s. {lastError?.Message}".TrimEnd();
        throw new TimeoutException(string.Join('\n', [headline, .. ListDiagnostics()]), lastError);
    }

    /// <summary>Lines that may explain why a wait has timed out.</summary>
    private List<string> ListDiagnostics()
    {
        var lines = Recorder.CommonFailures.ToList();
        if (Failures.Any())
        {
            foreach (var node in Nodes.Where(node => node.IsUp && node.HasPorts && !node.WasReachedByProxy))
                lines.Add($"Nobody has reached {node.Id}. Check that it listens on 127.0.0.1, at node.Port().");
        }

        foreach (var node in Nodes.OrderBy(node => node.Id.Name)) lines.Add($"{node.Id}: {node.LastOutput}");
        return lines;
    }

    private void FailOnError(Task work) => work.ContinueWith(
        failedTask => Fail(failedTask.Exception!.InnerException!),
        _shutdown.Token,
        TaskContinuationOptions.OnlyOnFaulted,
        TaskScheduler.Default);
}

/// <summary>A trial cannot go on, or its verdict is not yes. The message says why.</summary>
public sealed class TrialException(string message) : Exception(message);
