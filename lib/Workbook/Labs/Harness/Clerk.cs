using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// A client for the stores of labs 3 and 4: it tries one server after another until its request
/// completes. The library has <see cref="KeyValueClient"/> and
/// <see cref="ShardedKeyValue.ShardClient"/>. To write your own, derive from this class, and send
/// either your own messages or the library's: <see cref="Clusters.Get"/>,
/// <see cref="Clusters.Put"/> and <see cref="Clusters.Append"/>. The tests call the clerk with one
/// request at a time.
/// </summary>
public abstract class Clerk : Process
{
    /// <summary>
    /// Returns the key's value, or the empty string if it has none. It waits for as long as it
    /// takes.
    /// </summary>
    public abstract Task<string> Get(string key);

    /// <summary>
    /// Sets a key's value. It must return only after the put has taken effect, exactly once.
    /// </summary>
    public abstract Task Put(string key, string value);

    /// <summary>
    /// Appends to a key's value. It must return only after the append has taken effect, exactly
    /// once.
    /// </summary>
    public abstract Task Append(string key, string value);

    /// <summary>
    /// A message that is not the answer to a <c>Call</c>: nobody waits for it, and it is dropped.
    /// </summary>
    protected override void Receive(Message message, Sender from)
    {
    }
}

/// <summary>A client of the library as a clerk.</summary>
internal sealed class LibraryClerk(StoreClient client) : Clerk
{
    public override async Task<string> Get(string key) => (await IdleClient.Get(key)).Value ?? "";

    public override Task Put(string key, string value) => IdleClient.Put(key, value);

    public override Task Append(string key, string value) => IdleClient.Append(key, value);

    protected override void Start() => client.Boot(OwnHost);

    protected override void Receive(Message message, Sender from) => client.Deliver(message, from);

    /// <summary>
    /// The client, if it is idle. The labs' tests make one request at a time, so a busy client
    /// means that a clerk forgot an await.
    /// </summary>
    private StoreClient IdleClient => !client.IsWaiting
        ? client
        : throw new InvalidOperationException(
            $"{Self} has a request open; a client has one at a time (lecture 7). Await it, or use another client.");
}
