using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Live.Trials;

/// <summary>The work that clients did during and after one fault.</summary>
/// <param name="Fault">The fault.</param>
/// <param name="Calls">The calls that were under way while it lasted.</param>
/// <param name="Answers">The answers that came while it lasted.</param>
/// <param name="Reads">The answered calls, made since it began, that could show its harm: all but
/// plain writes.</param>
public sealed record FaultEvidence(Mishap Fault, int Calls, int Answers, int Reads)
{
    /// <summary>
    /// The reason why this fault tested nothing; null if it did. A crash needs no calls while it
    /// lasts: the only server cannot answer then, and lost data shows after the restart.
    /// </summary>
    internal string? Gap => (Calls, Reads) switch
    {
        (0, _) when Fault.What != Mishap.Down => $"No client made a call while {Fault}. Let the fault last longer.",
        (_, 0) => $"No read was answered while {Fault}, or afterwards. Wait for more answers before you judge.",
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
    public string? Gap => (Answers, Reads) switch
    {
        (0, _) => "No call was answered. Wait for answers before you judge.",
        (_, 0) => "Clients only wrote, so they could not see a mistake. Let a client read.",
        _ => Faults.Select(fault => fault.Gap).FirstOrDefault(gap => gap is not null),
    };

    /// <summary>One line for the whole trial, then one per fault.</summary>
    public override string ToString() => string.Join('\n', [
        $"{Words.Count(Calls, "call")}, {Words.Count(Answers, "answer")}{(Faults.Count == 0 ? ", no faults" : "")}.",
        .. Faults.Select(fault => fault.ToString())]);

    internal static TrialEvidence Of(History history, IEnumerable<Mishap> mishaps) => Of(
        [
            .. history.Operations.Select(call => new Exchange(
                call.Invoked,
                call.Returned,
                call.Outcome == Outcome.Ok,
                call.Function is not ("write" or "put" or "append" or "add" or "enqueue"))),
        ],
        mishaps);

    internal static TrialEvidence Of(TransactionHistory history, IEnumerable<Mishap> mishaps) => Of(
        [
            .. history.Transactions.Select(transaction => new Exchange(
                transaction.Invoked,
                transaction.Returned,
                transaction.Outcome == TransactionOutcome.Committed,
                transaction.Operations.Any(step => step.Function == TransactionFunction.Read))),
        ],
        mishaps);

    private static TrialEvidence Of(List<Exchange> calls, IEnumerable<Mishap> mishaps)
    {
        var answered = calls.FindAll(call => call.IsAnswered);
        return new(calls.Count, answered.Count, answered.Count(call => call.IsRead), [.. mishaps.Select(Count)]);

        FaultEvidence Count(Mishap fault)
        {
            var (from, to) = (fault.From.Ticks, fault.To?.Ticks ?? Operation.Never);
            return new(
                fault,
                calls.Count(call => call.From <= to && call.To >= from),
                answered.Count(call => call.To >= from && call.To <= to),
                answered.Count(call => call.IsRead && call.From >= from));
        }
    }

    private sealed record Exchange(long From, long To, bool IsAnswered, bool IsRead);
}
