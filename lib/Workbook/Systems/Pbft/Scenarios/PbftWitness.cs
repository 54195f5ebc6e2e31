using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>Watches the honest replicas from outside, and checks the properties of PBFT.</summary>
/// <param name="key">Any key, for checking signatures.</param>
/// <param name="options">The timeouts and sizes.</param>
internal sealed class PbftWitness(SigningKey key, PbftOptions options)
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

    private readonly Dictionary<long, (NodeId By, Request Request)> _executed = [];
    private readonly Dictionary<(NodeId Replica, long Number), Request> _executedBy = [];
    private readonly Dictionary<Request, long> _numbers = [];
    private readonly Dictionary<(long View, long Number), (NodeId By, Request Request)> _prepared = [];
    private readonly Dictionary<long, (NodeId By, string Digest)> _states = [];

    /// <summary>The first violation of agreement, of validity, or of the log's bound.</summary>
    public Violation? Broken { get; private set; }

    /// <summary>
    /// The first violation of one order per view. It is kept apart, so that a story can go on until
    /// the harm shows.
    /// </summary>
    public Violation? TwoOrders { get; private set; }

    /// <summary>Whether an honest replica has fetched a state from another.</summary>
    public bool HasSeenStateTransfer { get; private set; }

    /// <summary>Whether a new view has proposed a request again.</summary>
    public bool HasSeenCarryOver { get; private set; }

    /// <summary>Also hears of each step, if the cluster sets it.</summary>
    public QuorumAudit? Audit { get; set; }

    /// <summary>The request that a replica has executed at this number, if any.</summary>
    public Request? ExecutedBy(NodeId replica, long number) => _executedBy.GetValueOrDefault((replica, number));

    public void See(NodeId replica, TraceEvent step)
    {
        Audit?.See(replica, step);
        HasSeenStateTransfer |= step is ReachedState { IsFetched: true };
        HasSeenCarryOver |= step is EnteredView { Start.PrePrepares.Count: > 0 };
        if (step is Prepared(var proposal)) TwoOrders ??= Check(replica, proposal);
        Broken ??= step switch
        {
            Executed executed => Check(replica, executed),
            ReachedState state => Check(replica, state),
            EnteredView(var start) when start.PrePrepares.Count > options.Window => new(BoundedLog,
                $"View {start.View} starts with {start.PrePrepares.Count} proposals, and each needs all three phases."),
            _ => null,
        };
    }

    private static TValue First<TKey, TValue>(Dictionary<TKey, TValue> firsts, TKey place, TValue value)
        where TKey : notnull => firsts.TryAdd(place, value) ? value : firsts[place];

    private Violation? Check(NodeId replica, PrePrepare proposal)
    {
        var (other, rival) = First(_prepared, (proposal.View, proposal.Number), (replica, proposal.Request));
        return rival == proposal.Request ? null : new(OneOrder,
            $"For number {proposal.Number} in view {proposal.View}, {other} has prepared {PbftDiagrams.Phrase(rival)}, "
            + $"and {replica} has prepared {PbftDiagrams.Phrase(proposal.Request)}.")
        {
            Explains = record => PbftDiagrams.StepOf(record, proposal.Number, other, replica),
        };
    }

    private Violation? Check(NodeId replica, Executed executed)
    {
        var (number, request, isSkipped) = executed;
        _executedBy[(replica, number)] = request;
        var (other, rival) = First(_executed, number, (replica, request));
        if (rival != request)
        {
            return new(Agreement, $"At number {number}, {other} has executed {PbftDiagrams.Phrase(rival)}, "
                + $"and {replica} has executed {PbftDiagrams.Phrase(request)}.")
            {
                Explains = record => PbftDiagrams.StepOf(record, number, other, replica),
            };
        }

        if (isSkipped) return null;
        if (!key.IsGenuine(request) || request.Signer != Proofs.NodeOf(request.Operation!.ClientId))
            return new(Validity, $"{replica} has executed {PbftDiagrams.Phrase(request)}, which is forged.");
        var first = First(_numbers, request, number);
        return first == number ? null
            : new(Validity, $"{replica} has executed {PbftDiagrams.Phrase(request)} at numbers {first} and {number}.")
            {
                Headline = "A request takes effect twice",
            };
    }

    private Violation? Check(NodeId replica, ReachedState state)
    {
        var (other, digest) = First(_states, state.Number, (replica, state.Digest));
        return digest == state.Digest ? null
            : new(Agreement, $"{other} and {replica} have different states after number {state.Number}.")
            {
                Headline = "An honest replica has a false state",
            };
    }
}
