using Workbook.Check;
using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>How long things take.</summary>
public sealed record CopsOptions
{
    /// <summary>After how long a client asks its server again.</summary>
    public TimeSpan RetryAfter { get; init; } = 20.Milliseconds();

    /// <summary>After how long a server repeats what another one has not answered.</summary>
    public TimeSpan RepeatAfter { get; init; } = 300.Milliseconds();

    /// <summary>How long an old version is kept (§5.1).</summary>
    public TimeSpan KeepOldFor { get; init; } = 5.Seconds();

    /// <summary>How long a message takes from one datacenter to another one.</summary>
    public Delay Far { get; init; } = Delay.Uniform(45.Milliseconds(), 55.Milliseconds());
}

/// <summary>Who has which key: server 1 or 2 or so, the same number in each datacenter.</summary>
/// <param name="Datacenters">A, B…</param>
/// <param name="Servers">How many servers each has.</param>
public sealed record CopsPlaces(IReadOnlyList<string> Datacenters, int Servers)
{
    /// <summary>All servers.</summary>
    public IEnumerable<NodeId> All =>
        Datacenters.SelectMany(one => Enumerable.Range(1, Servers).Select(number => (NodeId)$"{one}{number}"));

    /// <summary>The server that has a key in a datacenter.</summary>
    public NodeId ServerOf(string key, string datacenter) => $"{datacenter}{1 + (key.Sum(letter => letter) % Servers)}";

    /// <summary>The datacenter of that name.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    internal string Known(string datacenter) => Datacenters.Contains(datacenter)
        ? datacenter
        : throw new ArgumentException($"There is no datacenter {datacenter}; there are {Words.List(Datacenters)}.");

    /// <summary>Where a server is.</summary>
    public string DatacenterOf(NodeId server) => server.Name[..1];

    /// <summary>The servers that have the same keys elsewhere.</summary>
    public IEnumerable<NodeId> Elsewhere(NodeId server) =>
        Datacenters.Where(one => one != DatacenterOf(server)).Select(one => (NodeId)$"{one}{server.Name[1..]}");
}

/// <summary>
/// Simulated data centers that each store all keys, with clients that use the nearest one.
/// </summary>
/// <example><code>
/// var cops = new CopsCluster(datacenters: 3, servers: 2, seed: 7);    // c1 is in A, c2 in B, c3 in C
/// cops.Put("x", "1", by: "c1").RunFor(200.Milliseconds()).SpaceTime()
/// </code></example>
[TypeFormatterSource]
public sealed class CopsCluster : Cluster<CopsCluster>
{
    private static readonly TimeSpan Longest = 20.Seconds();

    private readonly List<CausalOperation> _history = [];
    private readonly Dictionary<string, Stamp> _acknowledged = [];

    /// <summary>
    /// Boots servers A1, A2, B1… and clients c1 in A, c2 in B and so on, at virtual time 0.
    /// </summary>
    /// <param name="datacenters">How many datacenters, 1 to 26.</param>
    /// <param name="servers">How many servers each has, 1 to 9.</param>
    /// <param name="clients">How many clients; one in each datacenter when left out.</param>
    /// <param name="seed">Decides every draw of the run; a schedule may decide the order of its
    /// events, too. 1 when left out.</param>
    /// <param name="rules">The precautions.</param>
    /// <param name="options">How long things take.</param>
    /// <param name="network">How messages travel inside a datacenter; about 1 ms each and no losses
    /// when left out.</param>
    public CopsCluster(
        int datacenters = 3,
        int servers = 2,
        int? clients = null,
        Schedule? seed = null,
        CopsRules? rules = null,
        CopsOptions? options = null,
        NetworkOptions? network = null)
        : base(new Simulation(seed ?? 1UL, network))
    {
        if (datacenters is < 1 or > 26 || servers is < 1 or > 9)
            throw new ArgumentException("Give 1 to 26 datacenters, and 1 to 9 servers in each.");
        if (clients < 1) throw new ArgumentException("Give at least 1 client.");
        (rules, options) = (rules ?? CopsRules.All, options ?? new CopsOptions());
        CheckWaits(options.RetryAfter, options.RepeatAfter, options.KeepOldFor);
        Places =
            new CopsPlaces([.. Enumerable.Range(0, datacenters).Select(number => $"{(char)('A' + number)}")], servers);
        Clients = [.. Enumerable.Range(1, clients ?? datacenters).Select(number => (NodeId)$"c{number}")];
        Run.View = CopsPictures.View;
        foreach (var (client, number) in Clients.Select((client, number) => (client, number)))
        {
            var home = Places.Datacenters[number % datacenters];
            Run.Add(client, () => new CopsClient(home, Places, rules, options, _history, _acknowledged));
        }

        foreach (var server in Places.All) Run.Add(server, () => new CopsServer(Places, rules, options));
        foreach (var server in Places.All)
        {
            foreach (var other in Places.Elsewhere(server)) Run.Network.SetDelay(server, other, options.Far);
        }

        Run.Operations = [.. Clients.SelectMany(OperationsOf)];
    }

    /// <summary>Who has which key.</summary>
    public CopsPlaces Places { get; }

    /// <summary>The clients.</summary>
    public IReadOnlyList<NodeId> Clients { get; }

    /// <summary>What the clients did and saw so far.</summary>
    public CausalHistory History => new(_history);

    /// <summary>The client with this name.</summary>
    public CopsClient Client(NodeId name) => Run.Process<CopsClient>(name);

    /// <summary>Begins something in a client's name; it goes on while the run goes on.</summary>
    public CopsCluster Do(NodeId client, Func<CopsClient, Task> script) =>
        Tell<CopsClient>(client, one => one.Do(script));

    /// <summary>Runs something in a client's name, until it has ended.</summary>
    /// <exception cref="TimeoutException">It had not ended after 20 s of virtual time.</exception>
    public CopsCluster Wait(NodeId client, Func<CopsClient, Task> script) => Finish(client, script, Longest)
        ? this
        : throw new TimeoutException($"{client} has not ended in {Longest.TotalSeconds:0} s: is its datacenter down?");

    /// <summary>
    /// Writes a value, and waits until the client's own datacenter has stored it.
    /// </summary>
    /// <inheritdoc cref="Wait"/>
    public CopsCluster Put(string key, string value, NodeId by) => Wait(by, client => client.Put(key, value));

    /// <summary>Reads from the client's own datacenter.</summary>
    /// <inheritdoc cref="Wait"/>
    public string? Get(string key, NodeId by)
    {
        string? value = null;
        Wait(by, async client => value = await client.Get(key));
        return value;
    }

    /// <summary>
    /// Cuts a datacenter off from all others, until <see cref="Cluster{TSelf}.Heal"/>; its clients
    /// are with it.
    /// </summary>
    public CopsCluster CutOff(string datacenter)
    {
        foreach (var server in Places.All.Where(server => Places.DatacenterOf(server) == Places.Known(datacenter)))
        {
            foreach (var other in Places.Elsewhere(server))
            {
                Run.Network.Cut(server, other);
                Run.Network.Cut(other, server);
            }
        }

        return this;
    }

    /// <summary>One line a datacenter: what readers see there.</summary>
    public override string ToString() =>
        string.Join("\n", Places.Datacenters.Select(one => $"{one}: {string.Join(", ", ValuesIn(one).Select(Text))}"));

    /// <summary>
    /// The network is whole, and nobody writes any more. All clients must finish, and all
    /// datacenters have the same values in the end, none older than what was acknowledged.
    /// </summary>
    public override CopsCluster EndInPeace()
    {
        if (!Mend(Clients.Concat(Places.All))) return this;
        Run.Eventually(Guarantee.Answered, Waiting, 3.Seconds());
        Run.Eventually(CopsGuarantees.Convergence, Unfinished, 3.Seconds()).RunToDeadlines();

        // The clients of a scene look by themselves.
        return Run.Requests.Count > 0 ? base.EndInPeace() : this;
    }

    /// <summary>What clients saw says more than what is inside, and it comes first.</summary>
    protected override SceneRun Judged(SceneRun played) => CopsGuarantees.Judge(played, History.IsCausal());

    private static IEnumerable<ClientOperation> OperationsOf(NodeId client) =>
    [
        new(client, "add a photo", process => AddPhoto((CopsClient)process)),
        new(client, "look at the album", process => Look((CopsClient)process)) { IsRead = true },
    ];

    /// <summary>First the photo, and then its name into the album.</summary>
    private static async Task<string> AddPhoto(CopsClient client)
    {
        var photo = client.NewValue();
        await client.Put("photo", photo);
        await client.Put("album", photo);
        return $"{photo} is there";
    }

    /// <summary>First the album, and then the photo.</summary>
    private static async Task<string> Look(CopsClient client) => await client.Get("album") is { } album
        ? $"album: {album}, photo: {await client.Get("photo") ?? "missing"}"
        : "the album is empty";

    private static string Text((string Key, string? Value) one) => $"{one.Key} = {one.Value}";

    private IEnumerable<(string Key, string? Value)> ValuesIn(string datacenter) =>
        Places.All.Where(server => Places.DatacenterOf(server) == datacenter)
            .SelectMany(server => Run.Process<CopsServer>(server).Values)
            .OrderBy(one => one.Key, StringComparer.Ordinal);

    private string? Waiting() =>
        Clients.Where(client => Client(client).IsBusy).Select(client => $"{client} is still waiting").FirstOrDefault();

    private string? Unfinished()
    {
        if (Waiting() is { } waiting) return waiting;
        if (Places.All.Any(server => Run.Process<CopsServer>(server).Unsent > 0)) return "Some writes are still hidden";
        foreach (var (key, version) in _acknowledged)
        {
            foreach (var server in Places.Datacenters.Select(datacenter => Places.ServerOf(key, datacenter)))
            {
                if (Run.Process<CopsServer>(server).VersionOf(key).CompareTo(version) < 0)
                    return $"{server} never shows the winning write of {key}";
            }
        }

        var (first, differing) = (ValuesIn("A").ToList(),
            Places.Datacenters.FirstOrDefault(one => !ValuesIn(one).SequenceEqual(ValuesIn("A"))));
        if (differing is null) return null;
        var other = ValuesIn(differing).Except(first).Concat(first.Except(ValuesIn(differing))).First();
        return $"A and {differing} differ in {other.Key}";
    }
}
