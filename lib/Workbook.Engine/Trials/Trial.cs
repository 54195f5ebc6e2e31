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
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentDictionary<NodeId, TrialNode> _nodes = [];
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource _mistake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private TrialFolder? _folder;
    private int _clients;

    /// <param name="seed">The seed decides what clients try. It cannot decide what happens.</param>
    /// <exception cref="PlatformNotSupportedException">The code runs in a browser.</exception>
    public Trial(ulong seed = 1)
    {
        if (OperatingSystem.IsBrowser())
        {
            throw new PlatformNotSupportedException(
                "A browser cannot start servers: run this cell on your own machine, or judge a Recording here.");
        }

        (Random, Network, Recorder) = (new Rng(seed), new TrialNetwork(this), new TrialRecorder(() => Now));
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
    public IReadOnlyList<RecordedFault> Mishaps => [.. Recorder.Mishaps.Select(fault =>
        fault is { IsIdle: true, What: RecordedFault.Down or RecordedFault.Paused }
            ? fault with { IsIdle = IsAlone(fault.Where) }
            : fault)];

    /// <summary>
    /// The reasons why calls failed, the most frequent first. Look here when a history is full of
    /// question marks.
    /// </summary>
    public IEnumerable<(string Why, int Times)> Failures => Recorder.Failures;

    /// <summary>A copy of the calls, transactions and faults so far.</summary>
    public Recording Recording => Recorder.ToRecording() with { Faults = Mishaps, IsEarly = _unbegunPlans > 0 };

    internal TrialRecorder Recorder { get; }

    internal ICollection<TrialNode> Nodes => _nodes.Values;

    /// <summary>
    /// The node of that name. Its ports are known before it is added, so the members of a group can
    /// be told about each other.
    /// </summary>
    /// <exception cref="PlatformNotSupportedException">The system is not Linux.</exception>
    public TrialNode this[NodeId id]
    {
        get
        {
            using var held = _gate.EnterScope();
            if (_nodes.TryGetValue(id, out var node)) return node;
            ObjectDisposedException.ThrowIf(_end.IsCancellationRequested, this);
            return _nodes[id] = new(id, this, _folder ??= new());
        }
    }

    /// <summary>
    /// Starts a program. If it ends by itself, the next wait throws with its last words.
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
        for (var added = 0; added < count; added++)
        {
            var client = new TrialClient($"c{Interlocked.Increment(ref _clients)}", this, _end.Token);
            Watch(Task.Run(() => script(client)));
        }

        return this;
    }

    /// <summary>An HTTP client that is not recorded, for example to wait for a node.</summary>
    /// <exception cref="ArgumentException">The trial has no such node.</exception>
    public HttpClient Http(NodeId node) => Network.Http(Named(node).Address());

    /// <summary>Waits until a condition holds. An exception from it means: not yet.</summary>
    /// <param name="condition">It is asked again and again; each attempt may take 2 s.</param>
    /// <param name="atMost">The limit; 60 s if not given.</param>
    /// <exception cref="TrialException">A node ended by itself.</exception>
    /// <exception cref="TimeoutException">The time is over. The message has the nodes' last words
    /// and the clients' failures.</exception>
    public Task RunUntil(Func<Task<bool>> condition, TimeSpan? atMost = null) =>
        Wait(condition, atMost, () => "The condition did not come true");

    /// <summary>Lets time pass. Clients go on meanwhile, and planned faults happen.</summary>
    /// <exception cref="TrialException">A node ended by itself.</exception>
    /// <exception cref="Exception">A client's script threw outside a recorded call.</exception>
    public async Task RunFor(TimeSpan length) => await await Task.WhenAny(_mistake.Task, Task.Delay(length));

    /// <summary>
    /// Waits until the clients have that many more answers or commits. Unlike a number of seconds,
    /// this means the same on a busy machine.
    /// </summary>
    /// <exception cref="TimeoutException">They did not come within 60 s.</exception>
    /// <exception cref="TrialException">A node ended by itself.</exception>
    public Task RunFor(int answers)
    {
        var before = Recorder.Answers;
        return Wait(
            () => Task.FromResult(Recorder.Answers - before >= answers),
            null,
            () => $"Only {Recorder.Answers - before} of {answers} answers came");
    }

    /// <inheritdoc cref="Recording.JudgeLinearizable"/>
    public TrialVerdict JudgeLinearizable(Model? model = null) => Judged().JudgeLinearizable(model);

    /// <inheritdoc cref="Recording.JudgeSerializable"/>
    public TrialVerdict JudgeSerializable(bool strictly = false) => Judged().JudgeSerializable(strictly);

    /// <inheritdoc cref="Recording.JudgeCausal"/>
    public TrialVerdict JudgeCausal() => Judged().JudgeCausal();

    /// <summary>Stops the clients, kills all nodes and removes their files.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_end.IsCancellationRequested) return;
            _end.Cancel();
        }

        foreach (var node in Nodes) node.End();
        Network.Close();
        if (_folder is not null) await _folder.DisposeAsync();
    }

    /// <summary>Makes the current wait throw, and all later ones.</summary>
    internal void Fail(Exception mistake) => _mistake.TrySetException(mistake);

    /// <summary>A trial with a broken script or a dead node must not pass.</summary>
    private Recording Judged()
    {
        ThrowMistake();
        if (Nodes.FirstOrDefault(node => node is { Command: null, HasPorts: true, WasReached: false }) is { } missing)
            throw new TrialException($"Somebody was given a port of {missing.Id}. {NoSuchNode(missing.Id).Message}");
        return Recording;
    }

    private void ThrowMistake()
    {
        if (_mistake.Task.IsCompleted) _mistake.Task.GetAwaiter().GetResult();
    }

    private async Task Wait(Func<Task<bool>> condition, TimeSpan? atMost, Func<string> missed)
    {
        var limit = atMost ?? 60.Seconds();
        var began = Now;
        Exception? last = null;
        do
        {
            ThrowMistake();
            try
            {
                if (await condition().WaitAsync(2.Seconds())) return;
                last = null;
            }
            catch (Exception refusal)
            {
                last = refusal;
            }

            await RunFor(10.Milliseconds());
        }
        while (Now - began < limit);

        string[] lines =
        [
            $"{missed()} within {limit.TotalSeconds:0.###} s. {last?.Message}".TrimEnd(),
            .. Recorder.CommonFailures,
            .. Nodes.Where(node => Failures.Any() && node is { IsUp: true, HasPorts: true, WasReached: false })
                .Select(node => $"Nobody has reached {node.Id}. Check that it listens on 127.0.0.1, at node.Port()."),
            .. Nodes.OrderBy(node => node.Id.Name).Select(node => $"{node.Id}: {node.LastOutput}"),
        ];
        throw new TimeoutException(string.Join('\n', lines), last);
    }

    private void Watch(Task work) => work.ContinueWith(
        done => Fail(done.Exception!.InnerException!),
        _end.Token,
        TaskContinuationOptions.OnlyOnFaulted,
        TaskScheduler.Default);
}

/// <summary>A trial cannot go on, or its verdict is not yes. The message says why.</summary>
public sealed class TrialException(string message) : Exception(message);
