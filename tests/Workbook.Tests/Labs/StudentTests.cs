using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>The labs' tests find every known mistake, and pass the right solutions.</summary>
[Slow]
public sealed class StudentTests
{
    public static TheoryData<string> WrongSolutions => [.. Solution.Wrong.Select(solution => solution.Name)];

    [Theory]
    [InlineData(1, 50)]
    [InlineData(2, 2)]
    [InlineData(3, 1)]
    [InlineData(4, 1)]
    public void The_solution_without_a_mistake_passes(int lab, int seeds) => Assert.Empty(
        from test in Solution.TestsOn(lab, Mutant.None)
        from seed in Enumerable.Range(0, Seeds.Count(seeds))
        let run = Solution.Play(test, (ulong)seed)
        where !run.Passed
        select run.ToString());

    [Fact]
    public void Every_mutant_is_in_the_collection() => Assert.Equal(
        Enum.GetNames<Mutant>().Skip(1).Order(),
        Solution.OfStudents.Select(solution => solution.Name)
            .Concat(MonitorTests.NotInTheTable.Select(row => $"{row.Mutant}")).Order());

    [Theory]
    [MemberData(nameof(WrongSolutions))]
    public void A_wrong_solution_is_found_within_20_seeds(string name)
    {
        var solution = Solution.Wrong.Single(solution => solution.Name == name);
        var test = solution.SurestTest();

        Assert.Contains(Enumerable.Range(0, 20), seed => !Solution.Play(test, (ulong)seed).Passed);
    }
}
