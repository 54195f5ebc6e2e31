namespace Workbook.Mutants;

/// <summary>
/// Shares a search's runs among the scenarios. Each run has a price, and the scenario that has
/// spent the least comes next. A run is expensive if it could show nothing new.
/// </summary>
internal sealed class ScenarioQueue
{
    private const double OwnScenarioPrice = 1;
    private const double OtherScenarioPrice = 3;
    private const int MaxFloodsPerScenario = 2;

    private readonly List<Account> _accounts;

    /// <param name="scenarios">The scenarios of the edited system, and of those above it.</param>
    /// <param name="system">The edited system.</param>
    public ScenarioQueue(IReadOnlyList<SystemScenario> scenarios, string system)
    {
        // The small scenarios come first, because their stories are the clearest. The hard ones
        // together get at least as many runs as the system's own small ones.
        var hardCount = scenarios.Count(scenario => scenario.IsHard);
        var ownSmallCount = scenarios.Count(scenario => !scenario.IsHard && IsOwn(scenario));
        var hardPrice = (double)hardCount / Math.Max(1, ownSmallCount);
        var orderedScenarios = scenarios.OrderByDescending(IsOwn).ThenBy(scenario => scenario.IsHard);
        _accounts = [.. orderedScenarios.Select(scenario => new Account(scenario, PriceOf(scenario)))];

        double PriceOf(SystemScenario scenario)
        {
            if (scenario.IsHard) return hardPrice;
            return IsOwn(scenario) ? OwnScenarioPrice : OtherScenarioPrice;
        }

        bool IsOwn(SystemScenario scenario) =>
            scenario.Owner.FullName!.Contains($".{system}.", StringComparison.Ordinal);
    }

    /// <summary>The scenario whose turn it is; null if none is left.</summary>
    public Account? Next =>
        _accounts.Where(account => account.Floods < MaxFloodsPerScenario).MinBy(account => account.TotalCost);

    /// <summary>The runs so far that ran out of messages. Each takes seconds.</summary>
    public int Floods => _accounts.Sum(account => account.Floods);

    /// <summary>A scenario, and its runs so far.</summary>
    internal sealed class Account(SystemScenario scenario, double price)
    {
        private readonly HashSet<long> _seenLengths = [];

        public SystemScenario Scenario => scenario;

        /// <summary>The seed of its next run.</summary>
        public ulong Seed { get; private set; }

        public double TotalCost { get; private set; }

        public int Floods { get; private set; }

        /// <param name="probe">The probe that has watched the run.</param>
        /// <param name="events">The run's length; null if it has not tested the edit.</param>
        public void Charge(Probe probe, long? events)
        {
            Seed++;
            if (probe.IsOutOfMessages) Floods++;
            TotalCost += price * GetPriceFactor(probe, events);
            if (events is { } length) _seenLengths.Add(length);
        }

        private double GetPriceFactor(Probe probe, long? events)
        {
            if (events is not { } length) return scenario.IsHard ? 2 : 8;

            // A script takes the same steps with every seed.
            if (!scenario.IsHard && _seenLengths.Contains(length)) return 4;

            // Harm is more likely where an assertion is false.
            return probe.FalseAssertion is null ? 1 : 0.5;
        }
    }
}
