using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// The picture of a <see cref="TransactionStage"/>: each account's coins, lock and promise, and
/// the coordinator's card with the votes.
/// </summary>
internal sealed class TransactionStagePicture(
    TransactionCluster bank, TransactionRules rules, TransactionStageExplanation explanation)
{
    /// <summary>The money in both accounts together.</summary>
    public const int Total = 2 * TransactionCluster.Initially;

    private const int MostCoins = 11, MostPerKind = 2;

    /// <summary>Each server's latest process. After a crash, it stands for the disk.</summary>
    private readonly Dictionary<string, TransactionServer> _servers =
        bank.Servers.ToDictionary(name => name, name => bank.ServerOn(name)!);

    /// <summary>Each server's latest change, until it commits. It may become a ghost.</summary>
    private readonly Dictionary<string, Change> _changes = [];

    private Ballot? _ballot;

    /// <summary>The balances that a committed audit has read, if their sum was wrong.</summary>
    public (long X, long Y)? WrongAudit { get; set; }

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
        StackView.Row(Machine("c1", Side.Above), Machine("tc", Side.Above), Machine("c2", Side.Above)),
        StackView.Row(Machine("A", Side.Below), Votes() with { Weight = 1.6 }, Machine("B", Side.Below)),
        StackView.Row(Account("A", WrongAudit?.X, isHalfLost), Account("B", WrongAudit?.Y, isHalfLost)));

    private static MachineView Machine(string name, Side words) => new(name, words) { Size = 48 };

    private static IEnumerable<Change> ChangesOf(TransactionServer server) => server.Copies.Select(copy =>
        new Change(copy.Writer!, copy.Number - Balance(server), server.Promises.Contains(copy.Writer)));

    private static TileView Coin(long dollars) =>
        new(dollars == 1 ? "$" : $"${dollars}", Finality.Final) { Hue = Hue.Gold };

    /// <summary>A large balance starts with a banknote, so that all coins fit.</summary>
    private static IEnumerable<TileView> Coins(long dollars) =>
        Enumerable.Range(0, (int)Math.Clamp(dollars, 0, MostCoins))
            .Select(place => Coin(place == 0 ? Math.Max(1, dollars - MostCoins + 1) : 1));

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
        var open = new TileView("?", Finality.Tentative) { Hue = Hue.Grey };
        var votes = bank.Servers.Select(server => _ballot?.Votes.TryGetValue(server, out var isYes) == true
            ? new(isYes ? "yes" : "no", inMemory) { Note = isGone ? null : server }
            : open with { Note = server });
        var decision = _ballot?.IsCommitted switch
        {
            null => open with { Note = "decision" },
            false => new("abort") { Note = "decision", Hue = Hue.Grey },
            true when rules.ForceDecision => new("commit", Finality.Final) { Note = "on disk" },
            true => new("commit", inMemory) { Note = isGone ? null : "in RAM" },
        };
        return new("The votes", StackView.Row([.. votes, decision with { Weight = 1.8 }]))
        {
            Hue = _ballot is null ? Hue.Grey : HueOf(_ballot.Transaction),
        };
    }

    private PanelView Account(string name, long? audited, bool isHalfLost)
    {
        var (server, isUp) = (_servers[name], bank.Run[name].IsUp);
        var open = ChangesOf(server).Where(change => isUp || (change.IsPromised && rules.ForcePrepared)).ToList();
        var changes = open.TakeLast(MostPerKind).Select(change => (change, Finality.Tentative)).ToList();
        if (open.Count == 0 && _changes.TryGetValue(name, out var lost)) changes.Add((lost, Finality.Lost));
        var balance = new TileView($"{server.Records.Keys.First()} = {Balance(server)}")
        {
            Hue = Hue.Grey,
            IsRinged = isHalfLost,
        };
        var audit = audited is null ? null : new TileView($"audit saw {audited}") { Hue = 2, IsRinged = true };

        // A dollar that is about to leave is one of the account's coins.
        var kept = Balance(server) + Math.Min(0, open.FirstOrDefault()?.Dollars ?? 0);
        var coins = Coins(kept).Concat(changes.Select(ChangeTile));
        var promises = changes.Where(shown => shown.change.IsPromised).Select(PromiseTile);
        var facts = (isUp ? Locks(server) : []).Concat(promises).Append(audit).OfType<TileView>();
        var beside = StackView.Column(facts.Select(fact => fact with { IsSmall = true })) with { Wraps = true };
        return new("", StackView.Column(
            StackView.Row(balance, beside) with { Wraps = true },
            StackView.Row(coins) with { Wraps = true, Description = $"{Balance(server)} dollars" }));
    }

    private IEnumerable<TileView> Locks(TransactionServer server) =>
    [
        .. server.Held.Select(held => Client(held.Holder, Finality.Final, "has lock")),
        .. server.Waiting.Take(MostPerKind).Select(waiter => Client(waiter, Finality.Tentative, "waits")),
    ];

    private TileView Client(string transaction, Finality finality, string verb) =>
        new($"{explanation.Clients[transaction]} {verb}", finality) { Hue = HueOf(transaction) };

    private TileView ChangeTile((Change Change, Finality Finality) shown) =>
        new($"{shown.Change.Dollars:+0;−0}", shown.Finality) { Hue = HueOf(shown.Change.Transaction) };

    private TileView PromiseTile((Change Change, Finality Finality) shown) =>
        shown.Finality == Finality.Lost ? new("yes is gone") { Hue = Hue.Grey }
        : rules.ForcePrepared ? new("yes, on disk", Finality.Final) { Hue = HueOf(shown.Change.Transaction) }
        : new("yes, in RAM", Finality.Tentative) { Hue = HueOf(shown.Change.Transaction) };

    private Hue HueOf(string transaction) => explanation.Clients[transaction] == "c1" ? 0 : 2;

    /// <summary>A transaction's change of one account, which is not committed.</summary>
    private sealed record Change(string Transaction, long Dollars, bool IsPromised);

    /// <summary>The latest round of votes, and the coordinator's process that began it.</summary>
    private sealed record Ballot(string Transaction, Process? Collector)
    {
        public Dictionary<NodeId, bool> Votes { get; } = [];

        public bool? IsCommitted { get; set; }
    }
}
