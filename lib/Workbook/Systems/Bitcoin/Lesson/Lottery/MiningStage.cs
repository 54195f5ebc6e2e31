using System.Buffers.Binary;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Bitcoin;

/// <summary>
/// Lecture 19's first stage. Three peers mine real blocks, hash by hash. One of them, eve, edits
/// an old block to take back her payment, and then has to outrun the other two.
/// </summary>
public sealed class MiningStage() : SystemStage<BitcoinCluster, BitcoinRules>(BitcoinRules.Table)
{
    internal const string EditMove = "edit block 2";

    internal static readonly NodeId Eve = "eve";
    internal static readonly NodeId[] Miners = ["ann", "bob", Eve];

    /// <summary>The hidden machine whose buttons start all miners.</summary>
    private const string AllMinersNode = "miners";

    /// <summary>The name of <see cref="ChainRules.ProofOfWork"/> as a rule.</summary>
    private const string CheckProofOfWork = nameof(CheckProofOfWork);

    /// <summary>
    /// The picture shows hashes on a scale, like a ruler. It has one position for each value of a
    /// hash's first three hexadecimal digits.
    /// </summary>
    private const int ScaleLength = 0x1000;

    private ShopPayment _payment = null!;
    private StageView _sliders = null!;
    private int _leadingZeroBits;
    private int _evesPercent;
    private bool _hasAnybodyCrashed;
    private int _maxAbandonedBlocks;

    internal MiningLottery Lottery { get; private set; } = null!;

    internal MinedBlocks Blocks { get; private set; } = null!;

    protected internal override string Title => "Why does Bitcoin need mining?";

    protected internal override string FreePlayPrompt =>
        "Mine some blocks, or let eve edit block 2 and race the others. Click a miner to crash it.";

    protected internal override string Introduction =>
        "ann, bob and eve mine, and each keeps a copy of the chain. Block 2 says that eve has paid a shop.";

    protected internal override IEnumerable<StageScenario> Scenarios => [MiningStory.Steps];

    protected internal override string VisibleMachines => "ann bob eve";

    protected internal override string LinkedGroups => VisibleMachines;

    protected internal override TimeSpan VirtualTimePerSecond => 4 * MiningLottery.RoundTime;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        [(CheckProofOfWork, "a forger rewrites the past for free")];

    protected internal override IEnumerable<ClientOperation> Buttons => [];

    protected internal override IEnumerable<ClientOperation> PictureMoves =>
    [
        CreateMiningButton("try one nonce", Lottery.TryOneNonce),
        CreateMiningButton("mine a block", () => Lottery.Mine(1)),
        CreateMiningButton("mine ten blocks", () => Lottery.Mine(10)),
        CreateButton<Forger>(Eve, EditMove, EditPaymentBlock),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("let eve win without any mining", () => BreaksWithout(CheckProofOfWork))
        {
            Hint = "Edit block 2, and read why the others refuse it. What if they did not look?",
            Lesson = "Hash links alone protect nothing, because anybody can compute new ones in an instant. "
                + "Only the proof of work makes a forged chain expensive.",
            SolutionScript = """
                seed 220 until 5s; without CheckProofOfWork
                1ms eve edit block 2 — Nobody compares hashes with the target now. Let eve edit her block.
                """,
            HowRulePrevents = record => IsHonestRefusal(record)
                ? $"{record.Node} hashes the edited block once, and refuses it: the hash is above the target."
                : null,
        },
        new("make an honest miner drop two blocks", () => _maxAbandonedBlocks >= 2 && Violation is null)
        {
            Hint = "A miner builds on the longest chain that it has heard of. What if it hears nothing for a while?",
            Lesson = "Nobody cheated. Two groups built on the same block, and the longer branch won. "
                + "The work and the rewards in the other branch are lost.",
            SolutionScript = """
                seed 1 until 35s; set difficulty 4
                1ms isolate ann — Cut ann off from the others.
                1000ms miners mine ten blocks — Let both sides mine.
                18000ms reconnect ann — Each side has built its own branch. Reconnect ann.
                20000ms miners mine a block — The branches are equally long, so nobody switches. Break the tie.
                """,
        },
        new("let eve win with under half of the power", () => IsWonByMinority)
        {
            Hint = "eve has to be faster than the honest miners that are mining. Must they all be mining?",
            Lesson = "Only the power that is at work counts, so eve gains whenever honest miners stop. "
                + "She can also win a short race by luck. That is why sellers wait for several blocks.",
            SolutionScript = """
                seed 220 until 45s; set difficulty 4
                1ms eve edit block 2 — Let eve edit her block.
                2000ms crash ann — Stop one honest miner.
                3000ms crash bob — Stop the other one.
                4000ms miners mine ten blocks — Now eve mines alone.
                40000ms restart bob — bob comes back, and asks for news.
                """,
        },
        new("do that without crashing anybody", () => IsWonByMinority && !_hasAnybodyCrashed)
        {
            Hint = "eve has to convince only one miner. Whose work does that miner hear of?",
            Lesson = "Honest work protects only the peers that hear of it. If eve splits the honest miners, she "
                + "has to beat only one part. Cutting a peer off like this is called an eclipse attack.",
            StartingScript = "seed 220",
            SolutionScript = """
                seed 220 until 120s; set power 4
                1ms isolate ann — eve has 40% of the power, and bob has 30%. Cut ann off.
                1000ms eve edit block 2 — Let eve edit her block.
                2000ms miners mine ten blocks — Now she races against bob alone.
                """,
        },
    ];

    protected internal override bool PlaysAfterMove => true;

    protected internal override Scoreboard Score => new(
        "A payment stays in the chain.",
        Holds: Violation is null,
        ($"{Blocks.HonestTip.Height}", Blocks.ForgedTip is null ? "blocks" : "honest blocks"),
        DescribeProgress());

    protected internal override StageView Picture => StackView.Column(DrawScale() with { Weight = 1 }, Blocks.View);

    protected internal override StageView Controls => StackView.Column(
        StackView.Row(
            new ButtonView("Mine a block") { Move = $"{AllMinersNode} mine a block", IsPrimary = true },
            new ButtonView("Try a nonce") { Move = $"{AllMinersNode} try one nonce" }),
        StackView.Row(
            new ButtonView("Mine ten") { Move = $"{AllMinersNode} mine ten blocks" },
            new ButtonView("Edit block 2") { Move = CanEdit ? $"{Eve} {EditMove}" : null }),
        _sliders);

    private bool AreAllRulesOn => DisabledRule == "";

    private bool IsWonByMinority => Violation is not null && AreAllRulesOn && _evesPercent < 50;

    private bool CanEdit =>
        Run[Eve].Process is Forger { Branch: null } eve && !_payment.IsUndoneIn(eve.Chain);

    /// <summary>The honest miners' lead over eve, or the attempts while there is no race.</summary>
    private (string Number, string Meaning) DescribeProgress()
    {
        if (Blocks.ForgedTip is null)
            return ($"{Lottery.AttemptCount}", Lottery.AttemptCount == 1 ? "attempt" : "attempts");
        var lead = Blocks.HonestTip.Height - Blocks.ForgedTip.Height;
        return lead < 0 ? ($"{-lead}", "behind eve") : ($"{lead}", "ahead of eve");
    }

    private ScaleView DrawScale()
    {
        var targetPosition = ScaleLength >> _leadingZeroBits;
        IReadOnlyList<string> ticks = ["0000…", "4000…", "8000…", "c000…", "ffff…"];
        var miners = Miners.Select(miner => new MachineView(miner.Name, Side.Above) { Hue = HueOf(miner), Size = 60 });
        var rounds = Lottery.Rounds.Select(round => new ScaleShower([.. round.Select(PlaceOnScale)]));
        return new ScaleView(ScaleLength, targetPosition, ticks, [.. miners], [.. rounds])
        {
            Flag = "target",
            Note = $"A hash left of this line wins: 1 in {1 << _leadingZeroBits}.",
            Series = Lottery.SearchNumber,
            Reading = DescribeAttempt(Lottery.LastAttempt!),
        };
    }

    internal static int HueOf(NodeId miner) => Array.IndexOf(Miners, miner);

    protected override BitcoinCluster Boot(Schedule schedule, BitcoinRules rules)
    {
        var difficulty = CreateSlider(
            "difficulty", "The network’s difficulty", defaultValue: 6, min: 2, max: 8,
            zeroBits => $"1 in {1 << zeroBits} wins");
        var power = CreateSlider(
            "power", "eve’s power", defaultValue: 3, min: 1, max: 9, tenths => $"{10 * tenths}% of all attempts");
        _leadingZeroBits = difficulty.Value;
        _evesPercent = 10 * power.Value;
        _sliders = StackView.Column(difficulty, power);

        // The short interval makes the peers compare their chains soon after a link is healed.
        var chain = ChainRules.OfTarget(CompactTarget.ForWork(1 << _leadingZeroBits)) with
        {
            BlockSeconds = 12,
            CoinbaseMaturity = 1,
            ProofOfWork = DisabledRule != CheckProofOfWork,
        };
        _payment = new ShopPayment(chain, buyer: Eve, miner: Miners[1]);
        var cluster = new BitcoinCluster(schedule, BitcoinStage.ManualMiningOptions with
        {
            Peers = 2, // The honest ones.
            PeerNames = [.. Miners.Select(miner => miner.Name)],
            Attacker = PeerStrategy.Forge,
            AttackerShare = _evesPercent / 100.0,
            Chain = chain,
            InitialBlocks = [.. _payment.InitialBlocks.Select(found => found.Block)],
            ScriptOf = ShopPayment.ScriptOf,
            Network = new NetworkOptions { Delay = Delay.Constant(MiningLottery.RoundTime / 10) },
        });
        cluster.Run.Add(AllMinersNode, () => new ButtonOwner());
        Lottery = new MiningLottery(cluster.Run, Miners.Select(miner => (miner, PercentOf(miner))));

        // The stage opens with one freshly mined block, which has reached all peers.
        cluster.RunFor(MiningLottery.RoundTime);
        Lottery.Mine(1);
        while (Lottery.IsRunning) cluster.RunFor(MiningLottery.RoundTime);
        cluster.RunFor(MiningLottery.RoundTime);

        Blocks = new MinedBlocks(cluster, chain, _payment);
        cluster.Run.Always(() => FindDeceivedPeer(cluster) is { } victim
            ? new Violation(
                BitcoinProperties.PaymentFinality, $"{victim}’s chain now says that eve never paid the shop.")
            : null);
        return cluster;
    }

    protected internal override string NameOfRule(string rule) => "Check the proof of work";

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        new($"{PercentOf(process.Self)}%", Emphasis.Active, HueOf(process.Self));

    /// <summary>
    /// While the miners race, a block has an empty label. It then travels as a small dot, for which
    /// the animation does not slow down.
    /// </summary>
    protected internal override string? LabelOf(Message message)
    {
        if (message is not BlockMessage blockMessage) return null;
        return Lottery.IsRunning ? "" : $"block {blockMessage.Block.CoinbaseHeight}";
    }

    protected internal override string? Explain(TraceRecord record)
    {
        var runningMinerCount = Cluster.Peers.Count();
        if (runningMinerCount < Miners.Length) _hasAnybodyCrashed = true;
        if (record.Kind is not (TraceKind.Sent or TraceKind.Delivered or TraceKind.Dropped))
            Blocks.Update(FindDeceivedPeer(Cluster));
        if (IsHonestRefusal(record))
            return OnlyFirstTime(
                "The others refuse it, because its new hash is above the target. eve must mine it again.");

        switch (record.Event)
        {
            case BlockEdited when DisabledRule == CheckProofOfWork:
                return "eve edits block 2. Nobody checks her work, so she rebuilds the chain with any nonces at all.";
            case BlockEdited:
                return "eve edits her copy of block 2, so that she keeps her coin. She offers it to the others.";
            case BlockMined when HasLuckyEdit(Cluster[record.Node]):
                return "By luck, its new hash is below the target. But block 3 still names the old hash.";
            case BlockMined mined when Lottery.LastAttempt is { Wins: true } last && last.Height == mined.Height:
                return $"{last.Miner} finds block {last.Height} after {Words.Count(Lottery.AttemptCount, "attempt")}.";
            case BranchRevealed:
                return "Now eve’s copy is the longest chain that she knows, so she publishes it.";
            case BranchAbandoned abandoned when record.Node != Eve:
                _maxAbandonedBlocks = Math.Max(_maxAbandonedBlocks, abandoned.Blocks);
                return $"{record.Node} switches to a longer chain, and drops {Words.Count(abandoned.Blocks, "block")}.";
            default:
                return null;
        }
    }

    /// <summary>Whether this peer's edited block has just met the target by luck.</summary>
    private bool HasLuckyEdit(BitcoinPeer peer)
    {
        if (peer is not Forger forger || forger.EditedBranch.Count == 0) return false;
        return Lottery.LastAttempt is { Wins: true } attempt && attempt.Hash == forger.EditedBranch[0].Hash;
    }

    private static ScaleReading DescribeAttempt(MiningAttempt attempt) => new(
        $"{attempt.Miner} tries nonce **{attempt.Nonce}** in block {attempt.Height}",
        $"{attempt.Hash}",
        attempt.Wins ? "Below the target: it wins." : "Above the target: it loses.",
        attempt.Wins);

    /// <summary>A hash's place on the scale is given by its first three digits.</summary>
    private static (int Value, int Source) PlaceOnScale(MiningAttempt attempt)
    {
        // A hash is printed from its last byte to its first, with four bits per digit.
        var firstFourDigits = BinaryPrimitives.ReadUInt16LittleEndian(attempt.Hash.ToBytes().AsSpan(^2));
        var firstThreeDigits = firstFourDigits >> 4;
        return (Value: firstThreeDigits, Source: Array.IndexOf(Miners, attempt.Miner));
    }

    private ClientOperation CreateMiningButton(string name, Action start) =>
        CreateButton<ButtonOwner>(AllMinersNode, name, _ =>
        {
            start();
            return Cluster.Peers.Any() ? null : "All miners are down. Click one to restart it.";
        });

    private SliderView CreateSlider(
        string input, string label, int defaultValue, int min, int max, Func<int, string> describeValue)
    {
        var value = ReadInput(input, defaultValue, min, max);
        var choices = Enumerable.Range(min, max - min + 1).Select(describeValue);
        return new SliderView(input, label, value, min, [.. choices]);
    }

    private int PercentOf(NodeId miner) => miner == Eve ? _evesPercent : (100 - _evesPercent) / 2;

    private NodeId? FindDeceivedPeer(BitcoinCluster cluster) =>
        cluster.HonestPeers.FirstOrDefault(peer => _payment.IsUndoneIn(peer.Chain))?.Self;

    /// <summary>Whether an honest peer has just refused a block.</summary>
    private static bool IsHonestRefusal(TraceRecord record) => record.Event is BlockRefused && record.Node != Eve;

    /// <summary>
    /// Returns null if eve has made the edit, and otherwise the reason why she can't.
    /// </summary>
    private string? EditPaymentBlock(Forger eve)
    {
        if (!CanEdit) return "eve has edited block 2 already.";
        eve.EditBlock(ShopPayment.Height, _payment.Refund);
        var editedHeader = eve.EditedBranch[0].Header;
        Lottery.StartWith(
            new(Eve, ShopPayment.Height, editedHeader.Nonce, editedHeader.Hash, editedHeader.HasProofOfWork));
        return null;
    }

    /// <summary>A button needs a machine, and this one has nothing else to do.</summary>
    private sealed class ButtonOwner : Process
    {
        protected override void Receive(Message message, Sender from)
        {
        }
    }
}
