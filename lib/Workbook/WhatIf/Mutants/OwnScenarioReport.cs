using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// Notices when a reader's own scenario tests nothing. The library's scenarios are known to work,
/// so their spoiled runs are only counted. But a reader must hear of a mistake in a new one.
/// </summary>
/// <param name="source">The text of the reader's scenarios.</param>
internal sealed class OwnScenarioReport(string source)
{
    private readonly HashSet<string> _passedScenarios = [];
    private readonly Dictionary<string, string> _problemByScenario = [];
    private readonly HashSet<string> _reachedSituations = [];
    private readonly List<string> _situations = [];
    private string? _failure;

    /// <summary>Why the reader's scenarios allow no pass; null if they do.</summary>
    public string? Doubt
    {
        get
        {
            var problem = _problemByScenario.FirstOrDefault(pair => !_passedScenarios.Contains(pair.Key)).Value;
            var missed = _situations.Except(_reachedSituations).FirstOrDefault();
            return _failure ?? problem ?? (missed is null ? null : $"No run has reached your situation “{missed}”.");
        }
    }

    /// <summary>Adds a run. If the edit is to blame for its failure, the search reports that.</summary>
    public void Add(SystemScenario scenario, ScenarioRun? run, Probe probe)
    {
        var name = $"Your scenario {scenario.Name}";
        if (run is null)
        {
            var error = probe.ScriptError!;
            _problemByScenario.TryAdd(scenario.Name, $"{name} stops{CodePlace.Locate(error)}: {error.Message}");
            return;
        }

        // A mutant counts as the library's code, so only the text tells whose situations these are.
        var own = run.SometimesProperties.Where(goal => source.Contains($"\"{goal}\"", StringComparison.Ordinal));
        _situations.AddRange([.. own.Except(_situations)]);
        _reachedSituations.UnionWith(run.SometimesReached);
        if (run.Verdict == Verdict.Yes) _passedScenarios.Add(scenario.Name);
        else if (run.HasFailed) _failure ??= $"{name} fails, but it also fails without your change. {run.Reason}";
        else _problemByScenario.TryAdd(scenario.Name, $"{name} has no verdict. {run.Reason}");
    }
}
