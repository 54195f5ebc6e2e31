using Workbook.Check;

namespace Workbook.Labs;

/// <summary>A test of a lab on servers of one kind: a function of the seed.</summary>
public sealed class LabTest
{
    private readonly Func<HarnessOptions, Harness> _createHarness;
    private readonly Func<HarnessOptions, Harness> _createReferenceHarness;

    /// <param name="name">Its name in the lab.</param>
    /// <param name="requirement">The test's requirement, in one line.</param>
    /// <param name="createHarness">The harness with the servers to be tested.</param>
    /// <param name="createReferenceHarness">
    /// The same with servers that pass, to know whether a smaller test can be passed at all.
    /// </param>
    /// <param name="formatReproCode">The line that repeats a run of a seed.</param>
    internal LabTest(
        string name,
        string requirement,
        Func<HarnessOptions, Harness> createHarness,
        Func<HarnessOptions, Harness> createReferenceHarness,
        Func<ulong, string> formatReproCode)
    {
        Name = name;
        Requirement = requirement;
        _createHarness = createHarness;
        _createReferenceHarness = createReferenceHarness;
        FormatReproCode = formatReproCode;
    }

    /// <summary>Its name in the lab: <c>TestBasicAgree</c>.</summary>
    public string Name { get; }

    /// <summary>The test's requirement, in one line.</summary>
    public string Requirement { get; }

    /// <summary>The part of a lab that it belongs to: <c>2A</c>.</summary>
    internal string Part { get; init; } = "0";

    /// <summary>
    /// A test of random faults plays many short rounds per seed, each on new servers. It ends with
    /// the first round that fails, so the report, the replay and the shrinker see only that one.
    /// </summary>
    internal int RoundCount { get; init; } = 1;

    /// <summary>For each class that its part expects, whether the library has stood in so far.</summary>
    internal IReadOnlyList<StandIn> StandIns { get; init; } = [];

    /// <summary>The number of its lab. The labs that are named by subject follow lab 4.</summary>
    internal int LabNumber => Part.Split(' ')[0] switch
    {
        "Lock" => LockLab.Number,
        "Commit" => CommitLab.Number,
        _ => Part[0] - '0', // The digit of "2A".
    };

    internal Func<ulong, string> FormatReproCode { get; }

    /// <summary>Runs it from one seed, and keeps the whole run.</summary>
    public LabRun Run(ulong seed)
    {
        // Reading the servers' states costs far more than the test. So the run is played again with
        // them, either at once if it has failed, or when somebody asks for its replay.
        var options = new HarnessOptions(seed)
        {
            TraceLimit = Sim.TraceLimit.WithoutStates,
            Figure3 = Figure3Mode.Noted,
            LooksForWarnings = true,
        };
        var run = Run(options);
        if (run.Passed) return run.WithLaterRecording();
        if (!run.Failure!.CanBeRepeated) return run;

        var recordedRun = Run(options with { TraceLimit = Sim.TraceLimit.Unlimited });
        if (recordedRun.Failure is { IsAbandoned: true }) return run;
        return recordedRun.Message == run.Message ? recordedRun : recordedRun.MarkUnrepeatable(run.Message!);
    }

    /// <summary>Runs it once.</summary>
    public LabRun Run(HarnessOptions options) => LabRunner.Play(this, options);

    /// <summary>Runs the test with many seeds, on all cores.</summary>
    /// <param name="seeds">The number of seeds, which are 0, 1, 2…</param>
    /// <param name="figure3">Whether the properties of Figure 3 are watched as well.</param>
    public LabReport Explore(int seeds = 200, Figure3Mode figure3 = Figure3Mode.Off) =>
        LabReport.Of(Name, [this], seeds, figure3);

    /// <summary><c>TestBasicAgree: 3 entries at the expected indices…</c></summary>
    public override string ToString() => $"{Name}: {Requirement}";

    internal LabRun Play(HarnessOptions options) =>
        RoundCount == 1 || options.Round is not null ? _createHarness(options).Play(this) : PlayRounds(options);

    /// <summary>Returns the round that has failed, or else one that stands for them all.</summary>
    private LabRun PlayRounds(HarnessOptions options)
    {
        List<LabRun> rounds = [];
        for (var number = 1; number <= RoundCount; number++)
        {
            var round = Play(options.ForRound(number));
            if (!round.Passed) return round;
            rounds.Add(round);
        }

        var example = rounds.Find(round => round.Figure3.Property is not null)
            ?? rounds.Find(round => round.Warning is not null)
            ?? rounds[^1];
        List<string> situations = [.. rounds.SelectMany(round => round.Scenario.SometimesReached)];
        return example with { Scenario = example.Scenario with { SometimesReached = situations } };
    }

    /// <summary>
    /// Plays a smaller run, without some steps or messages. Its failure counts only if it is of the
    /// same kind, and if correct servers still pass.
    /// </summary>
    internal ScenarioRun TrySmallerRun(ShrinkSearch search, HarnessOptions options)
    {
        // Only the search's final run keeps a trace. It gets drawn, so the budget does not apply.
        if (search.IsBudgetSpent && options.TraceLimit.MaxRecords == 0) return NoFailure;

        var run = LabRunner.Play(this, options with { ShrinkSearch = search });
        search.ChargeBudget(run);
        if (!search.IsAcceptable(run)) return NoFailure;

        // A failure such as "no leader" may come from a missing step. Correct servers then fail,
        // too.
        if (!run.Failure!.IsCertain)
        {
            var referenceHarness =
                _createReferenceHarness(options with { TraceLimit = Sim.TraceLimit.Off, Watchdog = null });
            var referenceRun = referenceHarness.Play(this);
            search.ChargeBudget(referenceRun);
            if (!referenceRun.Passed) return NoFailure;
        }

        search.RecordSmallest(run);
        return run.Scenario;
    }

    /// <summary>An empty run that passed. It makes the shrinker reject an attempt.</summary>
    private static ScenarioRun NoFailure { get; } = new(Message: null, new Sim.Simulation(0));
}
