using System.Reflection;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>The library's own scenarios give a yes the evidence that it needs.</summary>
public sealed class LibraryScenariosTests
{
    [Fact]
    public void No_scenario_of_the_library_proves_nothing()
    {
        MethodInfo[] scenarios =
        [
            .. Library.PublicTypes
                .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
                .Where(method => method.ReturnType == typeof(ScenarioRun)
                    && method.GetParameters() is [var first, .. var others]
                    && first.ParameterType == typeof(Schedule)
                    && others.All(other => other.IsOptional)),
        ];

        Assert.NotEmpty(scenarios);
        House.Complaints.None(
            from scenario in scenarios
            where scenario.Name != "HalfAPacket" // Its program never answers.
            let defaults = scenario.GetParameters().Skip(1).Select(_ => Type.Missing).ToArray()
            let found = Explore.Seeds(3, schedule => (ScenarioRun)scenario.Invoke(null, [schedule, .. defaults])!)
            where found.Verdict == Verdict.Unknown
                || found.Violations.Any(run => run.Violation.Contains("In a run use"))
            select $"{scenario.DeclaringType!.Name}.{scenario.Name}: {found}");
    }
}
