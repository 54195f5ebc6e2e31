using Workbook.Limits;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Limits;

public sealed class LogicalClocksTests
{
    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void Vectors_agree_with_the_paths_through_a_run_with_faults(ulong seed)
    {
        var network = new NetworkOptions { Loss = 0.1, Duplication = 0.2, Reordering = 0.2 };
        var raft = new RaftCluster(seed: seed, network: network).RunUntilLeader().Start("x").Crash("s1");
        raft.RunFor(300.Milliseconds()).Restart("s1").RunFor(500.Milliseconds());
        var events = LogicalClocks.Stamp(raft.Run.Trace.Records);

        var pasts = new Dictionary<long, HashSet<long>>();
        foreach (var later in events)
        {
            var past = pasts[later.Record.Index] =
                [.. Causes(later.Record).SelectMany(cause => pasts[cause.Record.Index].Append(cause.Record.Index))];
            var before = events.Where(other => other.HappensBefore(later)).ToList();
            Assert.Equal(past.Order(), before.Select(cause => cause.Record.Index));
            Assert.DoesNotContain(before, cause => cause.Lamport >= later.Lamport);
        }

        Assert.InRange(events.Count, 100, 2_000);
        Assert.Contains(events, later => events.Any(later.IsConcurrentWith));

        IEnumerable<StampedEvent> Causes(TraceRecord record) =>
        [
            .. events.Where(other => other.Record.Node == record.Node && other.Record.Index < record.Index).TakeLast(1),
            .. events.Where(other => (other.Record.Kind, record.Kind) is (TraceKind.Sent, TraceKind.Delivered)
                && other.Record.MessageId == record.MessageId),
        ];
    }

    [Fact]
    public void A_receipt_is_stamped_before_its_send_only_without_the_merge()
    {
        Assert.Null(ClockScenarios.BusySender(1).Message);
        Assert.EndsWith(
            "The send has the stamp 3, and its receipt has 1.",
            ClockScenarios.BusySender(1, new() { MergeOnReceive = false }).Message);
    }
}
