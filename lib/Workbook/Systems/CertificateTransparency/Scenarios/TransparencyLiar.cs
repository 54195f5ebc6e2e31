using Workbook.Byzantine;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// Alters the replies of the log and the thief, who work together. One needless lie raises the
/// alarm, so it usually alters only the replies that would give the forgery away.
/// </summary>
internal sealed class TransparencyLiar
{
    private readonly Rng _random;
    private readonly Tamperer _tamperer;
    private readonly double _needlessLieChance;
    private readonly bool _sendsEmptyPaths;
    private readonly HashSet<(long Count, TreeHash Root)> _signedTrees = [];

    /// <summary>A false proof that has worked once will work again.</summary>
    private readonly Dictionary<Type, Message> _falseProofByType = [];

    public TransparencyLiar(Rng random)
    {
        _random = random;
        _tamperer = new(random);
        // Three of four liars never lie without need.
        _needlessLieChance = random.Pick([0, 0, 0, 0.1]);
        _sendsEmptyPaths = random.Fork("paths").Chance(0.4);
    }

    public void Attack(TransparencyCluster cluster) =>
        _tamperer.Intercept(cluster.Run, [LogWatcher.Log, TransparencyLog.Thief], (_, request, reply) =>
        {
            if (reply is GetTreeHeadReply(var head)) _signedTrees.Add((head.Count, head.Root));
            var lie = ChooseLie(request, reply);
            cluster.HasAlteredReply |= lie is not null;
            return lie;
        });

    private Message? ChooseLie(Message request, Message reply) => reply switch
    {
        ServerHello hello => ForgePromise(hello),
        GetEntriesReply entries when entries.Entries.Any(TransparencyLog.IsForged) => HideForgery(entries),
        GetProofByHashReply { Path: null } denial => ForgeInclusionProof(denial),
        GetConsistencyReply proof when IsProofInvalid((GetConsistency)request, proof) => ForgeConsistencyProof(proof),
        _ => _random.Chance(_needlessLieChance) ? _tamperer.Alter(reply) : null,
    };

    private ServerHello? ForgePromise(ServerHello hello)
    {
        var hasValidPromise = hello.Promise?.Entry.Certificate == hello.Certificate;
        if (hasValidPromise) return null;

        // The certificate must stay the same, because the thief has the key only for that one.
        return _tamperer.Alter(hello, lie => lie.Certificate == hello.Certificate);
    }

    private GetEntriesReply? HideForgery(GetEntriesReply reply)
    {
        var lieWithSameRoot = _tamperer.Alter(
            reply, lie => IsFreeOfForgery(lie) && RootOf(lie) == RootOf(reply), attempts: 100);
        return lieWithSameRoot ?? _tamperer.Alter(reply, IsFreeOfForgery);
    }

    private Message ForgeInclusionProof(GetProofByHashReply reply) =>
        _sendsEmptyPaths ? reply with { Path = [] } : ReuseOrForgeProof(reply, lie => lie.Path is not null);

    private Message ForgeConsistencyProof(GetConsistencyReply reply) =>
        _random.Chance(0.3) ? new GetConsistencyReply([]) : ReuseOrForgeProof(reply, isUseful: _ => true);

    private static bool IsFreeOfForgery(GetEntriesReply reply) => !reply.Entries.Any(TransparencyLog.IsForged);

    private static TreeHash RootOf(GetEntriesReply reply) => TransparencyLog.TreeOf(reply.Entries).Root;

    private Message ReuseOrForgeProof<T>(T reply, Func<T, bool> isUseful) where T : Message
    {
        if (_falseProofByType.TryGetValue(typeof(T), out var earlierProof)) return earlierProof;

        var proof = _tamperer.Alter(reply, isUseful) ?? reply;
        _falseProofByType[typeof(T)] = proof;
        return proof;
    }

    /// <summary>Whether the proof fails for any two signed trees of the requested sizes.</summary>
    private bool IsProofInvalid(GetConsistency request, GetConsistencyReply reply)
    {
        if (reply.Proof is not { } proof) return true;

        foreach (var small in _signedTrees.Where(tree => tree.Count == request.First))
        {
            foreach (var large in _signedTrees.Where(tree => tree.Count == request.Second))
            {
                var error =
                    HashTree.CheckConsistency((ulong)small.Count, (ulong)large.Count, small.Root, large.Root, proof);
                if (error is not null) return true;
            }
        }

        return false;
    }
}
