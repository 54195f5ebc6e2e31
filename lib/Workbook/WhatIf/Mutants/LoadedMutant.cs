using System.Reflection;
using System.Runtime.Loader;
using Workbook.Check;
using Workbook.Mutation;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>
/// A mutant's assembly in this process, with its scenarios and those of the original.
/// </summary>
internal sealed class LoadedMutant
{
    // All mutants' assemblies have the same name, so each needs a load context of its own.
    private readonly AssemblyLoadContext _context = new MutantContext();
    private readonly Dictionary<string, SystemScenario> _originalByName;
    private readonly Assembly _assembly;

    public LoadedMutant(byte[] image, bool isProbed)
    {
        IsProbed = isProbed;
        _assembly = _context.LoadFromStream(new MemoryStream(image));
        var types = _assembly.GetExportedTypes();
        var originalTypes = types.Select(OriginalOf).OfType<Type>().ToList();
        _originalByName = SystemScenario.FindAll(originalTypes).ToDictionary(scenario => scenario.Name);
        Scenarios = SystemScenario.FindAll(types).FindAll(scenario => _originalByName.ContainsKey(scenario.Name));

        static Type? OriginalOf(Type type) =>
            typeof(Mutant).Assembly.GetType(type.FullName!.Replace(MutantCompiler.Namespace, "Workbook"));
    }

    public IReadOnlyList<SystemScenario> Scenarios { get; }

    /// <summary>
    /// False if the edit is outside a method's body. Every run then counts as reaching it.
    /// </summary>
    public bool IsProbed { get; }

    /// <summary>Plays one run of the mutant; null if the scenario's own script gives up.</summary>
    public ScenarioRun? Play(Func<ScenarioRun> play, Probe probe)
    {
        // A journal finds the type of a stored record by its name. Inside this scope, that lookup
        // also finds the mutant's types.
        using var scope = _context.EnterContextualReflection();
        return probe.Watch(() => TryPlay(play));
    }

    /// <summary>Plays the reader's script that was compiled with this mutant.</summary>
    public ScriptComparison PlayScript()
    {
        var original = ScriptOutcome.Of(LoadScript(isEdited: false), isProbed: false);
        using var scope = _context.EnterContextualReflection();
        return new(original, ScriptOutcome.Of(LoadScript(isEdited: true), IsProbed));

        Func<object?> LoadScript(bool isEdited)
        {
            var scriptClass = _assembly.GetTypes()
                .Single(type => type.Name == ScriptSource.ClassName && IsInMutant(type) == isEdited);
            return scriptClass.GetMethod(ScriptSource.MethodName)!.CreateDelegate<Func<object?>>();
        }

        static bool IsInMutant(Type type) =>
            type.FullName!.StartsWith(MutantCompiler.Namespace, StringComparison.Ordinal);
    }

    /// <summary>Plays the same run without the edit.</summary>
    public ScenarioRun? PlayOriginal(SystemScenario scenario, Schedule schedule) =>
        TryPlay(() => _originalByName[scenario.Name].Play(schedule));

    private static ScenarioRun? TryPlay(Func<ScenarioRun> play)
    {
        try
        {
            return play();
        }
        catch (SimulationException failure) when (failure.Run is not null)
        {
            return ScenarioRun.Of(failure);
        }
        catch (Exception) when (!LongWork.Interrupt.IsCancellationRequested)
        {
            // A script expects the original's behavior, and an edit can spoil it in any way.
            return null;
        }
    }

    /// <summary>Gives a mutant the very library that has loaded it.</summary>
    private sealed class MutantContext() : AssemblyLoadContext("mutant")
    {
        protected override Assembly Load(AssemblyName name) =>
            GetLoadContext(typeof(Mutant).Assembly)!.LoadFromAssemblyName(name);
    }
}
