using Workbook.Check;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.KeyValue;

/// <summary>Lecture 7's examples, by name.</summary>
public sealed class KeyValueStoriesTests
{
    [Fact, Slow]
    public void A_clock_within_the_bound_keeps_reads_by_lease_linearizable()
    {
        foreach (var slow in new[] { 0, 0.05, 0.1 })
        {
            var found = Explore.Seeds(Seeds.Count(30), seed => KeyValueStories.SlowClock(seed, slow));
            if (found.Violations.Count > 0) Assert.Fail($"{slow}: {found}");
        }
    }

    [Fact]
    public void A_clock_far_beyond_the_bound_makes_them_stale_and_ReadIndex_does_not_care()
    {
        Assert.Contains(Enumerable.Range(0, 20), seed => IsStale(seed, ReadMode.Lease));
        Assert.DoesNotContain(Enumerable.Range(0, 20), seed => IsStale(seed, ReadMode.ReadIndex));
        Assert.Contains("from 0", Assert.Throws<ArgumentException>(() => KeyValueStories.SlowClock(1, 1.5)).Message);

        static bool IsStale(int seed, ReadMode reads) =>
            KeyValueStories.SlowClock(
                Schedule.FromSeed((ulong)seed) with { Trace = TraceLimit.Off }, 0.4, reads).Message is not null;
    }
}
