using Workbook.Memcache;

namespace Workbook.Tests.Memcache;

/// <summary>The stories in the table of rules show the cause of each failure.</summary>
public sealed class MemcacheStoryTests
{
    [Fact]
    public void A_lease_stops_a_late_fill() => ScriptedFailure.Check(
        isOn => MemcacheStories.LateFill(new() { CheckTokenOnSet = isOn }),
        "A cache stays stale forever",
        "X stores it");

    [Fact]
    public void Sets_can_arrive_in_the_wrong_order() => ScriptedFailure.Check(
        isOn => MemcacheStories.TwoWriters(new() { DeleteRatherThanSet = isOn }),
        "A cache stays stale forever",
        "cache stores c1's");

    [Fact]
    public void A_cold_cache_must_not_copy_right_after_a_delete() => ScriptedFailure.Check(
        isOn => MemcacheStories.ColdCopy(new() { HoldOffInColdCluster = isOn }),
        "A cache stays stale forever",
        "copies “old”");

    [Fact]
    public void A_remote_marker_sends_the_writer_to_the_west() => ScriptedFailure.Check(
        isOn => MemcacheStories.FromAfar(new() { RemoteMarkers = isOn }),
        "A user misses their own write",
        "asks the east");
}
