using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// Every kind of request on one key. Most values are new, so that a read shows whose write it has
/// found. The others are empty or repeated. The history has no error codes, and its model takes a
/// missing key for an empty one, so this class checks those.
/// </summary>
internal sealed class KeyOperations(Simulation run, string key)
{
    private bool _exists;
    private bool _mayBeEmpty;

    public IEnumerable<ClientOperation> Of(NodeId client) =>
    [
        Write(client, $"put {key}", asked => asked.Put(key, DrawValue(asked, "same,"))),
        Write(client, $"append to {key}", asked => asked.Append(key, DrawValue(asked, "more,"))),
        Write(client, $"cas {key}", CompareAndSet),
        new(client, $"get {key}", process => Get((StoreClient)process)) { IsRead = true },
    ];

    private string DrawValue(StoreClient client, string repeated)
    {
        var value = client.ScriptRandom.Chance(0.8) ? client.NewValue() : client.ScriptRandom.Pick(["", repeated]);
        _mayBeEmpty |= value == "";
        return value;
    }

    private Task<KeyValueReply> CompareAndSet(StoreClient client)
    {
        var expected = client.ScriptRandom.Chance(0.8) ? client.Seen.GetValueOrDefault(key, "") : "";
        return client.CompareAndSet(key, expected, DrawValue(client, "same,"));
    }

    private ClientOperation Write(NodeId client, string name, Func<StoreClient, Task<KeyValueReply>> write) =>
        new(client, name, async process =>
        {
            var reply = await write((StoreClient)process);
            _exists |= reply is { Err: Err.Ok, Value: not "false" };
            if (reply.Err is not (Err.Ok or Err.Maybe)) Report($"{client} writes {key}, and gets {reply.Err}.");
            return StoreWords.Of(reply);
        });

    private async Task<string> Get(StoreClient client)
    {
        var existed = _exists;
        var reply = await client.Get(key);
        var isPossible = reply switch
        {
            { Err: Err.NoKey } => !existed,
            { Err: Err.Ok, Value: "" } => _mayBeEmpty,
            { Err: Err.Ok } => reply.Value is not null,
            _ => reply.Err == Err.Maybe,
        };
        if (!isPossible) Report($"{client.Self} reads {key}, and gets {reply.Err} with “{reply.Value}”.");
        return StoreWords.Of(reply);
    }

    private void Report(string sentence) => run.Break(new(Property.Linearizability, sentence));
}
