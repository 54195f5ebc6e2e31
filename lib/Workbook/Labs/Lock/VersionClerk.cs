using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The client's half of the lock lab's store. It sends <see cref="GetVersion"/> and
/// <see cref="PutVersion"/> to the server until it has a reply. The tests call it with one request
/// at a time.
/// </summary>
public abstract class VersionClerk : Process
{
    /// <summary>The server's node.</summary>
    protected static NodeId Server => VersionHarness.Server;

    /// <summary>
    /// Returns the key's value and version, or <see cref="VersionResult.NoKey"/> with an empty
    /// value and version 0. It waits for as long as it takes.
    /// </summary>
    public abstract Task<VersionReply> Get(string key);

    /// <summary>
    /// Sets the key's value if the key has this version. Version 0 creates a key. The result is
    /// <see cref="VersionResult.Maybe"/> if the clerk cannot know whether the put has happened.
    /// </summary>
    public abstract Task<VersionResult> Put(string key, string value, long version);

    /// <summary>
    /// A message that is not the answer to a <c>Call</c>: nobody waits for it, and it is dropped.
    /// </summary>
    protected override void Receive(Message message, Sender from)
    {
    }
}

/// <summary>A clerk that passes.</summary>
internal sealed class LibraryVersionClerk : VersionClerk
{
    private static readonly TimeSpan RetryAfter = 100.Milliseconds();

    public override Task<VersionReply> Get(string key) =>
        CallWithRetry<VersionReply>(Server, new GetVersion(key), RetryAfter);

    public override async Task<VersionResult> Put(string key, string value, long version)
    {
        var put = new PutVersion(key, value, version);
        var firstReply = await Call<VersionReply>(Server, put, RetryAfter);
        if (firstReply is not null) return firstReply.Result;

        // The first attempt may have changed the version.
        var retry = await CallWithRetry<VersionReply>(Server, put, RetryAfter);
        return retry.Result == VersionResult.WrongVersion ? VersionResult.Maybe : retry.Result;
    }
}
