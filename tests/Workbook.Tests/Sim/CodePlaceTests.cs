using System.Reflection;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>An assembly's name does not decide whose code it is.</summary>
public sealed class CodePlaceTests
{
    [Fact]
    public void The_library_and_the_parts_of_DotNet_are_recognized()
    {
        Assert.True(CodePlace.IsLibraryCode(Library.Course));
        Assert.All(
            Library.Engine.GetReferencedAssemblies().Select(Assembly.Load).Append(typeof(object).Assembly),
            assembly => Assert.True(CodePlace.IsFrameworkCode(assembly)));
    }

    [Theory, Slow]
    [InlineData("Workbook")]
    [InlineData("Workbook.Mutant")]
    [InlineData("System.Design")]
    public void The_real_clock_is_noticed_in_a_project_of_any_name(string name)
    {
        var type = OwnProject.Compile(name, """
            public class Server : Workbook.Sim.Process
            {
                protected override void Start() => System.DateTime.Now.ToString();
            }
            """).GetType("Server")!;

        var found = Explore.Seeds(1, schedule =>
            ScenarioRun.Play(schedule, run => run.Add("s1", () => (Process)Activator.CreateInstance(type)!)));

        Assert.Contains("System.DateTime.Now", found.ToString());
    }
}
