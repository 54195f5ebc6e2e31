using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// The checks that a message must pass before a replica believes it. They need no state, so all
/// honest replicas come to the same verdict.
/// </summary>
internal sealed class Proofs(PbftGroup group, SigningKey key, PbftRules rules, PbftOptions options)
{
    public int Quorum => rules.LargeQuorums ? group.Quorum : group.F + 1;

    /// <summary>
    /// The node of a client. Its id gains a suffix with each reboot: <c>c1.2</c>.
    /// </summary>
    public static NodeId NodeOf(string clientId) => clientId.Split('.')[0];

    /// <summary>
    /// The requests that a new view must propose again (§4.4), and the checkpoint that they follow.
    /// A request that has committed is prepared at f + 1 honest replicas. Every quorum includes one
    /// of them, so these view changes contain its certificate.
    /// </summary>
    public static (StableCheckpoint Stable, List<Request> Requests) FindRequestsToCarryOver(
        IReadOnlyList<ViewChange> viewChanges, PbftRules rules)
    {
        var stable = FindNewestCheckpoint(viewChanges);
        var proposalsByNumber = viewChanges
            .SelectMany(change => change.Certificates)
            .Select(certificate => certificate.PrePrepare)
            .ToLookup(proposal => proposal.Number);
        var lastNumber = proposalsByNumber.Select(rivals => rivals.Key).DefaultIfEmpty().Max();

        List<Request> requests = [];
        for (var number = stable.Number + 1; number <= lastNumber; number++)
        {
            var winner = rules.HighestViewWins
                ? proposalsByNumber[number].MaxBy(proposal => proposal.View)
                : proposalsByNumber[number].MinBy(proposal => proposal.View);
            requests.Add(winner?.Request ?? Request.Null);
        }

        return (stable, requests);
    }

    /// <summary>The pre-prepares with which a view must begin, still unsigned (§4.4).</summary>
    public static IEnumerable<PrePrepare> ComputeNewViewProposals(
        long view, IReadOnlyList<ViewChange> viewChanges, PbftRules rules)
    {
        var (stable, requests) = FindRequestsToCarryOver(viewChanges, rules);
        var firstNumber = stable.Number + 1;
        return requests.Select((request, index) => new PrePrepare(view, firstNumber + index, request));
    }

    public static StableCheckpoint FindNewestCheckpoint(IReadOnlyList<ViewChange> viewChanges) =>
        viewChanges.Select(change => change.Stable).MaxBy(checkpoint => checkpoint.Number)!;

    /// <summary>Whether a number lies between the water marks of that checkpoint (§4.3).</summary>
    public bool IsInWindow(long number, StableCheckpoint stable) =>
        number > stable.Number && (!rules.WaterMarks || number <= stable.Number + options.Window);

    /// <summary>Whether the right nodes have signed a message, and all the proofs in it.</summary>
    public bool IsValid(Message message) => message switch
    {
        Request { Operation: { } operation } request => IsByClient(request, operation.ClientId),
        Request request => request == Request.Null,
        PrePrepare proposal => IsByPrimary(proposal, proposal.View) && IsValid(proposal.Request),
        Prepare prepare => IsByReplica(prepare) && prepare.Signer != group.PrimaryOf(prepare.View),
        Commit or Checkpoint or Reply => IsByReplica((SignedMessage)message),
        // The pre-prepare is the primary's vote, so one prepare fewer makes a quorum.
        PreparedCertificate(var proposal, var prepares) =>
            IsValid(proposal) && HasEnoughVotes(prepares, Quorum - 1, proposal.Matches),
        CommitCertificate(var commits) => HasEnoughVotes(commits, Quorum, commit => commit.Matches(commits[0])),
        // Checkpoint 0 is the empty state, which needs no proof.
        StableCheckpoint(var number, var proof) => number == 0 || IsProofOfCheckpoint(proof, number),
        ViewChange change => IsValidViewChange(change),
        NewView newView => IsValidNewView(newView),
        StateTransfer(var stable, var state) => stable.Number > 0 && IsValid(stable) && IsStateProven(state, stable),
        _ => message is Status,
    };

    private bool IsProofOfCheckpoint(IReadOnlyList<Checkpoint> proof, long number) =>
        HasEnoughVotes(proof, Quorum, vote => (vote.Number, vote.Digest) == (number, proof[0].Digest));

    private bool IsStateProven(Snapshot? state, StableCheckpoint stable) =>
        state is null || !rules.CheckState || state.ComputeDigest() == stable.Proof[0].Digest;

    private bool IsValidViewChange(ViewChange change) =>
        IsByReplica(change)
        && IsValid(change.Stable)
        && change.Certificates.All(certificate => IsValidInViewChange(certificate, change));

    private bool IsValidInViewChange(PreparedCertificate certificate, ViewChange change) =>
        IsValid(certificate)
        && certificate.PrePrepare.View < change.View
        && IsInWindow(certificate.PrePrepare.Number, change.Stable);

    private bool IsValidNewView(NewView newView) =>
        IsByPrimary(newView, newView.View)
        && newView.PrePrepares.All(IsValid)
        && HasEnoughVotes(newView.ViewChanges, Quorum, change => change.View == newView.View)
        && (!rules.CheckNewView || FollowsFromItsViewChanges(newView));

    /// <summary>A backup repeats the new primary's computation, and compares (§4.4).</summary>
    private bool FollowsFromItsViewChanges(NewView newView)
    {
        var expectedProposals = ComputeNewViewProposals(newView.View, newView.ViewChanges, rules);
        var unsignedProposals = newView.PrePrepares.Select(proposal => proposal with { Signature = default });
        return unsignedProposals.SequenceEqual(expectedProposals);
    }

    /// <summary>Counts distinct signers, because one liar may sign many votes.</summary>
    private bool HasEnoughVotes<T>(IReadOnlyList<T> votes, int neededCount, Func<T, bool> matches)
        where T : SignedMessage =>
        votes.All(vote => matches(vote) && IsValid(vote))
        && votes.DistinctBy(vote => vote.Signer).Count() >= neededCount;

    private bool IsByClient(Request request, string clientId) =>
        IsGenuine(request) && request.Signer == NodeOf(clientId) && !group.Replicas.Contains(request.Signer);

    private bool IsByPrimary(SignedMessage message, long view) =>
        message.Signer == group.PrimaryOf(view) && IsGenuine(message);

    private bool IsByReplica(SignedMessage message) => group.Replicas.Contains(message.Signer) && IsGenuine(message);

    private bool IsGenuine(SignedMessage message) => !rules.CheckSignatures || key.IsGenuine(message);
}
