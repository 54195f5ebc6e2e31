using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Parts;

/// <summary>
/// A key/value store with its clients in virtual time: drive it step by step, break it, look at
/// what the clients saw. A system derives from it, boots its servers, and adds clients that know
/// how to ask them.
/// </summary>
/// <param name="run">The run, with or still without its nodes.</param>
/// <typeparam name="TSelf">The class that derives from it.</typeparam>
public abstract class StoreCluster<TSelf>(Simulation run) : Cluster<TSelf>(run) where TSelf : StoreCluster<TSelf>
{
    private static readonly TimeSpan Longest = 10.Seconds();

    private readonly HistoryRecorder _recorder = new(run);
    private readonly List<NodeId> _clients = [];

    /// <summary>The names of the clients: c1, c2…</summary>
    public IReadOnlyList<NodeId> Clients => _clients;

    /// <summary>The history of what the clients have done and seen so far.</summary>
    public History History => _recorder.ToHistory();

    /// <summary>The names of the servers.</summary>
    public abstract IReadOnlyList<NodeId> Servers { get; }

    /// <summary>The client of that name, which must be up.</summary>
    public StoreClient Client(NodeId name) => Run.Process<StoreClient>(name);

    /// <summary>Starts a script on a client; the script proceeds as the run continues.</summary>
    public TSelf Do(NodeId client, Func<StoreClient, Task> script)
    {
        Client(client).Do(script);
        return (TSelf)this;
    }

    /// <summary>
    /// Has a client (c1 by default) read a key, and runs until the reply arrives.
    /// </summary>
    /// <returns>The value; null where there is nothing under the key.</returns>
    /// <exception cref="TimeoutException">There was no answer in 10 s of virtual time.</exception>
    public string? Get(string key, NodeId? client = null) => Await(client, one => one.Get(key)).Value;

    /// <summary>
    /// Has a client (c1 by default) set a key's value, and runs until the reply arrives.
    /// </summary>
    /// <exception cref="TimeoutException">There was no answer in 10 s of virtual time.</exception>
    public TSelf Put(string key, string value, NodeId? client = null)
    {
        Await(client, one => one.Put(key, value));
        return (TSelf)this;
    }

    /// <summary>
    /// Has a client (c1 by default) append to a key, and runs until the reply arrives.
    /// </summary>
    /// <exception cref="TimeoutException">There was no answer in 10 s of virtual time.</exception>
    public TSelf Append(string key, string value, NodeId? client = null)
    {
        Await(client, one => one.Append(key, value));
        return (TSelf)this;
    }

    /// <summary>
    /// Has a client (c1 by default) set a key's value if it holds the expected value, and runs
    /// until the reply arrives.
    /// </summary>
    /// <returns>Whether it was there.</returns>
    /// <exception cref="TimeoutException">There was no answer in 10 s of virtual time.</exception>
    public bool CompareAndSet(string key, string expected, string value, NodeId? client = null) =>
        Await(client, one => one.CompareAndSet(key, expected, value)).Value == "true";

    /// <summary>A client that waits for an answer, in one sentence; null when none does.</summary>
    public string? Unanswered()
    {
        foreach (var name in _clients)
        {
            if (Run[name].Process is StoreClient { IsWaiting: true } client)
                return $"{name} has no answer to its request number {client.Begun}";
        }

        return null;
    }

    /// <summary>
    /// A scene of clients at work while things go wrong; then there is peace, and a last look.
    /// </summary>
    /// <param name="workload">What the clients do, drawn from the run's seed.</param>
    /// <param name="faults">What goes wrong.</param>
    public SceneRun Play(StoreWorkload workload, IEnumerable<PlannedFault> faults)
    {
        Run.Plan(faults.Concat(workload.Draw(Run.Seed, _clients)).OrderBy(one => one.At));
        return Play(_ => EndInPeace(workload.Keys));
    }

    /// <summary>
    /// The end of a scene: what was planned is over, the network is whole, all servers are up.
    /// Every client must get its answer, and then reads all keys, so that what was lost shows.
    /// </summary>
    /// <param name="keys">The keys.</param>
    /// <param name="within">How long it may take to answer whatever is open; 2 s when left
    /// out.</param>
    public TSelf EndInPeace(IReadOnlyList<string> keys, TimeSpan? within = null)
    {
        var time = within ?? 2.Seconds();
        if (!Mend(Servers)) return (TSelf)this;
        Run.Eventually(Guarantee.Answered, Unanswered, time).RunToDeadlines();
        if (Unanswered() is not null) return (TSelf)this;
        foreach (var client in _clients)
        {
            Do(client, async one =>
            {
                foreach (var key in keys) await one.Get(key);
            });
        }

        Run.Eventually(Guarantee.Answered, Unanswered, time).RunToDeadlines();
        return (TSelf)this;
    }

    /// <summary>
    /// What scenes under faults ought to come across, or they have shown nothing about clients.
    /// </summary>
    public TSelf ExpectTrouble()
    {
        Run.SometimesInTheEnd("two operations on a key at the same time", () => StoreJudge.AreConcurrent(History));
        Run.SometimesInTheEnd(
            "an outcome that the client does not know",
            () => History.Operations.Any(operation => operation.Outcome == Outcome.Unknown));
        Run.SometimesInTheEnd(
            "a request sent again",
            () => _clients.Any(name => Run[name].Process is StoreClient client && client.Tries > client.Begun));
        return (TSelf)this;
    }

    /// <summary>Boots clients c1, c2…; a system does so when its servers are up.</summary>
    /// <param name="count">How many.</param>
    /// <param name="client">Makes one, at each boot anew.</param>
    /// <param name="script">What each does by itself when it boots; nothing when left out.</param>
    protected void AddClients(int count, Func<StoreClient> client, Func<StoreClient, Task>? script = null)
    {
        for (var number = 1; number <= count; number++)
        {
            NodeId name = $"c{number}";
            _clients.Add(name);
            Run.Add(name, () => client().With(_recorder, script));
            Run.Operations =
            [
                .. Run.Operations,
                .. Operations(name),
            ];
        }
    }

    /// <summary>What each client can be asked to do.</summary>
    protected virtual IEnumerable<ClientOperation> Operations(NodeId client) =>
    [
        Operation(client, "put x", asked => asked.Put("x", asked.NewValue())),
        Operation(client, "append to x", asked => asked.Append("x", asked.NewValue())),
        Operation(client, "get x", asked => asked.Get("x")) with { IsRead = true },
    ];

    /// <summary>A request of a client, whose answer is shown as pictures show it.</summary>
    protected static ClientOperation Operation(
        NodeId client, string name, Func<StoreClient, Task<KeyValueReply>> request) =>
        new(client, name, async process => StoreWords.Of(await request((StoreClient)process)));

    /// <summary>What clients saw says more than what is inside, and it comes first.</summary>
    protected override SceneRun Judged(SceneRun played)
    {
        var history = History;
        var (seen, gaveUp) = StoreJudge.Judge(history);
        if (gaveUp) played = played with { Met = [.. played.Met, "the checker gave up"] };
        if (seen is null) return played with { History = history };
        return played.Breaking(seen) with
        {
            History = history,
            SeenBy = () => StoreJudge.SeenBy(history, seen.Property),
        };
    }

    private KeyValueReply Await(NodeId? client, Func<StoreClient, Task<KeyValueReply>> request)
    {
        KeyValueReply? reply = null;
        var name = client ?? _clients[0];
        Do(name, async one => reply = await request(one));
        if (Run.RunUntil(() => reply is not null, Longest)) return reply!;
        throw new TimeoutException(
            $"{name} had no answer in {Longest.TotalSeconds:0} s: is there a server that can answer, and that it can reach? Its request is still open.");
    }
}
