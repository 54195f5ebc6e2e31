using Workbook.Byzantine;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// Builds the false messages of a <see cref="RandomLiar"/> from the true ones that it has seen.
/// Most lies have a single flaw. So if an honest replica lacks one check, no other check hides
/// that.
/// </summary>
/// <param name="self">The liar.</param>
/// <param name="group">The replicas.</param>
/// <param name="key">The liar's own key.</param>
/// <param name="proofs">The honest checks, on which it tries some lies first.</param>
/// <param name="random">Picks the flaws.</param>
internal sealed class Forger(NodeId self, PbftGroup group, SigningKey key, Proofs proofs, Rng random)
{
    private const int MaxAttempts = 12;

    /// <summary>A jump in the sequence numbers that goes far beyond the high water mark.</summary>
    public const int FarJump = 100;

    private readonly Tamperer _tamperer = new(random)
    {
        // The liar usually signs its own altered messages again, and rarely those of others.
        Seal = alteredPart =>
        {
            if (alteredPart is not SignedMessage message) return alteredPart;
            var signingChance = message.Signer == self ? 0.9 : 0.1;
            return random.Chance(signingChance) ? key.Sign(message) : message;
        },
    };

    private IReadOnlyList<object> SeenMessages => _tamperer.SeenMessages;

    public void Remember(Message message)
    {
        if (message is not Status) _tamperer.Remember(message);
    }

    public PbftMessage? PickSeenMessage() => _tamperer.Recall<PbftMessage>();

    /// <summary>An altered copy that honest replicas will believe, if it finds one.</summary>
    public PbftMessage? AlterMessage(PbftMessage message) => _tamperer.Alter(message, proofs.IsValid);

    /// <summary>An altered state that still fits its proof, if it finds one.</summary>
    public StateTransfer? AlterState(StateTransfer transfer)
    {
        if (transfer.State is null) return null;
        var falseState = _tamperer.Alter(transfer.State, lie => proofs.IsValid(transfer with { State = lie }));
        return falseState is null ? null : transfer with { State = falseState };
    }

    /// <summary>
    /// Signs with the liar's own key, since it has no other, but names another signer.
    /// </summary>
    public T ForgeSignature<T>(NodeId other, T message) where T : SignedMessage
    {
        var ownSignature = key.Sign(message).Signature;
        return Signature.Attach(message, ownSignature with { Signer = other });
    }

    /// <summary>
    /// Another request that it has seen, the null request, or one that it makes up.
    /// </summary>
    public Request PickRivalRequest(Request request, bool mayForge = false)
    {
        if (mayForge && request.Operation is { } operation)
        {
            var forgery = new Request(new Put(operation.ClientId, operation.Sequence, operation.Key, "forged"));
            return random.Chance(0.5) ? key.Sign(forgery) : forgery with { Signature = request.Signature };
        }

        var others = SeenMessages.Select(RequestIn).OfType<Request>().Where(other => other != request).ToList();
        return others.Count > 0 && random.Chance(0.8) ? random.Pick(others) : Request.Null;
    }

    /// <summary>A result that looks possible. All liars give the same one.</summary>
    public Reply ForgeReply(string clientId, long sequence, bool isBoolean)
    {
        var result = new KeyValueReply(Err.Ok, isBoolean ? "false" : "666");
        var view = random.Next(1000);
        return key.Sign(new Reply(view, new Answer(clientId, sequence, result)));
    }

    public Checkpoint ForgeCheckpoint(long number) =>
        key.Sign(new Checkpoint(number, CreateEmptyState(number).ComputeDigest()));

    /// <summary>An empty store, with a true proof or with a false one that fits it.</summary>
    public StateTransfer ForgeStateTransfer(StableCheckpoint stable)
    {
        var checkpoint = random.Chance(0.5) ? stable : ForgeStableCheckpoint(stable.Number, stable.Proof);
        return new StateTransfer(checkpoint, CreateEmptyState(stable.Number));
    }

    /// <summary>
    /// A proposal that only the primary may make, or a decision that nobody made.
    /// </summary>
    public PbftMessage ForgeProposalOrDecision(long view, long number)
    {
        var rival = PickRivalRequest(Request.Null);
        var commits = SeenMessages.OfType<Commit>().TakeLast(group.Quorum).ToList();
        return random.Next(3) switch
        {
            0 => key.Sign(new PrePrepare(view, number, rival)),
            1 => ForgeSignature(group.PrimaryOf(view), new PrePrepare(view, number, rival)),
            _ => new CommitCertificate(ForgeQuorum(new Commit(view, number, rival), commits)),
        };
    }

    public CommitCertificate ForgeCommitCertificate(IReadOnlyList<Commit> realCommits)
    {
        var falseCommit = realCommits[0] with { Request = PickRivalRequest(realCommits[0].Request) };
        return new CommitCertificate(ForgeQuorum(falseCommit, realCommits));
    }

    public ViewChange ForgeViewChange(ViewChange original)
    {
        var (view, stable, certificates, _) = original;
        var forgery = random.Next(8) switch
        {
            0 or 1 => original with { Certificates = [] },
            2 => ReuseOldViewChange(view),
            3 or 4 or 5 => new(view, stable, [.. certificates.Select(real => ForgeCertificate(real, view))]),
            6 when certificates is [.., var last] =>
                new(view, stable, [.. certificates, ForgeCertificate(last, view, numberOffset: 1)]),
            _ => new(view, ForgeStableCheckpoint(stable.Number + FarJump, stable.Proof), Certificates: []),
        };
        return key.Sign(forgery);
    }

    public NewView ForgeNewView(NewView original)
    {
        var view = original.View;
        var emptyChange = key.Sign(new ViewChange(view, StableCheckpoint.Initial, Certificates: []));
        var seenChanges = SeenMessages.OfType<ViewChange>().Where(change => change.Signer != self).ToList();
        var strippedChanges = original.ViewChanges.Select(change => change with { Certificates = [] });
        var shortestChanges = seenChanges
            .Where(change => change.View == view)
            .OrderBy(change => change.Certificates.Count)
            .DistinctBy(change => change.Signer)
            .Take(group.Quorum - 1);

        return random.Next(9) switch
        {
            0 or 1 => key.Sign(_tamperer.Alter(original)),
            2 => BuildNewView(view, ForgeQuorum(emptyChange, seenChanges)),
            3 => BuildNewView(view, [emptyChange, .. strippedChanges]),
            4 => BuildNewView(view, [emptyChange, .. seenChanges.DistinctBy(change => change.Signer)]),
            5 or 6 when original.ViewChanges is [var first, ..] =>
                BuildNewView(view, [ForgeViewChange(first), .. original.ViewChanges]),

            // This one has no flaw: the primary may pick the quorum that remembers least.
            _ => BuildNewView(view, [emptyChange, .. shortestChanges]),
        };
    }

    private static Snapshot CreateEmptyState(long number) => new(number, Values: [], Answers: []);

    private static Request? RequestIn(object message) => message switch
    {
        Request request => request,
        Vote vote => vote.Request,
        _ => null,
    };

    private StableCheckpoint ForgeStableCheckpoint(long number, IReadOnlyList<Checkpoint> unrelatedProof) =>
        new(number, ForgeQuorum(ForgeCheckpoint(number), unrelatedProof));

    /// <summary>A new view whose proposals are right, if these view changes are.</summary>
    private NewView BuildNewView(long view, IReadOnlyList<ViewChange> changes)
    {
        var proposals = Proofs.ComputeNewViewProposals(view, changes, PbftRules.All);
        return key.Sign(new NewView(view, changes, [.. proposals.Select(key.Sign)]));
    }

    /// <summary>
    /// Copies an earlier view change, whose certificates are genuine but may be out of date.
    /// </summary>
    private ViewChange ReuseOldViewChange(long view)
    {
        var oldChange = SeenMessages.OfType<ViewChange>()
            .FirstOrDefault(change => change.View <= view && change.Certificates.Count > 0);
        if (oldChange is null) return new ViewChange(view, StableCheckpoint.Initial, Certificates: []);
        return oldChange with { View = view };
    }

    /// <summary>
    /// A certificate for a rival, from the latest view in which the liar was primary.
    /// </summary>
    private PreparedCertificate ForgeCertificate(PreparedCertificate original, long nextView, int numberOffset = 0)
    {
        var view = nextView - 1;
        while (view > 0 && group.PrimaryOf(view) != self) view--;

        var rival = PickRivalRequest(original.PrePrepare.Request);
        var proposal = key.Sign(new PrePrepare(view, original.PrePrepare.Number + numberOffset, rival));
        var prepare = new Prepare(view, proposal.Number, proposal.Request);
        return PickBestForgery(() => new PreparedCertificate(proposal, ForgeQuorum(prepare, original.Prepares)));
    }

    /// <summary>The first of a few forgeries that passes the checks, or else any.</summary>
    private T PickBestForgery<T>(Func<T> forge) where T : Message
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var forgery = forge();
            if (proofs.IsValid(forgery)) return forgery;
        }

        return forge();
    }

    /// <summary>
    /// Fakes a quorum for a vote in one of six ways. The first three use the liar's own vote:
    /// alone, repeated, or under other names. The last three use real votes that were cast for
    /// something else: only their signatures, the votes as they are, or the votes plus the liar's.
    /// </summary>
    private List<T> ForgeQuorum<T>(T vote, IEnumerable<T> realVotes) where T : SignedMessage => random.Next(6) switch
    {
        0 => [key.Sign(vote)],
        1 => [.. Enumerable.Repeat(key.Sign(vote), group.Quorum)],
        2 => [.. group.Replicas.Select(replica => ForgeSignature(replica, vote))],
        3 when realVotes.Any() => [.. realVotes.Select(realVote => Signature.Attach(vote, realVote.Signature))],
        4 when realVotes.Any() => [.. realVotes],
        _ => [key.Sign(vote), .. realVotes],
    };
}
