using System.Reflection;

namespace Workbook.Tests;

/// <summary>The two assemblies that one <c>#r</c> gives a notebook.</summary>
internal static class Library
{
    public static Assembly Engine { get; } = typeof(Workbook.Sim.Simulation).Assembly;

    public static Assembly Course { get; } = typeof(Workbook.Raft.RaftServer).Assembly;

    public static IReadOnlyList<Assembly> Assemblies { get; } = [Engine, Course];

    public static IEnumerable<Type> Types => Assemblies.SelectMany(assembly => assembly.GetTypes());

    public static IEnumerable<Type> PublicTypes => Types.Where(type => type.IsVisible);
}
