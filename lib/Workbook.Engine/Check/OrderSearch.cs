using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The start of an order: an earlier run's first choices, and then a new one.</summary>
/// <param name="Seed">The seed for the scenario's own random draws.</param>
/// <param name="Earlier">All choices of the earlier run. Its prefixes share this array.</param>
/// <param name="Length">The number of choices in the prefix.</param>
/// <param name="Last">The last of them, which differs from the earlier run's.</param>
internal readonly record struct OrderPrefix(ulong Seed, int[] Earlier, int Length, int Last)
{
    public int[] Choices => Length == 0 ? [] : [.. Earlier.AsSpan(0, Length - 1), Last];

    public static OrderPrefix Empty(ulong seed) => new(seed, Earlier: [], Length: 0, Last: 0);
}

/// <summary>One order of a scenario's events.</summary>
/// <param name="Prefix">The decisions that were fixed. The others took the first option.</param>
/// <param name="Order">The decisions, and what the run has met on its way.</param>
/// <param name="Summary">The run's result; null if other runs cover it.</param>
/// <param name="UsesSeed">Whether another seed might have given another run.</param>
internal sealed record OrderRun(OrderPrefix Prefix, ChosenOrder Order, RunSummary? Summary, bool UsesSeed);

/// <summary>
/// Enumerates all orders of a scenario, depth first. A run gets a prefix of choices, takes the
/// first option from there on, and reports the alternatives. Each alternative makes a new prefix,
/// and no run occurs twice. This is stateless model checking, as in VeriSoft (Godefroid 1997).
/// Orders with fewer early timers come first, so the first failure has as few as it needs.
/// </summary>
internal sealed class OrderSearch(
    Func<Schedule, ScenarioRun> scenario, Bounds givenBounds, int maxRuns, bool countsFailures)
{
    // Orders are explored in batches of a fixed size, so that every machine finds the same runs.
    private const int BatchSize = 256;

    /// <summary>The search may always keep this many prefixes, however low its limit is.</summary>
    private const int MinPrefixCapacity = 1_000_000;

    private const int DefaultEarlyTimers = 2;

    /// <summary>By default, a search with more orders than this has one early timer less.</summary>
    private const int SmallSearchRuns = 100;

    /// <summary>The prefixes that no run has tried yet, by their number of early timers.</summary>
    private readonly List<Stack<OrderPrefix>> _prefixes = [new([OrderPrefix.Empty(seed: 0)])];
    private Instant _horizon;
    private bool _hasDroppedPrefixes;
    private bool _hadLossyNetwork;
    private bool _hadDuplicatingNetwork;
    private bool _hadEarlyOption;
    private bool _hadLongBacklog;
    private bool _usesSeed;
    private bool _skipsLastEarlyTimer;
    private int _truncatedRuns;
    private int _playedCount;

    /// <summary>The bounds of every run, which give its choices their numbers.</summary>
    public Bounds Bounds { get; } =
        givenBounds.LeavesTimersOpen ? givenBounds with { EarlyTimers = DefaultEarlyTimers } : givenBounds;

    public Tally Tally { get; } = new();

    /// <summary>The runs so far, including those that other runs cover.</summary>
    public int PlayedCount => _playedCount;

    private bool HasStoppedAtFailure => !countsFailures && Tally.HasViolation;

    private int PrefixCount => _prefixes.Sum(stack => stack.Count);

    /// <summary>Plays orders until none is left, one fails, or a limit is reached.</summary>
    public void Run()
    {
        for (var batch = TakeBatch(); batch.Count > 0; batch = TakeBatch())
        {
            var runs = Tally.Failures.PlayAll(batch.Count, index => PlayOrder(batch[index]));
            foreach (var run in runs)
            {
                if (HasStoppedAtFailure) _hasDroppedPrefixes = true;
                else Add(run);
            }
        }
    }

    /// <summary>Adds to the results how far the search has come, and what it left out.</summary>
    public Exploration AddScope(Exploration exploration)
    {
        var hasOrdersLeft = PrefixCount > 0 || _hasDroppedPrefixes;
        var isCutOff = hasOrdersLeft || _truncatedRuns > 0 || Tally.Failures.Count > 0;
        var gap = DescribeGap();
        var hasTimers = _hadEarlyOption || exploration.Coverage.SentMessages > 0;
        var bounds = _skipsLastEarlyTimer ? Bounds with { EarlyTimers = DefaultEarlyTimers - 1 } : Bounds;
        var omissions = exploration.Omissions.Within(bounds, hasTimers, _usesSeed);
        return exploration with
        {
            Kind = "orders",
            IsComplete = !isCutOff && !_usesSeed && gap is null,
            IsCutOff = isCutOff,
            HasOrdersLeft = hasOrdersLeft,
            HasStoppedAtFailure = HasStoppedAtFailure,
            TruncatedRuns = _truncatedRuns,
            Omissions = _hadLongBacklog ? omissions.And("other orders within a long backlog") : omissions,
            UnknownReason = LongWork.Defer(() => exploration.UnknownReason.Value ?? gap),
        };
    }

    /// <summary>Names what the scenario itself does and the bounds leave out; or null.</summary>
    private string? DescribeGap()
    {
        List<(string Fact, string Bound)> gaps = [];
        if (_hadLossyNetwork && Bounds.Losses == 0) gaps.Add(("loses messages", "Losses = 1"));
        if (_hadDuplicatingNetwork && Bounds.Duplicates == 0) gaps.Add(("duplicates messages", "Duplicates = 1"));
        if (_usesSeed && Bounds.Seeds == 0) gaps.Add(("depends on random draws", "Seeds = 100"));
        if (gaps.Count == 0) return null;

        return $"The scenario {Words.List(gaps.Select(gap => gap.Fact))}, and the search has not explored that. "
            + $"Pass new Bounds {{ {string.Join(", ", gaps.Select(gap => gap.Bound))} }}.";
    }

    /// <summary>Gives up the last early timer if there are many orders without it.</summary>
    private void LowerDefaultIfLarge(int batchSize)
    {
        if (!givenBounds.LeavesTimersOpen || PlayedCount + batchSize <= SmallSearchRuns) return;

        _skipsLastEarlyTimer = true;
        if (_prefixes.Count > DefaultEarlyTimers) _prefixes.RemoveAt(DefaultEarlyTimers);
    }

    private List<OrderPrefix> TakeBatch()
    {
        List<OrderPrefix> batch = [];
        if (HasStoppedAtFailure || Tally.Failures.HasTooManyEndlessRuns) return batch;
        var earlyTimers = _prefixes.FindIndex(stack => stack.Count > 0);
        if (earlyTimers < 0) return batch;

        var prefixes = _prefixes[earlyTimers];
        var runsLeft = maxRuns - Tally.Runs - Tally.Failures.Count;
        var size = Math.Min(BatchSize, runsLeft);
        while (batch.Count < size && prefixes.Count > 0) batch.Add(prefixes.Pop());
        if (earlyTimers < DefaultEarlyTimers) LowerDefaultIfLarge(batch.Count);
        return batch;
    }

    private OrderRun PlayOrder(OrderPrefix prefix)
    {
        Interlocked.Increment(ref _playedCount);
        var schedule = Schedule.Choices(prefix.Choices, Bounds, prefix.Seed) with { Trace = TraceLimit.Off };
        var usesSeed = false;
        ChosenOrder? order = null;
        ScenarioRun run;
        try
        {
            run = scenario(schedule with
            {
                Observer = simulation => order = simulation.ChosenOrder,
                OnSeedUsed = () => usesSeed = true,
            });
        }
        catch (ScenarioException failure) when (!failure.IsCancellation && order?.EarlyTimers is { IsHolding: true })
        {
            return new(prefix, order, Summary: null, usesSeed);
        }

        order = run.Run.ChosenOrder ?? throw new ArgumentException(
            "The scenario does not hand its schedule to its simulation: write new Simulation(schedule, …).");

        // If a script ends while messages are held for a timer, that timer has overtaken nothing.
        var isCovered = order.IsRedundant || order.EarlyTimers is { IsHolding: true };
        var result = new OrderRun(prefix, order, Summary: null, usesSeed);
        if (isCovered) return result;

        // A run that was stopped early might still have recovered. So a violation counts only if it
        // happened during that run, and not if the scenario found it afterwards.
        var isUnfinished = run.Run.Failure is null && order.IsTruncated;
        var summary = RunSummary.Of(run with { Message = isUnfinished ? null : run.Message }, schedule);
        var plainSchedule = summary.Schedule with { Observer = null, OnSeedUsed = null };
        return result with { Summary = summary with { Schedule = plainSchedule } };
    }

    private void Add(OrderRun run)
    {
        var order = run.Order;
        if (run.Summary is { } summary) Tally.Add(summary);
        if (order.IsTruncated) _truncatedRuns++;
        if (order.Horizon > _horizon) _horizon = order.Horizon;
        _hadLossyNetwork |= order.HadLossyNetwork;
        _hadDuplicatingNetwork |= order.HadDuplicatingNetwork;
        _hadEarlyOption |= order.HadEarlyOption;
        _hadLongBacklog |= order.EarlyTimers is { HadLongBacklog: true };

        AddAlternatives(run);
        if (run.UsesSeed && !_usesSeed) AddOtherSeeds();
    }

    private void AddOtherSeeds()
    {
        _usesSeed = true;
        for (var seed = Math.Min(Bounds.Seeds - 1, maxRuns); seed > 0; seed--)
            _prefixes[0].Push(OrderPrefix.Empty((ulong)seed));
    }

    /// <summary>The deepest alternatives come off their stack first, in their order.</summary>
    private void AddAlternatives(OrderRun run)
    {
        var decisions = run.Order.Decisions;
        int[] choices = [.. decisions.Select(decision => decision.Chosen)];
        for (var index = run.Prefix.Length; index < choices.Length; index++)
        {
            var decision = decisions[index];
            foreach (var alternative in decision.Alternatives.Reverse())
            {
                var prefix = new OrderPrefix(run.Prefix.Seed, choices, index + 1, alternative);
                if (decision.Overtakings.TryGetValue(alternative, out var overtaking))
                    AddOvertaking(prefix, decision.EarlyTimers, overtaking);
                else Push(prefix, decision.EarlyTimers);
            }
        }
    }

    private void AddOvertaking(OrderPrefix prefix, int earlierCount, Overtaking overtaking)
    {
        // A timer that is due after the script's end overtakes nothing.
        if (overtaking.Until > _horizon || (overtaking.IsScriptsTimer && overtaking.Until == _horizon)) return;

        // These prefixes wait for all simpler orders, so they could fill the memory.
        if (PrefixCount >= Math.Max(maxRuns, MinPrefixCapacity)) _hasDroppedPrefixes = true;
        else Push(prefix, overtaking.IsCounted ? earlierCount + 1 : earlierCount);
    }

    private void Push(OrderPrefix prefix, int earlyTimers)
    {
        if (_skipsLastEarlyTimer && earlyTimers == DefaultEarlyTimers) return;
        while (_prefixes.Count <= earlyTimers) _prefixes.Add([]);
        _prefixes[earlyTimers].Push(prefix);
    }
}
