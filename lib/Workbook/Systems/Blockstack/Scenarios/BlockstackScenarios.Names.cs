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
        new BlockstackCluster(schedule, rules, peers: 2, confirmations: 1).Play(names =>
        {
            // A chain with one miner never forks.
            names["p2"].HashRate = 0;
            var registered = names.Own("p1", Wanted, _ => "first zone file");
            names.Run.Require(names.Server("p1").Lookup(Wanted) is not null, "Nobody has the name yet.");
            var expected = new NameRecord(
                Wanted, registered.OwnerScript, NameOperation.HashOf("first zone file"), HeightOf(registered));
            var thief = Round("A thief", names.Own("p2", "thief.id") with { Name = Wanted }, counts: false);
            var isUntouched = names.Server("p1").Lookup("thief.id") is { ZoneFileHash: "" };
            names.Run.Judge(OwnerDecides, isUntouched ? null : "An operation on one name changes another.");
            names.Confirm(names.Revoke(thief with { Name = "free.id" }));
            Round("The revoked name's owner", Round("The owner", registered, counts: true), counts: false);
            Underpay(names);
            Prove(names, registered.Txid, HeightOf(registered));
            AskBlindServer(names);

            NameClaim Round(string who, NameClaim claim, bool counts)
            {
                Send("update", names.Update(claim, who), () => expected with
                {
                    ZoneFileHash = NameOperation.HashOf(who),
                });
                Send("renewal", names.Renew(claim), () => expected with { Height = HeightOf(claim) });
                Send("transfer", names.Transfer(claim, "p2"), () => expected with
                {
                    Owner = claim.OwnerScript,
                });
                Send("revocation", names.Revoke(claim), () => expected with { IsRevoked = true });
                return claim;

                void Send(string operation, NameClaim sent, Func<NameRecord> effect)
                {
                    var server = names.Confirm(claim = sent).Server("p1");
                    if (counts) expected = effect();
                    var isRight = server.Names.Find(Wanted) == expected
                        && server.Lookup(Wanted) is null == expected.IsRevoked;
                    names.Run.Judge(OwnerDecides, isRight ? null
                        : $"{who}'s {operation} {(counts ? "does not do what it should" : "changes the name")}.");
                }
            }

            int HeightOf(NameClaim claim) => names["p1"].Chain.BlockOf(claim.Txid)!.Height;
        });

    /// <summary>p2 burns one satoshi too little for a free name.</summary>
    private static void Underpay(BlockstackCluster names)
    {
        var claim = names.Want("p2", "bargain.id");
        var hash = NameOperation.Claim(claim.Name, names["p2"].Wallet.Script, claim.OwnerScript);
        claim = names.Preorder(claim, hash, NameOperation.PriceOf(claim.Name) - 1, Fee);
        names.Confirm(names.Confirm(claim).Register(claim));
        names.Run.Judge(OwnerDecides, HasName(names, claim) ? "p2 gets a name without paying its price." : null);
    }

    /// <summary>A phone checks an old operation, and a made-up one (§4.5).</summary>
    private static void Prove(BlockstackCluster names, Hash256 accepted, int height)
    {
        var table = names.Server("p1").Names;
        var fake = Hash256.Zero;
        names.Run.Judge(Provable, Fault(accepted, block => block));
        Func<NameBlock, NameBlock>[] lies =
        [
            block => block,
            block => block with { Accepted = [fake] },
            block => block with { Accepted = [fake], Operations = NameProof.RootOf([fake]) },
        ];
        names.Run.Judge(Provable, lies.Any(lie => Fault(fake, lie) is null) ? "A made-up operation passes." : null);

        string? Fault(Hash256 txid, Func<NameBlock, NameBlock> shown) =>
            NameProof.Fault(table.ConsensusHash, table.Height, height, txid, at =>
            {
                var told = NameProof.Report(table, at);
                return at == height ? told with { Block = shown(told.Block) } : told;
            });
    }

    /// <summary>A server restarts while its peer is down, so it knows of no name.</summary>
    private static void AskBlindServer(BlockstackCluster names)
    {
        Visit? visit = null;
        names.Crash("p2").Crash("s2").Restart("s2").AddUser("ann", "p2");
        names.Invoke<BlockstackUser>(
            "ann", ann => ann.Do(async self => visit = await self.Read("thief.id", List, Items)))
            .RunFor(1.Minutes());
        names.Run.Judge(OneTable, visit is null ? null : "A server that has not read the chain calls a name free.");
    }
}
