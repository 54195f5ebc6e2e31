using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>Something that a program has asked of its client, or was told.</summary>
internal abstract record ClientEvent;

/// <summary>The change that a put makes to the cart.</summary>
internal sealed record CartChange(string Item, bool IsAdd);

/// <summary>A client begins a put that replaces the versions it has seen.</summary>
internal sealed record PutBegun(NodeId Client, ClientPut Put, Siblings Seen, CartChange? Change) : ClientEvent;

/// <summary>A client is told that its put is stored.</summary>
internal sealed record PutAcknowledged(ClientPut Put) : ClientEvent;

/// <summary>A client merges these siblings into a cart with these items.</summary>
internal sealed record CartRead(NodeId Client, string Key, Siblings Seen, IReadOnlyList<string> Items) : ClientEvent;

/// <summary>A client's get returns these siblings.</summary>
internal sealed record KeyRead(NodeId Client, string Key, Siblings Seen) : ClientEvent;

/// <summary>A client merges these siblings into a counter, and adds an amount.</summary>
internal sealed record AmountAdded(string Writer, string Key, Siblings Seen, long Amount, PnCounter Result)
    : ClientEvent;

/// <summary>
/// A client's addition to a counter has ended, so its caller believes it is stored.
/// </summary>
internal sealed record AmountConfirmed(AmountAdded Added) : ClientEvent;
