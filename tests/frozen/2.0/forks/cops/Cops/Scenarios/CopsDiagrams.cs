using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>The pictures of COPS.</summary>
internal static class CopsDiagrams
{
    /// <summary>The labels and colors of messages.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "COPS",
        Shows = message => message is not Written,
        Label = LabelOf,
        Describes = record => record.Kind == TraceKind.Note
            ? $"{record.Node} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("replication", message => message is Replicate),
            ("dependency check", message => message is DepCheck or Visible),
        ],
    };

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        GetByVersion { Version: { } version } get => $"{from} asks {to} for version {version.Time} of {get.Key}",
        GetByVersion get => $"{from} asks {to} for {get.Key}",
        Found => $"{to} finds {LabelOf(message)} at {from}",
        PutAfter => $"{from} puts {LabelOf(message)} at {to}",
        Written => $"{from} acknowledges {to}'s write",
        Replicate => $"{from} replicates {LabelOf(message)} to {to}",
        DepCheck check =>
            $"{from} asks {to} whether version {check.Dependency.Version.Time} of {check.Dependency.Key} has arrived",
        Visible => $"{from} tells {to} that the dependency has arrived",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        GetByVersion { Version: { } version } get => $"{get.Key}, version {version.Time}?",
        GetByVersion get => $"{get.Key}?",
        Found found => found.Stored.Value is { } value ? $"{found.Key} = {value}" : $"no {found.Key}",
        PutAfter put => $"{put.Key} = {put.Value}",
        Written => "ok",
        Replicate put => $"{put.Key} = {put.Stored.Value}",
        DepCheck check => $"{check.Dependency.Key} there?",
        Visible => "yes",
        _ => message.GetType().Name,
    };
}
