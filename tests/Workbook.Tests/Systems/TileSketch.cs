using Workbook.Draw;
using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>
/// A stage's verdict and tiles in one line. A bar separates panels, rows or lanes. A question mark
/// is a dashed tile, a tilde a ghost, and “!” a ring. A thing has its note, if any, in
/// parentheses, and is left out while it is blank.
/// </summary>
internal static class TileSketch
{
    public static IEnumerable<string> OfSteps<TStage>(int scenario)
        where TStage : SystemStage, new() =>
        new TStage().Scenarios.ElementAt(scenario).ListSteps().Select(step => Of<TStage>($"{step.Script}"));

    public static string Of<TStage>(string script)
    {
        var stage = StageRecording.Of(typeof(TStage), StageScript.Read(script)).Run.Stage;
        var groups = Within(stage.Picture).Where(view => view is PanelView or RowView or ChainLane)
            .Select(group => string.Join(' ', Within(group).OfType<TileView>().Where(IsShown).Select(Of)));
        return $"{(stage.Score!.Holds ? "holds" : "broken")}: {string.Join(" | ", groups)}".TrimEnd();
    }

    /// <summary>For each step, only the tiles that are dashed, lost or ringed.</summary>
    public static IEnumerable<string> MarksOfSteps<TStage>()
        where TStage : SystemStage, new() =>
        new TStage().Scenarios.First().ListSteps().Select(step => Marks<TStage>($"{step.Script}"));

    public static string Marks<TStage>(string script)
    {
        var stage = StageRecording.Of(typeof(TStage), StageScript.Read(script)).Run.Stage;
        var marked = Within(stage.Picture).OfType<TileView>()
            .Where(tile => tile.IsRinged || tile.Finality is Finality.Tentative or Finality.Lost);
        var figures = string.Join(", ", stage.Score!.Figures.Select(figure => $"{figure.Number} {figure.Meaning}"));
        var verdict = stage.Score.Holds ? "holds" : "broken";
        return $"{verdict} ({figures}) {string.Join(' ', marked.Select(Of))}".TrimEnd();
    }

    /// <summary>The places of the challenges for which the script is too late.</summary>
    public static IEnumerable<int> Missed<TStage>(string script) =>
        StageRecording.Of(typeof(TStage), StageScript.Read(script)).Run.MissedChances
            .Select(missed => missed.Challenge).Distinct().Order();

    private static bool IsShown(TileView tile) => tile is not { Thing: not null, Text: "" };

    private static string Of(TileView tile) =>
        (tile.Finality == Finality.Lost ? "~" : "") + tile.Text.Replace("x = ", "", StringComparison.Ordinal)
        + (tile.Finality == Finality.Tentative ? "?" : "") + (tile.IsRinged ? "!" : "")
        + (tile.Thing is null || tile.Note is null ? "" : $" ({tile.Note})");

    public static IEnumerable<StageView> Within(StageView view) => view.Fields
        .SelectMany(field => field.Value as IEnumerable<object?> ?? [field.Value])
        .OfType<StageView>().SelectMany(Within).Prepend(view);
}
