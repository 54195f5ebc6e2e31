using System.Globalization;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// The kinds of verdict on an edit. An earlier one takes the place of a later one.
/// </summary>
public enum Judgment
{
    /// <summary>The compiler refuses the edit.</summary>
    DoesNotCompile,

    /// <summary>One seed gives different runs, so no run proves anything.</summary>
    NotDeterministic,

    /// <summary>A run breaks a safety property: something bad happens.</summary>
    Unsafe,

    /// <summary>The code loops, recurses or blocks, and was stopped.</summary>
    Endless,

    /// <summary>A run breaks a liveness property: something good never happens.</summary>
    Stuck,

    /// <summary>A process throws an exception.</summary>
    Crashes,

    /// <summary>A run breaks a property about cost, or does its work too late.</summary>
    Slower,

    /// <summary>Runs have reached the edit, and none has failed. That is no proof.</summary>
    NoCounterexample,

    /// <summary>No run that has reached the edit could follow its script.</summary>
    Inconclusive,

    /// <summary>No run has reached the edit, so it is untested.</summary>
    NotReached,
}

/// <summary>An error of the compiler.</summary>
/// <param name="File">The file, under <c>lib/Workbook/Systems</c>.</param>
/// <param name="Line">The line in the edited text, from 1.</param>
/// <param name="Message">The compiler's sentence.</param>
public sealed record EditError(string File, int Line, string Message)
{
    public override string ToString() => $"{File}, line {Line}: {Message}";
}

/// <summary>The result of judging a <see cref="Mutant"/>, after a number of runs.</summary>
[TypeFormatterSource]
public sealed class MutantVerdict : IDisplay
{
    private const string Unprobed = "The edit is not inside one method, so it may never have run. ";

    internal MutantVerdict(Judgment kind) => Kind = kind;

    public Judgment Kind { get; }

    /// <summary>The number of runs so far.</summary>
    public int Runs { get; internal init; }

    /// <summary>The number of runs that came to the edited statement.</summary>
    public int Reached { get; internal init; }

    /// <summary>The compiler's first errors; empty if the edit compiles.</summary>
    public IReadOnlyList<EditError> Errors { get; internal init; } = [];

    /// <summary>
    /// The scenario that failed, such as <c>RaftScenarios.Hard</c>; null if none did.
    /// </summary>
    public string? Scenario { get; internal init; }

    /// <summary>
    /// The failing run, shrunk at the first use; null if there is none to show. Call
    /// <see cref="ScenarioRun.Story"/> or <see cref="ScenarioRun.SpaceTime"/> on it.
    /// </summary>
    public ScenarioRun? Counterexample => Smallest?.Value;

    /// <summary>
    /// The first assertion that was false; null if none was. It decides nothing, because a safe
    /// edit may change what the original code takes for granted.
    /// </summary>
    public string? FalseAssertion { get; internal init; }

    /// <summary>Whether further runs can't change the verdict.</summary>
    public bool IsFinal => Search is null;

    /// <summary>The verdict in a few words: <c>No counterexample in 300 runs</c>.</summary>
    public string Headline => Kind switch
    {
        Judgment.DoesNotCompile => "The edit does not compile",
        Judgment.NotDeterministic => "The edit is not deterministic",
        Judgment.Unsafe => "Unsafe",
        Judgment.Endless => "The run had to be stopped",
        Judgment.Stuck => "Stuck",
        Judgment.Slower => "Slower",
        Judgment.Inconclusive => "No verdict",
        Judgment.Crashes => "A machine stops with an error",
        Judgment.NoCounterexample => $"No counterexample in {Count(Runs)}",
        _ => "No run reached your edit",
    };

    /// <summary>The sentences under the headline. They may need the counterexample.</summary>
    public string Reason => Kind switch
    {
        Judgment.DoesNotCompile => string.Join('\n', Errors),
        Judgment.NoCounterexample => (IsProbed ? $"{Count(Reached)} reached the edit. " : Unprobed)
            + (Spoiled == 0 ? "" : $"In {Count(Spoiled)}, the scenario could not follow its script. ")
            + "That is no proof: the bad run may be one that nobody has tried.",
        Judgment.NotReached => $"The edited code never ran in {Count(Runs)}, so nothing has tested it.",
        Judgment.Inconclusive => $"{Count(Reached)} reached the edit, but no scenario could follow its script.",
        _ => Counterexample?.Violation ?? FirstFailure!,
    } + Notes;

    /// <summary>Further lines about the search, each after a line break.</summary>
    internal string Notes =>
        (Kind == Judgment.Slower ? $"\nWe found nothing unsafe or stuck in {Count(Runs)}, but that is no proof." : "")
        + (FalseAssertion is null ? "" : NoteOn(FalseAssertion));

    /// <inheritdoc cref="LoadedMutant.IsProbed"/>
    internal bool IsProbed { get; init; }

    /// <summary>The runs in which the edit spoiled the scenario's own script.</summary>
    internal int Spoiled { get; init; }

    /// <summary>The seed of the first failing run.</summary>
    internal ulong? Seed { get; init; }

    /// <summary>The failure as it was found, which needs no shrinking.</summary>
    internal string? FirstFailure { get; init; }

    internal Lazy<ScenarioRun>? Smallest { get; init; }

    internal MutantSearch? Search { get; init; }

    /// <summary>Goes on where the search has stopped, unless the verdict is final.</summary>
    /// <param name="runs">The maximum number of further runs; 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is negative.</exception>
    public MutantVerdict KeepLooking(int runs = Mutant.DefaultRuns) => runs < 0
        ? throw new ArgumentOutOfRangeException(nameof(runs), runs, "Give a number of runs that is 0 or more.")
        : Search?.Play(runs) ?? this;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => Counterexample is { } run
        ? MimeBundle.Below(
            new Story($"{Headline}, found in {Count(Runs)}", []) { Subtitle = Notes.Trim() }, run.Story())
        : new MimeBundle(new Story(Headline, []).ToMimeBundle().Html + MimeBundle.Text(Reason).Html, ToString());

    public override string ToString() => $"{Headline}. {Reason}";

    /// <summary>The verdict on one run, which is null if its script has given up.</summary>
    internal static Judgment KindOf(ScenarioRun? run) => run switch
    {
        null or { Broken.IsInconclusive: true } => Judgment.Inconclusive,
        { Violation: null } => Judgment.NoCounterexample,
        { Broken: null, Run.Failure: not null } => Judgment.Crashes,
        { Broken.Kind: PropertyKind.Liveness } => Judgment.Stuck,
        { Broken.Kind: PropertyKind.Cost } => Judgment.Slower,
        _ => Judgment.Unsafe,
    };

    internal static string NoteOn(string assertion) => $"\n{assertion} The run went on, because the properties decide.";

    private static string Count(int runs) =>
        string.Create(CultureInfo.InvariantCulture, $"{runs:N0} {(runs == 1 ? "run" : "runs")}");
}
