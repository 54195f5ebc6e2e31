using Workbook.Gfs;

namespace Workbook.Tests.Gfs;

/// <summary>Every cluster checks what its clients are told.</summary>
public sealed class GfsPropertyTests
{
    [Fact]
    public void Bytes_that_no_client_has_written_are_a_violation() => Assert.Equal(
        GfsModel.SerialSuccess.Name,
        new GfsCluster(1, options: new() { Replicas = 1 }).Play(gfs =>
        {
            WriteByHand(gfs.Write("/a", 0, "old"), [.. "new"u8], 0);
            gfs.Read("/a", 0, 3);
        }).Property);

    [Fact]
    public void A_later_record_in_a_snapshot_is_a_violation() => Assert.Equal(
        GfsProperties.FrozenSnapshot.Name,
        new GfsCluster(1, options: new() { Replicas = 1 }).Play(gfs =>
        {
            gfs.Append("/a", "first");
            gfs.Snapshot("/a", "/copy").Append("/a", "later");
            WriteByHand(gfs, gfs.Properties.AcknowledgedRecordsOf("/a")[^1].ToBytes(), 100);
            gfs.ReadRecords("/copy");
        }).Property);

    [Fact]
    public void A_record_that_a_client_overwrites_is_not_lost() => Assert.Null(new GfsCluster().Play(gfs =>
    {
        gfs.Append("/a", "first");
        Assert.Empty(gfs.Write("/a", 0, "other").ReadRecords("/a"));
    }).Message);

    [Fact]
    public void A_chunk_that_is_on_no_server_is_a_violation() => Assert.Equal(
        GfsProperties.Durable.Name,
        new GfsCluster(1, options: new() { Replicas = 1 }).Play(gfs =>
        {
            gfs.Write("/a", 0, "old").Crash("s1").Run["s1"].Disk.Delete("chunk-1");
            gfs.Restart("s1");
        }).Property);

    private static void WriteByHand(GfsCluster gfs, byte[] bytes, int offset)
    {
        var data = new DataId("c2", 1);
        var version = gfs.Run.Process<GfsMaster>(GfsCluster.Master).VersionOf(1);
        gfs.Run.Call("c2", "s1", new PushData(data, bytes, []));
        gfs.Run.Call("c2", "s1", new Apply(1, version, 9, offset, data));
    }
}
