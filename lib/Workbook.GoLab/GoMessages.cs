using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.GoLab;

/// <summary>A message that is none of the paper's. The tests still carry it.</summary>
internal sealed record GoMessage(long Term, string Method, int Bytes) : RaftMessage
{
    public override long WireBytes() => Bytes;
}

/// <summary>
/// Recognizes the messages of Figures 2 and 13 by their fields' names, for the scripts and the
/// monitor. A name that fits two fields fits none.
/// </summary>
internal static class GoMessages
{
    private const string IndexPattern = "(index|idx)";
    private const int MaxValueLength = 40;

    private static readonly ConcurrentDictionary<(string Name, string Pattern), bool> MatchCache = [];

    public static RaftMessage? RecognizeRequest(string method, Fields args, NodeId from)
    {
        var isVoteWithFlag = IsMatch(method, "vote") && args.Exists(field => field.Value is true);
        var isPreVote = IsMatch(method, "pre.*vote") || isVoteWithFlag;
        if (isPreVote || FindTerm(args) is not { } term) return null;

        var index = FindField<long>(args, $"(last|snap).*{IndexPattern}");
        var indexTerm = FindField<long>(args, "(last|snap).*term");
        if (index is { } lastIndex && indexTerm is { } lastTerm)
        {
            if (IsMatch(method, "vote")) return new RequestVote(term, from, lastIndex, lastTerm);
            if (IsMatch(method, "snap")) return new InstallSnapshot(term, from, lastIndex, lastTerm, "", "");
        }

        if (FindField<long>(args, $"^pre.*{IndexPattern}") is not { } prevLogIndex) return null;
        if (FindField<long>(args, "^pre.*term") is not { } prevLogTerm) return null;
        if (FindField<long>(args, "commit") is not { } leaderCommit) return null;
        if (FindEntries(args) is not { } entries) return null;
        return new AppendEntries(term, from, prevLogIndex, prevLogTerm, entries, leaderCommit);
    }

    public static RaftMessage? RecognizeReply(RaftMessage request, Fields reply, long lastApplied)
    {
        if (FindTerm(reply) is not { } term) return null;
        if (request is InstallSnapshot snapshot) return new InstallSnapshotReply(term, snapshot.LastIncludedIndex);

        if (FindField<bool>(reply, "^(is)?(vote.?)?(grant|succ|accept|ok$)") is not { } isAccepted) return null;
        if (request is RequestVote) return new RequestVoteReply(term, isAccepted);
        if (request is not AppendEntries append) return null;

        var matchIndex = isAccepted ? InferMatchIndex(append, reply, lastApplied) : 0;
        return new AppendEntriesReply(term, isAccepted, append.PrevLogIndex, matchIndex);
    }

    public static long? FindTerm(Fields fields) =>
        FindField<long>(fields, "^term$")
        ?? FindField<long>(fields, "^(leader|candidate|follower|reply|cur+|current)s?_?term$");

    public static List<LogEntry>? FindEntries(Fields fields)
    {
        var logs = fields.FindAll(field => field.Value is List<LogEntry> && IsExported(field.Name));
        return logs.Count == 1 ? (List<LogEntry>?)logs[0].Value : null;
    }

    public static string FormatFields(Fields fields) =>
        string.Join(", ", fields.Select(field => $"{field.Name} {FormatValue(field.Value)}"));

    public static bool IsMatch(string name, string pattern) =>
        MatchCache.GetOrAdd((name, pattern), key => Regex.IsMatch(key.Name, key.Pattern, RegexOptions.IgnoreCase));

    private static string FormatValue(object? value) => value switch
    {
        List<LogEntry> entries => $"({Words.Count(entries.Count, "entry", "entries")})",
        List<object?> items => $"[{Words.Cut(string.Join(' ', items), MaxValueLength)}]",
        _ => Words.Cut($"{value}", MaxValueLength),
    };

    /// <summary>
    /// A reply confirms all entries. But if they begin among the applied ones, an unknown number
    /// may mean “only up to here”.
    /// </summary>
    private static long InferMatchIndex(AppendEntries request, Fields reply, long lastApplied)
    {
        if (FindField<long>(reply, "^match") is { } matchIndex) return matchIndex;

        var lastSentIndex = request.PrevLogIndex + request.Entries.Count;
        if (request.PrevLogIndex >= lastApplied) return lastSentIndex;
        if (FindField<long>(reply, "^next") == lastSentIndex + 1) return lastSentIndex;

        var hasUnknownNumber = reply.Exists(field => field.Value is > 0L && !IsMatch(field.Name, "term"));
        return hasUnknownNumber ? 0 : lastSentIndex;
    }

    private static T? FindField<T>(Fields fields, string pattern) where T : struct
    {
        var candidates =
            fields.FindAll(field => field.Value is T && IsExported(field.Name) && IsMatch(field.Name, pattern));
        return candidates.Count == 1 ? (T?)candidates[0].Value : null;
    }

    /// <summary>Only a field with a capital letter travels in an RPC.</summary>
    private static bool IsExported(string fieldName) => char.IsUpper(fieldName[0]);
}
