using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>A server takes a step in the move of some shards, for configuration Num.</summary>
internal abstract record MoveStep(IReadOnlyList<int> Shards, long Num) : TraceEvent
{
    /// <summary><c>awaits shards 3 4</c></summary>
    public string Action => $"{Verb} {ChooseNoun()} {string.Join(' ', Shards)}";

    public sealed override string Text => $"{Action} (#{Num})";

    protected abstract string Verb { get; }

    private string ChooseNoun() => Shards.Count > 1 ? "shards" : "shard";
}

/// <summary>The old owner stops serving the shards, and keeps a copy of each.</summary>
internal sealed record ShardsGivenAway(IReadOnlyList<int> Shards, long Num) : MoveStep(Shards, Num)
{
    protected override string Verb => "gives away";
}

/// <summary>The new owner learns of its shards, but does not have their contents yet.</summary>
internal sealed record ShardsAwaited(IReadOnlyList<int> Shards, long Num) : MoveStep(Shards, Num)
{
    protected override string Verb => "awaits";
}

/// <summary>The shards had no owner before, so they start empty.</summary>
internal sealed record ShardsCreated(IReadOnlyList<int> Shards, long Num) : MoveStep(Shards, Num)
{
    protected override string Verb => "has";
}

/// <summary>The new owner stores the contents. With all rules, that happens only once.</summary>
internal sealed record ShardInstalled(int Shard, long Num, bool IsAgain = false) : MoveStep([Shard], Num)
{
    protected override string Verb => IsAgain ? "reinstalls" : "installs";
}

/// <summary>The old owner deletes its copy.</summary>
internal sealed record ShardDeleted(int Shard, long Num) : MoveStep([Shard], Num)
{
    protected override string Verb => "deletes";
}

/// <summary>The driven design: the old owner stops serving the shard on a mover's order.</summary>
internal sealed record ShardFrozen(int Shard, long Num) : MoveStep([Shard], Num)
{
    protected override string Verb => "freezes";
}

/// <summary>The driven design: a server gets the same order to install a second time.</summary>
internal sealed record RepeatIgnored : TraceEvent
{
    public override string Text => "ignores the repeat";
}
