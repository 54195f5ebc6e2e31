using System.Collections;
using System.Collections.Concurrent;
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
    private const int MostItems = 60;

    private static readonly ConcurrentDictionary<Type, (string Name, FieldInfo Field)[]> Fields = new();

    public static IEnumerable<(string Field, ReplayView View)> Of(Process process) => process switch
    {
        Replica replica => [.. OfPeer(replica.Raft), .. OfService(replica.Service)],
        Clerk => OfReaders(process),
        _ => [],
    };

    private static IEnumerable<(string Field, ReplayView View)> OfPeer(RaftPeer peer)
    {
        // The library's own is shown by Raft's pictures.
        if (peer is RaftServer) yield break;
        var (term, isLeader) = peer.GetState();
        yield return (
            "says", ReplayView.Text(isLeader ? $"leads term {term}" : $"term {term}", isLeader ? (int)term : null));
        foreach (var field in OfReaders(peer)) yield return field;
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
    public static IEnumerable<(string Field, ReplayView View)> OfReaders(object process)
    {
        foreach (var (name, field) in Fields.GetOrAdd(process.GetType(), FieldsOf))
        {
            if (View(field.GetValue(process)) is { } view) yield return (name, view);
        }
    }

    private static (string, FieldInfo)[] FieldsOf(Type type) => [.. Ancestry(type).Reverse()
        .SelectMany(ancestor => ancestor.GetFields(
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
        .Select(field => (Name(field.Name), field))
        .Where(named => named.Item1.Length > 0)
        .DistinctBy(named => named.Item1)];

    /// <summary>The reader's classes, down to the first that is the library's.</summary>
    private static IEnumerable<Type> Ancestry(Type type)
    {
        for (var current = type; !CodePlace.IsLibrarys(current); current = current.BaseType!)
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
        IEnumerable<LogEntry> log =>
            ReplayView.Log(log.Select(entry => new LogCell(entry.Term, Short(entry.Command, most: 40)))),
        IDictionary map => ReplayView.List([.. map.Keys.Cast<object>()
            .OrderBy(key => $"{key}", StringComparer.Ordinal)
            .Take(MostItems)
            .Select(key => $"{key}={map[key]}")]),
        IEnumerable items =>
            ReplayView.List([.. items.Cast<object?>().Take(MostItems).Select(item => Short($"{item}"))]),
        long or int or short or byte or ulong or uint =>
            ReplayView.Number(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        bool or Enum or NodeId or Instant or TimeSpan or double => ReplayView.Text($"{value}"),
        _ => null,
    };

    private static string Short(string text, int most = 24) => text.Length > most ? text[..most] + "…" : text;
}
