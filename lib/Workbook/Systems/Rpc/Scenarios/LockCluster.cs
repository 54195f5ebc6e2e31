using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>A server with versions, and clients that each take its lock when they boot.</summary>
internal sealed class LockCluster : Cluster<LockCluster>
{
    private static readonly Property DefiniteFailure = new(
        "Definite failure", "A put that is reported as failed has not happened.", "A client locks itself out");

    private static readonly Property MutualExclusion = new(
        "Mutual exclusion", "At most one client holds the lock.", "Two clients hold the lock");

    private static readonly Property Versioning = new(
        "Versioning",
        "A put succeeds exactly if it names its key's version, and a get returns the last such put.",
        "The server gives a wrong answer");

    private readonly NodeId[] _clients;
    private readonly Dictionary<(NodeId Client, long Call), Message> _requests = [];

    /// <summary>
    /// A model of a correct server: for each key, the reply that a get should have.
    /// </summary>
    private readonly Dictionary<string, VersionReply> _model = [];

    public LockCluster(Simulation run, int clients, RpcRules? rules = null)
        : base(run)
    {
        _clients = ClientNames(clients);
        run.View = RpcDiagrams.View with
        {
            Title = "A lock with versions",
            Nodes = [.. _clients.Append(RpcCluster.Server).Select(node => node.Name)],
            Explains = record => RpcDiagrams.ExplainLock(run, record),
        };
        run.Add(RpcCluster.Server, () => new VersionServer());
        foreach (var name in _clients) run.Add(name, () => new LockClient(RpcCluster.Server, rules ?? RpcRules.All));
        run.Operations = [.. _clients.Select(name => new ClientOperation(name, "take the lock", TakeTurn))];
        run.Always(FindLockedOutClient).Always(FindTwoHolders);
        run.Network.Sending += CheckAnswer;
    }

    /// <summary>
    /// This is long, because a client may have to wait until all others have had the lock.
    /// </summary>
    protected override TimeSpan LivenessTimeout => 5.Minutes();

    private IEnumerable<LockClient> Clients => _clients.Select(Run.Process<LockClient>);

    private string? Holder => Run.Process<VersionServer>(RpcCluster.Server)[LockClient.Key];

    /// <summary>A client that has not had the lock yet, in one sentence; or null.</summary>
    public string? DescribeWaitingClient()
    {
        var waitingClient = Clients.FirstOrDefault(client => !client.IsDone);
        return waitingClient is null ? null : $"{waitingClient.Self} still waits for the lock";
    }

    /// <summary>Every client must get the lock, and in the end it must be free.</summary>
    /// <inheritdoc/>
    public override LockCluster Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;

        Run.Eventually(Property.Answered, DescribeUnfinishedWork, WaitLimit).RunToDeadlines();
        return JudgeRun();

        string? DescribeUnfinishedWork()
        {
            if (DescribeWaitingClient() is { } sentence) return sentence;
            return Holder == "" ? null : "The lock is taken";
        }
    }

    /// <summary>
    /// Gets and puts on other keys than the lock, with old, current and future versions.
    /// </summary>
    public IEnumerable<ClientOperation> CreateOtherRequests(Rng random) =>
        _clients.Select(name =>
            new ClientOperation(name, "use another key", client => SendRandomRequest(client, random)));

    private async Task<string> SendRandomRequest(Process client, Rng random)
    {
        var key = random.Pick(["x", "y"]);
        var versionOffset = random.Pick([-1, 0, 0, 1]);
        var version = Math.Max(0, ReadModel(key).Version + versionOffset);
        var put = new PutVersion(key, random.Pick(["", "a", "b"]), version);
        var request = random.Pick<IRequest<VersionReply>>([put, new GetVersion(key)]);
        var (reply, _) = await ((LockClient)client).CallServer(request);
        return $"{reply.Result}";
    }

    private VersionReply ReadModel(string key) => _model.GetValueOrDefault(key, new(VersionResult.NoKey));

    /// <summary>Compares each answer with a model, at the moment when it is sent.</summary>
    private void CheckAnswer(Delivery delivery)
    {
        if (!delivery.IsAnswer) _requests[(delivery.From.Id, delivery.CallNumber)] = delivery.Message;
        if (delivery.Message is not VersionReply reply) return;
        var request = _requests.GetValueOrDefault((delivery.To.Id, delivery.CallNumber));
        var expected = request switch
        {
            GetVersion get => ReadModel(get.Key),
            // Of a put's reply, only the result is checked.
            PutVersion put => reply with { Result = ApplyToModel(put) },
            _ => reply,
        };
        if (reply != expected) Run.ReportViolation(new(Versioning, $"{request} gets {reply} instead of {expected}."));
    }

    private VersionResult ApplyToModel(PutVersion put)
    {
        var version = ReadModel(put.Key).Version;
        if (put.Version != version) return version == 0 ? VersionResult.NoKey : VersionResult.WrongVersion;
        _model[put.Key] = new(VersionResult.Done, put.Value, version + 1);
        return VersionResult.Done;
    }

    private static async Task<string> TakeTurn(Process client)
    {
        await ((LockClient)client).TakeTurn();
        return "done";
    }

    private Violation? FindLockedOutClient()
    {
        if (!Clients.Any(client => client.IsRefused && client.Self.Name == Holder)) return null;
        var sentence = $"{Holder} holds the lock but thinks that its put failed, so it will never release it.";
        return new(DefiniteFailure, sentence);
    }

    private Violation? FindTwoHolders()
    {
        var holders = Clients.Where(client => client.IsHolding).ToList();
        if (holders.Count < 2) return null;
        return new(MutualExclusion, $"{holders[0].Self} and {holders[1].Self} both hold the lock.");
    }
}
