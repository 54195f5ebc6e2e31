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

    /// <summary>The caption of a step that moves or deletes a value, if it is drawn.</summary>
    public static string? ExplainStep(TraceRecord record, Simulation run, IReadOnlyList<NodeId> webServers)
    {
        var (node, peer) = (record.Node, record.Peer);
        if (!IsDrawn(node) || !IsDrawn(peer)) return null;

        return (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, SetMarker mark) => $"{peer} marks {mark.Key} in {node}.",
            (TraceKind.Delivered, Write write) => $"The {node} database stores {peer}'s “{write.Value}”.",
            (TraceKind.Delivered, Replicate { Changes: [.., var last] }) =>
                $"“{last.Row.Value}” reaches the {node} database.",
            (TraceKind.Delivered, Replace set) => $"{node} stores {peer}'s “{set.Row.Value}”.",
            (TraceKind.Delivered, Delete) => ExplainDelete(),
            (TraceKind.Delivered, Miss { HasMarker: true }) => $"{node} misses in {peer}, and finds the marker.",
            (TraceKind.Delivered, Miss) => $"{node} misses in {peer}.",
            (TraceKind.Delivered, Hit hit) => $"{node} gets “{hit.Row.Value}” from {peer}.",
            (TraceKind.Delivered, Answer answer) => $"{node} gets “{answer.Row.Value}” from the {peer} database.",
            (TraceKind.Sent, Filled { IsStored: true }) => $"{node} stores {peer}'s “{FindFilledValue()}”.",
            (TraceKind.Sent, Filled) => $"{node} refuses {peer}'s “{FindFilledValue()}”.",
            _ => null,
        };

        // A web server needn't be in the view, because its caption gives it a line.
        bool IsDrawn(NodeId name) =>
            run.View.Nodes.Count == 0 || run.View.Nodes.Contains(name.Name) || webServers.Contains(name);

        // A picture uses each sentence only once, so all later deletes share one caption.
        string ExplainDelete()
        {
            var isFromDatabase = peer == MemcacheCluster.West || peer == MemcacheCluster.East;
            var sender = isFromDatabase ? "McSqueal" : peer.Name;
            var isRepeated = ListEarlierArrivals()
                .Any(earlier => earlier.Message is Delete && earlier.Time.SinceStart >= run.View.StartTime);
            return isRepeated ? $"{sender} deletes in {node} again." : $"{sender}'s delete reaches {node}.";
        }

        // A cache answers a fill at once, so its answer belongs to the last fill that has arrived.
        string? FindFilledValue() =>
            ListEarlierArrivals().Select(earlier => earlier.Message).OfType<Fill>().FirstOrDefault()?.Row.Value;

        IEnumerable<TraceRecord> ListEarlierArrivals() => run.Trace.LookBackFrom(record)
            .Where(earlier => earlier.Kind == TraceKind.Delivered && earlier.Node == node && earlier.Peer == peer);
    }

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
        Replace replace => $"{replace.Key} = {StaleValue.Show(replace.Row)}",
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
