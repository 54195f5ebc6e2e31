using System.Net;
using Workbook.Draw;

namespace Workbook.Labs;

/// <summary>
/// The failed runs that reports have shown lately. A row of a report asks for its run by a key, and
/// gets the replay. So a report records no run that nobody opens.
/// </summary>
internal static class FailedRuns
{
    /// <summary>More than the tests of the largest lab.</summary>
    private const int MostKept = 64;

    private static readonly List<(string Key, LabRun Run)> Kept = [];

    /// <summary>Keeps a run, and returns its key.</summary>
    public static string Keep(LabRun run)
    {
        var key = FigureHtml.Hash($"{run}");
        lock (Kept)
        {
            Kept.RemoveAll(kept => kept.Key == key);
            Kept.Add((key, run));
            if (Kept.Count > MostKept) Kept.RemoveAt(0);
        }

        return key;
    }

    /// <summary>A run's replay, printed lines and pictures, as HTML.</summary>
    /// <param name="question">The run's key, a space, and <c>whole</c> or <c>shrunk</c>.</param>
    /// <exception cref="FormatException">The run is forgotten, or does not repeat.</exception>
    public static string Answer(string question)
    {
        var words = question.Split(' ');
        LabRun? run;
        lock (Kept) run = Kept.Find(kept => kept.Key == words[0]).Run;
        if (run is null) throw new FormatException("This run is no longer in memory: run the cell again.");
        run = (words[^1] == "shrunk" ? run.Shrunk() : run).Recorded();
        if (run.Passed || run.Scenario.Recorded is null)
            throw new FormatException("The same seed gives another run now. Does your code keep static state?");
        return $"<div data-sentence=\"{WebUtility.HtmlEncode(run.Sentence)}\">"
            + $"{run.Replay().ToMimeBundle().Html}\n{run.PrintedFold()}\n{run.Pictures()}</div>";
    }
}
