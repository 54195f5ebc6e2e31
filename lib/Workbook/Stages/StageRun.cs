using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// One run of a stage's script. After each event it asks the stage for an explanation, judges new
/// answers, and checks the challenges. All its times are on the stage's clock.
/// </summary>
internal sealed class StageRun
{
    /// <summary>Every move repeats the run, and a stranger's link must not run forever.</summary>
    private const int MaxEvents = 30_000;

    private const int SecondsAfterLastMove = 6;

    /// <summary>
    /// A stage reads only the newest records. The limit also saves work, because a cluster records
    /// a replay only if the whole trace is kept.
    /// </summary>
    private static readonly TraceLimit RecentTrace = TraceLimit.Newest(10_000);

    private readonly Instant _startTime;
    private readonly List<ClientRequest> _openRequests = [];
    private readonly HashSet<int> _missedChallenges = [];
    private readonly StagePeople _people;
    private PlannedFault? _currentMove;
    private long _eventLimit;
    private long _recordsRead;
    private int _requestsRead;

    /// <param name="stage">The type of the stage.</param>
    /// <param name="script">The moves.</param>
    /// <param name="schedule">The schedule of a scenario; null for a run that a page shows.</param>
    /// <exception cref="FormatException">The script does not fit the stage.</exception>
    public StageRun(Type stage, StageScript script, Schedule? schedule = null)
    {
        Stage = (SystemStage)Activator.CreateInstance(stage)!;
        Script = script;
        if (script.DisabledRule != "") RequireKnown(script.DisabledRule, Stage.Rules.Select(rule => rule.Name), "rule");
        Stage.DisabledRule = script.DisabledRule;
        Stage.Inputs = script.Inputs;

        var needsTraceLimit = schedule is null || schedule.Trace == TraceLimit.Off;

        // A seed converts to its schedule.
        schedule ??= script.Seed;
        if (needsTraceLimit) schedule = schedule with { Trace = RecentTrace };
        Stage.BootedCluster = Stage.Boot(schedule);
        foreach (var input in script.Inputs.Keys) RequireKnown(input, Stage.InputsRead, "input");

        _people = new(Stage.PeopleAtMachines);
        Buttons = [.. Stage.Buttons];
        Run.Operations = [.. Buttons, .. Stage.PictureMoves];
        Challenges = [.. Stage.Challenges];

        _startTime = Run.Now;
        _eventLimit = Run.Events + MaxEvents;
        _recordsRead = Run.Trace.Total;
        _requestsRead = Run.Requests.Count;
        Lines.Add((TimeSpan.Zero, Stage.Introduction));
        foreach (var (fault, _) in script.Moves)
        {
            ValidateMove(fault);
            Run.Plan(fault with { At = _startTime.SinceStart + fault.At });
        }

        Run.BeforeFault += fault => _currentMove = fault;
        Run.AfterEach += OnEvent;

        // Challenges are checked after each event, but a toy has no events.
        if (Stage is Toy) CheckChallenges();
    }

    public SystemStage Stage { get; }

    public StageScript Script { get; }

    public IReadOnlyList<Challenge> Challenges { get; }

    /// <summary>The operations that have a button under their machine.</summary>
    public IReadOnlyList<ClientOperation> Buttons { get; }

    /// <summary>The sentences so far.</summary>
    public List<(TimeSpan At, string Text)> Lines { get; } = [];

    /// <summary>When each challenge was first met, by its index.</summary>
    public SortedDictionary<int, TimeSpan> MetChallenges { get; } = [];

    /// <summary>When and how a rule first stopped the reader, by the challenge's index.</summary>
    public SortedDictionary<int, (TimeSpan At, string Text)> PreventedChallenges { get; } = [];

    /// <summary>Each time that the chance for a challenge has passed, and why.</summary>
    public List<(TimeSpan At, int Challenge, string Why)> MissedChances { get; } = [];

    /// <summary>When and why the system became dead for good; null while it can recover.</summary>
    public (TimeSpan At, string Why)? Death { get; private set; }

    /// <summary>When a property broke; null while all hold.</summary>
    public TimeSpan? BrokenAt { get; private set; }

    /// <summary>The requests that wait for their answers.</summary>
    public IReadOnlyList<ClientRequest> OpenRequests => _openRequests;

    /// <summary>The request that each machine got an answer to last.</summary>
    public Dictionary<NodeId, ClientRequest> LastAnsweredByClient { get; } = [];

    public TimeSpan Now => ToStageTime(Run.Now);

    /// <summary>The script's end, or a while after its last move.</summary>
    public TimeSpan End => Script.Until ?? (Script.LastMoveTime + SecondsAfterLastMove * Stage.VirtualTimePerSecond);

    /// <summary>Whether the run can't go on: a property is broken, or it is too long.</summary>
    public bool IsOver => Stage.Violation is not null || Run.Events >= _eventLimit;

    private Simulation Run => Stage.Run;

    /// <summary>
    /// A scenario's violation; null if it passed. A failure that has only a message gets an unnamed
    /// property.
    /// </summary>
    public static Violation? ViolationOf(ScenarioRun scenario)
    {
        if (scenario.Violation is { } violation) return violation;
        if (scenario.Message is not { } sentence) return null;
        return new("", sentence) { Headline = scenario.Headline };
    }

    public TimeSpan ToStageTime(Instant time) => time - _startTime;

    /// <summary>Runs up to a time, or until the run is over.</summary>
    public void PlayTo(TimeSpan time)
    {
        try
        {
            if (time >= Now) Run.RunUntil(() => IsOver, time - Now);
        }
        catch (SimulationException failure)
        {
            Stage.Violation ??= ViolationOf(ScenarioRun.Of(failure, _startTime));
            OnEvent();
        }
    }

    /// <summary>Lifts the limit on events, for a run that no page has to repeat.</summary>
    public void LiftEventLimit() => _eventLimit = long.MaxValue;

    /// <summary>
    /// The run as a scenario. It never counts as a safety violation, because the shrinker would
    /// then drop messages, and here it should remove only moves.
    /// </summary>
    public ScenarioRun ToScenario() => Stage.BootedCluster.Verdict() with
    {
        Message = Stage.Violation?.Message,
        Property = Stage.Violation?.Property.Name,
        Violation = Stage.Violation,
        IsSafety = false,
    };

    private void OnEvent()
    {
        if (Run.Failure is { } failure) Stage.Violation ??= ViolationOf(ScenarioRun.Of(failure, _startTime));
        foreach (var record in Run.Trace.Since(_recordsRead)) ExplainRecord(record);

        var hasEffect = Run.Trace.Total > _recordsRead;
        if (Stage.CurrentSentences.Count == 0 && DescribeMove(_currentMove, hasEffect) is { } sentence)
            Stage.CurrentSentences.Add(sentence);
        _recordsRead = Run.Trace.Total;
        _currentMove = null;

        UpdateRequests();
        if (Stage.Violation is not null) BrokenAt ??= Now;
        if (Death is null && Stage.BootedCluster.UnrecoverableReason is { } why)
        {
            Death = (Now, why);
            Stage.CurrentSentences.Add(why);
        }

        if (Stage.CurrentSentences.Count > 0) Lines.Add((Now, string.Join(' ', Stage.CurrentSentences.Distinct())));
        Stage.CurrentSentences.Clear();
        CheckChallenges();
    }

    private void CheckChallenges()
    {
        for (var index = 0; index < Challenges.Count; index++)
        {
            if (Challenges[index].IsMet()) MetChallenges.TryAdd(index, Now);
            var isDecided = MetChallenges.ContainsKey(index) || PreventedChallenges.ContainsKey(index);
            var whyMissed = isDecided ? null : Challenges[index].WhyTooLate?.Invoke();
            if (whyMissed is null)
            {
                _missedChallenges.Remove(index);
                continue;
            }

            var isNewlyMissed = _missedChallenges.Add(index);
            if (isNewlyMissed) MissedChances.Add((Now, index, whyMissed));
        }
    }

    private void ExplainRecord(TraceRecord record)
    {
        if (Stage.Explain(record) is { } sentence) Stage.CurrentSentences.Add(sentence);
        for (var index = 0; index < Challenges.Count; index++)
        {
            if (Challenges[index].HowRulePrevents?.Invoke(record) is { } how)
                PreventedChallenges.TryAdd(index, (Now, how));
        }
    }

    private void UpdateRequests()
    {
        while (_requestsRead < Run.Requests.Count)
        {
            _openRequests.Add(Run.Requests[_requestsRead]);
            _requestsRead++;
        }

        while (_openRequests.Find(request => !request.IsOpen) is { } endedRequest)
        {
            _openRequests.Remove(endedRequest);
            var (client, name, _) = endedRequest.Operation;
            LastAnsweredByClient[client] = endedRequest;
            if (endedRequest.Answer is not { Length: > 0 } answer) continue;

            var isExplained = Stage.CurrentSentences.Count > 0 || Lines[^1].At == Now;
            if (!isExplained)
                Stage.CurrentSentences.Add(
                    $"{NameMachine(client)} gets its answer to “{name}”: {answer.TrimEnd('.')}.");
            Stage.Violation ??= Stage.Judge();
        }
    }

    /// <summary>Says what a move has really done. In a repeated run, that may be nothing.</summary>
    private string? DescribeMove(PlannedFault? move, bool hasEffect) => move switch
    {
        CrashFault crash when !hasEffect => $"{NameMachine(crash.Node)} is down already.",
        RestartFault restart when !hasEffect => $"{NameMachine(restart.Node)} is running already.",
        LostMessageFault lost when lost.Number > Run[lost.From].Links[lost.To].SentCount =>
            $"A later message from {lost.From} to {lost.To} will be lost.",
        LostMessageFault or HeldMessageFault { IsHeld: true } when !hasEffect =>
            "Nothing changes, because that message is not on its way.",
        HeldMessageFault when !hasEffect => "Nothing changes, because that message is not held back.",
        CrashFault crash => $"{NameMachine(crash.Node)} crashes and loses its memory. Nobody is told.",
        RestartFault restart => $"{NameMachine(restart.Node)} boots again. It knows only what is on its disk.",
        LinkFault link => link.IsCut ? DescribeCut(link) : DescribeHeal(link),
        LostMessageFault lost => $"A message from {lost.From} to {lost.To} is lost. Neither of them is told.",
        HeldMessageFault { IsHeld: true } held => $"A message from {held.From} to {held.To} is held back.",
        HeldMessageFault released => $"A message from {released.From} to {released.To} travels on.",
        _ => null,
    };

    private string DescribeCut(LinkFault link)
    {
        if (link.Other is { } other)
            return $"The link between {link.Node} and {other} is cut. Messages that are sent from now on are lost.";
        return Run[link.Node].IsUp
            ? $"{NameMachine(link.Node)} is cut off. It keeps running, but no new message gets in or out."
            : $"{NameMachine(link.Node)} is cut off. No new message gets in or out.";
    }

    private string DescribeHeal(LinkFault link)
    {
        if (link.Other is { } other)
        {
            return Run.Network.Connects(link.Node, other)
                ? $"The link between {link.Node} and {other} is healed."
                : $"{Stage.WhyPartitioned}, so {link.Node} can't reach {other}.";
        }

        var reachesAll = Run.Nodes.All(node => Run.Network.Connects(link.Node, node.Id));
        return reachesAll
            ? $"{NameMachine(link.Node)} is connected again."
            : $"{Stage.WhyPartitioned}, so {link.Node} can't reach the other side.";
    }

    /// <summary>
    /// A machine as the subject of a sentence. A lowercase word such as <c>master</c> can't begin
    /// one. For a person we name the computer, so that no sentence says “Alice crashes”.
    /// </summary>
    private string NameMachine(NodeId node)
    {
        if (_people.NameAt(node.Name) is not null) return $"{node}'s computer";

        var isWord = node.Name.All(char.IsLower);
        if (!isWord) return node.Name;
        return Stage.ShapeOf(node) == Shape.Person ? $"The computer of {node}" : $"The machine “{node}”";
    }

    private void ValidateMove(PlannedFault move)
    {
        if (Stage.AllowsOnlyDelays && move is CrashFault or LinkFault or LostMessageFault)
            throw new FormatException($"This stage only delays messages: leave out “{FaultText.Describe(move)}”.");
        NodeId[] machines = move switch
        {
            CrashFault crash => [crash.Node],
            RestartFault restart => [restart.Node],
            LinkFault link => [link.Node, link.Other ?? link.Node],
            LostMessageFault lost => [lost.From, lost.To],
            HeldMessageFault held => [held.From, held.To],
            _ => [],
        };
        foreach (var machine in machines) RequireKnown(machine.Name, Run.Nodes.Select(node => node.Id.Name), "machine");
        if (move is PlannedOperation)
            RequireKnown(FaultText.Describe(move), Run.Operations.Select(operation => $"{operation}"), "button");
    }

    private static void RequireKnown(string name, IEnumerable<string> knownNames, string kind)
    {
        if (knownNames.Contains(name)) return;
        var advice = knownNames.Any() ? $"choose from {Words.List(knownNames)}" : "leave it out";
        throw new FormatException($"This stage has no {kind} “{name}”: {advice}.");
    }
}
