using System.Globalization;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// A client that reads and writes one value in a random order, and records its history for
/// <see cref="Explore.Histories"/>. Your class says only how to read and how to write.
/// </summary>
/// <remarks>
/// Each write has a new value: a number that is higher than all earlier ones in the history. After
/// a restart, the client does all its operations again.
/// </remarks>
/// <param name="calls">The recorder that all clients of the run share.</param>
public abstract class RegisterClient(HistoryRecorder calls) : Process
{
    private const int TimeoutsPerDoubling = 3;

    private int _readsLeft;
    private int _writesLeft;
    private int _timeoutsInARow;

    /// <summary>The number of reads that must be answered; 4 by default.</summary>
    public int Reads { get; init; } = 4;

    /// <summary>The number of writes that must be answered; 2 by default.</summary>
    public int Writes { get; init; } = 2;

    /// <summary>The longest pause before an operation; 5 ms by default.</summary>
    public TimeSpan ThinkTime { get; init; } = 5.Milliseconds();

    /// <summary>
    /// The time after which the client gives an operation up, and begins another. The history then
    /// says that the outcome is unknown, and your method for it may still be running. The time
    /// doubles with every third timeout in a row. By default, the client waits forever.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The register's name in the history; <c>x</c> by default.</summary>
    public string Key { get; init; } = "x";

    /// <summary>Whether all reads and writes have been answered.</summary>
    public bool IsDone => _readsLeft + _writesLeft == 0;

    /// <summary>Gives the client more to do. Each number is 0 or more.</summary>
    public void AddOperations(int reads = 0, int writes = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(reads);
        ArgumentOutOfRangeException.ThrowIfNegative(writes);
        var isIdle = IsDone;
        _readsLeft += reads;
        _writesLeft += writes;
        if (isIdle && !IsDone) Spawn(RunOperations);
    }

    /// <summary>Reads the value. It is null before the first write.</summary>
    protected abstract Task<string?> Get();

    /// <summary>Writes a value. The task ends when the write is confirmed.</summary>
    protected abstract Task Put(string value);

    /// <summary>Called after a timeout, so that the client can turn to another server.</summary>
    protected virtual void OnTimeout()
    {
    }

    /// <summary>Begins the operations. An override must call this method.</summary>
    protected override void Start() => AddOperations(Reads, Writes);

    private async Task RunOperations()
    {
        while (!IsDone)
        {
            await Sleep(Random.Next(TimeSpan.Zero, ThinkTime));
            var isRead = Random.Next(_readsLeft + _writesLeft) < _readsLeft;
            if (isRead) await RecordRead();
            else await RecordWrite();
        }
    }

    private async Task RecordRead()
    {
        var call = calls.Invoke(Self.Name, "read", Key);
        var isAnswered = await TryFinish(call, async () =>
        {
            var value = await Get();
            call.Return(value);
        });
        if (isAnswered) _readsLeft--;
    }

    private async Task RecordWrite()
    {
        var value = (calls.Count + 1).ToString(CultureInfo.InvariantCulture);
        var call = calls.Invoke(Self.Name, "write", Key, value);
        if (!await TryFinish(call, () => Put(value))) return;
        call.Return();
        _writesLeft--;
    }

    /// <summary>Runs an operation, and returns whether it ended before the timeout.</summary>
    private async Task<bool> TryFinish(HistoryRecorder.Call call, Func<Task> operation)
    {
        var isInTime = new TaskCompletionSource<bool>();
        // Without the backoff, a long fault would fill the history with unknown outcomes.
        var backoff = Math.Pow(2, _timeoutsInARow / TimeoutsPerDoubling);
        var timer = Timeout is { } timeout ? After(timeout * backoff, () => isInTime.SetResult(false)) : null;
        Spawn(async () =>
        {
            await operation();
            timer?.Cancel();
            isInTime.TrySetResult(true);
        });
        if (await isInTime.Task)
        {
            _timeoutsInARow = 0;
            return true;
        }

        _timeoutsInARow++;
        call.GiveUp();
        OnTimeout();
        return false;
    }
}
