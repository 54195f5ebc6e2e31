using System.Security.Cryptography;
using System.Text;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>A message of PBFT. A replica's log holds the same records.</summary>
public abstract record PbftMessage : Message;

/// <summary>A message that proves who wrote it, so anybody can forward it.</summary>
public abstract record SignedMessage(Signature Signature) : PbftMessage
{
    /// <summary>The node that the signature names. Only a check shows that this is true.</summary>
    internal NodeId Signer => Signature.Signer;

    /// <summary>A hash of everything that the signature covers.</summary>
    internal abstract Fingerprint Contents { get; }
}

/// <summary>
/// A client asks for an operation (§4.1). The operation's <c>Sequence</c> is what the paper calls
/// the timestamp.
/// </summary>
public sealed record Request(KeyValueRequest? Operation, Signature Signature = default) : SignedMessage(Signature)
{
    /// <summary>The request that does nothing. It fills a gap in a new view (§4.4).</summary>
    public static readonly Request Null = new(Operation: null);

    internal override Fingerprint Contents => Fingerprint.Of(this).And(Operation);
}

/// <summary>A replica's vote for giving a request this sequence number in this view.</summary>
public abstract record Vote(long View, long Number, Request Request, Signature Signature) : SignedMessage(Signature)
{
    internal override Fingerprint Contents => Fingerprint.Of(this).And(View).And(Number).And(Request);

    internal bool Matches(Vote other) => (View, Number, Request) == (other.View, other.Number, other.Request);
}

/// <summary>
/// The primary proposes a number for a request (§4.2). This is the primary's vote.
/// </summary>
public sealed record PrePrepare(long View, long Number, Request Request, Signature Signature = default)
    : Vote(View, Number, Request, Signature);

/// <summary>A backup tells all others which proposal it has accepted.</summary>
public sealed record Prepare(long View, long Number, Request Request, Signature Signature = default)
    : Vote(View, Number, Request, Signature);

/// <summary>
/// The proof that a quorum has accepted one proposal: its pre-prepare and 2f prepares.
/// </summary>
public sealed record PreparedCertificate(PrePrepare PrePrepare, IReadOnlyList<Prepare> Prepares) : PbftMessage;

/// <summary>A replica tells all others that it holds a prepared certificate.</summary>
public sealed record Commit(long View, long Number, Request Request, Signature Signature = default)
    : Vote(View, Number, Request, Signature);

/// <summary>The proof that a request has its number for good: 2f + 1 matching commits.</summary>
public sealed record CommitCertificate(IReadOnlyList<Commit> Commits) : PbftMessage;

/// <summary>The result of a client's request.</summary>
public sealed record Answer(string ClientId, long Sequence, KeyValueReply Result);

/// <summary>A replica answers a client (§4.1). The view tells the client who is primary.</summary>
public sealed record Reply(long View, Answer Answer, Signature Signature = default) : SignedMessage(Signature)
{
    internal override Fingerprint Contents => Fingerprint.Of(this)
        .And(View)
        .And(Answer.ClientId).And(Answer.Sequence)
        .And((long)Answer.Result.Err).And(Answer.Result.Value).And(Answer.Result.Leader?.Name);
}

/// <summary>A key of the store, with its value.</summary>
public sealed record StoredValue(string Key, string Value);

/// <summary>The state after this number: the store, and each client's last answer.</summary>
public sealed record Snapshot(long Number, IReadOnlyList<StoredValue> Values, IReadOnlyList<Answer> Answers)
    : PbftMessage
{
    /// <summary>Its SHA-256 hash.</summary>
    public string ComputeDigest() =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(RecordText.Of(this))));
}

/// <summary>A replica tells all others the digest of its state after this number (§4.3).</summary>
public sealed record Checkpoint(long Number, string Digest, Signature Signature = default) : SignedMessage(Signature)
{
    internal override Fingerprint Contents => Fingerprint.Of(this).And(Number).And(Digest);
}

/// <summary>The proof that a state is correct: 2f + 1 matching checkpoints.</summary>
public sealed record StableCheckpoint(long Number, IReadOnlyList<Checkpoint> Proof) : PbftMessage
{
    /// <summary>The empty state, which needs no proof.</summary>
    public static readonly StableCheckpoint Initial = new(0, []);
}

/// <summary>A replica leaves its view, and reports all that may have committed (§4.4).</summary>
public sealed record ViewChange(
    long View, StableCheckpoint Stable, IReadOnlyList<PreparedCertificate> Certificates, Signature Signature = default)
    : SignedMessage(Signature)
{
    internal override Fingerprint Contents
    {
        get
        {
            var hash = Fingerprint.Of(this).And(View).And(Stable.Number).And(Stable.Proof);
            foreach (var certificate in Certificates)
                hash = hash.And(certificate.PrePrepare).And(certificate.Prepares);
            return hash;
        }
    }
}

/// <summary>
/// A new primary starts its view, and shows why it has to propose these requests.
/// </summary>
public sealed record NewView(
    long View, IReadOnlyList<ViewChange> ViewChanges, IReadOnlyList<PrePrepare> PrePrepares,
    Signature Signature = default) : SignedMessage(Signature)
{
    internal override Fingerprint Contents => Fingerprint.Of(this).And(View).And(ViewChanges).And(PrePrepares);
}

/// <summary>A replica says how far it is, so that the others can resend what it lacks.</summary>
/// <param name="Stable">The number of its stable checkpoint.</param>
/// <param name="Executed">The number up to which it has executed all requests.</param>
public sealed record Status(long View, bool IsChangingView, long Stable, long Executed) : PbftMessage;

/// <summary>
/// A stable checkpoint for a replica that is behind, with the state if it needs that.
/// </summary>
public sealed record StateTransfer(StableCheckpoint Stable, Snapshot? State) : PbftMessage;
