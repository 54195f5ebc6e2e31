using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>Shrinks a mutant's failing run to a small one that the original passes.</summary>
/// <param name="mutantNumber">The number of a mechanical mutant; null for a reader's edit.</param>
internal sealed class MutantShrinker(
    LoadedMutant mutant, int? mutantNumber, SystemScenario scenario, ScenarioRun failingRun)
{
    /// <summary>Asking the original about each attempt doubles the work, and is rarely needed.</summary>
    private bool _asksOriginal;

    /// <summary>Plays the mutant with another schedule.</summary>
    public ScenarioRun Play(Schedule schedule) => PlayWithProbe(() => scenario.Play(schedule));

    /// <param name="otherRuns">Runs from <see cref="Play"/> that break the same property.</param>
    public ScenarioRun ShrinkShortest(IEnumerable<ScenarioRun> otherRuns)
    {
        List<ScenarioRun> candidates = [WithProbedReplays(failingRun), .. otherRuns];
        var smallest = Shrinker.ShrinkShortest(candidates, out _);

        // Shrinking leaves out messages, and a lost message may harm the original just as much.
        if (smallest.HasFailed && HarmsOriginal(smallest))
        {
            _asksOriginal = true;
            smallest = Shrinker.ShrinkShortest(candidates, out _);
        }

        return smallest.HasFailed ? smallest : candidates[0];
    }

    private bool HarmsOriginal(ScenarioRun run) => mutant.PlayOriginal(scenario, run) is { HasFailed: true };

    /// <summary>
    /// A smaller run that spoils the script, never ends, or does other harm is of no use. We return
    /// an empty run that passes instead, so that the shrinker rejects it.
    /// </summary>
    private ScenarioRun PlayWithProbe(Func<ScenarioRun> play)
    {
        var probe = new Probe(mutantNumber);
        var run = mutant.Play(play, probe);
        if (run is null || probe.StopReason is not null || IsOtherHarm(run))
            return new ScenarioRun(Message: null, new Simulation(seed: 0));
        return WithProbedReplays(run);
    }

    private bool IsOtherHarm(ScenarioRun run) => run.HasFinding
        && (MutantVerdict.KindOf(run) != MutantVerdict.KindOf(failingRun) || (_asksOriginal && HarmsOriginal(run)));

    private ScenarioRun WithProbedReplays(ScenarioRun run)
    {
        var playSchedule = run.WithSchedule ?? scenario.Play;
        var playFaults = run.WithFaults;
        return run with
        {
            WithSchedule = schedule => PlayWithProbe(() => playSchedule(schedule)),
            WithFaults = playFaults is null ? null : faults => PlayWithProbe(() => playFaults(faults)),
        };
    }
}
