using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>The reader has made a machine's clock worse than its bound allows.</summary>
internal sealed record ClockBroken : FaultEvent
{
    public override string Text => "its clock breaks";
}

/// <summary>
/// The words of <see cref="SpannerStage"/>: labels, and a sentence for each event. It notices each
/// new version and each commit wait, and the stage draws and judges with them.
/// </summary>
internal sealed class SpannerCaptions(SpannerCluster cluster, SpannerRules rules)
{
    private const string Key = SpannerStage.Key;

    private readonly HashSet<Message> _sentMessages = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<Message> _deliveredReads = [];

    /// <summary>The timestamp of each value. No value is written twice.</summary>
    public Dictionary<long, TimeSpan> StampsByValue { get; } = new() { [SpannerCluster.InitialValue] = TimeSpan.Zero };

    /// <summary>The latest commit wait of each server that has had one.</summary>
    public Dictionary<Process, (Instant Since, TimeSpan Stamp)> CommitWaits { get; } = [];

    /// <summary>
    /// A message's label. An empty one draws a small dot, and null hides the message.
    /// </summary>
    public string? LabelOf(Message message) => message switch
    {
        CommitRequest request => $"x = {request.Writes[Key]}",
        Decided outcome => outcome.IsCommitted ? "done" : "try again",
        SnapshotRead read => $"x at time {FormatTime(read.At)}?",
        SnapshotReply reply => $"x = {reply.Values[0].Number}",
        Advance advance => _sentMessages.Contains(advance) ? "" : $"anything up to {FormatTime(advance.To)}?",
        AppendEntries append when HasEntry(append, nameof(Decision)) => "new version",
        AppendEntries append when HasEntry(append, nameof(Promise)) => "that is all",
        AppendEntries or RequestVote or NotLeader => "",
        _ => null,
    };

    public string? Explain(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Sent, Message: Advance advance }) _sentMessages.Add(advance);

        // The button “read the past” asks for time 0, and gets no sentence here.
        if (record is { Kind: TraceKind.Sent, Message: SnapshotRead { At.Ticks: not 0 } read } && IsFirstSend(read))
        {
            return $"c2 takes no lock. It asks for x as of time {FormatTime(read.At)}, "
                + (rules.ReadAtLatest ? "its clock plus the largest possible error." : "which its clock shows.");
        }

        if (record.Node.Name is null || cluster.ServerOn(record.Node) is not { } server) return null;
        if (ExplainNewVersion(server) is { } sentence) return sentence;
        if (record.Event is ClockBroken)
            return "A1's clock is now 300 ms fast, but A1 still believes that it is at most 50 ms wrong.";

        return (record.Kind, record.Message) switch
        {
            (TraceKind.State, _) when cluster.Run.Process<Replica>(record.Node).Raft.GetState().IsLeader =>
                $"{server.Self} has won an election. From now on, the timestamps of writes come from its clock.",
            (TraceKind.Sent, Decided { IsCommitted: true } commit) when IsFirstSend(commit) && rules.CommitWait =>
                $"{server.Self}'s clock is now 50 ms past {FormatTime(commit.At)}, "
                    + "so it trusts that this time is over, and says “done”.",
            (TraceKind.Delivered, SnapshotRead request) when IsFirstDelivery(request) =>
                ExplainRead(server, request.At),
            _ => null,
        };
    }

    /// <summary>A timestamp, in whole milliseconds.</summary>
    public static string FormatTime(TimeSpan stamp) => $"{stamp.TotalMilliseconds:0}";

    /// <summary>The time until a server is sure that a timestamp has passed.</summary>
    public TimeSpan GetRemainingWait(SpannerServer server, TimeSpan stamp) =>
        stamp - cluster.ClockOf(server.Self).Now().Earliest;

    private static bool HasEntry(AppendEntries append, string kind) =>
        append.Entries.Any(entry => entry.Command.Contains(kind, StringComparison.Ordinal));

    // Only the first copy of a repeated message gets a sentence. These two methods remember each
    // message, so they return true only once for it.
    private bool IsFirstSend(Message message) => _sentMessages.Add(message);

    private bool IsFirstDelivery(SnapshotRead read) => _deliveredReads.Add(read);

    private string? ExplainNewVersion(SpannerServer server)
    {
        var knownCount = StampsByValue.Count;
        foreach (var version in server.VersionsOf(Key)) StampsByValue.TryAdd(version.Number, version.At);
        if (StampsByValue.Count == knownCount) return null;

        var (number, at, _) = server.NewestVersionOf(Key);
        var opening = $"A majority has x = {number}, with timestamp {FormatTime(at)}.";
        if (GetRemainingWait(server, at) < TimeSpan.Zero) return opening;
        if (!rules.CommitWait)
            return $"{opening} That time may still be in the future, but {server.Self} does not wait.";
        CommitWaits[server] = (cluster.Run.Now, at);
        return $"{opening} That time may still be in the future, so {server.Self} holds its answer back: commit wait.";
    }

    private string ExplainRead(SpannerServer replica, TimeSpan at)
    {
        var opening = $"{replica.Self} is sure to have all writes up to {FormatTime(replica.SafeTime)}, its safe time.";
        if (at <= replica.SafeTime) return $"{opening} That covers time {FormatTime(at)}, so it needs no other city.";
        return !rules.WaitForSafeTime
            ? $"{opening} It may have missed later ones, but answers anyway."
            : $"{opening} Before it answers, the leader must confirm that nothing is missing up to {FormatTime(at)}.";
    }
}
