using Xunit.v3;

namespace Workbook.Site.Tests;

/// <summary>
/// Some tests could try every combination of page, window and browser. They usually try a selection
/// that has each of these at least once. WORKBOOK_COMBINATIONS=all adds the rest.
/// </summary>
internal static class Combinations
{
    public static bool AreAll => Environment.GetEnvironmentVariable("WORKBOOK_COMBINATIONS") == "all";

    public static T[] Of<T>(T[] usual, T[] rest) => AreAll ? [.. usual, .. rest] : usual;
}

/// <summary>Marks a test that asks <see cref="Combinations"/>, for the step of that name.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class HasCombinationsAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Category", "Combinations")];
}
