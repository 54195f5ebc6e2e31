using System.Security.Cryptography;
using System.Text;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Dynamo;
using Workbook.Sim;

namespace Workbook.Lambda;

/// <summary>
/// One availability zone in virtual time: the workers w1, w2…, the servers cache1, cache2… of the
/// shared cache, and the origin S3. Every read is compared with the bytes that were uploaded.
/// </summary>
/// <example><code>
/// var cloud = new LambdaCluster();
/// cloud.ColdStart("resize", "w1");
/// cloud.Pause("cache1").Time(() => cloud.ColdStart("resize", "w2"))
/// </code></example>
[TypeFormatterSource]
public sealed class LambdaCluster : Cluster<LambdaCluster>
{
    /// <summary>The machine that stands for S3.</summary>
    public static readonly NodeId Origin = "S3";

    private const int TokensPerServer = 8;

    /// <summary>A round trip takes about half a millisecond, and a card moves 25 Gbit/s.</summary>
    private static readonly NetworkOptions DefaultNetwork = new()
    {
        Delay = Delay.Uniform(0.15.Milliseconds(), 0.25.Milliseconds()),
        NicBytesPerSecond = 25e9 / 8,
    };

    private readonly Dictionary<string, Deployment> _deploymentByFunction = [];
    private readonly HashSet<(NodeId Worker, string Function)> _placements = [];
    private readonly HashSet<string?> _damagedAtOrigin = [];
    private readonly List<ClientOperation> _operations = [];
    private readonly List<ChunkRead> _reads = [];
    private readonly LambdaRules _rules;
    private readonly HashRing _ring;
    private Violation? _violation;
    private Instant _lastReadTime = Instant.Start;

    /// <summary>Boots the machines with empty caches, and uploads the functions.</summary>
    /// <param name="workers">The number of workers, from 1 to 100.</param>
    /// <param name="cacheServers">5 to 100, or 0 for a zone without a shared cache.</param>
    /// <param name="functions">By default, <see cref="LambdaFunction.Samples"/>.</param>
    /// <param name="seed">Decides every random choice. The default is 1.</param>
    /// <param name="options">The sizes and timeouts.</param>
    /// <param name="network">
    /// By default, a message takes about 0.2 ms, and each network card moves 25 Gbit/s.
    /// </param>
    /// <param name="trace">How much of the run is kept for pictures; by default, all.</param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public LambdaCluster(
        int workers = 2,
        int cacheServers = 6,
        IEnumerable<LambdaFunction>? functions = null,
        Schedule? seed = null,
        LambdaRules? rules = null,
        LambdaOptions? options = null,
        NetworkOptions? network = null,
        TraceLimit? trace = null)
        : base(new Simulation(
            (seed ?? 1UL) with { Trace = trace ?? seed?.Trace }, DefaultNetwork.OverrideWith(network)))
    {
        options ??= new LambdaOptions();
        CheckSizes(workers, cacheServers, options);
        CheckWaits(options.OriginLatency, options.StripeTimeout, options.OriginTimeout);
        AllowFor(options.OriginLatency, options.StripeTimeout, options.OriginTimeout);
        _rules = rules ?? LambdaRules.All;
        Workers = [.. Enumerable.Range(1, workers).Select(number => (NodeId)$"w{number}")];
        CacheServers = [.. Enumerable.Range(1, cacheServers).Select(number => (NodeId)$"cache{number}")];
        _ring = new HashRing(CacheServers.SelectMany(server => HashRing.RandomTokens(server, TokensPerServer)));

        Run.View = LambdaDiagrams.View;
        Run.Operations = _operations;
        foreach (var worker in Workers)
        {
            Run.Add(worker, () => new LambdaWorker(Origin, _ring, _rules, options)
            {
                FindDeployment = function => Place(function, worker),
            });
        }

        foreach (var server in CacheServers) Run.Add(server, () => new LambdaCache(_rules, options));
        Run.Add(Origin, () => new LambdaOrigin(options));
        WatchStarts(options.MaxStarts);
        foreach (var function in functions ?? LambdaFunction.Samples) Upload(function);
    }

    /// <summary>The workers.</summary>
    public IReadOnlyList<NodeId> Workers { get; }

    /// <summary>The servers of the shared cache.</summary>
    public IReadOnlyList<NodeId> CacheServers { get; }

    /// <summary>Every read of a function so far, in the order of their ends.</summary>
    public IReadOnlyList<ChunkRead> Reads => _reads;

    /// <summary>The names of the chunks at the origin.</summary>
    public IReadOnlyList<string> StoredChunks => Run[Origin].Disk.Files();

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        "A start needs its worker, and it needs S3 for each chunk that no cache can supply.";

    /// <summary>A start gets on with each read, so it may take as long as its reads need.</summary>
    protected override Instant ProgressTime => _lastReadTime;

    /// <summary>A worker runs many microVMs at once.</summary>
    protected override int RequestsPerClient => 10_000;

    /// <summary>
    /// Flattens and encrypts a function's image, and stores the chunks that the origin lacks. This
    /// takes no virtual time.
    /// </summary>
    /// <param name="salt">Only uploads with the same salt share chunks (§3.3).</param>
    /// <exception cref="ArgumentException">
    /// The name is taken, or a read lies outside the image.
    /// </exception>
    public LambdaCluster Upload(LambdaFunction function, string salt = "")
    {
        var name = CheckText(function.Name);
        if (_deploymentByFunction.ContainsKey(name))
            throw new ArgumentException($"There is a function “{name}” already: give this one another name.");
        var disk = Flattener.Flatten(function.Layers);
        int[] reads = [.. function.Reads ?? Enumerable.Range(0, disk.Count)];
        foreach (var offset in reads) CheckOffset(name, offset, disk.Count);

        // A real customer's key is random, and a key service guards it.
        var customerKey = SHA256.HashData(Encoding.UTF8.GetBytes($"the key of {function.Customer}"));
        var (manifest, chunks) = Manifest.Create(disk, customerKey, CheckText(salt), _rules);
        var store = Run[Origin].Disk;
        foreach (var chunk in chunks)
        {
            if (store.Read(chunk.Name) is null) store.Write(chunk.Name, chunk.Ciphertext);
        }

        store.Flush();
        _deploymentByFunction[name] = new(manifest, customerKey, reads, disk);
        _operations.AddRange(Workers.Select(worker => CreateStartOperation(worker, name)));
        return this;
    }

    /// <summary>
    /// Starts a function on a worker (w1 by default), and runs until that has ended.
    /// </summary>
    /// <exception cref="BlockedException">The start did not end in time.</exception>
    public StartOutcome ColdStart(string function, NodeId? worker = null) =>
        RunForResult<LambdaWorker, StartOutcome>(worker ?? Workers[0], process => process.ColdStart(function));

    /// <summary>Starts a script on a worker. The script continues as the run advances.</summary>
    /// <exception cref="InvalidOperationException">You have crashed its machine.</exception>
    public LambdaCluster Do(NodeId worker, Func<LambdaWorker, Task> script) => StartScript(worker, script);

    /// <summary>Starts a script on a worker, and runs until the script ends.</summary>
    /// <exception cref="BlockedException">The script did not end in time.</exception>
    public LambdaCluster DoAndWait(NodeId worker, Func<LambdaWorker, Task> script) => RunScript(worker, script);

    /// <summary>A function's manifest.</summary>
    /// <exception cref="ArgumentException">There is no such function.</exception>
    public Manifest ManifestOf(string function) => FindDeployment(function).Manifest;

    /// <summary>The cache servers for a chunk's four quarters, and then for its parity.</summary>
    /// <exception cref="ArgumentException">The function stores no such chunk.</exception>
    public IReadOnlyList<NodeId> ServersOf(string function, int offset) =>
        _ring.ReplicasOf(NameOf(function, offset), ErasureCode.AllStripes);

    /// <summary>
    /// Flips a bit in the origin's copy of a chunk, or in a cache server's stripe.
    /// </summary>
    /// <remarks>A second call flips the same bit back.</remarks>
    /// <exception cref="ArgumentException">That machine has nothing of this chunk.</exception>
    /// <exception cref="InvalidOperationException">That machine is down.</exception>
    public LambdaCluster Damage(string function, int offset, NodeId server)
    {
        var name = NameOf(function, offset);
        if (!Run[server].IsUp) throw new InvalidOperationException($"{server} is down: restart it first.");
        if (server == Origin) return Invoke<LambdaOrigin>(server, origin => origin.FlipBit(name));
        if (!ServersOf(function, offset).Contains(server))
            throw new ArgumentException($"{server} never stores that chunk: give S3, or a server from ServersOf.");
        if (Run.Process<LambdaCache>(server).PeekStripe(name) is null)
            throw new ArgumentException($"{server} has no stripe of that chunk yet: read it, and let time pass.");
        return Invoke<LambdaCache>(server, cache => cache.FlipBit(name));
    }

    /// <summary>
    /// The texts that an intruder on a worker can read, if they also get all chunks of the origin.
    /// They try every key of the functions that were sent to this worker on every chunk.
    /// </summary>
    public IReadOnlyList<string> ListTextsReadableBy(NodeId worker)
    {
        var machine = Run[worker].Id;
        var keys = _placements.Where(placement => placement.Worker == machine)
            .Select(placement => FindDeployment(placement.Function))
            .SelectMany(deployment => deployment.Manifest.OpenKeys(deployment.CustomerKey) ?? []);
        var ciphertexts = StoredChunks.Select(name => Run[Origin].Disk.Read(name)!).ToList();
        var attempts =
            from key in keys
            from ciphertext in ciphertexts
            select Flattener.ReadText(ConvergentEncryption.ApplyCipher(key, ciphertext));
        var texts = _deploymentByFunction.Values.SelectMany(deployment => deployment.Disk).Select(Flattener.ReadText);
        return [.. texts.Intersect(attempts)];
    }

    /// <summary>The stored chunks, and the reads that each tier has served.</summary>
    public override string ToString() =>
        $"Chunks in S3: {StoredChunks.Count}. Reads from a worker's cache: {CountReads(Tier.Worker)}, "
        + $"from the shared cache: {CountReads(Tier.SharedCache)}, from S3: {CountReads(Tier.Origin)}.";

    /// <summary>Ends the run after this event, if there is a violation.</summary>
    internal void ReportViolation(Violation? violation) => _violation ??= violation;

    /// <summary>A start can do without all cache servers, and without the other workers.</summary>
    protected override IEnumerable<Tolerance> ListTolerances() =>
        [new(CacheServers, CacheServers.Count), Tolerance.AllButOne(Workers)];

    /// <inheritdoc/>
    protected override IEnumerable<ClientOperation> ListQuorumRequests() => _operations;

    private static void CheckSizes(int workers, int cacheServers, LambdaOptions options)
    {
        if (workers is < 1 or > 100) throw new ArgumentException("Give 1 to 100 workers.");
        if (cacheServers is not (0 or (>= ErasureCode.AllStripes and <= 100)))
            throw new ArgumentException("Each of five stripes needs its own cache server: give 5 to 100, or 0.");
        if (options.ChunksPerWorker < 0 || options.StripesPerServer < 0)
            throw new ArgumentException("Give each cache a capacity of 0 or more.");
        if (options.MaxStarts < 1) throw new ArgumentException("Let a worker have at least 1 unfinished start.");
    }

    private static void CheckOffset(string function, int offset, int chunkCount)
    {
        if (chunkCount == 0) throw new ArgumentException($"“{function}” has no chunks: give its image a file.");
        if (offset < 0 || offset >= chunkCount)
            throw new ArgumentException($"“{function}” has no chunk {offset}: give 0 or more, and below {chunkCount}.");
    }

    private static ClientOperation CreateStartOperation(NodeId worker, string function)
    {
        return new(worker, $"start {function}", Start) { IsRead = true };

        async Task<string> Start(Process process) =>
            $"{await ((LambdaWorker)process).ColdStart(function)}".ToLowerInvariant();
    }

    private int CountReads(Tier source) => _reads.Count(read => read.Source == source);

    private Deployment FindDeployment(string function) => _deploymentByFunction.GetValueOrDefault(CheckText(function))
        ?? throw new ArgumentException($"There is no function “{function}”: upload it first.");

    private Deployment Place(string function, NodeId worker)
    {
        var deployment = FindDeployment(function);
        _placements.Add((worker, function));
        return deployment;
    }

    private string NameOf(string function, int offset)
    {
        var names = ManifestOf(function).Names;
        CheckOffset(function, offset, names.Count);
        return names[offset] ?? throw new ArgumentException($"Chunk {offset} is all zeros: choose a stored one.");
    }

    private void WatchStarts(int maxStarts)
    {
        Run.Always(() => _violation);
        Run.Observe<BitFlipped>((server, flip) =>
        {
            if (server is LambdaOrigin) _damagedAtOrigin.Add(flip.Name);
        });
        Run.Observe<GuestRead>((worker, guest) =>
        {
            _reads.Add(guest.Read);
            _lastReadTime = Run.Now;
            ReportViolation(CheckRead(worker.Self, guest));
        });
        Run.Observe<StartEnded>((worker, end) => ReportViolation(CheckStart(worker.Self, end, maxStarts)));
    }

    private Violation? CheckRead(NodeId worker, GuestRead guest)
    {
        var (function, offset, _, _, _) = guest.Read;
        var deployment = FindDeployment(function);
        if (guest.Bytes.SequenceEqual(deployment.Disk[offset])) return null;
        var message = $"On {worker}, {function} reads bytes at offset {offset} that nobody has uploaded.";
        return new(LambdaProperties.Integrity, message) { Explains = LambdaDiagrams.Explain(NameAt(function, offset)) };
    }

    private Violation? CheckStart(NodeId worker, StartEnded end, int maxStarts)
    {
        if (end.Outcome == StartOutcome.Rejected && end.OtherStarts < maxStarts)
        {
            var message = $"{worker} {end.Text}, although only {end.OtherStarts} of {maxStarts} are unfinished.";
            return new(LambdaProperties.Admission, message) { IsLiveness = true };
        }

        if (end.Outcome != StartOutcome.Failed) return null;
        if (end.FailedOffset is { } offset && _damagedAtOrigin.Contains(NameAt(end.Function, offset))) return null;
        return new(LambdaProperties.Durability, $"{worker} {end.Text}, although nobody has damaged its chunks in S3.");
    }

    private string? NameAt(string function, int offset) => ManifestOf(function).Names[offset];
}
