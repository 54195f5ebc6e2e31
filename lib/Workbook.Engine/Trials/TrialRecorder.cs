using System.Collections.Concurrent;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>Collects the calls, transactions and faults of a trial, from any thread.</summary>
internal sealed class TrialRecorder(Func<Instant> now)
{
    /// <summary>
    /// The number of reasons that are reported. A crash causes several kinds of failure, which must
    /// not crowd out a mistake such as a wrong URL.
    /// </summary>
    private const int MaxCommonFailures = 5;

    private readonly Lock _gate = new();
    private readonly List<RecordedFault> _faults = [];
    private readonly ConcurrentDictionary<string, int> _failureCountByReason = [];
    private int _answerCount;
    private long _lastValue;

    public HistoryRecorder Calls { get; } = new(now);

    public TransactionRecorder Transactions { get; } = new(now);

    public int AnswerCount => Volatile.Read(ref _answerCount);

    public IReadOnlyList<RecordedFault> Faults
    {
        get { lock (_gate) return [.. _faults]; }
    }

    public IEnumerable<(string Why, int Times)> Failures => _failureCountByReason.ToArray()
        .OrderByDescending(failure => failure.Value)
        .Select(failure => (failure.Key, failure.Value));

    public IEnumerable<string> CommonFailures =>
        Failures.Take(MaxCommonFailures).Select(failure => $"{failure.Times} × {failure.Why}");

    public string NextValue()
    {
        var value = Interlocked.Increment(ref _lastValue);
        return $"{value}";
    }

    public void RecordAnswer() => Interlocked.Increment(ref _answerCount);

    public void RecordFailure(Exception error)
    {
        var firstLine = error.Message.Split('\n')[0];
        var reason = $"{error.GetType().Name}: {firstLine}";
        _failureCountByReason.AddOrUpdate(reason, addValue: 1, (_, count) => count + 1);
    }

    /// <summary>
    /// Records the start of a fault. It counts as <em>idle</em> until it has affected something:
    /// see <see cref="MarkFaultUsed"/>.
    /// </summary>
    public void BeginFault(string where, string what, bool isIdle = true)
    {
        using var lockScope = _gate.EnterScope();
        if (IndexOfOngoingFault(where, what) < 0) _faults.Add(new(where, what, now()) { IsIdle = isIdle });
    }

    /// <summary>Notes that a fault, which still lasts, has held something up.</summary>
    public void MarkFaultUsed(string where, string what)
    {
        using var lockScope = _gate.EnterScope();
        var index = IndexOfOngoingFault(where, what);
        if (index >= 0) _faults[index] = _faults[index] with { IsIdle = false };
    }

    public void EndFault(string where, string what)
    {
        using var lockScope = _gate.EnterScope();
        var index = IndexOfOngoingFault(where, what);
        if (index >= 0) _faults[index] = _faults[index] with { To = now() };
    }

    public Recording ToRecording() =>
        new(Calls.ToHistory(), Transactions.ToHistory(), Faults, DateOnly.FromDateTime(DateTime.UtcNow))
        {
            CommonFailures = [.. CommonFailures],
        };

    private int IndexOfOngoingFault(string where, string what) =>
        _faults.FindIndex(fault => fault.Where == where && fault.What == what && fault.To is null);
}
