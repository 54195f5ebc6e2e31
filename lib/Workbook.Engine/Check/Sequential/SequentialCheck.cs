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
        if ((model is null ? ExplainMissingModel() : model.Refusal(this)) is { } refusal)
            return new(Verdict.Unknown, this) { IsRefused = true, Reason = refusal };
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
    internal History AsHistory() => new(Operations.Select((step, index) =>
        new Operation(step.Session, step.IsPut ? FunctionNames.Write : FunctionNames.Read, index, index)
        {
            Key = step.Values[0].Key,
            Argument = step.IsPut ? step.Values[0].Value : null,
            Result = step.IsPut ? null : step.Values[0].Value,
        }));

    /// <summary>The steps behind some operations of <see cref="AsHistory"/>.</summary>
    internal CausalHistory Only(IEnumerable<Operation> operations) =>
        new(operations.Select(operation => Operations[(int)operation.Invoked]));
}

/// <summary>One check of one history: the search, and for a no its core and its reason.</summary>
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
            var quickLimits = limits with { Steps = Math.Min(limits.Steps, (long)StepsPerOperation * partition.Count) };
            var verdict = PartitionVerdict.Of(partition, model, quickLimits, clock.HasEnded);
            if (verdict.End != SearchEnd.Found) return null;
            orders.Add(verdict.Order);
        }

        // Linearizability may swap two calls of one client if their times touch.
        var order = LinearOrder.Merge(orders);
        var indexOf = _operations.Index().ToDictionary(
            object (pair) => pair.Item, pair => pair.Index, ReferenceEqualityComparer.Instance);
        var latestIndexByClient = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var operation in order)
        {
            var latestIndex = latestIndexByClient.GetValueOrDefault(operation.Client, -1);
            if (operation.Outcome == Outcome.Ok && indexOf[operation] < latestIndex) return null;
            latestIndexByClient[operation.Client] = Math.Max(latestIndex, indexOf[operation]);
        }

        return order;
    }

    private SequentialConsistency ExplainViolation(Interleavings fullSearch)
    {
        var core = _operations.ToList();
        var search = fullSearch;
        var clock = new SearchClock(limits.Time);
        Thinning.Thin(core, TryRemove, clock.HasEnded);
        return new(Verdict.No, history) { Core = core, Reason = OrderCycle.Explain(core, model) ?? search.DescribeDeadEnd() };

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
    /// Whether no remaining result can depend on the group. Only then does a no for the rest prove
    /// a no for the whole: without its write, any read would have no order.
    /// </summary>
    private bool AreUnobserved(IReadOnlyList<Operation> group, List<Operation> rest)
    {
        var accesses = rest.Where(operation => HistoryGaps.Changes(operation) || operation.Outcome == Outcome.Ok)
            .ToLookup(operation => operation.Key, model.AccessOf);
        return group.All(operation => !accesses.Contains(operation.Key)
            || (model.Functions.Count > 0 && !HistoryGaps.Changes(operation))
            || (model.AccessOf(operation) is { Writes: true } write && accesses[operation.Key].All(
                other => other is { } access && !(access.Reads && access.ValueRead == write.ValueWritten))));
    }
}
