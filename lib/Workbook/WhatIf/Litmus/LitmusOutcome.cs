using Workbook.Draw;

namespace Workbook.Litmus;

/// <summary>What the model and the runs say about an outcome.</summary>
public enum OutcomeVerdict
{
    /// <summary>The model allows it, and a run has shown it.</summary>
    Happens,

    /// <summary>The model applies and forbids it, and no run has shown it.</summary>
    Forbidden,

    /// <summary>
    /// No run has shown it, but the model allows it or no longer applies. It may be rare, or
    /// impossible.
    /// </summary>
    NotFound,

    /// <summary>A run has shown it, and so has broken the model, because a rule is off.</summary>
    ForbiddenButHappens,
}

/// <summary>One outcome of a litmus test, with its verdict.</summary>
public sealed class LitmusOutcome
{
    private readonly LitmusSearch _search;
    private SpaceTimeDiagram? _picture;

    internal LitmusOutcome(LitmusSearch search, string text, string? reason, Witness? witness = null)
    {
        _search = search;
        Text = text;
        Reason = reason;
        Witness = witness;
    }

    /// <summary>
    /// The values that each program reads, in its order: <c>c1 y=0, c2 x=1 y=0</c>.
    /// </summary>
    public string Text { get; }

    /// <summary>
    /// The reason why the model forbids the outcome while all rules are on; null if it allows it.
    /// </summary>
    public string? Reason { get; }

    /// <summary>Whether a run has shown the outcome.</summary>
    public bool IsFound => Witness is not null;

    /// <summary>The verdict so far.</summary>
    public OutcomeVerdict Verdict
    {
        get
        {
            var isAllowed = Reason is null;
            if (IsFound) return isAllowed ? OutcomeVerdict.Happens : OutcomeVerdict.ForbiddenButHappens;

            var hasRuleOff = _search.Question.RulesOff.Count > 0;
            return isAllowed || hasRuleOff ? OutcomeVerdict.NotFound : OutcomeVerdict.Forbidden;
        }
    }

    /// <summary>The simplest of the runs that have shown it.</summary>
    internal Witness? Witness { get; }

    /// <summary>
    /// Draws the simplest run that was found. The first call makes a few dozen runs, to remove the
    /// failures, slow links and pauses that the outcome does not need.
    /// </summary>
    /// <exception cref="InvalidOperationException">No run has shown the outcome.</exception>
    public SpaceTimeDiagram SpaceTime()
    {
        if (Witness is null)
            throw new InvalidOperationException($"No run has shown “{Text}”: draw an outcome that happens.");
        return _picture ??= LitmusPicture.Of(_search.Shrink(Witness));
    }

    /// <summary>The same as <see cref="Text"/>.</summary>
    public override string ToString() => Text;
}
