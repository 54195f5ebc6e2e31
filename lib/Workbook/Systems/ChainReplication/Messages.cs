using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// The servers of the service, in order. A chain has its head first and its tail last.
/// Primary/backup has the primary first.
/// </summary>
/// <param name="Number">Later configurations have higher numbers.</param>
/// <param name="Servers">At least one.</param>
public sealed record Configuration(long Number, IReadOnlyList<NodeId> Servers)
{
    /// <summary>The first server: head, or primary.</summary>
    public NodeId Head => Servers[0];

    /// <summary>The last server.</summary>
    public NodeId Tail => Servers[^1];

    /// <summary>
    /// The next server. Null for the tail, and for a server outside the configuration.
    /// </summary>
    public NodeId? SuccessorOf(NodeId server) =>
        Has(server) && server != Tail ? Servers[IndexOf(server) + 1] : (NodeId?)null;

    /// <summary>
    /// The previous server. Null for the head, and for a server outside the configuration.
    /// </summary>
    public NodeId? PredecessorOf(NodeId server) =>
        Has(server) && server != Head ? Servers[IndexOf(server) - 1] : (NodeId?)null;

    /// <summary>Whether the server is in it.</summary>
    public bool Has(NodeId server) => IndexOf(server) >= 0;

    private int IndexOf(NodeId server)
    {
        for (var index = 0; index < Servers.Count; index++)
        {
            if (Servers[index] == server) return index;
        }

        return -1;
    }

    /// <summary><c>3: s1 s3</c></summary>
    public override string ToString() => $"{Number}: {string.Join(' ', Servers)}";
}

// Clients send updates and queries as they are: Put, Append, CompareAndSet to the head, Get to the
// tail. The tail answers both.

/// <summary>A request that reached the wrong server, forwarded with its client's address.</summary>
public sealed record Forwarded(KeyValueRequest Request, Caller Client) : Message;

/// <summary>
/// An update as the servers pass it on (§3). It carries the result and not the operation, so an
/// operation may be random or read the clock.
/// </summary>
/// <param name="Configuration">The sender's configuration.</param>
/// <param name="Sequence">Its place in the order of all updates, from 1.</param>
/// <param name="Key">The object.</param>
/// <param name="Value">The new value, or null if the key still has no value.</param>
/// <param name="Reply">The reply for the client.</param>
/// <param name="ClientId">The client that sent the request.</param>
/// <param name="Number">The client's number for it.</param>
/// <param name="Client">The address for the reply.</param>
public sealed record StateChange(
    long Configuration,
    long Sequence,
    string Key,
    string? Value,
    KeyValueReply Reply,
    string ClientId,
    long Number,
    Caller Client) : Message
{
    /// <summary>The key and the value, plus an assumed 48 bytes for all other fields.</summary>
    public override long WireBytes() => 48 + Key.Length + (Value?.Length ?? 0);
}

/// <summary>The sender and all servers after it have the updates up to this one (§3).</summary>
public sealed record Ack(long Configuration, long Sequence) : Message;

/// <summary>A server tells the master that it is alive.</summary>
/// <param name="Configuration">
/// The number of the server's configuration, or 0 if it is not a member of any.
/// </param>
public sealed record Heartbeat(long Configuration) : Message, IRequest<HeartbeatReply>;

/// <summary>The master's answer to a heartbeat.</summary>
/// <param name="Configuration">The newest configuration.</param>
/// <param name="HasLease">
/// Whether the server gets a lease. The master names no other tail or primary until the lease ends
/// (lecture 10).
/// </param>
public sealed record HeartbeatReply(Configuration Configuration, bool HasLease) : Message;

/// <summary>Figure 3, message 1: the master tells a server about its new predecessor.</summary>
public sealed record NewPredecessor(Configuration Configuration) : Message, IRequest<LastReceived>;

/// <summary>Figure 3, message 2: that server reports its last update.</summary>
public sealed record LastReceived(long Sequence) : Message;

/// <summary>
/// Figure 3, message 3: the master tells the predecessor, which sends the missing updates (message
/// 4) before any new ones.
/// </summary>
public sealed record NewSuccessor(Configuration Configuration, long Sequence) : Message;

/// <summary>The master tells clients and servers who serves now.</summary>
public sealed record NewConfiguration(Configuration Configuration) : Message;

/// <summary>A client asks who serves.</summary>
public sealed record GetConfiguration : Message, IRequest<NewConfiguration>;

/// <summary>The master asks the tail to copy its data to a new server.</summary>
/// <param name="Next">The configuration with the new server as its tail, when it has caught
/// up.</param>
public sealed record Extend(Configuration Next) : Message;

/// <summary>All of the tail's data, for the new tail.</summary>
/// <param name="Requests">Each client's last update, for detecting duplicates.</param>
/// <param name="Sequence">The number of the last update that the copy includes.</param>
public sealed record Copy(
    Configuration Next,
    IReadOnlyDictionary<string, string> Objects,
    IReadOnlyDictionary<string, StateChange> Requests,
    long Sequence) : Message
{
    /// <summary>The keys and values, plus an assumed 48 bytes for all other fields.</summary>
    public override long WireBytes() => 48 + Objects.Sum(entry => entry.Key.Length + entry.Value.Length);
}

/// <summary>The old tail has stopped answering, and has sent all updates up to this one.</summary>
public sealed record TakeOver(Configuration Next, long Sequence) : Message;

/// <summary>The new tail tells the master that it has everything.</summary>
public sealed record CaughtUp(long Configuration) : Message;

// Only primary/backup uses the message below.

/// <summary>
/// Before it names a new primary, the master tells a backup to stop accepting updates, and to
/// report its last one.
/// </summary>
/// <param name="Configuration">The number of the configuration that will come.</param>
public sealed record Stop(long Configuration) : Message, IRequest<LastReceived>;
