using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>The sharded store's pictures.</summary>
internal static class ShardedKeyValueDiagrams
{
    /// <summary>
    /// The labels and colors of the store's messages. Raft's messages within a group are left out.
    /// </summary>
    public static TraceView View { get; } = new()
    {
        Title = "A sharded key/value store",
        Shows = message => message is not (RaftMessage or NotLeader or Query
            or Configuration or KeyValueReply { Err: Err.WrongLeader }),
        Label = LabelOf,
        Colors =
        [
            ("a shard moves", message => message is FetchShard or ShardContents),
            ("its old copy may go", message => message is ReleaseShard or Released),
        ],
        Mark = record => IsMarked(record) ? record.Text : null,
        Describes = record =>
            DescribeAction(record) is { } action ? $"{record.Node} {action}" : StoreWords.Describe(record),
    };

    /// <summary>
    /// The view of the controller alone, with only its clients' requests and the answers.
    /// </summary>
    public static TraceView ControllerView { get; } =
        View with { Title = "A controller", Shows = message => message is not RaftMessage };

    /// <summary>The view of the driven design. Reads of the configuration are left out.</summary>
    public static TraceView DrivenView { get; } = View with
    {
        Title = "A mover gives numbered orders",
        Mark = record => record.Event is RepeatIgnored ? record.Text : View.Mark(record),
        Shows = message => View.Shows(message) && !IsConfigurationRead(message),
        Colors =
        [
            ("a shard moves",
                message => message is FreezeShard or ShardContents or InstallShard or DeleteShard or MoveReply),
            ("refused as out of date", message => message is Stale),
        ],
    };

    private static bool IsMarked(TraceRecord record) => record.Event is MoveStep || IsStudentNote(record);

    /// <summary>
    /// Whether a student's own server wrote this note. Ours always attach an event.
    /// </summary>
    private static bool IsStudentNote(TraceRecord record) => record is { Kind: TraceKind.Note, Event: null };

    private static bool IsConfigurationKey(string key) =>
        key is ConfigurationStore.CurrentKey or ConfigurationStore.NextKey;

    private static bool IsConfigurationRead(Message message) => message switch
    {
        Get get => IsConfigurationKey(get.Key),

        // A reply names no key, but the text of a configuration begins with a bracket.
        KeyValueReply { Value: { } value } => value.StartsWith('['),
        _ => false,
    };

    /// <summary>A short label for a message or a log entry.</summary>
    private static string LabelOf(Message message) => message switch
    {
        ShardEntry entry => entry.ToLabel(),
        Join join => $"join {string.Join(", ", join.Groups.Select(group => group.Id))}",
        Leave leave => $"leave {string.Join(", ", leave.Groups)}",
        Move move => $"move {move.Shard} to {move.Group}",
        Query query => $"configuration {query.Num}?",
        Configuration configuration => $"configuration {configuration.Num}",
        FetchShard fetch => $"shard {fetch.Shard}?",
        ShardContents contents =>
            contents.Data.Count == 0 ? "no data" : $"data: {string.Join(" ", contents.Data.Keys)}",
        MoveReply => "done",
        Stale stale => $"no, I am at #{stale.Num}",
        CompareAndSet write when IsConfigurationKey(write.Key) => LabelConfigurationWrite(write.Key, write.Value),
        Put write when IsConfigurationKey(write.Key) => LabelConfigurationWrite(write.Key, write.Value),
        _ => StoreWords.Of(message),
    };

    private static string LabelConfigurationWrite(string key, string text) =>
        $"{key}: #{RecordText.Parse<Configuration>(text).Num}";

    /// <summary>Adds the last moves of the shard at fault to a failure's explanation.</summary>
    /// <param name="result">The judged run.</param>
    /// <param name="stuckShard">The shard to follow if no client's answer points at one.</param>
    public static ScenarioRun WithMoves(ScenarioRun result, int stuckShard)
    {
        if (result.Violation is not { } violation) return result;

        // The last record that the violation explains is the wrong answer. Cut the trace there.
        var trace = result.Run.Trace.Records.ToList();
        var answer = trace.FindLast(record => violation.Explains?.Invoke(record) is not null);
        if (answer != default) trace.RemoveAll(record => record.Index > answer.Index);

        // That client's last request names the key. Without a wrong answer, there is no key.
        var request = trace.FindLast(record => record.Node == answer.Node && record.Message is KeyValueRequest);
        var key = (request.Message as KeyValueRequest)?.Key;
        var shard = key is null ? stuckShard : Configuration.ShardOf(key);
        var steps = FindLastMoveSteps(trace, shard, isStuck: key is null);
        return result.WithViolation(violation with { Explains = Explain });

        string? Explain(TraceRecord record)
        {
            if (!steps.Contains(record)) return violation.Explains?.Invoke(record);
            var sentence = $"{record.Node} {DescribeAction(record)}.";
            return key is not null && record == steps[0] ? $"{sentence} Key {key} is in shard {shard}." : sentence;
        }
    }

    /// <summary>
    /// Finds the last steps in the moves of a shard. All servers of a group take the same steps, so
    /// the first server to take a step stands for its group. Deletions matter only if the shard is
    /// stuck.
    /// </summary>
    private static List<TraceRecord> FindLastMoveSteps(List<TraceRecord> trace, int shard, bool isStuck)
    {
        var records = trace.FindAll(record => record.Event is MoveStep step && step.Shards.Contains(shard));
        if (!isStuck) records.RemoveAll(record => record.Event is ShardDeleted);

        var steps = new List<TraceRecord>();
        foreach (var sameStep in records.GroupBy(record => (GroupOf(record.Node), record.Text)))
        {
            var firstServer = sameStep.First().Node;
            steps.Add(sameStep.Last(record => record.Node == firstServer));
        }

        var maxSteps = isStuck ? 4 : 3;
        return [.. steps.OrderBy(record => record.Index).TakeLast(maxSteps)];
    }

    /// <summary>Server 2a is in group 2.</summary>
    private static string GroupOf(NodeId server) => server.Name[..^1];

    private static string? DescribeAction(TraceRecord record) => record.Message switch
    {
        Change => $"asks the controller for a change: {LabelOf(record.Message)}",
        FetchShard fetch => $"asks {record.Peer} for shard {fetch.Shard} of configuration {fetch.Num}",
        ShardContents => $"sends a shard's contents to {record.Peer}",
        ReleaseShard release => $"tells {record.Peer} that shard {release.Shard} has arrived",
        Released released => $"confirms that it has deleted shard {released.Shard}",
        FreezeShard or InstallShard or DeleteShard => $"sends {record.Peer} the order “{LabelOf(record.Message)}”",
        MoveReply => $"obeys {record.Peer}",
        Stale stale => $"refuses, because it has seen configuration {stale.Num}",
        Put put when IsConfigurationKey(put.Key) => $"stores “{LabelOf(put)}” blindly",
        KeyValueRequest write when write is not Get && IsConfigurationKey(write.Key) =>
            $"stores “{LabelOf(write)}” if nobody else has",
        _ => record.Event is MoveStep step ? $"{step.Action} (configuration {step.Num})" : null,
    };
}
