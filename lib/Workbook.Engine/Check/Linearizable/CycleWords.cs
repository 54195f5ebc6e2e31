namespace Workbook.Check;

/// <summary>The ways in which values force one operation to come before another.</summary>
internal enum ValueRule
{
    /// <summary>The second sees what the first wrote.</summary>
    Seen,

    /// <summary>The first does not see what the second wrote.</summary>
    Missed,

    /// <summary>The second overwrites what the first read.</summary>
    Overwritten,

    /// <summary>Both write, and the second's value is read after the first.</summary>
    ReadLater,
}

/// <summary>Tells a cycle step by step. A picture's arrows have the same numbers.</summary>
/// <param name="cycle">Each constraint begins where the one before it ends.</param>
/// <param name="model">Says which value an operation read; null where values add up.</param>
internal sealed class CycleWords(IReadOnlyList<Constraint> cycle, Model? model = null)
{
    /// <summary>The operations of the cycle, and those that its steps follow from.</summary>
    public IReadOnlyList<Operation> Operations { get; } =
    [
        .. cycle.SelectMany(Involved)
            .Distinct<Operation>(ReferenceEqualityComparer.Instance)
            .OrderBy(operation => operation.Invoked),
    ];

    public override string ToString() =>
        $"{Numbered(cycle.Select(Sentence))} That is a cycle, so no order works.";

    /// <summary>The sentences in one line, each after its number.</summary>
    public static string Numbered(IEnumerable<string> sentences) =>
        string.Join(' ', sentences.Select((sentence, index) => $"({index + 1}) {sentence}"));

    private static IEnumerable<Operation> Involved(Constraint step) =>
        [.. step.Premise.SelectMany(Involved), step.First, step.Second];

    private string Sentence(Constraint step)
    {
        var first = Name(step.First);
        var second = Name(step.Second);
        if (step.Kind == ConstraintKind.Time) return $"{first} ends before {second} begins.";
        return step.Rule switch
        {
            ValueRule.Seen => $"{first} comes before {second}, which sees it.",
            ValueRule.Missed => $"{first} does not see {second}, so it comes before {second}.",
            ValueRule.Overwritten => $"{first} comes before {second}, because it reads the value of "
                + $"{Name(step.Premise[0].First)}, which {second} overwrites{Way(step.Premise)}.",
            _ => $"{first} comes before {second}, because {ReadLater(step.Premise)}.",
        };
    }

    /// <param name="way">Leads from a write to a read of another value.</param>
    private string ReadLater(IReadOnlyList<Constraint> way)
    {
        var write = way[0].First;
        var read = way[^1].Second;
        return way switch
        {
            [{ Kind: ConstraintKind.Time }] => $"{Reads(read)} after {Name(write)} has ended",
            [{ Kind: ConstraintKind.Value, Rule: ValueRule.Seen, Second: var earlier },
            { Kind: ConstraintKind.Time }] =>
                $"{Reads(earlier)} and then {(earlier.Client == read.Client ? Value(read) : Reads(read))}",
            _ => $"{Reads(read)} after {Name(write)}{Way(way)}",
        };
    }

    /// <summary>Spells out an order that the times alone do not show.</summary>
    private string Way(IReadOnlyList<Constraint> way) => way is [{ Kind: ConstraintKind.Time }]
        ? ""
        : $" (first {Name(way[0].First)}{string.Concat(way.Select(step => $", then {Name(step.Second)}"))})";

    private string Reads(Operation read) => $"{read.Caller} reads {Value(read)}";

    private string Value(Operation read) => model?.AccessOf(read)?.Seen is { } seen ? Texts.QuoteIfUnclear(seen) : "nothing";

    private string Name(Operation operation) => Operations.Count(other => $"{other}" == $"{operation}") > 1
        ? $"{operation} of {operation.Client}"
        : $"{operation}";
}
