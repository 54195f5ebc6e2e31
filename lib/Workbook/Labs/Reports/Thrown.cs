using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Says in one sentence what a server or a client threw, and where.</summary>
internal static class Thrown
{
    /// <summary>The few words for a test's row; null if the cause is unknown.</summary>
    public static string? Headline(SimulationException error) => error.InnerException switch
    {
        null => null,
        EscapeException escape => Words.Capital(escape.Message.Split(". ")[0]),
        { Source: "endless loop" } => "A loop never ends",
        var thrown => $"{error.Node.Name ?? "The code"} throws {Article(thrown.GetType().Name)}",
    };

    public static string Sentence(SimulationException error)
    {
        var node = error.Node.Name ?? "the code";
        if (error.InnerException is not { } thrown) return $"{node}: {error.Message}";
        if (thrown is EscapeException) return $"{node}: {thrown.Message}.";
        return $"{node} threw {Article(thrown.GetType().Name)}{CodePlace.Locate(thrown)}: "
            + $"{thrown.Message.ReplaceLineEndings(" ").TrimEnd('.')}.";
    }

    private static string Article(string name) =>
        ("AEIOU".Contains(name[0], StringComparison.Ordinal) ? "an " : "a ") + name;
}
