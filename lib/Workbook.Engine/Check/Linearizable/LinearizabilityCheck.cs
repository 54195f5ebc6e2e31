using System.Globalization;
using Workbook.Draw;

namespace Workbook.Check;

public sealed partial class History
{
    /// <summary>
    /// Checks whether the operations fit one order that respects real time and in which each
    /// returns what the model says (Herlihy and Wing 1990). An operation that ended before another
    /// began must come first. The check never throws: if it cannot decide, or no operation was
    /// answered, the verdict is <em>unknown</em>.
    /// </summary>
    /// <param name="model">The object's model; by default it is guessed from the functions.</param>
    /// <param name="limits">The search's limits; 30 seconds and 2 GB by default.</param>
    public Linearizability IsLinearizable(Model? model = null, SearchLimits? limits = null)
    {
        model ??= Model.Guess(this);
        if (model is null) return new(Verdict.Unknown, this, null) { IsUnsupported = true, Reason = ExplainMissingModel() };
        if (model.Refusal(this) is { } refusal)
            return new Linearizability(Verdict.Unknown, this, model) { IsUnsupported = true, Reason = refusal };
        if (!Operations.Any(operation => operation.Outcome == Outcome.Ok))
            return new(Verdict.Unknown, this, model) { IsUnanswered = true, Reason = HistoryGaps.NoAnswer };
        return new LinearizabilityCheck(this, model, limits ?? new()).Run();
    }

    /// <summary>Why no model could be guessed.</summary>
    private string ExplainMissingModel() => Where(0) + (Operations.Any(
        operation => FunctionNames.Name(operation) == FunctionNames.Transaction) ? Model.NoTransactions
        : $"No model has a function {string.Join(" or ", Operations.Select(operation => operation.Function).Distinct().Take(3))}; "
            + $"there are {string.Join(", ", Model.All.SelectMany(known => known.Functions).Distinct())}, and Model.Of makes models of one's own.");
}

/// <summary>
/// One check of one history: its parts, their searches, and what their verdicts say together.
/// </summary>
internal sealed class LinearizabilityCheck(History history, Model model, SearchLimits limits)
{
    private List<IReadOnlyList<Operation>> _partitions = [];
    private PartitionVerdict?[] _verdicts = [];

    public Linearizability Run()
    {
        _partitions = [.. model.Partition(history.Operations.Where(operation => operation.Outcome != Outcome.Failed))];
        _verdicts = new PartitionVerdict?[_partitions.Count];
        var clock = new SearchClock(limits.Time);
        clock.SearchPartitions(_partitions.Count, _partitions.Sum(part => (long)part.Count), limits.Workers, (part, workers) =>
        {
            var verdict = PartitionVerdict.Of(_partitions[part], model, limits with { Memory = limits.Memory / workers }, () =>
                clock.IsOver || clock.CanSkip(part));
            _verdicts[part] = verdict;
            if (verdict.End == SearchEnd.NoOrder) clock.SkipAfter(part);
        });
        return CombineVerdicts();
    }

    /// <summary>
    /// If one part has no order, the history has none. The first such part is reported, whichever
    /// core finished first.
    /// </summary>
    private Linearizability CombineVerdicts()
    {
        var verdicts = _verdicts.OfType<PartitionVerdict>().ToList();
        var steps = verdicts.Sum(verdict => verdict.Steps);
        var situations = verdicts.Sum(verdict => verdict.Configurations);
        var broken = Array.FindIndex(_verdicts, verdict => verdict?.End == SearchEnd.NoOrder);
        if (broken >= 0)
        {
            var verdict = _verdicts[broken]!;
            var explained = verdict.Explanation
                ?? Explanation.Of(_partitions[broken], model, verdict, new SearchClock(limits.Time).HasEnded);
            return new(Verdict.No, history, model)
            {
                Steps = steps,
                StatesVisited = situations,
                Key = _partitions[broken][0].Key,
                Reason = string.Join(' ', history.FindFailedWrites(explained.UnwrittenValue, _partitions[broken][0].Key).Take(1)
                    .Select(failed => $"{failed.Description} would have, but it failed.").Prepend(explained.Reason)),
                UnwrittenValue = explained.UnwrittenValue,
                Core = explained.Core,
                Cycle = explained.Cycle,
                LongestPrefix = explained.LongestPrefix,
                Stuck = explained.Stuck,
            };
        }

        var undecided = Array.FindIndex(_verdicts, verdict => verdict?.End != SearchEnd.Found);
        if (undecided < 0)
        {
            return new(Verdict.Yes, history, model)
            {
                Steps = steps,
                StatesVisited = situations,
                Order = LinearOrder.Merge(verdicts.Select(verdict => verdict.Order)),
            };
        }

        return new(Verdict.Unknown, history, model)
        { Steps = steps, StatesVisited = situations, Reason = ExplainUndecided(undecided) };
    }

    private string ExplainUndecided(int part)
    {
        var where = _partitions.Count == 1 ? "" : _partitions[part][0].Key is { } key ? $" of key {key}" : " of one object";
        var verdict = _verdicts[part];
        return verdict?.End switch
        {
            SearchEnd.OutOfSteps =>
                $"The search{where} took all of its {limits.Steps.ToString("N0", CultureInfo.InvariantCulture)} steps and had not decided.",
            SearchEnd.OutOfMemory =>
                $"The search{where} needs more than its {FormatBytes(limits.Memory)} of memory: too many operations are open at once.",
            null when verdict?.Failure is { } failure => failure,
            _ when verdict?.Failure is { } failure => failure,
            _ =>
                $"The search{where} did not end within {Words.Time(limits.Time)}{(verdict?.WasMemoryFull == true ? $", and its {FormatBytes(limits.Memory)} of memory were full" : "")}.",
        };
    }

    private static string FormatBytes(long bytes) => bytes >= 1 << 30
        ? $"{Words.Number(bytes / (double)(1 << 30))} GB"
        : $"{Words.Number(bytes / (double)(1 << 20))} MB";
}
