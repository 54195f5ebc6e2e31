using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Watches lab 3. It follows each operation into the log and back to its clerk. When a get lacks a
/// write or shows it twice, the monitor looks up what happened to that write. It reads the log of
/// the library's Raft, so it says nothing about a store on a reader's own.
/// </summary>
internal class StoreMonitor(ClerkHarness harness) : RuleMonitor(harness.Run)
{
    // An unanswered operation looks stuck if it has gone to one server, or into the log, so often.
    private const int MaxRepeatsToOneServer = 20;
    private const int SuspiciousCommitCount = 10;

    private readonly Dictionary<NodeId, Operation> _openCallByClerk = [];
    private readonly Dictionary<string, List<Operation>> _writesByKey = [];
    private readonly Dictionary<(string Client, long Sequence), Operation> _writeByNumber = [];

    /// <summary>The operation of each request and reply, by the message's number.</summary>
    private readonly Dictionary<long, (Operation Operation, long SentAt)> _operationByMessageId = [];

    /// <summary>The operation of each request, which a test may send again later.</summary>
    private readonly Dictionary<Message, Operation> _operationByRequest = new(ReferenceEqualityComparer.Instance);

    private readonly Dictionary<(int Group, long Index, string Command), Operation> _operationByProposal = [];
    private readonly Dictionary<int, List<Entry>> _logByGroup = [];
    private readonly List<SnapshotRestore> _restores = [];
    private readonly SilentServers _silentServers = new(harness);

    /// <summary>The request that has reached a server in the present event.</summary>
    private Arrival? _arrival;

    protected override IReadOnlyList<LabRule> WatchedRules => [];

    /// <summary>Listens to what a new server's Raft hands to its service.</summary>
    public void OnBoot(NodeId server, RaftPeer raft)
    {
        var group = harness.GroupOf(server);
        if (raft is not RaftServer) GiveUp("the servers run on a Raft of your own");
        raft.BeforeApply = (index, command) => RunCheck(() =>
        {
            // Only the first server that applies an entry adds it to the group's log.
            if (index != LogOf(group).Count + 1) return;
            var operation = _operationByProposal.GetValueOrDefault((group, index, command));
            var entry = new Entry(group, index, command, Run.Events, Run.Now, operation);
            LogOf(group).Add(entry);
            operation?.Entries.Add(entry);
            OnCommit(entry);
        });
        raft.BeforeRestore = index => _restores.Add(new SnapshotRestore(group, index, Run.Events));
    }

    public void OnCall(NodeId clerk, string function, string key, string? argument)
    {
        var operation = new Operation(clerk, function, key, argument, Run.Events);
        _openCallByClerk[clerk] = operation;
        if (operation.IsGet) return;

        _writesByKey.TryAdd(key, []);
        _writesByKey[key].Add(operation);
    }

    public void OnReturn(NodeId clerk, string? value) => RunCheck(() =>
    {
        if (!_openCallByClerk.Remove(clerk, out var operation)) return;
        operation.ReturnedAt = Run.Events;
        operation.Result = value ?? "";
        operation.EarlyReturn = ExplainEarlyReturn(operation);
        if (operation.EarlyReturn is { } breach) AddSuspicion([StoreFailures.ProgressInMinority], breach);
        if (operation.IsGet && _writesByKey.TryGetValue(operation.Key, out var writes))
            CheckValue(operation, value ?? "", writes);
    });

    protected override void OnSend(Delivery delivery)
    {
        _silentServers.OnSend(delivery);
        if (!IsDataServer(delivery.From.Id) && !IsDataServer(delivery.To.Id)) return;
        if (_openCallByClerk.TryGetValue(delivery.To.Id, out var waiting))
            _operationByMessageId[delivery.MessageId] = (waiting, Run.Events);
        var operation = _openCallByClerk.GetValueOrDefault(delivery.From.Id)
            ?? _operationByRequest.GetValueOrDefault(delivery.Message);
        if (operation?.Clerk != delivery.From.Id) return;

        _operationByRequest[delivery.Message] = operation;
        _operationByMessageId[delivery.MessageId] = (operation, Run.Events);
        operation.AskedServers.Add(delivery.To.Id);
        if (delivery.Message is KeyValueRequest request && !operation.IsGet)
            CheckRequestNumber(operation, request);
    }

    /// <summary>All attempts of a write must have one number, which no other write has.</summary>
    private void CheckRequestNumber(Operation write, KeyValueRequest request)
    {
        var number = (request.ClientId, request.Sequence);
        if (write.Number is { } firstNumber && firstNumber != number)
        {
            write.NumberChange ??= CreateBreach(
                $"{write} is sent again as number {number.Sequence}, after number {firstNumber.Sequence}",
                LabRule.DuplicateTable);
            return;
        }

        write.Number = number;
        _writeByNumber.TryAdd(number, write);
        var firstWrite = _writeByNumber[number];
        if (firstWrite == write) return;
        write.NumberReuse ??= CreateBreach(
            $"{write} has the same client ID and number as {firstWrite}", LabRule.NumberEachRequest);
    }

    protected override void OnArrival(Delivery delivery)
    {
        if (!_operationByMessageId.TryGetValue(delivery.MessageId, out var sent)) return;
        if (delivery.To.Id == sent.Operation.Clerk)
        {
            sent.Operation.Answer = new ServerAnswer(delivery.From.Id, delivery.Message, sent.SentAt);
            if (delivery.Message is not KeyValueReply { Err: Err.WrongLeader }) sent.Operation.WasAnswered = true;
        }
        else if (harness.PeerOf(delivery.To.Id) is RaftServer raft)
        {
            _arrival = new Arrival(sent.Operation, delivery.To.Id, raft.Log.LastIndex);
        }
    }

    protected override void OnEventEnd()
    {
        if (_arrival is not null) LookForProposal(_arrival);
        _arrival = null;
    }

    /// <summary>
    /// If a request has made its server's log grow, the last entry belongs to it.
    /// </summary>
    private void LookForProposal(Arrival arrival)
    {
        if (harness.PeerOf(arrival.Server) is not RaftServer raft) return;

        var index = raft.Log.LastIndex;
        if (index <= arrival.LastIndexBefore || !raft.Log.Has(index)) return;

        var group = harness.GroupOf(arrival.Server);
        _operationByProposal[(group, index, raft.Log[index].Command)] = arrival.Operation;
        arrival.Operation.Proposals.Add((arrival.Server, index));
    }

    protected override void OnFailure(string kind)
    {
        foreach (var (caller, server, fact) in _silentServers.FindStuckCallers())
        {
            var rule = !IsDataServer(caller) ? LabRule.TryOtherServers
                : IsDataServer(server) ? LabRule.TryWholeGroup
                : LabRule.TryWholeController;
            AddSuspicion([LabFailures.NoAnswer], fact, rule);
        }

        foreach (var operation in _openCallByClerk.Values)
        {
            var lastServer = operation.AskedServers.LastOrDefault();
            var repeats = Enumerable.Reverse(operation.AskedServers).TakeWhile(server => server == lastServer).Count();
            if (repeats <= MaxRepeatsToOneServer) continue;
            AddSuspicion([LabFailures.NoAnswer],
                $"{operation} has gone to {lastServer} {repeats} times in a row",
                LabRule.TryOtherServers);
        }

        foreach (var operation in _openCallByClerk.Values)
        {
            if (operation.Entries.Count < SuspiciousCommitCount || operation.WasAnswered) continue;
            AddSuspicion([LabFailures.NoAnswer],
                $"{operation} has been committed {operation.Entries.Count} times, and still has no answer",
                LabRule.AnswerEachEntry);
        }
    }

    /// <summary>Whether the node is a server that executes operations.</summary>
    protected virtual bool IsDataServer(NodeId node) => harness.Servers.Contains(node);

    /// <summary>A server applies an entry that no other server of its group has applied.</summary>
    protected virtual void OnCommit(Entry entry)
    {
    }

    /// <summary>Explains a get that lacks a write, although both went through a log.</summary>
    protected virtual Breach? ExplainLostWrite(Operation write, Operation get, string fact)
    {
        if (HasRestored(get.Entries[^1].Group, since: write.BeganAt))
            return CreateBreach(fact, LabRule.SnapshotEqualsState, LabRule.ApplyEachWrite);
        return ExplainByOldPut(write, get, fact) ?? CreateBreach(fact, LabRule.ApplyEachWrite);
    }

    /// <summary>Explains an append that took effect twice, and has several entries.</summary>
    protected virtual Breach? ExplainRepeatedAppend(Operation append, IReadOnlyList<Entry> entries, string fact)
    {
        var first = entries[0];
        var last = entries[^1];
        var hasSnapshotBetween = _restores.Exists(
            restore => restore.Group == first.Group && restore.Index >= first.Index && restore.Index < last.Index);
        if (FindLateCopy(append) is not null)
        {
            return CreateBreach($"{fact}. {DescribeLateCopy(append)}",
                RuleIf(!hasSnapshotBetween, LabRule.IgnoreOlderRequests), LabRule.DuplicateTable);
        }

        var snapshotClause = hasSnapshotBetween ? ", and a server has loaded a snapshot between those" : "";
        return CreateBreach($"{fact}. It is in the log at {first.Index} and at {last.Index}{snapshotClause}",
            RuleIf(hasSnapshotBetween, LabRule.DuplicateTableInSnapshot), LabRule.DuplicateTable);
    }

    protected List<Entry> LogOf(int group)
    {
        if (!_logByGroup.ContainsKey(group)) _logByGroup[group] = [];
        return _logByGroup[group];
    }

    protected bool HasRestored(int group, long since) =>
        _restores.Exists(restore => restore.Group == group && restore.At >= since);

    /// <summary>The writes that had ended by then, and that no put may have replaced.</summary>
    protected IEnumerable<Operation> FindRequiredWrites(long time, Func<string, bool> keyFilter)
    {
        foreach (var (key, writes) in _writesByKey)
        {
            if (!keyFilter(key)) continue;

            // Only the last put matters, or the one before it if the last is the write itself.
            var puts = writes.Where(write => write.Function == "put");
            var lastPuts = puts.OrderBy(put => put.ReturnedAt).TakeLast(2).ToList();
            foreach (var write in writes.Where(write => write.ReturnedAt <= time))
            {
                var mayBeReplaced = lastPuts.Exists(put => put != write && put.ReturnedAt > write.BeganAt);
                if (!mayBeReplaced) yield return write;
            }
        }
    }

    /// <summary>
    /// Looks for a write that the get's value lacks, or has twice. The first such write ends the
    /// watch, even if the monitor can't explain it.
    /// </summary>
    private void CheckValue(Operation get, string value, List<Operation> writes)
    {
        var requiredWrites = FindRequiredWrites(get.BeganAt, key => key == get.Key);
        if (requiredWrites.FirstOrDefault(write => IsMissing(value, write, writes)) is { } lostWrite)
        {
            ReportBreach(FindCauseOfLoss(lostWrite, get, value));
            HasLostTrack = true;
        }
        else if (writes.Find(write => IsTwiceIn(value, write, writes)) is { } append)
        {
            var fact = $"{get} shows {append} twice";
            if (append.Entries is [var entry])
                ReportBreach($"{fact}, although it is in the log only once",
                    RuleIf(HasRestored(entry.Group, entry.AppliedAt), LabRule.SnapshotEqualsState),
                    LabRule.ChangeOnlyWhenApplied);
            else if (append.Entries.Count > 1)
                ReportBreach(append.NumberChange
                    ?? ExplainForgottenClerk(append, fact)
                    ?? ExplainRepeatedAppend(append, append.Entries, fact));
            HasLostTrack = true;
        }
        else if (writes.Find(IsBackAfterPut) is { } oldAppend)
        {
            ReportBreach($"{get} shows {oldAppend}, which a put had replaced. {DescribeLateCopy(oldAppend)}",
                LabRule.IgnoreOlderRequests, LabRule.DuplicateTable);
        }

        bool IsBackAfterPut(Operation write) => write is { Function: "append", Entries.Count: > 1 }
            && write.IsValueIn(value)
            && writes.Exists(put =>
                put.Function == "put" && put.BeganAt > write.ReturnedAt && put.ReturnedAt <= get.BeganAt)
            && writes.Count(other => write.IsValueIn(other.Value!)) == 1
            && FindLateCopy(write) is not null;
    }

    /// <summary>Explains an append whose copy came much later, or after many clerks.</summary>
    private Breach? ExplainForgottenClerk(Operation append, string fact)
    {
        foreach (var (earlier, copy) in append.Entries.Zip(append.Entries.Skip(1)))
        {
            var silence = copy.Time - earlier.Time;
            var writers = LogOf(copy.Group)
                .Where(entry => entry.AppliedAt > earlier.AppliedAt && entry.AppliedAt < copy.AppliedAt)
                .Select(entry => entry.Operation)
                .Where(operation => operation is { IsGet: false })
                .DistinctBy(operation => operation!.Clerk)
                .Count();
            if (silence < LateRequest.LongSilence && writers < LateRequest.CrowdSize) continue;
            return CreateBreach(
                $"{fact}. Its copy at index {copy.Index} came {Words.RoundTime(silence)} later, "
                    + $"after writes of {Words.Count(writers, "other clerk", "other clerks")}",
                LabRule.KeepEveryClient, LabRule.DuplicateTable);
        }

        return null;
    }

    private Breach? FindCauseOfLoss(Operation write, Operation get, string value)
    {
        var earlierBreach = write.NumberReuse ?? write.EarlyReturn ?? get.EarlyReturn;
        if (earlierBreach is not null) return earlierBreach;
        if (get.Entries.Count == 0) return null;

        var isReplyEmpty = get.Answer?.Message is KeyValueReply { Err: Err.Ok, Value: null or "" };
        if (value.Length == 0 && get.IsRetried && isReplyEmpty)
            return CreateBreach($"{get} is asked again after it was applied, and gets no value", LabRule.RememberReply);
        return write.Entries.Count > 0 ? ExplainLostWrite(write, get, $"{get} lacks {write}") : null;
    }

    /// <summary>
    /// Explains a lost write by an older put that was logged again after it. The get's value must
    /// begin with that put, and hold nothing else from before its copy.
    /// </summary>
    protected Breach? ExplainByOldPut(Operation write, Operation get, string fact)
    {
        var writes = _writesByKey[write.Key];
        return writes.FindLast(IsExecutedAgain) is { } oldPut
            ? CreateBreach($"{fact}. {DescribeLateCopy(oldPut)}", LabRule.IgnoreOlderRequests, LabRule.ApplyEachWrite)
            : null;

        bool IsExecutedAgain(Operation put)
        {
            if (put.Function != "put" || put.ReturnedAt > write.BeganAt) return false;
            if (!get.Result.StartsWith(put.Value!, StringComparison.Ordinal)) return false;
            if (FindLateCopy(put) is not { } copy || copy.AppliedAt < write.Entries[0].AppliedAt) return false;
            return !writes.Exists(other => other != put && other.IsValueIn(get.Result)
                && other.Entries.TrueForAll(entry => entry.AppliedAt < copy.AppliedAt));
        }
    }

    /// <summary>
    /// A write's last entry, if its clerk had gone on to another request by then.
    /// </summary>
    protected Entry? FindLateCopy(Operation write)
    {
        if (write.Entries is not [_, .., var last]) return null;

        var laterEntries = _logByGroup.Values.SelectMany(log => log)
            .Where(entry => entry.Operation?.Clerk == write.Clerk && entry.Operation.BeganAt > write.BeganAt);
        return laterEntries.Any(entry => entry.AppliedAt < last.AppliedAt) ? last : null;
    }

    protected static string DescribeLateCopy(Operation write) =>
        $"A late copy of {write} is in the log at {write.Entries[^1].Index}, after a newer request of {write.Clerk}";

    private static bool IsMissing(string value, Operation write, List<Operation> writes)
    {
        var isEmptyPut = write is { Function: "put", Value: "" };
        if (!isEmptyPut || value.Length == 0) return !write.IsValueIn(value);

        // An empty put is missing if the value begins with something older.
        var laterValues = writes.Where(other => other.ReturnedAt > write.BeganAt).Select(other => other.Value);
        return !laterValues.Any(text => text is { Length: > 0 } && value.StartsWith(text, StringComparison.Ordinal));
    }

    private static bool IsTwiceIn(string value, Operation append, List<Operation> writes)
    {
        var text = append.Value;
        if (append.Function != "append" || string.IsNullOrEmpty(text)) return false;

        var timesSeen = value.AsSpan().Count(text);
        if (timesSeen <= 1) return false;

        var timesWritten = writes.Sum(write => write.Value.AsSpan().Count(text));
        return timesSeen > timesWritten;
    }

    /// <summary>Explains an operation that returns before any of its entries was applied.</summary>
    private Breach? ExplainEarlyReturn(Operation operation)
    {
        if (operation.Answer is null)
            return CreateBreach($"{operation} returns, although no server has answered it", LabRule.AskUntilDone);

        var (server, message, sentAt) = operation.Answer;
        if (message is KeyValueReply { Err: Err.WrongLeader or Err.WrongGroup } refusal)
            return CreateBreach(
                $"{operation} returns, although {server} has answered {refusal.Err}", LabRule.AskUntilDone);
        if (operation.Entries.Exists(entry => entry.AppliedAt <= sentAt)) return null;

        var indices = operation.Proposals
            .Where(proposal => proposal.Server == server)
            .Select(proposal => proposal.Index)
            .ToList();
        var log = LogOf(harness.GroupOf(server));
        var lostIndex = indices.Find(index => index <= log.Count && log[(int)index - 1].AppliedAt <= sentAt);
        if (lostIndex > 0)
        {
            return CreateBreach(
                $"{server} has answered {operation}, but another leader has overwritten its entry at {lostIndex}",
                LabRule.CheckEntryIsMine);
        }

        if (indices.Count > 0)
            return CreateBreach($"{server} has answered {operation} before its entry {indices[^1]} was committed",
                LabRule.ReplyAfterCommit);

        // Some servers collect requests, and put them into the log later.
        if (_operationByProposal.Count == 0 || operation.Proposals.Count > 0) return null;
        return CreateBreach($"{server} has answered {operation} without putting it into the log",
            operation.IsGet ? LabRule.ConfirmGets : LabRule.ApplyEachWrite);
    }

    private sealed record Arrival(Operation Operation, NodeId Server, long LastIndexBefore);

    private sealed record SnapshotRestore(int Group, long Index, long At);

    protected sealed record ServerAnswer(NodeId Server, Message Message, long SentAt);

    /// <summary>A committed entry, with the event and time of its first application.</summary>
    protected sealed record Entry(
        int Group, long Index, string Command, long AppliedAt, Instant Time, Operation? Operation);

    /// <summary>One call of a clerk. Times are numbers of events.</summary>
    protected sealed class Operation(NodeId clerk, string function, string key, string? value, long beganAt)
    {
        public NodeId Clerk => clerk;

        public string Function => function;

        public string Key => key;

        /// <summary>The value that it writes; null for a get.</summary>
        public string? Value => value;

        public bool IsGet => value is null;

        public long BeganAt => beganAt;

        public long ReturnedAt { get; set; } = long.MaxValue;

        /// <summary>The value that a get has returned.</summary>
        public string Result { get; set; } = "";

        public (string ClientId, long Sequence)? Number { get; set; }

        public List<NodeId> AskedServers { get; } = [];

        public List<(NodeId Server, long Index)> Proposals { get; } = [];

        public List<Entry> Entries { get; } = [];

        /// <summary>The last message that has reached its clerk.</summary>
        public ServerAnswer? Answer { get; set; }

        /// <summary>Whether a server has said more than “ask another server”.</summary>
        public bool WasAnswered { get; set; }

        /// <summary>
        /// Whether its answer replies to a retry: the clerk has asked more than once, and the
        /// answer was sent later than the event that first applied the operation.
        /// </summary>
        public bool IsRetried =>
            Entries is [var first, ..] && AskedServers.Count > 1 && Answer?.SentAt > first.AppliedAt;

        // These count only once a get shows that they did harm.
        public Breach? EarlyReturn { get; set; }

        public Breach? NumberChange { get; set; }

        public Breach? NumberReuse { get; set; }

        public bool IsValueIn(string text) => text.Contains(value!, StringComparison.Ordinal);

        public override string ToString() => $"{clerk}'s {ClerkHarness.FormatCall(function, key, value)}";
    }
}
