using System.Reflection;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>The library's own scenes give a yes the evidence that it needs.</summary>
public sealed class LibraryScenesTests
{
    [Fact]
    public void No_scene_of_the_library_proves_nothing()
    {
        MethodInfo[] scenes =
        [
            .. Library.PublicTypes
                .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
                .Where(method => method.ReturnType == typeof(SceneRun)
                    && method.GetParameters() is [var first, .. var others]
                    && first.ParameterType == typeof(Schedule)
                    && others.All(other => other.IsOptional)),
        ];

        Assert.NotEmpty(scenes);
        House.Complaints.None(
            from scene in scenes
            where scene.Name != "HalfAPacket" // Its program never answers.
            let defaults = scene.GetParameters().Skip(1).Select(_ => Type.Missing).ToArray()
            let found = Explore.Seeds(3, schedule => (SceneRun)scene.Invoke(null, [schedule, .. defaults])!)
            where found.Verdict == Verdict.Unknown
                || found.Violations.Any(run => run.Violation.Contains("In a run use"))
            select $"{scene.DeclaringType!.Name}.{scene.Name}: {found}");
    }
}
