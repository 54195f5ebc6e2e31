using Workbook.Draw;
using Workbook.Raft;
using Workbook.Stages;

namespace Workbook.Tests.Raft;

/// <summary>The Raft scenarios: each step shows what its words claim.</summary>
public sealed class LogStageTests
{
    [Fact]
    public void A_small_stage_refuses_a_move_after_its_end()
    {
        var stage = new LogStage { Script = "seed 1 until 0.1s; 200ms crash s1", Caption = "Who leads?" };

        Assert.Contains("until", Assert.Throws<ArgumentException>(() => stage.ToMimeBundle()).Message);
    }

    /// <summary>
    /// The golden file has each step's words above its picture, so that a person can compare them.
    /// <c>WORKBOOK_ACCEPT=1</c> accepts a change.
    /// </summary>
    [Fact]
    public void Each_step_shows_the_picture_in_the_golden_file()
    {
        var told = string.Join("\n",
            from scenario in LogStageScenarios.All
            from unfolded in scenario.ListSteps()
            let picture = Sketch(Play($"{unfolded.Script}"))
            select $"{scenario.Title}: {unfolded.Step.Headline}\n{unfolded.Step.Text}\n{picture}\n");

        Golden.Check("tests/Workbook.Tests/Raft/Lesson/LogStageScenarios.txt", told);
    }

    [Fact]
    public void No_server_times_out_by_itself_in_a_scenario() => Assert.All(LogStageScenarios.All, scenario =>
        Assert.DoesNotContain(EndOf(scenario.Title).Run.Trace.Records, record => record.Event is ElectionTimedOut));

    [Fact]
    public void Only_the_scenario_without_the_rule_breaks_a_property() => Assert.Equal(
        [("Figure 8: break a rule, lose data", "x=2 was committed, but s5 was elected without it.")],
        from scenario in LogStageScenarios.All
        let broken = EndOf(scenario.Title).Violation
        where broken is not null
        select (scenario.Title, broken.Message));

    [Fact]
    public void Figure_7_starts_from_the_logs_of_the_paper() => Assert.Equal(
        LogStage.Figure7Logs,
        RowsOf(Play("seed 1 until 0s; set start figure-7")).Select(
            row => string.Join(' ', row.Slots.OfType<SlotView>().Select(slot => slot.Mark))));

    [Fact]
    public void A_lost_entry_is_ringed_together_with_the_entry_that_took_its_place()
    {
        var stage = EndOf("Figure 8: break a rule, lose data");

        Assert.False(stage.Score!.Holds);
        Assert.Equal(
            ["x=3? ~x=2!", "x=3? ~x=2!", "x=3? ~x=2!", "x=3?", "x=3?!"],
            RowsOf(stage).Select(row => Sketch(row.Slots[1])));
    }

    [Fact]
    public void A_copy_flies_in_from_the_row_of_its_leader()
    {
        var rows = RowsOf(Play("seed 1 until 0.05s; 1ms s1 add entry"));

        Assert.All(rows.Skip(1), row => Assert.Equal(rows[0].Slots[1]!.Tile!.Key, row.Slots[1]!.Tile!.From));
    }

    [Fact]
    public void Long_logs_are_folded_but_still_show_where_they_differ()
    {
        var entries = string.Concat(Enumerable.Range(1, 60).Select(number => $"{10 * number}ms s1 add entry; "));

        var picture = (RowsView)Play($"seed 1 until 0.7s; {entries}205ms crash s5").Picture;

        Assert.Equal(["1–20", "21–57", "58", "59", "60", "61"], picture.Columns.Select(column => column.Title));
        Assert.Equal([5, 4, 4, 4, 4, 4], picture.Columns.Select(column => column.Count!.Value.Some));
    }

    [Fact]
    public void An_unknown_start_gets_one_sentence() => Assert.Equal(
        "This stage has no such start: choose from term-1, term-2, term-8, three-crashes and figure-7.",
        Assert.Throws<FormatException>(() => Play("set start figure-9")).Message);

    private static SystemStage Play(string script) =>
        StageRecording.Of(typeof(LogStage), StageScript.Read(script)).Run.Stage;

    private static SystemStage EndOf(string title) =>
        Play($"{LogStageScenarios.All.Single(scenario => scenario.Title == title).ListSteps().Last().Script}");

    private static IReadOnlyList<RowView> RowsOf(SystemStage stage) => ((RowsView)stage.Picture).Rows;

    private static string Sketch(SystemStage stage) => string.Join("\n", RowsOf(stage).Select(row =>
    {
        var name = ((MachineView)row.Head).Name;
        var status = stage.Run[name].Process is { } process ? stage.AppearanceOf(process).Status : "crashed";
        var slots = string.Join(" | ", row.Slots.OfType<SlotView>().Select(Sketch));
        return $"  {name} {status,-12} {row.Badge?.Description,-12} {slots}";
    }));

    /// <summary>A question mark is a dashed tile, a tilde a ghost, and “!” a ring.</summary>
    private static string Sketch(SlotView? slot) => string.Join(' ',
        from tile in new[] { slot?.Tile, slot?.Ghost }.OfType<TileView>()
        select (tile.Finality == Finality.Lost ? "~" : "") + tile.Text
            + (tile.Finality == Finality.Tentative ? "?" : "") + (tile.IsRinged ? "!" : ""));
}
