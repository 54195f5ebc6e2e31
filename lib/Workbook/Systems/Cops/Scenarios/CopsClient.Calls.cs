using Workbook.Clusters;

namespace Workbook.Cops;

internal sealed record PutCall(string Session, string Key, string Value) : ObservedCall<Stamp>;

internal sealed record GetCall(string Session, IReadOnlyList<string> Keys) : ObservedCall<Stored[]>;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class CopsClient
{
    private Task _lastOperation = Task.CompletedTask;
    private int _valueCount;

    /// <summary>Whether one of its operations is still running.</summary>
    public bool IsBusy => !_lastOperation.IsCompleted;

    /// <summary>A value that nobody has put before: <c>c1.14</c></summary>
    public string NewValue()
    {
        _valueCount++;
        return $"{UniqueName}.{_valueCount}";
    }

    /// <summary>Writes a value, which depends on everything that this client has seen.</summary>
    /// <seealso cref="RunPut"/>
    public Task Put(string key, string value) => RunInTurn(() =>
        RunObserved(new PutCall(UniqueName, CheckText(key), CheckText(value)), () => RunPut(key, value)));

    /// <summary>Reads a key.</summary>
    /// <returns>The value, or null if the key has none yet.</returns>
    /// <seealso cref="RunGet"/>
    public async Task<string?> Get(string key) => (await ReadInTurn([key], async () => [await RunGet(key)]))[0];

    /// <summary>Reads several keys as they were at one moment (<c>get_trans</c>, §4.6).</summary>
    /// <seealso cref="TryGetTransaction"/>
    public Task<IReadOnlyList<string?>> GetTransaction(params IReadOnlyList<string> keys) =>
        ReadInTurn(keys, () => RunGetTransaction(keys));

    /// <summary>
    /// Moves to another datacenter, and waits until that has every version that this client has
    /// seen.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such datacenter.</exception>
    /// <seealso cref="ChangeDatacenter"/>
    public Task MoveTo(string datacenter) => RunInTurn(async () =>
    {
        await ChangeDatacenter(datacenter);
        return Datacenter;
    });

    private async Task<IReadOnlyList<string?>> ReadInTurn(IReadOnlyList<string> keys, Func<Task<Stored[]>> read)
    {
        var call = new GetCall(UniqueName, keys);
        var results = await RunInTurn(() => RunObserved(call, read));
        return [.. results.Select(stored => stored.Value)];
    }

    /// <summary>
    /// Runs one operation at a time, because a put depends on all earlier operations of its
    /// session.
    /// </summary>
    private async Task<T> RunInTurn<T>(Func<Task<T>> operation)
    {
        var previousOperation = _lastOperation;
        var completion = new TaskCompletionSource();
        _lastOperation = completion.Task;
        await previousOperation;
        try
        {
            var result = await operation();
            RecordAnswer();
            return result;
        }
        finally
        {
            completion.SetResult();
        }
    }
}
