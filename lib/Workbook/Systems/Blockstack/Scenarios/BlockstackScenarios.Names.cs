using Workbook.Bitcoin;
using Workbook.Check;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;

namespace Workbook.Blockstack;

/// <summary>A scenario that checks the effect of each operation on a name.</summary>
public static partial class BlockstackScenarios
{
    /// <summary>
    /// p1 registers a name, and a thief at p2 tries every operation on it. Then the owner does the
    /// same, and tries again after the name is revoked. Only the owner's first round may count.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun LifeOfAName(Schedule schedule, BlockstackRules? rules = null) =>
        new BlockstackCluster(schedule, rules, peers: 2, confirmations: 1).Play(cluster =>
        {
            // A chain with one miner never forks.
            cluster["p2"].HashRate = 0;
            var registration = cluster.AcquireName("p1", WantedName, _ => "first zone file");
            cluster.Run.Require(cluster.Server("p1").Lookup(WantedName) is not null, "Nobody has the name yet.");
            var expected = new NameRecord(
                WantedName, registration.OwnerScript, NameOperation.HashOf("first zone file"), HeightOf(registration));

            var thiefClaim = cluster.AcquireName("p2", "thief.id") with { Name = WantedName };
            thiefClaim = TryAllOperations("A thief", thiefClaim, shouldSucceed: false);
            var isUntouched = cluster.Server("p1").Lookup("thief.id") is { ZoneFileHash: "" };
            cluster.Run.Judge(OwnerDecides, isUntouched ? null : "An operation on one name changes another.");
            cluster.TryToConfirm(cluster.Revoke(thiefClaim with { Name = "free.id" }));

            var revokedClaim = TryAllOperations("The owner", registration, shouldSucceed: true);
            TryAllOperations("The revoked name's owner", revokedClaim, shouldSucceed: false);

            CheckUnderpayment(cluster);
            CheckProofs(cluster, registration.Txid, HeightOf(registration));
            AskServerWithoutChain(cluster);

            NameClaim TryAllOperations(string actor, NameClaim claim, bool shouldSucceed)
            {
                // The actor's name serves as the new zone file. CheckEffect first replaces claim
                // with the one that was just sent, so each expected record is computed from that
                // one.
                CheckEffect("update", cluster.Update(claim, actor), () => expected with
                {
                    ZoneFileHash = NameOperation.HashOf(actor),
                });
                CheckEffect("renewal", cluster.Renew(claim), () => expected with { Height = HeightOf(claim) });
                CheckEffect("transfer", cluster.Transfer(claim, "p2"), () => expected with
                {
                    Owner = claim.OwnerScript,
                });
                CheckEffect("revocation", cluster.Revoke(claim), () => expected with { IsRevoked = true });
                return claim;

                void CheckEffect(string operation, NameClaim sent, Func<NameRecord> effect)
                {
                    claim = sent;
                    cluster.TryToConfirm(claim);
                    if (shouldSucceed) expected = effect();

                    var server = cluster.Server("p1");
                    var isHidden = server.Lookup(WantedName) is null;
                    var isRight = server.Names.Find(WantedName) == expected && isHidden == expected.IsRevoked;
                    var harm = shouldSucceed ? "does not do what it should" : "changes the name";
                    cluster.Run.Judge(OwnerDecides, isRight ? null : $"{actor}'s {operation} {harm}.");
                }
            }

            int HeightOf(NameClaim claim) => cluster["p1"].Chain.BlockOf(claim.Txid)!.Height;
        });

    /// <summary>p2 burns one satoshi too little for a free name.</summary>
    private static void CheckUnderpayment(BlockstackCluster cluster)
    {
        var claim = cluster.PrepareClaim("p2", "bargain.id");
        var hash = NameOperation.HashClaim(claim.Name, cluster["p2"].Wallet.Script, claim.OwnerScript);
        claim = cluster.Preorder(claim, hash, NameOperation.PriceOf(claim.Name) - 1, Fee);
        cluster.TryToConfirm(claim);
        cluster.TryToConfirm(cluster.Register(claim));
        cluster.Run.Judge(OwnerDecides, HasName(cluster, claim) ? "p2 gets a name without paying its price." : null);
    }

    /// <summary>A phone checks an old operation, and a made-up one (§4.5).</summary>
    private static void CheckProofs(BlockstackCluster cluster, Hash256 acceptedTxid, int height)
    {
        var table = cluster.Server("p1").Names;
        var fakeTxid = Hash256.Zero;
        cluster.Run.Judge(NameVerification, FindProofError(acceptedTxid, block => block));

        Func<NameBlock, NameBlock>[] lies =
        [
            block => block,
            block => block with { Accepted = [fakeTxid] },
            block => block with { Accepted = [fakeTxid], Operations = NameProof.RootOf([fakeTxid]) },
        ];
        var isAnyLieAccepted = lies.Any(lie => FindProofError(fakeTxid, lie) is null);
        cluster.Run.Judge(NameVerification, isAnyLieAccepted ? "A made-up operation passes." : null);

        string? FindProofError(Hash256 txid, Func<NameBlock, NameBlock> alterBlock) =>
            NameProof.FindError(table.ConsensusHash, table.Height, height, txid, askedHeight =>
            {
                var report = NameProof.CreateReport(table, askedHeight);
                return askedHeight == height ? report with { Block = alterBlock(report.Block) } : report;
            });
    }

    /// <summary>A server restarts while its peer is down, so it knows of no name.</summary>
    private static void AskServerWithoutChain(BlockstackCluster cluster)
    {
        Visit? visit = null;
        cluster.Crash("p2").Crash("s2").Restart("s2").AddUser("ann", "p2");
        cluster.Invoke<BlockstackUser>("ann", ann => ann.Do(ReadList)).RunFor(1.Minutes());
        cluster.Run.Judge(OneTable, visit is null ? null : "A server that has not read the chain calls a name free.");

        async Task ReadList(BlockstackUser user) => visit = await user.Read("thief.id", TodoApp, ItemsFile);
    }
}
