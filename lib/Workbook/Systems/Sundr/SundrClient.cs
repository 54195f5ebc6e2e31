using System.Text;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>The server has sent a reply that no honest server would send.</summary>
internal sealed class LieException(string message) : Exception(message)
{
    /// <summary>The user whose signature does not fit the log, if that shows the lie.</summary>
    public string? MismatchedSigner { get; init; }
}

/// <summary>The configuration that all clients share.</summary>
/// <param name="Keys">Everybody's keys.</param>
/// <param name="MembersByGroup">The members of each group, who may change its files.</param>
/// <param name="Rules">The rules in force.</param>
internal sealed record SundrConfig(
    SundrKeys Keys,
    IReadOnlyDictionary<string, IReadOnlyList<string>> MembersByGroup,
    SundrRules Rules)
{
    /// <summary>The consistency server.</summary>
    public static readonly NodeId Server = "server";

    /// <summary>The block store.</summary>
    public static readonly NodeId BlockStore = "store";

    /// <summary>The timeout after which a client retries a request.</summary>
    public static readonly TimeSpan RetryTimeout = 1.Seconds();

    /// <summary>The complaint if the user may not change this owner's files, or null.</summary>
    public string? FindPermissionError(string user, string owner)
    {
        if (!Rules.CheckGroupMembership) return null;
        var canWrite = user == owner || MembersByGroup.GetValueOrDefault(owner, []).Contains(user);
        return canWrite ? null : $"{user} has changed a file of {owner} without being a member";
    }
}

/// <summary>
/// A user's client program. A path begins with the file's owner: <c>A/login.c</c>, which A may
/// shorten to <c>login.c</c>. A client that catches the server lying stops for good. Overlapping
/// calls run one at a time, in order.
/// </summary>
public abstract partial class SundrClient : ScriptedProcess<SundrClient>
{
    private const string LieFile = "lie";

    private protected SundrClient(SundrConfig config) => Config = config;

    /// <summary>
    /// The lie that the client has detected, in one sentence, or null if there is none.
    /// </summary>
    public string? DetectedLie { get; private set; }

    private protected SundrConfig Config { get; }

    /// <summary>
    /// The records that must survive a crash (§2). Without them, the client would sign two
    /// operations with the same number.
    /// </summary>
    private protected Journal<Message> Journal => new(Disk, "last");

    /// <summary>The number of the client's last operation.</summary>
    private protected int OperationNumber { get; set; }

    protected override bool AreAllRulesOn => Config.Rules == SundrRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Disk.Read(LieFile) is { } lie) DetectedLie = Encoding.UTF8.GetString(lie);
    }

    /// <summary>The reason why the operation is not allowed, or null if it is allowed.</summary>
    internal string? FindPathError(string path, bool isWrite)
    {
        var fullPath = ToFullPath(path);
        if (fullPath.Any(char.IsWhiteSpace) || fullPath.EndsWith('/'))
            return $"“{path}” is no file: write names without spaces, as A/login.c.";
        if (path.StartsWith('/')) return $"“{path}” is no file: begin with its owner, as in A/login.c.";
        var owner = OwnerOf(fullPath);
        return isWrite && Config.FindPermissionError(Self.Name, owner) is not null
            ? $"{Self} may not write {fullPath}: it belongs to {owner}. "
                + "Write a file of your own, or of a group that you are in."
            : null;
    }

    /// <summary>
    /// Runs one operation with this design's protocol. The text is null for a read.
    /// </summary>
    /// <exception cref="LieException">
    /// The server sent a reply that no honest server would send.
    /// </exception>
    private protected abstract Task<string?> RunOperation(string path, string owner, string? text);

    /// <summary>Records the server's lie on disk, and stops using the server.</summary>
    private protected void ReportLie(LieException lie)
    {
        if (DetectedLie is not null) return;
        DetectedLie = lie.Message;
        Note(new LieCaught(DetectedLie, lie.MismatchedSigner));
        Disk.WriteAtomically(LieFile, Encoding.UTF8.GetBytes(DetectedLie));
        Disk.Flush();
        ReleaseLock();
    }

    /// <summary>Releases the lock, because other users may be waiting for it.</summary>
    private protected void ReleaseLock() =>
        Spawn(() => Ask(SundrConfig.Server, new Release(Self.Name, OperationNumber)));

    private protected Task<T> Ask<T>(NodeId node, IRequest<T> request)
        where T : Message => CallWithRetry(node, request, SundrConfig.RetryTimeout);

    private string ToFullPath(string path) => path.Contains('/') ? path : $"{Self.Name}/{path}";

    private protected static string OwnerOf(string fullPath) => fullPath.Split('/')[0];
}
