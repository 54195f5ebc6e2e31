using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Reads a reader's messages and logs as the library's records. Records of their own are understood
/// if the members have the names of Figure 2.
/// </summary>
internal static class OwnRecords
{
    private static readonly ConcurrentDictionary<(Type Type, string Name), PropertyInfo?> Properties = new();

    /// <summary>The message as one of Figures 2 and 13; null if it is none of those.</summary>
    public static RaftMessage? Message(Message message)
    {
        if (message is not RaftMessage { Term: var term } own) return null;
        if (CodePlace.IsLibrarys(own.GetType())) return own;
        if (Member(own, "PreVote", "IsPreVote") is not null || own.GetType().Name.Contains("PreVote")) return null;
        if ((Number(own, "LastLogIndex"), Number(own, "LastLogTerm")) is ({ } last, { } lastTerm))
            return new RequestVote(term, default, last, lastTerm);
        if ((Number(own, "PrevLogIndex"), Number(own, "PrevLogTerm"), Number(own, "LeaderCommit"))
                is ({ } previous, { } previousTerm, { } commit)
            && Entries(Member(own, "Entries")) is { } entries)
            return new AppendEntries(term, default, previous, previousTerm, entries, commit);
        if ((Number(own, "LastIncludedIndex"), Number(own, "LastIncludedTerm")) is ({ } index, { } indexTerm))
            return new InstallSnapshot(term, default, index, indexTerm, "", "");
        if (own.GetType().Name.Contains("Snapshot")) return new InstallSnapshotReply(term, 0);
        if (Member(own, "VoteGranted", "Granted") is bool isGranted) return new RequestVoteReply(term, isGranted);
        return Member(own, "Success", "Ok") is bool success
            ? new AppendEntriesReply(term, success, 0, Number(own, "MatchIndex") ?? UnnamedMatch(own))
            : null;
    }

    /// <summary>Names the members of a message that is unreadable, and what it lacks.</summary>
    /// <param name="request">The request that it seems to answer, if any.</param>
    public static string Unreadable(Message message, RaftMessage? request)
    {
        var members = OwnProperties(message).Select(property => $"{property.PropertyType.Name} {property.Name}");
        return $"{message.GetType().Name}({string.Join(", ", members)}) " + (message, request) switch
        {
            (not RaftMessage, _) => "is not a RaftMessage",
            (_, RequestVote) => "has no bool named VoteGranted",
            (_, AppendEntries) => "has no bool named Success",
            (_, InstallSnapshot) => "has no “Snapshot” in its name",
            _ => "does not have the fields of a request in Figure 2 or 13",
        };
    }

    /// <summary>The lists of entries in a peer's fields, and in the fields of its parts.</summary>
    public static IEnumerable<IReadOnlyList<LogEntry>> Lists(object owner, int depth = 2)
    {
        foreach (var field in MessageShape.FieldsOf(owner.GetType()))
        {
            if (field.FieldType.IsValueType || field.DeclaringType!.IsAssignableFrom(typeof(RaftPeer))) continue;
            if (field.GetValue(owner) is not { } value) continue;
            if (Entries(value) is { } entries) yield return entries;
            else if (depth > 1 && !IsFromDotNet(value))
                foreach (var list in Lists(value, depth - 1)) yield return list;
        }
    }

    /// <summary>
    /// A reply confirms the whole request, unless it has a number that may mean “only up to here”.
    /// </summary>
    private static long UnnamedMatch(Message reply) =>
        OwnProperties(reply).Any(property => Number(property.GetValue(reply)) > 0) ? 0 : long.MaxValue;

    private static IEnumerable<PropertyInfo> OwnProperties(Message message) =>
        message.GetType().GetProperties().Where(property => Property(typeof(RaftMessage), property.Name) is null);

    /// <summary>A list of entries, or a dictionary of them by index; otherwise null.</summary>
    private static IReadOnlyList<LogEntry>? Entries(object? value)
    {
        if (value is IReadOnlyList<LogEntry> entries) return entries;
        var type = value?.GetType();
        var item = type?.GetElementType() ?? type?.GenericTypeArguments.LastOrDefault();
        if (item is null || Property(item, "Term") is null || Property(item, "Command") is null) return null;
        var items = value is IDictionary byIndex
            ? byIndex.Keys.Cast<object>().OrderBy(Number).Select(index => byIndex[index])
            : (value as IList)?.Cast<object?>();
        return items?.Select(entry => new LogEntry(Number(entry, "Term") ?? 0, $"{Member(entry, "Command")}")).ToList();
    }

    private static bool IsFromDotNet(object value) => CodePlace.IsDotNets(value.GetType().Assembly);

    private static long? Number(object? owner, string name) => Number(Member(owner, name));

    private static long? Number(object? value) =>
        value is int or long ? Convert.ToInt64(value, CultureInfo.InvariantCulture) : null;

    private static object? Member(object? owner, params string[] names) => owner is null
        ? null
        : names.Select(name => Property(owner.GetType(), name)?.GetValue(owner)).FirstOrDefault(value => value != null);

    private static PropertyInfo? Property(Type type, string name) =>
        Properties.GetOrAdd((type, name), key => Array.Find(
            key.Type.GetProperties(), property => property.Name.Equals(key.Name, StringComparison.OrdinalIgnoreCase)));
}
