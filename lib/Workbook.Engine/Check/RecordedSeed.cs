using Workbook.Sim;

namespace Workbook.Check;

/// <summary>A counterexample that an earlier search found, as one line of a file.</summary>
/// <param name="Rule">The rule that was off.</param>
/// <param name="Property">The property that broke; empty if the scenario named none.</param>
/// <param name="Schedule">The seed, and the parts of its run that shrinking kept.</param>
internal sealed record RecordedSeed(string Rule, string Property, Schedule Schedule)
{
    /// <summary>The seeds that are embedded in the assembly of these rules, if any.</summary>
    public static IReadOnlyList<RecordedSeed> Of(Type rules)
    {
        if (rules.Assembly.GetManifestResourceStream($"seeds-{rules.Name}.tsv") is not { } stream) return [];
        using var file = new StreamReader(stream);
        var lines = file.ReadToEnd().Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(Parse)];
    }

    /// <summary>Whether a replay broke the same property.</summary>
    public bool Matches(Finding replay) => (replay.Property ?? "") == Property;

    public override string ToString() => $"{Rule}\t{Property}\t{Schedule}";

    private static RecordedSeed Parse(string line)
    {
        if (line.Split('\t') is [var rule, var property, var schedule]) return new(rule, property, schedule);
        throw new FormatException($"The recorded seed “{line}” must have three fields with tabs between them.");
    }
}
