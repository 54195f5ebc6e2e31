using Workbook.Aurora;

namespace Workbook.Tests.Aurora;

public sealed class AuroraLessonTests
{
    [Fact]
    public void Half_a_split_hides_keys()
    {
        var found = AuroraExamples.ShowSplit().ToText();
        Assert.Contains("a b c d", found, StringComparison.Ordinal);
        Assert.Contains("a b\n", found.Replace("\r", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.EndsWith("a b bb c d", found.TrimEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_table_of_rules_quotes_the_measured_cost_of_six_copies()
    {
        var slowest = AuroraFigures.CompareJitter().ToText().Split('\n').Where(row => row.Contains("six copies"))
            .Select(row => $" {row.TrimEnd().Split(' ')[^1].TrimEnd('0')} ms").ToList();

        Assert.Matches($"{slowest[0]}.*{slowest[1]}", AuroraRules.Table[nameof(AuroraRules.FourAreEnough)].Cost!());
    }

    [Fact]
    public void Exercises_say_why_an_answer_is_not_right_yet()
    {
        Assert.True(AuroraExercises.CheckQuorum(3, 3).IsRight);
        foreach (var (write, read) in new[] { (3, 2), (5, 1), (1, 5), (0, 9) })
            Assert.False(AuroraExercises.CheckQuorum(write, read).IsRight);
        Assert.Equal(
            [false, true, false, false, false],
            new long[] { 2, 3, 4, 5, 6 }.Select(last => AuroraExercises.CheckEnd(last).IsRight));
    }
}
