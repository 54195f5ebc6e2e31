using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// The picture of a <see cref="TransactionStage"/>: under each server, its account's coins, lock
/// and promise. Under the coordinator, its clipboard with the two phases.
/// </summary>
internal sealed class TransactionStagePicture(
    TransactionCluster bank, TransactionRules rules, TransactionCaptions explanation)
{
    /// <summary>The money in both accounts together.</summary>
    public const int Total = 2 * TransactionCluster.Initially;

    /// <summary>Each server's latest process. After a crash, it stands for the disk.</summary>
    private readonly Dictionary<string, TransactionServer> _servers =
        bank.Servers.ToDictionary(name => name, name => bank.ServerOn(name)!);

    /// <summary>Each server's latest change, until it commits. It may become a ghost.</summary>
    private readonly Dictionary<string, Change> _changes = [];

    private Ballot? _ballot;

    /// <summary>The balances that a committed audit has read, if their sum was wrong.</summary>
    public (long X, long Y)? WrongAudit { get; set; }

    private bool IsC2Idle => bank.Run.Requests.All(request => request.Operation.Client != "c2");

    public static long Balance(TransactionServer server) => server.Records.Values.First().Number;

    /// <summary>Remembers what a crash or an abort would erase.</summary>
    public void Follow(TraceRecord record)
    {
        if (record.Node == TransactionCluster.Coordinator) FollowCoordinator(record);
        foreach (var name in bank.Servers)
        {
            if (bank.ServerOn(name) is not { } server) continue;
            _servers[name] = server;
            if (ChangesOf(server).LastOrDefault() is { } change) _changes[name] = change;
            else if (_changes.GetValueOrDefault(name)?.Transaction == server.Records.Values.First().Writer)
                _changes.Remove(name);
        }
    }

    public Scoreboard Score(Violation? broken)
    {
        var sum = _servers.Values.Sum(Balance);
        var now = WrongAudit is var (x, y) ? ($"{x + y}", "in the audit")
            : sum != Total && broken is null ? ("?", "half done")
            : ($"{sum}", "now");
        return broken is not null && WrongAudit is null && sum == Total
            ? new("Transactions act as if they took turns.", false)
            : new($"x and y add up to {Total}.", broken is null, ($"{Total}", "at first"), now);
    }

    public StageView Draw(bool isHalfLost) => StackView.Column(
        StackView.Row(
            StackView.Row(), Client("c1"), Client("c2") with { WaitsForFreePlay = IsC2Idle }, StackView.Row()),
        new GapView(),
        StackView.Row(
            Above("A", Account("A", WrongAudit?.X, isHalfLost)),
            Above(TransactionCluster.Coordinator, Votes()) with { Weight = 0.9 },
            Above("B", Account("B", WrongAudit?.Y, isHalfLost))) with
        { Weight = 1 });

    private static MachineView Client(string name) => new(name, Side.Above) { Size = 40, Weight = 6 };

    private static StackView Above(string machine, PanelView data) =>
        StackView.Column(new MachineView(machine) { Size = 44 }, data with { Weight = 1 });

    private static IEnumerable<Change> ChangesOf(TransactionServer server) => server.Copies.Select(copy =>
        new Change(copy.Writer!, copy.Number - Balance(server), server.Promises.Contains(copy.Writer)));

    private static TileView Blank(string note) => new("") { Thing = TileShape.Paper, Note = note, Hue = Hue.Gray };

    private void FollowCoordinator(TraceRecord record)
    {
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, Prepare prepare) when prepare.Transaction != _ballot?.Transaction:
                _ballot = new(prepare.Transaction, bank.Run[record.Node].Process);
                break;
            case (TraceKind.Delivered, Vote vote) when _ballot?.Collector == bank.Run[record.Node].Process:
                _ballot?.Votes.TryAdd(record.Peer, vote.IsYes);
                break;
            case (TraceKind.Sent, Decide decide) when decide.Transaction == _ballot?.Transaction:
                _ballot.IsCommitted = decide.IsCommitted;
                break;
        }
    }

    /// <summary>The votes are only in memory, so they become ghosts in a crash.</summary>
    private PanelView Votes()
    {
        var isGone = _ballot?.Collector != bank.Run[TransactionCluster.Coordinator].Process;
        var inMemory = isGone ? Finality.Lost : Finality.Plain;
        var votes = bank.Servers.Select(server => _ballot?.Votes.TryGetValue(server, out var isYes) == true
            ? new(isYes ? "yes" : "no", inMemory) { Thing = TileShape.Paper, Note = server }
            : Blank(server) with { Text = "?" });
        var decision = _ballot?.IsCommitted switch
        {
            null => new TileView("?", Finality.Tentative) { Hue = Hue.Gray },
            false => new("abort") { Hue = Hue.Gray },
            true when rules.ForceDecision => new("commit", Finality.Final) { Note = "on disk" },
            true => new("commit", inMemory) { Note = isGone ? null : "in RAM" },
        };
        var phases = StackView.Column(
            Phase("1. Vote", StackView.Row(votes)), Phase("2. Decide", decision with { IsLarge = true }));
        return new("", phases with { Wraps = true, Weight = 1 })
        {
            Furniture = PanelShape.Clipboard,
            Hue = _ballot is null ? Hue.Gray : HueOf(_ballot.Transaction),
        };

        static StackView Phase(string title, StageView content) => StackView.Row(
            new TextView($"**{title}**") { Weight = 0 }, content) with
        { TurnsOnPhone = true };
    }

    /// <summary>A server shows its open change, or else the ghost of a lost one.</summary>
    private PanelView Account(string name, long? audited, bool isHalfLost)
    {
        var server = _servers[name];
        var isUp = bank.Run[name].IsUp;
        var open = ChangesOf(server).FirstOrDefault(change => isUp || (change.IsPromised && rules.ForcePrepared));
        var shown = open ?? _changes.GetValueOrDefault(name);
        var finality = open is null ? Finality.Lost : Finality.Tentative;
        var balance = new TileView($"{server.Records.Keys.First()} = {Balance(server)}")
        {
            Note = audited is null ? null : $"audit saw {audited}",
            Hue = Hue.Gold,
            IsLarge = true,
            IsRinged = isHalfLost || audited is not null,
        };

        // A dollar that is about to leave is one of the account's coins.
        var coins = new CoinsView(Balance(server) + Math.Min(0, open?.Dollars ?? 0))
        {
            Room = Math.Max(TransactionCluster.Initially + 1, _servers.Values.Max(Balance)),
            Loose = shown is null ? null : new($"{shown.Dollars:+0;−0}", finality) { Hue = HueOf(shown.Transaction) },
            Description = $"{Balance(server)} dollars",
        };
        var facts = StackView.Column(balance, StackView.Row(Lock(isUp ? server : null), Promise(shown, finality)));
        var cells = StackView.Row(coins, facts with { Weight = 0 });
        return new("", cells with { TurnsOnPhone = true, Weight = 1 });
    }

    private TileView Lock(TransactionServer? server) => server?.Held.FirstOrDefault().Holder is { } holder
        ? new(ClientOf(holder), Finality.Final)
        {
            Thing = TileShape.Lock,
            Note = server.Waiting.FirstOrDefault() is { } waiter ? $"{ClientOf(waiter)} waits" : "locked",
            Hue = HueOf(holder),
        }
        : new("") { Thing = TileShape.Unlocked, Note = "no lock", Hue = Hue.Gray };

    private TileView Promise(Change? change, Finality finality)
    {
        if (change is not { IsPromised: true }) return Blank("vote");
        var (outline, place) = finality == Finality.Lost ? (finality, "gone")
            : rules.ForcePrepared ? (Finality.Final, "on disk")
            : (Finality.Tentative, "in RAM");
        return new("yes", outline) { Thing = TileShape.Paper, Note = place, Hue = HueOf(change.Transaction) };
    }

    private string ClientOf(string transaction) => explanation.Clients[transaction].Name;

    private Hue HueOf(string transaction) => ClientOf(transaction) == "c1" ? 0 : 2;

    /// <summary>A transaction's change of one account, which is not committed.</summary>
    private sealed record Change(string Transaction, long Dollars, bool IsPromised);

    /// <summary>The latest round of votes, and the coordinator's process that began it.</summary>
    private sealed record Ballot(string Transaction, Process? Collector)
    {
        public Dictionary<NodeId, bool> Votes { get; } = [];

        public bool? IsCommitted { get; set; }
    }
}
