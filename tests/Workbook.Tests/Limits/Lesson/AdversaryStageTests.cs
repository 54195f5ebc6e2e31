using System.Globalization;
using Workbook.Limits;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Limits;

public sealed class AdversaryStageTests
{
    [Fact]
    public void The_story_against_Raft_spoils_terms_until_the_script_stops() => Assert.Equal(
        [(0, 0), (2, 0), (0, 1), (2, 11), (0, 11)], ScoresOfSteps<RaftAdversaryStage>());

    [Fact]
    public void The_story_against_Paxos_spoils_attempts_until_the_script_stops() => Assert.Equal(
        [(0, 0), (3, 0), (0, 1), (3, 7), (0, 7)], ScoresOfSteps<PaxosAdversaryStage>());

    [Fact]
    public void A_term_is_not_spoiled_while_its_votes_are_held() => Assert.Contains(
        "0 terms spoiled", TileSketch.Marks<RaftAdversaryStage>("seed 118 until 0.25s; 30ms you hold all"));

    [Theory]
    [InlineData("30ms crash s1")]
    [InlineData("10ms isolate s1")]
    [InlineData("30ms lose message 1 from s2 to s1")]
    public void The_adversary_may_only_delay(string move) => Assert.Contains(
        "only delays", Assert.Throws<FormatException>(() => new RaftAdversaryStage { Script = move }.Play()).Message);

    [Fact]
    public void No_challenge_counts_with_the_script() =>
        Assert.Equal([0, 1, 2, 3], TileSketch.Missed<RaftAdversaryStage>("seed 1 until 2s; 10ms you start the script"));

    private static IEnumerable<(int Held, int Spoiled)> ScoresOfSteps<TStage>()
        where TStage : SystemStage, new() => new TStage().Scenarios.First().ListSteps().Select(step =>
        {
            var score = StageRecording.Of(typeof(TStage), step.Script).Run.Stage.Score!;
            Assert.True(score.Holds);
            var numbers = score.Figures.Select(figure => int.Parse(figure.Number, CultureInfo.InvariantCulture));
            return (numbers.First(), numbers.Last());
        });
}
