using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// One run of an exploration's script, for a viewer who adds faults by hand. These <em>moves</em>
/// change nothing before their time, and deadlines count from the last of them.
/// </summary>
public sealed class Playback
{
    private const int EventsAfterLastMove = 3_000;
    private const int TimeoutsAfterLastMove = 8;
    private const int MaxJudgedCalls = 100;

    private readonly Exploration _check;
    private readonly IReadOnlyList<PlannedFault> _moves;
    private readonly FaultModel _model;
    private readonly ScriptLog _log;
    private readonly HashSet<long> _held = [];
    private HistoryRecorder? _calls;
    private bool _hasNewAnswer;
    private long _eventsLeft = EventsAfterLastMove;

    /// <summary>Prepares a run. Subscribe to its events, and call <see cref="Play"/>.</summary>
    /// <param name="check">The result of <c>Explore.Runs</c> or <c>Explore.Histories</c>.</param>
    /// <param name="schedule">For example, the result of <see cref="ChooseSchedule"/>.</param>
    /// <param name="moves">Crashes, restarts, and faults of links and of single messages.</param>
    /// <exception cref="ArgumentException">The exploration has no script.</exception>
    public Playback(Exploration check, Schedule schedule, params IReadOnlyList<PlannedFault> moves)
    {
        Script = check.Script ?? throw new ArgumentException("Use Explore.Runs or Explore.Histories.", nameof(check));
        _check = check;
        _moves = moves;
        Run = ScenarioRun.CreateRun(schedule with { Trace = TraceLimit.Unlimited });
        _model = new(Run);
        _log = new(Run);
        if (check.Counterexample is { IsStuck: false } failed) _eventsLeft += failed.Run.Events;
    }

    /// <summary>Follows each event, with its node; null if any node may have changed.</summary>
    public event Action<Node?>? Changed;

    /// <summary>Reports each operation of the history when it begins, and when it ends.</summary>
    public event Action<Operation>? Called;

    /// <summary>The script that is played.</summary>
    public Delegate Script { get; }

    /// <summary>The run, with its whole trace.</summary>
    public Simulation Run { get; }

    /// <summary>The reason why the script has stopped without a verdict; usually null.</summary>
    public string? Error { get; private set; }

    /// <summary>Whether the run was stopped, because it had thousands of events.</summary>
    public bool IsTooLong => _eventsLeft < 0;

    /// <summary>The moves that no <see cref="Swarm"/> allows; none without a swarm.</summary>
    public IReadOnlyList<PlannedFault> ExcessMoves => _model.ListExcessMoves();

    /// <summary>The counterexample, or else a short good run; null if none can be played.</summary>
    public static Schedule? ChooseSchedule(Exploration check) => check switch
    {
        { Script: null } => null,
        { Counterexample: { } failed } => check.ReproCode is null ? null : failed.Run.Schedule with { Until = null },
        _ => GoodRun.Choose(check),
    };

    /// <summary>
    /// A node's fields and files as short texts. A collection also has its first items and its
    /// count. A parameter is one of a primary constructor. None of the node's code runs.
    /// </summary>
    public static IEnumerable<(
        string Name, bool IsFile, bool IsParameter, string Text, IReadOnlyList<string>? Items, int Count)>
        ReadFields(Node node) =>
        from field in NodeFields.Read(node)
        select (field.Name, field.Kind == FieldKind.File, field.Kind == FieldKind.Parameter,
            field.Value.Text, field.Value.Items, field.Value.Count);

    /// <summary>
    /// Plays the script, once, and then gives the nodes time to react to the last move. A history
    /// that is not linearizable ends the run at the wrong answer.
    /// </summary>
    public ScenarioRun Play()
    {
        // Plan would renumber the script's faults, which a shrunk schedule names by their places.
        foreach (var move in _moves) Run.At(move.At, () => ApplyMove(move));
        Run.LastMove = Instant.Start + _moves.Select(move => move.At).DefaultIfEmpty().Max();
        Node? touched = null;
        Run.BeforeEach += next => touched = next.Node;
        Changed += _ => _held.UnionWith(Run.Network.Held.Select(held => held.Delivery.MessageId));
        Run.AfterEach += () => EndEvent(touched);
        Run.AfterScript += () => Changed?.Invoke(null);
        var played = new ScenarioRun(null, Run);
        try
        {
            played = Explore.Guarded(_ => PlayToEnd(), Run.Schedule);
        }
        catch (ScenarioException failure) when (failure is { IsCancellation: false, InnerException: { } cause })
        {
            if (!IsTooLong) Error = Simulation.Sentence(cause.Message);
        }

        Changed?.Invoke(null);
        return played with { IsScript = true, Rerun = again => new Playback(_check, again, _moves).Play() };
    }

    /// <summary>Says who waits for what, once the run has been played.</summary>
    public IReadOnlyList<string> DescribeWaits() =>
        [.. _log.DescribeWrongReplies(), .. new WaitReport(Run, _log).ListSentences()];

    /// <summary>The faults, delays and notes of the played run, each as a clause.</summary>
    public IEnumerable<(TraceRecord Record, string Clause)> DescribeEvents()
    {
        var words = new TraceWords(Run);
        foreach (var record in Run.Trace.Records)
        {
            var message = record.Message?.GetType().Name;
            var clause = record.Kind switch
            {
                TraceKind.Fault or TraceKind.Note => words.Clause(record),
                TraceKind.Dropped when record.Text == SimulatedNetwork.Lost =>
                    $"{record.Peer}'s {message} to {record.Node} is lost",
                TraceKind.Sent when _held.Contains(record.MessageId) =>
                    $"the network holds back {record.Node}'s {message}",
                TraceKind.Sent when _log.IsLate(record.MessageId) => $"{record.Node}'s {message} to {record.Peer} "
                    + $"is delayed by {Words.Time(_log.Messages[record.MessageId].Lateness)}",
                _ => null,
            };
            if (clause is not null) yield return (record, clause);
        }
    }

    private ScenarioRun PlayToEnd()
    {
        var played = Script is Action<Simulation> plain
            ? ScenarioRun.PlayScript(Run, plain)
            : ScenarioRun.PlayScript(Run, (Action<Simulation, HistoryRecorder>)Script, WatchCalls);
        if (played.Violation is not null || _moves.Count == 0) return played;
        var timeout = Run.Swarms.Select(swarm => swarm.Timeout).DefaultIfEmpty(1.Seconds()).Max();
        var end = Run.LastMove + TimeoutsAfterLastMove * timeout;
        if (end <= Run.Now) return played;
        played = ScriptLimits.Watch(Run, () => ScenarioRun.Play(Run, run => run.RunFor(end - run.Now)));
        return _calls is null ? played : played.JudgeLinearizable(_calls.ToHistory());
    }

    private void WatchCalls(HistoryRecorder calls)
    {
        _calls = calls;
        calls.Changed += operation =>
        {
            _hasNewAnswer |= operation.Outcome == Outcome.Ok;
            Called?.Invoke(operation);
        };
    }

    private void EndEvent(Node? touched)
    {
        // Without moves, the exploration has judged such histories already.
        var mayBeWrong = _hasNewAnswer && (_moves.Count > 0 || _check.Violations.Count > 0);
        _hasNewAnswer = false;
        if (mayBeWrong && _calls is { Count: <= MaxJudgedCalls })
        {
            var verdict = _calls.ToHistory().IsLinearizable(null, SearchLimits.ForRuns);
            if (verdict.ToViolation() is { } violation) Run.Break(violation);
        }

        Changed?.Invoke(touched);
        if (Run.Now >= Run.LastMove) _eventsLeft--;
        if (IsTooLong) throw new EndlessRunException("The run is too long to watch.");
    }

    private void ApplyMove(PlannedFault move)
    {
        if (move is HeldMessageFault { IsHeld: false } release && FindHeld(release) is { } held)
        {
            Run.Network.Release(held);
            Run.Fault(held.From, $"a message to {held.To} is released", isRepair: true);
            return;
        }

        var records = Run.Trace.Total;
        move.Apply(Run);
        if (Run.Trace.Total > records || move is LostMessageFault) _model.AddMove(move);
    }

    private HeldMessage? FindHeld(HeldMessageFault move) => Run.Network.Held
        .FirstOrDefault(held => held.From == move.From && held.To == move.To && held.Delivery.Number == move.Number);
}
