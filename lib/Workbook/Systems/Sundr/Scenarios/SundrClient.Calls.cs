using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Sundr;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public abstract partial class SundrClient
{
    /// <summary>Completes when the newest operation in the queue has ended.</summary>
    private Task _lastOperation = Task.CompletedTask;
    private int _textCount;

    /// <summary>Whether an operation is in progress.</summary>
    public bool IsBusy { get; private set; }

    internal HistoryRecorder History { private get; init; } = new();

    /// <summary>A text that nobody has written before: <c>A.3</c></summary>
    public string CreateUniqueText()
    {
        _textCount++;
        return $"{UniqueName}.{_textCount}";
    }

    /// <summary>
    /// Returns a file's contents, or null if the file does not exist or the client has detected a
    /// lie.
    /// </summary>
    /// <param name="path">The file: <c>A/login.c</c>.</param>
    /// <seealso cref="RunOperation"/>
    public Task<string?> Read(string path) => EnqueueOperation(path, text: null);

    /// <summary>Writes a file that belongs to the user, or to one of the user's groups.</summary>
    /// <exception cref="ArgumentException">The file belongs to somebody else.</exception>
    /// <seealso cref="RunOperation"/>
    public Task Write(string path, string text) => EnqueueOperation(path, CheckText(text));

    /// <summary>
    /// Runs operations one at a time, even if several programs call at once, because each signature
    /// builds on the previous one.
    /// </summary>
    private Task<string?> EnqueueOperation(string path, string? text)
    {
        // A task would hide the error from a caller that forgets to await it.
        if (FindPathError(path, isWrite: text is not null) is { } error) throw new ArgumentException(error);
        return RunInTurn();

        async Task<string?> RunInTurn()
        {
            var previousOperation = _lastOperation;
            var completion = new TaskCompletionSource();
            _lastOperation = completion.Task;
            await previousOperation;
            var result = DetectedLie is null ? await RunAndRecord(ToFullPath(path), text) : null;
            completion.SetResult();
            return result;
        }
    }

    private async Task<string?> RunAndRecord(string fullPath, string? text)
    {
        AssertInvariant(!IsBusy);
        IsBusy = true;
        var call = History.Invoke(Self.Name, text is null ? "read" : "write", fullPath, text);
        try
        {
            var result = await RunOperation(fullPath, OwnerOf(fullPath), text);
            call.Return(result);
            RecordAnswer();
            return result;
        }
        catch (LieException lie)
        {
            // The client has not signed the operation, so the operation counts as failed.
            call.Fail();
            ReportLie(lie);
            RecordFailure(FailureKind.Aborted, "has caught the server lying, and has stopped");
            return null;
        }
        finally
        {
            IsBusy = false;
        }
    }
}
