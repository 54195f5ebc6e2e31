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
    private const string WantedName = "rtm.id";
    private const long Fee = 1000;
    private const long HighFee = 10 * Fee;

    private const string TodoApp = "todo";
    private const string ItemsFile = "items";
    private const string Advert = "buy coins";

    /// <summary>
    /// p1 registers a name. A thief at p5 sees the waiting transaction, and claims the same name
    /// with ten times the fee.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun FrontRunner(Schedule schedule, BlockstackRules? rules = null)
    {
        var cluster = new BlockstackCluster(schedule, rules);
        var harm = cluster.Rules.PreorderFirst
            ? "p5's last-minute preorder counted, so p1's earlier preorder was no protection."
            : "p1 asked first, but p5 copied the name and jumped the queue.";
        return cluster.Play(_ =>
        {
            var claim = FrontRunClaim(cluster);
            JudgeOwner(cluster, claim, harm);
        });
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
        var cluster = new BlockstackCluster(schedule, rules);
        return cluster.Play(_ =>
        {
            var claim = cluster.Preorder("p1", WantedName);
            cluster.RunFor(20.Seconds());
            AddFrame(cluster, "p1 sends a preorder: a hash of the name and the owner's address.");

            var chain = cluster["p5"].Chain;
            var sender = cluster["p1"].Wallet.Script;
            NameOperation.Read(claim.Bytes.Span, out var preorder);
            var knownAddresses = chain.Blocks.SelectMany(block => block.Block!.Transactions)
                .SelectMany(transaction => transaction.Outputs)
                .Select(output => output.ScriptPubKey).Distinct().ToList();
            var guessedName = words.FirstOrDefault(
                word => knownAddresses.Any(owner => NameOperation.HashClaim(word, sender, owner) == preorder.NameHash));
            AddFrame(cluster,
                $"p5 hashes likely names with every address in the chain, and finds {guessedName ?? "no match"}.");
            if (guessedName is not null)
            {
                var copy = cluster.Preorder("p5", guessedName, HighFee);
                cluster.Run.RunUntil(() => chain.CountConfirmations(copy.Txid) > 0, 10.Hours());
                cluster.Register(copy);
                cluster.RunFor(20.Seconds());
                AddFrame(cluster, "p5 preorders and registers while p1 still waits for confirmations.");

                // The last frame has room only for the registrations.
                cluster.LabelsByTxid.Remove(claim.Txid);
                cluster.LabelsByTxid.Remove(copy.Txid);
            }

            claim = cluster.TryToConfirm(claim).Register(claim);
            cluster.TryToConfirm(claim);
            JudgeOwner(cluster, claim, "p1's hash hid nothing, because p5 could guess all of its inputs.");
        });
    }

    /// <summary>
    /// A thief at p5 copies the hash in p1's waiting preorder, burns nothing, and pays ten times
    /// the fee. Later it claims the name that p1 has revealed. The scenario fails if that works.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun CopiedPreorder(Schedule schedule, BlockstackRules? rules = null) =>
        new BlockstackCluster(schedule, rules, peers: 5, confirmations: 3).Play(cluster =>
        {
            var claim = cluster.Preorder("p1", WantedName);
            NameOperation.Read(claim.Bytes.Span, out var preorder);
            cluster.RunFor(20.Seconds());
            var copy = cluster.Preorder(cluster.PrepareClaim("p5", "any.id"), preorder.NameHash, price: 0, HighFee);
            AddFrame(cluster, "p1 sends a preorder. p5 copies its hash, burns nothing, and offers ten times the fee.");

            claim = cluster.TryToConfirm(copy).TryToConfirm(claim).Register(claim);
            cluster.TryToConfirm(claim);
            AddFrame(cluster, $"p1 registers, and so reveals the name. {DescribeOwner(cluster, "p1")}");

            cluster.LabelsByTxid.Clear();
            copy = cluster.Preorder("p5", WantedName);
            cluster.TryToConfirm(copy);
            cluster.TryToConfirm(cluster.Register(copy));
            JudgeOwner(cluster, claim, "p1 has paid first, but the server took p5's unpaid copy for p1's preorder.");
        });

    /// <summary>
    /// p1 and p5 both preorder a name, and then the network splits. Each registers on its own side,
    /// waits for at most four blocks, and asks its own server who owns the name. Then the network
    /// heals. The scenario fails if an owner loses the name.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun Reorganization(Schedule schedule, BlockstackRules? rules = null)
    {
        var cluster = new BlockstackCluster(schedule, rules);
        var areBothMined = false;
        cluster.Run.Sometimes("both sides had the name in a block", () => areBothMined);
        return cluster.Play(_ =>
        {
            NameClaim[] claims = [cluster.Preorder("p1", WantedName), cluster.Preorder("p5", WantedName)];
            foreach (var claim in claims) cluster.TryToConfirm(claim);
            cluster.Partition("p1", "p2", "p3", "p4");
            AddFrame(cluster, $"p1 and p5 both preorder {WantedName}. The network splits.");

            claims = [.. claims.Select(claim => cluster.Register(claim))];
            AddFrame(cluster, "Each registers the name on its own side.");

            var lastHeight = cluster["p1"].Chain.Height + 4;
            cluster.Run.RunUntil(() => claims.All(IsMined) || claims.Any(IsWaitOver), 20.Hours());
            areBothMined = claims.All(IsMined);
            NodeId[] confirmedOwners = [.. claims.Where(claim => HasName(cluster, claim)).Select(claim => claim.Peer)];
            AddFrame(cluster, $"Both sides mine. {DescribeOwner(cluster, "p1")} {DescribeOwner(cluster, "p5")}");

            cluster.Heal().TryRunForBlocks(cluster.Confirmations + 6);
            AddFrame(cluster, "The network heals, and the longer branch wins.");
            var loser =
                claims.FirstOrDefault(claim => confirmedOwners.Contains(claim.Peer) && !HasName(cluster, claim));
            cluster.Run.Judge(StableOwnership, loser is null ? null
                : $"{loser.Peer} was told that it owns {WantedName}, but has lost the name without a transfer.");

            bool IsWaitOver(NameClaim claim) => cluster[claim.Peer].Chain.Height >= lastHeight;

            bool IsMined(NameClaim claim) => cluster[claim.Peer].Chain.CountConfirmations(claim.Txid) > 0;
        });
    }

    /// <summary>
    /// p1 and p2 swap names while they are cut off. The other branch wins, and p1's transfer is
    /// invalid there. Servers do not wait for confirmations in this scenario.
    /// </summary>
    /// <inheritdoc cref="FrontRunner"/>
    public static ScenarioRun HalfSwap(Schedule schedule, BlockstackRules? rules = null)
    {
        var cluster = new BlockstackCluster(schedule, rules, confirmations: 1);
        var isTransferDropped = false;
        cluster.Run.SometimesInTheEnd("the chain has left the first transfer", () => isTransferDropped);
        return cluster.Play(_ =>
        {
            var (transferOfX, transferOfY) = SwapNames(cluster);
            isTransferDropped = cluster["p1"].Chain.CountConfirmations(transferOfX.Txid) == 0;
            var hasX = HasName(cluster, transferOfX);
            var hasY = HasName(cluster, transferOfY);
            AddSwapFrame(
                cluster, $"The network heals, and the longer branch wins. {DescribeOwner(cluster, "p2", "y.id")}");

            var winner = hasY ? "p1" : "p2";
            var loser = hasY ? "p2" : "p1";
            var harm = $"{winner} now has both names, and {loser} has neither.";
            cluster.Run.Judge(NoHalfSwaps, hasX == hasY ? null : harm);
        });
    }

    private static NameClaim FrontRunClaim(BlockstackCluster cluster)
    {
        var isPreordered = cluster.Rules.PreorderFirst;
        var claim = isPreordered ? cluster.Preorder("p1", WantedName) : cluster.PrepareClaim("p1", WantedName);
        if (isPreordered) cluster.TryToConfirm(claim);
        var opening = isPreordered
            ? $"p1 preorders {WantedName}, hidden behind a hash."
            : $"p1 wants the name {WantedName}.";
        AddFrame(cluster, opening);

        claim = cluster.Register(claim, zoneFile: "", coin: null, Fee);
        cluster.RunFor(20.Seconds());
        AddFrame(cluster, "p1 sends its registration. Every peer can read the name in it.");
        var copy = isPreordered ? cluster.Preorder("p5", WantedName, HighFee) : cluster.PrepareClaim("p5", WantedName);

        // The registration spends the preorder's change, so that both fit into one block.
        var change = isPreordered ? copy.GetChangeCoin() : null;
        cluster.Register(copy, zoneFile: "", change, HighFee);
        AddFrame(cluster, "p5 claims the same name, and offers the miners ten times the fee.");
        cluster.TryToConfirm(claim);
        return claim;
    }

    private static (NameClaim TransferOfX, NameClaim TransferOfY) SwapNames(BlockstackCluster cluster)
    {
        var x = cluster.AcquireName("p1", "x.id");
        var y = cluster.AcquireName("p2", "y.id");
        cluster.LabelsByTxid.Clear();
        cluster["p1"].Connect("p2");
        cluster["p2"].Connect("p1");
        cluster.Partition("p1", "p2");

        var transferOfX = cluster.Transfer(x, "p2");
        cluster.DoubleSpend(x, via: "p5");
        AddSwapFrame(cluster, "p1 and p2 are cut off from the other peers, such as p5. p1 transfers x.id to p2, in a "
            + "transaction that spends a coin. But p1 also gives p5 a transaction that spends the same coin.");

        var transferOfY = cluster.TryToConfirm(transferOfX).Transfer(y, "p1");
        cluster.RunFor(5.Seconds());
        AddSwapFrame(cluster, "p2 sees p1's transfer in a block, and transfers y.id in return.");

        // The two stop mining, so that the others get ahead.
        cluster["p1"].HashRate = 0;
        cluster["p2"].HashRate = 0;
        cluster.Run.RunUntil(() => cluster["p5"].Chain.Height > cluster["p1"].Chain.Height, 20.Hours());
        AddSwapFrame(cluster, "p5's branch is longer. There the coin is gone, so p1's transfer can't be mined. "
            + "But p2's transfer is still valid.");
        cluster.Heal().TryRunForBlocks(6);
        return (transferOfX, transferOfY);
    }

    private static bool HasName(BlockstackCluster cluster, NameClaim claim) =>
        cluster.Server(claim.Peer).Lookup(claim.Name)?.Owner.Equals(claim.OwnerScript) == true;

    private static void JudgeOwner(BlockstackCluster cluster, NameClaim claim, string harm)
    {
        AddFrame(cluster, $"Both claims are mined. {DescribeOwner(cluster, claim.Peer)}");
        cluster.Run.Require(cluster.Server(claim.Peer).Lookup(claim.Name) is not null, "Nobody has the name yet.");
        cluster.Run.Judge(FirstCome, HasName(cluster, claim) ? null : harm);
    }

    private static string DescribeOwner(BlockstackCluster cluster, NodeId peer, string name = WantedName)
    {
        var owner = cluster.Server(peer).Lookup(name) is { } record ? cluster.OwnerOf(record.Owner) : "nobody";
        return $"{peer}'s server says that {owner} owns {name}.";
    }

    private static void AddFrame(BlockstackCluster cluster, string sentence) =>
        AddFrame(cluster, sentence, ["p1", "p5"]);

    private static void AddSwapFrame(BlockstackCluster cluster, string sentence) =>
        AddFrame(cluster, sentence, ["p1", "p2", "p5"]);

    private static void AddFrame(BlockstackCluster cluster, string sentence, NodeId[] rows)
    {
        var chains =
            cluster.Bitcoin.DrawChains(rows, transaction => cluster.LabelsByTxid.GetValueOrDefault(transaction.Txid));
        cluster.AddFrame(sentence, chains);
    }

    // Scenarios about Atlas peers and storage providers, which keep files but are not trusted.

    /// <summary>
    /// rtm's phone is stolen. rtm moves to another provider with new keys, and records that in the
    /// chain. But an Atlas peer still hands out the old zone file, and the thief writes to the old
    /// locker. The scenario fails if a visitor reads the thief's file.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun LostPhone(Schedule schedule, BlockstackRules? rules = null) =>
        PlayStorageAttack(schedule, rules, Trick.OldZoneFile, Authenticity);

    /// <summary>
    /// The provider forges rtm's to-do list. The scenario fails if a visitor accepts the forgery.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static ScenarioRun ForgedFile(Schedule schedule, BlockstackRules? rules = null) =>
        PlayStorageAttack(schedule, rules, Trick.Forged, Authenticity);

    /// <summary>
    /// The provider answers a visitor's third read with an old version that has a valid signature.
    /// The scenario fails if the visitor accepts it.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static ScenarioRun OldFile(Schedule schedule, BlockstackRules? rules = null) =>
        PlayStorageAttack(schedule, rules, Trick.OldVersion, MonotonicReads);

    /// <summary>
    /// rtm gives a key to a game, which tries to overwrite the to-do list. The scenario fails if a
    /// visitor reads the game's text.
    /// </summary>
    /// <inheritdoc cref="LostPhone"/>
    public static ScenarioRun GreedyGame(Schedule schedule, BlockstackRules? rules = null) =>
        PlayStorageAttack(schedule, rules, Trick.Game, AppIsolation);

    private static ScenarioRun PlayStorageAttack(
        Schedule schedule, BlockstackRules? rules, Trick trick, Property property)
    {
        var cluster = new BlockstackCluster(
            new BitcoinCluster(schedule, new BitcoinClusterOptions { Peers = 2 }),
            rules ?? BlockstackRules.All,
            confirmations: 1,
            trick);
        var successfulReads = 0;
        cluster.Run.Sometimes("a visitor has read the list", () => successfulReads > 0);
        return cluster.Play(_ =>
        {
            var rtm = cluster.AddUser("rtm", "p1");
            var ann = cluster.AddUser("ann", "p2");
            var claim = SetUpAccount(cluster, rtm, "p1", WantedName, TodoApp, "game");
            cluster.Run.View = cluster.Run.View with
            {
                Shows = message =>
                    message is GetFile or GetFileReply || (trick == Trick.Game && message is PutFileReply),
            };
            cluster.DrawFromNow().Explain(record => Explain(record, trick));

            string[] versions = ["milk", "milk, bread"];
            foreach (var version in versions) cluster.Ask(rtm.Self, device => device.Save(TodoApp, ItemsFile, version));
            if (trick == Trick.OldZoneFile) LosePhone(cluster, rtm, claim, versions[^1]);
            if (trick == Trick.Game)
                cluster.Ask(rtm.Self, OverwriteListWithGameKey);

            for (var attempt = 1; attempt <= 3; attempt++)
            {
                cluster.RunFor(10.Minutes());
                var text = ReadList();
                if (text is null) continue;

                successfulReads++;
                var harm = $"ann's app shows “{text}”, but rtm's real list says “{versions[^1]}”.";
                cluster.Run.Judge(property, text == versions[^1] ? null : harm);
            }

            if (successfulReads > 0) return;
            cluster.TryRunForBlocks(3);
            if (ReadList() is null)
                cluster.Run.Judge(new Violation(Durability, "ann never finds rtm's list.") { IsLiveness = true });

            string? ReadList() => cluster.Ask(ann.Self, device => device.Read(WantedName, TodoApp, ItemsFile)).Text;
        });

        static Task<bool> OverwriteListWithGameKey(BlockstackUser device) =>
            device.WriteFile(device.KeyOf("game"), ItemsFile, Advert, lockerKey: device.KeyOf(TodoApp));
    }

    /// <summary>Whether ann gets the zone file that points to rtm's first provider.</summary>
    internal static bool IsOldZoneFileReply(TraceRecord record) =>
        record is { Node.Name: "ann", Message: ZoneFileReply reply } && ZoneFile.Parse(reply.Text)?.Hub == "gaia1";

    /// <summary>Whether the game writes to the to-do list.</summary>
    internal static bool IsWriteOfGame(TraceRecord record) => record.Message is PutFile { File.Text: Advert };

    private static string? Explain(TraceRecord record, Trick trick)
    {
        if (record.Kind != TraceKind.Delivered) return null;
        return (Receiver: record.Node.Name, Sender: record.Peer.Name, record.Message) switch
        {
            // rtm has saved two versions, so the provider refuses the thief's first two.
            (_, "thief", PutFile { File.Version: > 2 }) => "A thief uses the old phone's key to write to gaia1.",
            ("gaia2", _, PutFile { Name: ItemsFile }) =>
                "rtm loses a phone, and moves the list to gaia2 with new keys.",
            _ when IsWriteOfGame(record) => "A game on rtm's phone tries its key on the to-do list.",
            (_, "rtm", PutFile { Name: ItemsFile, File: var file }) when trick != Trick.OldZoneFile =>
                $"rtm signs and saves version {file.Version} of the list: “{file.Text}”.",
            (_, var atlas, _) when trick == Trick.OldZoneFile && IsOldZoneFileReply(record) =>
                $"{atlas} gives ann the old zone file, which points to gaia1. Its hash no longer matches the chain.",
            // A file that names the app is the profile, which needs no caption.
            ("ann", var hub, GetFileReply { File: { } file }) when !file.Text.Contains(TodoApp) =>
                $"{hub} sends ann “{file.Text}” as version {file.Version}.",
            _ => null,
        };
    }

    /// <summary>
    /// Registers a name for a user, and publishes the user's zone file and profile.
    /// </summary>
    internal static NameClaim SetUpAccount(
        BlockstackCluster cluster, BlockstackUser user, NodeId peer, string name, params string[] applications)
    {
        user.Account.Name = name;
        var claim = cluster.AcquireName(peer, name, preorder =>
        {
            user.Account.OwnerKey = preorder.Owner;
            return user.ZoneFile.ToString();
        });
        cluster.Ask(user.Self, device => device.PublishProfile(applications));
        return claim;
    }

    private static void LosePhone(BlockstackCluster cluster, BlockstackUser user, NameClaim claim, string list)
    {
        // The first Atlas peer has fetched the old zone file by then.
        cluster.RunFor(30.Minutes());
        user.Account.PhoneGeneration = 2;
        user.Account.Hub = "gaia2";
        cluster.TryToConfirm(cluster.Update(claim, user.ZoneFile.ToString()));
        cluster.Ask(user.Self, device => device.PublishProfile(TodoApp));
        cluster.Ask(user.Self, device => device.Save(TodoApp, ItemsFile, list));

        var thief = cluster.AddUser("thief", claim.Peer);
        thief.Account.Name = user.Account.Name;

        // Each attempt has a higher version, until the provider accepts one.
        while (!TryForgeList()) cluster.RunFor(1.Seconds());

        bool TryForgeList() => cluster.Ask("thief", device => device.Save(TodoApp, ItemsFile, "send money"));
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
        var peerCount = random.Next(2, 5);
        var confirmations = random.Pick([1, 2, 2, 6]);
        var cluster = new BlockstackCluster(schedule, rules, peerCount, confirmations);

        var longestName = "shop.id".PadLeft(NameOperation.MaxNameLength, '1');
        string[] pool = ["shop1.id", "myshop1.id", longestName, "shop2.id"];
        var wantedNames = pool[..random.Next(1, 5)];
        var tamperer = new Tamperer(random.Fork("lies"));
        cluster.Run.Operations = [.. cluster.Bitcoin.Names.SelectMany(ListOperations)];
        cluster.Run.SometimesInTheEnd(
            "a claim is ignored", () => cluster.Run["s1"].Process is BnsServer { Names.Rejected.Count: > 0 });
        return HardScenario.Play(cluster, new Swarm(Request: 1.Minutes(), Timeout: 2 * cluster.Bitcoin.Interval));

        IEnumerable<ClientOperation> ListOperations(NodeId peer) =>
        [
            .. wantedNames.SelectMany(name => cluster.OperationsOf(peer, name)),
            cluster.CreateChangeOperation(peer, "update", random, claim => cluster.Update(claim, DrawZoneFile())),
            cluster.CreateChangeOperation(peer, "renew", random, cluster.Renew),
            cluster.CreateChangeOperation(
                peer, "transfer", random, claim => cluster.Transfer(claim, DrawPeer()), isTransfer: true),
            cluster.CreateChangeOperation(peer, "revoke", random, cluster.Revoke),
            cluster.CreateCopyOperation(peer, bytes => random.Chance(0.5) ? tamperer.Alter(bytes) : bytes),
        ];

        string DrawZoneFile() => $"zone file {random.Next(3)}";

        NodeId DrawPeer() => random.Pick([.. cluster.Bitcoin.Peers]).Self;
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
        var cluster = new BlockstackCluster(bitcoin, rules ?? BlockstackRules.All, confirmations: 2, trick);
        var isHonest = trick == Trick.None;

        // A lie shows only after several reads of one file.
        (string App, string Name)[] files =
            isHonest ? [(TodoApp, ItemsFile), (TodoApp, "later"), ("mail", ItemsFile)] : [(TodoApp, ItemsFile)];
        var workload = new FileWorkload(WantedName, files, isHonest, new Rng(schedule.Seed).Fork("workload"));
        cluster.AddUser("rtm", "p1");
        cluster.AddUser("ann", "p2");
        cluster.AddUser("bob", "p1");
        try
        {
            SetUpAccount(cluster, cluster.Run.Process<BlockstackUser>("rtm"), "p1", WantedName, workload.Apps);
        }
        catch (TimeoutException) when (cluster.Run.IsTruncated)
        {
            return new ScenarioRun(Message: null, cluster.Run);
        }

        if (!isHonest) AlterFiles(cluster.Run, new Rng(schedule.Seed).Fork("lies"));
        cluster.Run.Always(() => workload.Violation).SometimesInTheEnd("a user reads a file", () => workload.HasRead);
        cluster.Run.Operations =
        [
            new("rtm", "save", user => workload.Save((BlockstackUser)user, workload.DrawFile())),
            new("rtm", "save another file", user => workload.Save((BlockstackUser)user, (TodoApp, "done"))),
            new("rtm", "change phones", user => workload.ChangePhones((BlockstackUser)user)),
            new("ann", "read", user => workload.Read((BlockstackUser)user, workload.DrawFile())) { IsRead = true },
            new("bob", "read", user => workload.Read((BlockstackUser)user, workload.DrawFile())) { IsRead = true },
        ];
        var played = HardScenario.Play(cluster, new Swarm(Request: 4.Seconds(), Timeout: 1.Minutes()));
        if (played.HasFinding || !isHonest || cluster.Run.IsTruncated) return played;

        // In the end, an honest provider must show a fresh version of every file.
        return cluster.Play(_ =>
        {
            cluster.Ask("rtm", user => user.PublishProfile(workload.Apps));
            foreach (var file in files)
            {
                var savedText = cluster.Ask("rtm", user => workload.Save(user, file));
                var text = cluster.Ask("ann", user => workload.Read(user, file));
                cluster.Run.Judge(
                    Durability, text == savedText ? null : $"rtm's save says “{savedText}”, but ann finds “{text}”");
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
            // The liar sometimes signs an altered file with its own key.
            tamperer.Seal = changed => changed is SignedFile file && request is GetFile get && random.Chance(0.3)
                ? SignedFile.Sign(key, get.Locker, get.Name, file.Text, file.Version)
                : changed;
            return (request, reply) switch
            {
                (GetFile or GetZoneFile, _) when random.Chance(0.1) => tamperer.Alter(reply),
                (GetFile(var locker, ItemsFile), GetFileReply real) when random.Chance(0.6) =>
                    tamperer.Alter(real, lie => lie.File?.IsSigned(locker, ItemsFile) == true),
                _ => null,
            };
        });
    }
}
