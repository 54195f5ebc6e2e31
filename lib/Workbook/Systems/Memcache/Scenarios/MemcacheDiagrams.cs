using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>The pictures of a site.</summary>
internal static class MemcacheDiagrams
{
    /// <summary>The labels and colors of messages.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "Cache and database",
        Shows = message => message is not Done,
        Label = LabelOf,
        Describes = record => record.Kind == TraceKind.Note
            ? $"{record.Node} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("delete", message => message is Delete),
            ("fill the cache", message => message is Fill or Filled or Replace),
            ("mark", message => message is SetMarker),
        ],
    };

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        LeaseGet get => $"{from} looks up {get.Key} in cache {to}",
        Hit hit => $"{to} gets “{hit.Row.Value}” from cache {from}",
        Miss => $"{to} misses in cache {from}",
        Wait => $"{from} tells {to} to wait",
        Fill fill => $"{from} fills cache {to} with {fill.Key} = {fill.Row.Value}",
        Filled { IsStored: true } => $"{from} stores {to}'s value",
        Filled => $"{from} refuses {to}'s value",
        Replace => $"{from} sets {LabelOf(message)} in cache {to}",
        Delete delete => $"{from} tells cache {to} to delete {delete.Key}",
        SetMarker mark => $"{from} sets a remote marker for {mark.Key} in {to}",
        Query query => $"{from} asks the {to} database for {query.Key}",
        Answer answer => $"{to} reads “{answer.Row.Value}” from the {from} database",
        Write => $"{from} writes {LabelOf(message)} to the {to} database",
        Committed done => $"{to}'s write of “{done.Row.Value}” is committed",
        Replicate => $"{from} copies {LabelOf(message)} to the {to} database",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        LeaseGet get => $"get {get.Key}",
        Hit hit => hit.Row.Value,
        Miss miss => miss.HasMarker ? "miss, marked" : "miss",
        Wait => "wait",
        Fill fill => $"fill {fill.Key} = {fill.Row.Value}",
        Filled filled => filled.IsStored ? "ok" : "refused",
        Replace replace => $"{replace.Key} = {replace.Row.Value}",
        Delete delete => $"delete {delete.Key}",
        SetMarker mark => $"mark {mark.Key}",
        Query query => $"query {query.Key}",
        Answer answer => answer.Row.Value,
        Write write => $"{write.Key} = {write.Value}",
        Committed => "ok",
        Replicate replicate =>
            string.Join(", ", replicate.Changes.Select(change => $"{change.Write.Key} = {change.Row.Value}")),
        _ => message.GetType().Name,
    };
}
