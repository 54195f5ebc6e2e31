using Workbook.Check;
using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>One run of a lab's test.</summary>
/// <param name="Name">The test.</param>
/// <param name="Seed">The seed.</param>
/// <param name="Scenario">The run, to draw, to shrink and to step through.</param>
[TypeFormatterSource]
public sealed record LabRun(string Name, ulong Seed, ScenarioRun Scenario) : IDisplay
{
    /// <summary>
    /// A failure is shown with this many events. <see cref="SpaceTime"/> draws more.
    /// </summary>
    private const int FewEvents = 40;

    /// <summary>Whether the test was passed.</summary>
    public bool Passed => Scenario.Violation is null;

    /// <summary>
    /// The failure in a sentence, with its server and its virtual time; null if the test passed.
    /// </summary>
    public string? Sentence => Scenario.Violation;

    /// <summary>
    /// The property of Figure 3 that was broken first, where it was watched, and after how many
    /// events; null when none was.
    /// </summary>
    public (string? Property, long Events) Figure3 { get; internal init; }

    internal LabFailure? Failure { get; init; }

    /// <summary>Lets you explore a lab's test like any other scenario.</summary>
    public static implicit operator ScenarioRun(LabRun run) => run.Scenario;

    /// <summary>
    /// Removes the faults, rounds and messages that the failure does not need. A run that passed is
    /// returned unchanged.
    /// </summary>
    public LabRun Shrunk() =>
        Passed || Scenario.WithFaults is null ? this : this with { Scenario = Shrink.Run(Scenario) };

    /// <summary>
    /// Lets you step through the run, and shows your servers' fields after each event.
    /// </summary>
    public Replay Replay() => Scenario.Replay();

    /// <summary>
    /// The run drawn: its last events, which lead to the failure. Heartbeats that changed nothing
    /// are left out.
    /// </summary>
    /// <param name="all">Draws them too.</param>
    public SpaceTimeDiagram SpaceTime(bool all = false) => Last(TracePictures.ManyEvents, all);

    private SpaceTimeDiagram Last(int events, bool all = false)
    {
        if (Passed) return Scenario.Run.SpaceTime($"{Name}, seed {Seed}", all).Last(events, Scenario.Run);

        // A test notices a wrong value, but only the checker knows which answers prove it wrong.
        var broken = Scenario is { Broken: { IsLiveness: false, Explains: null } plain, History: { } history }
            ? plain with { Explains = StoreJudge.Violation(history)?.Explains }
            : Scenario.Broken;
        if (broken?.Explains is { } explains)
            broken = broken with { Explains = record => explains(record) is { } told ? WithCause(record, told) : null };
        return (Scenario with { Broken = broken }).Ending(events, all);
    }

    /// <summary>Names two common mistakes that the history alone cannot show.</summary>
    private string WithCause(TraceRecord answer, string caption) => answer.Message switch
    {
        KeyValueReply { Err: Err.WrongLeader } =>
            $"{answer.Peer} tells {answer.Node} to ask another server, but the clerk takes that for an answer.",
        KeyValueReply when AnswersWriteAtOnce(answer) =>
            $"{caption} {answer.Peer} answers at once, without waiting for Raft to commit anything.",
        _ => caption,
    };

    private bool AnswersWriteAtOnce(TraceRecord answer) =>
        Highlight.Last(Scenario.Run, record => record.Kind == TraceKind.Sent && record.MessageId == answer.MessageId)
            is { } sent
        && Highlight.Trigger(Scenario.Run, sent) is { Kind: TraceKind.Delivered, Message: Put or Append } request
        && request.Peer == answer.Node;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => Shown().AsCheck(Name, Passed);

    private MimeBundle Shown() => Passed || Scenario.Run.Trace.Kept == 0
        ? MimeBundle.Text(ToString())
        : new MimeBundle(
            $"{MimeBundle.Text(ToString()).Html}\n{Pictures()}", $"{ToString()}\n\n{Last(FewEvents).ToText()}");

    /// <summary>
    /// The pictures as HTML: the clients' history if it is not linearizable, and then the messages.
    /// </summary>
    internal string Pictures()
    {
        // The sentence is already printed above the pictures.
        var last = (Last(FewEvents) with { Note = "" }).ToMimeBundle().Html;
        return Scenario.History is { } history && StoreJudge.Verdict(history) is { Verdict: Verdict.No } verdict
            ? $"{verdict.ToMimeBundle().Html}\n{last}"
            : last;
    }

    /// <summary>The verdict in one or two lines.</summary>
    public override string ToString() => Passed
        ? FormattableString.Invariant(
            $"✓ {Name}, seed {Seed}: passed in {Scenario.Run.Now.SinceStart.TotalSeconds:0.0} s of virtual time.")
        : $"✗ {Name}, seed {Seed}. {Sentence}{(Scenario.Faults.Count > 0 ? "\n  " : "")}{Steps()}";

    /// <summary>
    /// Marks a run whose seed gave a different result the first time, so that neither result can be
    /// trusted.
    /// </summary>
    internal LabRun Otherwise(string first)
    {
        var scenario = Repeats.Otherwise(Scenario, first);
        return this with
        {
            Scenario = scenario,
            Failure = new("Not repeatable", scenario.Violation!, IsCertain: false),
        };
    }

    /// <summary>The test's steps up to the failure, in one line; empty if it took none.</summary>
    internal string Steps() => Scenario.Faults.Count switch
    {
        0 => "",
        <= 12 => $"What the test did: {string.Join(", ", Scenario.Faults)}.",
        var count =>
            $"What the test did: {string.Join(", ", Scenario.Faults.Take(4))} … {string.Join(", ", Scenario.Faults.TakeLast(4))} ({count} steps).",
    };
}
