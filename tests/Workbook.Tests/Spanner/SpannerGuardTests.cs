using Workbook.Sim;
using Workbook.Spanner;

namespace Workbook.Tests.Spanner;

/// <summary>Guards that random runs rarely need.</summary>
public sealed class SpannerGuardTests
{
    private static readonly Ticket Young = new("young", 2.Milliseconds());

    private readonly SpannerCluster _bank = new SpannerCluster(groups: 1, replicas: 1).RunUntilLeaders();

    [Fact]
    public void A_new_leader_keeps_the_promises_about_timestamps_in_its_log()
    {
        PromiseWithFastClock(500.Milliseconds());
        _bank.Crash("A1").Restart("A1");

        Assert.True(Send(Write(Young, "x"), 1.Seconds()) is Decided outcome && outcome.At > 500.Milliseconds());
    }

    [Fact]
    public void A_replica_shows_no_version_before_its_timestamp_has_passed()
    {
        PromiseWithFastClock(500.Milliseconds());
        Send(Write(Young, "x"));

        var commitTime = 500.Milliseconds() + TimeSpan.FromTicks(1);
        Assert.True(Send(new SnapshotRead(["x"], commitTime), 1.Seconds()) is SnapshotReply);
        Assert.True(_bank.Run.Now.SinceStart > 500.Milliseconds());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_reader_with_a_fast_clock_waits_and_the_next_writer_does_not(int replicas)
    {
        var clocks = TrueTimeOptions.Fixed(20.Milliseconds());
        var options = new SpannerOptions { Clocks = clocks, RetryAfter = 1.Seconds() };
        var bank = new SpannerCluster(groups: 1, replicas: replicas, options: options).RunFor(1.Seconds());
        foreach (var node in bank.Run.Nodes) bank.ClockOf(node.Id).ErrorShare = -0.95;
        bank.ClockOf("c2").ErrorShare = 0.95;
        var usualWrite = MeasureMilliseconds(Increment);

        Assert.InRange(MeasureMilliseconds(() => bank.ReadSnapshot(["x"], client: "c2")), 38, 60);
        Assert.InRange(MeasureMilliseconds(Increment), 40, usualWrite + 3);

        void Increment() => bank.Transact(async transaction => transaction.Put("x", await transaction.Get("x") + 1));

        double MeasureMilliseconds(Action request)
        {
            var start = bank.Run.Now;
            request();
            return (bank.Run.Now - start).TotalMilliseconds;
        }
    }

    /// <summary>
    /// The rollback sets off a chain. T2 wounds T3, so T4 gets a. Then T4 wounds T5 and gets b, but
    /// that lets T2 go on, which wounds T4 before T4 has seen its last lock.
    /// </summary>
    [Fact]
    public void A_group_votes_no_on_a_transaction_that_is_wounded_just_as_it_gets_its_last_lock()
    {
        var run = new SpannerCluster(groups: 2, replicas: 1).RunUntilLeaders().Run;
        run.Network.Hold(held => held.Message is Prepared);
        Commit(1, "A", "c");
        Commit(3, "A", "a", "c");
        Commit(2, "A", "c", "a");
        Commit(5, "A", "b", "c");
        Commit(4, "B", "a", "b");

        run.Call("c1", "A1", new Rollback("T1"), 5.Milliseconds());

        Assert.Equal(new Prepared("T4", "A", At: null), Assert.Single(run.Network.Held).Message);

        void Commit(int age, string coordinator, params string[] keys)
        {
            var (ticket, writes) = (new Ticket($"T{age}", age.Milliseconds()), keys.ToDictionary(key => key, _ => 0L));
            run.Call("c1", "A1", new CommitRequest(ticket, coordinator, 2, null, writes), 3.Milliseconds());
        }
    }

    private static CommitRequest Write(Ticket ticket, string key) =>
        new(ticket, "A", 1, null, new Dictionary<string, long> { [key] = 0 });

    private Message? Send(Message message, TimeSpan? atMost = null) =>
        _bank.Run.Call("c1", "A1", message, atMost ?? 10.Milliseconds());

    private void PromiseWithFastClock(TimeSpan time)
    {
        _bank.SetClockOffset("A1", time);
        Assert.IsType<Advanced>(Send(new Advance(time)));
        _bank.SetClockOffset("A1", TimeSpan.Zero);
    }
}
