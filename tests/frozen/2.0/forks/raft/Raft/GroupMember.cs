using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// The reply of a server that does not lead its group, or is not ready to serve yet.
/// </summary>
public sealed record NotLeader : Message;

/// <summary>The members of each logical server: one machine, or a Raft group.</summary>
internal sealed class Groups(IReadOnlyDictionary<string, IReadOnlyList<NodeId>> members)
{
    /// <summary>Modulo the group's size, this count picks the member to ask.</summary>
    private readonly Dictionary<string, int> _failuresByGroup = [];

    /// <summary>Multiplies the timeouts of a Raft group.</summary>
    public static RaftOptions ScaleTimeouts(RaftOptions options, double factor) => options with
    {
        ElectionTimeoutMin = options.ElectionTimeoutMin * factor,
        ElectionTimeoutMax = options.ElectionTimeoutMax * factor,
        HeartbeatInterval = options.HeartbeatInterval * factor,
    };

    /// <summary>
    /// Asks the member that is believed to lead the group. Returns null if no reply of the expected
    /// type arrives. After a timeout or a <see cref="NotLeader"/>, the next request goes to the
    /// next member.
    /// </summary>
    public async Task<TReply?> Ask<TReply>(string group, Func<NodeId, Task<Message?>> call) where TReply : Message
    {
        var failures = _failuresByGroup.GetValueOrDefault(group);
        var member = members[group][failures % members[group].Count];
        var reply = await call(member);

        // Concurrent failures at one member count once. Otherwise they could skip over the leader.
        var hasFailed = reply is null or NotLeader;
        if (hasFailed && _failuresByGroup.GetValueOrDefault(group) == failures) _failuresByGroup[group] = failures + 1;
        return reply as TReply;
    }
}

/// <summary>A client of servers that are single machines or Raft groups.</summary>
/// <typeparam name="TSelf">The derived class, which the client's scripts receive.</typeparam>
public abstract class GroupClient<TSelf> : ScriptedProcess<TSelf> where TSelf : GroupClient<TSelf>
{
    private readonly Groups _groups;
    private readonly TimeSpan _timeout;
    private readonly TimeSpan _retryAfter;

    private protected GroupClient(Groups groups, TimeSpan timeout, TimeSpan retryAfter)
    {
        _groups = groups;
        _timeout = timeout;
        _retryAfter = retryAfter;
    }

    /// <summary>
    /// Sends a request to the group's leader, and retries. Returns null if the client's timeout
    /// runs out first. All attempts share an <see cref="AttemptGroup"/>, so a late answer counts.
    /// </summary>
    private protected async Task<TReply?> Ask<TReply>(string group, Message request) where TReply : Message
    {
        var deadline = Now + _timeout;
        var attempts = new AttemptGroup(answer => answer is TReply and not NotLeader);
        while (Now < deadline)
        {
            var reply = await _groups.Ask<Message>(group, node => Call<Message>(node, request, _retryAfter, attempts));
            if (reply is TReply expectedReply and not NotLeader) return expectedReply;
            if (reply is NotLeader) await Sleep(_retryAfter / 4);
        }

        return null;
    }

    /// <summary>Tells the run how a transaction has ended, after its last attempt.</summary>
    /// <param name="isCommitted">Null if the outcome is unknown.</param>
    private protected void RecordTransaction(bool? isCommitted, int attempts, string? name = null)
    {
        var subject = name is null ? "its transaction" : $"“{name}”";
        if (isCommitted is null) RecordFailure(FailureKind.GaveUp, $"does not know whether {subject} has committed");
        else if (isCommitted.Value) RecordAnswer();
        else if (attempts == 1) RecordFailure(FailureKind.Aborted, $"has aborted {subject}");
        else RecordFailure(FailureKind.GaveUp, $"has given up {subject} after {attempts} attempts");
    }
}

/// <summary>
/// A server that logs its persistent state, on its disk or in the log of a Raft group. Its memory
/// is valid for one <i>life</i> only: from one boot or election to the next.
/// </summary>
/// <typeparam name="TEntry">The type of its log entries.</typeparam>
internal abstract class GroupMember<TEntry>(Groups groups) : ReplicatedService<TEntry, GroupMember<TEntry>.EmptyState>
    where TEntry : class
{
    /// <summary>No snapshots are taken.</summary>
    internal sealed record EmptyState;

    private static readonly TimeSpan ElectionPollInterval = 2.Milliseconds();

    /// <summary>The tasks that wait for entries of the latest led term, by index.</summary>
    private readonly Dictionary<long, TaskCompletionSource> _pendingWrites = [];

    /// <summary>The latest term in which this server has noticed that it leads.</summary>
    private long _ledTerm;

    /// <summary>
    /// The index of the <c>LifeStartEntry</c> of <c>_ledTerm</c>. <c>LifeStartIndex</c> is
    /// this index or 0.
    /// </summary>
    private long _beginningIndex;

    /// <summary>
    /// The log index at which the current life began, so a later life has a higher number; 0 while
    /// the server may not serve.
    /// </summary>
    public long LifeStartIndex { get; private set; }

    /// <inheritdoc/>
    protected sealed override EmptyState State { get; set; } = new();

    /// <summary>The log entry that marks the start of a new life.</summary>
    protected abstract TEntry LifeStartEntry { get; }

    /// <summary>
    /// Starts a life with empty memory, after all earlier entries have been applied.
    /// </summary>
    protected abstract void BeginLife();

    /// <summary>Applies a log entry.</summary>
    protected abstract void Apply(TEntry entry);

    /// <summary>Handles a message while the server may serve.</summary>
    protected abstract void Serve(Message message, Sender from);

    /// <summary>
    /// Handles a message that any member may answer, leader or not. Returns false for all other
    /// messages.
    /// </summary>
    protected virtual bool ServeAnywhere(Message message, Sender from) => false;

    /// <inheritdoc/>
    protected sealed override void Start() => After(ElectionPollInterval, PollElections);

    /// <summary>Notices elections. A single machine has none, so it looks only once.</summary>
    private void PollElections()
    {
        if (Raft is not OneDisk) After(ElectionPollInterval, PollElections);
        UpdateLife();
    }

    /// <inheritdoc/>
    protected sealed override void Receive(Message message, Sender from)
    {
        if (ServeAnywhere(message, from)) return;
        if (IsServing()) Serve(message, from);
        else from.Reply(new NotLeader());
    }

    /// <summary>
    /// Whether this server leads, and has applied all entries from before its election.
    /// </summary>
    protected bool IsServing()
    {
        UpdateLife();
        return LifeStartIndex > 0;
    }

    /// <summary>
    /// A deposed leader ends its life. A new leader logs a <c>LifeStartEntry</c>, and its life
    /// starts when that entry is applied. A single machine applies it before <c>Propose</c>
    /// returns.
    /// </summary>
    private void UpdateLife()
    {
        var (term, isLeader) = Raft.GetState();
        if (!isLeader || term != _ledTerm) LifeStartIndex = 0;
        if (isLeader && term != _ledTerm)
        {
            _ledTerm = term;
            _pendingWrites.Clear();
            _beginningIndex = Propose(LifeStartEntry).Index;
            if (_beginningIndex <= LastApplied) BeginLifeAt(_beginningIndex);
        }
    }

    /// <inheritdoc/>
    protected sealed override Message Apply(long index, TEntry entry)
    {
        Apply(entry);

        // Once this server is deposed, the entry at an index may be another leader's.
        var (term, isLeader) = Raft.GetState();
        if (isLeader && term == _ledTerm)
        {
            if (index == _beginningIndex) BeginLifeAt(index);
            if (_pendingWrites.Remove(index, out var completion)) completion.SetResult();
        }

        // This reply is never sent, because we propose entries without a waiting client.
        return new NotLeader();
    }

    private void BeginLifeAt(long index)
    {
        LifeStartIndex = index;
        BeginLife();
    }

    /// <inheritdoc/>
    protected sealed override Message NotLeader() => new NotLeader();

    /// <summary>
    /// Logs an entry. The task completes when the entry is durable. It never completes if the life
    /// ends first, although the entry may then be durable all the same.
    /// </summary>
    /// <param name="life">
    /// The life in which the work began. If that is over, nothing is logged: even a server that
    /// leads again must not act on what it knew before other leaders came between.
    /// </param>
    protected Task ForceToLog(TEntry entry, long life)
    {
        var completion = new TaskCompletionSource();
        if (!IsServing() || life != LifeStartIndex) return completion.Task;

        var (index, _, isLeader) = Propose(entry);
        if (!isLeader) return completion.Task;
        if (index <= LastApplied) return Task.CompletedTask;
        _pendingWrites[index] = completion;
        return completion.Task;
    }

    /// <summary>
    /// Asks the member that is believed to lead the group. Returns null if no answer arrives.
    /// </summary>
    /// <param name="atMost">The timeout of one attempt.</param>
    /// <param name="shouldRetry">
    /// Decides whether to retry after an attempt without an answer; no retries when left out.
    /// </param>
    protected async Task<TReply?> Ask<TReply>(
        string group, Message request, TimeSpan atMost, Func<bool>? shouldRetry = null)
        where TReply : Message
    {
        var attempts = new AttemptGroup(answer => answer is TReply);
        while (true)
        {
            var reply = await groups.Ask<TReply>(group, node => Call<Message>(node, request, atMost, attempts));
            if (reply is not null || shouldRetry?.Invoke() != true) return reply;
        }
    }
}
