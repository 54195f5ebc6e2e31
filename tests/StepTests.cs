using System.Reflection;
using System.Text.RegularExpressions;
using Xunit.v3;

namespace Workbook.Tests.Conventions;

/// <summary>No test of this project falls between the steps of <c>.ci/run</c>.</summary>
[Slow]
public sealed partial class StepTests
{
    private static readonly Assembly Project = typeof(StepTests).Assembly;

    [Xunit.Fact]
    public void Every_test_runs_in_some_step()
    {
        var commands = Repository.Under(".ci", "")
            .SelectMany(file => Command().Matches(Repository.Text(file)))
            .Where(command => command.Groups["site"].Success == (Project.GetName().Name == "Workbook.Site.Tests"))
            .ToLookup(command => command.Groups["step"].Value, command => $"{command.Value} ");
        var tests = Project.GetTypes().SelectMany(type => type.GetMethods()).Where(test => FindFact(test) is not null);

        Xunit.Assert.NotEmpty(commands);
        Xunit.Assert.All(tests, test =>
        {
            var step = (test.GetCustomAttribute<StepAttribute>()
                ?? test.ReflectedType!.GetCustomAttribute<StepAttribute>())?.Name;
            var name = $"{test.ReflectedType!.Name}.{test.Name}";
            if (step is not null && !commands.Contains(step))
                Xunit.Assert.Fail($"{name} names the step {step}, but no such step of .ci runs this project's tests.");
            if (FindFact(test)!.Explicit && !commands[step ?? ""].Any(command => command.Contains("--explicit on ")))
                Xunit.Assert.Fail($"{name} is explicit, so give it a [Step] whose command runs explicit tests.");
        });
    }

    private static IFactAttribute? FindFact(MethodInfo test) =>
        test.GetCustomAttributes().OfType<IFactAttribute>().FirstOrDefault();

    [GeneratedRegex(@"run_tests ((?<site>\$site|Workbook\.Site\.Tests)|\S+) .*--filter-trait Step=(?<step>\S+).*")]
    private static partial Regex Command();
}
