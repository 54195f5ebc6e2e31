using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// Compares each step of an honest replica with the votes that the others have really cast. A false
/// proof shows here at once, although it takes more bad luck to split the replicas.
/// </summary>
/// <param name="group">The replicas.</param>
/// <param name="liars">They count as voters for everything.</param>
internal sealed class QuorumAudit(PbftGroup group, IReadOnlyList<NodeId> liars)
{
    public static readonly Property RealQuorums = new(
        "Real quorums",
        "A replica prepares, executes or enters a view only after a quorum has really voted for that.",
        "A replica acts without a real quorum");

    /// <summary>The replicas that have accepted each proposal.</summary>
    private readonly VoteTally _acceptedTally = new();

    /// <summary>The replicas that are prepared for each proposal.</summary>
    private readonly VoteTally _preparedTally = new();

    private readonly HashSet<ViewChange> _sentViewChanges = [];
    private readonly HashSet<Request> _sentRequests = [];

    /// <summary>The first step that had too few votes, or no real request.</summary>
    public Violation? Violation { get; private set; }

    public void Observe(NodeId sender, Message message)
    {
        if (message is not SignedMessage signedMessage || signedMessage.Signer != sender) return;

        if (message is PrePrepare or Prepare) _acceptedTally.Add((Vote)message, sender);
        if (message is Request request) _sentRequests.Add(request);
        if (message is ViewChange change) _sentViewChanges.Add(change);
    }

    public void Observe(NodeId replica, TraceEvent step)
    {
        switch (step)
        {
            case Prepared(var proposal): CheckPrepared(replica, proposal); break;
            case Executed execution: CheckExecution(replica, execution); break;
            case EnteredView(var newView): CheckNewView(replica, newView); break;
        }
    }

    private void CheckPrepared(NodeId replica, PrePrepare proposal)
    {
        _acceptedTally.Add(proposal, replica);
        _preparedTally.Add(proposal, replica);
        if (IsAcceptedByQuorum(proposal)) return;

        var description = $"{PbftDiagrams.DescribeRequest(proposal.Request)} for number {proposal.Number}";
        Blame(replica, $"has prepared {description}, but no quorum has accepted that in view {proposal.View}");
    }

    private void CheckExecution(NodeId replica, Executed execution)
    {
        var (number, request, isSkipped) = execution;
        if (!isSkipped && !_sentRequests.Contains(request))
        {
            var description = PbftDiagrams.DescribeRequest(request);
            Violation ??= new(PbftMonitor.Validity, $"{replica} has executed {description}, which is forged.");
        }
        else if (!_preparedTally.GetVotersByView(number, request).Any(IsQuorum))
        {
            var description = PbftDiagrams.DescribeRequest(request);
            Blame(replica, $"has executed {description} at number {number}, but no quorum is prepared");
        }
    }

    private void CheckNewView(NodeId replica, NewView newView)
    {
        var view = newView.View;
        var isPrimary = replica == group.PrimaryOf(view);

        // A primary may have saved its own view change, and crashed before it sent it.
        if (isPrimary) _sentViewChanges.UnionWith(newView.ViewChanges.Where(change => change.Signer == replica));

        var realChanges = newView.ViewChanges.Where(change => change.View >= view && WasSent(change));
        if (!IsQuorum(realChanges.Select(change => change.Signer)))
            Blame(replica, $"has entered view {view}, but no quorum has sent the view changes that it was shown");
        if (!FindSourceProposals(newView).All(IsAcceptedByQuorum))
            Blame(replica, $"has entered view {view}, which takes a request from a false certificate");

        if (!isPrimary) return;
        foreach (var proposal in newView.PrePrepares) _acceptedTally.Add(proposal, replica);
    }

    private void Blame(NodeId replica, string mistake) => Violation ??= new(RealQuorums, $"{replica} {mistake}.");

    /// <summary>The certified proposals that decide what a new view proposes again.</summary>
    private static IEnumerable<PrePrepare> FindSourceProposals(NewView newView)
    {
        var certifiedProposals = newView.ViewChanges
            .SelectMany(change => change.Certificates)
            .Select(certificate => certificate.PrePrepare);
        foreach (var newProposal in newView.PrePrepares)
        {
            var source = certifiedProposals
                .Where(proposal => proposal.Number == newProposal.Number && proposal.Request == newProposal.Request)
                .MaxBy(proposal => proposal.View);
            if (source is not null) yield return source;
        }
    }

    private bool IsAcceptedByQuorum(PrePrepare proposal)
    {
        var votersByView = _acceptedTally.GetVotersByView(proposal.Number, proposal.Request);
        return votersByView.Contains(proposal.View) && IsQuorum(votersByView[proposal.View]);
    }

    private bool IsQuorum(IEnumerable<NodeId> voters) => voters.Union(liars).Count() >= group.Quorum;

    private bool WasSent(ViewChange change) =>
        _sentViewChanges.Contains(change) || _sentViewChanges.Any(original => IsFaithfulCopy(change, original));

    /// <summary>
    /// Whether a forwarded view change says all that its signer said: a checkpoint that is no
    /// older, and a certificate for each prepared proposal. The votes inside its proofs may differ.
    /// </summary>
    private static bool IsFaithfulCopy(ViewChange copy, ViewChange original) =>
        copy.Signer == original.Signer
        && copy.View == original.View
        && copy.Stable.Number >= original.Stable.Number
        && original.Certificates.All(certificate => HasCertificateFor(copy, certificate.PrePrepare));

    private static bool HasCertificateFor(ViewChange change, PrePrepare proposal) =>
        change.Certificates.Any(certificate => certificate.PrePrepare.Matches(proposal));

    /// <summary>Records who has voted to give a request a number, and in which view.</summary>
    private sealed class VoteTally
    {
        private readonly Dictionary<(long Number, Request Request), HashSet<(long View, NodeId Voter)>> _votes = [];

        public void Add(Vote vote, NodeId voter)
        {
            var key = (vote.Number, vote.Request);
            _votes.TryAdd(key, []);
            _votes[key].Add((vote.View, voter));
        }

        public ILookup<long, NodeId> GetVotersByView(long number, Request request) =>
            _votes.GetValueOrDefault((number, request), []).ToLookup(vote => vote.View, vote => vote.Voter);
    }
}
