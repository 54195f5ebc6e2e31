using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>
/// A stage on which the reader is the <see cref="Limits.Adversary"/> of FLP. The reader may hold
/// and release messages, or let a strategy play. A round counts as spoiled only when all its
/// messages have arrived, so holding everything forever scores nothing.
/// </summary>
/// <typeparam name="TCluster">The cluster that tries to decide.</typeparam>
/// <typeparam name="TRules">Its rules.</typeparam>
public abstract class AdversaryStage<TCluster, TRules> : SystemStage<TCluster, TRules>
    where TCluster : ICluster
    where TRules : class, new()
{
    // The reader's moves. They call the automatic strategy “the script”.
    private protected const string HoldAll = "you hold all";
    private protected const string ReleaseAll = "you release all";
    private protected const string StartScript = "you start the script";
    private protected const string StopScript = "you stop the script";

    private const int TilesPerPanel = 3;

    /// <summary>The strategy would win forever, so it stops by itself after this time.</summary>
    private static readonly TimeSpan MaxScriptDuration = 5.Seconds();

    private int _scriptStartCount;

    private protected AdversaryStage(RuleTable<TRules> table)
        : base(table)
    {
    }

    protected internal sealed override StageView Picture
    {
        get
        {
            var rounds = new PanelView("", RoundsView with { Weight = 1 }) { Weight = 0.6 };
            var currentMessagesFirst = Adversary.MessagesInFlight.OrderBy(IsOutOfDate).ToList();
            var travelingPanel = DrawPanel("Under way", "click one to hold it", currentMessagesFirst, "hold", HoldAll);
            var heldPanel = DrawPanel(
                "Held by you", "gray ones are out of date", Adversary.HeldMessages, "release", ReleaseAll);
            var panels = StackView.Column(rounds, travelingPanel, heldPanel) with { Weight = 1.3 };
            return StackView.Row(MachinesView with { Weight = 1 }, panels) with { TurnsOnPhone = true };
        }
    }

    protected internal sealed override StageView Controls => Adversary.IsPlaying
        ? new ButtonView("Stop the script") { Move = StopScript }
        : new ButtonView("Let the script play") { Move = StartScript };

    protected internal sealed override bool AllowsOnlyDelays => true;

    protected internal sealed override IEnumerable<ClientOperation> Buttons => [];

    protected internal sealed override IEnumerable<ClientOperation> PictureMoves =>
    [
        Player.CreateMove("hold all", () =>
        {
            foreach (var message in Adversary.MessagesInFlight) Adversary.Hold(message);
        }),
        Player.CreateMove("release all", () => Adversary.Stop()),
        Player.CreateMove("start the script", StartStrategy),
        Player.CreateMove("stop the script", StopStrategy),
    ];

    private protected Adversary Adversary { get; private set; } = null!;

    /// <summary>The numbers of the rounds that have ended without a decision.</summary>
    private protected HashSet<long> SpoiledRounds { get; } = [];

    /// <summary>Whether the reader has played without the script's help.</summary>
    private protected bool IsPlayedByHand => _scriptStartCount == 0;

    /// <summary>Says why no challenge can be met in this run; null while one can.</summary>
    private protected string? Disqualification =>
        IsPlayedByHand ? null : "The script has played for you. A challenge counts only by hand.";

    /// <summary>The messages that have not arrived yet.</summary>
    private protected IEnumerable<Message> UndeliveredMessages =>
        Adversary.MessagesInFlight.Concat(Adversary.HeldMessages).Select(sent => sent.Message);

    /// <summary>The machines in their places.</summary>
    private protected abstract StageView MachinesView { get; }

    /// <summary>The latest attempts to decide, each with its outcome.</summary>
    private protected abstract StageView RoundsView { get; }

    /// <summary>The script's strategy, and a sentence that describes it.</summary>
    private protected abstract (Func<HeldMessage, bool> ShouldHold, string Description) Strategy { get; }

    protected sealed override TCluster Boot(Schedule schedule, TRules rules)
    {
        var cluster = BootCluster(schedule, rules);
        Player.Join(cluster.Run);
        Adversary = new(cluster.Run);
        return cluster;
    }

    private protected static TileView MarkSpoiled(TileView round) =>
        round with { Note = "spoiled", Hue = Hue.Gold, Finality = Finality.Final };

    /// <summary>A scoreboard with the safety property, and the adversary's score.</summary>
    private protected Scoreboard CreateScoreboard(string safetyProperty, string roundNoun) => new(
        safetyProperty,
        Violation is null,
        ($"{Adversary.HeldMessages.Count}", "held"),
        ($"{SpoiledRounds.Count}", SpoiledRounds.Count == 1 ? $"{roundNoun} spoiled" : $"{roundNoun}s spoiled"));

    /// <summary>Boots the cluster, with its first attempt under way.</summary>
    private protected abstract TCluster BootCluster(Schedule schedule, TRules rules);

    /// <summary>The color of a message; gray once it can no longer lead to a decision.</summary>
    private protected abstract Hue HueOf(HeldMessage sent);

    private bool IsOutOfDate(HeldMessage sent) => HueOf(sent) == Hue.Gray;

    private void StartStrategy()
    {
        _scriptStartCount++;
        var startNumber = _scriptStartCount;
        Adversary.Play(Strategy.ShouldHold);
        Say(Strategy.Description);
        Run.At(Run.Now.SinceStart + MaxScriptDuration, () =>
        {
            // A script that was started later has its own deadline.
            if (startNumber == _scriptStartCount) StopStrategy();
        });
    }

    private void StopStrategy()
    {
        if (Adversary.IsPlaying) Say("The script stops. From now on, messages arrive in time.");
        Adversary.Stop();
    }

    private PanelView DrawPanel(
        string title, string note, IReadOnlyList<HeldMessage> messages, string verb, string moveForAll)
    {
        var tiles = messages.Take(TilesPerPanel).Select(message => DrawMessage(message, verb)).ToList();
        while (tiles.Count < TilesPerPanel) tiles.Add(new TileView("") { Hue = Hue.Gray, IsHatched = true });

        var button = new ButtonView($"{Words.Capitalize(verb)} all")
        {
            Move = messages.Count > 0 ? moveForAll : null,
            WaitsForFreePlay = true,
        };
        var tileRow = StackView.Row(tiles) with { Weight = 1 };
        return new(title, StackView.Column(tileRow, button) with { Weight = 1 })
        {
            Note = messages.Count > TilesPerPanel ? $"{TilesPerPanel} of {messages.Count} are shown" : note,
            Weight = 1,
        };
    }

    private TileView DrawMessage(HeldMessage sent, string verb)
    {
        var name = $"message {sent.Delivery.NumberOnLink} from {sent.From} to {sent.To}";
        var label = LabelOf(sent.Message) ?? "";

        // A tile that offers “hold” shows a message that still travels.
        var finality = verb == "hold" ? Finality.Tentative : Finality.Final;
        if (IsOutOfDate(sent)) finality = Finality.Plain;
        return new(label, finality)
        {
            Key = name,
            Note = $"{sent.From} → {sent.To}",
            Hue = HueOf(sent),
            Move = $"{verb} {name}",
        };
    }
}
