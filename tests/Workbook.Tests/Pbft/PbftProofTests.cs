using Workbook.Clusters;
using Workbook.Pbft;
using Workbook.Sim;

namespace Workbook.Tests.Pbft;

/// <summary>Each false message differs from a true one in a single flaw (§4.2 to §4.4).</summary>
public sealed class PbftProofTests
{
    private static readonly Func<NodeId, SigningKey> KeyOf = SigningKey.CreateKeySet(new Rng(1));
    private static readonly Proofs Checks = new(PbftCluster.CreateGroup(1, 4), KeyOf("r3"), PbftRules.All, new());
    private static readonly Request A = By("c1", new Request(new Put("c1", 1, "x", "a")));
    private static readonly Request B = By("c2", new Request(new Put("c2", 1, "x", "b")));
    private static readonly Snapshot State = new(4, [new("x", "a")], []);
    private static readonly StableCheckpoint Stable =
        new(4, All(new Checkpoint(4, State.ComputeDigest()), "r0", "r1", "r2"));
    private static readonly PreparedCertificate ForA = Certificate(view: 0, number: 1, A);
    private static readonly CommitCertificate Decision = new(All(new Commit(0, 1, A), "r0", "r1", "r2"));
    private static readonly ViewChange[] Changes = [Change("r0"), Change("r1"), Change("r2", ForA)];

    private static readonly Dictionary<string, PbftMessage> Lies = new()
    {
        ["a request with another value"] = A with { Operation = new Put("c1", 1, "x", "b") },
        ["a request of another kind"] = A with { Operation = new Append("c1", 1, "x", "a") },
        ["a request signed by another client"] = By("c2", A),
        ["a request of a replica"] = By("r0", new Request(new Put("r0", 1, "x", "a"))),
        ["a null request with a signature"] = By("r0", Request.Null),
        ["a proposal of a backup"] = By("r1", ForA.PrePrepare),
        ["a proposal of a forged request"] = By("r0", new PrePrepare(0, 1, By("r0", A))),
        ["a prepare of the primary"] = By("r0", new Prepare(0, 1, A)),
        ["a prepare of a client"] = By("c1", new Prepare(0, 1, A)),
        ["a vote under another name"] = new Commit(0, 1, A, Decision.Commits[0].Signature with { Signer = "r1" }),
        ["a prepare's signature on a commit"] = new Commit(0, 1, A, ForA.Prepares[0].Signature),
        ["a vote moved to another view"] = Decision.Commits[0] with { View = 1 },
        ["a vote moved to another number"] = Decision.Commits[0] with { Number = 2 },
        ["a reply with another result"] = By("r1", new Reply(0, new("c1", 1, new(Err.Ok, "a"))))
            with
        { Answer = new("c1", 1, new(Err.Ok, "b")) },
        ["a certificate with too few prepares"] = ForA with { Prepares = [ForA.Prepares[0]] },
        ["a certificate with one prepare twice"] = ForA with { Prepares = [ForA.Prepares[0], ForA.Prepares[0]] },
        ["a certificate with a rival's prepares"] = ForA with { PrePrepare = By("r0", new PrePrepare(0, 1, B)) },
        ["a decision without commits"] = new CommitCertificate([]),
        ["a decision with too few commits"] = new CommitCertificate([.. Decision.Commits.Skip(1)]),
        ["a decision with commits of two views"] =
            new CommitCertificate([.. Decision.Commits.Skip(1), By("r3", new Commit(1, 1, A))]),
        ["a checkpoint with another's proof"] = Stable with { Number = 8 },
        ["a checkpoint with two digests"] =
            Stable with { Proof = [.. Stable.Proof.Skip(1), By("r3", new Checkpoint(4, "other"))] },
        ["a false state"] = new StateTransfer(Stable, State with { Values = [] }),
        ["a state without a proof"] = new StateTransfer(StableCheckpoint.Initial, State),
        ["a view change with an unproven checkpoint"] = By("r0", new ViewChange(1, new(4, []), [])),
        ["a view change with a false certificate"] = Change("r0", ForA with { Prepares = [] }),
        ["a view change with a certificate of its own view"] = Change("r0", Certificate(view: 1, number: 1, A)),
        ["a view change with a certificate above the window"] = Change("r0", Certificate(view: 0, number: 9, A)),
        ["a new view of a backup"] = By("r2", Start(Changes, A)),
        ["a new view with too few view changes"] = Start(Changes[..2]),
        ["a new view with one view change twice"] = Start([Changes[0], Changes[1], Changes[1]]),
        ["a new view with a view change for another view"] =
            Start([.. Changes[..2], By("r3", Changes[0] with { View = 2 })]),
        ["a new view that strips a certificate"] = Start([.. Changes[..2], Changes[2] with { Certificates = [] }]),
        ["a new view that drops a request"] = Start(Changes),
        ["a new view that replaces a request"] = Start(Changes, B),
        ["a new view that adds a request"] = Start(Changes, A, B),
    };

    public static TheoryData<string> Flaws => [.. Lies.Keys];

    [Fact]
    public void A_primary_may_count_its_own_view_change_that_a_crash_kept_it_from_sending()
    {
        var audit = new QuorumAudit(PbftCluster.CreateGroup(1, 4), liars: []);
        audit.Observe("r0", Change("r0"));
        audit.Observe("r2", Change("r2"));

        audit.Observe("r1", new EnteredView(Start([Change("r0"), Change("r1"), Change("r2")])));

        Assert.Null(audit.Violation);
    }

    [Fact]
    public void True_messages_are_believed() => Assert.All<PbftMessage>(
        [A, Request.Null, ForA, Decision, new StateTransfer(Stable, State), .. Changes, Start(Changes, A)],
        message => Assert.True(Checks.IsValid(message), $"{message}"));

    [Theory, MemberData(nameof(Flaws))]
    public void A_message_with_one_flaw_is_rejected(string flaw) => Assert.False(Checks.IsValid(Lies[flaw]));

    [Fact]
    public void A_key_signs_only_in_its_owners_name() => Assert.Equal("r0", By("r0", A).Signature.Signer.Name);

    [Fact]
    public void A_key_of_another_run_is_of_no_use() =>
        Assert.False(Checks.IsValid(SigningKey.CreateKeySet(new Rng(2))("c1").Sign(A)));

    private static T By<T>(NodeId signer, T message) where T : SignedMessage => KeyOf(signer).Sign(message);

    private static T[] All<T>(T message, params NodeId[] signers) where T : SignedMessage =>
        [.. signers.Select(signer => By(signer, message))];

    private static PreparedCertificate Certificate(long view, long number, Request request) => new(
        By($"r{view}", new PrePrepare(view, number, request)), All(new Prepare(view, number, request), "r2", "r3"));

    private static ViewChange Change(NodeId signer, params PreparedCertificate[] certificates) =>
        By(signer, new ViewChange(1, StableCheckpoint.Initial, certificates));

    private static NewView Start(ViewChange[] changes, params Request[] requests) => By("r1", new NewView(
        1, changes, [.. requests.Select((request, place) => By("r1", new PrePrepare(1, place + 1, request)))]));
}
