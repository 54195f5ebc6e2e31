using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Trials;

/// <summary>The work that clients did during and after one fault.</summary>
/// <param name="Calls">The calls that were under way while it lasted.</param>
/// <param name="Answers">The answers that came while it lasted.</param>
/// <param name="Reads">The answered calls since the fault began, except plain writes. Only they
/// can show that the fault did harm.</param>
public sealed record FaultEvidence(RecordedFault Fault, int Calls, int Answers, int Reads)
{
    /// <summary>Whether a write was acknowledged before the fault ended.</summary>
    internal bool FollowsWrite { get; init; }

    /// <summary>Whether one of <see cref="Reads"/> saw a write.</summary>
    internal bool SeesWrite { get; init; }

    /// <summary>
    /// For a crash whose loss of data no read would have shown, the way to change that; else null.
    /// </summary>
    internal string? AdviceOnLoss { get; init; }

    /// <summary>
    /// The reason why this fault tested nothing; null if it did. A crash needs no calls while it
    /// lasts: the only server cannot answer then, and lost data shows after the restart.
    /// </summary>
    internal string? WhyInsufficient => this switch
    {
        { Calls: 0, Fault.What: not RecordedFault.Down } =>
            $"No client made a call while {Fault}. Let the fault last longer.",
        { Fault.IsIdle: true, Fault.IsNodeFault: true } =>
            $"Nobody had a connection with {Fault.Where}, so nothing changed while {Fault}. Give its Address() to a client or a node.",
        { Fault.IsIdle: true } =>
            $"No bytes waited at a proxy while {Fault}. Give nodes each other's Address(), not Port(), and let the fault last longer.",
        { Reads: 0 } => $"No read was answered while {Fault}, or afterwards. Wait for more answers before you judge.",
        { FollowsWrite: false, Fault.What: RecordedFault.Down } =>
            $"No write was acknowledged before or while {Fault}, so there was nothing to lose. Wait for answers before the crash.",
        { SeesWrite: false } => $"No read saw a write while {Fault}, or afterwards. Read the keys that were written.",
        { AdviceOnLoss: { } advice } => $"No read could have shown that data was lost when {Fault}. {advice}",
        _ => null,
    };

    /// <summary><c>While r1 was down, clients got answers to 0 of 3 calls. …</c></summary>
    public override string ToString() =>
        $"While {Fault}, {TrialEvidence.DescribeAnswers(Answers, Calls)}. "
        + $"{Words.Count(Reads, "call")} read the data during or after this fault.";
}

/// <summary>
/// The amount of testing behind a verdict. An empty history passes every checker, so a yes counts
/// only with evidence. A transaction counts as a call, and its commit as an answer.
/// </summary>
/// <param name="Calls">All calls.</param>
/// <param name="Answers">The calls that were answered.</param>
/// <param name="Reads">The answered calls other than plain writes.</param>
/// <param name="Faults">The counts for each fault.</param>
public sealed record TrialEvidence(int Calls, int Answers, int Reads, IReadOnlyList<FaultEvidence> Faults)
{
    /// <summary>The reason why the evidence is not enough for a yes; null if it is.</summary>
    public string? WhyInsufficient => this switch
    {
        { Answers: 0 } => "No call was answered. Wait for answers before you judge.",
        { Reads: 0 } => "Clients only wrote, so they could not see a mistake. Let a client read.",
        { HasWrite: false } => "No write was acknowledged, so the reads had nothing to miss. Let a client write.",
        { SeesWrite: false } => "No read saw a write. Read the keys that were written.",
        { HasUnstartedPlans: true } => "The faults that were planned have not begun. Wait for them before you judge.",
        _ => Faults.Select(fault => fault.WhyInsufficient).FirstOrDefault(gap => gap is not null),
    };

    private bool HasWrite { get; init; }

    private bool SeesWrite { get; init; }

    private bool HasUnstartedPlans { get; init; }

    /// <summary>One line for the whole trial, then one per fault.</summary>
    public override string ToString()
    {
        var totals = $"In all, {DescribeAnswers(Answers, Calls)}";
        if (Faults.Count == 0) return $"{totals}. There were no faults.";
        return $"{totals}.\n" + string.Join('\n', Faults);
    }

    internal static string DescribeAnswers(int answers, int calls) => calls == 0
        ? "clients made no calls"
        : $"clients got answers to {Words.Number(answers)} of {Words.Count(calls, "call")}";

    /// <param name="recording">The recording, whose calls are counted.</param>
    /// <param name="model">
    /// The model; without one, every read that finds a value sees a write.
    /// </param>
    /// <param name="loss">Judges the crashes; null unless the checker has said yes.</param>
    internal static TrialEvidence Of(Recording recording, Model? model, DataLoss? loss)
    {
        var calls = recording.History.Operations.Select(call => SummarizeCall(call, model));
        return Of([.. calls], recording, loss);
    }

    internal static TrialEvidence OfTransactions(Recording recording, DataLoss? loss)
    {
        var history = recording.Transactions;
        var calls = history.Transactions.Select(transaction => SummarizeTransaction(transaction, history));
        return Of([.. calls], recording, loss);
    }

    private static CallSummary SummarizeCall(Operation call, Model? model) => new(
        call.Invoked,
        call.Returned,
        IsAnswered: call.Outcome == Outcome.Ok,
        IsRead: HistoryGaps.ObservesState(call),
        IsWrite: HistoryGaps.MayChangeState(call),
        SeesWrite: () => model is null ? call.Result is not null : HistoryGaps.ShowsWrite(call, model));

    private static CallSummary SummarizeTransaction(RecordedTransaction transaction, TransactionHistory history) => new(
        transaction.Invoked,
        transaction.Returned,
        IsAnswered: transaction.Outcome == TransactionOutcome.Committed,
        IsRead: transaction.Operations.Any(IsRead),
        IsWrite: !transaction.Operations.All(IsRead),
        SeesWrite: () => HasReadOthersWrite(transaction, history));

    private static bool IsRead(TransactionOperation step) => step.Function == TransactionFunction.Read;

    /// <summary>Whether it read a value that another transaction wrote.</summary>
    private static bool HasReadOthersWrite(RecordedTransaction transaction, TransactionHistory history)
    {
        // Only the first step on each key counts, because a later read may see the transaction's
        // own write.
        var firstStepPerKey = transaction.Operations.DistinctBy(step => step.Key);
        return firstStepPerKey.Where(IsRead).Any(HasWrittenValue);

        bool HasWrittenValue(TransactionOperation read) =>
            read.Elements is { } list ? list.Count > 0 : read.Value != history.InitialValueOf(read.Key);
    }

    private static TrialEvidence Of(List<CallSummary> calls, Recording recording, DataLoss? loss)
    {
        var answeredCalls = calls.FindAll(call => call.IsAnswered);
        var reads = answeredCalls.FindAll(call => call.IsRead);
        var firstWriteTime = answeredCalls.Where(call => call.IsWrite).Min(call => (long?)call.To);
        var lastReadOfWrite = reads.OrderByDescending(read => read.From).FirstOrDefault(read => read.SeesWrite());

        long[] callStarts = [.. calls.Select(call => call.From).Order()];
        long[] callEnds = [.. calls.Select(call => call.To).Order()];
        long[] answerTimes = [.. answeredCalls.Select(call => call.To).Order()];
        long[] readStarts = [.. reads.Select(call => call.From).Order()];
        return new(calls.Count, answeredCalls.Count, reads.Count, [.. recording.Faults.Select(CollectFaultEvidence)])
        {
            HasWrite = firstWriteTime is not null,
            SeesWrite = lastReadOfWrite is not null,
            HasUnstartedPlans = recording.HasUnstartedPlans,
        };

        FaultEvidence CollectFaultEvidence(RecordedFault fault)
        {
            var from = fault.From.Ticks;
            var to = fault.To?.Ticks ?? Operation.Never;

            // A call was under way if it began by the fault's end, unless it ended before the fault.
            return new(
                fault,
                Calls: Math.Max(0, CountUpTo(callStarts, to) - CountUpTo(callEnds, from - 1)),
                Answers: Math.Max(0, CountUpTo(answerTimes, to) - CountUpTo(answerTimes, from - 1)),
                Reads: reads.Count - CountUpTo(readStarts, from - 1))
            {
                FollowsWrite = firstWriteTime <= to,
                SeesWrite = lastReadOfWrite?.From >= from,
                AdviceOnLoss = loss is not null && HidesLoss(fault, loss) ? loss.Advice : null,
            };
        }
    }

    /// <summary>
    /// A node may lose data when it crashes, and it may come back without what was written while it
    /// was down. A crash is tested if either would have shown.
    /// </summary>
    private static bool HidesLoss(RecordedFault fault, DataLoss loss)
    {
        if (fault.What != RecordedFault.Down) return false;
        if (fault.To is { } restart && loss.WouldShowAt(restart.Ticks)) return false;
        return !loss.WouldShowAt(fault.From.Ticks);
    }

    /// <summary>The number of times that are at most the limit, found by binary search.</summary>
    private static int CountUpTo(long[] sortedTimes, long limit)
    {
        var low = 0;
        var high = sortedTimes.Length;
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            if (sortedTimes[middle] <= limit) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    private sealed record CallSummary(
        long From, long To, bool IsAnswered, bool IsRead, bool IsWrite, Func<bool> SeesWrite);
}
