using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// Every kind of request on one key. Most written values are unique, so that a read shows whose
/// write it has found; the rest are empty or repeated. This class also checks two things that the
/// linearizability checker can't see: error codes, and whether a key is missing or only empty.
/// </summary>
internal sealed class KeyOperations(Simulation run, string key)
{
    private const double NewValueChance = 0.8;
    private const double ExpectLastSeenChance = 0.8;

    private bool _keyExists;
    private bool _mayBeEmpty;

    public IEnumerable<ClientOperation> ListOperations(NodeId client) =>
    [
        CreateWrite(client, $"put {key}", Put),
        CreateWrite(client, $"append to {key}", Append),
        CreateWrite(client, $"cas {key}", CompareAndSet),
        new(client, $"get {key}", process => Get((StoreClient)process)) { IsRead = true },
    ];

    private string DrawValue(StoreClient client, string repeatedValue)
    {
        var random = client.ScriptRandom;
        var value = random.Chance(NewValueChance) ? client.NewValue() : random.Pick(["", repeatedValue]);
        if (value == "") _mayBeEmpty = true;
        return value;
    }

    private Task<KeyValueReply> Put(StoreClient client) => client.Put(key, DrawValue(client, repeatedValue: "same,"));

    private Task<KeyValueReply> Append(StoreClient client) =>
        client.Append(key, DrawValue(client, repeatedValue: "more,"));

    private Task<KeyValueReply> CompareAndSet(StoreClient client)
    {
        var expected = client.ScriptRandom.Chance(ExpectLastSeenChance) ? client.Seen.GetValueOrDefault(key, "") : "";
        return client.CompareAndSet(key, expected, DrawValue(client, repeatedValue: "same,"));
    }

    private ClientOperation CreateWrite(NodeId client, string name, Func<StoreClient, Task<KeyValueReply>> write) =>
        new(client, name, async process =>
        {
            var reply = await write((StoreClient)process);
            var isFailedCompare = reply.Value == "false";
            if (reply.Err == Err.Ok && !isFailedCompare) _keyExists = true;
            if (reply.Err is not (Err.Ok or Err.Maybe))
                ReportViolation($"{client} writes {key}, and gets {reply.Err}.");
            return StoreWords.Of(reply);
        });

    private async Task<string> Get(StoreClient client)
    {
        var keyExistedBefore = _keyExists;
        var reply = await client.Get(key);
        var isPossible = reply switch
        {
            { Err: Err.NoKey } => !keyExistedBefore,
            { Err: Err.Ok, Value: "" } => _mayBeEmpty,
            { Err: Err.Ok } => reply.Value is not null,
            _ => reply.Err == Err.Maybe,
        };
        if (!isPossible) ReportViolation($"{client.Self} reads {key}, and gets {reply.Err} with “{reply.Value}”.");
        return StoreWords.Of(reply);
    }

    private void ReportViolation(string sentence) => run.ReportViolation(new(Property.Linearizability, sentence));
}
