using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Farm;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class FarmMachine
{
    private int _runningCount;

    /// <summary>Whether one of this machine's transactions is running.</summary>
    public bool IsWorking => _runningCount > 0;

    internal TransactionRecorder History { private get; init; } = new();

    /// <summary>
    /// Runs a transaction once. Several transactions may run at once.
    /// </summary>
    /// <returns>Whether it committed. A conflict makes it abort.</returns>
    /// <exception cref="InvalidOperationException">The code did not await a call.</exception>
    /// <seealso cref="RunTransaction"/>
    public async Task<bool> Run(Func<FarmTransaction, Task> code)
    {
        _runningCount++;
        try
        {
            var attempts = new TransactionAttempts(History, Self);
            var isCommitted = await RunTransaction(transaction =>
            {
                transaction.RecordsReplacedVersions = !AreAllRulesOn;
                return attempts.RunCode(transaction.Name, transaction.Calls, () => code(transaction));
            });
            attempts.End(isCommitted);
            CountAborts(attempts.RepeatCount);
            if (isCommitted) RecordAnswer();
            else RecordFailure(FailureKind.Aborted, "has aborted its transaction");
            return isCommitted;
        }
        finally
        {
            _runningCount--;
        }
    }
}

public sealed partial class FarmTransaction
{
    internal TransactionCalls Calls { get; } = new();

    /// <summary>
    /// Whether a blind write counts as a read of the version that it replaces. That shows a missing
    /// rule's harm sooner, but a reader's protocol need not work that way.
    /// </summary>
    internal bool RecordsReplacedVersions { get; set; }

    /// <summary>
    /// Reads an object. If the transaction has already read or written the object, it gets that
    /// same value again.
    /// </summary>
    /// <seealso cref="ReadValue"/>
    public Task<long> Read(string key) => RunInTurn(key, async () =>
    {
        var value = await ReadValue(key);
        Calls.RecordRead(key, value, ReadSet.GetValueOrDefault(key)?.Writer);
        return value;
    });

    /// <summary>Buffers a new value for an object, which the commit will install.</summary>
    /// <seealso cref="BufferWrite"/>
    public Task Write(string key, long value) => RunInTurn(key, async () =>
    {
        var isBlind = !ReadSet.ContainsKey(key);
        await BufferWrite(key, value);
        if (isBlind && RecordsReplacedVersions) Calls.RecordRead(key, ReadSet[key].Value, ReadSet[key].Writer);
        Calls.RecordWrite(key, value);
        return value;
    });

    /// <summary>
    /// Calls run one at a time. Otherwise two reads of an object could return different versions,
    /// and the commit would validate only one of them.
    /// </summary>
    private Task<long> RunInTurn(string key, Func<Task<long>> call)
    {
        // The lookup throws if there is no such object.
        _regionOf(key);
        return Calls.RunInTurn(call);
    }
}
