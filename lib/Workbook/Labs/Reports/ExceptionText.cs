using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Says in one sentence what a server or a client threw, and where.</summary>
internal static class ExceptionText
{
    /// <summary>
    /// In a browser, an endless loop is ended by an exception that has this text as its Source
    /// (<c>Browser/CellLine.cs</c>).
    /// </summary>
    private const string EndlessLoopSource = "endless loop";

    public static bool IsEndlessLoop(SimulationException error) => error.InnerException?.Source == EndlessLoopSource;

    /// <summary>The few words for a test's row; null if the cause is unknown.</summary>
    public static string? HeadlineOf(SimulationException error)
    {
        if (error.InnerException is not { } cause) return null;

        // The code has escaped from the simulation, and the exception's own message says how.
        if (cause is EscapeException)
        {
            var firstSentence = cause.Message.Split(". ")[0];
            return Words.Capitalize(firstSentence);
        }

        if (IsEndlessLoop(error)) return "A loop never ends";

        var node = error.Node.Name ?? "The code";
        return $"{node} throws {WithArticle(cause.GetType().Name)}";
    }

    public static string SentenceOf(SimulationException error)
    {
        var node = error.Node.Name ?? "the code";
        if (error.InnerException is not { } cause) return $"{node}: {error.Message}";
        if (cause is EscapeException) return $"{node}: {cause.Message}.";

        var message = cause.Message.ReplaceLineEndings(" ").TrimEnd('.');
        return $"{node} threw {WithArticle(cause.GetType().Name)}{CodePlace.Locate(cause)}: {message}.";
    }

    private static string WithArticle(string name) =>
        "AEIOU".Contains(name[0], StringComparison.Ordinal) ? $"an {name}" : $"a {name}";
}
