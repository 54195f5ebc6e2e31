using System.Globalization;
using Workbook.Check;

namespace Workbook.Clusters;

/// <summary>
/// The calls that a transaction's code makes. They run one at a time, in the order in which the
/// code makes them. If one fails, so do all later ones, and the transaction must not commit.
/// The history gets what the code asked and was told, whatever the protocol makes of it.
/// </summary>
internal sealed class TransactionCalls
{
    private readonly Dictionary<string, long> _knownByKey = [];
    private TransactionRecorder.Open? _historyEntry;
    private Task _lastCall = Task.CompletedTask;
    private bool _hasEnded;

    /// <summary>Runs the code, and throws unless all its calls have succeeded.</summary>
    public async Task RunCode(TransactionRecorder.Open historyEntry, Func<Task> code)
    {
        _historyEntry = historyEntry;
        try
        {
            await code();
            if (!_lastCall.IsCompleted)
                throw new InvalidOperationException(
                    "The transaction is aborted, because its code ended before one of its calls: await every call.");

            // The code may have caught a call's exception, or never looked at it.
            await _lastCall;
        }
        finally
        {
            _hasEnded = true;

            // An open call may still take a lock, which the abort must release.
            // WhenAny waits without throwing.
            await Task.WhenAny(_lastCall);
        }
    }

    /// <summary>Starts a call once the earlier ones have ended.</summary>
    public Task<T> RunInTurn<T>(Func<Task<T>> call)
    {
        ThrowIfEnded();
        var result = RunAfter(_lastCall, call);
        _lastCall = result;
        return result;
    }

    /// <summary>Records a read, unless the code has that value from an earlier call.</summary>
    /// <param name="writer">The value's writer, as the protocol names it; null for the first value.</param>
    public void RecordRead(string key, long value, string? writer)
    {
        if (_knownByKey.TryGetValue(key, out var known) && known == value) return;
        _knownByKey[key] = value;
        _historyEntry!.Read(key, FormatNumber(value), writer ?? TransactionOperation.Initially);
    }

    public void RecordWrite(string key, long value)
    {
        _knownByKey[key] = value;
        _historyEntry!.Write(key, FormatNumber(value));
    }

    public void ThrowIfEnded()
    {
        if (_hasEnded)
            throw new InvalidOperationException(
                "This transaction has ended: await every call inside its code, or run a new transaction.");
    }

    private static string FormatNumber(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static async Task<T> RunAfter<T>(Task previousCall, Func<Task<T>> call)
    {
        await previousCall;
        return await call();
    }
}
