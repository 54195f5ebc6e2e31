using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>A delete is not done, because a rule is off.</summary>
/// <param name="Key">The key that stays cached.</param>
/// <param name="Cache">The cache that keeps it, or null if all do.</param>
internal abstract record DeleteMissed(string Key, NodeId? Cache) : TraceEvent;

/// <summary>A writer leaves the key in its own cluster's cache.</summary>
internal sealed record OwnDeleteSkipped(string Key, NodeId? Cache) : DeleteMissed(Key, Cache)
{
    public override string Text => $"does not delete {Key} in {Cache}";
}

/// <summary>A database tells no cache of a change in its log.</summary>
internal sealed record LogDeletesSkipped(string Key) : DeleteMissed(Key, Cache: null)
{
    public override string Text => $"sends no deletes for {Key}";
}

/// <summary>A database stops sending a delete that nobody has acknowledged.</summary>
internal sealed record DeleteAbandoned(string Key, NodeId? Cache) : DeleteMissed(Key, Cache)
{
    public override string Text => $"gives up deleting {Key} in {Cache}";
}
