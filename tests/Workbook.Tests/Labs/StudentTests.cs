using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>The labs' tests find every known mistake, and pass the right solutions.</summary>
[Slow]
public sealed class StudentTests
{
    /// <summary>More mistakes that the notebooks warn of, and how each fails.</summary>
    public static TheoryData<string, int, string, string> WarnedOf => new()
    {
        { nameof(Mutant.OneTemporaryNamePerWorker), 1, "TestCrash", "A line is repeated" },
        { nameof(Mutant.CommitsOnlyWithAll), 2, "TestFailAgree", "No agreement" },
        { nameof(Mutant.KeepsOneNumber), 3, "TestBasic", "Wrong value" },
        { nameof(Mutant.KeepsEveryRequest), 3, "TestSnapshotSize", "Snapshot too large" },
        { nameof(Mutant.RepeatsChanges), 4, "TestBasic", "Repeated change" },
        { nameof(Mutant.QueriesBeyondLatest), 4, "TestBasic", "Exception" },
        { nameof(Mutant.BalancesNoGroups), 4, "TestBasic", "Exception" },
        { nameof(Mutant.LastGroupKeepsShards), 4, "TestBasic", "Lost shard" },
        { nameof(Mutant.MoveRebalances), 4, "TestBasic", "Wrong move" },
        { nameof(Mutant.LeaveOnlyDealsOrphans), 4, "TestBasic", "Out of balance" },
        { nameof(Mutant.AsksOnlyCurrentGroups), 4, "TestJoinLeave", "No answer" },
        { nameof(Mutant.SendsShardsInUse), 4, "TestConcurrent1", "Wrong value" },
        { nameof(Mutant.InstallsOutsideLog), 4, "TestSnapshot", "Wrong value" },
        { nameof(Mutant.ConfirmsBeforeCommit), 4, "TestSnapshotMidMove", "No answer" },
        { nameof(Mutant.RepeatsMoves), 4, "TestStaleChanges", "Repeated change" },
        { nameof(Mutant.ControllerForgetsIdleClients), 4, "TestStaleChanges", "Repeated change" },
    };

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
        Solution.OfStudents.Select(solution => solution.Name).Concat(WarnedOf.Select(row => row.Data.Item1))
            .Concat(MonitorTests.NotInTheTable.Select(row => $"{row.Mutant}"))
            .Concat(MajorityTests.Mistakes.Select(row => row.Data.Item1))
            .Append(nameof(Mutant.CampaignsBeforeSaving)).Order());

    [Theory]
    [MemberData(nameof(WarnedOf))]
    public void A_mistake_that_a_notebook_warns_of_fails_a_test(string mutant, int lab, string name, string kind)
    {
        var test = Solution.TestsOn(lab, Enum.Parse<Mutant>(mutant)).Single(test => test.Name == name);

        Assert.Contains(Enumerable.Range(0, 50), seed => Solution.Play(test, (ulong)seed).Failure?.Kind == kind);
    }

    [Theory]
    [MemberData(nameof(WrongSolutions))]
    public void A_wrong_solution_is_found_within_20_seeds(string name)
    {
        var solution = Solution.Wrong.Single(solution => solution.Name == name);
        var test = solution.SurestTest();

        Assert.Contains(Enumerable.Range(0, 20), seed => !Solution.Play(test, (ulong)seed).Passed);
    }
}
