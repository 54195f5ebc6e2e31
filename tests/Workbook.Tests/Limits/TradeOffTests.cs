using Workbook.Limits;

namespace Workbook.Tests.Limits;

/// <summary>The runs show what the lecture says of CAP and PACELC.</summary>
public sealed class TradeOffTests
{
    [Theory, InlineData(1UL), InlineData(2UL), InlineData(3UL)]
    public void In_a_partition_Raft_waits_Dynamo_is_stale_and_ZooKeeper_does_both(ulong seed) => Assert.Equal(
        [(null, false, true), ("old", false, false), ("old", true, false)],
        TradeOffs.MeasurePartitionOutcomes(seed)
            .Select(store => (store.ValueRead, store.CouldWrite, store.IsLinearizable)));

    [Theory, InlineData(10), InlineData(40), InlineData(45)]
    public void Only_the_store_that_waits_for_no_round_trip_is_stale(int distance) => Assert.Equal(
        [(1, 1, "new"), (0, 1, "new"), (1, 1, "new"), (0, 0, "old")],
        TradeOffs.MeasureDistanceOutcomes(distance).Select(store => (
            (int)store.ReadLatency.TotalMilliseconds / (2 * distance),
            (int)store.WriteLatency.TotalMilliseconds / (2 * distance),
            store.DistantValue)));
}
