namespace Workbook.ZooKeeper;

/// <summary>A few words for each entry of the log. Raft asks its service for them.</summary>
internal static class ZooKeeperLabels
{
    private const int MaxLength = 12;
    private const int PathSuffixLength = 4;

    public static string Of(Transaction transaction) => transaction switch
    {
        CreateSessionTxn newSession => $"session of {newSession.Connection.Client}",
        CreateTxn create => $"create {create.Path}",
        SetDataTxn set => $"{set.Path} = {Shorten(set.Data)}, v{set.Version}",
        DeleteTxn delete => $"delete {delete.Path}",
        CloseSessionTxn close => $"end of {close.Session}",
        ErrorTxn error => $"{error.Error}",
        RequestTxn request => $"do: {Of(request.Request)}",
        _ => transaction.GetType().Name,
    };

    public static string Of(WriteRequest request) => request switch
    {
        Create create when create.Flags.HasFlag(CreateFlags.Sequential) => $"create {FolderOf(create.Path)}…",
        Create create => $"create {create.Path}",
        Delete delete => $"delete {delete.Path}",
        SetData set => $"{set.Path} = {Shorten(set.Data)}",
        _ => request.GetType().Name,
    };

    /// <summary>Keeps the start of a long text, or the number at the end of a long path.</summary>
    public static string Shorten(string text)
    {
        if (text.Length <= MaxLength) return text;
        var isPath = text[0] == '/';
        return isPath ? $"…{text[^PathSuffixLength..]}" : $"{text[..(MaxLength - 1)]}…";
    }

    /// <summary>A path up to and including its last slash.</summary>
    private static string FolderOf(string path) => path[..(path.LastIndexOf('/') + 1)];
}
