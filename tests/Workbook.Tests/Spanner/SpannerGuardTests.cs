using Workbook.Sim;
using Workbook.Spanner;

namespace Workbook.Tests.Spanner;

/// <summary>Guards that random runs rarely need.</summary>
public sealed class SpannerGuardTests
{
    private static readonly Ticket Young = new("young", 2.Milliseconds());

    private readonly SpannerCluster _bank = new SpannerCluster(groups: 1, replicas: 1).WaitForLeaders();

    [Fact]
    public void A_new_leader_keeps_the_promises_about_timestamps_in_its_log()
    {
        Send(new Advance(500.Milliseconds()));
        _bank.Crash("A1").Restart("A1");

        Assert.True(Send(Write(Young, "x"), 1.Seconds()) is Decided outcome && outcome.At > 500.Milliseconds());
    }

    [Fact]
    public void A_replica_shows_no_version_before_its_timestamp_has_passed()
    {
        Send(new Advance(500.Milliseconds()));
        Send(Write(Young, "x"));

        Assert.True(Send(new SnapshotRead(["x"], 600.Milliseconds()), 1.Seconds()) is SnapshotReply);
        Assert.True(_bank.Run.Now.SinceStart > 500.Milliseconds());
    }

    private static CommitRequest Write(Ticket ticket, string key) =>
        new(ticket, "A", 1, null, new Dictionary<string, long> { [key] = 0 });

    private Message? Send(Message message, TimeSpan? atMost = null) =>
        _bank.Run.Call("c1", "A1", message, atMost ?? 10.Milliseconds());
}
