using Workbook.Draw;
using Workbook.Raft;
using Workbook.Stages;

namespace Workbook.Tests.Raft;

/// <summary>The stages of lectures 5, 6 and 8: each step shows what its words claim.</summary>
public sealed class RaftStageTests
{
    [Fact]
    public void Equal_timeouts_split_every_vote_and_random_ones_elect_a_leader()
    {
        var steps = StepsOf(new ElectionStage());

        Assert.Equal([true, true, false, true, true], steps.Select(step => step.Score!.Holds));
        Assert.Equal(
            ["1 winner in term 1", "0 winners in term 2", "0 winners in term 4", "1 winner in term 1",
                "1 winner in term 2"],
            steps.Select(step => $"{step.Score!.Figures[0].Number} {step.Score.Figures[0].Meaning}"));
        Assert.Equal(["for s1", "for s2", "", "for s4", "for s5"], Texts(Parts<PanelView>(steps[1].Picture)[1]));
        Assert.All(Parts<PanelView>(steps[2].Picture), box => Assert.True(box.IsRinged));
        Assert.StartsWith("s4 has won", Parts<PanelView>(steps[4].Picture)[1].Note);
    }

    [Fact]
    public void Split_votes_that_the_reader_forces_are_not_blamed_on_Raft()
    {
        var moves = from round in Enumerable.Range(0, 4)
                    from server in Enumerable.Range(1, 5)
                    select $"{1 + 50 * round}ms s{server} time out";

        var score = Play<ElectionStage>($"seed 4 until 0.2s; {string.Join(';', moves)}").Score!;

        Assert.Equal((true, ("0", "winners in term 4")), (score.Holds, score.Figures[0]));
    }

    [Fact]
    public void A_forgotten_vote_is_a_ghost_and_is_ringed_together_with_the_second_vote()
    {
        var stage = Play<ElectionStage>("""
            seed 4; without PersistVote; 1ms crash s4; 1ms crash s5; 2ms s1 time out; 35ms crash s2; 36ms restart s2
            37ms restart s4; 38ms restart s5; 39ms s5 time out
            """);

        Assert.Equal(
            [("for s1", "by s2", Finality.Lost), ("for s5", "by s2", Finality.Final)],
            Ringed(stage).Select(tile => (tile.Text, tile.Note, tile.Finality)));
    }

    [Fact]
    public void Two_leaders_are_ringed_first_and_the_repeated_run_rings_the_forgotten_vote()
    {
        var steps = StepsOf(new DebuggingStage());

        Assert.Equal(["1", "1", "2", "1", "1"], steps.Select(step => step.Score!.Figures[0].Number));
        Assert.Equal([[], [], ["leads term 1", "leads term 1"], ["no vote"], []], steps.Select(RingedBands));
        Assert.Equal(
            ["voted for s1", "no vote", "voted for s3", "no vote", "voted for s1"],
            steps.Select(step => Parts<TileView>(step.Picture)[1]).Select(vote => $"{vote.Text} {vote.Note}"));
    }

    [Fact]
    public void The_other_bugs_ring_their_two_events() => Assert.Equal(
        [[], ["stores A", "lacks A"], ["executes A", "executes B"]],
        new DebuggingStage().Challenges
            .Select(challenge => RingedBands(Play<DebuggingStage>(challenge.SolutionScript))));

    [Fact]
    public void A_late_message_erases_a_committed_entry_unless_only_a_conflict_erases()
    {
        var steps = StepsOf(new LabQuestionsStage());

        Assert.Equal([true, true, true, false, true], steps.Select(step => step.Score!.Holds));
        Assert.Equal(
            ["A|||", "A||A|A", "AB|AB|AB|A", "AB|A|AB|A", "AB|AB|AB|A"],
            steps.Select(step => string.Join('|', ((RowsView)step.Picture).Rows.Select(
                row => string.Concat(row.Slots.Select(slot => slot?.Tile?.Text))))));
        Assert.Equal(
            [("B", Finality.Final), ("B", Finality.Lost)], Ringed(steps[3]).Select(tile => (tile.Text, tile.Finality)));
        Assert.Equal("release message 3 from s1 to s2", ((RowsView)steps[2].Picture).Rows[^1].Button?.Move);
    }

    [Theory]
    [InlineData("seed 1 until 0.015s; 1ms s1 add entry", false)]
    [InlineData("seed 1 until 0.05s; 1ms s1 add entry", true)]
    [InlineData("seed 1 until 0.1s; 1ms s1 add entry; 16ms s1 add entry", false)]
    public void The_chance_to_mislead_the_leader_passes_when_the_answers_arrive(string script, bool isMissed) =>
        Assert.Equal(
            isMissed, Play<LabQuestionsStage>(script).Challenges.Any(goal => goal.WhyTooLate?.Invoke() is not null));

    private static SystemStage Play<TStage>(string script) =>
        StageRecording.Of(typeof(TStage), StageScript.Read(script)).Run.Stage;

    private static List<SystemStage> StepsOf(SystemStage stage) =>
    [
        .. from step in stage.Scenarios.Single().ListSteps()
           select StageRecording.Of(stage.GetType(), step.Script).Run.Stage,
    ];

    private static IEnumerable<TileView> Ringed(SystemStage stage) =>
        Parts<TileView>(stage.Picture).Where(tile => tile.IsRinged);

    private static string[] RingedBands(SystemStage stage) =>
        [.. Parts<TimeBand>(stage.Picture).Where(band => band.IsRinged).Select(band => band.Text)];

    private static IEnumerable<string> Texts(StageView view) => Parts<TileView>(view).Select(tile => tile.Text);

    /// <summary>The views of one kind inside a view, in reading order.</summary>
    private static List<TView> Parts<TView>(object? part) => part switch
    {
        TView found => [found],
        StageView view => [.. view.Fields.SelectMany(field => Parts<TView>(field.Value))],
        IEnumerable<StageView?> views => [.. views.SelectMany(Parts<TView>)],
        _ => [],
    };
}
