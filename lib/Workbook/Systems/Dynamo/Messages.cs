using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>A client reads a key (§4.1). The reply is <see cref="Versions"/>.</summary>
public sealed record ClientGet(string Key) : Message;

/// <summary>A client writes a key (§4.1). The reply is <see cref="Written"/>.</summary>
/// <param name="Context">The clock of the versions that this value replaces.</param>
/// <param name="Name">A unique name, which stays the same when the client tries again.</param>
public sealed record ClientPut(string Key, string Value, VectorClock Context, string Name) : Message;

/// <summary>A node passes a put on to one of the key's replicas (§4.5).</summary>
public sealed record Forward(ClientPut Put, Caller Client) : Message, IRequest<ForwardReply>;

/// <summary>The replica will coordinate the put, and answer the client.</summary>
public sealed record ForwardReply : Message;

/// <summary>A node sends its versions of a key to another node, which merges them.</summary>
/// <param name="Siblings">All the sender's versions, and not only a new one.</param>
/// <param name="Hint">For a fallback node, the replica that should have got them (§4.6).</param>
public sealed record Store(string Key, Siblings Siblings, NodeId? Hint = null) : Message, IRequest<StoreReply>;

/// <summary>The versions are on the receiver's disk.</summary>
public sealed record StoreReply : Message;

/// <summary>A coordinator asks a node for its versions of a key (§4.5).</summary>
public sealed record Fetch(string Key) : Message, IRequest<FetchReply>;

/// <summary>The versions that this node has.</summary>
public sealed record FetchReply(Siblings Siblings) : Message;

/// <summary>The reply to a get: the versions that R nodes have, merged.</summary>
public sealed record Versions(string Key, Siblings Siblings) : Message;

/// <summary>The reply to a put: W nodes have stored this version.</summary>
public sealed record Written(DataVersion Version) : Message;

/// <summary>Too few nodes have answered. A put is not undone, so it may still appear.</summary>
public sealed record Unavailable : Message;

/// <summary>A replica sends some hashes of its Merkle tree, each with its place (§4.7).</summary>
public sealed record CompareHashes(IReadOnlyList<int> Places, IReadOnlyList<TreeHash> Hashes)
    : Message, IRequest<CompareHashesReply>;

/// <summary>The places at which the receiver's tree has another hash.</summary>
public sealed record CompareHashesReply(IReadOnlyList<int> Places) : Message;

/// <summary>A replica sends the keys under the leaves that differ (§4.7).</summary>
public sealed record Exchange(IReadOnlyList<int> Leaves, IReadOnlyList<Store> Keys) : Message, IRequest<ExchangeReply>;

/// <summary>The receiver's keys under the same leaves.</summary>
public sealed record ExchangeReply(IReadOnlyList<Store> Keys) : Message;

/// <summary>A node tells a random peer about all changes to the ring (§4.8.1).</summary>
public sealed record Gossip(IReadOnlyList<RingChange> History) : Message, IRequest<GossipReply>;

/// <summary>The changes that the peer knows.</summary>
public sealed record GossipReply(IReadOnlyList<RingChange> History) : Message;
