using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>A server mishandles the write of this value, because a rule is off.</summary>
internal abstract record WriteEvent(string? Value) : TraceEvent;

/// <summary>A write's version is no higher than one of its dependencies.</summary>
internal sealed record VersionTooLow(string Key, string? Value) : WriteEvent(Value)
{
    public override string Text => $"gives {Key} = {Value} a version that is not above its causes";
}

/// <summary>A server stores a write without its indirect dependencies.</summary>
internal sealed record DependenciesLeftOut(string Key, string? Value) : WriteEvent(Value)
{
    public override string Text => $"stores {Key} = {Value} with only its nearest dependencies";
}

/// <summary>A server stops sending a write that nobody has acknowledged.</summary>
internal sealed record ReplicationAbandoned(string Key, string? Value, NodeId To) : WriteEvent(Value)
{
    public override string Text => $"gives up sending {Key} = {Value} to {To}";
}
