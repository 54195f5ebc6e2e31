using Workbook.Check;
using Workbook.Draw;
using Workbook.Mutation;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// The kinds of verdict on an edit, the worst first. A search reports the worst that it finds.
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

    /// <summary>
    /// A checker could not decide, no run with the edit could follow its script, or the edit makes
    /// a call that a run cannot follow.
    /// </summary>
    Inconclusive,

    /// <summary>No run has reached the edit, so it is untested.</summary>
    NotReached,
}

internal static class JudgmentExtensions
{
    /// <summary>Whether the verdict says that something is wrong with the edit.</summary>
    public static bool IsFailure(this Judgment kind) => kind < Judgment.NoCounterexample;

    public static bool IsWorseThan(this Judgment kind, Judgment other) => kind < other;
}

/// <summary>An error of the compiler.</summary>
/// <param name="File">The file in your fork, or else under <c>lib/Workbook/Systems</c>.</param>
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
    private const int MaxNamedPlaces = 3;
    private const string UnprobedNote =
        "The edit is not inside one method, so we can't tell whether a run has reached it. ";

    internal MutantVerdict(Judgment kind) => Kind = kind;

    public Judgment Kind { get; }

    /// <summary>The number of runs so far.</summary>
    public int Runs { get; internal init; }

    /// <summary>The number of runs that came to the edited statement.</summary>
    public int Reached { get; internal init; }

    /// <summary>The errors that keep the edit from running; empty if it runs.</summary>
    public IReadOnlyList<EditError> Errors { get; internal init; } = [];

    /// <summary>
    /// The scenario that failed, such as <c>RaftScenarios.Hard</c>; null if none did.
    /// </summary>
    public string? Scenario { get; internal init; }

    /// <summary>
    /// The failing run, shrunk at the first use; null if there is none to show. Call
    /// <see cref="ScenarioRun.Story"/> or <see cref="ScenarioRun.SpaceTime"/> on it.
    /// </summary>
    public ScenarioRun? Counterexample => ShrunkRun?.Value;

    /// <summary>
    /// The first assertion that was false; null if none was. It decides nothing, because a safe
    /// edit may change what the original code takes for granted.
    /// </summary>
    public string? FalseAssertion { get; internal init; }

    /// <summary>
    /// The edited files that also record or judge the runs. With such an edit, a verdict may only
    /// mean that a check has changed.
    /// </summary>
    public IReadOnlyList<string> ChangedChecks { get; internal init; } = [];

    /// <summary>The changes that no run has come to, each as its file and line.</summary>
    public IReadOnlyList<string> UnreachedChanges { get; internal init; } = [];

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
        Judgment.NoCounterexample => $"No counterexample in {Words.Count(Runs, "run")}",
        _ => IsUnchanged ? "Nothing has changed" : "No run reached your edit",
    };

    /// <summary>The sentences under the headline. They may need the counterexample.</summary>
    public string Reason => Explanation + Notes;

    private string Explanation => Kind switch
    {
        _ when Errors.Count > 0 => string.Join('\n', Errors),
        Judgment.NoCounterexample => DescribeCoverage(),
        Judgment.NotReached when IsUnchanged => "Change the system's code, save it, and run this again.",
        Judgment.NotReached => $"The edited code never ran in {Words.Count(Runs, "run")}, so nothing has tested it.",
        Judgment.Inconclusive when Doubt is not null => Doubt,
        Judgment.Inconclusive =>
            $"{Words.Count(Reached, "run")} reached the edit, but no scenario could follow its script.",
        _ => Counterexample?.Reason ?? FirstFailure!,
    };

    /// <summary>Further lines about the search, each after a line break.</summary>
    private string Notes
    {
        get
        {
            var notes = "";
            if (Kind == Judgment.Slower)
                notes += $"\nWe found nothing unsafe or stuck in {Words.Count(Runs, "run")}, but that is no proof.";
            if (Kind is Judgment.Stuck or Judgment.Crashes)
                notes += $"\nWe found nothing unsafe in {Words.Count(Runs, "run")}, "
                    + "but the edit's safety is still open.";
            if (Kind == Judgment.DoesNotCompile && Fork is { Folder.IsOutdated: true })
                notes += "\nThe workbook has changed this system since you forked it, so your edit may no longer fit.";
            if (Errors.Count == 0 && !IsUnchanged) notes += Fork?.Note;
            var unreached = string.Join(" or ", UnreachedChanges.Take(MaxNamedPlaces));
            if (Kind is > Judgment.Endless and < Judgment.NotReached && unreached.Length > 0)
                notes += $"\nNo run reached your change in {unreached}.";
            if (ChangedChecks.Count > 0)
                notes += $"\nYou have changed how runs are played or checked, in {Words.List(ChangedChecks)}. "
                    + "The verdict depends on that change.";
            if (FalseAssertion is not null) notes += DescribeFalseAssertion(FalseAssertion);
            return notes;
        }
    }

    /// <inheritdoc cref="LoadedMutant.IsProbed"/>
    internal bool IsProbed { get; init; }

    /// <summary>Whether the code is the library's, apart from layout and comments.</summary>
    internal bool IsUnchanged { get; init; }

    /// <summary>How a fork was compiled; null for a cell's edits.</summary>
    internal ForkBasis? Fork { get; set; }

    /// <summary>Why there is no verdict, although the edit has broken no run; or null.</summary>
    internal string? Doubt { get; init; }

    /// <summary>The runs in which the edit spoiled the scenario's own script.</summary>
    internal int InconclusiveRuns { get; init; }

    /// <summary>The seed of the first failing run.</summary>
    internal ulong? Seed { get; init; }

    /// <summary>The failure as it was found, which needs no shrinking.</summary>
    internal string? FirstFailure { get; init; }

    internal Lazy<ScenarioRun>? ShrunkRun { get; init; }

    internal MutantSearch? Search { get; init; }

    /// <summary>Goes on where the search has stopped, unless the verdict is final.</summary>
    /// <param name="runs">The maximum number of further runs; 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is negative.</exception>
    public MutantVerdict KeepLooking(int runs = Mutant.DefaultRuns)
    {
        if (runs < 0)
            throw new ArgumentOutOfRangeException(nameof(runs), runs, "Give a number of runs that is 0 or more.");
        var verdict = Search?.Play(runs) ?? this;
        verdict.Fork = Fork;
        return verdict;
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        if (Counterexample is { } run)
        {
            var heading = new Story($"{Headline}, found in {Words.Count(Runs, "run")}", []) { Subtitle = Notes.Trim() };
            return MimeBundle.Stack(heading, run.Story());
        }

        // A story without frames shows just its headline.
        var headlineHtml = new Story(Headline, []).ToMimeBundle().Html;
        return new MimeBundle(headlineHtml + MimeBundle.Text(Reason).Html, ToString());
    }

    public override string ToString() => $"{Headline}. {Reason}";

    /// <summary>The verdict on one run, which is null if its script has given up.</summary>
    internal static Judgment KindOf(ScenarioRun? run) => run switch
    {
        null or { Verdict: Verdict.Unknown } => Judgment.Inconclusive,
        { Verdict: Verdict.Yes } => Judgment.NoCounterexample,
        { Violation: null, Run.Failure: not null } => Judgment.Crashes,
        { Violation.Kind: PropertyKind.Liveness } => Judgment.Stuck,
        { Violation.Kind: PropertyKind.Cost } => Judgment.Slower,
        _ => Judgment.Unsafe,
    };

    internal static string DescribeFalseAssertion(string assertion) =>
        $"\n{assertion} The run went on, because the properties decide.";

    private string DescribeCoverage()
    {
        var text = IsProbed ? $"{Words.Count(Reached, "run")} reached the edit. " : UnprobedNote;
        if (InconclusiveRuns > 0)
            text += $"In {Words.Count(InconclusiveRuns, "run")}, the scenario could not follow its script. ";
        return text + "That is no proof: the bad run may be one that nobody has tried.";
    }
}
