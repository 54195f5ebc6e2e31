using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>Draws the frames of a story about threads.</summary>
internal static class ThreadDiagrams
{
    /// <summary>One frame of a story: a row per thread, and its steps up to this one.</summary>
    public static StripDiagram DrawStepsUpTo(List<TraceRecord> steps, int currentIndex)
    {
        // A story's last step is the one that breaks the run.
        var currentAccent = currentIndex == steps.Count - 1 ? Accent.Culprit : Accent.Strong;
        var stepsByThread = steps.Index().GroupBy(step => step.Item.Node.Name);
        var rows = new List<Strip>();
        foreach (var threadSteps in stepsByThread)
        {
            var cells = new List<StripCell>();
            foreach (var (index, step) in threadSteps)
            {
                if (index > currentIndex) break;
                var accent = index == currentIndex ? currentAccent : Accent.Normal;
                cells.Add(new(index, index + 1, LabelOf(step), Hue: rows.Count, accent));
            }

            rows.Add(new Strip(threadSteps.Key, cells));
        }

        return new("The steps so far", rows) { Ticks = [(steps.Count, "time →")] };
    }

    /// <summary>A word or two for each kind of step that the stories tell.</summary>
    private static string LabelOf(TraceRecord step) => step.Event switch
    {
        StepTaken { Kind: StepKind.Read, Result: { } value } => $"reads {StepTaken.FormatValue(value)}",
        StepTaken { Kind: StepKind.Take, Result: ThreadScenarios.NoItem } => "takes none",
        StepTaken { Kind: StepKind.Take, Result: { } item } => $"takes {StepTaken.FormatValue(item)}",
        StepTaken { Kind: StepKind.Change } => "adds",
        StepTaken { Kind: StepKind.Lock } => "locks",
        StepTaken { Kind: StepKind.Wait } => "waits",
        StepTaken { Kind: StepKind.Wake } => "wakes",
        StepTaken { Kind: StepKind.Signal } => "signals",
        StepTaken { Kind: StepKind.WaitForGroup } => "returns",
        StepTaken { Kind: StepKind.Send } => "sends",
        StepTaken { Kind: StepKind.Receive } => "receives",
        // In these stories, a thread sleeps only to simulate a fetch.
        StepTaken { Kind: StepKind.Sleep } => "fetches",
        ThreadStuck => "stuck",
        _ => step.Text!,
    };
}
