using System.Globalization;
using Workbook.Draw;

namespace Workbook.Check;

public sealed partial class History
{
    /// <summary>
    /// Checks whether the operations fit one order that keeps each client's own order, and in which
    /// each returns what the model says (Lamport 1979). Times only order the calls of one client.
    /// An operation without an answer may take effect at any point after its client's earlier ones,
    /// or never. The check never throws: if it cannot decide, or no operation was answered, the
    /// verdict is <em>unknown</em>.
    /// </summary>
    /// <param name="model">Each key's model; by default it is guessed from the functions.</param>
    /// <param name="limits">The search's limits; 30 seconds and 2 GB by default.</param>
    public SequentialConsistency IsSequentiallyConsistent(Model? model = null, SearchLimits? limits = null)
    {
        model ??= Model.Guess(this);
        var refusal = model is null ? ExplainMissingModel() : model.FindUnsupportedOperation(this);
        if (refusal is not null) return new(Verdict.Unknown, this) { IsRefused = true, Reason = refusal };

        return Operations.Any(operation => operation.Outcome == Outcome.Ok)
            ? new SequentialCheck(this, model!, limits ?? new()).Run()
            : new(Verdict.Unknown, this) { Reason = HistoryGaps.NoAnswer };
    }
}

public sealed partial class CausalHistory
{
    /// <summary>
    /// Checks whether all steps fit one order that keeps each session's own order, and in which
    /// each read finds the latest put (Lamport 1979). The verdict is <em>unknown</em> if a step has
    /// several keys.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds and 2 GB by default.</param>
    public SequentialConsistency IsSequentiallyConsistent(SearchLimits? limits = null)
    {
        if (Operations.FirstOrDefault(step => step.Values.Count != 1) is { } transaction)
        {
            return new(Verdict.Unknown, new History([]))
            {
                IsRefused = true,
                Reason = $"“{transaction}” is a transaction, but sequential consistency is about single keys: "
                    + "write one step per key, or check whether the history is serializable.",
            };
        }

        return AsHistory().IsSequentiallyConsistent(Model.Register, limits) with { IsUntimed = true };
    }

    /// <summary>The steps as operations on registers. Each one's time is its index.</summary>
    internal History AsHistory() => new(Operations.Select(ToOperation));

    private static Operation ToOperation(CausalOperation step, int time)
    {
        var (key, value) = step.Values[0];
        return step.IsPut
            ? new(step.Session, FunctionNames.Write, time, time) { Key = key, Argument = value }
            : new(step.Session, FunctionNames.Read, time, time) { Key = key, Result = value };
    }

    /// <summary>The steps behind some operations of <see cref="AsHistory"/>.</summary>
    internal CausalHistory SelectSteps(IEnumerable<Operation> operations) =>
        new(operations.Select(operation => Operations[(int)operation.Invoked]));
}

/// <summary>
/// One check of one history. It first looks briefly for a linearization, and then searches all
/// <see cref="Interleavings"/>. After a no, it shrinks the history to a core, and explains that.
/// </summary>
internal sealed class SequentialCheck(History history, Model model, SearchLimits limits)
{
    /// <summary>The steps per operation that the search for a linearization may take.</summary>
    private const int StepsPerOperation = 200;

    // The sort is stable, so a client's calls with equal times stay in the order given.
    private readonly List<Operation> _operations =
    [
        .. history.Operations.Where(operation => operation.Outcome != Outcome.Failed)
            .OrderBy(operation => operation.Invoked)
            .ThenBy(operation => operation.Returned),
    ];

    public SequentialConsistency Run()
    {
        try
        {
            var clock = new SearchClock(limits.Time);
            using var progress = LongWork.ShowProgress(clock.DescribeProgress);
            if (TryLinearize(clock) is { } order) return new(Verdict.Yes, history) { Order = order };
            var search = new Interleavings(_operations, model);
            return search.Run(limits, clock) switch
            {
                SearchEnd.Found => new(Verdict.Yes, history) { Order = search.LongestPrefix },
                SearchEnd.NoOrder => ExplainViolation(search),
                SearchEnd.OutOfSteps => ReportUndecided(
                    $"took all of its {limits.Steps.ToString("N0", CultureInfo.InvariantCulture)} steps"),
                SearchEnd.OutOfMemory => ReportUndecided("filled its memory"),
                _ => ReportUndecided($"took all of its {Words.Time(limits.Time)}"),
            };
        }
        catch (ModelFailedException exception)
        {
            return new(Verdict.Unknown, history) { Reason = exception.Message };
        }
    }

    private SequentialConsistency ReportUndecided(string limit) =>
        new(Verdict.Unknown, history) { Reason = $"The search {limit} and had not decided." };

    /// <summary>
    /// An order that also respects real time, if one is found quickly. Long histories of correct
    /// stores often have one, and real time leaves far fewer orders to try.
    /// </summary>
    private IReadOnlyList<Operation>? TryLinearize(SearchClock clock)
    {
        var orders = new List<IReadOnlyList<Operation>>();
        foreach (var partition in model.Partition(_operations))
        {
            var maxSteps = Math.Min(limits.Steps, (long)StepsPerOperation * partition.Count);
            var quickLimits = limits with { Steps = maxSteps };
            var verdict = PartitionVerdict.Of(partition, model, quickLimits, clock.HasEnded);
            if (verdict.End != SearchEnd.Found) return null;
            orders.Add(verdict.Order);
        }

        // Linearizability may swap two calls of one client if their times touch.
        var order = LinearOrder.Merge(orders);
        return KeepsClientOrder(order) ? order : null;
    }

    private bool KeepsClientOrder(IReadOnlyList<Operation> order)
    {
        var indexOf = new Dictionary<Operation, int>(ReferenceEqualityComparer.Instance);
        foreach (var (index, operation) in _operations.Index()) indexOf.Add(operation, index);

        var latestIndexByClient = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var operation in order)
        {
            var latestIndex = latestIndexByClient.GetValueOrDefault(operation.Client, -1);
            if (operation.Outcome == Outcome.Ok && indexOf[operation] < latestIndex) return false;
            latestIndexByClient[operation.Client] = Math.Max(latestIndex, indexOf[operation]);
        }

        return true;
    }

    private SequentialConsistency ExplainViolation(Interleavings fullSearch)
    {
        var core = _operations.ToList();
        var search = fullSearch;
        var clock = new SearchClock(limits.Time);
        DeltaDebugging.Minimize(core, TryRemove, clock.HasEnded);

        var reason = OrderCycle.Explain(core, model) ?? search.DescribeDeadEnd();
        return new(Verdict.No, history) { Core = core, Reason = reason };

        bool TryRemove(IReadOnlyList<Operation> group)
        {
            var removals = group.ToHashSet<object>(ReferenceEqualityComparer.Instance);
            var rest = core.FindAll(operation => !removals.Contains(operation));
            if (!AreUnobserved(group, rest)) return false;
            var smallerSearch = new Interleavings(rest, model);
            if (smallerSearch.Run(limits, clock) != SearchEnd.NoOrder) return false;
            search = smallerSearch;
            return true;
        }
    }

    /// <summary>
    /// Whether no remaining result can depend on the group. Only such a group may be removed. If we
    /// removed a write and kept its read, the rest would have no order even in a correct history.
    /// </summary>
    private bool AreUnobserved(IReadOnlyList<Operation> group, List<Operation> rest)
    {
        var accessesByKey = rest
            .Where(operation => HistoryGaps.MayChangeState(operation) || operation.Outcome == Outcome.Ok)
            .ToLookup(operation => operation.Key, model.AccessOf);
        var isBuiltInModel = model.Functions.Count > 0;
        return group.All(IsUnobserved);

        bool IsUnobserved(Operation operation)
        {
            if (!accessesByKey.Contains(operation.Key)) return true;
            if (isBuiltInModel && !HistoryGaps.MayChangeState(operation)) return true;
            if (model.AccessOf(operation) is not { Writes: true } write) return false;
            return !accessesByKey[operation.Key].Any(access => MayRead(access, write.ValueWritten));
        }

        // An unknown access may read anything.
        static bool MayRead(Access? access, string? value) =>
            access is null || (access.Value.Reads && access.Value.ValueRead == value);
    }
}
