using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

internal sealed record RequestCall(Request Request, Watch? Watch) : ObservedCall<ZooKeeperReply>;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class ZooKeeperClient
{
    private ErrorCode _lastError;

    /// <summary>Creates a znode; the reply has its path.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> Create(string path, string data = "", CreateFlags flags = CreateFlags.None) =>
        MakeRequest(new Create(TakeNextXid(), path, CheckText(data), flags));

    /// <summary>Deletes a znode if it has the given version; −1 matches any version.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> Delete(string path, int version = -1) =>
        MakeRequest(new Delete(TakeNextXid(), path, version));

    /// <summary>Sets what a znode holds if it has that version; −1 is any.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> SetData(string path, string data, int version = -1) =>
        MakeRequest(new SetData(TakeNextXid(), path, CheckText(data), version));

    /// <summary>Asks whether a znode exists. The watch is set even if it does not.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> Exists(string path, Watch? watch = null) =>
        MakeRequest(new Exists(TakeNextXid(), path, watch is not null), watch);

    /// <summary>Reads a znode's data.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> GetData(string path, Watch? watch = null) =>
        MakeRequest(new GetData(TakeNextXid(), path, watch is not null), watch);

    /// <summary>The names of a znode's children.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> GetChildren(string path, Watch? watch = null) =>
        MakeRequest(new GetChildren(TakeNextXid(), path, watch is not null), watch);

    /// <summary>Makes later reads see every write that finished before this call.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> Sync(string path = "/") => MakeRequest(new Sync(TakeNextXid(), path));

    /// <summary>Ends the session; its ephemeral znodes go at once.</summary>
    /// <seealso cref="SubmitRequest"/>
    public Task<ZooKeeperReply> Close() => MakeRequest(new CloseSession(TakeNextXid()));

    private Task<ZooKeeperReply> MakeRequest(Request request, Watch? watch = null)
    {
        CheckPath(request);
        return AwaitReply(request, RunObserved(new RequestCall(request, watch), () => SubmitRequest(request, watch)));
    }

    private async Task<ZooKeeperReply> AwaitReply(Request request, Task<ZooKeeperReply> call)
    {
        var reply = await call;
        _lastError = reply.Error;
        if (reply.Error != ErrorCode.ConnectionLoss)
        {
            RecordAnswer();
            return reply;
        }

        var name = request is WriteRequest write ? ZooKeeperLabels.Of(write) : $"read {PathOf(request)}";
        RecordFailure(FailureKind.Interrupted, $"has lost its connection, and does not know the outcome of “{name}”");
        return reply;
    }

    /// <summary>
    /// Recipes expect many errors, so only a result counts as a refusal. A recipe fails with null,
    /// false or 0.
    /// </summary>
    protected override void InspectResult(Task script)
    {
        var error = script switch
        {
            Task<ZooKeeperReply> request => request.Result.Error,
            Task<(ErrorCode Outcome, int)> addition => addition.Result.Outcome,
            Task<string?> { Result: null } or Task<bool> { Result: false } or Task<long> { Result: 0 } =>
                State == SessionState.Expired ? ErrorCode.SessionExpired : _lastError,
            _ => ErrorCode.Ok,
        };
        if (error is ErrorCode.Ok or ErrorCode.ConnectionLoss) return;

        var isRace = error is ErrorCode.NodeExists or ErrorCode.BadVersion;
        RecordFailure(isRace ? FailureKind.Aborted : FailureKind.Refused, $"has failed with the error {error}");
    }

    private static void CheckPath(Request request)
    {
        var path = request is Sync sync ? sync.Path : PathOf(request);

        // A sequential path may end in a slash, because a number follows.
        var suffix = request is Create create && create.Flags.HasFlag(CreateFlags.Sequential) ? "0" : "";
        if (!RequestProcessor.IsPath(path + suffix))
            throw new ArgumentException($"“{path}” is not a path: give one such as /a/b.");
    }
}
