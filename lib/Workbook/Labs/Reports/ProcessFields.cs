using Workbook.Check;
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
        var fields = ReadFields(peer);
        return fields.Select(field => logs.View(peer, field, fields)).OfType<ReplayLog>()
            .MaxBy(found => found.Cells.Length);
    }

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
        var fields = ReadFields(process);
        foreach (var (name, value) in fields)
        {
            var log = process is RaftPeer peer ? logs?.View(peer, (name, value), fields) : null;
            if ((log ?? ValueWriter.Describe(value)?.ToView()) is { } view) yield return (name, view);
        }
    }

    private static List<(string Name, object? Value)> ReadFields(object owner) =>
        [.. owner is ForeignPeer peer ? peer.Fields : ObjectFields.ReadDeclared(owner, isFlat: true)];
}
