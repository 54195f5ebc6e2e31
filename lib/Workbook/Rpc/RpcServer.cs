using System.Text.Json;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// A key/value store behind calls that are done at most once: it keeps its replies, and answers
/// from them when a call comes again (L2). Handlers take a while, and several run at the same time.
/// </summary>
/// <param name="rules">The precautions.</param>
/// <param name="handling">How long a handler takes.</param>
public sealed class RpcServer(RpcRules rules, Delay handling) : Process
{
    private const string StateFile = "state";

    // Not on the disk: after a crash nothing is under way, and a call that comes again begins anew.
    private readonly Dictionary<(string Client, long Xid), Caller> _pending = [];
    private Kept _kept = new();

    /// <summary>How many calls were carried out since it booted, each as often as it was.</summary>
    public int Done { get; private set; }

    /// <summary>The latest of those calls.</summary>
    internal KeyValueRequest? LastDone { get; private set; }

    /// <summary>The keys and their values.</summary>
    internal IReadOnlyDictionary<string, string?> Data => _kept.Data;

    /// <summary>The calls whose replies are in the table.</summary>
    internal IEnumerable<(string Client, long Xid)> Remembered =>
        _kept.Clients.SelectMany(line => line.Value.Replies.Keys.Select(xid => (line.Key, xid)));

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Disk.Read(StateFile) is { } bytes) _kept = JsonSerializer.Deserialize<Kept>(bytes)!;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not RpcRequest request) return;
        if (!rules.FilterDuplicates || IsNew(request, from.Caller)) Spawn(() => Handle(request.Body, from.Caller));
    }

    /// <summary>
    /// Whether the call must be carried out. A known one is answered here, and one that nobody
    /// waits for any more is not.
    /// </summary>
    private bool IsNew(RpcRequest request, Caller client)
    {
        var (line, xid) = (LineOf(request.Body), request.Body.Sequence);
        line.Forget(request.SeenUpTo);
        if (rules.IgnoreForgotten && xid <= line.ForgottenUpTo)
        {
            Note("ignores an old call");
            return false;
        }

        if (line.Replies.TryGetValue(xid, out var reply))
        {
            Note($"answers again");
            Reply(client, reply);
            return false;
        }

        if (!rules.MarkPending) return true;

        // The reply goes to whoever asked last: the one before may wait no longer.
        var isNew = !_pending.ContainsKey((request.Body.ClientId, xid));
        _pending[(request.Body.ClientId, xid)] = client;
        return isNew;
    }

    private async Task Handle(KeyValueRequest call, Caller client)
    {
        await Sleep(handling.Draw(Random));
        var (value, reply) = call.On(_kept.Data.GetValueOrDefault(call.Key));
        _kept.Data[call.Key] = value;
        if (rules.FilterDuplicates && rules.KeepUntilSeen) LineOf(call).Replies[call.Sequence] = reply;
        Done++;
        LastDone = call;

        // Effect and reply reach the disk together, or neither does.
        Disk.Write(
            StateFile,
            JsonSerializer.SerializeToUtf8Bytes(rules.PersistTableWithData ? _kept : _kept with { Clients = [] }));
        Disk.Flush();
        if (call is not Get) Note($"{call.Key} is “{value}”");
        Reply(_pending.Remove((call.ClientId, call.Sequence), out var last) ? last : client, reply);
    }

    private ClientLine LineOf(KeyValueRequest call) =>
        _kept.Clients.TryGetValue(call.ClientId, out var line) ? line : _kept.Clients[call.ClientId] = new ClientLine();

    /// <summary>The state that survives a crash.</summary>
    private sealed record Kept
    {
        public Dictionary<string, string?> Data { get; init; } = [];

        public Dictionary<string, ClientLine> Clients { get; init; } = [];
    }

    /// <summary>What is remembered of one client: the replies that it may not have yet.</summary>
    private sealed class ClientLine
    {
        public long ForgottenUpTo { get; set; }

        public Dictionary<long, KeyValueReply> Replies { get; init; } = [];

        public void Forget(long upTo)
        {
            if (upTo <= ForgottenUpTo) return;
            ForgottenUpTo = upTo;
            foreach (var xid in Replies.Keys.Where(xid => xid <= upTo).ToList()) Replies.Remove(xid);
        }
    }
}
