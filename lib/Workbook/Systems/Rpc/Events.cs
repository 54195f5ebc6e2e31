using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>The server executes a call that is not a get. The key now has this value.</summary>
internal sealed record WriteExecuted(string Key, string? Value) : TraceEvent
{
    public override string Text => $"{Key} is “{Value}”";
}

/// <summary>The server recognizes a duplicate call, and sends the reply that it saved.</summary>
internal sealed record ReplyRepeated : TraceEvent
{
    public override string Text => "answers again";
}

/// <summary>A late copy of a call arrives, whose reply the client has acknowledged.</summary>
internal sealed record OldCallIgnored : TraceEvent
{
    public override string Text => "ignores an old call";
}
