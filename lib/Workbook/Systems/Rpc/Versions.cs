using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// A key/value store that remembers no calls: every value has a version, and a put must name the
/// one it replaces (the lock lab).
/// </summary>
public sealed class VersionServer : Process
{
    private readonly Dictionary<string, (string Value, long Version)> _data = [];

    /// <summary>A key's value; null if it was never written.</summary>
    public string? this[string key] => _data.GetValueOrDefault(key).Value;

    internal IReadOnlyDictionary<string, (string Value, long Version)> Data => _data;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case GetVersion get:
                var getResult = _data.ContainsKey(get.Key) ? VersionResult.Done : VersionResult.NoKey;
                from.Reply(CreateReply(getResult, get.Key));
                break;
            case PutVersion put:
                var putResult = ApplyPut(put);
                from.Reply(CreateReply(putResult, put.Key));
                break;
        }
    }

    private VersionResult ApplyPut(PutVersion put)
    {
        var isCurrentVersion = put.Version == _data.GetValueOrDefault(put.Key).Version;
        if (!isCurrentVersion) return _data.ContainsKey(put.Key) ? VersionResult.WrongVersion : VersionResult.NoKey;

        _data[put.Key] = (put.Value, put.Version + 1);
        return VersionResult.Done;
    }

    private VersionReply CreateReply(VersionResult result, string key)
    {
        var (value, version) = _data.GetValueOrDefault(key);
        return new VersionReply(result, value ?? "", version);
    }
}

/// <summary>
/// A client that wants a lock. It acquires the lock by putting its name into an empty key, and
/// releases it by putting the empty string there.
/// </summary>
/// <param name="server">The server that stores the lock.</param>
public sealed class LockClient(NodeId server, RpcRules rules) : Process
{
    internal const string Key = "lock";

    private Task _lastTurn = Task.CompletedTask;

    /// <summary>Whether the client has acquired and released the lock.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Whether it thinks that somebody else has the lock.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Whether it is between acquiring the lock and releasing it.</summary>
    internal bool IsHolding { get; private set; }

    /// <summary>Acquires the lock and releases it, after this client's earlier turns.</summary>
    internal Task TakeTurn()
    {
        _lastTurn = TakeTurnAfter(_lastTurn);
        return _lastTurn;
    }

    /// <inheritdoc/>
    protected override void Start() => Spawn(TakeTurn);

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task TakeTurnAfter(Task earlierTurn)
    {
        await earlierTurn;
        var version = await AcquireLock();
        IsHolding = true;
        await Sleep(10.Milliseconds());
        IsHolding = false;
        await Put("", version);
        IsDone = true;
    }

    /// <summary>Waits until it has the lock.</summary>
    /// <returns>The key's version while this client holds the lock.</returns>
    private async Task<long> AcquireLock()
    {
        while (true)
        {
            IsRefused = false;
            var (lockState, _) = await CallServer(new GetVersion(Key));
            var isFree = lockState.Value.Length == 0;
            var putResult = isFree ? await Put(UniqueName, lockState.Version) : VersionResult.WrongVersion;

            var isMine = putResult == VersionResult.Done;
            if (putResult == VersionResult.Maybe)
            {
                // The client holds the lock if the key contains its name.
                var (stateAfterPut, _) = await CallServer(new GetVersion(Key));
                isMine = stateAfterPut.Value == UniqueName;
            }

            IsRefused = !isMine;
            if (isMine) return lockState.Version + 1;
            await Sleep(50.Milliseconds());
        }
    }

    private async Task<VersionResult> Put(string value, long version)
    {
        var (reply, attempts) = await CallServer(new PutVersion(Key, value, version));

        // The network may duplicate even a single attempt. The key then has our value already.
        var isRepeated = attempts > 1 || reply.Value == value;
        var isUnsure = reply.Result == VersionResult.WrongVersion && isRepeated;
        return isUnsure && rules.SayMaybe ? VersionResult.Maybe : reply.Result;
    }

    /// <summary>
    /// Repeats a request until it is answered. All attempts share an <see cref="AttemptGroup"/>, so
    /// a late answer to an earlier attempt counts, too.
    /// </summary>
    internal async Task<(VersionReply Reply, int Attempts)> CallServer(IRequest<VersionReply> request)
    {
        var attempts = new AttemptGroup();
        for (var attemptCount = 1; ; attemptCount++)
        {
            var reply = await Call(server, request, 100.Milliseconds(), attempts);
            if (reply is not null) return (reply, attemptCount);
        }
    }
}
