using System.Reflection;

namespace Workbook.Site.Publishing;

/// <summary>Tells the builds of this program apart, so that no cache outlives its code.</summary>
internal static class ProgramVersion
{
    /// <summary>Changes with this assembly, and with each assembly of ours that it uses.</summary>
    public static string Id { get; } = ComputeId();

    private static string ComputeId()
    {
        var thisAssembly = typeof(ProgramVersion).Assembly;
        var assemblies = thisAssembly.GetReferencedAssemblies()
            .Where(reference => reference.Name!.StartsWith("Workbook.", StringComparison.Ordinal))
            .Select(Assembly.Load)
            .Append(thisAssembly);
        return string.Join(' ', assemblies.Select(assembly => assembly.ManifestModule.ModuleVersionId));
    }
}
