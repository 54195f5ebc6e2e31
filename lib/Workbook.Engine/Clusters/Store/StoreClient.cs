using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>The retry settings of a store's client.</summary>
public sealed record StoreClientOptions
{
    /// <summary>
    /// The time that one attempt may take before the request is sent again; above 0. The default is
    /// 100 ms.
    /// </summary>
    public TimeSpan RetryAfter { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The time after which a client gives up on a request, without knowing its outcome; null means
    /// never.
    /// </summary>
    public TimeSpan? RequestTimeout { get; init; }

    /// <summary>
    /// Whether a request that is sent again keeps its number. Otherwise servers treat
    /// it as a new request.
    /// </summary>
    public bool SameSequenceOnRetry { get; init; } = true;
}

/// <summary>
/// A client of a key/value store. It makes one request at a time, and numbers its requests so that
/// servers can detect duplicates. It retries until it gets an answer, and records its history. A
/// system derives from it and implements one attempt. Overlapping calls wait for their turn.
/// </summary>
/// <param name="options">The retry settings.</param>
public abstract class StoreClient(StoreClientOptions? options = null) : ScriptedProcess<StoreClient>
{
    private readonly StoreClientOptions _options = options ?? new StoreClientOptions();
    private readonly Dictionary<string, string> _lastSeenByKey = [];
    private HistoryRecorder? _history;
    private Func<StoreClient, Task>? _script;
    private Task _lastRequest = Task.CompletedTask;
    private AttemptGroup _attempts = new();
    private long _sequence;
    private int _valueCount;
    private Instant _requestStart;

    /// <summary>
    /// Its name in the servers' duplicate tables. It changes with each boot, because a crash loses
    /// the sequence numbers.
    /// </summary>
    public string ClientId { get; private set; } = "";

    /// <summary>The number of requests begun.</summary>
    public int RequestCount { get; private set; }

    /// <summary>
    /// A value that no client has written before, such as <c>c2.14,</c> for the 14th value of c2.
    /// The final comma separates values that are appended to one key.
    /// </summary>
    public string NewValue()
    {
        _valueCount++;
        return $"{UniqueName}.{_valueCount},";
    }

    /// <summary>The number of requests answered.</summary>
    public int Answered { get; private set; }

    /// <summary>The number of attempts, over all requests.</summary>
    public int Attempts { get; private set; }

    /// <summary>Whether it waits for an answer.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The last value that it read or wrote for each key.</summary>
    public IReadOnlyDictionary<string, string> Seen => _lastSeenByKey;

    /// <summary>
    /// Reads a key: <see cref="Err.Ok"/> with the value, or <see cref="Err.NoKey"/>.
    /// </summary>
    public Task<KeyValueReply> Get(string key)
    {
        CheckText(key);
        return QueueRequest(sequence => new Get(ClientId, sequence, key), "get");
    }

    /// <summary>Puts a value under a key.</summary>
    public Task<KeyValueReply> Put(string key, string value)
    {
        CheckText(key);
        CheckText(value);
        return QueueRequest(sequence => new Put(ClientId, sequence, key, value), "put", value);
    }

    /// <summary>Appends to a key's value.</summary>
    public Task<KeyValueReply> Append(string key, string value)
    {
        CheckText(key);
        CheckText(value);
        return QueueRequest(sequence => new Append(ClientId, sequence, key, value), "append", value);
    }

    /// <summary>
    /// Sets a key's value if it currently holds the expected value. The reply's value is
    /// <c>true</c> or <c>false</c>.
    /// </summary>
    public Task<KeyValueReply> CompareAndSet(string key, string expected, string value)
    {
        CheckText(key);
        CheckText(expected);
        CheckText(value);
        return QueueRequest(
            sequence => new CompareAndSet(ClientId, sequence, key, expected, value), "cas", value, expected);
    }

    /// <summary>
    /// Makes one attempt, by asking the server that this client thinks should answer. Returns null
    /// if no useful answer came, and is then called again. The derived class keeps anything that it
    /// learns, such as the current leader.
    /// </summary>
    /// <param name="request">The request, which keeps its number from attempt to attempt.</param>
    /// <param name="atMost">The longest time to wait for an answer.</param>
    protected abstract Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost);

    /// <summary>
    /// Asks a server, for use in an attempt. An answer to an earlier attempt of the same request
    /// counts, so a network that is slower than the client's timeout costs messages, not the
    /// answer.
    /// </summary>
    /// <param name="request">The request, as this server wants it.</param>
    /// <param name="atMost">The longest time to wait for an answer.</param>
    protected Task<KeyValueReply?> Ask(NodeId server, Message request, TimeSpan atMost) =>
        Call<KeyValueReply>(server, request, atMost, _attempts);

    /// <summary>Shortens a wait to the time that is left for the open request.</summary>
    protected TimeSpan LimitToDeadline(TimeSpan length)
    {
        if (_options.RequestTimeout is not { } timeout) return length;
        var timeLeft = _requestStart + timeout - Now;
        if (timeLeft < TimeSpan.Zero) return TimeSpan.Zero;
        return timeLeft < length ? timeLeft : length;
    }

    /// <summary>Sets the recorder of its history, and the script that it runs at boot.</summary>
    internal StoreClient WithHistory(HistoryRecorder history, Func<StoreClient, Task>? script)
    {
        _history = history;
        _script = script;
        return this;
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        ClientId = UniqueName;
        if (_script is { } script) Do(script);
    }

    /// <summary>
    /// Makes a request once the client's earlier ones are answered. Servers detect duplicates by
    /// the latest sequence number, which works only if each client has one open request.
    /// </summary>
    private async Task<KeyValueReply> QueueRequest(
        Func<long, KeyValueRequest> createRequest, string function, string? argument = null, string? expected = null)
    {
        var previousRequest = _lastRequest;
        var completion = new TaskCompletionSource();
        _lastRequest = completion.Task;
        await previousRequest;

        _sequence++;
        var reply = await AskAndRecord(createRequest(_sequence), function, argument, expected);
        completion.SetResult();
        return reply;
    }

    private async Task<KeyValueReply> AskAndRecord(
        KeyValueRequest request, string function, string? argument, string? expected)
    {
        IsWaiting = true;
        RequestCount++;
        var call = _history?.Invoke(Self.Name, function, request.Key, argument, expected);
        var reply = await AskUntilAnswered(request);
        IsWaiting = false;
        if (reply.Err == Err.Maybe)
        {
            call?.GiveUp();
            RecordFailure(FailureKind.GaveUp, $"has given up its {function} of {request.Key}");
            return reply;
        }

        Answered++;
        RecordAnswer();
        RememberValue(request, reply);
        call?.Return(reply.Value);
        return reply;
    }

    private async Task<KeyValueReply> AskUntilAnswered(KeyValueRequest request)
    {
        _requestStart = Now;
        _attempts =
            new AttemptGroup(answer => answer is KeyValueReply { Err: not (Err.WrongLeader or Err.WrongGroup) });
        while (true)
        {
            Attempts++;
            var reply = await Attempt(request, LimitToDeadline(_options.RetryAfter));
            if (reply is not null) return reply;
            if (_options.RequestTimeout is { } timeout && Now - _requestStart >= timeout)
                return new KeyValueReply(Err.Maybe);

            if (!_options.SameSequenceOnRetry)
            {
                // With a new number, the servers take the next attempt for a new request.
                _sequence++;
                request = request with { Sequence = _sequence };
            }
        }
    }

    private void RememberValue(KeyValueRequest request, KeyValueReply reply)
    {
        if (request is Get) _lastSeenByKey[request.Key] = reply.Value ?? "";
        if (request is Put put) _lastSeenByKey[request.Key] = put.Value;
        if (request is CompareAndSet set && reply.Value == "true") _lastSeenByKey[request.Key] = set.Value;
    }
}
