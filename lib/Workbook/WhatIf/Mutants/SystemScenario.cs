using System.Reflection;
using Workbook.Check;
using Workbook.Mutation;
using Workbook.Sim;

namespace Workbook.Mutants;

/// <summary>A scenario of a system, with all rules on.</summary>
/// <param name="Name">Its class and method: <c>RaftScenarios.Hard</c>.</param>
/// <param name="Owner">The class that declares it.</param>
/// <param name="Play">Plays one run.</param>
internal sealed record SystemScenario(string Name, Type Owner, Func<Schedule, ScenarioRun> Play)
{
    private const BindingFlags PublicStatic = BindingFlags.Public | BindingFlags.Static;

    /// <summary>
    /// Whether it is a stress test with random faults, such as <c>RaftScenarios.Hard</c>.
    /// </summary>
    public bool IsHard => Name.Contains(".Hard", StringComparison.Ordinal);

    /// <summary>Whether the reader has written it, for a fork.</summary>
    public bool IsReaders => Owner.Name == ForkFolder.OwnScenarios;

    /// <summary>
    /// Finds every public scenario that needs only a schedule. Rule tables supply the arguments for
    /// further scenarios, and each of those is named after its rule.
    /// </summary>
    public static List<SystemScenario> FindAll(IReadOnlyList<Type> types)
    {
        List<SystemScenario> scenarios = [];
        foreach (var method in types.SelectMany(type => type.GetMethods(PublicStatic)).Where(IsScenario))
        {
            var owner = method.DeclaringType!;
            scenarios.Add(new($"{owner.Name}.{method.Name}", owner, WithDefaults(method)));
        }

        // A rule table knows the code that names each scenario, such as "RaftScenarios.Hard".
        var knownCode = scenarios.Select(scenario => scenario.Name).ToHashSet();
        foreach (var property in types.SelectMany(type => type.GetProperties(PublicStatic)))
        {
            if (!property.PropertyType.IsAssignableTo(typeof(IRuleTable))) continue;

            var table = (IRuleTable)property.GetValue(null)!;
            foreach (var (rule, play, code) in table.Scenarios)
            {
                var isNew = knownCode.Add(code);
                if (!isNew) continue;

                const bool allRulesOn = true;
                var name = $"the scenario of {rule}";
                scenarios.Add(new(name, property.DeclaringType!, schedule => play(schedule, allRulesOn)));
            }
        }

        var distinctScenarios = scenarios.DistinctBy(scenario => scenario.Name);
        return [.. distinctScenarios.OrderBy(scenario => scenario.Name, StringComparer.Ordinal)];
    }

    private static bool IsScenario(MethodInfo method) =>
        method.ReturnType == typeof(ScenarioRun)
        && method.GetParameters() is [var first, .. var others]
        && first.ParameterType == typeof(Schedule)
        && others.All(other => other.HasDefaultValue);

    private static Func<Schedule, ScenarioRun> WithDefaults(MethodInfo method)
    {
        object?[] defaults = [.. method.GetParameters().Skip(1).Select(parameter => parameter.DefaultValue)];
        return schedule => (ScenarioRun)method.Invoke(
            obj: null, BindingFlags.DoNotWrapExceptions, binder: null, [schedule, .. defaults], culture: null)!;
    }
}
