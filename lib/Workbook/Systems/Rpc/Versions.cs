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
        if (message is GetVersion get)
            Answer(_data.ContainsKey(get.Key) ? VersionResult.Done : VersionResult.NoKey, get.Key);
        if (message is not PutVersion put) return;
        var isRight = put.Version == _data.GetValueOrDefault(put.Key).Version;
        if (isRight) _data[put.Key] = (put.Value, put.Version + 1);
        var refusal = _data.ContainsKey(put.Key) ? VersionResult.WrongVersion : VersionResult.NoKey;
        Answer(isRight ? VersionResult.Done : refusal, put.Key);

        void Answer(VersionResult result, string key)
        {
            var (value, version) = _data.GetValueOrDefault(key);
            from.Reply(new VersionReply(result, value ?? "", version));
        }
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

    private Task _last = Task.CompletedTask;

    /// <summary>Whether the client has acquired and released the lock.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Whether it thinks that somebody else has the lock.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Whether it is between acquiring the lock and releasing it.</summary>
    internal bool IsHolding { get; private set; }

    /// <summary>Acquires the lock and releases it, after this client's earlier turns.</summary>
    internal Task TakeTurn() => _last = TakeTurnAfter(_last);

    /// <inheritdoc/>
    protected override void Start() => Spawn(TakeTurn);

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task TakeTurnAfter(Task earlier)
    {
        await earlier;
        var version = await Lock();
        IsHolding = true;
        await Sleep(10.Milliseconds());
        IsHolding = false;
        await Put("", version);
        IsDone = true;
    }

    /// <summary>Waits until it has the lock.</summary>
    /// <returns>The key's version while this client holds the lock.</returns>
    private async Task<long> Lock()
    {
        while (true)
        {
            IsRefused = false;
            var (now, _) = await Ask(new GetVersion(Key));
            var put = now.Value.Length == 0 ? await Put(UniqueName, now.Version) : VersionResult.WrongVersion;

            // After Maybe, the client holds the lock if the key contains its name.
            var isMine = put == VersionResult.Done
                || (put == VersionResult.Maybe && (await Ask(new GetVersion(Key))).Reply.Value == UniqueName);
            IsRefused = !isMine;
            if (isMine) return now.Version + 1;
            await Sleep(50.Milliseconds());
        }
    }

    private async Task<VersionResult> Put(string value, long version)
    {
        var (reply, attempts) = await Ask(new PutVersion(Key, value, version));

        // The network may copy a request, too. Then the key has this put's own value.
        var isRepeated = attempts > 1 || reply.Value == value;
        var isUnsure = reply.Result == VersionResult.WrongVersion && isRepeated;
        return isUnsure && rules.SayMaybe ? VersionResult.Maybe : reply.Result;
    }

    internal async Task<(VersionReply Reply, int Attempts)> Ask(Message request)
    {
        var attempts = new RetriedCall();
        for (var sent = 1; ; sent++)
        {
            if (await Call<VersionReply>(server, request, 100.Milliseconds(), attempts) is { } reply)
                return (reply, sent);
        }
    }
}
