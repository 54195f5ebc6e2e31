using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Trials;

/// <summary>Draws a few calls of a verdict, and the faults that happened meanwhile.</summary>
internal static class TrialPicture
{
    /// <summary>A page has room for about this many calls.</summary>
    private const int Few = 8;

    public static ClientTimeline Of(TrialVerdict verdict)
    {
        var (all, arrows) = verdict.Serializability is { } serial ? Transactions(serial) : Calls(verdict);
        var shown = Choose(all, verdict.Recording.Faults)
            .OrderBy(index => all[index].Client, Comparer<string>.Create(Words.CompareNaturally)).ToList();
        var bars = shown.ConvertAll(index => all[index]);
        var kept = arrows.Select(arrow => arrow with { From = shown.IndexOf(arrow.From), To = shown.IndexOf(arrow.To) })
            .Where(arrow => arrow is { From: >= 0, To: >= 0 });
        var part = bars.Count < all.Count ? $" Drawn: {bars.Count} of {Words.Count(all.Count, "call")}." : "";
        return new(verdict.Headline, [.. bars, .. Faults(verdict.Recording.Faults, bars)], kept)
        {
            Note = (Reason(verdict) + part).Trim(),
        };
    }

    /// <summary>The steps of a circle get the numbers of their arrows.</summary>
    private static string Reason(TrialVerdict verdict) =>
        verdict.Serializability?.Cycle.Select(step => step.Reason).ToList() is { Count: > 0 } steps
            ? verdict.Reason.Replace(string.Join(' ', steps), CycleWords.Numbered(steps), StringComparison.Ordinal)
            : verdict.Reason;

    private static IEnumerable<int> Choose(List<TimelineBar> all, IReadOnlyList<RecordedFault> faults)
    {
        var byTime = Enumerable.Range(0, all.Count).OrderBy(index => all[index].From).ToList();
        if (all.Count <= Few) return byTime;
        if (all.Exists(bar => bar.StandsOut)) return byTime.Where(index => all[index].StandsOut);
        var before = faults.Count == 0 ? 0 : all.Count(bar => bar.From < faults[0].From.Ticks);
        return byTime.Skip(Math.Clamp(before - (Few / 2), 0, all.Count - Few)).Take(Few);
    }

    private static IEnumerable<TimelineBar> Faults(IReadOnlyList<RecordedFault> faults, List<TimelineBar> bars)
    {
        if (bars.Count == 0) return [];
        var from = bars.Min(bar => bar.From);
        var to = bars.Max(bar => bar.To ?? bar.From);
        // A fault before the first call may be the cause, so the latest of those is drawn, too.
        var earlier = faults.LastOrDefault(fault => fault.To?.Ticks < from);
        return faults.Where(fault => fault == earlier || (fault.From.Ticks <= to && !(fault.To?.Ticks < from)))
            .Select(fault => new TimelineBar(
                bars.Exists(bar => bar.Client == fault.Where) ? $"link of {fault.Where}" : fault.Where,
                fault.From.Ticks,
                Math.Min(fault.To?.Ticks ?? to, to),
                fault.What)
            { IsFault = true });
    }

    private static (List<TimelineBar>, IEnumerable<TimelineArrow>) Calls(TrialVerdict verdict)
    {
        var calls = verdict.Recording.History.Operations.ToList();
        var core = Core(verdict).ToHashSet();
        var bars = calls.ConvertAll(call =>
            new TimelineBar(call.Client, call.Invoked, End(call.Returned), Words.Cut(call.ToString(), 40))
            {
                StandsOut = core.Contains(call),
                GaveUp = call.Outcome == Outcome.Unknown,
            });
        return (bars, (verdict.Linearizability?.Cycle ?? []).Select(step => new TimelineArrow(
            calls.IndexOf(step.First),
            calls.IndexOf(step.Second),
            step.Kind == ConstraintKind.Time ? TimelineArrowKind.Time : TimelineArrowKind.Value)));
    }

    private static IEnumerable<Operation> Core(TrialVerdict verdict)
    {
        if (verdict.Linearizability is { } found)
            return found.Core.Count == 0 && found.Stuck is { } stuck ? [stuck] : found.Core;
        // The steps of a causal chain have no times. The last read comes after its client's others.
        var calls = verdict.Recording.History.Operations;
        var core = new List<Operation>();
        foreach (var step in verdict.Causality!.Evidence)
        {
            var after = core.FindLast(call => call.Client == step.Session)?.Invoked ?? -1;
            core.AddRange(calls.Where(call => call.Invoked > after && call.Outcome != Outcome.Failed
                && call.Client == step.Session.Split('/')[0]
                && step.IsPut == FunctionNames.IsWrite(call.Function)
                && step.Values.Contains((call.Key ?? "x", step.IsPut ? call.Argument : call.Result))).Take(1));
        }

        return core;
    }

    private static (List<TimelineBar>, IEnumerable<TimelineArrow>) Transactions(Serializability found)
    {
        var names = found.History.Transactions.Select(transaction => transaction.Name).ToList();
        var core = found.Core.Select(transaction => transaction.Name).ToHashSet();
        var bars = found.History.Transactions.Select(transaction => new TimelineBar(
            transaction.Client, transaction.Invoked, End(transaction.Returned), Words.Cut(transaction.ToString(), 60))
        {
            StandsOut = core.Contains(transaction.Name),
            GaveUp = transaction.Outcome == TransactionOutcome.Unknown,
        });
        return ([.. bars], found.Cycle.Select(step => new TimelineArrow(
            names.IndexOf(step.First.Name),
            names.IndexOf(step.Second.Name),
            step.Kind == PrecedenceKind.RealTime ? TimelineArrowKind.Time : TimelineArrowKind.Value)));
    }

    private static double? End(long returned) => returned == Operation.Never ? null : returned;
}
