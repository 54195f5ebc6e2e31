using Workbook.Gfs;
using Workbook.Sim;

namespace Workbook.Tests.Gfs;

/// <summary>Readers' first experiments, and cases that once broke.</summary>
public sealed class GfsCarelessTests
{
    private const string Log = "/log";

    [Fact]
    public void An_append_after_a_delete_is_in_a_new_file()
    {
        var gfs = new GfsCluster();
        gfs.Append(Log, "a");
        gfs.Delete(Log);
        gfs.Append(Log, "b");
        Assert.Equal(["b"], gfs.ReadRecords(Log));
        Assert.Throws<FileNotFoundException>(() => gfs.Delete(Log).ReadRecords(Log));
    }

    [Fact]
    public void A_delete_whose_answer_was_lost_does_not_delete_the_next_file_of_that_name()
    {
        var gfs = new GfsCluster();
        gfs.Append(Log, "a");
        gfs.Run.Network.Hold(held => held is { To.Name: "c1", Message: Done } && gfs.Run.Network.Held.Count == 0);
        gfs.Do("c1", client => client.SendOrder(new Delete(Log)));
        gfs.Run.RunUntil(() => gfs.Run.Network.Held.Count > 0, 1.Seconds());
        gfs.Append(Log, "b", "c2");
        Assert.Equal(["b"], gfs.RunFor(5.Seconds()).ReadRecords(Log, "c2"));
    }

    [Theory, InlineData(-1), InlineData(-70_000), InlineData(1L << 47), InlineData(1L << 48)]
    public void A_client_refuses_an_offset_that_no_file_has(long offset)
    {
        var gfs = new GfsCluster().Write(Log, 0, "a");

        Assert.Throws<ArgumentException>(() => gfs.DoAndWait("c1", client => client.Write(Log, offset, "b")));
        Assert.Throws<ArgumentException>(() => gfs.DoAndWait("c1", client => client.Read(Log, offset, 1)));
        Assert.Throws<ArgumentException>(() => gfs.DoAndWait("c1", client => client.Read(Log, 0, -1)));
        Assert.Throws<ArgumentException>(() => gfs.Write(Log, offset, "b"));
        Assert.Throws<ArgumentException>(() => gfs.Read(Log, offset, 1));
        Assert.Equal("a", gfs.Quiesce().Read(Log, 0, 10));
    }

    [Fact]
    public void A_reader_hears_that_a_path_lacks_its_slash() => Assert.Equal(
        "There is no file log: begin its path with /.",
        Assert.Throws<FileNotFoundException>(() => new GfsCluster().ReadRecords("log")).Message);

    [Fact]
    public void A_long_record_in_a_large_chunk_is_found()
    {
        var gfs = new GfsCluster(options: new GfsOptions { ChunkSize = 1 << 20 });
        gfs.Append(Log, new string('x', 70_000));
        Assert.Equal(70_000, Assert.Single(gfs.ReadRecords(Log)).Length);
    }

    [Fact]
    public void A_network_slower_than_the_timeout_costs_messages_and_not_the_answer()
    {
        var gfs = new GfsCluster(network: new NetworkOptions { Delay = Delay.Constant(400.Milliseconds()) });
        gfs.RunFor(5.Seconds()).Append(Log, "a");
        Assert.Equal(["a"], gfs.ReadRecords(Log));
        Assert.Equal("", gfs.Read(Log, 60_000, 10));
    }

    [Theory, InlineData(4), InlineData(64)]
    public void A_cluster_with_tiny_chunks_passes_the_final_check(int chunkSize)
    {
        var gfs = new GfsCluster(options: new() { ChunkSize = chunkSize });

        Assert.Null(gfs.Play(_ => gfs.Write("/a", 0, "hello").Quiesce()).Message);
    }

    [Fact]
    public void Options_that_cannot_work_are_refused_at_once()
    {
        GfsOptions[] useless =
        [
            new() { MaxWriteSize = 0 }, new() { ChunkSize = 0 }, new() { BlockSize = 0 }, new() { Replicas = 0 },
            new() { Lease = default }, new() { RpcTimeout = default },
        ];
        foreach (var options in useless)
        {
            var refusal = Assert.Throws<ArgumentException>(() => new GfsCluster(options: options));
            Assert.Contains("give", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Throws<ArgumentException>(() => new GfsCluster(clients: 0));
    }
}
