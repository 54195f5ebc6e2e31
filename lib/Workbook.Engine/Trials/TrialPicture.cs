using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Trials;

/// <summary>Draws a few calls of a verdict, and the faults that happened meanwhile.</summary>
internal static class TrialPicture
{
    /// <summary>A page has room for about this many calls.</summary>
    private const int MaxCalls = 8;

    private const int MaxCallLabelLength = 40;
    private const int MaxTransactionLabelLength = 60;

    public static ClientTimeline Of(TrialVerdict verdict)
    {
        var (allBars, allArrows) = verdict.Serializability is { } serializability
            ? DrawTransactions(serializability)
            : DrawCalls(verdict);
        var faults = verdict.Recording.Faults;

        var naturalOrder = Comparer<string>.Create(Words.CompareNaturally);
        var chosenIndexes = ChooseBars(allBars, faults).OrderBy(index => allBars[index].Client, naturalOrder).ToList();
        var bars = chosenIndexes.ConvertAll(index => allBars[index]);
        var arrows = RenumberArrows(allArrows, chosenIndexes);

        var note = FormatReason(verdict);
        if (bars.Count < allBars.Count) note += $" Drawn: {bars.Count} of {Words.Count(allBars.Count, "call")}.";
        return new(verdict.Headline, [.. bars, .. DrawFaults(faults, bars)], arrows) { Note = note.Trim() };
    }

    /// <summary>The steps of a cycle get the numbers of their arrows.</summary>
    private static string FormatReason(TrialVerdict verdict)
    {
        var steps = verdict.Serializability?.Cycle.Select(step => step.Reason).ToList();
        if (steps is null || steps.Count == 0) return verdict.Reason;
        return verdict.Reason.Replace(
            string.Join(' ', steps), CycleDescription.NumberSentences(steps), StringComparison.Ordinal);
    }

    /// <summary>
    /// The indexes of all bars if they fit. Otherwise those of the violation, or else of a few bars
    /// around the first fault.
    /// </summary>
    private static IEnumerable<int> ChooseBars(List<TimelineBar> bars, IReadOnlyList<RecordedFault> faults)
    {
        var indexesByTime = Enumerable.Range(0, bars.Count).OrderBy(index => bars[index].From).ToList();
        if (bars.Count <= MaxCalls) return indexesByTime;
        if (bars.Exists(bar => bar.StandsOut)) return indexesByTime.Where(index => bars[index].StandsOut);

        var barsBeforeFault = faults.Count == 0 ? 0 : bars.Count(bar => bar.From < faults[0].From.Ticks);
        var barsToSkip = Math.Clamp(barsBeforeFault - (MaxCalls / 2), 0, bars.Count - MaxCalls);
        return indexesByTime.Skip(barsToSkip).Take(MaxCalls);
    }

    /// <summary>Keeps the arrows between chosen bars, with those bars' new indexes.</summary>
    private static IEnumerable<TimelineArrow> RenumberArrows(IEnumerable<TimelineArrow> arrows, List<int> chosenIndexes)
    {
        foreach (var arrow in arrows)
        {
            var from = chosenIndexes.IndexOf(arrow.From);
            var to = chosenIndexes.IndexOf(arrow.To);
            if (from >= 0 && to >= 0) yield return arrow with { From = from, To = to };
        }
    }

    private static IEnumerable<TimelineBar> DrawFaults(IReadOnlyList<RecordedFault> faults, List<TimelineBar> bars)
    {
        if (bars.Count == 0) yield break;
        var pictureStart = bars.Min(bar => bar.From);
        var pictureEnd = bars.Max(bar => bar.To ?? bar.From);

        // A fault before the first call may be the cause, so the latest of those is drawn, too.
        var previousFault = faults.LastOrDefault(IsOverBeforePicture);
        foreach (var fault in faults)
        {
            var overlapsPicture = fault.From.Ticks <= pictureEnd && !IsOverBeforePicture(fault);
            if (!overlapsPicture && fault != previousFault) continue;

            // A client's name already labels the row of its calls.
            var isOfClient = bars.Exists(bar => bar.Client == fault.Where);
            var rowName = isOfClient ? $"link of {fault.Where}" : fault.Where;
            var end = Math.Min(fault.To?.Ticks ?? pictureEnd, pictureEnd);
            yield return new TimelineBar(rowName, fault.From.Ticks, end, fault.What)
            {
                IsFault = true,
                IsNodeFault = fault.IsNodeFault,
            };
        }

        bool IsOverBeforePicture(RecordedFault fault) => fault.To is { } end && end.Ticks < pictureStart;
    }

    private static (List<TimelineBar>, IEnumerable<TimelineArrow>) DrawCalls(TrialVerdict verdict)
    {
        var calls = verdict.Recording.History.Operations.ToList();
        var violatingCalls = FindViolatingCalls(verdict).ToHashSet();
        var style = new OperationStyle(verdict.Recording.History);
        var bars = calls.ConvertAll(call => DrawCall(call, style, standsOut: violatingCalls.Contains(call)));

        var cycle = verdict.Linearizability?.Cycle ?? [];
        var arrows = cycle.Select(step => new TimelineArrow(
            calls.IndexOf(step.First),
            calls.IndexOf(step.Second),
            step.Kind == ConstraintKind.Time ? TimelineArrowKind.Time : TimelineArrowKind.Value));
        return (bars, arrows);
    }

    private static TimelineBar DrawCall(Operation call, OperationStyle style, bool standsOut)
    {
        var bar = style.CreateBar(call, call.Invoked, ToBarEnd(call.Returned));
        return bar with { Label = Words.Cut(bar.Label, MaxCallLabelLength), StandsOut = standsOut };
    }

    private static IEnumerable<Operation> FindViolatingCalls(TrialVerdict verdict)
    {
        if (verdict.Linearizability is { } linearizability)
        {
            if (linearizability.Core.Count == 0 && linearizability.Stuck is { } stuckCall) return [stuckCall];
            return linearizability.Core;
        }

        // The steps of a causal chain have no times. So each step gets the first matching call
        // after its client's previous step.
        var calls = verdict.Recording.History.Operations;
        var chain = new List<Operation>();
        foreach (var step in verdict.Causality!.Evidence)
        {
            var previousTime = chain.FindLast(call => call.Client == step.Session)?.Invoked ?? -1;
            var match = calls.FirstOrDefault(call => call.Invoked > previousTime && IsCallOfStep(call, step));
            if (match is not null) chain.Add(match);
        }

        return chain;
    }

    private static bool IsCallOfStep(Operation call, CausalOperation step)
    {
        // A write without an answer has a session of its own, such as "c1/7".
        var client = step.Session.Split('/')[0];
        if (call.Outcome == Outcome.Failed || call.Client != client) return false;
        if (step.IsPut != FunctionNames.IsWrite(call.Function)) return false;

        var key = call.Key ?? Recording.DefaultKey;
        var value = step.IsPut ? call.Argument : call.Result;
        return step.Values.Contains((key, value));
    }

    private static (List<TimelineBar>, IEnumerable<TimelineArrow>) DrawTransactions(Serializability result)
    {
        var transactions = result.History.Transactions.ToList();
        var violatingNames = result.Core.Select(transaction => transaction.Name).ToHashSet();
        var bars = transactions.ConvertAll(
            transaction => DrawTransaction(transaction, standsOut: violatingNames.Contains(transaction.Name)));

        var names = transactions.ConvertAll(transaction => transaction.Name);
        var arrows = result.Cycle.Select(step => new TimelineArrow(
            names.IndexOf(step.First.Name),
            names.IndexOf(step.Second.Name),
            step.Kind == PrecedenceKind.RealTime ? TimelineArrowKind.Time : TimelineArrowKind.Value));
        return (bars, arrows);
    }

    private static TimelineBar DrawTransaction(RecordedTransaction transaction, bool standsOut)
    {
        var label = Words.Cut(transaction.ToString(), MaxTransactionLabelLength);
        return new(transaction.Client, transaction.Invoked, ToBarEnd(transaction.Returned), label)
        {
            StandsOut = standsOut,
            GaveUp = transaction.Outcome == TransactionOutcome.Unknown,
        };
    }

    private static double? ToBarEnd(long returnTime) => returnTime == Operation.Never ? null : returnTime;
}
