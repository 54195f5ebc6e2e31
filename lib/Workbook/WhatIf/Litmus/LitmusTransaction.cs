namespace Workbook.Litmus;

/// <summary>
/// The steps from a <c>begin</c> or <c>try</c> to its <c>commit</c> or <c>abort</c>. A get or a put
/// outside of these is a transaction of its own.
/// </summary>
/// <param name="name">Its name in a sentence: <c>c1</c>, or <c>c1's transaction 2</c>.</param>
internal sealed class LitmusTransaction(string name, IReadOnlyList<LitmusStep> steps)
{
    // The results of a transaction's last step.
    public const string Committed = "committed";
    public const string Aborted = "aborted";

    private const string Example = "begin; get x; put x x+1; commit";

    public string Name => name;

    public IReadOnlyList<LitmusStep> Steps => steps;

    public LitmusStep Last => steps[^1];

    /// <summary>Whether an abort by the system is an outcome, and no reason for a retry.</summary>
    public bool IsTriedOnce => steps[0].Verb == LitmusVerb.Try;

    /// <summary>Whether the program always aborts it.</summary>
    public bool AlwaysAborts => Last.Verb == LitmusVerb.Abort;

    /// <summary>Whether the system or the program may abort it for good.</summary>
    public bool MayAbort => IsTriedOnce || steps.Any(step => step.Verb == LitmusVerb.Abort);

    /// <summary>Its gets and puts.</summary>
    public IEnumerable<LitmusStep> Accesses => steps.Where(step => step.Verb is LitmusVerb.Get or LitmusVerb.Put);

    /// <summary>Splits the programs into transactions.</summary>
    /// <exception cref="FormatException">A transaction is not well formed.</exception>
    public static List<LitmusTransaction> FromSteps(IReadOnlyList<LitmusStep> steps)
    {
        List<LitmusTransaction> transactions = [];
        foreach (var program in steps.GroupBy(step => step.Program))
        {
            var parts = Split(program);
            foreach (var (index, part) in parts.Index())
            {
                var name = parts.Count == 1 ? program.Key : $"{program.Key}'s transaction {index + 1}";
                transactions.Add(new(name, part));
            }
        }

        return transactions;
    }

    /// <summary>
    /// A step's part of an outcome; null if it has none. The gets of an aborted transaction are
    /// left out, because serializability says nothing about them.
    /// </summary>
    public string? DescribeResult(LitmusStep step, IReadOnlyList<string> results) => step.Verb switch
    {
        LitmusVerb.Get when !IsAborted(results) && results[step.Index] != LitmusTest.Skipped =>
            $"{step.Key}={results[step.Index]}",
        LitmusVerb.Commit when MayAbort => results[step.Index],
        _ => null,
    };

    /// <summary>Whether it aborts in an outcome with these results.</summary>
    public bool IsAborted(IReadOnlyList<string> results) =>
        AlwaysAborts || (MayAbort && results[Last.Index] == Aborted);

    /// <summary>Whether an abort with a true condition comes before that step.</summary>
    public bool EndsBefore(LitmusStep step, IReadOnlyList<string> results) => steps.Any(abort =>
        abort.Verb == LitmusVerb.Abort && abort.Index < step.Index && results[abort.Index] == Aborted);

    private static List<List<LitmusStep>> Split(IEnumerable<LitmusStep> program)
    {
        List<List<LitmusStep>> parts = [];
        LitmusStep? beginStep = null;
        foreach (var step in program)
        {
            var isBegin = step.Verb is LitmusVerb.Begin or LitmusVerb.Try;
            var mayEnd = step.Verb is LitmusVerb.Commit or LitmusVerb.Abort;
            var isEnd = mayEnd && step.Condition == "";
            if (beginStep is null && mayEnd)
                throw new FormatException($"{step.FullName} ends no transaction: write one like “{Example}”.");
            if (beginStep is not null && !mayEnd && step.Verb is not (LitmusVerb.Get or LitmusVerb.Put))
                throw new FormatException($"{step.FullName} cannot be inside a transaction: write “commit” before it.");
            if (isEnd && parts[^1].Count == 1)
                throw new FormatException($"{step.FullName} ends an empty transaction: add a get or a put before it.");

            if (beginStep is not null) parts[^1].Add(step);
            else if (step.Verb != LitmusVerb.After) parts.Add([step]);

            if (isBegin) beginStep = step;
            if (isEnd) beginStep = null;
        }

        if (beginStep is null) return parts;
        throw new FormatException($"{beginStep.FullName} has no end: add “commit” or “abort”.");
    }
}
