using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Spanner;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class SpannerClient
{
    private int _runningCount;

    /// <summary>Whether one of this client's transactions is running.</summary>
    public bool IsBusy => _runningCount > 0;

    internal TransactionRecorder History { private get; init; } = new();

    /// <summary>
    /// Runs a read-write transaction. Its code may run several times, because older transactions
    /// can abort it. Several transactions may run at once.
    /// </summary>
    /// <returns>Whether it committed, or null if the outcome is unknown.</returns>
    /// <exception cref="InvalidOperationException">The code did not await a call.</exception>
    /// <seealso cref="RunTransaction"/>
    public async Task<bool?> Run(Func<SpannerTransaction, Task> code)
    {
        _runningCount++;
        try
        {
            var attempts = new TransactionAttempts(History, Self);
            var outcome = await RunTransaction(async transaction =>
            {
                await attempts.RunCode(transaction.Ticket.Name, transaction.Calls, () => code(transaction));
                transaction.RecordPuts();
            });
            attempts.End(outcome);
            CountAborts(attempts.RepeatCount);
            RecordTransaction(outcome, MaxAttempts);
            return outcome;
        }
        finally
        {
            _runningCount--;
        }
    }

    /// <summary>Reads some records as they were at one moment, without a lock (§4.1.4).</summary>
    /// <param name="keys">The records to read.</param>
    /// <param name="replica">The replica to ask, from 1. The default is a random one.</param>
    /// <param name="past">
    /// The timestamp of the read. The default is now. The history leaves out reads of the past,
    /// because they are stale on purpose.
    /// </param>
    /// <returns>The numbers; null when there was no answer.</returns>
    /// <seealso cref="ReadVersions"/>
    public async Task<IReadOnlyList<long>?> ReadSnapshot(
        IReadOnlyList<string> keys, int? replica = null, TimeSpan? past = null)
    {
        var groups = keys.Select(_placement.GroupOf).ToList();
        if (replica is { } number && groups.Any(group => number < 1 || number > _placement.MembersOf(group).Count))
            throw new ArgumentException($"There is no replica {number}; the first one is 1.");

        _runningCount++;
        var historyEntry = past is null ? History.Begin(History.UnusedClientName(Self.Name), TakeNextName()) : null;
        var values = await ReadVersions(historyEntry?.Name, keys, replica, past);
        _runningCount--;
        foreach (var (key, value) in values.Where(version => keys.Contains(version.Key)))
        {
            var writer = value.Writer ?? TransactionOperation.Initially;
            historyEntry?.Read(key, value.Number.ToString(CultureInfo.InvariantCulture), writer);
        }

        if (!keys.All(values.ContainsKey))
        {
            historyEntry?.GiveUp();
            RecordFailure(FailureKind.GaveUp, "has given up its read");
            return null;
        }

        historyEntry?.Commit();
        RecordAnswer();
        return [.. keys.Select(key => values[key].Number)];
    }
}

public sealed partial class SpannerTransaction
{
    private readonly SortedDictionary<string, long> _puts = new(StringComparer.Ordinal);

    internal TransactionCalls Calls { get; } = new();

    /// <summary>
    /// Reads a record, and locks it until the end. It does not see what this transaction writes.
    /// </summary>
    /// <seealso cref="SpannerClient.ReadWithLock"/>
    public Task<long> Get(string key)
    {
        CheckKey(key);
        return Calls.RunInTurn(async () =>
        {
            var value = await ReadRecord(key);
            Calls.RecordRead(key, value.Number, value.Writer);
            return value.Number;
        });
    }

    /// <summary>Buffers a new value for a record.</summary>
    /// <exception cref="ArgumentException">There is no such record.</exception>
    /// <seealso cref="BufferWrite"/>
    public void Put(string key, long number)
    {
        CheckKey(key);
        Calls.ThrowIfEnded();
        _puts[key] = number;
        BufferWrite(key, number);
    }

    /// <summary>No read sees these writes, so the history has them after all reads.</summary>
    internal void RecordPuts()
    {
        foreach (var (key, number) in _puts) Calls.RecordWrite(key, number);
    }

    /// <summary>The lookup throws if there is no such record.</summary>
    private void CheckKey(string key) => _groupOf(key);
}
