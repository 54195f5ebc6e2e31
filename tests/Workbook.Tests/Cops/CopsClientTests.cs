using Workbook.Clusters;
using Workbook.Cops;
using Workbook.Sim;

namespace Workbook.Tests.Cops;

/// <summary>Writes survive reboots and slow networks.</summary>
public sealed class CopsClientTests
{
    [Fact]
    public void A_client_that_boots_again_is_not_taken_for_the_one_before() => Assert.Equal(
        "2", new CopsCluster().Put("x", "1", "c1").Crash("c1").Restart("c1").Put("x", "2", "c1").Get("x", "c1"));

    [Fact]
    public void A_server_that_boots_again_still_has_what_was_written_and_passes_it_on()
    {
        var cops = new CopsCluster();
        var server = cops.Placement.ServerOf("x", "A");
        cops.Put("x", "1", "c1").Crash(server).Restart(server).RunFor(1.Seconds());
        Assert.Equal(("1", "1"), (cops.Get("x", "c1"), cops.Get("x", "c2")));
    }

    [Fact]
    public void A_write_that_a_disk_has_lost_is_noticed_in_the_end()
    {
        var cops = new CopsCluster();
        var played = ((ICluster)cops).RunToCompletion(run =>
        {
            var server = cops.Placement.ServerOf("photo", "A");
            run.Ask("c1", "add a photo");
            run.RunFor(10.Milliseconds());
            cops.Crash(server);
            run[server].Disk.Delete("journal");
            cops.Restart(server);
        });
        Assert.Contains("An acknowledged write is lost", played.Message, StringComparison.Ordinal);
    }

    /// <summary>
    /// c2 has the old list, and the new album, which needs the list in between; that is discarded
    /// by then.
    /// </summary>
    [Fact]
    public void Reading_together_begins_again_when_it_took_longer_than_old_versions_are_kept()
    {
        var cops = new CopsCluster(1, 2, 2, options: new() { KeepOldFor = 20.Milliseconds() });
        cops.Put("list", "all", "c1").Put("album", "cat", "c1");
        cops.Run.Network.SetDelay("c2", cops.Placement.ServerOf("album", "A"), Delay.Constant(100.Milliseconds()));
        IReadOnlyList<string?> seen = [];
        cops.Do("c2", async client => seen = await client.GetTransaction("list", "album")).RunFor(5.Milliseconds());
        cops.Put("list", "friends", "c1").Put("album", "private", "c1").Put("list", "family", "c1").RunFor(1.Seconds());
        Assert.Equal(["family", "private"], seen);
    }

    [Fact]
    public void A_server_returns_an_old_version_for_a_while_and_never_another_in_its_place()
    {
        var cops = new CopsCluster(options: new() { KeepOldFor = 100.Milliseconds() }).Put("x", "old", "c1");
        var server = cops.Placement.ServerOf("x", "A");
        var old = Assert.IsType<Found>(cops.Run.Call("c1", server, new GetByVersion("x", null))).Stored;
        var request = new GetByVersion("x", old.Version);

        cops.Put("x", "new", "c1");

        Assert.Equal("old", Assert.IsType<Found>(cops.Run.Call("c1", server, request)).Stored.Value);
        Assert.Null(cops.RunFor(100.Milliseconds()).Run.Call("c1", server, request));
    }

    [Fact]
    public void Two_programs_of_one_user_write_one_after_the_other()
    {
        var cops = new CopsCluster().Do("c1", client => client.Put("x", "1")).Do("c1", client => client.Put("y", "2"));
        cops.RunFor(20.Milliseconds());
        Assert.Equal(["y"], cops.Client("c1").Context.Select(needed => needed.Key));
    }

    [Fact]
    public void Arguments_that_would_hang_a_run_are_refused_at_once()
    {
        Assert.Throws<ArgumentException>(() => new CopsCluster(clients: 0));
        Assert.Throws<ArgumentException>(() => new CopsCluster(options: new() { RetryAfter = TimeSpan.Zero }));
        Assert.Throws<ArgumentException>(() => new CopsCluster().IsolateDatacenter("Q"));
        Assert.Throws<ArgumentException>(() => new CopsCluster().DoAndWait("c1", client => client.MoveTo("Q")));
    }

    [Fact]
    public void A_hidden_write_is_checked_at_a_steady_rate_however_often_it_is_resent()
    {
        var cops = new CopsCluster(datacenters: 2);
        cops.CutOneWay(cops.Placement.ServerOf("photo", "A"), cops.Placement.ServerOf("photo", "B"));

        cops.Put("photo", "cat", "c1").Put("album", "cat", "c1").RunFor(30.Seconds());

        var checks = cops.Run.Trace.Records.Count(record => record is { Kind: TraceKind.Sent, Message: DepCheck });
        Assert.InRange(checks, 90, 110);
        Assert.Equal("cat", cops.Heal().RunFor(1.Seconds()).Get("album", "c2"));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(30)]
    [InlineData(300)]
    public void Writes_arrive_everywhere_on_a_slow_network(int factor)
    {
        var (near, far) = (Delay.Constant(factor.Milliseconds()), Delay.Constant(50 * factor.Milliseconds()));
        var cops =
            new CopsCluster(datacenters: 2, options: new() { WideAreaDelay = far }, network: new() { Delay = near });

        cops.Put("photo", "cat", "c1").Put("album", "cat", "c1").RunFor(60 * factor.Milliseconds());

        IReadOnlyList<string?> seen = [];
        cops.DoAndWait("c2", async client => seen = await client.GetTransaction("photo", "album"));
        Assert.Equal(["cat", "cat"], seen);
    }
}
