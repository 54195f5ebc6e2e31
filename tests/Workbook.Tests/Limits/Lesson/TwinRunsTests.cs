using Workbook.Limits;

namespace Workbook.Tests.Limits;

public sealed class TwinRunsTests
{
    [Fact]
    public void Each_pair_looks_alike_and_only_one_of_its_runs_ends_well() => Assert.All(
        [.. Enumerable.Range(1, 4).Select(TwinRuns.OfGenerals), TwinRuns.OfDetector(), TwinRuns.OfElection()],
        runs =>
        {
            Assert.True(runs.LookAlike, $"{runs}");
            Assert.Equal([true, false], runs.Twins.Select(twin => twin.IsRight));
            Assert.Contains($"{runs.Witness} sees", runs.ToMimeBundle().Html);
        });

    [Fact]
    public void The_voter_is_the_first_to_give_up_on_the_election() =>
        Assert.Contains("starts term 2", $"{TwinRuns.OfElection()}");

    [Fact]
    public void The_receiver_of_the_lost_messenger_sees_a_difference()
    {
        var (whole, lossy) = (TwoGenerals.PlayWithLoss(0, 3).Run, TwoGenerals.PlayWithLoss(3, 3).Run);

        Assert.True(new LocalView(whole, "B").DiffersFrom(new LocalView(lossy, "B")));
        Assert.True(new LocalView(lossy, "B").DiffersFrom(new LocalView(whole, "B")));
    }
}
