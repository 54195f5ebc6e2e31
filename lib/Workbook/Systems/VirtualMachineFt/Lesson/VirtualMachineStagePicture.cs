using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// The picture of a <see cref="VirtualMachineStage"/>: the same virtual machine twice, step beside
/// step. Each log entry is an arrow between them. The clients stand beside their tickets.
/// </summary>
/// <param name="cluster">The pair, while both computers are still up.</param>
internal sealed class VirtualMachineStagePicture(FtCluster cluster)
{
    private const int StepsShown = 3;
    private const int MaxTickets = 2;
    private const int FirstTicket = 11;
    private const int ClientCount = 2;
    private const int AliceHue = 2;
    private const int BobHue = 1;

    /// <summary>The address of the counter's table of replies, with a word per client.</summary>
    private const int ReplyTableAddress = 6;

    private static readonly StackView Spacer = StackView.Row() with { Weight = 1 };

    /// <summary>Each computer's latest process. After a crash, it shows what was lost.</summary>
    private readonly Dictionary<NodeId, Hypervisor> _servers =
        cluster.Servers.ToDictionary(name => name, name => cluster[name]);
    private readonly List<(NodeId Client, int Number)> _tickets = [];
    private readonly Dictionary<(Hypervisor Server, int Number), Step> _steps = [];

    /// <summary>Whether a computer has asked to go live while both were up.</summary>
    private bool _isContested;

    /// <summary>Whether each computer believes that it is the only server.</summary>
    public bool IsSplitBrain => _servers.Values.Count(server => IsUp(server) && server.Role == FtRole.Live) > 1;

    /// <summary>The number that was given out twice, if any. That ends the run.</summary>
    private int? DuplicateNumber
    {
        get
        {
            if (_tickets.Count == 0) return null;
            var lastNumber = _tickets[^1].Number;
            var isDuplicate = _tickets.Count(ticket => ticket.Number == lastNumber) > 1;
            return isDuplicate ? lastNumber : null;
        }
    }

    /// <summary>
    /// The counter in a computer's virtual machine: the first word of its memory.
    /// </summary>
    public static int CounterOf(Hypervisor server) => server.Guest!.Words[0];

    /// <summary>Notes a computer's new process, and the steps of its counter.</summary>
    public void ObserveServer(Hypervisor server)
    {
        _servers[server.Self] = server;
        _isContested |= server.IsAskingToGoLive && _servers.Values.All(IsUp);
        foreach (var (number, step) in ReadLatestSteps(server)) _steps.TryAdd((server, number), step);
    }

    /// <summary>Whether a computer is the primary, or was when it stopped.</summary>
    public bool WasPrimary(NodeId computer) => _servers[computer].Role == FtRole.Primary;

    /// <summary>Asks for the next number, and notes the answer.</summary>
    public async Task<string> RequestTicket(Process client)
    {
        var number = await ((FtClient)client).Request();
        _tickets.Add((client.Self, number));
        return $"{number}";
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        var holds = violation is null;
        if (violation is not null && DuplicateNumber is null) return new(violation.Property.Definition, holds);

        var ticketFigure = ($"{_tickets.Count}", _tickets.Count == 1 ? "ticket" : "tickets");
        var repeatFigure = (holds ? "0" : "1", "repeated");
        return new("No number is given out twice.", holds, ticketFigure, repeatFigure);
    }

    public StageView Draw()
    {
        var left = _servers["s1"];
        var right = _servers["s2"];
        var highestNumber = _servers.Values.Max(server => server.Guest is null ? 0 : CounterOf(server));
        var firstNumber = Math.Max(FirstTicket, highestNumber - StepsShown + 1);
        int[] numbers = [.. Enumerable.Range(firstNumber, StepsShown)];

        var computers = StackView.Row(DrawMachine("s1"), Spacer with { Weight = 0.5 }, DrawMachine("s2"));
        var guests = StackView.Row(DrawGuest(left, numbers), DrawComparison(left, right), DrawGuest(right, numbers));
        var arrows = numbers.Select(number => DrawLogArrow(left, right, number) ?? DrawLogArrow(right, left, number));
        return StackView.Column(
        [
            DrawClientsAndDisk() with { Weight = 1 },
            new GapView(),
            computers with { Weight = 0 },
            guests with { Weight = 0 },
            .. arrows,
        ]);
    }

    private StackView DrawClientsAndDisk() => StackView.Row(
        DrawTickets("c1"),
        DrawMachine("c1") with { Weight = 0.7 },
        DrawMachine("disk") with { Weight = 0.7, WaitsForFreePlay = !_isContested },
        DrawMachine("c2") with { Weight = 0.7 },
        DrawTickets("c2"));

    private static MachineView DrawMachine(string name) => new(name) { Size = 46, IsQuiet = true };

    private static string KeyOf(Hypervisor server, int number) => $"{number} on {server.Self}";

    /// <summary>
    /// Reads each client's latest ticket from the guest's memory. The guest keeps no older ones, so
    /// <see cref="ObserveServer"/> collects them.
    /// </summary>
    private static IEnumerable<(int Number, Step Step)> ReadLatestSteps(Hypervisor server)
    {
        if (server.Guest is not { } guest) yield break;
        for (var client = 1; client <= ClientCount; client++)
            yield return (guest.Words[ReplyTableAddress + client], new Step(client, server.Role));
    }

    private Step? StepOf(Hypervisor server, int number) => _steps.GetValueOrDefault((server, number))
        ?? ReadLatestSteps(server).FirstOrDefault(latest => latest.Number == number).Step;

    private bool IsUp(Hypervisor server) => cluster.Run[server.Self].Process == server;

    private bool HasRunningGuest(Hypervisor server) => IsUp(server) && server.Guest is not null;

    private StackView DrawTickets(NodeId client)
    {
        var duplicateNumber = DuplicateNumber;
        var tickets = _tickets.Where(ticket => ticket.Client == client)
            .Select(ticket => new TicketView($"{ticket.Number}") { IsRinged = ticket.Number == duplicateNumber })
            .ToList();

        // A ringed ticket comes last, so that it stays in sight.
        var visibleTickets = tickets.OrderBy(ticket => ticket.IsRinged).TakeLast(MaxTickets);
        var pile = StackView.Row(visibleTickets) with { Wraps = true, TurnsOnPhone = true, Weight = 0 };
        return client == "c1" ? StackView.Row(Spacer, pile) : StackView.Row(pile, Spacer);
    }

    private PanelView DrawGuest(Hypervisor server, int[] numbers)
    {
        var isRunning = HasRunningGuest(server);
        var counter = new TileView(server.Guest is null ? "empty" : $"{CounterOf(server)}")
        {
            Finality = isRunning ? Finality.Final : Finality.Plain,
            Note = IsUp(server) ? "counter" : "counter is lost",
            Hue = Hue.Gray,
            IsLarge = true,
        };
        var steps = numbers.Select(number => DrawStep(server, number));
        return new("", StackView.Column([counter, .. steps]))
        {
            Hue = Hue.Gray,
            Finality = isRunning ? Finality.Final : Finality.Lost,
            IsRinged = IsSplitBrain,
        };
    }

    private TileView DrawStep(Hypervisor server, int number)
    {
        if (StepOf(server, number) is not { } step)
        {
            // The counter has passed this number, so the step came with a clone of the machine.
            var isCopied = server.Guest is not null && number < CounterOf(server);
            return new(isCopied ? $"{number}" : "") { Key = KeyOf(server, number), Hue = Hue.Gray, IsHatched = true };
        }

        var lastReleasedNumber = CounterOf(server) - server.HeldOutputs;
        var isHeld = number > lastReleasedNumber && !_tickets.Contains(($"c{step.Client}", number));
        var heldText = IsUp(server) ? $"{number} is held back" : $"{number} never left";
        var text = isHeld ? heldText : $"{number} for c{step.Client}";
        var clientHue = step.Client == 1 ? AliceHue : BobHue;
        return new(text, isHeld ? Finality.Tentative : Finality.Plain)
        {
            Key = KeyOf(server, number),
            Hue = IsUp(server) ? clientHue : Hue.Gray,
        };
    }

    private StackView DrawComparison(Hypervisor left, Hypervisor right) =>
        StackView.Column(DrawEqualitySign(left, right)) with { Weight = 0.5 };

    private TileView? DrawEqualitySign(Hypervisor left, Hypervisor right)
    {
        if (!_servers.Values.All(HasRunningGuest)) return null;

        var areInStep = CounterOf(left) == CounterOf(right) && !IsSplitBrain;
        return areInStep
            ? new TileView("=") { Note = "in step", Hue = Hue.Good, IsLarge = true }
            : new TileView("≠") { Note = "apart", Hue = Hue.Gray, IsLarge = true };
    }

    /// <summary>A log entry is dashed until the backup has taken the same step.</summary>
    private LinkView? DrawLogArrow(Hypervisor primary, Hypervisor backup, int number)
    {
        if (StepOf(primary, number) is not { Role: FtRole.Primary } step) return null;
        var arrow = new LinkView(KeyOf(primary, number), KeyOf(backup, number), LinkStyle.Arrow) { Width = 3 };
        var isReplayed = StepOf(backup, number) == new Step(step.Client, FtRole.Backup);
        if (isReplayed) return arrow with { Hue = Hue.Gray };

        var canArrive = IsUp(primary) && IsUp(backup) && cluster.Run.Network.Connects(primary.Self, backup.Self);
        return arrow with { Style = LinkStyle.Dashed, Hue = canArrive ? Hue.Gray : Hue.Bad };
    }

    /// <summary>
    /// One increment of a counter: the client that asked for it, and the computer's role then.
    /// </summary>
    private sealed record Step(int Client, FtRole Role);
}
