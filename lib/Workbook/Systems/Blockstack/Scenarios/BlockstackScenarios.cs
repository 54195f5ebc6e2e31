using Workbook.Bitcoin;
using Workbook.Byzantine;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Crypto;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;

namespace Workbook.Blockstack;

/// <summary>
/// Scenarios that show why each rule is needed. Names are registered in a real chain. A scenario is
/// a function of its schedule, which can be just a seed.
/// </summary>
public static partial class BlockstackScenarios
{
    private const string Wanted = "rtm.id";
    private const long Fee = 1000, HighFee = 10 * Fee;

    private const string List = "todo", Items = "items", Advert = "buy coins";

    /// <summary>
    /// p1 registers a name. A thief at p5 sees the waiting transaction, and claims the same name
    /// with ten times the fee.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun FrontRunner(Schedule schedule, BlockstackRules? rules = null)
    {
        var names = new BlockstackCluster(schedule, rules);
        return names.Play(_ => JudgeOwner(names, Overtake(names), names.Rules.PreorderFirst
            ? "p5's last-minute preorder counted, so p1's earlier preorder was no protection."
            : "p1 asked first, but p5 copied the name and jumped the queue."));
    }

    /// <summary>
    /// A thief at p5 reads p1's preorder, and hashes a word list with every address in the chain.
    /// If the thief finds the name, it preorders and registers while p1 still waits for
    /// confirmations. The scenario fails if the thief gets the name.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun Dictionary(Schedule schedule, BlockstackRules? rules = null)
    {
        string[] words = ["mit.id", "frans.id", "rtm.id", "ann.id"];
        var names = new BlockstackCluster(schedule, rules);
        return names.Play(_ =>
        {
            var claim = names.Preorder("p1", Wanted);
            Step(names.RunFor(20.Seconds()), "p1 sends a preorder: a hash of the name and the owner's address.");
            var chain = names["p5"].Chain;
            var sender = names["p1"].Wallet.Script;
            NameOperation.Read(claim.Bytes.Span, out var seen);
            var known = chain.Blocks.SelectMany(block => block.Block!.Transactions)
                .SelectMany(transaction => transaction.Outputs)
                .Select(output => output.ScriptPubKey).Distinct().ToList();
            var guessed = words.FirstOrDefault(
                word => known.Any(owner => NameOperation.Claim(word, sender, owner) == seen.NameHash));
            Step(names, $"p5 hashes likely names with every address in the chain, and finds {guessed ?? "no match"}.");
            if (guessed is not null)
            {
                var copy = names.Preorder("p5", guessed, HighFee);
                names.Run.RunUntil(() => chain.Confirmations(copy.Txid) > 0, 10.Hours());
                names.Register(copy);
                Step(names.RunFor(20.Seconds()), "p5 preorders and registers while p1 still waits for confirmations.");

                // The last frame has room only for the registrations.
                names.Labels.Remove(claim.Txid);
                names.Labels.Remove(copy.Txid);
            }

            claim = names.Confirm(claim).Register(claim);
            JudgeOwner(names.Confirm(claim), claim, "p1's hash hid nothing, because p5 could guess all of its inputs.");
        });
    }

    /// <summary>
    /// A thief at p5 copies the hash in p1's waiting preorder, burns nothing, and pays ten times
    /// the fee. Later it claims the name that p1 has revealed. The scenario fails if that works.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun CopiedPreorder(Schedule schedule, BlockstackRules? rules = null) =>
        new BlockstackCluster(schedule, rules, peers: 5, confirmations: 3).Play(names =>
        {
            var claim = names.Preorder("p1", Wanted);
            NameOperation.Read(claim.Bytes.Span, out var seen);
            var copy = names.RunFor(20.Seconds()).Preorder(names.Want("p5", "any.id"), seen.NameHash, 0, HighFee);
            Step(names, "p1 sends a preorder. p5 copies its hash, burns nothing, and offers ten times the fee.");
            claim = names.Confirm(copy).Confirm(claim).Register(claim);
            Step(names.Confirm(claim), $"p1 registers, and so reveals the name. {Owner(names, "p1")}");
            names.Labels.Clear();
            copy = names.Preorder("p5", Wanted);
            names.Confirm(names.Confirm(copy).Register(copy));
            JudgeOwner(names, claim, "p1 has paid first, but the server took p5's unpaid copy for p1's preorder.");
        });

    /// <summary>
    /// p1 and p5 both preorder a name, and then the network splits. Each registers on its own side,
    /// waits for at most four blocks, and asks its own server who owns the name. Then the network
    /// heals. The scenario fails if an owner loses the name.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun Reorganization(Schedule schedule, BlockstackRules? rules = null)
    {
        var names = new BlockstackCluster(schedule, rules);
        var isTold = false;
        names.Run.Sometimes("both sides had the name in a block", () => isTold);
        return names.Play(_ =>
        {
            NameClaim[] claims = [names.Preorder("p1", Wanted), names.Preorder("p5", Wanted)];
            foreach (var claim in claims) names.Confirm(claim);
            Step(names.Partition("p1", "p2", "p3", "p4"), $"p1 and p5 both preorder {Wanted}. The network splits.");
            claims = [.. claims.Select(claim => names.Register(claim))];
            Step(names, "Each registers the name on its own side.");
            var last = names["p1"].Chain.Height + 4;
            names.Run.RunUntil(
                () => claims.All(IsMined) || claims.Any(claim => names[claim.Peer].Chain.Height >= last), 20.Hours());
            isTold = claims.All(IsMined);
            NodeId[] told = [.. claims.Where(claim => HasName(names, claim)).Select(claim => claim.Peer)];
            Step(names, $"Both sides mine. {Owner(names, "p1")} {Owner(names, "p5")}");
            Step(names.Heal().RunBlocks(names.Confirmations + 6), "The network heals, and the longer branch wins.");
            var loser = claims.FirstOrDefault(claim => told.Contains(claim.Peer) && !HasName(names, claim));
            names.Run.Judge(Stable, loser is null ? null
                : $"{loser.Peer} was told that it owns {Wanted}, but has lost the name without a transfer.");

            bool IsMined(NameClaim claim) => names[claim.Peer].Chain.Confirmations(claim.Txid) > 0;
        });
    }

    /// <summary>
    /// p1 and p2 swap names while they are cut off. The other branch wins, and p1's transfer is
    /// invalid there. Servers do not wait for confirmations in this scenario.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun HalfSwap(Schedule schedule, BlockstackRules? rules = null)
    {
        var names = new BlockstackCluster(schedule, rules, confirmations: 1);
        var isLeft = false;
        names.Run.SometimesInTheEnd("the chain has left the first transfer", () => isLeft);
        return names.Play(_ =>
        {
            var (given, back) = Exchange(names);
            isLeft = names["p1"].Chain.Confirmations(given.Txid) == 0;
            var hasX = HasName(names, given);
            var hasY = HasName(names, back);
            SwapStep(names, $"The network heals, and the longer branch wins. {Owner(names, "p2", "y.id")}");
            names.Run.Judge(Swap, hasX == hasY ? null
                : $"{(hasY ? "p1" : "p2")} now has both names, and {(hasY ? "p2" : "p1")} has neither.");
        });
    }

    private static NameClaim Overtake(BlockstackCluster names)
    {
        var isPreordered = names.Rules.PreorderFirst;
        var claim = isPreordered ? names.Preorder("p1", Wanted) : names.Want("p1", Wanted);
        if (isPreordered) names.Confirm(claim);
        Step(names, isPreordered ? $"p1 preorders {Wanted}, hidden behind a hash." : $"p1 wants the name {Wanted}.");
        claim = names.Register(claim, "", null, Fee);
        Step(names.RunFor(20.Seconds()), "p1 sends its registration. Every peer can read the name in it.");
        var copy = isPreordered ? names.Preorder("p5", Wanted, HighFee) : names.Want("p5", Wanted);

        // The registration spends the preorder's change, so that both fit into one block.
        var change = isPreordered ? WalletCoin.Of(copy.Transaction, copy.Transaction.Outputs.Count - 1) : null;
        names.Register(copy, "", change, HighFee);
        Step(names, "p5 claims the same name, and offers the miners ten times the fee.");
        names.Confirm(claim);
        return claim;
    }

    internal static (NameClaim Given, NameClaim Back) Exchange(BlockstackCluster names)
    {
        var x = names.Own("p1", "x.id");
        var y = names.Own("p2", "y.id");
        names.Labels.Clear();
        names["p1"].Connect("p2");
        names["p2"].Connect("p1");
        names.Partition("p1", "p2");
        var given = names.Transfer(x, "p2");
        var wallet = names["p1"].Wallet;
        var rival = Payment.Spend(WalletCoin.Of(x.Transaction, 1)).Pay(wallet.Script, Payment.Dust / 2).Sign(x.Owner);
        names.Labels[rival.Txid] = "p1 spends the coin";
        names["p5"].Submit(rival);
        SwapStep(names, "p1 and p2 are cut off from the other peers, such as p5. p1 transfers x.id to p2, in a "
            + "transaction that spends a coin. But p1 also gives p5 a transaction that spends the same coin.");
        var back = names.Confirm(given).Transfer(y, "p1");
        SwapStep(names.RunFor(5.Seconds()), "p2 sees p1's transfer in a block, and transfers y.id in return.");

        // The two stop mining, so that the others get ahead.
        foreach (var peer in (NodeId[])["p1", "p2"]) names[peer].HashRate = 0;
        names.Run.RunUntil(() => names["p5"].Chain.Height > names["p1"].Chain.Height, 20.Hours());
        SwapStep(names, "p5's branch is longer. There the coin is gone, so p1's transfer can't be mined. "
            + "But p2's transfer is still valid.");
        names.Heal().RunBlocks(6);
        return (given, back);
    }

    private static bool HasName(BlockstackCluster names, NameClaim claim) =>
        names.Server(claim.Peer).Lookup(claim.Name)?.Owner.Equals(claim.OwnerScript) == true;

    private static void JudgeOwner(BlockstackCluster names, NameClaim claim, string harm)
    {
        Step(names, $"Both claims are mined. {Owner(names, claim.Peer)}");
        names.Run.Require(names.Server(claim.Peer).Lookup(claim.Name) is not null, "Nobody has the name yet.");
        names.Run.Judge(FirstCome, HasName(names, claim) ? null : harm);
    }

    private static string Owner(BlockstackCluster names, NodeId peer, string name = Wanted)
    {
        var owner = names.Server(peer).Lookup(name) is { } known ? names.OwnerOf(known.Owner) : "nobody";
        return $"{peer}'s server says that {owner} owns {name}.";
    }

    private static void Step(BlockstackCluster names, string sentence) => Step(names, sentence, ["p1", "p5"]);

    private static void SwapStep(BlockstackCluster names, string sentence) => Step(names, sentence, ["p1", "p2", "p5"]);

    private static void Step(BlockstackCluster names, string sentence, NodeId[] rows) =>
        names.Frame(sentence, names.Bitcoin.Chains(rows, sent => names.Labels.GetValueOrDefault(sent.Txid)));

    // Scenarios about Atlas peers and storage providers, which keep files but are not trusted.

    /// <summary>
    /// rtm's phone is stolen. rtm moves to another provider with new keys, and records that in the
    /// chain. But an Atlas peer still hands out the old zone file, and the thief writes to the old
    /// locker. The scenario fails if a visitor reads the thief's file.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun LostPhone(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.OldZoneFile, Authentic);

    /// <summary>
    /// The provider forges rtm's to-do list. The scenario fails if a visitor accepts the forgery.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static ScenarioRun ForgedFile(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.Forged, Authentic);

    /// <summary>
    /// The provider answers a visitor's third read with an old version that has a valid signature.
    /// The scenario fails if the visitor accepts it.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static ScenarioRun OldFile(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.OldVersion, Monotonic);

    /// <summary>
    /// rtm gives a key to a game, which tries to overwrite the to-do list. The scenario fails if a
    /// visitor reads the game's text.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static ScenarioRun GreedyGame(Schedule schedule, BlockstackRules? rules = null) =>
        Store(schedule, rules, Trick.Game, Isolated);

    private static ScenarioRun Store(Schedule schedule, BlockstackRules? rules, Trick trick, Property property)
    {
        var names = new BlockstackCluster(
            new BitcoinCluster(schedule, new BitcoinClusterOptions { Peers = 2 }),
            rules ?? BlockstackRules.All,
            1,
            trick);
        var looks = 0;
        names.Run.Sometimes("a visitor has read the list", () => looks > 0);
        return names.Play(_ =>
        {
            var rtm = names.AddUser("rtm", "p1");
            var ann = names.AddUser("ann", "p2");
            var claim = Settle(names, rtm, "p1", Wanted, List, "game");
            names.Run.View = names.Run.View with
            {
                Shows = sent => sent is GetFile or GetFileReply || (trick == Trick.Game && sent is PutFileReply),
            };
            names.DrawFromNow().Explain(record => Explain(record, trick));
            string[] versions = ["milk", "milk, bread"];
            foreach (var version in versions) names.Ask(rtm.Self, device => device.Save(List, Items, version));
            if (trick == Trick.OldZoneFile) LosePhone(names, rtm, claim, versions[^1]);
            if (trick == Trick.Game)
                names.Ask(rtm.Self, device => device.Write(device.KeyOf("game"), Items, Advert, device.KeyOf(List)));
            for (var look = 1; look <= 3; look++)
            {
                names.RunFor(10.Minutes());
                var seen = names.Ask(ann.Self, device => device.Read(Wanted, List, Items));
                if (seen.Text is null) continue;
                looks++;
                names.Run.Judge(property, seen.Text == versions[^1] ? null
                    : $"ann's app shows “{seen.Text}”, but rtm's real list says “{versions[^1]}”.");
            }

            if (looks == 0 && names.RunBlocks(3).Ask(ann.Self, device => device.Read(Wanted, List, Items)).Text is null)
                names.Run.Judge(new Violation(Durable, "ann never finds rtm's list.") { IsLiveness = true });
        });
    }

    /// <summary>Whether ann gets the zone file that points to rtm's first provider.</summary>
    internal static bool GivesOldZoneFile(TraceRecord record) =>
        record is { Node.Name: "ann", Message: ZoneFileReply reply } && ZoneFile.Parse(reply.Text)?.Hub == "gaia1";

    /// <summary>Whether the game writes to the to-do list.</summary>
    internal static bool IsWriteOfGame(TraceRecord record) => record.Message is PutFile { File.Text: Advert };

    private static string? Explain(TraceRecord record, Trick trick) => record.Kind != TraceKind.Delivered ? null
        : (record.Node.Name, record.Peer.Name, record.Message) switch
        {
            (_, "thief", PutFile { File.Version: > 2 }) => "A thief uses the old phone's key to write to gaia1.",
            ("gaia2", _, PutFile { Name: Items }) => "rtm loses a phone, and moves the list to gaia2 with new keys.",
            _ when IsWriteOfGame(record) => "A game on rtm's phone tries its key on the to-do list.",
            (_, "rtm", PutFile { Name: Items, File: var file }) when trick != Trick.OldZoneFile =>
                $"rtm signs and saves version {file.Version} of the list: “{file.Text}”.",
            (_, var atlas, _) when trick == Trick.OldZoneFile && GivesOldZoneFile(record) =>
                $"{atlas} gives ann the old zone file, which points to gaia1. Its hash no longer matches the chain.",
            ("ann", var hub, GetFileReply { File: { } file }) when !file.Text.Contains(List) =>
                $"{hub} sends ann “{file.Text}” as version {file.Version}.",
            _ => null,
        };

    /// <summary>
    /// Registers a name for a user, and publishes the user's zone file and profile.
    /// </summary>
    internal static NameClaim Settle(
        BlockstackCluster names, BlockstackUser user, NodeId peer, string name, params string[] applications)
    {
        user.Account.Name = name;
        var claim = names.Own(peer, name, preorder =>
        {
            user.Account.Owner = preorder.Owner;
            return user.ZoneFile.ToString();
        });
        names.Ask(user.Self, device => device.Publish(applications));
        return claim;
    }

    private static void LosePhone(BlockstackCluster names, BlockstackUser user, NameClaim claim, string list)
    {
        // The first Atlas peer has fetched the old zone file by then.
        names.RunFor(30.Minutes());
        user.Account.Phone = 2;
        user.Account.Hub = "gaia2";
        names.Confirm(names.Update(claim, user.ZoneFile.ToString()));
        names.Ask(user.Self, device => device.Publish(List));
        names.Ask(user.Self, device => device.Save(List, Items, list));
        names.AddUser("thief", claim.Peer).Account.Name = user.Account.Name;
        while (!names.Ask("thief", device => device.Save(List, Items, "send money"))) names.RunFor(1.Seconds());
    }

    // The hard scenarios: one for names, and one for files.

    /// <summary>
    /// The <see cref="HardScenario"/> for names. The users of two to four peers compete for a few
    /// names, and then update, renew, transfer and revoke them. They also send altered copies of
    /// each other's operations.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun Hard(Schedule schedule, BlockstackRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var names = new BlockstackCluster(schedule, rules, random.Next(2, 5), random.Pick([1, 2, 2, 6]));
        string[] pool = ["shop1.id", "myshop1.id", "shop.id".PadLeft(NameOperation.MaxNameLength, '1'), "shop2.id"];
        var wanted = pool[..random.Next(1, 5)];
        var tamperer = new Tamperer(random.Fork("lies"));
        names.Run.Operations = [.. names.Bitcoin.Names.SelectMany(IEnumerable<ClientOperation> (peer) =>
        [
            .. wanted.SelectMany(name => names.OperationsOf(peer, name)),
            names.Change(peer, "update", random, claim => names.Update(claim, $"zone file {random.Next(3)}")),
            names.Change(peer, "renew", random, names.Renew),
            names.Change(
                peer, "transfer", random, claim => names.Transfer(claim, random.Pick([.. names.Bitcoin.Peers]).Self)),
            names.Change(peer, "revoke", random, names.Revoke),
            names.Copy(peer, bytes => random.Chance(0.5) ? tamperer.Alter(bytes) : bytes),
        ])];
        names.Run.SometimesInTheEnd(
            "a claim is ignored", () => names.Run["s1"].Process is BnsServer { Names.Rejected.Count: > 0 });
        return HardScenario.Play(names, new Swarm(Request: 1.Minutes(), Timeout: 2 * names.Bitcoin.Interval));
    }

    /// <summary>
    /// The <see cref="HardScenario"/> for files. rtm saves ever higher numbers and changes phones,
    /// while two users read. The provider may be honest, or show any version and alter it.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun HardFiles(Schedule schedule, BlockstackRules? rules = null)
    {
        var trick = new Rng(schedule.Seed).Fork("cluster").Pick([Trick.None, Trick.AnyVersion]);
        var bitcoin = new BitcoinCluster(schedule, new BitcoinClusterOptions { Peers = 2 });
        var names = new BlockstackCluster(bitcoin, rules ?? BlockstackRules.All, 2, trick);

        // A lie shows only after several reads of one file.
        (string App, string Name)[] files =
            trick == Trick.None ? [(List, Items), (List, "later"), ("mail", Items)] : [(List, Items)];
        var workload = new FileWorkload(Wanted, files, trick == Trick.None, new Rng(schedule.Seed).Fork("workload"));
        names.AddUser("rtm", "p1");
        names.AddUser("ann", "p2");
        names.AddUser("bob", "p1");
        try
        {
            Settle(names, names.Run.Process<BlockstackUser>("rtm"), "p1", Wanted, workload.Apps);
        }
        catch (TimeoutException) when (names.Run.IsTruncated)
        {
            return new ScenarioRun(null, names.Run);
        }

        if (trick != Trick.None) AlterFiles(names.Run, new Rng(schedule.Seed).Fork("lies"));
        names.Run.Always(() => workload.Broken).SometimesInTheEnd("a user reads a file", () => workload.HasRead);
        names.Run.Operations =
        [
            new("rtm", "save", user => workload.Save((BlockstackUser)user, workload.DrawFile())),
            new("rtm", "save another file", user => workload.Save((BlockstackUser)user, (List, "done"))),
            new("rtm", "change phones", user => workload.ChangePhones((BlockstackUser)user)),
            new("ann", "read", user => workload.Read((BlockstackUser)user, workload.DrawFile())) { IsRead = true },
            new("bob", "read", user => workload.Read((BlockstackUser)user, workload.DrawFile())) { IsRead = true },
        ];
        var played = HardScenario.Play(names, new Swarm(Request: 4.Seconds(), Timeout: 1.Minutes()));
        return played.Violation is not null || trick != Trick.None || names.Run.IsTruncated ? played : names.Play(_ =>
        {
            names.Ask("rtm", user => user.Publish(workload.Apps));
            foreach (var file in files)
            {
                var saved = names.Ask("rtm", user => workload.Save(user, file));
                var text = names.Ask("ann", user => workload.Read(user, file));
                names.Run.Judge(Durable, text == saved ? null : $"rtm's save says “{saved}”, but ann finds “{text}”");
            }
        });
    }

    /// <summary>The provider and one Atlas peer alter the files that they hand out.</summary>
    private static void AlterFiles(Simulation run, Rng random)
    {
        var tamperer = new Tamperer(random);
        var key = PrivateKey.FromText("liar");
        tamperer.Intercept(run, ["gaia1", "a1"], (_, request, reply) =>
        {
            tamperer.Seal = changed => changed is SignedFile file && request is GetFile get && random.Chance(0.3)
                ? SignedFile.Sign(key, get.Locker, get.Name, file.Text, file.Version)
                : changed;
            return (request, reply) switch
            {
                (GetFile or GetZoneFile, _) when random.Chance(0.1) => tamperer.Alter(reply),
                (GetFile(var locker, Items), GetFileReply real) when random.Chance(0.6) =>
                    tamperer.Alter(real, lie => lie.File?.IsSigned(locker, Items) == true),
                _ => null,
            };
        });
    }
}
