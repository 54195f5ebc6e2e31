using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;
using static Workbook.Bitcoin.BitcoinGuarantees;

namespace Workbook.Bitcoin;

/// <summary>Lecture 19's stage: one coin and two sellers. The reader decides who mines.</summary>
public sealed class BitcoinStage() : SystemStage<BitcoinCluster, BitcoinRules>(BitcoinRules.Table)
{
    private const string Eve = "eve";

    private static readonly string[] Names = ["cafe", "shop", Eve];

    /// <summary>The transactions that spend eve's coin, by receiver. Each is signed once.</summary>
    private readonly OrderedDictionary<string, Transaction> _payments = [];
    private readonly OrderedDictionary<string, Acceptance> _sales = [];
    private Coin? _coin;
    private bool _hasSwitched;

    protected internal override string Invitation =>
        "Mining is a lottery, and here you pick the winners. Can you help eve spend her coin twice?";

    protected internal override string Introduction =>
        "eve has one coin to spend. There is no bank: each peer keeps its own record of payments, a chain of blocks.";

    protected internal override string Opening => """
        seed 1 until 42s
        1ms eve pay cafe
        8000ms shop mine — A payment counts only in a block. Finding a block takes work and luck: let shop be lucky.
        18000ms eve pay shop — eve still has her key. Can she spend the same coin again?
        26000ms shop mine — cafe waits for one more block on top of its payment.
        """;

    protected internal override string Layout => "eve / cafe shop";

    protected internal override string Cables => "eve cafe shop";

    protected internal override TimeSpan Pace => 6.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Switches =>
        Only(nameof(BitcoinRules.WaitForConfirmations), nameof(BitcoinRules.SpendOnlyUnspentOnThisBranch));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        Pay("cafe"), Pay("shop"), Button(Eve, "mine in secret", eve => MineInSecret((DoubleSpender)eve)),
        Button("cafe", "mine", peer => peer.Mine()), Button("shop", "mine", peer => peer.Mine()),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a seller abandon a block", () => _hasSwitched)
        {
            Hint = "While time stands still, let both sellers mine. Then let one of them mine again.",
            Lesson = "Forks happen even among honest miners. Every peer follows the longest chain, so the next block "
                + "settles a tie. That is why a payment in the newest block is not safe yet.",
            Solution = """
                seed 1 until 25s
                1ms cafe mine — Let cafe find a block.
                100ms shop mine — Let shop find one, too, before it hears of cafe's.
                10000ms shop mine — The branches are equally long. Break the tie.
                """,
        },
        new("buy from both sellers without any mining", () => Broken?.Guarantee == OneSale)
        {
            Hint = "While time stands still, pay both sellers. Each must hear of its own payment first.",
            Lesson = "This is double spending. Both signatures are good, and peers hear of payments in different "
                + "orders. Only the chain gives everybody the same order, so sellers wait for blocks.",
            Solution = """
                seed 1 until 15s; without WaitForConfirmations
                1ms eve pay cafe — Give the coin to cafe.
                100ms eve pay shop — Give it to shop, too, before cafe can spread the news.
                """,
            Stopped = _ => Cluster.HonestPeers.Count(peer => Waiting(peer).Contains(peer.Self.Name)) == 2
                ? "Each seller has a signed payment, but waits for blocks. A chain will take only one of the two."
                : null,
        },
        new("get both payments into one chain", () => Broken?.Guarantee == SpentOnce)
        {
            Hint = "cafe's payment is in a block. Pay shop, and let shop mine.",
            Lesson = "A signature shows who owned a coin, but not that they still own it. "
                + "So every real peer checks every payment against its chain, and rejects a block that cheats.",
            Solution = """
                seed 1 until 30s; without SpendOnlyUnspentOnThisBranch; 1ms eve pay cafe; 6000ms cafe mine
                12000ms eve pay shop — Spend the same coin again.
                20000ms shop mine — Does the second payment get into a block?
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: TransactionMessage sent }
                ? Refusal(Cluster[record.Node], Receiver(sent.Txid))
                : null,
        },
        new("take the coin back after cafe has delivered", () => Broken?.Guarantee == Final)
        {
            Hint = "Peers follow the longest chain. eve needs a longer one that lacks her payment.",
            Lesson = "You let one side win the lottery again and again. To count on that, eve needs more computing "
                + "power than all others together: a 51% attack. With less, each confirmation shrinks her chance.",
            Solution = """
                seed 1; 1ms eve pay cafe; 6000ms shop mine; 12000ms shop mine
                18000ms eve mine in secret — eve has her coffee. She starts again from before her payment.
                22000ms eve mine in secret — She is still one block behind.
                26000ms eve mine in secret — A tie is not enough.
                """,
        },
    ];

    /// <summary>
    /// Three peers with so little power that only the reader finds blocks. The short interval
    /// makes them compare their chains soon after a cable is mended.
    /// </summary>
    internal static BitcoinClusterOptions MinedByHand => new()
    {
        Peers = 3,
        Power = 1e-12,
        Confirmations = 2,
        Chain = ChainRules.Small with { BlockSeconds = 24 },
        Network = new NetworkOptions { Delay = Delay.Constant(1.Seconds()) },
    };

    protected override BitcoinCluster Boot(Schedule schedule, BitcoinRules rules)
    {
        var options = MinedByHand with { Peers = 2, Attacker = PeerStrategy.DoubleSpend, AttackerShare = 0.3 };
        var cluster = new BitcoinCluster(schedule, options with { Names = Names, Rules = rules });
        _coin = cluster[Eve].Wallet.Coins[0];
        cluster.RunFor(2.Seconds()).Run.Always(Fraud);
        return cluster;
    }

    protected internal override MachineLook Look(Process process)
    {
        var (peer, name) = ((BitcoinPeer)process, process.Self.Name);
        var secret = (peer as DoubleSpender)?.Branch;
        var depth = _payments.TryGetValue(name, out var payment) ? peer.Chain.Confirmations(payment.Txid) : 0;
        var look = secret is not null ? new MachineLook("mines in secret", Emphasis.Alarm)
            : name == Eve ? new("buyer")
            : _sales.ContainsKey(name) ? new("has delivered", Emphasis.Leader, Hue(name))
            : depth > 0 || Waiting(peer).Contains(name) ? new($"{depth} of 2 blocks", Emphasis.Active, Hue(name))
            : new("seller");
        return look.With("chain", Chips(peer.Chain).DefaultIfEmpty("…"))
            .With("secret", secret is null ? [] : Chips(secret))
            .With("waiting", Waiting(peer).Select(to => new Chip($"pay {to}", Hue(to), IsTentative: true)));
    }

    protected internal override string? Label(Message message) => message switch
    {
        TransactionMessage sent => $"eve pays {Receiver(sent.Txid)}",
        BlockMessage sent => $"block {Letter(sent.Hash)}",
        Inventory => "",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Node.Name is null || Run[record.Node].Process is not BitcoinPeer peer) return null;
        var verb = record.Kind == TraceKind.Note ? record.Text?.Split(' ')[0] : null;
        if (verb == "finds") return Found(peer, Cluster.Found[^1]);
        if (verb == "shows") return "Now eve's chain is the longest that she knows, so she publishes it.";
        if (peer is DoubleSpender) return null;
        if (verb == "leaves") return Switched(peer.Switches[^1]);
        return Sale(peer) ?? record switch
        {
            { Kind: TraceKind.Delivered, Message: TransactionMessage sent } =>
                record.Peer.Name == Eve && Receiver(sent.Txid) == peer.Self.Name
                    ? Refusal(peer, peer.Self.Name) ?? Offered(peer)
                    : Once(Refusal(peer, Receiver(sent.Txid))),
            { Kind: TraceKind.Delivered, Message: BlockMessage sent } when record.Peer.Name != Eve =>
                Once(Fork(peer, sent.Hash)),
            _ => null,
        };
    }

    private static int Hue(string name) => Array.IndexOf(Names, name);

    private static ClientOperation Button(string peer, string name, Action<BitcoinPeer> act) =>
        new(peer, name, process =>
        {
            act((BitcoinPeer)process);
            return Task.FromResult("");
        });

    /// <summary>eve bypasses her own peer, which would refuse a second payment.</summary>
    private ClientOperation Pay(string seller) =>
        Button(Eve, $"pay {seller}", eve => eve.OwnHost.Send(seller, new TransactionMessage(PaymentTo(seller))));

    private Transaction PaymentTo(string name) => _payments.TryGetValue(name, out var signed)
        ? signed
        : _payments[name] = Payment.Spend(_coin!)
            .Pay(BitcoinCluster.ScriptOf(name), _coin!.Amount - BitcoinWallet.UsualFee)
            .Sign(Cluster[Eve].Wallet.Key);

    private void MineInSecret(DoubleSpender eve)
    {
        var paidAt = Paid(eve).Where(to => to != Eve).Min(to => eve.Chain.BlockOf(_payments[to].Txid)?.Height);
        if (eve.Branch is null) eve.Rewrite(paidAt ?? eve.Chain.Height + 1, PaymentTo(Eve), () => _sales.Count > 0);
        eve.Mine();
    }

    private string Receiver(Hash256 txid) => _payments.First(payment => payment.Value.Txid == txid).Key;

    private string? Receiver(Block block) => block.Transactions is [_, .., var last] ? Receiver(last.Txid) : null;

    private IEnumerable<string> Paid(BitcoinPeer peer) =>
        _payments.Keys.Where(to => peer.Chain.Confirmations(_payments[to].Txid) > 0);

    private IEnumerable<string> Waiting(BitcoinPeer peer) =>
        _payments.Keys.Where(to => peer.Pool.Find(_payments[to].Txid) is not null);

    /// <summary>A block's name: A to Z, then A2 to Z2, and so on.</summary>
    private string Letter(Hash256 hash)
    {
        var (round, place) = Math.DivRem(Cluster.Found.TakeWhile(found => found.Hash != hash).Count(), 26);
        return $"{(char)('A' + place)}{(round == 0 ? "" : round + 1)}";
    }

    private IEnumerable<Chip> Chips(BlockChain chain) => chain.Blocks.Skip(Cluster.HistoryLength).Select(block =>
        Receiver(block.Block!) is { } to
            ? new Chip($"{Letter(block.Hash)}: pay {to}", Hue(to))
            : Letter(block.Hash));

    private string Found(BitcoinPeer peer, FoundBlock found)
    {
        var contents = Receiver(found.Block) is { } to ? $", in which eve pays {(to == Eve ? "herself" : to)}" : "";
        var news = $"{peer.Self} finds block {Letter(found.Hash)}{contents}.";
        if (peer is not DoubleSpender { Branch: { } secret })
            return news + Once(" A block needs a rare hash, which is hard to find but easy to check: proof of work.");
        return secret.Height > peer.Chain.Height
            ? $"{news} Her chain is ahead, but she hides it until a seller has delivered."
            : $"{news} She hides it, because peers switch only to a longer chain.";
    }

    private string Switched(ChainSwitch change)
    {
        _hasSwitched = true;
        var left = change.From.After(change.From.ForkWith(change.To)).Select(block => Letter(block.Hash));
        return $"{change.Peer} sees a longer chain, so it switches and abandons {Words.List(left)}.";
    }

    private string? Fork(BitcoinPeer peer, Hash256 hash) =>
        peer.Chain.Find(hash) is { } block && block != peer.Chain.Tip && block.Height == peer.Chain.Height
            ? "Two branches are equally long: the chain has a fork. Each peer stays on the branch that it saw first."
            : null;

    private string Offered(BitcoinPeer seller) => _sales.ContainsKey(seller.Self.Name) || !Waiting(seller).Any()
        ? $"{seller.Self} knows this payment already."
        : $"{seller.Self} checks eve's signature and passes the payment on. "
            + "It does not deliver yet, because eve may have given the same coin to somebody else.";

    private string? Refusal(BitcoinPeer peer, string to) =>
        Paid(peer).Concat(Waiting(peer)).ToList() is [var first] && first != to
            ? $"{peer.Self} rejects “eve pays {to}”. The signature is good, but "
                + (Paid(peer).Any() ? "its chain says" : "it heard first") + $" that this coin went to {first}."
            : null;

    private string? Sale(BitcoinPeer seller)
    {
        if (seller.Wallet.Accepted is not [var sale, ..] || !_sales.TryAdd(seller.Self.Name, sale)) return null;
        return sale.Confirmations == 0
            ? $"{seller.Self} sees a good signature and delivers at once."
            : $"The payment to {seller.Self} is {sale.Confirmations} blocks deep, so {seller.Self} delivers. "
                + "Careful sellers wait for six such confirmations.";
    }

    private Violation? Fraud()
    {
        foreach (var seller in Cluster.HonestPeers)
        {
            var (name, paid) = (seller.Self.Name, Paid(seller).ToList());
            if (paid.Count > 1) return new(SpentOnce, $"In {name}'s chain, the same coin pays {Words.List(paid)}.");
            if (paid is [var owner] && owner != name && _sales.ContainsKey(name))
                return new(Final, $"{name} has delivered, but its chain now says that the coin went to {owner}.");
        }

        return Cluster.HonestPeers.Count(seller => seller.Wallet.Accepted is [{ Confirmations: 0 }]) == 2
            ? new(OneSale, "cafe and shop have both delivered for the same coin. Only one of them can get it.")
            : null;
    }
}
