using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Shows the fields of a reader's own Raft, service or clerk in a replay, under the reader's names.
/// </summary>
internal static class ProcessFields
{
    private const int MaxItems = 60;
    private const int MaxLevels = 3;

    private static readonly ConcurrentDictionary<Type, (string Name, FieldInfo Field)[]> Fields = new();

    /// <summary>The fields of a process that has no Raft.</summary>
    public static IEnumerable<(string Field, ReplayView View)> Of(Process process) => OfReaders(process);

    /// <summary>The fields of any process in a run whose servers have a Raft.</summary>
    public static IEnumerable<(string Field, ReplayView View)> Of(Process process, OwnLogs logs) =>
        process is Replica replica ? [.. OfPeer(replica.Raft, logs), .. OfService(replica.Service)] : Of(process);

    /// <summary>The log of a Raft; null if none of its fields looks like one.</summary>
    public static ReplayLog? LogOf(RaftPeer peer, OwnLogs logs)
    {
        if (peer is RaftServer { Log: var log })
            return new([.. log.Entries.Select(entry => new LogCell(entry.Term, entry.Command))], 0, log.FirstIndex);
        var fields = Nested(peer, MaxLevels).ToList();
        return fields.Select(field => logs.View(peer, field, fields)).OfType<ReplayLog>()
            .MaxBy(found => found.Cells.Length);
    }

    /// <summary>The fields that the reader has declared in an object's class.</summary>
    public static IEnumerable<(string Name, object? Value)> ValuesOf(object owner) => owner is ForeignPeer peer
        ? peer.Fields
        : Fields.GetOrAdd(owner.GetType(), FieldsOf).Select(known => (known.Name, known.Field.GetValue(owner)));

    public static string Short(string text, int most = 24) => text.Length > most ? text[..most] + "…" : text;

    private static IEnumerable<(string Field, ReplayView View)> OfPeer(RaftPeer peer, OwnLogs logs)
    {
        // The library's own is shown by Raft's pictures.
        if (peer is RaftServer) yield break;
        var (term, isLeader) = peer.GetState();
        yield return (
            "says", isLeader ? new ReplayText($"leads term {term}", (int)term) { IsLeader = true } : $"term {term}");
        foreach (var field in OfReaders(peer, logs)) yield return field;
    }

    private static IEnumerable<(string Field, ReplayView View)> OfService(ReplicatedService service) => service switch
    {
        KeyValueServer store =>
        [
            ("data", ReplayView.List(store.Data.Select(pair => $"{pair.Key}=“{Short(pair.Value)}”"))),
            ("sessions", ReplayView.List(store.Sessions.Select(pair => $"{pair.Key}#{pair.Value.Sequence}"))),
        ],
        ShardServer group =>
        [
            ("configuration", group.Current.Num),
            ("shards", ReplayView.List(group.Shards.Index().Where(shard => shard.Item.State != ShardState.Elsewhere)
                .Select(shard => shard.Item.State == ShardState.Served ? $"{shard.Index}" : $"{shard.Index} awaited"))),
        ],
        ShardController controller => [(
            "configurations",
            ReplayView.List(controller.Configurations.Select(made => string.Join(" ", made.Shards))))],
        _ => OfReaders(service),
    };

    /// <summary>The fields that the reader has declared; none in the library's classes.</summary>
    public static IEnumerable<(string Field, ReplayView View)> OfReaders(object process, OwnLogs? logs = null)
    {
        var fields = Nested(process, MaxLevels).ToList();
        foreach (var (name, value) in fields)
        {
            var log = process is RaftPeer peer ? logs?.View(peer, (name, value), fields) : null;
            if ((log ?? View(value)) is { } view) yield return (name, view);
        }
    }

    /// <summary>A reader may keep the log in a class of their own: <c>log.entries</c>.</summary>
    private static IEnumerable<(string Name, object? Value)> Nested(object owner, int levels) =>
        ValuesOf(owner).SelectMany(field =>
            levels > 1 && field.Value is { } inner and not (Process or Enum or Message) && IsReaders(inner.GetType())
                ? Nested(inner, levels - 1).Select(part => ($"{field.Name}.{part.Name}", part.Value))
                : [field]);

    private static bool IsReaders([NotNullWhen(true)] Type? type) => type is not null && !type.IsArray
        && !CodePlace.IsLibrarys(type) && !CodePlace.IsDotNets(type.Assembly);

    private static (string, FieldInfo)[] FieldsOf(Type type) => [.. Ancestry(type).Reverse()
        .SelectMany(ancestor => ancestor.GetFields(
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
        .Select(field => (Name(field.Name), field))
        .Where(named => named.Item1.Length > 0)
        .DistinctBy(named => named.Item1)];

    /// <summary>The reader's classes, down to the first that is the library's.</summary>
    private static IEnumerable<Type> Ancestry(Type type)
    {
        for (var current = type; IsReaders(current); current = current.BaseType)
            yield return current;
    }

    /// <summary>
    /// <c>&lt;Term&gt;k__BackingField</c> is <c>Term</c>; what the compiler keeps of a
    /// constructor's parameters is not shown.
    /// </summary>
    private static string Name(string field) =>
        !field.StartsWith('<') ? field : field.EndsWith(">k__BackingField", StringComparison.Ordinal)
            ? field[1..field.IndexOf('>', StringComparison.Ordinal)] : "";

    /// <summary>Null for what has no short form: tasks, timers.</summary>
    private static ReplayView? View(object? value) => value switch
    {
        null => ReplayView.Text("none"),
        string text => ReplayView.Text(Short(text)),
        IDictionary map => ReplayView.List([.. map.Keys.Cast<object>()
            .OrderBy(key => $"{key}", StringComparer.Ordinal)
            .Take(MaxItems)
            .Select(key => $"{key}={map[key]}")]),
        // Other sequences are queries, which would run the reader's code.
        IEnumerable items when items is ICollection || items.GetType().GetProperty("Count") is not null =>
            ReplayView.List([.. items.Cast<object?>().Take(MaxItems).Select(item => Short($"{item}"))]),
        long or int or short or byte or ulong or uint =>
            ReplayView.Number(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        bool or Enum or NodeId or Instant or TimeSpan or double => ReplayView.Text($"{value}"),
        _ => null,
    };
}
