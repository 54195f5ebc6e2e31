using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>
/// The events of a run, with the stamps of four kinds of clocks. The reader picks an event, and
/// sees its past, its future and the events that are concurrent with it.
/// </summary>
public sealed class HappensBeforeToy : Toy
{
    private const int PurchaseRun = 0;
    private const int ElectionRun = 1;
    private const int FirstChoice = 0;
    private const string NoEvent = "";
    private const string PickedEventInput = "event";

    private static readonly string[] RunNames = ["a purchase in a web shop", "an election in Raft"];
    private static readonly string[] ClockNames = ["wall clocks", "plain counters", "Lamport clocks", "vector clocks"];

    private Simulation _run = null!;
    private IReadOnlyList<StampedEvent> _events = [];
    private StampedEvent? _pickedEvent;
    private ClockKind _clockKind;
    private int _runNumber;

    private enum ClockKind
    {
        Wall,
        Counters,
        Lamport,
        Vector,
    }

    /// <inheritdoc/>
    protected internal override string Title => "Which event came first?";

    /// <inheritdoc/>
    protected internal override string FreePlayPrompt => "Press an event to see its past and its future.";

    /// <inheritdoc/>
    protected internal override string Introduction => _pickedEvent is null
        ? "Each circle is an event, and each arrow is a message."
        : DescribePastAndFuture(_pickedEvent);

    /// <inheritdoc/>
    protected internal override Scoreboard Score => new(
        "A cause has a lower stamp than its effect.", !MisorderedMessages.Any(),
        ($"{MisorderedMessages.Count()}", "stamped too low"));

    /// <inheritdoc/>
    protected internal override StageView Picture => new EventsView(
        [.. _run.Nodes.Select(node => node.Id.Name)],
        [.. _events.Select(DrawEvent)],
        [.. Messages.Select(message => (NameOf(message.Send), NameOf(message.Receipt), LabelOf(message.Send)))],
        PickedEventInput);

    /// <inheritdoc/>
    protected internal override StageView Controls => StackView.Column(
        new SliderView("clocks", "Stamps", (int)_clockKind, FirstChoice, ClockNames),
        new SliderView("run", "Run", _runNumber, FirstChoice, RunNames));

    /// <inheritdoc/>
    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("Stamps for a purchase",
            CreateStep(button: "", ClockKind.Wall, NoEvent, "A message arrives before it is sent.",
                "Three servers stamp each event with their own clock, in milliseconds. The stock server’s clock is "
                + "slow. In a log sorted by these stamps, **event c comes before its cause, event a.**"),
            CreateStep("Follow the messages", ClockKind.Wall, "e", "Messages order events without a clock.",
                "A chain of steps and messages leads from event a to event e. We say that the first **happens "
                + "before** the second. No chain links e and f, so those two are **concurrent**."),
            CreateStep("Count events instead", ClockKind.Counters, NoEvent, "Counting alone fails, too.",
                "Each server now numbers its own events. The bank is busy, and sends “paid” as its fourth event. "
                + "The shop receives it as its third."),
            CreateStep("Add one rule", ClockKind.Lamport, "e", "Every cause has the lower stamp.",
                "A message carries its stamp, and **the receiver’s counter jumps past it.** This is a **Lamport "
                + "clock**. But a lower stamp proves nothing: f has 2 and e has 3, yet they are concurrent."),
            CreateStep("Use three counters", ClockKind.Vector, "e", "Vectors reveal concurrency.",
                "A **vector clock** counts an event’s past on each server. e has [1,2,0], and f has [2,0,0]. Each "
                + "is ahead of the other in one place, so they are concurrent.")),
    ];

    /// <inheritdoc/>
    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("find an event that is concurrent with seven others", IsPickConcurrentWithSeven)
        {
            StartingScript = ScriptOf(ClockKind.Lamport, NoEvent),
            Hint = "Look for a server that neither sends nor receives for a long time.",
            Lesson = "Between sending “buy” and receiving “paid”, the shop hears nothing. It can’t tell whether "
                + "f came before or after any event on the other servers.",
            SolutionScript = ScriptOf(ClockKind.Lamport, "f"),
        },
        new("find the first event that knows of all three servers", IsPickFirstToKnowAllServers)
        {
            StartingScript = ScriptOf(ClockKind.Vector, NoEvent),
            Hint = "Its vector has no 0.",
            Lesson = "The bank has never heard from the shop itself. It knows of the purchase through the stock "
                + "server, because a message carries its sender’s whole past.",
            SolutionScript = ScriptOf(ClockKind.Vector, "g"),
        },
        new("find a vote that the new leader did not wait for", IsPickUnneededVote)
        {
            StartingScript = ScriptOf(ClockKind.Vector, NoEvent, ElectionRun),
            Hint = "The leader’s first entry shows that it has won. Which vote is not in that send’s past?",
            Lesson = "A majority is enough. The slower vote is concurrent with the leader’s victory, so it can’t be "
                + "one of its causes.",
            SolutionScript = ScriptOf(ClockKind.Vector, "f", ElectionRun),
        },
    ];

    private IEnumerable<(StampedEvent Send, StampedEvent Receipt)> Messages =>
        from send in _events
        where send.Record.Kind == TraceKind.Sent
        join receipt in _events on send.Record.MessageId equals receipt.Record.MessageId
        where receipt.Record.Kind == TraceKind.Delivered
        select (send, receipt);

    /// <summary>
    /// The messages whose receipt is not stamped after their send. All four clocks rise within a
    /// server, so only a message can put an effect before its cause.
    /// </summary>
    private IEnumerable<(StampedEvent Send, StampedEvent Receipt)> MisorderedMessages =>
        Messages.Where(message => !IsStampedBefore(message.Send, message.Receipt));

    /// <inheritdoc/>
    protected override void Compute()
    {
        _runNumber = ReadInput("run", PurchaseRun, FirstChoice, RunNames.Length - 1);
        _clockKind = (ClockKind)ReadInput("clocks", (int)ClockKind.Vector, FirstChoice, ClockNames.Length - 1);
        _run = _runNumber == ElectionRun
            ? new RaftCluster(servers: 3).StartElection("s2").RunFor(10.Milliseconds()).Run
            : ClockScenarios.PlayPurchase();
        var records = _run.Trace.Records.Where(record => _runNumber != ElectionRun || IsPartOfElection(record));
        _events = LogicalClocks.Stamp(records, new() { MergeOnReceive = _clockKind != ClockKind.Counters });

        // If the reader has switched runs, this run may lack the picked event. Then none is picked.
        var name = ReadInput(PickedEventInput, NoEvent);
        _pickedEvent = _events.FirstOrDefault(stamped => NameOf(stamped) == name);
    }

    /// <summary>The election ends with the leader's first entry, before the replies.</summary>
    private static bool IsPartOfElection(TraceRecord record) =>
        record.Message is RequestVote or RequestVoteReply or AppendEntries;

    private static string ScriptOf(ClockKind clockKind, string pickedEvent, int run = PurchaseRun) =>
        $"seed 1; set run {run}; set clocks {(int)clockKind}; set event {pickedEvent}";

    private static GuidedStep CreateStep(
        string button, ClockKind clockKind, string pickedEvent, string headline, string text) =>
        new(headline, text) { ButtonLabel = button, Script = ScriptOf(clockKind, pickedEvent) };

    private bool IsPickConcurrentWithSeven()
    {
        if (_runNumber != PurchaseRun || _pickedEvent is null) return false;
        return _events.Count(_pickedEvent.IsConcurrentWith) == 7;
    }

    private bool IsPickFirstToKnowAllServers()
    {
        if (_runNumber != PurchaseRun || _pickedEvent is null) return false;
        return _pickedEvent == _events.First(stamped => stamped.Vector.Entries.Count == 3);
    }

    private bool IsPickUnneededVote()
    {
        if (_runNumber != ElectionRun || _pickedEvent is not { Record.Message: RequestVoteReply }) return false;

        var firstSendAsLeader = _events.First(stamped => stamped.Record.Message is AppendEntries);
        return !_pickedEvent.HappensBefore(firstSendAsLeader);
    }

    private bool IsStampedBefore(StampedEvent first, StampedEvent second) =>
        _clockKind == ClockKind.Vector ? first.HappensBefore(second) : ScalarStampOf(first) < ScalarStampOf(second);

    private string DescribePastAndFuture(StampedEvent stamped)
    {
        var past = ListEventNames(other => other.HappensBefore(stamped));
        var future = ListEventNames(stamped.HappensBefore);
        var concurrentEvents = ListEventNames(stamped.IsConcurrentWith);
        return $"At {NameOf(stamped)}, {DescribeEvent(stamped)}. Its past: {past}. "
            + $"Its future: {future}. Concurrent with it: {concurrentEvents}.";
    }

    private EventView DrawEvent(StampedEvent stamped)
    {
        int[] past = [.. _run.Nodes.Select(node => (int)stamped.Vector[node.Id])];
        var lane = _run.Nodes.ToList().FindIndex(node => node.Id == stamped.Record.Node);
        var stamp = _clockKind == ClockKind.Vector ? string.Join(',', past) : $"{ScalarStampOf(stamped)}";
        return new(NameOf(stamped), lane, past, stamp)
        {
            IsRinged = MisorderedMessages.Any(message => message.Send == stamped || message.Receipt == stamped),
            Description = $"{NameOf(stamped)}: {DescribeEvent(stamped)}",
        };
    }

    private double ScalarStampOf(StampedEvent stamped)
    {
        if (_clockKind != ClockKind.Wall) return stamped.Lamport;

        var localTime = stamped.Record.Time + _run[stamped.Record.Node].Clock.Offset;
        return Math.Round(localTime.SinceStart.TotalMilliseconds, 1);
    }

    private string NameOf(StampedEvent stamped)
    {
        var earlierEventCount = _events.TakeWhile(other => other != stamped).Count();
        var letter = (char)('a' + earlierEventCount);
        return letter.ToString();
    }

    private string ListEventNames(Func<StampedEvent, bool> isIncluded) =>
        _events.Any(isIncluded) ? string.Join(", ", _events.Where(isIncluded).Select(NameOf)) : "nothing";

    private string DescribeEvent(StampedEvent stamped) =>
        $"{stamped.Record.Node} {ClockScenarios.DescribeAction(stamped.Record, _run.View)}";

    private string LabelOf(StampedEvent send) => _run.View.Label(send.Record.Message!);
}
