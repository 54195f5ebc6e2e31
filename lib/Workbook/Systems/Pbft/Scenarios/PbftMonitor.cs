using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>Watches the honest replicas from outside, and checks the properties of PBFT.</summary>
/// <param name="key">Any key, for checking signatures.</param>
/// <param name="options">The timeouts and sizes.</param>
internal sealed class PbftMonitor(SigningKey key, PbftOptions options)
{
    public static readonly Property Agreement = new(
        "Agreement",
        "All honest replicas execute the same request at each number, and so have the same state.",
        "Honest replicas execute different requests");

    public static readonly Property OneOrder = new(
        "One order per view",
        "Within a view, at most one request is prepared for each number.",
        "Two requests are prepared for one number");

    public static readonly Property Validity = new(
        "Validity",
        "A client has signed each request that is executed, and the request takes effect once.",
        "A replica executes a request that nobody sent");

    public static readonly Property BoundedLog = new(
        "Bounded log",
        "A replica's log holds only the numbers between its water marks.",
        "A new view is flooded with empty requests",
        PropertyKind.Cost);

    private readonly Dictionary<(NodeId Replica, long Number), Request> _executedRequests = [];

    // Each of these maps keeps the first report for its key. All later reports must agree with it.
    private readonly Dictionary<long, (NodeId Replica, Request Request)> _executionByNumber = [];
    private readonly Dictionary<Request, long> _numberByRequest = [];
    private readonly Dictionary<(long View, long Number), (NodeId Replica, Request Request)> _preparedRequests = [];
    private readonly Dictionary<long, (NodeId Replica, string Digest)> _stateByNumber = [];

    /// <summary>The first violation of agreement, of validity, or of the log's bound.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>
    /// The first violation of one order per view. It is kept apart, so that a story can go on until
    /// the harm shows.
    /// </summary>
    public Violation? OrderViolation { get; private set; }

    /// <summary>Whether an honest replica has fetched a state from another.</summary>
    public bool HasSeenStateTransfer { get; private set; }

    /// <summary>Whether a new view has proposed a request again.</summary>
    public bool HasSeenCarryOver { get; private set; }

    /// <summary>An optional further checker, to which the monitor passes every event.</summary>
    public QuorumAudit? Audit { get; set; }

    /// <summary>The request that a replica has executed at this number, if any.</summary>
    public Request? GetExecutedRequest(NodeId replica, long number) =>
        _executedRequests.GetValueOrDefault((replica, number));

    public void Observe(NodeId replica, TraceEvent step)
    {
        Audit?.Observe(replica, step);
        HasSeenStateTransfer |= step is ReachedState { IsFetched: true };
        HasSeenCarryOver |= step is EnteredView { Start.PrePrepares.Count: > 0 };
        if (step is Prepared(var proposal)) OrderViolation ??= CheckOneOrder(replica, proposal);
        Violation ??= step switch
        {
            Executed executed => CheckExecution(replica, executed),
            ReachedState state => CheckState(replica, state),
            EnteredView(var newView) => CheckBoundedLog(newView),
            _ => null,
        };
    }

    private static TValue GetOrAdd<TKey, TValue>(Dictionary<TKey, TValue> map, TKey mapKey, TValue value)
        where TKey : notnull
    {
        map.TryAdd(mapKey, value);
        return map[mapKey];
    }

    private Violation? CheckBoundedLog(NewView newView)
    {
        var count = newView.PrePrepares.Count;
        if (count <= options.Window) return null;
        return new(BoundedLog, $"View {newView.View} starts with {count} proposals, and each needs all three phases.");
    }

    private Violation? CheckOneOrder(NodeId replica, PrePrepare proposal)
    {
        var position = (proposal.View, proposal.Number);
        var (firstReplica, firstRequest) = GetOrAdd(_preparedRequests, position, (replica, proposal.Request));
        if (firstRequest == proposal.Request) return null;

        var message = $"For number {proposal.Number} in view {proposal.View}, "
            + $"{firstReplica} has prepared {PbftDiagrams.DescribeRequest(firstRequest)}, "
            + $"and {replica} has prepared {PbftDiagrams.DescribeRequest(proposal.Request)}.";
        return new(OneOrder, message)
        {
            Explains = record => PbftDiagrams.ExplainStep(record, proposal.Number, firstReplica, replica),
        };
    }

    private Violation? CheckExecution(NodeId replica, Executed executed)
    {
        var (number, request, isSkipped) = executed;
        _executedRequests[(replica, number)] = request;
        var (firstReplica, firstRequest) = GetOrAdd(_executionByNumber, number, (replica, request));
        if (firstRequest != request)
        {
            var message = $"At number {number}, "
                + $"{firstReplica} has executed {PbftDiagrams.DescribeRequest(firstRequest)}, "
                + $"and {replica} has executed {PbftDiagrams.DescribeRequest(request)}.";
            return new(Agreement, message)
            {
                Explains = record => PbftDiagrams.ExplainStep(record, number, firstReplica, replica),
            };
        }

        if (isSkipped) return null;
        if (!key.IsGenuine(request) || request.Signer != Proofs.NodeOf(request.Operation!.ClientId))
            return new(Validity, $"{replica} has executed {PbftDiagrams.DescribeRequest(request)}, which is forged.");

        var firstNumber = GetOrAdd(_numberByRequest, request, number);
        if (firstNumber == number) return null;

        var description = PbftDiagrams.DescribeRequest(request);
        return new(Validity, $"{replica} has executed {description} at numbers {firstNumber} and {number}.")
        {
            Headline = "A request takes effect twice",
        };
    }

    private Violation? CheckState(NodeId replica, ReachedState state)
    {
        var (firstReplica, digest) = GetOrAdd(_stateByNumber, state.Number, (replica, state.Digest));
        if (digest == state.Digest) return null;

        return new(Agreement, $"{firstReplica} and {replica} have different states after number {state.Number}.")
        {
            Headline = "An honest replica has a false state",
        };
    }
}
