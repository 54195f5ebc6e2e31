using Workbook.Gfs;
using Workbook.Sim;

namespace Workbook.Tests.Gfs;

public sealed class GfsLessonTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Two_appends_at_once_are_both_there_in_the_same_order_everywhere(ulong seed)
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: seed);
        gfs.Do("c1", client => client.Append("/log", "a"));
        gfs.Do("c2", client => client.Append("/log", "b"));
        gfs.RunUntilDone();
        Assert.Equal(["a", "b"], gfs.ReadRecords("/log").Order(StringComparer.Ordinal));
        Assert.Single(gfs.CopiesOf("/log").Select(copy => copy.Content).Distinct());
    }

    [Fact]
    public void Two_long_writes_leave_a_mixture_that_is_the_same_everywhere()
    {
        var ends = Enumerable.Range(1, 20).Select(seed => RunTwoLongWrites((ulong)seed).CopiesOf("/file"))
            .Select(copies => copies.Select(copy => copy.Content).Distinct().ToList()).ToList();
        Assert.All(ends, end => Assert.Single(end));
        Assert.Contains(ends, end => end[0].Contains('A') && end[0].Contains('B'));
    }

    [Fact]
    public void A_held_write_leaves_a_hole_at_its_secondary_and_a_duplicate_elsewhere()
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: 1);
        gfs.Append("/log", "a");
        var secondary = gfs.SecondaryOf("/log");
        var primary = gfs.PrimaryOf("/log")!.Value;
        gfs.HoldNextWrite(to: secondary);
        gfs.Append("/log", "b");

        Assert.Equal(["a", "b"], gfs.SetNearest("c1", secondary).ReadRecords("/log", "c1", filter: false));
        Assert.Equal(["a", "b", "b"], gfs.SetNearest("c2", primary).ReadRecords("/log", "c2", filter: false));
    }

    [Fact]
    public void Only_a_write_to_a_secondary_can_be_held()
    {
        var gfs = new GfsCluster(chunkservers: 4, seed: 1);
        gfs.Append("/log", "a");
        var primary = gfs.PrimaryOf("/log")!.Value;
        var bystander = gfs.Servers.Except(gfs.CopiesOf("/log").Select(copy => copy.Server)).Single();

        Assert.Throws<ArgumentException>(() => gfs.HoldNextWrite(to: primary));
        Assert.Throws<ArgumentException>(() => gfs.HoldNextWrite(to: bystander));
    }

    [Fact]
    public void Two_missed_records_in_a_row_are_two_dots()
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: 1);
        gfs.Append("/log", "a");
        var secondary = gfs.SecondaryOf("/log");
        gfs.HoldNextWrite(to: secondary).HoldNextWrite(to: secondary).Append("/log", "b");

        Assert.Equal("a · · b", gfs.CopiesOf("/log").Single(copy => copy.Server == secondary).Content);
    }

    [Fact]
    public void A_hold_that_was_released_before_its_write_takes_no_later_record()
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: 1);
        gfs.Append("/log", "a");
        var secondary = gfs.SecondaryOf("/log");
        gfs.HoldNextWrite(to: secondary).Run.Network.ReleaseAll();
        gfs.HoldNextWrite(to: secondary).Append("/log", "b");

        Assert.Equal("a · b", gfs.CopiesOf("/log").Single(copy => copy.Server == secondary).Content);
    }

    [Fact]
    public void An_append_outlasts_a_dead_primary_s_long_lease()
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: 2, options: new GfsOptions { Lease = 300.Seconds() });
        gfs.Append("/log", "a");
        gfs.Crash(gfs.PrimaryOf("/log")!.Value).Append("/log", "b");

        Assert.Equal(["a", "b"], gfs.ReadRecords("/log"));
    }

    [Fact]
    public void A_move_that_needs_a_chunkserver_refuses_another_node()
    {
        Assert.Throws<ArgumentException>(() => new GfsCluster().HoldNextWrite(to: "master"));
        Assert.Throws<ArgumentException>(() => new GfsCluster().SetNearest("c1", "s9"));
    }

    [Fact]
    public void A_file_on_one_server_has_no_secondary()
    {
        var gfs = new GfsCluster(chunkservers: 1);
        gfs.Append("/log", "a");
        Assert.Throws<InvalidOperationException>(() => gfs.SecondaryOf("/log"));
    }

    [Fact]
    public void The_lecture_s_question_has_an_answer_and_near_misses_have_a_reason()
    {
        Assert.True(
            GfsExercises.CheckStale(gfs => gfs.Cut("s3", "master", "s1", "s2").Append("/log", "b", "c2")).IsRight);
        Assert.Contains(
            "is down",
            GfsExercises.CheckStale(gfs => gfs.Crash("s3").Append("/log", "b", "c2")).Reason,
            StringComparison.Ordinal);
        var alone = GfsExercises.CheckStale(
            gfs => gfs.Cut("s3", "master", "s1", "s2", "c1").Append("/log", "b", "c2"));
        Assert.Contains("cannot reach", alone.Reason, StringComparison.Ordinal);
        Assert.True(GfsExercises.CheckReader(records => records.DistinctBy(record => record.Id).Count()).IsRight);
        (int Clones, double Rate)[] plans = [(91, 6.25), (91, 12.5), (150, 6.25)];
        Assert.Equal(
            [false, false, true], plans.Select(plan => GfsExercises.CheckRepair(plan.Clones, plan.Rate).IsRight));
    }

    [Fact, Slow]
    public void The_fitted_model_stays_close_to_Figures_3a_and_3b()
    {
        var known = GfsFigures.PlotReads().Numbers
            .Concat(GfsFigures.PlotWrites().Numbers)
            .Where(number => number.Paper is not null);
        Assert.All(known, number => Assert.InRange(number.Ratio!.Value, 0.9, 1.11));
    }

    [Fact]
    public void A_plot_needs_a_client() => Assert.Throws<ArgumentException>(() => GfsFigures.PlotReads(clients: 0));

    [Fact]
    public void A_missing_file_has_no_copies() =>
        Assert.Contains(
            "/none", Assert.Throws<FileNotFoundException>(() => new GfsCluster().CopiesOf("/none")).Message);

    [Fact]
    public void No_write_is_held_for_a_server_that_may_become_the_primary()
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: 2);
        gfs.Append("/log", "a");
        gfs.RunFor(2.Minutes());

        Assert.All(gfs.Servers, server => Assert.Throws<ArgumentException>(() => gfs.HoldNextWrite(to: server)));
    }

    private static GfsCluster RunTwoLongWrites(ulong seed)
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: seed, options: new GfsOptions { MaxWriteSize = 3 });
        gfs.Write("/file", 0, "---------", "c1");
        gfs.Write("/file", 0, "---------", "c2");
        gfs.Do("c1", client => client.Write("/file", 0, "AAAAAAAAA"));
        gfs.Do("c2", client => client.Write("/file", 0, "BBBBBBBBB"));
        return gfs.RunUntilDone();
    }
}
