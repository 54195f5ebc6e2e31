using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// The picture of a <see cref="TransactionStage"/>: under each server, its account's coins, lock
/// and promise. Under the coordinator, its clipboard with the two phases.
/// </summary>
internal sealed class TransactionStagePicture(
    TransactionCluster bank, TransactionRules rules, TransactionCaptions captions)
{
    /// <summary>The money in both accounts together.</summary>
    public const int TotalDollars = 2 * TransactionCluster.InitialValue;

    /// <summary>
    /// Each server's latest process. While the server is down, the picture shows the records of
    /// that process as the contents of the disk.
    /// </summary>
    private readonly Dictionary<string, TransactionServer> _servers =
        bank.Servers.ToDictionary(name => name, name => bank.ServerOn(name)!);

    /// <summary>Each server's latest change, until it commits. A lost change stays here.</summary>
    private readonly Dictionary<string, Change> _changesByServer = [];

    private Ballot? _ballot;

    /// <summary>The balances that a committed audit has read, if their sum was wrong.</summary>
    public (long X, long Y)? WrongAudit { get; set; }

    private bool IsC2Idle => bank.Run.Requests.All(request => request.Operation.Client != "c2");

    public static long BalanceOf(TransactionServer server) => server.Records.Values.First().Number;

    /// <summary>Remembers what a crash or an abort would erase.</summary>
    public void Observe(TraceRecord record)
    {
        if (record.Node == TransactionCluster.Coordinator) ObserveCoordinator(record);
        foreach (var name in bank.Servers)
        {
            if (bank.ServerOn(name) is not { } server) continue;
            _servers[name] = server;

            // A change has committed once its transaction is the account's last writer.
            var lastWriter = server.Records.Values.First().Writer;
            if (ChangesOf(server).LastOrDefault() is { } change) _changesByServer[name] = change;
            else if (_changesByServer.GetValueOrDefault(name)?.Transaction == lastWriter) _changesByServer.Remove(name);
        }
    }

    public Scoreboard CreateScoreboard(Violation? violation)
    {
        var sum = _servers.Values.Sum(BalanceOf);
        var isCorrect = violation is null;
        var isMoneyRight = WrongAudit is null && sum == TotalDollars;
        if (!isCorrect && isMoneyRight) return new("Transactions act as if they took turns.", isCorrect);
        return new($"x and y add up to {TotalDollars}.", isCorrect, ($"{TotalDollars}", "at first"), DescribeSum());

        (string Value, string Label) DescribeSum()
        {
            if (WrongAudit is { } audit) return ($"{audit.X + audit.Y}", "in the audit");
            if (sum != TotalDollars && isCorrect) return ("?", "half done");
            return ($"{sum}", "now");
        }
    }

    public StageView Draw(bool isHalfLost)
    {
        var alice = DrawClient("c1");
        var bob = DrawClient("c2") with { WaitsForFreePlay = IsC2Idle };

        // The empty rows are margins on both sides.
        var clients = StackView.Row(StackView.Row(), alice, bob, StackView.Row());

        var serverA = DrawMachine("A", DrawAccount("A", WrongAudit?.X, isHalfLost));
        var coordinator = DrawMachine(TransactionCluster.Coordinator, DrawClipboard()) with { Weight = 0.9 };
        var serverB = DrawMachine("B", DrawAccount("B", WrongAudit?.Y, isHalfLost));
        var servers = StackView.Row(serverA, coordinator, serverB) with { Weight = 1 };
        return StackView.Column(clients, new GapView(), servers);
    }

    private static MachineView DrawClient(string name) => new(name, Side.Above) { Size = 40, Weight = 6 };

    private static StackView DrawMachine(string machine, PanelView panel) =>
        StackView.Column(new MachineView(machine) { Size = 44 }, panel with { Weight = 1 });

    private static IEnumerable<Change> ChangesOf(TransactionServer server)
    {
        foreach (var cell in server.UncommittedWrites)
        {
            var transaction = cell.Writer!;
            var dollars = cell.Number - BalanceOf(server);
            yield return new Change(
                transaction, dollars, IsPromised: server.PreparedTransactions.Contains(transaction));
        }
    }

    private static TileView DrawBlankPaper(string note) =>
        new("") { Thing = TileShape.Paper, Note = note, Hue = Hue.Gray };

    private void ObserveCoordinator(TraceRecord record)
    {
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, Prepare prepare) when prepare.Transaction != _ballot?.Transaction:
                _ballot = new(prepare.Transaction, bank.Run[record.Node].Process);
                break;
            case (TraceKind.Delivered, Vote vote) when _ballot?.Coordinator == bank.Run[record.Node].Process:
                _ballot?.Votes.TryAdd(record.Peer, vote.IsYes);
                break;
            case (TraceKind.Sent, Decide decide) when decide.Transaction == _ballot?.Transaction:
                _ballot.IsCommitted = decide.IsCommitted;
                break;
        }
    }

    /// <summary>The votes are only in memory, so a crash shows them as lost.</summary>
    private PanelView DrawClipboard()
    {
        var hasCrashed = _ballot?.Coordinator != bank.Run[TransactionCluster.Coordinator].Process;
        var memoryFinality = hasCrashed ? Finality.Lost : Finality.Plain;
        var votes = bank.Servers.Select(DrawVote);
        var decision = _ballot?.IsCommitted switch
        {
            null => new TileView("?", Finality.Tentative) { Hue = Hue.Gray },
            false => new("abort") { Hue = Hue.Gray },
            true when rules.ForceDecision => new("commit", Finality.Final) { Note = "on disk" },
            true => new("commit", memoryFinality) { Note = hasCrashed ? null : "in RAM" },
        };
        var phases = StackView.Column(
            DrawPhase("1. Vote", StackView.Row(votes)), DrawPhase("2. Decide", decision with { IsLarge = true }));
        return new("", phases with { Wraps = true, Weight = 1 })
        {
            Furniture = PanelShape.Clipboard,
            Hue = _ballot is null ? Hue.Gray : HueOf(_ballot.Transaction),
        };

        TileView DrawVote(string server)
        {
            if (_ballot is null || !_ballot.Votes.TryGetValue(server, out var isYes))
                return DrawBlankPaper(server) with { Text = "?" };
            return new(isYes ? "yes" : "no", memoryFinality) { Thing = TileShape.Paper, Note = server };
        }

        static StackView DrawPhase(string title, StageView content)
        {
            var heading = new TextView($"**{title}**") { Weight = 0 };
            return StackView.Row(heading, content) with { TurnsOnPhone = true };
        }
    }

    /// <summary>A server shows its open change, or else the one that it has lost.</summary>
    private PanelView DrawAccount(string name, long? auditedBalance, bool isHalfLost)
    {
        var server = _servers[name];
        var isUp = bank.Run[name].IsUp;
        var openChange = ChangesOf(server).FirstOrDefault(change => isUp || IsOnDisk(change));
        var shownChange = openChange ?? _changesByServer.GetValueOrDefault(name);
        var finality = openChange is null ? Finality.Lost : Finality.Tentative;
        var balance = new TileView($"{server.Records.Keys.First()} = {BalanceOf(server)}")
        {
            Note = auditedBalance is null ? null : $"audit saw {auditedBalance}",
            Hue = Hue.Gold,
            IsLarge = true,
            IsRinged = isHalfLost || auditedBalance is not null,
        };

        // A dollar that is about to leave is one of the account's coins.
        var leavingDollars = openChange is { Dollars: < 0 } ? -openChange.Dollars : 0;
        var coins = new CoinsView(BalanceOf(server) - leavingDollars)
        {
            Room = Math.Max(TransactionCluster.InitialValue + 1, _servers.Values.Max(BalanceOf)),
            Loose = shownChange is null
                ? null
                : new($"{shownChange.Dollars:+0;−0}", finality) { Hue = HueOf(shownChange.Transaction) },
            Description = $"{BalanceOf(server)} dollars",
        };
        var lockAndVote = StackView.Row(DrawLock(isUp ? server : null), DrawPromise(shownChange, finality));
        var facts = StackView.Column(balance, lockAndVote);
        var cells = StackView.Row(coins, facts with { Weight = 0 });
        return new("", cells with { TurnsOnPhone = true, Weight = 1 });
    }

    private bool IsOnDisk(Change change) => change.IsPromised && rules.ForcePrepared;

    private TileView DrawLock(TransactionServer? server)
    {
        if (server?.HeldLocks.FirstOrDefault().Holder is not { } holder)
            return new("") { Thing = TileShape.Unlocked, Note = "no lock", Hue = Hue.Gray };

        var waiter = server.LockWaiters.FirstOrDefault();
        return new(ClientOf(holder), Finality.Final)
        {
            Thing = TileShape.Lock,
            Note = waiter is null ? "locked" : $"{ClientOf(waiter)} waits",
            Hue = HueOf(holder),
        };
    }

    private TileView DrawPromise(Change? change, Finality finality)
    {
        if (change is not { IsPromised: true }) return DrawBlankPaper("vote");
        if (finality == Finality.Lost) return DrawYes(Finality.Lost, "gone");
        return rules.ForcePrepared ? DrawYes(Finality.Final, "on disk") : DrawYes(Finality.Tentative, "in RAM");

        TileView DrawYes(Finality outline, string place) =>
            new("yes", outline) { Thing = TileShape.Paper, Note = place, Hue = HueOf(change.Transaction) };
    }

    private string ClientOf(string transaction) => captions.ClientsByTransaction[transaction].Name;

    private Hue HueOf(string transaction) => ClientOf(transaction) == "c1" ? 0 : 2;

    /// <summary>A transaction's change of one account, which is not committed.</summary>
    private sealed record Change(string Transaction, long Dollars, bool IsPromised);

    /// <summary>The latest round of votes, and the coordinator's process that began it.</summary>
    private sealed record Ballot(string Transaction, Process? Coordinator)
    {
        public Dictionary<NodeId, bool> Votes { get; } = [];

        public bool? IsCommitted { get; set; }
    }
}
