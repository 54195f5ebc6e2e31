using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// A client's entry in the duplicate table: its last executed request, and the reply.
/// </summary>
/// <param name="Sequence">The request's <em>serial number</em> (§8).</param>
/// <param name="Reply">Its <em>response</em>.</param>
public sealed record Session(long Sequence, KeyValueReply Reply);

/// <summary>
/// The contents of a server's snapshot (lab 3B). A server that starts from a snapshot must know
/// which requests it covers, so the duplicate table is part of the state.
/// </summary>
/// <param name="Data">The value of each key.</param>
/// <param name="Sessions">The duplicate table, by client; null when it is left out.</param>
public sealed record KeyValueState(
    IReadOnlyDictionary<string, string> Data, IReadOnlyDictionary<string, Session>? Sessions = null);

/// <summary>
/// A server of the key/value store: the state machine above Raft (§8, lab 3). Each request goes
/// into the log. Every server executes it when its entry is applied, and the server that logged it
/// replies. The duplicate table ensures that a request in the log twice is executed only once.
/// </summary>
public sealed class KeyValueServer : ReplicatedService<KeyValueRequest, KeyValueState>
{
    private readonly KeyValueOptions _options;

    /// <summary>
    /// The result of the committed commands up to <c>LastApplied</c>. Servers that have applied the
    /// same entries have the same data.
    /// </summary>
    private readonly SortedDictionary<string, string> _data = new(StringComparer.Ordinal);

    /// <summary>
    /// The duplicate table: each client's latest serial number, and its response (§8). Only applied
    /// commands and snapshots change it, and a client's number never decreases.
    /// </summary>
    private readonly SortedDictionary<string, Session> _sessions = new(StringComparer.Ordinal);

    /// <summary>A server that has not booted yet.</summary>
    public KeyValueServer(KeyValueOptions? options = null) => _options = (options ?? new KeyValueOptions()).Validate();

    /// <summary>The value of each key, sorted by key.</summary>
    public IReadOnlyDictionary<string, string> Data => _data;

    /// <summary>The duplicate table, by client.</summary>
    public IReadOnlyDictionary<string, Session> Sessions => _sessions;

    // Commands, executed exactly once (§8)

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not KeyValueRequest request) return;
        if (FindReplyToDuplicate(request) is { } savedReply) from.Reply(savedReply);
        else if (request is Get get) Read(get, from);
        else Write(request, from);
    }

    /// <summary>Logs the command. Its client gets the reply once the entry is applied.</summary>
    private void Write(KeyValueRequest request, Sender from)
    {
        if (Rules.ReplyAfterCommit) Propose(request, from);
        else ReplyBeforeCommit(request, from);
    }

    /// <summary>Any other server rejects the request, and names the leader that it knows.</summary>
    protected override Message NotLeader() => new KeyValueReply(Err.WrongLeader, Leader: OtherLeader);

    /// <summary>Executes a committed command, unless its serial number is a duplicate.</summary>
    protected override Message Apply(long index, KeyValueRequest request)
    {
        if (Rules.CheckWhenApplied && FindReplyToDuplicate(request) is { } savedReply)
        {
            DuplicatesSkipped++;
            return savedReply;
        }

        AssertInvariant(FindReplyToDuplicate(request) is null);
        var reply = Execute(request);
        if (Rules.DuplicateTable) SaveReply(request, reply);
        return reply;
    }

    /// <summary>
    /// The reply to a duplicate request; null for a new request. Only a client's last reply is
    /// saved. An older request gets “not the leader”, which is harmless because its client no
    /// longer waits for it.
    /// </summary>
    private Message? FindReplyToDuplicate(KeyValueRequest request)
    {
        if (!_sessions.TryGetValue(request.ClientId, out var session)) return null;
        if (request.Sequence > session.Sequence) return null;
        return request.Sequence == session.Sequence ? session.Reply : NotLeader();
    }

    private KeyValueReply Execute(KeyValueRequest request)
    {
        var (value, reply) = request.Apply(_data.GetValueOrDefault(request.Key));
        if (value is null) _data.Remove(request.Key);
        else _data[request.Key] = value;
        return reply;
    }

    private void SaveReply(KeyValueRequest request, KeyValueReply reply)
    {
        if (!Rules.RememberReply) reply = new KeyValueReply(Err.Ok);
        _sessions[request.ClientId] = new Session(request.Sequence, reply);
    }

    // Read-only operations (§8)

    private void Read(Get get, Sender from)
    {
        if (!Rules.ConfirmGets) ReplyWithoutConfirming(get, from);
        else if (_options.Reads == ReadMode.Log) Propose(get, from);
        else ConfirmAndRead(get, from);
    }

    /// <summary>
    /// Answers without a log entry, after §8's two precautions: the leader has committed its no-op,
    /// and a majority has answered a round of heartbeats.
    /// </summary>
    private void ConfirmAndRead(Get get, Sender from)
    {
        var raft = ConfirmingRaft;
        var committedOnArrival = raft.CommitIndex;
        raft.Read(_options.Reads, isLeader =>
        {
            // The data has every earlier write, including those of earlier leaders.
            AssertInvariant(!isLeader || raft.LastApplied >= committedOnArrival);
            AssertInvariant(!isLeader || raft.Log.TermAt(raft.LastApplied) == raft.CurrentTerm);
            from.Reply(isLeader ? PreviewReply(get) : NotLeader());
        });
    }

    /// <summary>
    /// The reply that the request would get if it were executed now. Nothing is changed.
    /// </summary>
    private KeyValueReply PreviewReply(KeyValueRequest request) =>
        request.Apply(_data.GetValueOrDefault(request.Key)).Reply;

    // Two mistakes, each made only while its rule is off

    private void ReplyBeforeCommit(KeyValueRequest request, Sender from) =>
        from.Reply(Propose(request).IsLeader ? PreviewReply(request) : NotLeader());

    private void ReplyWithoutConfirming(Get get, Sender from) =>
        from.Reply(Raft.GetState().IsLeader ? PreviewReply(get) : NotLeader());

    // Snapshots (§7)

    /// <inheritdoc/>
    protected override KeyValueState State
    {
        get => new(_data, Rules.DuplicateTableInSnapshot ? _sessions : null);
        set
        {
            AssertInvariant(value.Sessions is not null);
            _data.Clear();
            foreach (var (key, text) in value.Data) _data.Add(key, text);
            if (value.Sessions is null) return;
            _sessions.Clear();
            foreach (var (client, session) in value.Sessions) _sessions.Add(client, session);
        }
    }

    /// <inheritdoc/>
    protected override long? MaxRaftState => _options.MaxRaftState;

    // Settings, and what pictures and scenarios need

    private KeyValueRules Rules => _options.Rules;

    private RaftServer ConfirmingRaft => Raft as RaftServer ?? throw new InvalidOperationException(
        $"{Raft.GetType().Name} cannot confirm reads; only the library's RaftServer can. Set Reads to ReadMode.Log.");

    /// <summary>Assertions hold only with all rules, the store's and Raft's.</summary>
    protected override bool AreAllRulesOn => Rules == KeyValueRules.All && HasSoundLog;

    /// <inheritdoc/>
    protected override TimeSpan PollInterval => _options.PollInterval;

    /// <inheritdoc/>
    protected override bool ChecksEntry => Rules.CheckEntryIsMine;

    /// <inheritdoc/>
    protected override bool NamesItsRequest(KeyValueRequest request) => true;

    /// <summary>A request in a picture of the log, such as <c>put x “1”</c>.</summary>
    protected override string Label(KeyValueRequest request) => StoreWords.Of(request);

    /// <summary>
    /// The number of duplicate commands in the log that this server has skipped since it booted.
    /// </summary>
    public int DuplicatesSkipped { get; private set; }
}
