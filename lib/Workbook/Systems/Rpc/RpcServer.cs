using System.Text.Json;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// A key/value server that executes each call at most once. It saves its replies, and answers a
/// duplicate call with the saved reply (lecture 2). Handlers take time, and several run at once. A
/// call is identified by its client's ID and its number, the XID.
/// </summary>
/// <param name="handling">The time that a handler takes.</param>
public sealed class RpcServer(RpcRules rules, Delay handling) : Process
{
    private const string StateFile = "state";

    // This is only in memory. A crash ends all handlers, so a resent call must start again.
    private readonly Dictionary<(string Client, long Xid), Caller> _pendingCalls = [];
    private DurableState _state = new();

    /// <summary>
    /// The number of executions since the server booted, including repeated ones.
    /// </summary>
    public int ExecutionCount { get; private set; }

    /// <summary>The latest of those calls.</summary>
    internal KeyValueRequest? LastExecutedCall { get; private set; }

    /// <summary>The keys and their values.</summary>
    internal IReadOnlyDictionary<string, string?> Data => _state.Data;

    /// <summary>The calls whose replies are in the table.</summary>
    internal IEnumerable<(string Client, long Xid)> SavedCalls =>
        from client in _state.Clients
        from xid in client.Value.Replies.Keys
        select (client.Key, xid);

    protected override bool AreAllRulesOn { get; } = rules == RpcRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Disk.Read(StateFile) is { } bytes) _state = JsonSerializer.Deserialize<DurableState>(bytes)!;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not RpcRequest request) return;
        var mustExecute = !rules.FilterDuplicates || TryAdmitCall(request, from.Caller);
        if (mustExecute) Spawn(() => ExecuteCall(request.Body, from.Caller));
    }

    /// <summary>
    /// Whether the call must be executed. A duplicate gets its saved reply here, and a call that
    /// the client has already acknowledged is ignored.
    /// </summary>
    private bool TryAdmitCall(RpcRequest request, Caller client)
    {
        var session = SessionOf(request.Body);
        var xid = request.Body.Sequence;
        var forgottenBefore = session.ForgottenUpTo;
        session.ForgetReplies(request.SeenUpTo);

        // A late request carries an old SeenUpTo. It must not make forgotten calls look new.
        AssertInvariant(session.ForgottenUpTo >= forgottenBefore);
        if (rules.IgnoreForgotten && xid <= session.ForgottenUpTo)
        {
            Note(new OldCallIgnored());
            return false;
        }

        if (session.Replies.TryGetValue(xid, out var reply))
        {
            Note(new ReplyRepeated());
            Reply(client, reply);
            return false;
        }

        if (!rules.MarkPending) return true;

        // The reply goes to the latest copy of the call, because the client may have stopped
        // waiting for the earlier one.
        var isNew = !_pendingCalls.ContainsKey((request.Body.ClientId, xid));
        _pendingCalls[(request.Body.ClientId, xid)] = client;
        return isNew;
    }

    private async Task ExecuteCall(KeyValueRequest call, Caller client)
    {
        await Sleep(handling.Draw(Random));

        // At most once: the call is still marked as running, and no other handler has answered it.
        var session = _state.Clients.GetValueOrDefault(call.ClientId);
        AssertInvariant(_pendingCalls.ContainsKey((call.ClientId, call.Sequence)));
        AssertInvariant(session is null || !session.Replies.ContainsKey(call.Sequence));

        var (value, reply) = call.Apply(_state.Data.GetValueOrDefault(call.Key));
        _state.Data[call.Key] = value;
        if (rules.FilterDuplicates && rules.KeepUntilSeen) SessionOf(call).Replies[call.Sequence] = reply;
        ExecutionCount++;
        LastExecutedCall = call;

        // Effect and reply reach the disk together, or neither does.
        var stateToSave = rules.PersistTableWithData ? _state : _state with { Clients = [] };
        Disk.WriteAtomically(StateFile, JsonSerializer.SerializeToUtf8Bytes(stateToSave));
        Disk.Flush();
        if (call is not Get) Note(new WriteExecuted(call.Key, value));
        var wasPending = _pendingCalls.Remove((call.ClientId, call.Sequence), out var latestCaller);
        Reply(wasPending ? latestCaller : client, reply);
    }

    private ClientSession SessionOf(KeyValueRequest call)
    {
        if (_state.Clients.TryGetValue(call.ClientId, out var session)) return session;
        session = new ClientSession();
        _state.Clients[call.ClientId] = session;
        return session;
    }

    /// <summary>The state that survives a crash.</summary>
    private sealed record DurableState
    {
        public Dictionary<string, string?> Data { get; init; } = [];

        public Dictionary<string, ClientSession> Clients { get; init; } = [];
    }

    /// <summary>
    /// The server's state for one client: the replies that the client may not have yet.
    /// </summary>
    private sealed class ClientSession
    {
        public long ForgottenUpTo { get; set; }

        public Dictionary<long, KeyValueReply> Replies { get; init; } = [];

        public void ForgetReplies(long upTo)
        {
            if (upTo <= ForgottenUpTo) return;
            ForgottenUpTo = upTo;
            foreach (var xid in Replies.Keys.Where(xid => xid <= upTo).ToList()) Replies.Remove(xid);
        }
    }
}
