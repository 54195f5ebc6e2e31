using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// Plays a mutant's scenarios and keeps the worst run. A failure counts only if the original passes
/// the same run, because some scenarios show what a design can't prevent.
/// </summary>
/// <param name="mutant">The mutant.</param>
/// <param name="switchedOn">
/// The number of a mechanical mutant in the assembly. Any failure ends its search, as it would fail
/// a test. It is null for a reader's edit: a reader wants to see the harm behind a false assertion
/// or a stuck run, so that search looks on.
/// </param>
internal sealed class MutantSearch(LoadedMutant mutant, int? switchedOn = null)
{
    /// <summary>A small scenario is dropped if so many of its runs have missed the edit.</summary>
    private const int Patience = 6;

    /// <summary>The further seeds in which a shorter counterexample is sought.</summary>
    private const int FurtherSeeds = 8;

    /// <summary>
    /// A flood has this many times the original's events per second of virtual time.
    /// </summary>
    private const int FloodFactor = 5;

    private readonly Dictionary<SystemScenario, ulong> _nextSeeds = [];
    private readonly HashSet<SystemScenario> _reaching = [];
    private int _runs;
    private int _reached;
    private int _spoiled;
    private Finding? _worst;

    public bool IsOver => mutant.Scenarios.Count == 0 || (_worst is { } worst
        && (StopsAtAnyFailure || worst.Kind is Judgement.Unsafe or Judgement.Endless or Judgement.NotDeterministic));

    private bool StopsAtAnyFailure => switchedOn is not null;

    public MutantVerdict Play(int runs)
    {
        for (var run = 0; run < runs && !IsOver; run++) Play(Next());
        return Verdict();
    }

    public MutantVerdict Verdict() =>
        new(_worst?.Kind ?? (_reached == 0 ? Judgement.NotReached : Judgement.NoCounterexample))
        {
            Runs = _runs,
            Reached = _reached,
            IsProbed = mutant.IsProbed,
            Spoiled = _spoiled,
            Scenario = _worst?.Scenario.Name,
            Seed = _worst?.Schedule.Seed,
            FirstFailure = _worst?.Sentence,
            Smallest = _worst?.Smallest,
            Search = IsOver ? null : this,
        };

    /// <summary>
    /// The small scenarios come first, because their stories are the clearest. After one run of
    /// each, every second run is a hard one.
    /// </summary>
    private SystemScenario Next()
    {
        var open = mutant.Scenarios
            .Where(scenario => scenario.IsHard || _reaching.Contains(scenario) || SeedOf(scenario) < Patience);
        var wantsHard = _runs % 2 == 0 && mutant.Scenarios.All(scenario => scenario.IsHard || SeedOf(scenario) > 0);
        return open.DefaultIfEmpty(mutant.Scenarios[_runs % mutant.Scenarios.Count])
            .OrderBy(scenario => scenario.IsHard != wantsHard).ThenBy(SeedOf).First();
    }

    private ulong SeedOf(SystemScenario scenario) => _nextSeeds.GetValueOrDefault(scenario);

    private void Play(SystemScenario scenario)
    {
        var schedule = Untraced(SeedOf(scenario));
        _nextSeeds[scenario] = schedule.Seed + 1;
        var probe = new Probe(switchedOn);
        var run = mutant.Play(() => scenario.Play(schedule), probe);
        _runs++;
        if (!probe.HasReachedEdit && mutant.IsProbed) return;
        _reaching.Add(scenario);
        var hasFailed = run is not { Violation: null } || probe is not { Stopped: null, FalseAssertion: null };
        if ((_reached++ == 0 || (hasFailed && _worst is null)) && !Repeats(scenario, schedule, run, probe))
        {
            Keep(Judgement.NotDeterministic, "The same seed gave two different runs. "
                + "Use the process's own Random and Now, and keep no state in static fields.");
        }
        else if (hasFailed && mutant.PlayOriginal(scenario, schedule) is { Violation: null } original)
        {
            if (probe.IsOutOfMessages && run is not null && !IsFlood(run.Run, original.Run))
                Keep(Judgement.Stuck, "The machines keep talking, but the work never ends.");
            else if (probe.Stopped is { } why) Keep(Judgement.Endless, why);
            else if (run is { Violation: { } violation }) Keep(KindOf(run), violation, run);
            else if (probe.FalseAssertion is { } assertion) Keep(Judgement.Crashes, assertion.Message);
            else if (StopsAtAnyFailure) Keep(Judgement.Crashes, "The scenario can't follow its script.");
            else _spoiled++;
        }

        void Keep(Judgement kind, string sentence, ScenarioRun? failing = null)
        {
            // Of two stuck runs, the shorter one has the clearer story.
            var events = failing?.Run.Events ?? long.MaxValue;
            if (_worst is { } worst && (worst.Kind, worst.Events).CompareTo((kind, events)) <= 0) return;
            Lazy<ScenarioRun>? smallest = failing is null ? null : new(() => Shrunk(scenario, failing));
            _worst = new(kind, sentence, scenario, schedule, events, smallest);
        }
    }

    private static Schedule Untraced(ulong seed) => Schedule.Times(seed) with { Trace = TraceLimit.Off };

    private static Judgement KindOf(ScenarioRun run) => run.Broken switch
    {
        null when run.Run.Failure is not null => Judgement.Crashes,
        { } broken when broken.IsLiveness || broken.Property == Property.Answered => Judgement.Stuck,
        { } broken when broken.Property == Property.NoDeadlock => Judgement.Stuck,
        _ => Judgement.Unsafe,
    };

    private static bool IsFlood(Simulation run, Simulation original) =>
        (double)run.Events / (run.Now.Ticks + 1) > FloodFactor * (double)original.Events / (original.Now.Ticks + 1);

    private bool Repeats(SystemScenario scenario, Schedule schedule, ScenarioRun? run, Probe probe) =>
        probe.Stopped is not null
        || mutant.Play(() => scenario.Play(schedule), new Probe(switchedOn))?.Run.Course == run?.Run.Course;

    /// <summary>
    /// Shrinks the shortest of the runs near this one that break the same property.
    /// </summary>
    private ScenarioRun Shrunk(SystemScenario scenario, ScenarioRun failing)
    {
        var further = Enumerable.Range(1, FurtherSeeds)
            .Select(step => Untraced(failing.Run.Seed + (ulong)step))
            .Select(schedule => (Schedule: schedule, Run: Again(() => scenario.Play(schedule))))
            .Where(other => other.Run.Violation is not null && other.Run.Property == failing.Property
                && mutant.PlayOriginal(scenario, other.Schedule) is { Violation: null });
        var smallest = Shrinking.Best([Watched(failing), .. further.Select(other => other.Run)], out _);
        return smallest.Violation is null ? Watched(failing) : smallest;

        // A smaller run that spoils the script, or never ends, is no counterexample.
        ScenarioRun Again(Func<ScenarioRun> play)
        {
            var probe = new Probe(switchedOn);
            return mutant.Play(play, probe) is { } run && probe.Stopped is null
                ? Watched(run)
                : new ScenarioRun(null, new Simulation(seed: 0));
        }

        ScenarioRun Watched(ScenarioRun run) => run with
        {
            WithSchedule = schedule => Again(() => (run.WithSchedule ?? scenario.Play)(schedule)),
            WithFaults = run.WithFaults is { } with ? faults => Again(() => with(faults)) : null,
        };
    }

    private sealed record Finding(
        Judgement Kind,
        string Sentence,
        SystemScenario Scenario,
        Schedule Schedule,
        long Events,
        Lazy<ScenarioRun>? Smallest);
}
