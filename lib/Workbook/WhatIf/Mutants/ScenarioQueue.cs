namespace Workbook.Mutants;

/// <summary>
/// Shares a search's runs among the scenarios. Each run has a price, and the scenario that has
/// spent the least comes next. So twice the price means half as many runs. A run costs more if it
/// has shown nothing new. Hard scenarios draw random faults; we call the others scripted.
/// </summary>
internal sealed class ScenarioQueue
{
    private const double OwnScenarioPrice = 1;
    private const double OtherScenarioPrice = 3;

    // These factors multiply the price of one run. A wasted run has not tested the edit.
    private const double WastedHardRunFactor = 2;
    private const double WastedScriptedRunFactor = 8;
    private const double RepeatedRunFactor = 4;
    private const double FalseAssertionFactor = 0.5;

    /// <summary>
    /// A scenario gets no more turns after this many runs that had to be stopped, because each of
    /// them takes seconds.
    /// </summary>
    private const int MaxStopsPerScenario = 2;

    private readonly List<Account> _accounts;

    /// <param name="scenarios">The scenarios of the edited system, and of those above it.</param>
    /// <param name="system">The edited system.</param>
    public ScenarioQueue(IReadOnlyList<SystemScenario> scenarios, string system)
    {
        // While each of the system's own scripted scenarios runs once, the hard ones should
        // together get as many runs. With 10 scripted and 2 hard ones, each hard one must run five
        // times, so its price is 2 / 10.
        var hardCount = scenarios.Count(scenario => scenario.IsHard);
        var ownScriptedCount = scenarios.Count(scenario => !scenario.IsHard && IsOwn(scenario));
        var hardPrice = (double)hardCount / Math.Max(1, ownScriptedCount);

        // In a tie, the reader's scenarios go first. Then come the system's scripted ones, because
        // their stories are the clearest.
        var orderedScenarios = scenarios.OrderByDescending(scenario => scenario.IsReaders)
            .ThenByDescending(IsOwn)
            .ThenBy(scenario => scenario.IsHard);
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
        _accounts.Where(account => account.StopCount < MaxStopsPerScenario).MinBy(account => account.TotalCost);

    /// <summary>The runs that had to be stopped so far, for a flood of messages or an endless loop.</summary>
    public int StopCount => _accounts.Sum(account => account.StopCount);

    /// <summary>A scenario, and its runs so far.</summary>
    internal sealed class Account(SystemScenario scenario, double price)
    {
        private readonly HashSet<long> _seenLengths = [];

        public SystemScenario Scenario => scenario;

        /// <summary>The seed of its next run.</summary>
        public ulong NextSeed { get; private set; }

        public double TotalCost { get; private set; }

        public int StopCount { get; private set; }

        /// <param name="probe">The probe that has watched the run.</param>
        /// <param name="eventCount">The run's length; null if it has not tested the edit.</param>
        public void Charge(Probe probe, long? eventCount)
        {
            NextSeed++;
            if (probe.StopReason is not null) StopCount++;
            TotalCost += price * GetPriceFactor(probe, eventCount);
            if (eventCount is { } length) _seenLengths.Add(length);
        }

        private double GetPriceFactor(Probe probe, long? eventCount)
        {
            // Random faults may reach the edit with the next seed. A script will probably miss it
            // again.
            var hasTestedEdit = eventCount is not null;
            if (!hasTestedEdit) return scenario.IsHard ? WastedHardRunFactor : WastedScriptedRunFactor;

            // A scripted run with the length of an earlier one has probably taken the same steps.
            if (!scenario.IsHard && _seenLengths.Contains(eventCount!.Value)) return RepeatedRunFactor;

            // Harm is more likely where an assertion is false.
            return probe.FalseAssertion is null ? 1 : FalseAssertionFactor;
        }
    }
}
