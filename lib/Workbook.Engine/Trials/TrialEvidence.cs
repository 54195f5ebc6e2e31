using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Trials;

/// <summary>The work that clients did during and after one fault.</summary>
/// <param name="Calls">The calls that were under way while it lasted.</param>
/// <param name="Answers">The answers that came while it lasted.</param>
/// <param name="Reads">The answered calls, made since it began, that could show its harm: all but
/// plain writes.</param>
public sealed record FaultEvidence(RecordedFault Fault, int Calls, int Answers, int Reads)
{
    /// <summary>Whether a write was acknowledged before the fault ended.</summary>
    internal bool FollowsWrite { get; init; }

    /// <summary>Whether one of <see cref="Reads"/> saw a write.</summary>
    internal bool SeesWrite { get; init; }

    /// <summary>
    /// The reason why this fault tested nothing; null if it did. A crash needs no calls while it
    /// lasts: the only server cannot answer then, and lost data shows after the restart.
    /// </summary>
    internal string? Gap => this switch
    {
        { Calls: 0, Fault.What: not RecordedFault.Down } =>
            $"No client made a call while {Fault}. Let the fault last longer.",
        { Fault: { IsIdle: true, What: RecordedFault.Down or RecordedFault.Paused } } =>
            $"Nobody had a connection with {Fault.Where}, so nothing changed while {Fault}. Give its Address() to a client or a node.",
        { Fault.IsIdle: true } =>
            $"No bytes waited at a proxy while {Fault}. Give nodes each other's Address(), not Port(), and let the fault last longer.",
        { Reads: 0 } => $"No read was answered while {Fault}, or afterwards. Wait for more answers before you judge.",
        { FollowsWrite: false, Fault.What: RecordedFault.Down } =>
            $"No write was acknowledged before or while {Fault}, so there was nothing to lose. Wait for answers before the crash.",
        { SeesWrite: false } => $"No read saw a write while {Fault}, or afterwards. Read the keys that were written.",
        _ => null,
    };

    /// <summary><c>While r1 was down: 3 calls, 0 answers. Since …</c></summary>
    public override string ToString() =>
        $"While {Fault}: {Words.Count(Calls, "call")}, {Words.Count(Answers, "answer")}. "
        + $"Since that fault began, {Words.Count(Reads, "call")} returned a value.";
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
    public string? Gap => this switch
    {
        { Answers: 0 } => "No call was answered. Wait for answers before you judge.",
        { Reads: 0 } => "Clients only wrote, so they could not see a mistake. Let a client read.",
        { HasWrite: false } => "No write was acknowledged, so the reads had nothing to miss. Let a client write.",
        { SeesWrite: false } => "No read saw a write. Read the keys that were written.",
        { IsEarly: true } => "The faults that were planned have not begun. Wait for them before you judge.",
        _ => Faults.Select(fault => fault.Gap).FirstOrDefault(gap => gap is not null),
    };

    private bool HasWrite { get; init; }

    private bool SeesWrite { get; init; }

    private bool IsEarly { get; init; }

    /// <summary>One line for the whole trial, then one per fault.</summary>
    public override string ToString() => string.Join('\n', [
        $"{Words.Count(Calls, "call")}, {Words.Count(Answers, "answer")}{(Faults.Count == 0 ? ", no faults" : "")}.",
        .. Faults.Select(fault => fault.ToString())]);

    /// <param name="recording">The recording, whose calls are counted.</param>
    /// <param name="model">
    /// The model; without one, every read that finds a value sees a write.
    /// </param>
    internal static TrialEvidence Of(Recording recording, Model? model) => Of(
        [
            .. recording.History.Operations.Select(call => new Exchange(
                call.Invoked,
                call.Returned,
                call.Outcome == Outcome.Ok,
                HistoryGaps.Observes(call),
                HistoryGaps.Changes(call),
                () => model is null ? call.Result is not null : HistoryGaps.ShowsWrite(call, model))),
        ],
        recording);

    internal static TrialEvidence OfTransactions(Recording recording) => Of(
        [
            .. recording.Transactions.Transactions.Select(transaction => new Exchange(
                transaction.Invoked,
                transaction.Returned,
                transaction.Outcome == TransactionOutcome.Committed,
                transaction.Operations.Any(IsRead),
                !transaction.Operations.All(IsRead),
                () => ReadsOthers(transaction, recording.Transactions))),
        ],
        recording);

    private static bool IsRead(TransactionOperation step) => step.Function == TransactionFunction.Read;

    /// <summary>Whether it read a value that another transaction wrote.</summary>
    private static bool ReadsOthers(RecordedTransaction transaction, TransactionHistory history) =>
        transaction.Operations.DistinctBy(step => step.Key).Where(IsRead)
            .Any(read => read.Elements is { } list ? list.Count > 0 : read.Value != history.Initial(read.Key));

    private static TrialEvidence Of(List<Exchange> calls, Recording recording)
    {
        var answered = calls.FindAll(call => call.IsAnswered);
        var reads = answered.FindAll(call => call.IsRead);
        var firstWrite = answered.Where(call => call.IsWrite).Min(call => (long?)call.To);
        var lastSight = reads.OrderByDescending(read => read.From).FirstOrDefault(read => read.SeesWrite())?.From;
        return new(calls.Count, answered.Count, reads.Count, [.. recording.Faults.Select(Count)])
        {
            HasWrite = firstWrite is not null,
            SeesWrite = lastSight is not null,
            IsEarly = recording.IsEarly,
        };

        FaultEvidence Count(RecordedFault fault)
        {
            var from = fault.From.Ticks;
            var to = fault.To?.Ticks ?? Operation.Never;
            return new(
                fault,
                calls.Count(call => call.From <= to && call.To >= from),
                answered.Count(call => call.To >= from && call.To <= to),
                reads.Count(call => call.From >= from))
            {
                FollowsWrite = firstWrite <= to,
                SeesWrite = lastSight >= from,
            };
        }
    }

    private sealed record Exchange(
        long From, long To, bool IsAnswered, bool IsRead, bool IsWrite, Func<bool> SeesWrite);
}
