namespace Workbook.ZooKeeper;

/// <summary>A few words for each entry of the log. Raft asks its service for them.</summary>
internal static class ZooKeeperLabels
{
    public static string Of(Transaction transaction) => transaction switch
    {
        CreateSessionTxn begin => $"session of {begin.Connection.Client}",
        CreateTxn create => $"create {create.Path}",
        SetDataTxn set => $"{set.Path} = {Short(set.Data)}, v{set.Version}",
        DeleteTxn delete => $"delete {delete.Path}",
        CloseSessionTxn close => $"end of {close.Session}",
        ErrorTxn error => $"{error.Error}",
        RequestTxn request => $"do: {Of(request.Request)}",
        _ => transaction.GetType().Name,
    };

    public static string Of(WriteRequest request) => request switch
    {
        Create create when create.Flags.HasFlag(CreateFlags.Sequential) =>
            $"create {create.Path[..(create.Path.LastIndexOf('/') + 1)]}…",
        Create create => $"create {create.Path}",
        Delete delete => $"delete {delete.Path}",
        SetData set => $"{set.Path} = {Short(set.Data)}",
        _ => request.GetType().Name,
    };

    /// <summary>A text's beginning; of a long path the end, where its number is.</summary>
    public static string Short(string text) =>
        text.Length <= 12 ? text : text[0] == '/' ? $"…{text.AsSpan(text.Length - 4)}" : $"{text.AsSpan(0, 11)}…";
}
